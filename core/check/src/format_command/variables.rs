//! The environment variables that a format command of this program reads.

use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::format::{
    FOUND_UNTIL_VARIABLE, IGNORE_VARIABLE, REPLACED_NODES_VARIABLE,
};

use super::formatter::KnownVariables;
use crate::container::text::{PartialText, Variables};

/// The value of each variable, if it is set.
#[derive(Clone, Default)]
pub(crate) struct FormatVariables {
    pub(super) ignored: Option<PartialText>,
    found_until: Option<PartialText>,
    replaced_nodes: Option<PartialText>,
}

impl FormatVariables {
    pub(crate) const NONE: Self = Self {
        ignored: None,
        found_until: None,
        replaced_nodes: None,
    };

    /// Reads the environment of a container, or of one of its commands.
    pub(crate) fn of(variables: &Variables) -> Self {
        let value = |name| Some(variables.get(name)?.value.clone());
        Self {
            ignored: value(IGNORE_VARIABLE),
            found_until: value(FOUND_UNTIL_VARIABLE),
            replaced_nodes: value(REPLACED_NODES_VARIABLE),
        }
    }

    /// Returns the variables of a command in a script. `assigned` has those that the script sets. An
    /// entrypoint may have changed any other before the script.
    pub(crate) fn in_script(&self, assigned: impl Fn(&str) -> Option<PartialText>) -> Self {
        let value = |inherited: &Option<PartialText>, name| {
            assigned(name).or_else(|| inherited.as_ref().map(|_| PartialText::unset(name)))
        };
        Self {
            ignored: value(&self.ignored, IGNORE_VARIABLE),
            found_until: value(&self.found_until, FOUND_UNTIL_VARIABLE),
            replaced_nodes: value(&self.replaced_nodes, REPLACED_NODES_VARIABLE),
        }
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = &PartialText> {
        [&self.ignored, &self.found_until, &self.replaced_nodes]
            .into_iter()
            .flatten()
    }

    /// Returns the values to run the command with. An unknown one gets the placeholder of its flag.
    pub(super) fn known<'a>(&'a self) -> KnownVariables<'a> {
        let or_placeholder = |value: &'a Option<PartialText>, flag: Flag| {
            value.as_ref()?.known().or(flag.placeholder())
        };
        KnownVariables {
            ignored: self.ignored.as_ref().and_then(PartialText::known),
            found_until: or_placeholder(&self.found_until, Flag::FoundUntil),
            replaced_nodes: or_placeholder(&self.replaced_nodes, Flag::ReplacedNodes),
        }
    }
}
