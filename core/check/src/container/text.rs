//! Texts of which a part may not be known before a node runs, and the variables that hold them.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString as _};

use krabka_format_disks::config_finding::Place;
use krabka_format_formatter::mask::{Masked, Secret, has_secret, is_unknown_setting};
use zeroize::Zeroizing;

/// The character that stands in a text for a part that is not known. No variable can hold it.
pub(crate) const UNKNOWN: char = '\0';

const RANDOM_UUID: &str = "the output of random-uuid";

/// A text whose variables are replaced.
#[derive(Clone, Default)]
pub(crate) struct Text {
    pub(crate) text: Zeroizing<String>,
    /// The first variable without a value. Compose would put in nothing, but the variable is
    /// probably set where the file is used.
    pub(crate) unset: Option<Unset>,
}

/// A variable without a value.
#[derive(Clone)]
pub(crate) struct Unset {
    name: Secret,
    /// True for `$NAME` without braces, which may be the end of a password with a `$` in it.
    is_bare: bool,
    /// True if the platform chooses the value, so that no user can give it to a check.
    is_of_platform: bool,
}

impl Text {
    pub(crate) fn of(text: impl Into<String>) -> Self {
        Self {
            text: Zeroizing::new(text.into()),
            unset: None,
        }
    }

    /// Creates the value of a variable that is not set.
    pub(crate) fn unset(name: &str) -> Self {
        Self::lacking(name, false)
    }

    pub(crate) fn lacking(name: &str, is_bare: bool) -> Self {
        let name = Secret::new(Zeroizing::new(name.into()));
        Self {
            unset: Some(Unset {
                name,
                is_bare,
                is_of_platform: false,
            }),
            ..Self::of(UNKNOWN)
        }
    }

    /// Creates a value that the platform chooses, such as the address of a pod.
    pub(crate) fn of_platform(name: &'static str) -> Self {
        let mut text = Self::unset(name);
        if let Some(unset) = &mut text.unset {
            unset.is_of_platform = true;
        }
        text
    }

    /// Creates the output of `kafka-storage random-uuid`.
    pub(crate) fn random_uuid() -> Self {
        Self::of_platform(RANDOM_UUID)
    }

    /// Returns whether the text is different at each start.
    pub(crate) fn is_random(&self) -> bool {
        self.unset
            .as_ref()
            .is_some_and(|unset| unset.name.reveal() == RANDOM_UUID)
    }

    /// Returns whether the text has `$NAME` without braces and without a value, behind other letters.
    pub(crate) fn has_stray_dollar(&self) -> bool {
        self.unset.as_ref().is_some_and(|unset| unset.is_bare) && !self.text.starts_with(UNKNOWN)
    }

    /// Returns whether a user could make more of the text known.
    pub(crate) fn lacks_input(&self) -> bool {
        (self.unset.as_ref()).is_some_and(|unset| !unset.is_of_platform)
    }

    /// Returns the name of the first variable without a value, as a message may have it. The text is
    /// the value of `key`.
    pub(crate) fn needed_variable(&self, key: &str) -> Option<String> {
        let unset = self.unset.as_ref()?;
        if unset.is_bare && (is_unknown_setting(key) || has_secret(&self.text)) {
            return Some(format!("a variable in {}", Masked(key)));
        }
        Some(Masked(unset.name.reveal()).to_string())
    }

    /// Returns the text if all of it is known.
    pub(crate) fn known(&self) -> Option<&str> {
        self.unset.is_none().then_some(&self.text)
    }

    /// Returns a part of the text, which may be known although the whole is not.
    pub(crate) fn part(&self, part: &str) -> Self {
        let mut text = Self::of(part);
        if part.contains(UNKNOWN) {
            text.unset.clone_from(&self.unset);
        }
        text
    }

    pub(crate) fn append(&mut self, other: Self) {
        self.text.push_str(&other.text);
        if other.unset.is_some() && !self.lacks_input() {
            self.unset = other.unset;
        }
    }
}

/// The value of a variable, and the line that sets it.
#[derive(Clone)]
pub(crate) struct Assigned {
    pub(crate) place: Place,
    pub(crate) value: Text,
}

/// Variables by their names.
pub(crate) type Variables = BTreeMap<String, Assigned>;

/// Returns whether a variable is set, and not empty.
pub(crate) fn has(variables: &Variables, name: &str) -> bool {
    let assigned = variables.get(name);
    assigned.is_some_and(|assigned| !assigned.value.text.is_empty())
}

/// Returns what stands before `rest`, which is an end of `text`. `strip_suffix` would compare all of
/// that end, so a parser that calls it for each word would take quadratic time.
pub(crate) fn before<'a>(text: &'a str, rest: &str) -> &'a str {
    let length = text.len().saturating_sub(rest.len());
    text.get(..length).unwrap_or_default()
}
