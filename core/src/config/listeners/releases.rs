//! What only the versions before 3.9.1 refuse about the listeners of controllers. They can be
//! advertised since KIP-853, which came with 3.9.0.

use super::{EVERY_INTERFACE, Listener, Listeners};
use crate::config::identity::Roles;
use crate::config::keys::{ADVERTISED, LISTENERS};
use crate::config::properties::ServerProperties;
use crate::problems::configuration::{listeners as problem, values::refused_by_some};
use crate::rules::configuration::ConfigFinding;

/// The first release that is compared with these rules.
const FIRST_COMPARED: &str = "3.5";

impl Listeners {
    /// Returns a fault, or a note if the node's build may have the later rules.
    pub(crate) fn refusal_of_earlier_release(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Option<ConfigFinding> {
        let dialect = file.dialect;
        let (key, refusal, version) = match dialect.is_since_3_9_1() {
            Some(true) => return None,
            _ if !dialect.is_since(FIRST_COMPARED) => return None,
            _ if dialect.is_since("3.9") => {
                let name = &self.controller_on_every_interface()?.name;
                let refusal = problem::controller_not_routable(&problem::not_routable(), name);
                (LISTENERS, refusal, "3.9.0")
            }
            _ => {
                let mut advertised = self.advertised.as_ref()?.iter();
                let refusal = if roles.is_only_controller() {
                    problem::controller_advertises()
                } else {
                    advertised.find(|listener| self.is_of_controller(listener))?;
                    problem::controller_advertised()
                };
                (ADVERTISED, refusal, dialect.release.name())
            }
        };
        if dialect.is_apaches() && dialect.is_since_3_9_1().is_some() {
            return Some(file.finding(key, refusal));
        }
        Some(file.finding(key, refused_by_some(version, &refusal)))
    }

    /// Returns a controller listener that is bound to 0.0.0.0, and has no advertised address.
    fn controller_on_every_interface(&self) -> Option<&Listener> {
        let may_be_advertised = |name: &str| {
            let mut advertised = self.advertised.iter().flatten();
            !self.knows_advertised || advertised.any(|listener| listener.name == name)
        };
        self.bound.iter().find(|listener| {
            self.is_of_controller(listener)
                && listener.host == EVERY_INTERFACE
                && !may_be_advertised(&listener.name)
        })
    }
}
