//! The cluster id and the quorum with which Bitnami's script formats
//! (`kafka_kraft_storage_initialize`).

use super::builds::Builds;
use super::names::{
    BOOTSTRAP_SERVERS, CLUSTER_IDS, INITIAL_CONTROLLERS, KRAFT_VERSION, OWN_CONTROLLER,
    SKIP_FORMAT, VOTERS, is_controller, is_yes,
};
use crate::images::shell::{Shell, some_builds_need};
use crate::rule::declare_rules;

declare_rules! {
    fn flag_beside_voters() {
        name: "images/flag-beside-voters",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: it formats with --standalone or \
                  --initial-controllers, which Kafka refuses if controller.quorum.voters is set.",
        help: "Set KAFKA_KRAFT_VERSION=0.",
    }

    fn only_dynamic() {
        name: "images/only-dynamic",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: it formats with --standalone or \
                  --initial-controllers, which Kafka refuses if controller.quorum.voters is set.",
        help: "Set KAFKA_KRAFT_VERSION=0, which the images read from 4.2 on.",
    }

    fn may_be_dynamic() {
        name: "images/may-be-dynamic",
        code: StartScriptVaries,
        severity: Note,
        message: "the image's start script may format a dynamic quorum although \
                  controller.quorum.voters is set, which Kafka refuses from 4.1.1 on.",
        help: "Set KAFKA_KRAFT_VERSION=0, which the images read from 4.2 on.",
    }
}

/// Returns whether it is certain that the script formats.
fn formats(shell: &Shell<'_>) -> bool {
    shell.text(SKIP_FORMAT).is_some_and(|text| !is_yes(text))
}

/// Finds the variable with the cluster id. The shorter name came with the builds of 4.0.
pub(super) fn cluster_id(shell: &mut Shell<'_>) {
    let is_older = matches!(Builds::of(shell.dialect), Builds::Early | Builds::Static);
    let skipped = usize::from(is_older && shell.runs_itself());
    let mut names = CLUSTER_IDS.into_iter().skip(skipped);
    let given = names.clone().find(|name| shell.is_given(name));
    shell.result.cluster_id = given.and_then(|name| shell.get(name)).cloned();
    shell.result.generates_cluster_id = names.all(|name| shell.is_empty(name)) && formats(shell);
}

/// Checks the variables of the quorum against the script and the flags that it gives Kafka's tool.
pub(super) fn check_quorum(shell: &mut Shell<'_>) {
    match Builds::of(shell.dialect) {
        Builds::Static => shell.ensure(VOTERS, ""),
        Builds::Between if shell.dialect.is_known => {
            if is_controller(shell) && shell.is_empty(VOTERS) {
                shell.note(VOTERS, some_builds_need(VOTERS));
            }
        }
        Builds::Dynamic if is_controller(shell) => {
            let servers = shell.text(BOOTSTRAP_SERVERS);
            if servers.is_some_and(|servers| servers != OWN_CONTROLLER) {
                shell.ensure(
                    INITIAL_CONTROLLERS,
                    " on a controller with bootstrap servers",
                );
            }
            if formats(shell) {
                check_flags(shell);
            }
        }
        Builds::Early | Builds::Between | Builds::Dynamic => {}
    }
}

/// The script adds `--standalone` or `--initial-controllers`, unless `KAFKA_KRAFT_VERSION` is 0. Not
/// every build of 4.1 reads that variable.
fn check_flags(shell: &mut Shell<'_>) {
    let has_choice = shell.dialect.is_at_least(4, 2);
    let has_voters = shell.is_filled(VOTERS);
    match shell.text(KRAFT_VERSION) {
        Some("0") if has_choice => shell.ensure(VOTERS, " if KAFKA_KRAFT_VERSION is 0"),
        Some("" | "1") if has_voters && has_choice => {
            shell.refuse(VOTERS, flag_beside_voters());
        }
        Some("" | "1") if has_voters && shell.dialect.has_quorum_in_config() => {
            shell.refuse(VOTERS, only_dynamic());
        }
        Some(_) if has_voters && !has_choice => shell.note(VOTERS, may_be_dynamic()),
        _ => {}
    }
}

/// Leaves out the default bootstrap server of a static voter. A voter asks the other voters, so the
/// value has no effect. A broker asks only the bootstrap servers, so it keeps the value.
pub(super) fn drop_idle_default(shell: &mut Shell<'_>) {
    let is_default = shell.text(BOOTSTRAP_SERVERS) == Some(OWN_CONTROLLER);
    if is_default && shell.runs_itself() && is_controller(shell) && shell.is_given(VOTERS) {
        shell.unset(BOOTSTRAP_SERVERS);
    }
}
