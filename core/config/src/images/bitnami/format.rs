//! Simulates how Bitnami's script chooses the cluster id and the quorum flags for its format
//! (`kafka_kraft_storage_initialize`).

use krabka_format_formatter::internal::diagnostics::declare_rules;

use super::generation::ScriptGeneration;
use super::names::{
    BOOTSTRAP_SERVERS, CLUSTER_IDS, DEFAULT_BOOTSTRAP_SERVER, INITIAL_CONTROLLERS, KRAFT_VERSION,
    SKIP_FORMAT, VOTERS, is_controller, is_yes,
};
use crate::images::shell::{ScriptState, some_builds_need};

declare_rules! {
    fn flag_beside_voters() {
        name: "images/flag-beside-voters",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: it formats with --standalone or \
                  --initial-controllers, which Kafka refuses if controller.quorum.voters is set.",
        help: "Set KAFKA_KRAFT_VERSION=0.",
    }

    fn only_dynamic() {
        name: "images/only-dynamic",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: it formats with --standalone or \
                  --initial-controllers, which Kafka refuses if controller.quorum.voters is set.",
        help: "Set KAFKA_KRAFT_VERSION=0, which the images read from 4.2 on.",
    }

    fn may_be_dynamic() {
        name: "images/may-be-dynamic",
        code: StartScriptVaries,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the image's start script may format a dynamic quorum although \
                  controller.quorum.voters is set, which Kafka refuses from 4.1.1 on.",
        help: "Set KAFKA_KRAFT_VERSION=0, which the images read from 4.2 on.",
    }
}

/// Returns whether it is certain that the script formats.
fn runs_format(shell: &ScriptState<'_>) -> bool {
    shell.text(SKIP_FORMAT).is_some_and(|text| !is_yes(text))
}

/// Finds the variable with the cluster id. Older scripts do not read `KAFKA_CLUSTER_ID`, which came
/// with the builds of 4.0.
pub(super) fn resolve_cluster_id(shell: &mut ScriptState<'_>) {
    let is_older = matches!(
        ScriptGeneration::for_version(shell.dialect),
        ScriptGeneration::Early | ScriptGeneration::StaticQuorum
    );
    let skipped = usize::from(is_older && shell.uses_image_script());
    let mut names = CLUSTER_IDS.into_iter().skip(skipped);
    let given = names.clone().find(|name| shell.may_have_value(name));
    shell.result.cluster_id = given.and_then(|name| shell.get(name)).cloned();
    shell.result.generates_cluster_id =
        names.all(|name| shell.is_empty(name)) && runs_format(shell);
}

/// Checks the quorum variables that the script requires, and the flags that it derives from them.
pub(super) fn check_quorum(shell: &mut ScriptState<'_>) {
    match ScriptGeneration::for_version(shell.dialect) {
        ScriptGeneration::StaticQuorum => shell.require(VOTERS, ""),
        ScriptGeneration::Transitional if shell.dialect.is_known => {
            if is_controller(shell) && shell.is_empty(VOTERS) {
                shell.note(VOTERS, some_builds_need(VOTERS));
            }
        }
        ScriptGeneration::DynamicQuorum if is_controller(shell) => {
            let servers = shell.text(BOOTSTRAP_SERVERS);
            if servers.is_some_and(|servers| servers != DEFAULT_BOOTSTRAP_SERVER) {
                shell.require(
                    INITIAL_CONTROLLERS,
                    " on a controller with bootstrap servers",
                );
            }
            if runs_format(shell) {
                check_flags(shell);
            }
        }
        ScriptGeneration::Early
        | ScriptGeneration::Transitional
        | ScriptGeneration::DynamicQuorum => {}
    }
}

/// The script adds `--standalone` or `--initial-controllers`, unless `KAFKA_KRAFT_VERSION` is 0.
/// Not every build of 4.1 reads that variable.
fn check_flags(shell: &mut ScriptState<'_>) {
    let reads_kraft_version = shell.dialect.is_at_least(4, 2);
    let has_voters = shell.has_value(VOTERS);
    match shell.text(KRAFT_VERSION) {
        Some("0") if reads_kraft_version => shell.require(VOTERS, " if KAFKA_KRAFT_VERSION is 0"),
        Some("" | "1") if has_voters && reads_kraft_version => {
            shell.refuse(VOTERS, flag_beside_voters());
        }
        Some("" | "1") if has_voters && shell.dialect.has_quorum_in_config() => {
            shell.refuse(VOTERS, only_dynamic());
        }
        Some(_) if has_voters && !reads_kraft_version => shell.note(VOTERS, may_be_dynamic()),
        _ => {}
    }
}

/// Removes the default bootstrap server on a static voter, which contacts the other voters instead.
/// A broker keeps the value, because it contacts only the bootstrap servers.
pub(super) fn drop_unused_bootstrap_default(shell: &mut ScriptState<'_>) {
    let is_default = shell.text(BOOTSTRAP_SERVERS) == Some(DEFAULT_BOOTSTRAP_SERVER);
    if is_default
        && shell.uses_image_script()
        && is_controller(shell)
        && shell.may_have_value(VOTERS)
    {
        shell.unset(BOOTSTRAP_SERVERS);
    }
}
