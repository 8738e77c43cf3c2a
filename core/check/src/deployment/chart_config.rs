//! Checks a node's container against the configuration that the init container of Bitnami's Helm
//! chart generates for it.

use alloc::vec::Vec;

use krabka_format_config::properties::dialect::Dialect;
use krabka_format_config::properties::entry::Entry;
use krabka_format_config::properties::node::NodeConfig;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::member::InitialVoters;
use crate::container::text::Variables;

declare_rules! {
    pub(crate) fn chart_needs(what: StaticText) {
        name: "deployment/chart-needs",
        code: NotChecked,
        check: Note,
        message: "not checked: this init container, which needs {what}.",
        advice: "Pass the whole output of helm template, with its ConfigMaps and Secrets.",
    }

    fn chart_ignores(name: &str) {
        name: "deployment/chart-ignores",
        code: NotChecked,
        check: Note,
        message: "not checked: {name}, which sets no key because Bitnami's chart supplies a \
                  configuration file.",
        help: "Set the key in that file.",
    }
}

/// The file that the node reads. If it exists, the start script writes no variables into it.
pub(crate) const CHART_CONFIG_FILE: &str = "/opt/bitnami/kafka/config/server.properties";

/// The variable from which the start script decides how to format.
const ROLES_VARIABLE: &str = "KAFKA_CFG_PROCESS_ROLES";

/// The configuration that the chart's init container generates.
pub(crate) struct ChartConfig {
    pub(crate) place: Place,
    pub(crate) entries: Vec<Entry>,
    /// False if the file may get more keys.
    pub(crate) is_complete: bool,
    /// True from chart 32 on, and `None` for a script that is not known.
    pub(crate) is_for_dynamic_quorum: Option<bool>,
    /// The path of the file with the initial controllers, if the node's container mounts it too.
    pub(crate) voters_file: Option<&'static str>,
    pub(crate) initial_voters: Option<InitialVoters>,
    pub(crate) findings: Vec<Diagnostic>,
}

impl ChartConfig {
    /// Returns "not checked" notes if the node's container deviates from what the chart expects.
    pub(super) fn check_container(
        &self,
        config: &NodeConfig,
        variables: &Variables,
        dialect: Dialect,
    ) -> Vec<Diagnostic> {
        let mut findings = Vec::new();
        for (name, assignment) in variables {
            if name.starts_with("KAFKA_CFG_") && name != ROLES_VARIABLE {
                findings.push(chart_ignores(name).at(&assignment.place));
            }
        }
        let Some(is_dynamic) = self.is_for_dynamic_quorum else {
            return findings;
        };
        let variable = |name: &str| {
            variables
                .get(name)
                .and_then(|assignment| assignment.value.known())
        };
        let is_controller = config.roles.is_controller;
        let is_listed =
            |initial: &InitialVoters| initial.voters.contains_key(&config.node_id.get());
        let formats_as_voter = variable(ROLES_VARIABLE)
            .is_some_and(|roles| roles.contains("controller"))
            && self
                .voters_file
                .is_some_and(|path| variable("KAFKA_INITIAL_CONTROLLERS_FILE") == Some(path));
        let needed = if is_dynamic != dialect.is_at_least(4, 0) {
            "an image that matches the chart's version, since the images format differently from \
             4.0 on"
        } else if is_dynamic == config.quorum.is_static() {
            "the quorum mode that this chart version formats"
        } else if is_dynamic && is_controller != formats_as_voter {
            "the chart's variables for the roles and the initial controllers"
        } else if is_controller && !self.initial_voters.iter().all(is_listed) {
            "controllers whose ids are their ordinals"
        } else {
            return findings;
        };
        findings.push(chart_needs(StaticText(needed)).at(&self.place));
        findings
    }
}
