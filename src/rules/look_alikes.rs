//! The symptoms that several causes share. A finding with such a symptom names its cause, and can
//! be certain, only if the evidence rules out the others.

mod exclusions;

pub(super) use exclusions::Seen;

use super::fill::StepContext;
use crate::diagnosis::{Code, Possibility};

/// An observation that does not prove its usual cause.
struct Symptom {
    /// The key of its sentence, in `symptoms` of the words.
    name: &'static str,
    /// The page's sentences that assert the usual cause.
    variants: &'static [&'static str],
    usual: Cause,
    look_alikes: &'static [(Cause, IsRuledOut)],
}

type IsRuledOut = fn(&Seen<'_>) -> bool;

struct Cause {
    /// The key of its sentence, in `causes` of the words.
    name: &'static str,
    code: Code,
    /// The command that decides, with the placeholders of a page.
    command: &'static str,
}

const fn cause(name: &'static str, code: Code, command: &'static str) -> Cause {
    Cause { name, code, command }
}

const FIREWALL: &str = "nft list ruleset || iptables-save";
const KERNEL_ERRORS: &str =
    "{kernel-logs} | grep -iE 'i/o error|ext4-fs error|xfs|remount' | tail -20";
const SANDBOX: &str = "systemctl show {unit} -p ProtectSystem -p ReadWritePaths -p ReadOnlyPaths";
const PAUSES: &str = "cat /proc/pressure/cpu; vmstat 1 60";

const SYMPTOMS: &[Symptom] = &[
    Symptom {
        name: "read-only",
        variants: &["read-only"],
        usual: cause("failing-disk", Code::DISK_IO_ERROR, KERNEL_ERRORS),
        look_alikes: &[
            // An error of the kernel would rule this out, and gives the finding another sentence.
            (cause("mount-option", Code::CONFIG_PERMISSION, "findmnt -T {data-dir}"), |_| false),
            (cause("sandbox", Code::CONFIG_PERMISSION, SANDBOX), exclusions::has_no_unit),
        ],
    },
    Symptom {
        name: "unreached",
        variants: &["active"],
        usual: cause("dropped-packets", Code::NET_PARTITION, FIREWALL),
        look_alikes: &[
            (cause("host-down", Code::MEMBER_DOWN, "uptime"), exclusions::both_ends_run),
            (
                cause("one-link", Code::NET_PARTITION, "{metrics} | grep peer_received_bytes"),
                exclusions::several_links_fail,
            ),
        ],
    },
    Symptom {
        name: "slow-trips",
        variants: &["active"],
        usual: cause("slow-network", Code::NET_LATENCY, "ping -c20 {called-address}"),
        look_alikes: &[(
            cause("pauses", Code::CPU_STARVATION, PAUSES),
            exclusions::network_is_slow,
        )],
    },
    Symptom {
        name: "refused",
        variants: &["refused-peers"],
        usual: cause("not-running", Code::MEMBER_DOWN, "{service-status}"),
        look_alikes: &[(
            cause("other-address", Code::CONFIG_INVALID, "ss -tlnp | grep etcd"),
            exclusions::process_is_gone,
        )],
    },
];

/// A symptom with the causes that the evidence leaves possible, the usual one first.
pub(super) struct Ambiguity {
    symptom: &'static Symptom,
    causes: Vec<&'static Cause>,
}

impl Ambiguity {
    /// Returns the ambiguity of an active finding, unless only its own cause fits the evidence.
    pub(super) fn of(code: Code, variant: &str, seen: &Seen<'_>) -> Option<Self> {
        let symptom =
            SYMPTOMS.iter().find(|it| it.usual.code == code && it.variants.contains(&variant))?;
        let open = symptom.look_alikes.iter().filter(|(_, is_ruled_out)| !is_ruled_out(seen));
        let mut causes = vec![&symptom.usual];
        causes.extend(open.map(|(cause, _)| cause));
        (causes.len() > 1).then_some(Self { symptom, causes })
    }

    /// Returns the sentence that states the symptom alone.
    pub(super) fn sentence(&self, context: &StepContext<'_>) -> String {
        context.sentence(template(context.words.answer.symptoms, self.symptom.name))
    }

    pub(super) fn possibilities(&self, context: &StepContext<'_>) -> Vec<Possibility> {
        let possibility = |cause: &&Cause| Possibility {
            code: cause.code,
            says: context.sentence(template(context.words.answer.causes, cause.name)),
            command: context.command(cause.command),
        };
        self.causes.iter().map(possibility).collect()
    }
}

fn template(table: &[(&str, &'static str)], name: &str) -> &'static str {
    table.iter().find(|(key, _)| *key == name).map_or("", |(_, sentence)| *sentence)
}

#[test]
fn every_symptom_and_cause_has_its_sentences() {
    use crate::words::{EN, ZH};
    for (symptom, words) in SYMPTOMS.iter().flat_map(|it| [(it, &EN), (it, &ZH)]) {
        let page = super::Rule::of(symptom.usual.code).unwrap().page_in(words);
        assert!(symptom.variants.iter().all(|it| page.says.contains_key(*it)), "{}", symptom.name);
        assert_ne!(template(words.answer.symptoms, symptom.name), "");
        for cause in symptom.look_alikes.iter().map(|(cause, _)| cause).chain([&symptom.usual]) {
            assert_ne!(template(words.answer.causes, cause.name), "", "{}", cause.name);
        }
    }
}
