//! Variables with the names of another image, which this image's script does not read.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::bitnami::names::{CLUSTER_IDS, PREFIX};
use super::configure::CLUSTER_ID;
use super::shell::Shell;
use crate::properties::keys;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn prefix_not_read(name: &str, meant: &str) {
        name: "images/prefix-not-read",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: this image does not read KAFKA_CFG_*, which \
                  are Bitnami's names.",
        help: "Rename {name} to {meant}, and the others likewise. A node that has run must keep \
            its ids and its log directories.",
    }

    fn needed_not_read(name: &str, meant: &str) {
        name: "images/needed-not-read",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: this image does not read {name}.",
        help: "Rename it to {meant}.",
    }

    fn not_read(name: &str, meant: &str) {
        name: "images/not-read",
        code: VariableNotRead,
        severity: Note,
        message: "this image does not read {name}.",
        help: "Rename it to {meant}, or remove it.",
    }

    fn not_read_for_disks(name: &str, meant: &str, harm: Words) {
        name: "images/not-read-for-disks",
        code: VariableNotRead,
        severity: Note,
        message: "this image does not read {name}.",
        help: "Remove the variable. Rename it to {meant} only for a node that has never run: a \
               node that has run {harm}.",
    }
}

/// A variable without effect.
pub(super) struct Misnamed {
    pub(super) given: String,
    /// The name that the script reads. No variable has it.
    pub(super) meant: String,
}

/// Returns Bitnami's names in a container of Apache or Confluent.
pub(super) fn of_bitnami(shell: &Shell<'_>) -> Vec<Misnamed> {
    let mut found = Vec::new();
    for variable in shell.with_prefix(PREFIX) {
        let meant = variable.name.replacen("CFG_", "", 1);
        let given = variable.name;
        found.push(Misnamed { given, meant });
    }
    for given in CLUSTER_IDS {
        let (given, meant) = (given.into(), CLUSTER_ID.into());
        found.push(Misnamed { given, meant });
    }
    found.retain(|one| shell.is_given(&one.given) && shell.is_empty(&one.meant));
    found
}

/// Notes each variable. If the node does not start for want of one, a single fault names that cause
/// in the place of its effects.
pub(super) fn report(shell: &mut Shell<'_>, mut found: Vec<Misnamed>) {
    let is_cause = |one: &Misnamed| is_asked_for(shell, one) || is_vital(shell, one);
    if let Some(position) = found.iter().position(is_cause) {
        let cause = found.remove(position);
        let problem = if cause.given.starts_with(PREFIX) {
            found.retain(|one| !one.given.starts_with(PREFIX));
            prefix_not_read(&cause.given, &cause.meant)
        } else {
            needed_not_read(&cause.given, &cause.meant)
        };
        let service = shell.container.place;
        let faults = &mut shell.result.script_faults;
        faults.retain(|fault| fault.place() != service);
        shell.refuse(&cause.given, problem);
    }
    for Misnamed { given, meant } in found {
        let name = meant.trim_start_matches(PREFIX);
        let key = name.trim_start_matches("KAFKA_").replace('_', ".");
        let problem = match keys::harm_of_a_change(&key.to_ascii_lowercase()) {
            Some(harm) => not_read_for_disks(&given, &meant, Words(harm)),
            None => not_read(&given, &meant),
        };
        let note = ConfigFinding::new(shell.place(&given), problem);
        shell.result.script_notes.push(note);
    }
}

/// Returns whether the script ends because it misses the name that was meant.
fn is_asked_for(shell: &Shell<'_>, one: &Misnamed) -> bool {
    let faults = shell.result.script_faults.iter();
    let mut omissions = faults.filter(|fault| fault.place() == shell.container.place);
    omissions.any(|fault| {
        let mut words = fault.text().split([' ', ',', '.']);
        words.any(|word| word == one.meant)
    })
}

/// Returns whether Kafka refuses the written file for want of the key that was meant.
fn is_vital(shell: &Shell<'_>, one: &Misnamed) -> bool {
    let lacks = |key| shell.result.is_complete && shell.written(key) == Some("");
    let name = one.meant.trim_start_matches(PREFIX);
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
