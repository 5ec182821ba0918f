//! The end dates of the certificates that etcd and its API server use.

use jiff::Timestamp;

use crate::{
    bundle::Quote,
    facts::{Facts, HostToolOutput, MemberIndex},
    parse::tool_output::Certificate,
    sort::StableSort,
    text::Untrusted,
};

/// The roles of certificates, by the files in which `collect` stores their dates.
const COLLECTED: [(&str, &str); 4] = [
    ("certificate-server.txt", "server"),
    ("certificate-peer.txt", "peer"),
    ("certificate-authority.txt", "authority"),
    ("certificate-peer-authority.txt", "peer-authority"),
];

/// The roles of other certificates, by words in their subject or command. These are kubeadm's names.
const NAMED: [(&str, &str); 7] = [
    ("apiserver-etcd-client", "api-server-client"),
    ("etcd-ca", "authority"),
    ("etcd/ca.", "authority"),
    ("etcd-server", "server"),
    ("etcd/server.", "server"),
    ("etcd-peer", "peer"),
    ("etcd/peer.", "peer"),
];

/// When a certificate expires.
#[derive(Clone, Debug)]
pub struct CertificateEnd {
    /// `server`, `peer`, `authority`, `peer-authority`, `api-server-client`, `api-server-authority`
    /// or `other`.
    pub role: &'static str,
    /// The member on whose host it is.
    pub member: Option<MemberIndex>,
    /// That host.
    pub host: Option<Untrusted>,
    /// The certificate's subject.
    pub subject: Option<Untrusted>,
    /// The end of its validity.
    pub ends: Timestamp,
    /// The time from the end of the evidence until then; negative if it has expired.
    pub seconds_left: i64,
    /// The line.
    pub quote: Quote,
}

/// Returns the certificates that concern etcd, the first to expire first. Of two with the same role
/// on one host, the later one has replaced the other.
pub fn all(facts: &Facts) -> Vec<CertificateEnd> {
    let Some(now) = facts.latest_instant() else { return Vec::new() };
    let end_of = |(shown, certificate): (&HostToolOutput, &Certificate)| {
        let ends = certificate.not_after.as_ref()?.0.instant()?;
        Some(CertificateEnd {
            role: role(shown, certificate)?,
            member: shown.host.as_ref().and_then(|host| facts.member_on(host)),
            host: shown.host.clone(),
            subject: certificate.subject.clone(),
            ends,
            seconds_left: ends.as_second() - now.as_second(),
            quote: shown.quote.clone(),
        })
    };
    let mut all: Vec<CertificateEnd> = facts.certificates().filter_map(end_of).collect();
    for server in &facts.api_servers {
        let both = [
            ("api-server-client", &server.certificate),
            ("api-server-authority", &server.authority),
        ];
        all.extend(both.into_iter().filter_map(|(role, validity)| {
            let end = validity.not_after.as_ref()?;
            let ends = end.value.instant()?;
            Some(CertificateEnd {
                role,
                member: server.host.as_ref().and_then(|host| facts.member_on(host)),
                host: server.host.clone(),
                subject: None,
                ends,
                seconds_left: ends.as_second() - now.as_second(),
                quote: end.quote.clone(),
            })
        }));
    }
    let identity = |one: &CertificateEnd| {
        let is_unique = one.role != "other" && one.host.is_some();
        (one.host.clone(), one.role, one.subject.clone().filter(|_| !is_unique))
    };
    all.stable_sort_by_cached_key(|one| (identity(one), std::cmp::Reverse(one.ends)));
    all.dedup_by_key(|one| identity(one));
    all.stable_sort_by_key(|one| one.ends);
    all
}

/// Whether a certificate is that of etcd's certificate authority. A command does not show this,
/// since it may name the authority only to verify another certificate.
pub fn is_authority(shown: &HostToolOutput, certificate: &Certificate) -> bool {
    let path = shown.quote.citation().path();
    COLLECTED.iter().any(|(file, role)| role.ends_with("authority") && path.ends_with(file))
        || certificate.subject.as_ref().is_some_and(|subject| subject.raw().ends_with("etcd-ca"))
}

/// Returns `None` for a certificate that nothing connects with etcd.
fn role(shown: &HostToolOutput, certificate: &Certificate) -> Option<&'static str> {
    let path = shown.quote.citation().path();
    let texts = certificate.subject.iter().chain(&shown.command).chain(&certificate.issuer);
    let texts: Vec<String> = texts.map(|text| text.raw().to_ascii_lowercase()).collect();
    // The issuer shows that a certificate is of etcd, but its name is the authority's.
    let own = texts.get(..texts.len() - usize::from(certificate.issuer.is_some()))?;
    let collected = COLLECTED.iter().find(|(file, _)| path.ends_with(file));
    let named = || NAMED.iter().find(|(words, _)| own.iter().any(|text| text.contains(words)));
    let other = || texts.iter().any(|text| text.contains("etcd")).then_some("other");
    collected.or_else(named).map(|(_, role)| *role).or_else(other)
}
