//! Reads and validates `process.roles` and `node.id`, as Kafka's `KRaftConfigs` and `KafkaConfig`
//! do.

use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::keys::{BROKER_ID, NODE_ID, ROLES, ZOOKEEPER};
use super::server_properties::{ServerProperties, empty_item, empty_list, not_one_of};
use crate::rule::StaticText;

declare_rules! {
    fn role_repeated() {
        name: "node/role-repeated",
        code: ServerProperties,
        check: Error,
        message: "Duplicate role names found in `process.roles`",
        advice: "List each role once in process.roles.",
    }

    fn id_not_a_number(value: &str) {
        name: "node/id-not-a-number",
        code: ServerProperties,
        check: Error,
        message: "Invalid value {value} for configuration broker.id: Not a number of type INT. It \
            is the value of node.id.",
        advice: "Set node.id to a whole number. In a StatefulSet, use the pod's index instead of its \
                 name.",
    }

    fn id_negative(id: i32) {
        name: "node/id-negative",
        code: ServerProperties,
        check: Error,
        message: "Invalid value {id} for configuration node.id: Value must be at least 0",
        advice: "Set node.id to 0 or more.",
    }

    fn ids_differ() {
        name: "node/ids-differ",
        code: ServerProperties,
        check: Error,
        message: "You must set `node.id` to the same value as `broker.id`.",
        advice: "Remove broker.id, and keep the node's id in node.id.",
    }

    fn ids_differ_since_4_4() {
        name: "node/ids-differ-since-4-4",
        code: ServerProperties,
        check: Error,
        message: "`node.id` and `broker.id` must be set to the same value. `broker.id` is \
            deprecated, please use `node.id` instead.",
        advice: "Remove broker.id, and keep the node's id in node.id.",
    }
}

pub(crate) const BROKER: &str = "broker";
const CONTROLLER: &str = "controller";

/// The value of `process.roles`. A node has at least one role.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Roles {
    pub is_broker: bool,
    pub is_controller: bool,
}

impl Roles {
    /// The placeholder for unknown roles. No role-specific rule applies to it.
    pub(crate) const NOT_KNOWN: Self = Self {
        is_broker: false,
        is_controller: false,
    };

    pub(crate) const fn is_only_controller(self) -> bool {
        self.is_controller && !self.is_broker
    }

    pub(crate) const fn is_only_broker(self) -> bool {
        self.is_broker && !self.is_controller
    }

    /// Reads the roles (`KafkaConfig.parseProcessRoles`).
    pub(crate) fn read(file: &ServerProperties<'_>) -> Result<Self, Diagnostic> {
        let roles = file.list(ROLES)?.ok_or_else(|| file.missing(ROLES))?;
        let none = || empty_list(ROLES, StaticText("[broker, controller]"));
        file.require(ROLES, !roles.is_empty(), none)?;
        let mut names = roles.iter();
        if let Some(unknown) = names.find(|role| *role != BROKER && *role != CONTROLLER) {
            let problem = if unknown.is_empty() {
                empty_item(ROLES)
            } else {
                not_one_of(ROLES, unknown, StaticText("broker, controller"))
            };
            return Err(file.finding(ROLES, problem));
        }
        let count = |name: &str| roles.iter().filter(|role| *role == name).count();
        if count(BROKER) > 1 || count(CONTROLLER) > 1 {
            return Err(file.finding(ROLES, role_repeated()));
        }
        Ok(Self {
            is_broker: count(BROKER) > 0,
            is_controller: count(CONTROLLER) > 0,
        })
    }
}

/// Returns whether the file configures a broker in `ZooKeeper` mode, which Kafka 4.0 removed.
pub fn is_legacy(file: &ServerProperties<'_>) -> bool {
    let has_roles = matches!(file.text(ROLES), Ok(Some(roles)) if !roles.is_empty());
    let may_be_legacy = !file.dialect.is_known || file.dialect.config().has_zookeeper_mode;
    may_be_legacy && !has_roles && !file.is_unknown(ROLES) && file.has(ZOOKEEPER)
}

/// Returns `broker.id`. Kafka copies a missing one from `node.id` (`KafkaConfig.populateSynonyms`),
/// so its refusal of a wrong `node.id` names `broker.id`.
pub(crate) fn broker_id(file: &ServerProperties<'_>) -> Result<Option<i32>, Diagnostic> {
    if file.has(BROKER_ID) {
        return file.number(BROKER_ID);
    }
    let Some(value) = file.text(NODE_ID)? else {
        return Ok(None);
    };
    let refuse = |_| file.finding(NODE_ID, id_not_a_number(&value));
    value.parse().map(Some).map_err(refuse)
}

/// Returns `node.id`, falling back to `broker.id`.
pub(crate) fn node_id(
    file: &ServerProperties<'_>,
    broker_id: Option<i32>,
) -> Result<NodeId, Diagnostic> {
    let id = file.number(NODE_ID)?.or(broker_id);
    let id = id.ok_or_else(|| file.missing(NODE_ID))?;
    NodeId::new(id).map_err(|_| file.finding(NODE_ID, id_negative(id)))
}

/// Checks that `node.id` and `broker.id` agree (`KafkaConfig.validateValues`).
pub(crate) fn check_same_ids(
    file: &ServerProperties<'_>,
    node_id: NodeId,
    broker_id: Option<i32>,
) -> Result<(), Diagnostic> {
    if broker_id.is_none_or(|id| id == node_id.get()) {
        return Ok(());
    }
    let problem = if file.dialect.is_known && file.dialect.config().rewords_id_conflict {
        ids_differ_since_4_4()
    } else {
        ids_differ()
    };
    Err(file.finding(BROKER_ID, problem))
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString as _;

    use crate::properties::testing::{accepted, assert_refused, read};

    #[test]
    fn refuses_a_file_for_zookeeper() {
        assert_refused(
            &[
                "process.roles",
                "node.id",
                "controller.quorum.voters",
                "controller.listener.names",
                "listeners=PLAINTEXT://localhost:23092",
                "broker.id=1",
                "zookeeper.connect=localhost:23181",
            ],
            "Missing required configuration \"process.roles\" which has no default value.",
        );
    }

    #[test]
    fn refuses_two_ids() {
        assert_refused(
            &["broker.id=0"],
            "You must set `node.id` to the same value as `broker.id`.",
        );
    }

    #[test]
    fn takes_the_id_from_either_key() {
        assert_eq!(accepted(&["broker.id=1"]).node_id.get(), 1);
        assert_eq!(accepted(&["node.id", "broker.id=1"]).node_id.get(), 1);
    }

    #[test]
    fn refuses_a_wrong_node_id_in_its_own_line() {
        let refused = read("4.3.1", &["node.id=1 # first node"]).unwrap_err();
        let kafka_message =
            "Invalid value 1 #*** for configuration broker.id: Not a number of type INT";
        assert!(refused.text().starts_with(kafka_message), "{refused:?}");
        assert_eq!(refused.place().to_string(), "test:2");
    }
}
