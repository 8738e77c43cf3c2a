//! The rules that make a principal of a certificate's name or of a name in Kerberos
//! (`SslPrincipalMapper`, `KerberosShortNamer`). A listener parses them as it opens.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::java::text::trim;

use super::settings::{ListenerSettings, Unknown};
use crate::properties::findings::NodeFindings;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn invalid_rule(key: &str, rule: &str, form: Words) {
        name: "security/invalid-rule",
        code: ServerProperties,
        severity: Error,
        message: "{key}: Invalid rule: `{rule}`.",
        help: "Write DEFAULT or {form}, with commas between the rules.",
    }

    fn invalid_pattern(key: &str, rule: &str) {
        name: "security/invalid-pattern",
        code: ServerProperties,
        severity: Error,
        message: "{key}: the pattern in `{rule}` has an unmatched bracket.",
        help: "In a properties file, write each \\ twice.",
    }
}

const OF_CERTIFICATES: &str = "ssl.principal.mapping.rules";
const OF_KERBEROS: &str = "sasl.kerberos.principal.to.local.rules";
const DEFAULT: &str = "DEFAULT";

/// A rule that Kafka refuses.
#[derive(Debug, Clone, Copy)]
enum Invalid<'a> {
    Form(&'a str),
    Pattern(&'a str),
}

/// Judges a listener with the protocol SSL. One with SASL does not read the key.
pub(super) fn review_certificates(
    listener: &ListenerSettings<'_>,
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    if let Some(rules) = rules(listener, OF_CERTIFICATES, into)? {
        let form = Words("RULE:PATTERN/REPLACEMENT/[L|U]");
        let checked = check_certificate_rules(&rules);
        add(listener, OF_CERTIFICATES, checked, form, into);
    }
    Ok(())
}

/// Judges a listener that uses GSSAPI.
pub(super) fn review_kerberos(
    listener: &ListenerSettings<'_>,
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    if let Some(rules) = rules(listener, OF_KERBEROS, into)? {
        let form = Words("RULE:[NUMBER:FORMAT](PATTERN)s/PATTERN/REPLACEMENT/[g][/L|/U]");
        let checked = rules.split(',').map(trim).try_for_each(check_kerberos_rule);
        add(listener, OF_KERBEROS, checked, form, into);
    }
    Ok(())
}

/// Returns the text of the rules, unless it is empty.
fn rules(
    listener: &ListenerSettings<'_>,
    general: &str,
    into: &mut NodeFindings,
) -> Result<Option<String>, Unknown> {
    let rules = listener.text(general)?;
    let Some(rules) = rules.filter(|rules| !rules.is_empty() && listener.is_settled(general))
    else {
        return Ok(None);
    };
    let key = listener.key(general);
    // Kafka's own pattern skips parts of a text with several lines.
    let has_lines = rules.contains(['\n', '\r', '\u{85}', '\u{2028}', '\u{2029}']);
    if has_lines {
        return Err(Unknown(key));
    }
    if rules != DEFAULT {
        into.leave_out(format!("the patterns in {general}"));
    }
    Ok(Some(rules))
}

fn add(
    listener: &ListenerSettings<'_>,
    general: &str,
    checked: Result<(), Invalid<'_>>,
    form: Words,
    into: &mut NodeFindings,
) {
    let key = listener.key(general);
    let problem = match checked {
        Ok(()) => return,
        Err(Invalid::Form(rule)) => invalid_rule(&key, rule, form),
        Err(Invalid::Pattern(rule)) => invalid_pattern(&key, rule),
    };
    into.add(listener.file.finding(&key, problem));
}

/// A comma ends a rule, but not within its pattern or its replacement. Empty rules are skipped.
fn check_certificate_rules(mut rest: &str) -> Result<(), Invalid<'_>> {
    while !rest.is_empty() {
        let start = trim(rest);
        let pattern = start.strip_prefix("RULE:").and_then(split_at_slash);
        let parts = pattern.and_then(|(pattern, rest)| Some((pattern, split_at_slash(rest)?.1)));
        let tail = parts.map_or(start, |(_, tail)| tail);
        let (end, later) = tail.split_at(tail.find(',').unwrap_or(tail.len()));
        let rule = trim(start.strip_suffix(later).unwrap_or(start));
        match parts {
            None if rule.is_empty() || rule == DEFAULT => {}
            Some((pattern, _)) if matches!(end.trim_ascii_end(), "" | "L" | "U") => {
                if is_unbalanced(pattern) {
                    return Err(Invalid::Pattern(rule));
                }
            }
            _ => return Err(Invalid::Form(rule)),
        }
        rest = later.strip_prefix(',').unwrap_or(later);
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

fn check_kerberos_rule(rule: &str) -> Result<(), Invalid<'_>> {
    if rule == DEFAULT {
        return Ok(());
    }
    let patterns = kerberos_patterns(rule).ok_or(Invalid::Form(rule))?;
    if patterns.into_iter().any(is_unbalanced) {
        return Err(Invalid::Pattern(rule));
    }
    Ok(())
}

/// Returns the pattern that selects a name, and the one that is replaced. Either may be empty.
fn kerberos_patterns(rule: &str) -> Option<[&str; 2]> {
    let (number, rest) = rule.strip_prefix("RULE:[")?.split_once(':')?;
    let is_number = !number.starts_with(['+', '-']) && number.parse::<i32>().is_ok();
    let (_, mut rest) = rest.split_once(']').filter(|_| is_number)?;
    let (mut selecting, mut replaced) = ("", "");
    if let Some(inner) = rest.strip_prefix('(') {
        (selecting, rest) = inner.split_once(')')?;
    }
    if let Some(inner) = rest.strip_prefix("s/") {
        (replaced, rest) = inner.split_once('/')?;
        let (_, flags) = rest.split_once('/')?;
        rest = flags.strip_prefix('g').unwrap_or(flags);
    }
    let case = rest.strip_prefix('/').unwrap_or(rest);
    matches!(case, "" | "L" | "U").then_some([selecting, replaced])
}

/// Returns whether a pattern of Java certainly has a bracket without its partner.
fn is_unbalanced(pattern: &str) -> bool {
    // Quoted text, control characters, comments and a leading `]` have brackets that do not count.
    let is_beyond = ["\\Q", "\\c", "#", "[]", "[^]"].map(|form| pattern.contains(form));
    if is_beyond.contains(&true) {
        return false;
    }
    let (mut groups, mut classes, mut characters) = (0_usize, 0_usize, pattern.chars());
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

/// The classes of Kafka 4.3.1 have given these answers.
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
