//! Lists the rules of this crate.

use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, register};

// One line for each file that uses `declare_rules!`.
register! {
    includes: [krabka_format_formatter::internal::REGISTRY],
    rules: [
        crate::cluster::listeners,
        crate::cluster::replicas,
        crate::cluster::voters,
        crate::finding::broker_login,
        crate::images::apache,
        crate::images::bitnami::format,
        crate::images::bitnami::names,
        crate::images::bitnami::passwords,
        crate::images::bitnami::security,
        crate::images::bitnami::validation,
        crate::images::configure,
        crate::images::confluent,
        crate::images::service_links,
        crate::images::misnamed,
        crate::images::shell,
        crate::properties::dialect,
        crate::properties::initial_controllers,
        crate::properties::format::levels,
        crate::properties::format::kafka_version,
        crate::properties::format::notes,
        crate::properties::format::restart,
        crate::properties::format::settings,
        crate::properties::hidden_keys,
        crate::properties::identity,
        crate::properties::listeners,
        crate::properties::listeners::parse,
        crate::properties::listeners::releases,
        crate::properties::migration,
        crate::properties::node,
        crate::properties::own_addresses,
        crate::properties::persistence,
        crate::properties::providers,
        crate::properties::quorum,
        crate::properties::release,
        crate::properties::security::allow_lists,
        crate::properties::security::authorizer,
        crate::properties::security::classes,
        crate::properties::security::bootstrap_users,
        crate::properties::security::literal_passwords,
        crate::properties::security::principals,
        crate::properties::security::sasl,
        crate::properties::security::tls,
        crate::properties::server_properties,
        crate::properties::edit_mistakes,
        crate::properties::storage,
        crate::properties::values,
        crate::properties::values::broker,
        crate::properties::values::coordinators,
        crate::properties::values::ignored,
        crate::properties::values::validator,
        crate::properties::values::startup,
    ],
    explanations: [
        crate::explanations,
    ],
}

/// Returns the advice of a diagnostic's rule, unless its message already includes a help text.
pub fn hint(diagnostic: &Diagnostic) -> Option<String> {
    REGISTRY.named(diagnostic.rule_name()?)?.unprinted_advice()
}
