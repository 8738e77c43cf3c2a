//! Strings that may be partly unknown until the container runs, and the environment variables that
//! hold them.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString as _};

use krabka_format_config::mask::Secret;
use krabka_format_config::mask::{Masked, has_secret};
use krabka_format_formatter::internal::diagnostics::Place;
use zeroize::Zeroizing;

use crate::harmless_fields::is_masked_setting;

/// The placeholder for an unknown part. No environment variable can contain NUL.
pub(crate) const UNKNOWN: char = '\0';

const RANDOM_UUID: &str = "the output of random-uuid";

/// A string after variable expansion, with [`UNKNOWN`] in place of each unknown part.
#[derive(Clone, Default)]
pub(crate) struct PartialText {
    pub(crate) text: Zeroizing<String>,
    /// The first variable without a value. Compose would substitute an empty string, but the
    /// variable is probably set where the file is deployed.
    pub(crate) unset: Option<UnsetVariable>,
}

/// A variable without a value.
#[derive(Clone)]
pub(crate) struct UnsetVariable {
    name: Secret,
    /// True for `$NAME` without braces, which may be the end of a password with a `$` in it.
    is_bare: bool,
    /// True if the value is chosen at run time, so that the user cannot supply it to `check`.
    is_runtime_value: bool,
}

impl PartialText {
    /// Creates a fully known string.
    pub(crate) fn new(text: impl Into<String>) -> Self {
        Self {
            text: Zeroizing::new(text.into()),
            unset: None,
        }
    }

    /// Creates the value of a variable that is not set.
    pub(crate) fn unset(name: &str) -> Self {
        Self::unset_reference(name, false)
    }

    /// Creates the value of an unset variable. `is_bare` is true for `$NAME` without braces.
    pub(crate) fn unset_reference(name: &str, is_bare: bool) -> Self {
        let name = Secret::new(Zeroizing::new(name.into()));
        Self {
            unset: Some(UnsetVariable {
                name,
                is_bare,
                is_runtime_value: false,
            }),
            ..Self::new(UNKNOWN)
        }
    }

    /// Creates a value that the platform chooses, such as the address of a pod.
    pub(crate) fn runtime_value(name: &'static str) -> Self {
        Self::unset(name).supplied_at_run_time()
    }

    /// Marks an unknown value as one that the files are not expected to have.
    pub(crate) fn supplied_at_run_time(mut self) -> Self {
        if let Some(unset) = &mut self.unset {
            unset.is_runtime_value = true;
        }
        self
    }

    /// Creates the output of `kafka-storage random-uuid`.
    pub(crate) fn random_uuid() -> Self {
        Self::runtime_value(RANDOM_UUID)
    }

    /// Returns whether the text is different at each start.
    pub(crate) fn is_random(&self) -> bool {
        self.unset
            .as_ref()
            .is_some_and(|unset| unset.name.reveal() == RANDOM_UUID)
    }

    /// Returns whether an unset `$NAME` without braces follows other text, as in `pa$word`.
    pub(crate) fn has_stray_dollar(&self) -> bool {
        self.unset.as_ref().is_some_and(|unset| unset.is_bare) && !self.text.starts_with(UNKNOWN)
    }

    /// Returns whether an unknown part depends on a value that the user could supply.
    pub(crate) fn needs_user_input(&self) -> bool {
        self.unset
            .as_ref()
            .is_some_and(|unset| !unset.is_runtime_value)
    }

    /// Describes the first unset variable in the value of `key`, for a message. The name is left
    /// out if it may be part of a secret.
    pub(crate) fn missing_variable(&self, key: &str) -> Option<String> {
        let unset = self.unset.as_ref()?;
        if unset.is_bare && (is_masked_setting(key) || has_secret(&self.text)) {
            return Some(format!("a variable in {}", Masked(key)));
        }
        Some(Masked(unset.name.reveal()).to_string())
    }

    /// Returns the text if all of it is known.
    pub(crate) fn known(&self) -> Option<&str> {
        self.unset.is_none().then_some(&self.text)
    }

    /// Wraps a string derived from this one, such as a substring. The result is fully known unless
    /// it contains [`UNKNOWN`].
    pub(crate) fn derive(&self, part: &str) -> Self {
        let mut text = Self::new(part);
        if part.contains(UNKNOWN) {
            text.unset.clone_from(&self.unset);
        }
        text
    }

    pub(crate) fn append(&mut self, other: Self) {
        self.text.push_str(&other.text);
        if other.unset.is_some() && !self.needs_user_input() {
            self.unset = other.unset;
        }
    }
}

/// The value of a variable, and the line that sets it.
#[derive(Clone)]
pub(crate) struct Assignment {
    pub(crate) place: Place,
    pub(crate) value: PartialText,
}

/// Variables by their names.
pub(crate) type Variables = BTreeMap<String, Assignment>;

/// Returns whether a variable is set, and not empty.
pub(crate) fn is_set(variables: &Variables, name: &str) -> bool {
    let assignment = variables.get(name);
    assignment.is_some_and(|assignment| !assignment.value.text.is_empty())
}

/// Returns the part of `text` before its suffix `rest`, in constant time. `strip_suffix` compares
/// the whole suffix, which would make a parser that calls it for each word quadratic.
pub(crate) fn before<'a>(text: &'a str, rest: &str) -> &'a str {
    let length = text.len().saturating_sub(rest.len());
    text.get(..length).unwrap_or_default()
}

/// Returns the names and values of the variables that configure Kafka.
pub(crate) fn kafka_variables(variables: &Variables) -> impl Iterator<Item = [&str; 2]> {
    let all = variables
        .iter()
        .map(|(name, assignment)| [name.as_str(), &assignment.value.text]);
    all.filter(|[name, _]| name.starts_with("KAFKA_") || *name == "CLUSTER_ID")
}
