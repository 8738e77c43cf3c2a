//! The keys that the init container of Bitnami's chart gives a node, against the node's own container.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use super::member::FirstVoters;
use crate::container::text::Variables;
use crate::properties::dialect::Dialect;
use crate::properties::entry::Entry;
use crate::properties::node::NodeConfig;
use crate::rule::{Words, declare_rules};

declare_rules! {
    pub(crate) fn chart_needs(what: Words) {
        name: "deployment/chart-needs",
        code: NotChecked,
        severity: Note,
        message: "not checked: this init container, which needs {what}.",
        advice: "Pass the whole output of helm template, with its ConfigMaps and Secrets.",
    }

    fn chart_ignores(name: &str) {
        name: "deployment/chart-ignores",
        code: NotChecked,
        severity: Note,
        message: "not checked: {name}, which sets no key because Bitnami's chart supplies a \
                  configuration file.",
        help: "Set the key in that file.",
    }
}

/// The file that the node reads. Where it exists, the image's script writes no variable into it.
pub(crate) const CHARTS_FILE: &str = "/opt/bitnami/kafka/config/server.properties";

/// The variable by which the image's script decides how it formats.
const ROLES: &str = "KAFKA_CFG_PROCESS_ROLES";

/// The result of the init container.
pub(crate) struct ConfigDraft {
    pub(crate) place: Place,
    pub(crate) entries: Vec<Entry>,
    /// False if the file may get more keys.
    pub(crate) is_complete: bool,
    /// True from chart 32 on, and `None` for a script that is not known.
    pub(crate) is_for_dynamic_quorum: Option<bool>,
    /// The file with the first voters, if the node has it too.
    pub(crate) voters_file: Option<&'static str>,
    pub(crate) first_voters: Option<FirstVoters>,
    pub(crate) findings: Vec<ConfigFinding>,
}

impl ConfigDraft {
    /// Returns a gap for each thing in which the container of the node differs from the chart's.
    pub(super) fn against(
        &self,
        config: &NodeConfig,
        variables: &Variables,
        dialect: Dialect,
    ) -> Vec<ConfigFinding> {
        let mut found = Vec::new();
        for (name, assigned) in variables {
            if name.starts_with("KAFKA_CFG_") && name != ROLES {
                found.push(ConfigFinding::new(&assigned.place, chart_ignores(name)));
            }
        }
        let Some(is_dynamic) = self.is_for_dynamic_quorum else {
            return found;
        };
        let text = |name: &str| {
            variables
                .get(name)
                .and_then(|assigned| assigned.value.known())
        };
        let is_controller = config.roles.is_controller;
        let is_listed = |first: &FirstVoters| first.voters.contains_key(&config.node_id.get());
        let formats_as_voter = text(ROLES).is_some_and(|roles| roles.contains("controller"))
            && self
                .voters_file
                .is_some_and(|path| text("KAFKA_INITIAL_CONTROLLERS_FILE") == Some(path));
        let needed = if is_dynamic != dialect.is_at_least(4, 0) {
            "an image that matches the chart's version, since the images format differently from \
             4.0 on"
        } else if is_dynamic == config.quorum.is_static() {
            "the quorum mode that this chart version formats"
        } else if is_dynamic && is_controller != formats_as_voter {
            "the chart's variables for the roles and the initial controllers"
        } else if is_controller && !self.first_voters.iter().all(is_listed) {
            "controllers whose ids are their ordinals"
        } else {
            return found;
        };
        found.push(ConfigFinding::new(&self.place, chart_needs(Words(needed))));
        found
    }
}
