//! Words the findings and open questions of the heuristics, which rest on single lines rather than
//! measurements.

use super::{
    Rule, Trait,
    checks::{fd_exhausted, tls_bad_cert::UNKNOWN_CA},
    exact_sentence::{Exact, exact},
    finding_builder::{FindingBuilder, Harm, OpenQuestion, RuleResult},
    queries::{clients, lookups, setups},
    row::{Sentence, ShownBy},
};
use crate::{
    catalog::{SignId, sign},
    diagnosis::{Code, Confidence, Evidence, Finding, Gap, Impact, Outcome, Severity},
    facts::Facts,
    parse::logbook::Mark,
    text::{Untrusted, escape},
    words::{Values, Words, fill},
};

/// The variant of a page's sentences that needs no figure.
const LIKELY: &str = "likely";

/// Returns the host whose logs contain these lines, if there is exactly one.
fn only_host<'f>(evidence: &[Evidence], facts: &'f Facts) -> Option<&'f Untrusted> {
    let is_among = |mark: &Mark| {
        evidence.iter().any(|shown| shown.quote.citation().path() == mark.quote.citation().path())
    };
    let logs = facts.logs.iter().filter(|log| log.log.last.as_ref().is_some_and(is_among));
    let mut hosts = logs.map(|log| log.writer.host.as_ref());
    let first = hosts.next()??;
    hosts.all(|host| host == Some(first)).then_some(first)
}

/// Words that users write for "host name".
const HOST_NAMES: &[&str] = &["hostname", "host name", "Hostname", "主机名", "ホスト名"];

/// Adapts a finding when its lines or the platform call for different steps.
fn adapt_to_circumstances(
    code: Code,
    sign: Option<SignId>,
    facts: &Facts,
    draft: &mut FindingBuilder,
) {
    let is_on = |id: &str| facts.platform.as_ref().is_some_and(|known| known.value.id == id);
    let says = |draft: &FindingBuilder, words: &[&str]| {
        words.iter().all(|words| draft.lines().any(|line| line.contains(words)))
    };
    let says_any = |draft: &FindingBuilder, words: &[&str]| {
        draft.lines().any(|line| words.iter().any(|words| line.contains(words)))
    };
    match code {
        // Other clients may trust a certificate that one client does not.
        Code::TLS_BAD_CERT if draft.has_variant("distrusts") => draft.harms(Harm::Untold),
        Code::CONFIG_INVALID if draft.has_variant("of-client") || draft.has_variant("flannel") => {
            draft.harms(Harm::Untold)
        }
        Code::FD_EXHAUSTED if fd_exhausted::is_of_client(draft) => {
            fd_exhausted::reword_if_host_limit(draft.reword("of-client").harms(Harm::Untold))
        }
        Code::FD_EXHAUSTED => fd_exhausted::reword_if_host_limit(draft),
        Code::MEMBER_MISMATCH
            if sign == Some(sign::ADDED_AGAIN) && says(draft, &["luster ID mismatch"]) =>
        {
            draft.reword("returned")
        }
        // Talos names a member after its host.
        Code::MEMBER_MISMATCH
            if sign == Some(sign::ADDRESS_CHANGED)
                && is_on("talos")
                && says_any(draft, HOST_NAMES) =>
        {
            draft.reword("renamed")
        }
        // A joining node queries all listed members, including those on hosts that were reset.
        Code::MEMBER_DOWN if says(draft, &["phase check-etcd"]) && draft.has_variant("refused") => {
            draft.value("joining", "")
        }
        Code::VERSION_SKEW if says(draft, &["network config"]) && draft.has_variant("api") => {
            draft.value("flannel", "")
        }
        Code::CLIENT_LEASE if says(draft, &["lease_revoke", "events"]) => {
            draft.reword("events").harms(Harm::Slow)
        }
        _ => draft,
    };
}

/// The default ports for clients: the one that IANA assigns to etcd, and that of etcd 0.4.
const CLIENT_PORTS: [u16; 2] = [2379, 4001];

/// Adds the address of a failed dial. It shows nothing about the other ports of that host.
fn add_dialed_address(code: Code, draft: &mut FindingBuilder) {
    let dialed = draft.lines().find_map(|line| {
        Some((clients::dialed_host(line)?.to_owned(), clients::dialed_port(line)))
    });
    let Some((host, port)) = dialed else { return };
    draft.value("unreached", &host).value("peer", host);
    if let Some(port) = port.filter(|_| code == Code::NET_PARTITION) {
        draft.value("dialed-port", port);
        // The steps test `{peer}` at `{peer-port}`, which must be the port that failed.
        if CLIENT_PORTS.contains(&port) {
            draft.value("peer-port", port).value("dialed-by-client", "yes");
        }
    }
}

impl Rule {
    /// Builds a finding from these lines, or `None` if there are none. The strongest sign may
    /// select its own sentence.
    pub fn likely(
        &self,
        evidence: Vec<Evidence>,
        (confidence, impact): (Confidence, Impact),
        sign: Option<SignId>,
        facts: &Facts,
        words: &Words,
    ) -> Option<Finding> {
        let code = self.code;
        let host = only_host(&evidence, facts).filter(|_| self.has_trait(Trait::OfAMachine));
        let mut draft = FindingBuilder::from_lines(LIKELY, evidence)?;
        draft
            .confirmed_if(confidence == Confidence::High)
            .uncertain_if(confidence == Confidence::Low);
        let exact_match = exact(self, &draft.lines().collect::<Vec<_>>());
        if let Some(Exact { variant, at, mut values }) = exact_match {
            if let Some(host) = values.remove("members").map(|host| Untrusted::from(host.as_str()))
            {
                draft.for_host(facts.member_on(&host), Some(&host));
            }
            draft.put_first(at).reword(variant).values.append(&mut values);
        }
        if let Some(host) = host.filter(|_| draft.members.is_empty()) {
            draft.for_host(facts.member_on(host), Some(host));
        }
        let is_of_sign = |sentence: &&Sentence| matches!(sentence.shown_by, ShownBy::Sign(own) if sign == Some(own));
        if let Some(Sentence { variant, values, .. }) = self.sentences.iter().find(is_of_sign) {
            draft
                .reword(variant)
                .values
                .extend(values.iter().map(|(name, value)| (*name, (*value).to_owned())));
        }
        if code == Code::CONFIG_INVALID {
            setups::add_address_fix(facts, &mut draft);
        }
        let name = draft.lines().find_map(clients::unresolved_name).map(str::to_owned);
        if let Some(name) = name {
            if let Some((pod, namespace)) =
                clients::pod_of(&name).filter(|_| code == Code::DNS_FAILURE)
            {
                draft.reword("pod").value("pod", pod).value("namespace", namespace);
            }
            draft.value("host-name", name);
        }
        if code == Code::DNS_FAILURE {
            lookups::reword_if_ambiguous(&mut draft);
            lookups::reword_if_reverse(&mut draft);
        }
        add_dialed_address(code, &mut draft);
        // A client's certificate error concerns the certificate that etcd presents to clients.
        let says = |words: &str| draft.lines().any(|line| line.contains(words));
        // etcdctl 2 numbers the error of each endpoint, and its lines are often split.
        let torn =
            (says("error #0: x509:") && says(UNKNOWN_CA)).then(|| format!("x509: {UNKNOWN_CA}"));
        let refused =
            draft.lines().find_map(clients::refused_certificate).map(str::to_owned).or(torn);
        if let Some(error) = refused.filter(|_| code.as_str().starts_with("tls.")) {
            if code == Code::TLS_BAD_CERT && error.contains(UNKNOWN_CA) {
                draft.reword("distrusts").value("clients", "");
            } else {
                draft.reword("clients");
            }
            draft.value("error", escape(&error));
        }
        // Include the panic message, which users search for.
        let panic =
            draft.lines().find_map(|line| Some(line.split_once("panic: ")?.1.trim().to_owned()));
        if let Some(panic) =
            panic.filter(|words| !words.is_empty() && code == Code::VERSION_KNOWN_BUG)
        {
            draft.reword("crashed").value("panic", escape(&panic));
        }
        let is_listed = |line: &str| line.trim_end().ends_with(".wal");
        let large = facts.large_entries().filter(|_| code == Code::LOAD_LARGE_REQUEST);
        if let Some((size, _)) = large.filter(|_| draft.lines().any(is_listed)) {
            draft.reword("written").value("figure", size / 1000);
        }
        draft.harms(match impact {
            Impact::None => Harm::None,
            Impact::Degraded => Harm::Slow,
            Impact::Outage => Harm::All,
            Impact::DataRisk => Harm::Data,
            Impact::Unknown => Harm::Untold,
        });
        adapt_to_circumstances(code, sign, facts, &mut draft);
        match RuleResult::Fail(vec![draft]).into_outcome(self, facts, words) {
            // This runs only if nothing else was found, so even a note deserves a warning.
            Outcome::Fail(findings) => findings
                .into_iter()
                .next()
                .map(|f| Finding { severity: f.severity.max(Severity::Warning), ..f }),
            _ => None,
        }
    }

    /// Returns the question whether this diagnosis applies, with the command that decides it.
    /// `lines` are the lines that raise it.
    pub fn question(&self, lines: &[Evidence], facts: &Facts, words: &Words) -> Option<Gap> {
        let asked =
            lines.iter().find_map(|line| clients::configured_endpoint(line.quote.excerpt().raw()));
        let values =
            asked.map(|(host, port)| [("peer", host.to_owned()), ("peer-port", port.to_string())]);
        self.doubt(words.may_be, values.into_iter().flatten().collect(), facts, words)
    }

    /// Like [`Self::question`], without a sentence. A note has none that states it as a guess.
    pub fn deciding_command(&self, facts: &Facts, words: &Words) -> Gap {
        let open = OpenQuestion::new(LIKELY, Values::new(), Vec::new());
        Gap { is_possible_cause: true, ..open.into_command(self, facts, words) }
    }

    /// Returns the question for a diagnosis that only the wording of similar reports suggests.
    pub fn resemblance(&self, facts: &Facts, words: &Words) -> Option<Gap> {
        self.doubt(words.alike, Values::new(), facts, words)
    }

    fn doubt(&self, sentence: &str, values: Values, facts: &Facts, words: &Words) -> Option<Gap> {
        match RuleResult::open(LIKELY, values, Vec::new()).into_outcome(self, facts, words) {
            // The page states the diagnosis as a fact, so wrap it in a tentative sentence.
            Outcome::Unknown(gap) => gap.map(|gap| Gap {
                why: fill(sentence, &Values::from([("says", gap.why)])),
                is_possible_cause: true,
                ..gap
            }),
            _ => None,
        }
    }
}
