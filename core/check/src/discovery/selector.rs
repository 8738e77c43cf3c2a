//! Matches findings against a name in `--ignore` or in an ignore comment.

use alloc::string::String;

use krabka_format_formatter::Code;

/// A set of findings to ignore.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Selector {
    /// All findings with this code.
    Code(Code),
    /// All findings of the rule with this name.
    Rule(String),
}

impl Selector {
    pub(crate) fn selects(&self, code: Code, rule: Option<&str>) -> bool {
        match self {
            Self::Code(selected) => *selected == code,
            Self::Rule(selected) => rule == Some(selected),
        }
    }
}
