//! Lists the rules of a crate, for `explain`, the manual and the search of a server log.

use super::rule::Declaration;

/// Declares `REGISTRY`: the registries of the crates below, and then the modules with rules.
#[doc(hidden)]
#[macro_export]
macro_rules! register {
    (includes: [$($included:expr),*], rules: [$($($module:ident)::+,)+],) => {
        /// The rules of this crate, and of those that it builds on.
        pub const REGISTRY: $crate::internal::diagnostics::Registry =
            $crate::internal::diagnostics::Registry {
                included: &[$($included),*],
                rules: &[$($($module)::+::DECLARED),+],
            };
    };
}

pub use register;

/// The rules of one or more crates.
#[derive(Debug, Clone, Copy)]
pub struct Registry {
    pub included: &'static [Self],
    pub rules: &'static [&'static [Declaration]],
}

impl Registry {
    /// Returns every rule, in the order of the lists.
    pub fn declarations(self) -> impl Iterator<Item = &'static Declaration> {
        let parts = self.included.iter().copied().chain([self]);
        parts.flat_map(|part| part.rules.iter().copied().flatten())
    }

    /// Returns the rule with this name.
    pub fn named(self, name: &str) -> Option<&'static Declaration> {
        self.declarations().find(|it| it.rule.name == Some(name))
    }
}
