//! The variables of a script that runs.

use super::Stop;
use crate::containers::limits::Expansion;
use crate::containers::text::{Assigned, Text, Variables};
use crate::rules::configuration::Place;

/// The names of a container's machine.
#[derive(Clone)]
pub(crate) struct Host {
    pub(crate) name: Text,
    /// The name with its domain.
    pub(crate) full_name: Text,
}

pub(crate) struct Scope<'a> {
    /// The variables that a started program gets.
    pub(super) exported: &'a mut Variables,
    local: Variables,
    /// `${BASH_REMATCH[1]}`, if it is known.
    pub(super) matched_group: Option<Text>,
    pub(super) host: &'a Host,
    /// The line of the present command.
    pub(super) place: Place,
    expansion: &'a Expansion,
}

impl<'a> Scope<'a> {
    pub(crate) fn new(
        exported: &'a mut Variables,
        host: &'a Host,
        place: &Place,
        expansion: &'a Expansion,
    ) -> Self {
        Self {
            exported,
            local: Variables::new(),
            matched_group: None,
            host,
            place: place.clone(),
            expansion,
        }
    }

    /// Counts work towards the limit of the check.
    pub(super) fn charge(&self, bytes: usize) -> Result<(), Stop> {
        self.expansion.add(bytes, &self.place).map_err(Stop::Limit)
    }

    pub(super) fn get(&self, name: &str) -> Option<&Text> {
        match self.local.get(name).or_else(|| self.exported.get(name)) {
            Some(assigned) => Some(&assigned.value),
            None => (name == "HOSTNAME").then_some(&self.host.name),
        }
    }

    /// A variable that the files do not set may be one of the image, or of the platform.
    pub(super) fn value_of(&self, name: &str) -> Text {
        let value = self.get(name).cloned();
        value.unwrap_or_else(|| Text::lacking(name, true))
    }

    pub(super) fn set(&mut self, name: &str, value: Text) {
        let place = self.place.clone();
        let variables = if self.exported.contains_key(name) {
            &mut *self.exported
        } else {
            &mut self.local
        };
        variables.insert(name.into(), Assigned { place, value });
    }

    pub(super) fn export(&mut self, name: &str) {
        if let Some(assigned) = self.local.remove(name) {
            self.exported.insert(name.into(), assigned);
        }
    }

    pub(super) fn unset(&mut self, name: &str) {
        self.local.remove(name);
        self.exported.remove(name);
    }

    /// Forgets the variables that differ from node to node, which is what a sourced file is there to set.
    pub(super) fn forget_own_values(&mut self) {
        const ENDS: [&str; 4] = ["_ID", "LISTENERS", "VOTERS", "ROLES"];
        self.exported
            .retain(|name, _| !ENDS.iter().any(|end| name.ends_with(end)));
    }

    /// Forgets the values of the variables that a text may assign. `$NAME` only reads one.
    pub(super) fn forget_named_in(&mut self, text: &str) {
        for name in text.split(|next: char| !super::is_of_name(next) && next != '$') {
            if self.exported.contains_key(name) {
                self.set(name, Text::unset("a script"));
            }
        }
    }
}
