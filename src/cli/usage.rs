//! Translates usage errors, which clap reports only in English.

use std::{error::Error as _, path::Path};

use clap::{
    Error,
    error::{ContextKind, ContextValue, ErrorKind},
};

use crate::{
    platform::shell_quote,
    text::escape,
    words::{Values, Words, fill},
};

const NO_COMMAND: &str = "To diagnose {file}, run: etcd-triage analyze {file}";

/// Returns the translated error with the usage line. Returns `None` if there is no translation, or
/// if the user asked for help.
pub(super) fn translated_error(error: &Error, words: &Words) -> Option<String> {
    let help = words.help?;
    let all = |kind| context_values(error, kind).join(words.marks.item);
    let (command, other, value) = (
        all(ContextKind::InvalidSubcommand),
        all(ContextKind::PriorArg),
        all(ContextKind::InvalidValue),
    );
    let arg = if command.is_empty() { all(ContextKind::InvalidArg) } else { command };
    let sentence = match error.kind() {
        ErrorKind::UnknownArgument => help.wrong_argument,
        ErrorKind::InvalidSubcommand => help.wrong_command,
        ErrorKind::MissingRequiredArgument => help.wrong_missing,
        ErrorKind::InvalidValue if value.is_empty() => help.wrong_no_value,
        ErrorKind::InvalidValue | ErrorKind::ValueValidation | ErrorKind::TooManyValues => {
            help.wrong_value
        }
        ErrorKind::ArgumentConflict if other == arg => help.wrong_twice,
        ErrorKind::ArgumentConflict if !other.is_empty() => help.wrong_conflict,
        _ => return None,
    };
    let mut values = Values::from([("arg", arg), ("other", other), ("value", value)]);
    values.extend(
        error
            .source()
            .map(|why| ("why", words.translate_flag_error(&escape(&why.to_string()).to_string()))),
    );
    let mut lines = vec![fill(sentence, &values)];
    let mut add = |template: &str, name: &'static str, value: String| {
        lines.extend((!value.is_empty()).then(|| fill(template, &Values::from([(name, value)]))));
    };
    add(help.values, "values", all(ContextKind::ValidValue));
    for kind in
        [ContextKind::SuggestedArg, ContextKind::SuggestedSubcommand, ContextKind::SuggestedValue]
    {
        add(help.wrong_similar, "similar", all(kind));
    }
    let usage = all(ContextKind::Usage);
    add(
        &format!("\n{}", help.usage),
        "usage",
        usage.trim_start_matches("Usage:").trim().to_owned(),
    );
    lines.push(format!("\n{}", help.wrong_more));
    Some(lines.join("\n"))
}

/// Returns a hint to use `analyze` if a file, or `-` for stdin, was given instead of a command.
pub(super) fn missing_command_hint(error: &Error, words: &Words) -> Option<String> {
    let given = match error.get(ContextKind::InvalidSubcommand) {
        Some(ContextValue::String(given)) if error.kind() == ErrorKind::InvalidSubcommand => given,
        _ => return None,
    };
    let sentence = words.help.map_or(NO_COMMAND, |help| help.wrong_no_command);
    let file = if given == "-" {
        given.clone()
    } else {
        shell_quote(given).filter(|_| Path::new(given).exists())?
    };
    Some(format!("\n{}", fill(sentence, &Values::from([("file", file)]))))
}

/// Returns the values of one kind of context in a clap error.
fn context_values(error: &Error, kind: ContextKind) -> Vec<String> {
    let shown = |words: &str| escape(words).to_string();
    match error.get(kind) {
        Some(ContextValue::String(words)) => vec![shown(words)],
        Some(ContextValue::Strings(all)) => all.iter().map(|words| shown(words)).collect(),
        Some(ContextValue::StyledStr(words)) => vec![words.to_string()],
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::{
        cli::{Arguments, help},
        words::{EN, LANGUAGES},
    };

    fn chinese_error(line: &str) -> String {
        let zh = LANGUAGES.iter().find(|(name, _)| *name == "zh").unwrap().1;
        let command = help::translated(Arguments::command(), zh.help.unwrap());
        let error = command.try_get_matches_from(line.split(' ')).unwrap_err();
        assert_eq!(translated_error(&error, &EN), None);
        translated_error(&error, zh).unwrap_or_else(|| format!("nothing is said of: {error}"))
    }

    #[test]
    fn usage_errors_are_translated_to_chinese() {
        for (line, expected) in [
            (
                "etcd-triage analyze --fromat json x",
                "无法识别的参数：--fromat\n是不是想输入 --format？\n\n用法：etcd-triage analyze",
            ),
            (
                "etcd-triage analyse x",
                "没有这个命令：analyse\n是不是想输入 analyze？\n\n用法：etcd-triage",
            ),
            ("etcd-triage analyze", "缺少参数：<INPUT>...\n\n用法：etcd-triage analyze"),
            (
                "etcd-triage analyze --format xml x",
                "--format <FORMAT> 的值无效：xml\n可选值：text、json、markdown、html、prometheus\n",
            ),
            ("etcd-triage analyze x --format", "--format <FORMAT> 后面缺少值\n可选值：text、"),
            (
                "etcd-triage analyze --width 9 x",
                "--width <COLUMNS> 的值无效：9。9 不在 40..=1000 之内\n",
            ),
            (
                "etcd-triage collect --interval 5x",
                "--interval <TIME> 的值无效：5x。请写成 15s、500ms 或 2m\n",
            ),
            ("etcd-triage analyze -v -q x", "--verbose 不能与 --quiet 同时使用\n"),
            ("etcd-triage analyze -v -v x", "--verbose 只能指定一次\n"),
        ] {
            let message = chinese_error(line);
            assert!(
                message.starts_with(expected) && message.ends_with("\n\n用 --help 查看详细说明。"),
                "{line}:\n{message}"
            );
        }
    }

    #[test]
    fn a_file_without_a_command_gets_a_hint() {
        let hint = |given: &str| {
            let error =
                Arguments::command().try_get_matches_from(["etcd-triage", given]).unwrap_err();
            missing_command_hint(&error, &EN)
        };
        assert_eq!(
            hint("Cargo.toml").as_deref(),
            Some("\nTo diagnose Cargo.toml, run: etcd-triage analyze Cargo.toml")
        );
        assert!(hint("-").is_some_and(|hint| hint.ends_with("etcd-triage analyze -")));
        assert_eq!([hint("analyse"), hint("--nothing")], [None, None]);
    }

    #[test]
    fn a_request_for_help_is_not_a_usage_error() {
        let zh = LANGUAGES.iter().find(|(name, _)| *name == "zh").unwrap().1;
        for line in ["etcd-triage --help", "etcd-triage", "etcd-triage --version"] {
            let error = Arguments::command().try_get_matches_from(line.split(' ')).unwrap_err();
            assert_eq!(translated_error(&error, zh), None, "{line}");
        }
    }
}
