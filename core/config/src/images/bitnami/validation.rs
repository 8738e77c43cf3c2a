//! Simulates how Bitnami's script validates the roles and listeners (`kafka_validate`).

use krabka_format_formatter::internal::diagnostics::declare_rules;

use super::format;
use super::names::{CONTROLLER_NAMES, LISTENERS, NODE_ID, ROLES, is_controller, is_yes};
use crate::images::shell::ScriptState;

declare_rules! {
    fn both_modes() {
        name: "images/both-modes",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: a KRaft node may set \
                  KAFKA_CFG_ZOOKEEPER_CONNECT only during a migration.",
        help: "Remove the variable.",
    }

    fn several_controller_listeners() {
        name: "images/several-controller-listeners",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: it accepts only one name in \
                  KAFKA_CFG_CONTROLLER_LISTENER_NAMES.",
        help: "List one name, or mount a server.properties.",
    }

    fn colons_in_host() {
        name: "images/colons-in-host",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: it cannot parse the port after the host [::] \
                  in KAFKA_CFG_LISTENERS.",
        help: "Leave the host empty.",
    }
}

const ZOOKEEPER: &str = "KAFKA_CFG_ZOOKEEPER_CONNECT";
const MIGRATION: &str = "KAFKA_CFG_ZOOKEEPER_METADATA_MIGRATION_ENABLE";

pub(super) fn check(shell: &mut ScriptState<'_>) {
    if shell.dialect.is_at_least(4, 0) {
        shell.require(ROLES, "");
    } else if shell.is_empty(ZOOKEEPER) {
        shell.require_either(ROLES, ZOOKEEPER, " or KAFKA_CFG_ZOOKEEPER_CONNECT");
    } else if shell.has_value(ZOOKEEPER) && shell.has_value(ROLES) {
        let is_migration_off = shell.text(MIGRATION).is_some_and(|text| !is_yes(text));
        if is_migration_off {
            shell.refuse(ZOOKEEPER, both_modes());
        }
    }
    if shell.has_value(ROLES) {
        shell.require(NODE_ID, "");
        format::check_quorum(shell);
    }
    if is_controller(shell) {
        shell.require(CONTROLLER_NAMES, " on a controller");
        shell.require(LISTENERS, " on a controller");
        // The script searches the listeners for the whole list as one string. A single missing name
        // is left to Kafka's own error.
        let names = shell.text(CONTROLLER_NAMES).unwrap_or_default();
        if names.contains(',')
            && shell
                .text(LISTENERS)
                .is_some_and(|all| !all.contains(names))
        {
            shell.refuse(CONTROLLER_NAMES, several_controller_listeners());
        }
    }
    // The script parses whatever follows a listener's second colon as its port.
    if shell
        .text(LISTENERS)
        .unwrap_or_default()
        .contains("://[::]")
    {
        shell.refuse(LISTENERS, colons_in_host());
    }
}
