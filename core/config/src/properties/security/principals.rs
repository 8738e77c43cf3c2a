//! Checks the syntax of the rules that map certificate and Kerberos names to principals
//! (`SslPrincipalMapper`, `KerberosShortNamer`). Kafka parses them when it opens a listener.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::declare_rules;
use krabka_format_formatter::internal::java::text::trim;

use super::settings::{ListenerSettings, UnknownValue};
use crate::properties::findings::NodeFindings;
use crate::rule::StaticText;

declare_rules! {
    fn invalid_rule(key: &str, rule: &str, form: StaticText) {
        name: "security/invalid-rule",
        code: ServerProperties,
        check: Error,
        message: "{key}: Invalid rule: `{rule}`.",
        help: "Write DEFAULT or {form}, with commas between the rules.",
    }

    fn invalid_pattern(key: &str, rule: &str) {
        name: "security/invalid-pattern",
        code: ServerProperties,
        check: Error,
        message: "{key}: the pattern in `{rule}` has an unmatched bracket.",
        help: "In a properties file, write each \\ twice.",
    }
}

const SSL_MAPPING_RULES: &str = "ssl.principal.mapping.rules";
const KERBEROS_MAPPING_RULES: &str = "sasl.kerberos.principal.to.local.rules";
const DEFAULT: &str = "DEFAULT";

/// A rule that Kafka refuses.
#[derive(Debug, Clone, Copy)]
enum InvalidRule<'a> {
    Syntax(&'a str),
    Pattern(&'a str),
}

/// Checks a listener with the protocol SSL. A SASL listener does not read this key.
pub(super) fn check_certificate_mapping(
    listener: &ListenerSettings<'_>,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    if let Some(rules) = read_rules(listener, SSL_MAPPING_RULES, findings)? {
        let syntax = StaticText("RULE:PATTERN/REPLACEMENT/[L|U]");
        let result = check_certificate_rules(&rules);
        report(listener, SSL_MAPPING_RULES, result, syntax, findings);
    }
    Ok(())
}

/// Checks a listener that uses GSSAPI.
pub(super) fn check_kerberos_mapping(
    listener: &ListenerSettings<'_>,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    if let Some(rules) = read_rules(listener, KERBEROS_MAPPING_RULES, findings)? {
        let syntax = StaticText("RULE:[NUMBER:FORMAT](PATTERN)s/PATTERN/REPLACEMENT/[g][/L|/U]");
        let result = rules.split(',').map(trim).try_for_each(check_kerberos_rule);
        report(listener, KERBEROS_MAPPING_RULES, result, syntax, findings);
    }
    Ok(())
}

/// Returns the text of the rules, unless it is empty.
fn read_rules(
    listener: &ListenerSettings<'_>,
    base_key: &str,
    findings: &mut NodeFindings,
) -> Result<Option<String>, UnknownValue> {
    let rules = listener.text(base_key)?;
    let Some(rules) = rules.filter(|rules| !rules.is_empty() && listener.is_final(base_key)) else {
        return Ok(None);
    };
    let key = listener.effective_key(base_key);
    // Kafka's regular expression skips parts of a multi-line value, so it is not checked here.
    let is_multiline = rules.contains(['\n', '\r', '\u{85}', '\u{2028}', '\u{2029}']);
    if is_multiline {
        return Err(UnknownValue(key));
    }
    if rules != DEFAULT {
        findings.mark_unchecked(format!("the patterns in {base_key}"));
    }
    Ok(Some(rules))
}

fn report(
    listener: &ListenerSettings<'_>,
    base_key: &str,
    result: Result<(), InvalidRule<'_>>,
    syntax: StaticText,
    findings: &mut NodeFindings,
) {
    let key = listener.effective_key(base_key);
    let problem = match result {
        Ok(()) => return,
        Err(InvalidRule::Syntax(rule)) => invalid_rule(&key, rule, syntax),
        Err(InvalidRule::Pattern(rule)) => invalid_pattern(&key, rule),
    };
    findings.add(listener.file.finding(&key, problem));
}

/// A comma ends a rule, but not within its pattern or its replacement. Empty rules are skipped.
fn check_certificate_rules(mut rest: &str) -> Result<(), InvalidRule<'_>> {
    while !rest.is_empty() {
        let start = trim(rest);
        let pattern = start.strip_prefix("RULE:").and_then(split_at_slash);
        let parts = pattern.and_then(|(pattern, rest)| Some((pattern, split_at_slash(rest)?.1)));
        let tail = parts.map_or(start, |(_, tail)| tail);
        let (case_flag, remaining) = tail.split_at(tail.find(',').unwrap_or(tail.len()));
        let rule = trim(start.strip_suffix(remaining).unwrap_or(start));
        match parts {
            None if rule.is_empty() || rule == DEFAULT => {}
            Some((pattern, _)) if matches!(case_flag.trim_ascii_end(), "" | "L" | "U") => {
                if is_unbalanced(pattern) {
                    return Err(InvalidRule::Pattern(rule));
                }
            }
            _ => return Err(InvalidRule::Syntax(rule)),
        }
        rest = remaining.trim_prefix(',');
    }
    Ok(())
}

/// Returns the texts around the first slash that no backslash escapes.
fn split_at_slash(text: &str) -> Option<(&str, &str)> {
    let mut is_escaped = false;
    text.split_once(|character| {
        let is_end = character == '/' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        is_end
    })
}

fn check_kerberos_rule(rule: &str) -> Result<(), InvalidRule<'_>> {
    if rule == DEFAULT {
        return Ok(());
    }
    let patterns = kerberos_patterns(rule).ok_or(InvalidRule::Syntax(rule))?;
    if patterns.into_iter().any(is_unbalanced) {
        return Err(InvalidRule::Pattern(rule));
    }
    Ok(())
}

/// Returns the pattern that selects a name, and the one that is replaced. Either may be empty.
fn kerberos_patterns(rule: &str) -> Option<[&str; 2]> {
    let (number, rest) = rule.strip_prefix("RULE:[")?.split_once(':')?;
    let is_number = !number.starts_with(['+', '-']) && number.parse::<i32>().is_ok();
    let (_, mut rest) = rest.split_once(']').filter(|_| is_number)?;
    let mut selecting = "";
    let mut replaced = "";
    if let Some(inner) = rest.strip_prefix('(') {
        (selecting, rest) = inner.split_once(')')?;
    }
    if let Some(inner) = rest.strip_prefix("s/") {
        (replaced, rest) = inner.split_once('/')?;
        let (_, flags) = rest.split_once('/')?;
        rest = flags.trim_prefix('g');
    }
    let case = rest.trim_prefix('/');
    matches!(case, "" | "L" | "U").then_some([selecting, replaced])
}

/// Returns whether a Java regular expression certainly has an unmatched bracket.
fn is_unbalanced(pattern: &str) -> bool {
    // Give up on syntax in which brackets may be literal: quoted text, control characters,
    // comments, and a leading `]`.
    let has_unsupported_syntax =
        ["\\Q", "\\c", "#", "[]", "[^]"].map(|syntax| pattern.contains(syntax));
    if has_unsupported_syntax.contains(&true) {
        return false;
    }
    let mut groups = 0_usize;
    let mut classes = 0_usize;
    let mut characters = pattern.chars();
    while let Some(character) = characters.next() {
        match character {
            '\\' => drop(characters.next()),
            '[' => classes = classes.saturating_add(1),
            ']' => classes = classes.saturating_sub(1),
            '(' if classes == 0 => groups = groups.saturating_add(1),
            ')' if classes == 0 && groups == 0 => return true,
            ')' if classes == 0 => groups = groups.saturating_sub(1),
            _ => {}
        }
    }
    groups > 0 || classes > 0
}

/// The expected results were recorded from Kafka 4.3.1.
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_the_rules_for_certificates() {
        for (rules, is_valid) in [
            ("RULE:^CN=(.*?),OU=a.*$/$1/L , DEFAULT", true),
            (r"RULE:^CN=a\/([(]\))/$1,b/,,", true),
            ("RULE:^CN=(.*)$", false),
            ("RULE:^CN=(.*)$/$1", false),
            ("RULE:^CN=(.*)$/$1/l", false),
            ("RULE:^CN=(.*)$/$1/ L", false),
            ("RULE:^CN=(.*)$/$1/ DEFAULT", false),
            ("RULE:^CN=(.*$/$1/", false),
            ("default", false),
        ] {
            assert_eq!(check_certificate_rules(rules).is_ok(), is_valid, "{rules}");
        }
    }

    #[test]
    fn reads_a_rule_for_kerberos() {
        for (rule, is_valid) in [
            ("RULE:[1:$1@$0](.*@A)s/@.*//", true),
            ("RULE:[2:$1](a.*)s/a(.*)/$1/g/L", true),
            ("RULE:[1:$1]", true),
            ("RULE:[:$1]", false),
            ("RULE:[1:$1]((a|b))", false),
            ("RULE:[1:$1]s/@.*/", false),
            ("RULE:[1:$1]s/(a/b/", false),
        ] {
            assert_eq!(check_kerberos_rule(rule).is_ok(), is_valid, "{rule}");
        }
    }
}
