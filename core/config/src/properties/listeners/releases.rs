//! Restrictions on controller listeners that only Kafka versions before 3.9.1 have. Advertising
//! these listeners became possible in 3.9.0 (KIP-853).

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::features::Build;

use super::{Listener, Listeners, WILDCARD_HOST, not_routable};
use crate::properties::dialect::refused_by_some_builds;
use crate::properties::identity::Roles;
use crate::properties::keys::{ADVERTISED, LISTENERS};
use crate::properties::server_properties::ServerProperties;

declare_rules! {
    fn controller_not_routable(refusal: &Diagnostic, name: &str) {
        name: "listeners/controller-not-routable",
        code: ServerProperties,
        check: Error,
        message: "{refusal} Kafka 3.9.0 advertises {name} as it is bound: leave its host empty in \
            listeners, or add it to advertised.listeners.",
        meaning: "Kafka 3.9.0 refuses a controller listener on 0.0.0.0 that has no advertised address.",
        advice: "Leave the listener's host empty in listeners, or add it to advertised.listeners.",
    }

    fn controller_advertised() {
        name: "listeners/controller-advertised",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: The advertised.listeners config must not contain KRaft \
            controller listeners from controller.listener.names when process.roles contains the \
            broker role.",
        help: "Remove them from advertised.listeners: Kafka allows them only from 3.9 on.",
    }

    fn controller_advertises() {
        name: "listeners/controller-advertises",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: The advertised.listeners config must be empty when \
            process.roles=controller.",
        help: "Remove the key: Kafka allows it from 3.9 on.",
    }
}

impl Listeners {
    /// Returns an error, or only a note if the node's build may already have the newer rules.
    pub(crate) fn check_older_version_rules(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Option<Diagnostic> {
        let dialect = file.dialect;
        let has_current_rules = dialect.has_patch_in(dialect.config().has_current_listener_rules);
        let (key, refusal, version) = match has_current_rules {
            Some(true) => return None,
            // These rules are verified only for the versions whose key definitions are recorded.
            _ if dialect.definitions().is_none() => return None,
            _ if dialect.release.has_dynamic_quorum() => {
                let name = &self.unadvertised_wildcard_controller()?.name;
                let refusal = controller_not_routable(&not_routable(), name);
                // Confluent 7.9.0 has this rule of Kafka 3.9.0, by the reports of its users.
                if dialect.build == Build::FirstOfConfluent {
                    return Some(file.finding(LISTENERS, refusal));
                }
                (LISTENERS, refusal, "3.9.0")
            }
            _ => {
                let mut advertised = self.advertised.as_ref()?.iter();
                let refusal = if roles.is_only_controller() {
                    controller_advertises()
                } else {
                    advertised.find(|listener| self.is_controller_listener(listener))?;
                    controller_advertised()
                };
                (ADVERTISED, refusal, dialect.release.name())
            }
        };
        if dialect.is_apache_build() && has_current_rules.is_some() {
            return Some(file.finding(key, refusal));
        }
        Some(file.finding(key, refused_by_some_builds(version, &refusal)))
    }

    /// Returns a controller listener that is bound to 0.0.0.0, and has no advertised address.
    fn unadvertised_wildcard_controller(&self) -> Option<&Listener> {
        let may_be_advertised = |name: &str| {
            let mut advertised = self.advertised.iter().flatten();
            !self.knows_advertised || advertised.any(|listener| listener.name == name)
        };
        self.bound.iter().find(|listener| {
            self.is_controller_listener(listener)
                && listener.host == WILDCARD_HOST
                && !may_be_advertised(&listener.name)
        })
    }
}
