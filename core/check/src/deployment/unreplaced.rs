//! The `$(NAME)` of a container of Kubernetes. Only an earlier variable replaces one.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use crate::container::text::Variables;
use crate::rule::declare_rules;

declare_rules! {
    fn reference_too_early(name: &str, variable: &str) {
        name: "kubernetes/reference-too-early",
        code: ManifestFile,
        severity: Error,
        message: "$({name}) in {variable} is not expanded, since Kubernetes expands only earlier \
                  variables.",
        help: "Define {name} earlier in env.",
    }

    fn reference_not_replaced(name: &str, variable: &str) {
        name: "kubernetes/reference-not-replaced",
        code: NotChecked,
        severity: Note,
        message: "not checked: $({name}) in {variable} is not expanded, since no earlier \
                  variable has that name.",
        advice: "Define the referenced variable earlier in env.",
    }
}

/// The names in the `$(NAME)` of a container of Kubernetes.
#[derive(Default)]
pub(crate) struct References {
    pub(crate) names: BTreeSet<String>,
    pub(crate) unreplaced: Vec<Unreplaced>,
}

/// A `$(NAME)` that stays in the value of a variable of Kafka.
pub(crate) struct Unreplaced {
    pub(crate) name: String,
    pub(crate) variable: String,
    pub(crate) place: Place,
    pub(crate) is_set_later: bool,
}

impl References {
    /// Adds a finding for each `$(NAME)` that stays. Its cause takes the place of Kafka's refusal.
    pub(super) fn name_unreplaced(&self, variables: &Variables, findings: &mut Vec<ConfigFinding>) {
        for unreplaced in &self.unreplaced {
            let (name, variable, place) =
                (&unreplaced.name, &unreplaced.variable, &unreplaced.place);
            let is_kept = variables
                .get(variable)
                .is_some_and(|own| own.place == *place);
            // Bitnami's script gives these to a shell.
            if !is_kept || variable.ends_with("_COMMAND") {
                continue;
            }
            let is_refusal = |found: &ConfigFinding| {
                !found.severity().is_note() && found.place().without_key() == *place
            };
            let is_refused = findings.iter().any(is_refusal);
            let is_address = variable.ends_with("LISTENERS") || variable.ends_with("VOTERS");
            if unreplaced.is_set_later && (is_address || is_refused) {
                findings.retain(|found| !is_refusal(found));
                findings.push(ConfigFinding::new(
                    place,
                    reference_too_early(name, variable),
                ));
            } else if !is_refused {
                findings.push(ConfigFinding::new(
                    place,
                    reference_not_replaced(name, variable),
                ));
            }
        }
    }
}
