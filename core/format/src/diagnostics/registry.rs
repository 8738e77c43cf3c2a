//! Lists the rules of a crate, for `explain`, the manual and the search of a server log.

use super::effect::FormatEffect;
use super::rule::Declaration;
use crate::code::{Code, Explanation};

/// Declares `REGISTRY`: the registries of the crates below, the modules with rules, and those with the
/// explanations of other codes.
#[doc(hidden)]
#[macro_export]
macro_rules! register {
    (includes: [$($included:expr),*], rules: [$($($module:ident)::+,)+], explanations: [$($($table:ident)::+,)+],) => {
        /// The rules of this crate, and of those that it builds on.
        pub const REGISTRY: $crate::internal::diagnostics::Registry =
            $crate::internal::diagnostics::Registry {
                included: &[$($included),*],
                rules: &[$($($module)::+::DECLARED),+],
                explanations: &[$($($table)::+::EXPLANATIONS),+],
            };
    };
}

pub use register;

/// The rules of one or more crates.
#[derive(Debug, Clone, Copy)]
pub struct Registry {
    pub included: &'static [Self],
    pub rules: &'static [&'static [Declaration]],
    /// The explanations of errors, and of the codes that group several named rules.
    pub explanations: &'static [&'static [Explanation]],
}

impl Registry {
    fn parts(self) -> impl Iterator<Item = Self> {
        self.included.iter().copied().chain([self])
    }

    /// Returns every rule, in the order of the lists.
    pub fn declarations(self) -> impl Iterator<Item = &'static Declaration> {
        self.parts()
            .flat_map(|part| part.rules.iter().copied().flatten())
    }

    /// Returns the explanation of a code. A named rule gives it only if nothing else does.
    pub fn explanation(self, code: Code) -> Option<Explanation> {
        let listed = self
            .parts()
            .flat_map(|part| part.explanations.iter().copied().flatten());
        let of_rules = |are_named| {
            let rules = self
                .declarations()
                .filter(move |it| it.rule.name.is_some() == are_named);
            rules.filter_map(Declaration::explanation)
        };
        let mut all = listed.copied().chain(of_rules(false)).chain(of_rules(true));
        all.find(|explanation| explanation.codes.contains(&code))
    }

    /// Returns the worst effect that a rule with this code declares for a format.
    pub fn format_effect(self, code: Code) -> FormatEffect {
        let rules = self.declarations().filter(|it| it.rule.code == code);
        let effects = rules.map(|it| it.rule.worst_format_effect());
        effects.max().unwrap_or(FormatEffect::Silent)
    }

    /// Returns the rule with this name.
    pub fn named(self, name: &str) -> Option<&'static Declaration> {
        self.declarations().find(|it| it.rule.name == Some(name))
    }
}
