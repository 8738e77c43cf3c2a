//! The [`Validator`] gives rules the values of a node as one Kafka version reads them, and collects
//! their errors.
//!
//! Its getters return `None` if a value is unknown or invalid, or if the version lacks the key. The
//! rule that needs the value is then skipped.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::features::ConfigBehavior;
use krabka_format_formatter::internal::java::text::trim;

use super::explicit::ExplicitSettings;
use crate::definitions::{Definitions, InvalidValue, Scope};

declare_rules! {
    fn invalid_value(why: &InvalidValue) {
        name: "values/invalid",
        code: ServerProperties,
        check: Error,
        message: "{why}",
        meaning: "a value has the wrong type, or is not among those that Kafka allows for its key.",
        advice: "Use a value of the type and in the range that the finding states.",
    }

    /// Adds the two compared numbers, which Kafka's messages lack.
    fn with_numbers(fault: &Diagnostic, first: Detail<'_>, second: Detail<'_>) {
        name: "values/with-numbers",
        code: ServerProperties,
        check: Error,
        message: "{fault}. Here, {first}, and {second}.",
        meaning: "the values of two related settings contradict each other.",
        advice: "Change one of the two settings that the finding shows.",
    }
}

/// An error, and the key that it is reported on.
#[derive(Debug)]
pub(super) struct KeyError {
    pub(super) key: String,
    pub(super) problem: Diagnostic,
}

/// The numeric value of a key. It is displayed as a clause, such as `a.b is 5 by default`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Number<'k> {
    pub(super) key: &'k str,
    pub(super) value: i64,
    is_explicit: bool,
}

impl fmt::Display for Number<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let source = if self.is_explicit { "" } else { " by default" };
        write!(f, "{} is {}{source}", self.key, self.value)
    }
}

/// The settings of a node as one Kafka version reads them, and the errors so far.
#[derive(Debug)]
pub(super) struct Validator<'a> {
    given: &'a ExplicitSettings<'a>,
    pub(super) definitions: Definitions,
    /// The explicit values that passed [`Self::check_each_value`].
    accepted: BTreeMap<&'a str, &'a str>,
    errors: BTreeMap<String, Diagnostic>,
}

impl<'a> Validator<'a> {
    pub(super) const fn new(given: &'a ExplicitSettings<'a>, definitions: Definitions) -> Self {
        Self {
            given,
            definitions,
            accepted: BTreeMap::new(),
            errors: BTreeMap::new(),
        }
    }

    /// Checks each value by itself (`ConfigDef.parse`).
    pub(super) fn check_each_value(&mut self) {
        for (name, setting) in &self.given.settings {
            let definition = setting.key.definition(self.definitions);
            let Some((definition, value)) = definition.zip(setting.value.as_deref()) else {
                continue;
            };
            match definition.check(value) {
                Ok(()) => {
                    self.accepted.insert(name, value);
                }
                Err(invalid) => self.refuse(name, invalid_value(&invalid)),
            }
        }
    }

    pub(super) fn into_errors(self) -> Vec<KeyError> {
        let errors = self.errors.into_iter();
        errors
            .map(|(key, problem)| KeyError { key, problem })
            .collect()
    }

    pub(super) fn behavior(&self) -> &'static ConfigBehavior {
        self.definitions.release().config()
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.given.settings.contains_key(key)
    }

    pub(super) fn has_key_with_prefix(&self, prefix: &str) -> bool {
        let mut from_prefix = self.given.settings.range(prefix..);
        from_prefix
            .next()
            .is_some_and(|(key, _)| key.starts_with(prefix))
    }

    /// Returns whether the node certainly has no such key.
    pub(super) fn lacks(&self, key: &str) -> bool {
        self.given.is_complete && !self.has(key)
    }

    /// Returns the value of a key that the file sets.
    pub(super) fn explicit(&self, key: &str) -> Option<&'a str> {
        self.accepted.get(key).copied()
    }

    /// Returns the value of a key, or else its default.
    pub(super) fn text(&self, key: &str) -> Option<&'a str> {
        if self.lacks(key) {
            return self.definitions.get(Scope::Broker, key)?.default();
        }
        self.explicit(key)
    }

    /// Returns the items of a list that the file sets.
    pub(super) fn items(&self, key: &str) -> Option<Vec<&'a str>> {
        Some(match self.explicit(key)? {
            "" => Vec::new(),
            text => text.split(',').map(trim).collect(),
        })
    }

    /// Returns whether the file sets a key to `true`.
    pub(super) fn is_enabled(&self, key: &str) -> bool {
        self.explicit(key)
            .is_some_and(|value| value.eq_ignore_ascii_case("true"))
    }

    pub(super) fn number<'k>(&self, key: &'k str) -> Option<Number<'k>> {
        let value = self.text(key)?.parse().ok()?;
        Some(Number {
            key,
            value,
            is_explicit: self.has(key),
        })
    }

    /// Returns the number of the first key that the file has, or else the default of the last key.
    pub(super) fn first_number<'k>(&self, keys: &[&'k str]) -> Option<Number<'k>> {
        let first = keys.iter().find(|key| !self.lacks(key));
        self.number(first.or(keys.last())?)
    }

    /// Returns the values of two keys. Returns `None` if neither is set, since defaults never
    /// conflict.
    pub(super) fn numbers<'k>(&self, keys: [&'k str; 2]) -> Option<[Number<'k>; 2]> {
        let [first, second] = keys;
        if !self.has(first) && !self.has(second) {
            return None;
        }
        Some([self.number(first)?, self.number(second)?])
    }

    /// Reports an error, unless the key already has one.
    pub(super) fn refuse(&mut self, key: &str, problem: Diagnostic) {
        self.errors.entry(key.into()).or_insert(problem);
    }

    /// Reports a conflict on the first of the two keys that is set. Adds both values, which Kafka's
    /// message lacks.
    pub(super) fn refuse_pair(&mut self, [first, second]: [Number<'_>; 2], problem: &Diagnostic) {
        let key = if first.is_explicit {
            first.key
        } else {
            second.key
        };
        self.refuse(key, with_numbers(problem, &first, &second));
    }
}
