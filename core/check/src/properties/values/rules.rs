//! What the rules of one release read and find. A rule is left out if a value that it needs is
//! not known, is refused by itself, or belongs to a key that the release lacks.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use krabka_format_formatter::definitions::{Definitions, InvalidValue, Scope};
use krabka_format_formatter::diagnostics::{Detail, Problem};
use krabka_format_formatter::features::ConfigBehavior;
use krabka_format_formatter::java::text::trim;

use super::given::GivenSettings;
use crate::rule::declare_rules;

declare_rules! {
    fn invalid_value(why: &InvalidValue) {
        name: "values/invalid",
        code: ServerProperties,
        severity: Error,
        message: "{why}",
        meaning: "a value has the wrong type, or is not among those that Kafka allows for its key.",
        advice: "Use a value of the type and in the range that the finding states.",
    }

    /// Adds the two compared numbers, which Kafka's messages lack.
    fn with_numbers(fault: &Problem, first: Detail<'_>, second: Detail<'_>) {
        name: "values/with-numbers",
        code: ServerProperties,
        severity: Error,
        message: "{fault}. Here, {first}, and {second}.",
        meaning: "the values of two related settings contradict each other.",
        advice: "Change one of the two settings that the finding shows.",
    }
}

/// A refusal, and the key of the file that it is about.
#[derive(Debug)]
pub(super) struct KeyFault {
    pub(super) key: String,
    pub(super) problem: Problem,
}

/// The number that a key has. It is displayed as a clause, such as `a.b is 5 by default`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Number<'k> {
    pub(super) key: &'k str,
    pub(super) value: i64,
    is_given: bool,
}

impl fmt::Display for Number<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let source = if self.is_given { "" } else { " by default" };
        write!(f, "{} is {}{source}", self.key, self.value)
    }
}

/// The settings of a node as one release reads them, and the faults so far.
#[derive(Debug)]
pub(super) struct Rules<'a> {
    given: &'a GivenSettings<'a>,
    pub(super) definitions: Definitions,
    /// The values that the release accepts by themselves.
    accepted: BTreeMap<&'a str, &'a str>,
    faults: BTreeMap<String, Problem>,
}

impl<'a> Rules<'a> {
    pub(super) const fn new(given: &'a GivenSettings<'a>, definitions: Definitions) -> Self {
        Self {
            given,
            definitions,
            accepted: BTreeMap::new(),
            faults: BTreeMap::new(),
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

    pub(super) fn into_faults(self) -> Vec<KeyFault> {
        let faults = self.faults.into_iter();
        faults
            .map(|(key, problem)| KeyFault { key, problem })
            .collect()
    }

    pub(super) fn behavior(&self) -> &'static ConfigBehavior {
        self.definitions.release().config()
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.given.settings.contains_key(key)
    }

    /// Returns whether the file has a key with this beginning.
    pub(super) fn has_any(&self, prefix: &str) -> bool {
        let mut from_prefix = self.given.settings.range(prefix..);
        from_prefix
            .next()
            .is_some_and(|(key, _)| key.starts_with(prefix))
    }

    /// Returns whether the node certainly has no such key.
    pub(super) fn lacks(&self, key: &str) -> bool {
        self.given.is_complete && !self.has(key)
    }

    /// Returns the value that the file gives a key.
    pub(super) fn given(&self, key: &str) -> Option<&'a str> {
        self.accepted.get(key).copied()
    }

    /// Returns the value of a key, or else its default.
    pub(super) fn text(&self, key: &str) -> Option<&'a str> {
        if self.lacks(key) {
            return self.definitions.get(Scope::Broker, key)?.default();
        }
        self.given(key)
    }

    /// Returns the items that the file gives a key.
    pub(super) fn items(&self, key: &str) -> Option<Vec<&'a str>> {
        Some(match self.given(key)? {
            "" => Vec::new(),
            text => text.split(',').map(trim).collect(),
        })
    }

    /// Returns whether the file sets a key to `true`.
    pub(super) fn is_on(&self, key: &str) -> bool {
        self.given(key)
            .is_some_and(|value| value.eq_ignore_ascii_case("true"))
    }

    pub(super) fn number<'k>(&self, key: &'k str) -> Option<Number<'k>> {
        let value = self.text(key)?.parse().ok()?;
        Some(Number {
            key,
            value,
            is_given: self.has(key),
        })
    }

    /// Returns the number of the first key that the file has, or else the default of the last key.
    pub(super) fn first_number<'k>(&self, keys: &[&'k str]) -> Option<Number<'k>> {
        let first = keys.iter().find(|key| !self.lacks(key));
        self.number(first.or(keys.last())?)
    }

    /// Returns the numbers of two keys, unless both are defaults, which fit each other.
    pub(super) fn numbers<'k>(&self, keys: [&'k str; 2]) -> Option<[Number<'k>; 2]> {
        let [first, second] = keys;
        if !self.has(first) && !self.has(second) {
            return None;
        }
        Some([self.number(first)?, self.number(second)?])
    }

    /// Refuses a key, unless it has a fault already.
    pub(super) fn refuse(&mut self, key: &str, problem: Problem) {
        self.faults.entry(key.into()).or_insert(problem);
    }

    /// Refuses the first of two keys that the file has. Kafka's message lacks their numbers.
    pub(super) fn refuse_pair(&mut self, [first, second]: [Number<'_>; 2], fault: &Problem) {
        let key = if first.is_given {
            first.key
        } else {
            second.key
        };
        self.refuse(key, with_numbers(fault, &first, &second));
    }
}
