//! Matches findings against a name in `--ignore` or in an ignore comment.

use alloc::string::String;

use krabka_format_formatter::Code;

use crate::report::Finding;

/// A set of findings to ignore.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Selector {
    /// All findings with this code.
    Code(Code),
    /// All findings of the rule with this name.
    Rule(String),
}

impl Selector {
    pub(crate) fn selects(&self, finding: &Finding) -> bool {
        match self {
            Self::Code(code) => finding.has_code(*code),
            Self::Rule(name) => finding.rule.as_ref() == Some(name),
        }
    }
}
