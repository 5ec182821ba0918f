//! Requests that never reached a member, because its name led the client to a loopback address.
//!
//! Debian and Ubuntu put the host's own name at 127.0.1.1 in `/etc/hosts`. etcd that listens on the
//! host's real address then refuses local clients only.

use crate::{
    address::{address_of, host_of, is_local, is_loopback},
    bundle::Quote,
    facts::{Facts, Health, HealthAnswer, MemberIndex},
    text::Untrusted,
};

/// A member's name that resolves to a loopback address where the client ran.
#[derive(Clone, Debug)]
pub struct Misdirected {
    /// The name that was asked.
    pub name: Untrusted,
    /// The address that the client dialled.
    pub address: Untrusted,
    /// The line with the refused connection.
    pub quote: Quote,
}

impl Facts {
    /// Moves such failures from the answers to [`Facts::misdirected`], if other members are healthy
    /// at the same port. If none is, the failures may be all the evidence of an outage.
    pub(in crate::facts) fn set_misdirected_apart(&mut self) {
        for at in 0..self.members.len() {
            let Some((found, asker)) = self.misdirection_of(at) else { continue };
            let path = found.quote.citation().path();
            self.health.retain(|answer| {
                let is_same_request = answer.asked_by == asker
                    && answer.quote.excerpt().raw().contains(found.name.raw());
                answer.member != at || answer.health == Health::Healthy || !is_same_request
            });
            self.warnings.retain(|warning| {
                warning.asked != Some(at) || warning.quote.citation().path() != path
            });
            self.misdirected.push(found);
        }
    }

    /// Returns the misdirected request to a member, and the member on whose host it was made.
    fn misdirection_of(&self, at: MemberIndex) -> Option<(Misdirected, Option<MemberIndex>)> {
        let member = self.member(at).filter(|member| member.not_running.is_none())?;
        let failed = self.answers_of(at).find(|answer| answer.health != Health::Healthy)?;
        let mut addresses = member.endpoints.iter().map(|url| address_of(url.raw()));
        let asked = addresses
            .find(|address| !is_local(address) && failed.quote.excerpt().raw().contains(address))?;
        // etcdctl reports a timeout, and gives the reason only in a separate warning.
        let warned = self.warnings.iter().filter(|warning| {
            warning.asked == Some(at)
                && warning.quote.citation().path() == failed.quote.citation().path()
        });
        let own = failed.error.iter().map(|error| (error, &failed.quote));
        let (dialled, quote) = own
            .chain(warned.map(|warning| (&warning.error, &warning.quote)))
            .find_map(|(error, quote)| Some((refused_loopback(error.raw())?, quote)))?;
        // Members that share a machine all resolve to loopback, each with a port of its own.
        let port = asked.get(asked.rfind(':')?..)?;
        let is_healthy_at_port = |answer: &HealthAnswer| {
            answer.member != at
                && answer.health == Health::Healthy
                && answer.quote.excerpt().raw().contains(port)
        };
        let found = Misdirected {
            name: host_of(asked).into(),
            address: host_of(dialled).into(),
            quote: quote.clone(),
        };
        (dialled.ends_with(port) && self.health.iter().any(is_healthy_at_port))
            .then_some((found, failed.asked_by))
    }
}

/// Returns the address in `dial tcp 127.0.1.1:2379: connect: connection refused`, if it is loopback.
fn refused_loopback(error: &str) -> Option<&str> {
    let (address, reason) = error.split_once("dial tcp ")?.1.split_once(": ")?;
    (is_loopback(address) && reason.contains("refused")).then_some(address)
}
