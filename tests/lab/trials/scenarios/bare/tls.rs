//! Scenarios with rejected certificates, and with TLS on only some members.

use super::{
    Fault, JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_3_3, TEXT_3_4, stage::Stage,
};
use crate::bare::faults::start::{
    expired_certificate, foreign_certificate, foreign_key, future_certificate,
    mistaken_certificate, plain_peer,
};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "expired-certificate",
        about: "one member was restarted with an expired certificate.",
        fault: Some(Fault::of("tls.expired")),
        plans: &[TEXT_3_3.tls(), JSON_3_5_1.tls()],
        steps: expired,
    },
    Scenario {
        name: "future-certificate",
        about: "one member was restarted with a certificate that is not valid yet.",
        fault: Some(Fault::of("tls.not-yet-valid")),
        plans: &[TEXT_3_4.tls(), JSON_3_5_16.tls()],
        steps: future,
    },
    Scenario {
        name: "foreign-certificate",
        about: "one member was restarted with a certificate of an authority that the others do not know.",
        fault: Some(Fault::of("tls.bad-cert")),
        plans: &[TEXT_3_4.tls(), JSON_3_5_30.tls()],
        steps: foreign,
    },
    Scenario {
        name: "mistaken-certificate",
        about: "one member was restarted with a peer certificate that names another host.",
        fault: Some(Fault::of("tls.bad-cert")),
        plans: &[TEXT_3_3.tls(), JSON_3_5_16.tls()],
        steps: mistaken,
    },
    Scenario {
        name: "foreign-key",
        about: "one member does not start: its private key for peers does not belong to its certificate.",
        fault: Some(Fault::of("config.invalid")),
        plans: &[TEXT_3_4.tls(), JSON_3_5_16.tls()],
        steps: strange_key,
    },
    Scenario {
        name: "plain-peer",
        about: "one member was restarted with a port for peers that does not speak TLS.",
        fault: Some(Fault::of("tls.plaintext")),
        plans: &[TEXT_3_4.tls(), JSON_3_5_30.tls()],
        steps: plain,
    },
];

fn with(stage: &mut Stage, fault: fn(&mut crate::bare::cluster::Cluster, usize) -> String) {
    let member_index = stage.random_victim();
    let description = fault(&mut stage.cluster, member_index);
    stage.note(description);
    stage.sleep_between(10_000, 14_000);
}

fn expired(stage: &mut Stage) {
    with(stage, expired_certificate);
}

fn future(stage: &mut Stage) {
    with(stage, future_certificate);
}

fn foreign(stage: &mut Stage) {
    with(stage, foreign_certificate);
}

fn mistaken(stage: &mut Stage) {
    with(stage, mistaken_certificate);
}

fn strange_key(stage: &mut Stage) {
    with(stage, foreign_key);
}

fn plain(stage: &mut Stage) {
    with(stage, plain_peer);
}
