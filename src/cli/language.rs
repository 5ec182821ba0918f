//! Selects the language from `--lang` or the locale, and the terminal's charset from the locale.

#![expect(
    clippy::disallowed_methods,
    reason = "the locale is read here, and `--lang` before clap prints its help in that language"
)]

use std::env;

use encoding_rs::{Encoding, UTF_8};

use crate::words::{EN, LANGUAGES, Words};

/// Returns the texts of the language named by `--lang`, or else of the locale's language.
pub(super) fn words_for(lang: Option<&str>) -> &'static Words {
    let by_name =
        |name: &str| LANGUAGES.iter().find(|(known, _)| *known == name).map(|(_, words)| *words);
    lang.and_then(by_name).or_else(|| by_name(&locale_language(&variable)?)).unwrap_or(&EN)
}

/// Selects the language from the raw arguments, because clap prints `--help` while it parses them.
pub(super) fn words_for_help() -> &'static Words {
    let arguments: Vec<String> =
        env::args_os().map(|argument| argument.to_string_lossy().into_owned()).collect();
    words_for(lang_flag(&arguments))
}

/// Returns the terminal's charset, or `None` if it is UTF-8 or unknown.
pub(super) fn charset() -> Option<&'static Encoding> {
    locale_charset(&variable).filter(|charset| *charset != UTF_8)
}

fn variable(name: &str) -> Option<String> {
    env::var(name).ok().filter(|value| !value.is_empty())
}

fn lang_flag(arguments: &[String]) -> Option<&str> {
    let joined = arguments.iter().find_map(|argument| argument.strip_prefix("--lang="));
    joined.or_else(|| {
        arguments.iter().skip_while(|argument| *argument != "--lang").nth(1).map(String::as_str)
    })
}

/// Returns the locale's language, such as `zh` for `zh_CN.UTF-8`. Returns `None` unless the charset
/// is UTF-8, because scripts in such locales rely on English output.
fn locale_language(variable: &dyn Fn(&str) -> Option<String>) -> Option<String> {
    let locale = ["LC_ALL", "LC_MESSAGES", "LANG"].into_iter().find_map(variable)?;
    let language = locale.split(['_', '.', '@']).next()?.to_owned();
    (locale_charset(variable) == Some(UTF_8)).then_some(language)
}

/// Returns the locale's charset, such as GBK for `zh_CN.GBK`. Returns `None` for `C` and `zh_CN`,
/// which name none.
fn locale_charset(variable: &dyn Fn(&str) -> Option<String>) -> Option<&'static Encoding> {
    let locale = ["LC_ALL", "LC_CTYPE", "LANG"].into_iter().find_map(variable)?;
    let charset = locale.split_once('.')?.1.split('@').next()?;
    Encoding::for_label(charset.as_bytes())
}

/// Encodes text in `charset`, replacing unsupported characters with `?`.
pub(super) fn encoded(text: &str, charset: &'static Encoding) -> Vec<u8> {
    let mut out = Vec::with_capacity(text.len());
    for c in text.chars() {
        // Few charsets have the micro sign, but most have the Greek letter mu.
        let c = if c == 'µ' { 'μ' } else { c };
        let mut buffer = [0; 4];
        let (bytes, _, is_missing) = charset.encode(c.encode_utf8(&mut buffer));
        out.extend_from_slice(if is_missing { b"?" } else { &bytes });
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn locale(variables: &'static [(&str, &str)]) -> impl Fn(&str) -> Option<String> {
        |name| {
            variables.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned())
        }
    }

    #[test]
    fn the_locale_selects_the_language_only_if_its_charset_is_utf_8() {
        let language = |variables| locale_language(&locale(variables));
        assert_eq!(language(&[("LANG", "zh_CN.UTF-8")]).as_deref(), Some("zh"));
        assert_eq!(language(&[("LANG", "zh_CN.utf8")]).as_deref(), Some("zh"));
        assert_eq!(
            language(&[("LANG", "zh_CN.UTF-8"), ("LC_ALL", "C.UTF-8")]).as_deref(),
            Some("C")
        );
        assert_eq!(
            language(&[("LANG", "zh_CN.UTF-8"), ("LC_MESSAGES", "en_US.UTF-8")]).as_deref(),
            Some("en")
        );
        for other in [&[("LANG", "zh_CN.GBK")], &[("LANG", "zh_CN")], &[("LANG", "C")]] {
            assert_eq!(language(other), None);
        }
        assert_eq!(language(&[]), None);
    }

    #[test]
    fn text_is_encoded_in_a_legacy_charset_with_question_marks_for_missing_characters() {
        let charset = locale_charset(&locale(&[("LANG", "zh_CN.GB2312")])).unwrap();
        assert_eq!(
            encoded("集群 · 8 µs 🦀", charset),
            [&b"\xbc\xaf\xc8\xba \xa1\xa4 8 \xa6\xccs ?"[..]].concat()
        );
        assert_eq!(locale_charset(&locale(&[("LC_ALL", "POSIX"), ("LANG", "zh_CN.GBK")])), None);
    }

    #[test]
    fn the_flag_is_found_in_both_of_its_forms() {
        let lang_in = |line: &str| {
            lang_flag(&line.split(' ').map(str::to_owned).collect::<Vec<_>>()).map(str::to_owned)
        };
        assert_eq!(lang_in("etcd-triage --lang zh analyze x").as_deref(), Some("zh"));
        assert_eq!(lang_in("etcd-triage analyze x --lang=en").as_deref(), Some("en"));
        assert_eq!(lang_in("etcd-triage analyze x"), None);
    }
}
