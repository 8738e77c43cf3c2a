//! Reads and checks the listeners of a partly known configuration.

use alloc::string::String;

use super::{
    CHECKS_AFTER_VOTERS, CHECKS_BEFORE_VOTERS, Listeners, bound_entries, controller_names,
    is_inter_broker_final, parse,
};
use crate::properties::findings::{NodeFindings, read_if_known};
use crate::properties::identity::Roles;
use crate::properties::keys::{ADVERTISED, CONTROLLER_NAMES, LISTENERS, PROTOCOL_MAP};
use crate::properties::server_properties::ServerProperties;

impl Listeners {
    /// Reads the listener keys that are known, and applies the rules that need only those keys.
    pub(crate) fn read_partial(
        file: &ServerProperties<'_>,
        roles: Roles,
        findings: &mut NodeFindings,
    ) -> Self {
        let names = read_if_known(file, CONTROLLER_NAMES, controller_names, findings);
        let bound = read_if_known(file, LISTENERS, bound_entries, findings);
        let advertised = read_if_known(
            file,
            ADVERTISED,
            |file| file.non_empty_list(ADVERTISED),
            findings,
        );
        let protocols = match (&names, &bound) {
            _ if file.has(PROTOCOL_MAP) => {
                findings.ok_or_report(parse::protocol_map(file, &[], &[]))
            }
            // The default protocol map depends on both lists.
            (Some(names), Some(bound)) if file.is_complete => {
                findings.ok_or_report(parse::protocol_map(file, names, bound))
            }
            _ => None,
        };
        let mut parse = |key, entries: &[String]| {
            findings.ok_or_report(parse::listeners(file, key, entries, protocols.as_ref()))
        };
        let bound = bound.and_then(|entries| parse(LISTENERS, &entries));
        let is_not_set = matches!(advertised, Some(None));
        let advertised = advertised
            .flatten()
            .and_then(|entries| parse(ADVERTISED, &entries));
        let listeners = Self {
            knows_bound: bound.is_some(),
            knows_advertised: is_not_set || advertised.is_some(),
            bound: bound.unwrap_or_default(),
            advertised,
            controller_names: names.unwrap_or_default(),
            protocols,
        };
        for rule in CHECKS_BEFORE_VOTERS.iter().chain(&CHECKS_AFTER_VOTERS) {
            findings.ok_or_report(rule(&listeners, file, roles));
        }
        findings.ok_or_report(listeners.check_early_start(file));
        listeners
    }

    /// Returns the name of the inter-broker listener, if it is known.
    pub(crate) fn known_inter_broker(
        &self,
        file: &ServerProperties<'_>,
        findings: &mut NodeFindings,
    ) -> Option<String> {
        is_inter_broker_final(file).then(|| findings.ok_or_report(self.inter_broker(file)))?
    }
}
