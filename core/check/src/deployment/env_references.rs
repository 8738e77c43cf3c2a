//! Reports the `$(NAME)` references that Kubernetes leaves unexpanded, because `NAME` is not
//! defined earlier in the container's environment.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use crate::container::text::Variables;

declare_rules! {
    fn reference_too_early(name: &str, variable: &str) {
        name: "kubernetes/reference-too-early",
        code: ManifestFile,
        check: Error,
        message: "$({name}) in {variable} is not expanded, since Kubernetes expands only earlier \
                  variables.",
        help: "Define {name} earlier in env.",
    }

    fn reference_not_replaced(name: &str, variable: &str) {
        name: "kubernetes/reference-not-replaced",
        code: NotChecked,
        check: Note,
        message: "not checked: $({name}) in {variable} is not expanded, since no earlier \
                  variable has that name.",
        advice: "Define the referenced variable earlier in env.",
    }
}

/// The `$(NAME)` references in a Kubernetes container.
#[derive(Default)]
pub(crate) struct EnvReferences {
    /// The lines that take variables from a Secret that is not among the files.
    pub(crate) unread_secrets: Vec<Place>,
    pub(crate) names: BTreeSet<String>,
    pub(crate) unexpanded: Vec<UnexpandedReference>,
}

/// An unexpanded `$(NAME)` in the value of a `KAFKA_*` variable.
pub(crate) struct UnexpandedReference {
    /// The name inside the parentheses.
    pub(crate) name: String,
    /// The variable whose value contains the reference.
    pub(crate) variable: String,
    pub(crate) place: Place,
    pub(crate) is_set_later: bool,
}

impl EnvReferences {
    /// Reports the unexpanded references. If a name is merely defined too late, that finding
    /// replaces Kafka's error about the resulting value.
    pub(super) fn report_unexpanded(&self, variables: &Variables, findings: &mut Vec<Diagnostic>) {
        for reference in &self.unexpanded {
            let name = &reference.name;
            let variable = &reference.variable;
            let place = &reference.place;
            let is_effective = variables
                .get(variable)
                .is_some_and(|own| own.place == *place);
            // Bitnami's script runs `*_COMMAND` in a shell, where `$(…)` is a command substitution.
            if !is_effective || variable.ends_with("_COMMAND") {
                continue;
            }
            let is_error_here = |finding: &Diagnostic| {
                finding.is_fatal() && finding.place().without_key() == *place
            };
            let has_error = findings.iter().any(is_error_here);
            let is_address = variable.ends_with("LISTENERS") || variable.ends_with("VOTERS");
            if reference.is_set_later && (is_address || has_error) {
                findings.retain(|finding| !is_error_here(finding));
                findings.push(reference_too_early(name, variable).at(place));
            } else if !has_error {
                findings.push(reference_not_replaced(name, variable).at(place));
            }
        }
    }
}
