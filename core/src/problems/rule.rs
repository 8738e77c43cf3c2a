//! The name of one rule about configurations. A code stands for a group of rules.

use core::fmt::{self, Write as _};

use crate::Code;

/// A rule, by the path of its module and the name of its row. It is shown as `FILE/ROW`, such as `compose/key-repeated`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Rule(pub(super) &'static [&'static str; 2]);

/// A row of a table, with its text as it is written there.
pub(super) struct Row {
    pub(super) rule: Rule,
    pub(super) code: Code,
    pub(super) text: &'static str,
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [module, row] = self.0;
        let file = module.rsplit("::").next().unwrap_or_default();
        let mut characters = file.chars().chain(['/']).chain(row.chars());
        characters.try_for_each(|next| f.write_char(if next == '_' { '-' } else { next }))
    }
}
