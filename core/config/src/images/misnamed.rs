//! Reports variables that have no effect because they follow another image's naming, such as
//! Bitnami's `KAFKA_CFG_*` in `apache/kafka`.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::declare_rules;

use super::bitnami::names::{CLUSTER_IDS, PREFIX};
use super::configure::CLUSTER_ID;
use super::shell::ScriptState;
use crate::properties::keys;
use crate::rule::StaticText;

declare_rules! {
    fn prefix_not_read(name: &str, meant: &str) {
        name: "images/prefix-not-read",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: this image does not read KAFKA_CFG_*, which \
                  are Bitnami's names.",
        help: "Rename {name} to {meant}, and the others likewise. A node that has run must keep \
            its ids and its log directories.",
    }

    fn needed_not_read(name: &str, meant: &str) {
        name: "images/needed-not-read",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: this image does not read {name}.",
        help: "Rename it to {meant}.",
    }

    fn not_read(name: &str, meant: &str) {
        name: "images/not-read",
        code: VariableNotRead,
        check: Note,
        message: "this image does not read {name}.",
        help: "Rename it to {meant}, or remove it.",
    }

    fn authorizer_not_read(name: &str, meant: &str) {
        name: "images/authorizer-not-read",
        code: VariableNotRead,
        format: Silent,
        check: Defect,
        doctor: Note,
        message: "this image does not read {name}, so the node allows every request.",
        help: "Rename it to {meant}.",
    }

    fn not_read_for_disks(name: &str, meant: &str, harm: StaticText) {
        name: "images/not-read-for-disks",
        code: VariableNotRead,
        check: Note,
        message: "this image does not read {name}.",
        help: "Remove the variable. Rename it to {meant} only for a node that has never run: a \
               node that has run {harm}.",
    }
}

/// A variable without effect.
pub(super) struct Misnamed {
    pub(super) given: String,
    /// The name that the script reads instead, and that is unset or empty.
    pub(super) intended: String,
}

/// Finds Bitnami's variable names in an Apache or Confluent container.
pub(super) fn find_bitnami_names(shell: &ScriptState<'_>) -> Vec<Misnamed> {
    let mut misnamed = Vec::new();
    for variable in shell.with_prefix(PREFIX) {
        let intended = variable.name.replacen("CFG_", "", 1);
        let given = variable.name;
        misnamed.push(Misnamed { given, intended });
    }
    for given in CLUSTER_IDS {
        let given = given.into();
        let intended = CLUSTER_ID.into();
        misnamed.push(Misnamed { given, intended });
    }
    misnamed.retain(|variable| {
        shell.may_have_value(&variable.given) && shell.is_empty(&variable.intended)
    });
    misnamed
}

/// Adds a note for each variable. If one of them keeps the node from starting, an error about it
/// replaces the script's errors about missing variables.
pub(super) fn report(shell: &mut ScriptState<'_>, mut misnamed: Vec<Misnamed>) {
    let is_cause = |variable: &Misnamed| {
        shell.missing_variables.contains(&variable.intended)
            || is_required_by_kafka(shell, variable)
    };
    if let Some(position) = misnamed.iter().position(is_cause) {
        let cause = misnamed.remove(position);
        let problem = if cause.given.starts_with(PREFIX) {
            misnamed.retain(|variable| !variable.given.starts_with(PREFIX));
            prefix_not_read(&cause.given, &cause.intended)
        } else {
            needed_not_read(&cause.given, &cause.intended)
        };
        let container_place = shell.container.place;
        let errors = &mut shell.result.script_faults;
        errors.retain(|error| error.place() != container_place);
        shell.refuse(&cause.given, problem);
    }
    for Misnamed { given, intended } in misnamed {
        let name = intended.trim_start_matches(PREFIX);
        let key = name.trim_start_matches("KAFKA_").replace('_', ".");
        let key = key.to_ascii_lowercase();
        let is_unset = shell.result.is_complete && shell.property(&key) == Some("");
        let problem = match keys::consequence_of_change(&key) {
            None if key == keys::AUTHORIZER && is_unset => authorizer_not_read(&given, &intended),
            Some(consequence) => not_read_for_disks(&given, &intended, StaticText(consequence)),
            None => not_read(&given, &intended),
        };
        let note = problem.at(shell.place(&given));
        shell.result.script_notes.push(note);
    }
}

/// Returns whether Kafka refuses the generated configuration because the intended key is missing.
fn is_required_by_kafka(shell: &ScriptState<'_>, variable: &Misnamed) -> bool {
    let lacks = |key| shell.result.is_complete && shell.property(key) == Some("");
    let name = variable.intended.trim_start_matches(PREFIX);
    let is_kraft = || lacks(keys::ZOOKEEPER);
    match name.trim_start_matches("KAFKA_") {
        "PROCESS_ROLES" => lacks(keys::ROLES) && is_kraft(),
        "NODE_ID" => lacks(keys::NODE_ID) && lacks(keys::BROKER_ID) && is_kraft(),
        "CONTROLLER_LISTENER_NAMES" => lacks(keys::CONTROLLER_NAMES) && is_kraft(),
        "CONTROLLER_QUORUM_VOTERS" | "CONTROLLER_QUORUM_BOOTSTRAP_SERVERS" => {
            lacks(keys::VOTERS) && lacks(keys::BOOTSTRAP_SERVERS) && is_kraft()
        }
        _ => false,
    }
}
