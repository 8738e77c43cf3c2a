//! The listeners of a node whose keys are known only in part.

use alloc::string::String;

use super::{
    AFTER_THE_VOTERS, BEFORE_THE_VOTERS, Listeners, bound_entries, controller_names,
    is_inter_broker_settled, parse,
};
use crate::properties::findings::{NodeFindings, known};
use crate::properties::identity::Roles;
use crate::properties::keys::{ADVERTISED, CONTROLLER_NAMES, LISTENERS, PROTOCOL_MAP};
use crate::properties::server_properties::ServerProperties;

impl Listeners {
    /// Reads the keys that are known, and applies the rules that need no other.
    pub(crate) fn read_known(
        file: &ServerProperties<'_>,
        roles: Roles,
        into: &mut NodeFindings,
    ) -> Self {
        let names = known(file, CONTROLLER_NAMES, controller_names, into);
        let bound = known(file, LISTENERS, bound_entries, into);
        let advertised = known(file, ADVERTISED, |file| file.filled_list(ADVERTISED), into);
        let protocols = match (&names, &bound) {
            _ if file.has(PROTOCOL_MAP) => into.keep(parse::protocol_map(file, &[], &[])),
            // The default depends on both lists.
            (Some(names), Some(bound)) if file.is_complete => {
                into.keep(parse::protocol_map(file, names, bound))
            }
            _ => None,
        };
        let mut parse = |key, entries: &[String]| {
            into.keep(parse::listeners(file, key, entries, protocols.as_ref()))
        };
        let bound = bound.and_then(|entries| parse(LISTENERS, &entries));
        let is_not_set = matches!(advertised, Some(None));
        let advertised = (advertised.flatten()).and_then(|entries| parse(ADVERTISED, &entries));
        let listeners = Self {
            knows_bound: bound.is_some(),
            knows_advertised: is_not_set || advertised.is_some(),
            bound: bound.unwrap_or_default(),
            advertised,
            controller_names: names.unwrap_or_default(),
            protocols,
        };
        for rule in BEFORE_THE_VOTERS.iter().chain(&AFTER_THE_VOTERS) {
            into.keep(rule(&listeners, file, roles));
        }
        into.keep(listeners.check_early_start(file));
        listeners
    }

    /// Returns the name of the listener between brokers, if it is known.
    pub(crate) fn known_inter_broker(
        &self,
        file: &ServerProperties<'_>,
        into: &mut NodeFindings,
    ) -> Option<String> {
        is_inter_broker_settled(file).then(|| into.keep(self.inter_broker(file)))?
    }
}
