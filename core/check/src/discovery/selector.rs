//! What `--ignore` and a comment name: one rule, or all rules with a code.

use alloc::string::String;

use krabka_format_formatter::Code;

/// The findings that a user accepts.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Selector {
    /// Those with this code.
    Code(Code),
    /// Those of the rule with this name.
    Rule(String),
}

impl Selector {
    pub(crate) fn selects(&self, code: Code, rule: Option<&str>) -> bool {
        match self {
            Self::Code(own) => *own == code,
            Self::Rule(own) => rule == Some(own),
        }
    }
}
