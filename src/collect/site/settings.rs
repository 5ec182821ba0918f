//! Parses etcd's settings from environment files, systemd units, static pod manifests and etcd's
//! YAML.
//!
//! The parsers work line by line, because only scalars and short lists are needed and the files may
//! be malformed.

use std::collections::BTreeMap;

use super::process::flags;

/// Settings keyed by flag name, without the leading dashes.
pub(super) type Settings = BTreeMap<String, String>;

/// Parses the variables that start with `prefix` from an environment or an environment file.
/// `ETCD_DATA_DIR` becomes `data-dir`.
pub(super) fn parse_variables<'t>(lines: impl Iterator<Item = &'t str>, prefix: &str) -> Settings {
    let pairs = lines.filter_map(|line| {
        let line = line.trim();
        let line = line.strip_prefix("export ").unwrap_or(line);
        let (name, value) = line.split_once('=')?;
        let name = name.trim().strip_prefix(prefix)?;
        Some((name.to_ascii_lowercase().replace('_', "-"), unquoted(value).to_owned()))
    });
    pairs.filter(|(name, value)| !name.is_empty() && !value.is_empty()).collect()
}

/// The settings in one file of a unit.
#[derive(Debug, Default)]
pub(super) struct Unit {
    /// The flags of `ExecStart=`, if the file has a command.
    pub flags: Option<Settings>,
    /// The settings of `Environment=`.
    pub environment: Settings,
    /// The paths of `EnvironmentFile=`.
    pub files: Vec<String>,
}

/// Parses a unit or a drop-in.
pub(super) fn parse_unit(text: &str) -> Unit {
    let joined = text.replace("\\\r\n", " ").replace("\\\n", " ");
    let mut unit = Unit::default();
    for line in joined.lines().map(str::trim) {
        if let Some(words) = line.strip_prefix("ExecStart=").filter(|words| !words.is_empty()) {
            let mut start = flags(words.split_whitespace().map(unquoted).skip(1));
            // Skip values like `${ETCD_NAME}`, which are defined elsewhere.
            start.retain(|_, value| !value.contains('$'));
            unit.flags.get_or_insert_default().extend(start);
        } else if let Some(words) = line.strip_prefix("Environment=") {
            let whole = unquoted(words);
            // One quoted assignment, or several words.
            let words = if whole == words {
                words.split_whitespace().map(unquoted).collect()
            } else {
                vec![whole]
            };
            unit.environment.extend(parse_variables(words.into_iter(), "ETCD_"));
        } else if let Some(file) = line.strip_prefix("EnvironmentFile=") {
            unit.files.push(unquoted(file.trim_start_matches('-')).to_owned());
        }
    }
    unit
}

/// Returns `metadata.name` of a pod manifest. Labels are indented further.
pub(super) fn pod_name(text: &str) -> Option<&str> {
    let metadata = text.lines().skip_while(|line| line.trim_end() != "metadata:").skip(1);
    let mut fields = metadata.take_while(|line| line.starts_with(' '));
    fields.find_map(|line| line.strip_prefix("  name:")).map(unquoted)
}

/// Parses the `- --name=value` items of a pod manifest.
pub(super) fn parse_manifest(text: &str) -> Settings {
    let items = text
        .lines()
        .filter_map(|line| line.trim().strip_prefix("- "))
        .map(|item| unquoted(item.trim()));
    flags(items.filter(|item| item.starts_with("--") && item.contains('=')))
}

/// The certificate sections of etcd's configuration file, and the prefix of the corresponding
/// flags.
const SECTIONS: &[(&str, &str)] =
    &[("client-transport-security", ""), ("peer-transport-security", "peer-")];

/// Parses etcd's configuration file into flag names: `name: value`, inline and block lists, and the
/// client and peer certificates.
pub(super) fn parse_yaml(text: &str) -> Settings {
    let (mut settings, mut section, mut open) = (Settings::new(), String::new(), None::<String>);
    for line in text.lines() {
        // List items follow their key, with or without indentation.
        if let (Some(item), Some(name)) = (line.trim().strip_prefix("- "), &open) {
            let value = settings.entry(name.clone()).or_default();
            value.push_str(if value.is_empty() { "" } else { "," });
            value.push_str(unquoted(without_comment(item)));
            continue;
        }
        let Some((is_nested, name, value)) = scalar(line) else { continue };
        if !is_nested {
            section = name.to_owned();
        }
        let before = SECTIONS
            .iter()
            .find(|(title, _)| is_nested && *title == section)
            .map(|(_, before)| *before);
        let Some(before) = before.or((!is_nested).then_some("")) else { continue };
        let name = format!("{before}{name}");
        open = value.is_empty().then(|| name.clone());
        let value = value.strip_prefix('[').and_then(|list| list.strip_suffix(']')).map_or_else(
            || value.to_owned(),
            |list| list.split(',').map(|item| unquoted(item.trim())).collect::<Vec<_>>().join(","),
        );
        if !value.is_empty() {
            settings.insert(name, value);
        }
    }
    settings
}

fn without_comment(line: &str) -> &str {
    line.split(" #").next().unwrap_or(line).trim_end()
}

/// Parses `name: value`. Returns whether the line is indented, the name, and the value without
/// quotes or a comment.
pub(super) fn scalar(line: &str) -> Option<(bool, &str, &str)> {
    let text = without_comment(line);
    let is_nested = text.starts_with([' ', '\t']);
    let (name, value) = text.trim().split_once(':')?;
    let value = value.trim();
    // A URL like `http://…` is not a key.
    let is_name = !name.is_empty()
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    (is_name && !value.starts_with("//")).then(|| (is_nested, name, unquoted(value)))
}

/// Strips one pair of surrounding quotes.
pub(super) fn unquoted(text: &str) -> &str {
    let text = text.trim();
    let inner = |sign: char| text.strip_prefix(sign).and_then(|text| text.strip_suffix(sign));
    inner('"').or_else(|| inner('\'')).unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn formatted(settings: &Settings) -> Vec<String> {
        settings.iter().map(|(name, value)| format!("{name} {value}")).collect()
    }

    #[test]
    fn a_file_of_variables_is_read() {
        let text = "# comment\nETCD_NAME=\"db-1\"\nexport ETCD_DATA_DIR='/data/etcd'\nETCDCTL_CACERT=/etc/ca.pem\nETCD_EMPTY=\nnonsense\n";
        assert_eq!(
            formatted(&parse_variables(text.lines(), "ETCD_")),
            ["data-dir /data/etcd", "name db-1"]
        );
        assert_eq!(formatted(&parse_variables(text.lines(), "ETCDCTL_")), ["cacert /etc/ca.pem"]);
    }

    #[test]
    fn a_unit_is_read_over_continued_lines() {
        let text = "[Service]\nEnvironmentFile=-/opt/etcd/cfg/etcd.conf\nEnvironment=\"ETCD_NAME=db-1\"\nEnvironment=ETCD_A=1 ETCD_B=2\n\
                    ExecStart=/opt/etcd/bin/etcd \\\n  --data-dir=/data/etcd \\\n  --listen-client-urls=${ETCD_URLS} \\\n  --cert-file=/opt/etcd/ssl/server.pem\n";
        let unit = parse_unit(text);
        assert_eq!(formatted(&unit.environment), ["a 1", "b 2", "name db-1"]);
        assert_eq!(
            formatted(&unit.flags.unwrap()),
            ["cert-file /opt/etcd/ssl/server.pem", "data-dir /data/etcd"]
        );
        assert_eq!(unit.files, ["/opt/etcd/cfg/etcd.conf"]);
    }

    #[test]
    fn a_manifest_is_read_for_its_flags() {
        let text = "spec:\n  containers:\n  - command:\n    - etcd\n    - --data-dir=/var/lib/etcd\n    - \"--listen-metrics-urls=http://127.0.0.1:2381\"\n    image: x\n";
        assert_eq!(
            formatted(&parse_manifest(text)),
            ["data-dir /var/lib/etcd", "listen-metrics-urls http://127.0.0.1:2381"]
        );
    }

    #[test]
    fn etcds_own_file_is_read_with_its_lists_and_the_certificates_of_clients_and_of_peers() {
        let text = "name: 'db-1'\ndata-dir: /data # here\nlisten-client-urls: https://10.0.0.1:2379,https://127.0.0.1:2379\n\
                    client-transport-security:\n  cert-file: /a.crt\n  key-file: /a.key\npeer-transport-security:\n  cert-file: /p.crt\n  \
                    trusted-ca-file: /pca.crt\nlog-outputs: [\"/var/log/my.log\", stderr]\nlogger: zap\n";
        let expected = [
            "cert-file /a.crt",
            "data-dir /data",
            "key-file /a.key",
            "listen-client-urls https://10.0.0.1:2379,https://127.0.0.1:2379",
            "log-outputs /var/log/my.log,stderr",
            "logger zap",
            "name db-1",
            "peer-cert-file /p.crt",
            "peer-trusted-ca-file /pca.crt",
        ];
        assert_eq!(formatted(&parse_yaml(text)), expected);
        for list in [
            "log-outputs:\n- /a.log\n- stderr # too\nname: x\n",
            "log-outputs:\n  - '/a.log'\n  - stderr\nname: x\n",
        ] {
            assert_eq!(formatted(&parse_yaml(list)), ["log-outputs /a.log,stderr", "name x"]);
        }
    }
}
