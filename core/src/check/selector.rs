//! What `--ignore` and a comment name: one rule, or all rules with a code.

use alloc::string::String;

use crate::Code;
use crate::problems::is_rule;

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
    /// Returns `None` if no code and no rule has this name.
    pub fn parse(name: &str) -> Option<Self> {
        let code = Code::from_name(name).map(Self::Code);
        code.or_else(|| is_rule(name).then(|| Self::Rule(name.into())))
    }

    pub(super) fn selects(&self, code: Code, rule: Option<&str>) -> bool {
        match self {
            Self::Code(own) => *own == code,
            Self::Rule(own) => rule == Some(own),
        }
    }
}
