//! Matches findings against a name in `--ignore` or in an ignore comment.

use alloc::string::String;

use krabka_format_formatter::Code;

use crate::report::result::Finding;

/// A set of findings to ignore.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Selector {
    /// All findings with this code.
    Code(Code),
    /// All findings of the rule with this name.
    Rule(String),
}

impl Selector {
    pub(crate) fn selects_finding(&self, finding: &Finding) -> bool {
        self.selects(finding.code, finding.rule.as_deref())
            || former_code(finding).is_some_and(|code| *self == Self::Code(code))
    }

    pub(crate) fn selects(&self, code: Code, rule: Option<&str>) -> bool {
        match self {
            Self::Code(selected) => *selected == code,
            Self::Rule(selected) => rule.is_some_and(|rule| {
                rule == selected || former_names(rule).contains(&selected.as_str())
            }),
        }
    }
}

/// Returns the rules that reported this rule's findings in an earlier release, so that existing
/// ignore lists keep working.
fn former_names(rule: &str) -> &'static [&'static str] {
    match rule {
        "values/refused-by-kafka-4" => &["values/refused-by-some", "security/class-may-be-removed"],
        _ => &[],
    }
}

/// Returns the code that a finding had in 0.4.0, if it differs. `values/refused-by-kafka-4` covers
/// both invalid values and removed classes, and only the class findings changed their code.
fn former_code(finding: &Finding) -> Option<Code> {
    let is_about_class = finding.rule.as_deref() == Some("values/refused-by-kafka-4")
        && finding.original_code == Some(Code::ClassRemoved);
    is_about_class.then_some(Code::ClassNotKnown)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_released_name_selects_the_rule_that_was_split_off() {
        let released = Selector::Rule("values/refused-by-some".into());
        assert!(released.selects(Code::ValueRefused, Some("values/refused-by-kafka-4")));
        let narrower = Selector::Rule("values/refused-by-kafka-4".into());
        assert!(!narrower.selects(Code::ValueRefused, Some("values/refused-by-some")));
    }
}
