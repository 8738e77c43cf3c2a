//! What Bitnami's script asks of the roles and the listeners (`kafka_validate`).

use super::format;
use super::names::{CONTROLLER_NAMES, LISTENERS, NODE_ID, ROLES, is_controller, is_yes};
use crate::images::shell::Shell;
use crate::rule::declare_rules;

declare_rules! {
    fn both_modes() {
        name: "images/both-modes",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: a KRaft node may set \
                  KAFKA_CFG_ZOOKEEPER_CONNECT only during a migration.",
        help: "Remove the variable.",
    }

    fn several_controller_listeners() {
        name: "images/several-controller-listeners",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: it accepts only one name in \
                  KAFKA_CFG_CONTROLLER_LISTENER_NAMES.",
        help: "List one name, or mount a server.properties.",
    }

    fn colons_in_host() {
        name: "images/colons-in-host",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: it cannot parse the port after the host [::] \
                  in KAFKA_CFG_LISTENERS.",
        help: "Leave the host empty.",
    }
}

const ZOOKEEPER: &str = "KAFKA_CFG_ZOOKEEPER_CONNECT";
const MIGRATION: &str = "KAFKA_CFG_ZOOKEEPER_METADATA_MIGRATION_ENABLE";

pub(super) fn check(shell: &mut Shell<'_>) {
    if shell.dialect.is_at_least(4, 0) {
        shell.ensure(ROLES, "");
    } else if shell.is_empty(ZOOKEEPER) {
        shell.ensure(ROLES, " or KAFKA_CFG_ZOOKEEPER_CONNECT");
    } else if shell.is_filled(ZOOKEEPER) && shell.is_filled(ROLES) {
        let stays = shell.text(MIGRATION).is_some_and(|text| !is_yes(text));
        if stays {
            shell.refuse(ZOOKEEPER, both_modes());
        }
    }
    if shell.is_filled(ROLES) {
        shell.ensure(NODE_ID, "");
        format::check_quorum(shell);
    }
    if is_controller(shell) {
        shell.ensure(CONTROLLER_NAMES, " on a controller");
        shell.ensure(LISTENERS, " on a controller");
        // The script looks for the whole list in the listeners. Kafka has a message for one name.
        let names = shell.text(CONTROLLER_NAMES).unwrap_or_default();
        if names.contains(',')
            && shell
                .text(LISTENERS)
                .is_some_and(|all| !all.contains(names))
        {
            shell.refuse(CONTROLLER_NAMES, several_controller_listeners());
        }
    }
    // The script takes what follows a listener's second colon for its port.
    if shell
        .text(LISTENERS)
        .unwrap_or_default()
        .contains("://[::]")
    {
        shell.refuse(LISTENERS, colons_in_host());
    }
}
