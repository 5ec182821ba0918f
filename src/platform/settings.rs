//! Formats etcd's flags in the syntax of a platform's own configuration.

use super::Platform;

/// A flag's name and its value, if given.
pub type Flag<'t> = (&'t str, Option<&'t str>);

/// The syntax in which a platform configures etcd's flags.
enum Form {
    /// `ETCD_NAME=value`, as in an environment file.
    Variables,
    /// A list of `name=value` under a key, with a prefix for each name.
    List(&'static str, &'static str),
    /// A map of names and values under a key.
    Map(&'static str),
    /// A list of variables for a container under a key.
    Environment(&'static str),
}

/// The syntax by platform id. Other platforms take etcd's ordinary flags.
const FORMS: &[(&str, Form)] = &[
    ("k3s", Form::List("etcd-arg", "")),
    ("rke2", Form::List("etcd-arg", "")),
    ("rke1", Form::Map("services.etcd.extra_args")),
    ("talos", Form::Map("cluster.etcd.extraArgs")),
    ("k0s", Form::Map("spec.storage.etcd.extraArgs")),
    ("kops", Form::Environment("spec.etcdClusters[].manager.env")),
    ("kubespray", Form::Variables),
    ("openshift3", Form::Variables),
    ("systemd-debian", Form::Variables),
    ("systemd-fedora", Form::Variables),
    ("bitnami", Form::Environment("extraEnvVars")),
    ("apisix", Form::Environment("etcd.extraEnvVars")),
    ("etcd-operator", Form::List("spec.etcdOptions", "--")),
    ("vcluster", Form::List("controlPlane.backingStore.etcd.deploy.statefulSet.extraArgs", "--")),
];

impl Platform {
    /// Formats flags for this platform's configuration. Returns `None` if it takes ordinary flags, or sets all of these flags itself.
    pub fn written(&self, flags: &[Flag<'_>]) -> Option<String> {
        let (_, form) = FORMS.iter().find(|(id, _)| *id == self.id)?;
        // Platforms with their own configuration also manage the bootstrap flags.
        let is_open =
            |name: &str| matches!(form, Form::Variables) || !name.starts_with("initial-") && !name.starts_with("discovery");
        let flags = flags.iter().filter(|(name, _)| is_open(name)).map(|(name, value)| (*name, value.unwrap_or("…")));
        let variable = |name: &str| format!("ETCD_{}", name.to_ascii_uppercase().replace('-', "_"));
        let each: Vec<String> = match form {
            Form::Variables => flags.map(|(name, value)| format!("{}={value}", variable(name))).collect(),
            Form::List(_, dashes) => flags.map(|(name, value)| format!("\"{dashes}{name}={value}\"")).collect(),
            Form::Map(_) => flags.map(|(name, value)| format!("{name}: \"{value}\"")).collect(),
            Form::Environment(_) => {
                flags.map(|(name, value)| format!("{{name: {}, value: \"{value}\"}}", variable(name))).collect()
            }
        };
        let all = Some(each.join(if matches!(form, Form::Variables) { " " } else { ", " })).filter(|all| !all.is_empty())?;
        Some(match form {
            Form::Variables => all,
            Form::List(key, _) | Form::Environment(key) => format!("{key}: [{all}]"),
            Form::Map(key) => format!("{key}: {{{all}}}"),
        })
    }
}

/// Extracts the flags mentioned in a sentence, such as `set --quota-backend-bytes=8589934592.`
pub fn flags_in(sentence: &str) -> Vec<Flag<'_>> {
    let words =
        sentence.split_whitespace().map(|word| word.trim_matches(['`', '(', ')', ',', '.', ':', ';', '，', '。', '：', '；']));
    let mut flags: Vec<Flag<'_>> = Vec::new();
    for flag in words.filter_map(|word| word.get(word.find("--")? + 2..)) {
        let end = flag.find(|c: char| !(c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')).unwrap_or(flag.len());
        let (name, rest) = flag.split_at(end);
        let is_value = |c: char| c.is_ascii_alphanumeric() || "./:_-@=,[]".contains(c);
        let value =
            rest.strip_prefix('=').map(|value| value.split(|c| !is_value(c)).next().unwrap_or_default().trim_end_matches('.'));
        if !name.is_empty() && flags.iter().all(|(known, _)| *known != name) {
            flags.push((name, value.filter(|value| !value.is_empty())));
        }
    }
    flags
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flag_is_written_as_the_platform_takes_it() {
        let sentence = "Set --heartbeat-interval=100 and --election-timeout=1000: one round trip, and ten of them.";
        let written = |id: &str| Platform::of_id(id).and_then(|platform| platform.written(&flags_in(sentence)));
        assert_eq!(written("k3s").as_deref(), Some(r#"etcd-arg: ["heartbeat-interval=100", "election-timeout=1000"]"#));
        assert_eq!(
            written("talos").as_deref(),
            Some(r#"cluster.etcd.extraArgs: {heartbeat-interval: "100", election-timeout: "1000"}"#)
        );
        assert_eq!(written("kubespray").as_deref(), Some("ETCD_HEARTBEAT_INTERVAL=100 ETCD_ELECTION_TIMEOUT=1000"));
        assert_eq!(written("kubeadm"), None);
        assert!(FORMS.iter().all(|(id, _)| Platform::of_id(id).is_some()));
    }

    #[test]
    fn flags_are_found_in_sentences_of_all_languages() {
        assert_eq!(flags_in("加上 --quota-backend-bytes=8589934592。"), [("quota-backend-bytes", Some("8589934592"))]);
        assert_eq!(flags_in("Raise --max-txn-ops on all members -- all."), [("max-txn-ops", None)]);
        let owned = Platform::of_id("k3s").and_then(|k3s| k3s.written(&flags_in("--initial-cluster-state must be existing")));
        assert_eq!(owned, None);
    }
}
