//! Derives what a node's SASL settings require of the SCRAM users that its format creates. These
//! expectations are checked later, against the format command or the formatted disk.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::declare_rules;
use krabka_format_formatter::internal::pasted::reinterpret_as_utf8;
use krabka_format_formatter::records::ScramMechanism;

use super::sasl::{self, ENABLED_MECHANISMS};
use super::settings::{ListenerSettings, UnknownValue};
use crate::finding::{Expectation, Expected, Suspicion};
use crate::properties::findings::NodeFindings;
use crate::rule::StaticText;

declare_rules! {
    fn broker_user_missing(listener: &str, mechanism: &str) {
        name: "formatter/broker-user-missing",
        code: ListenerUnusable,
        format: Warn,
        check: Strict,
        doctor: Note,
        message: "the brokers log in to each other with {mechanism} on the listener {listener}, but \
                  the format has no {mechanism} credential for the username of its login entry.",
        help: "Add the credential with --add-scram or --add-scram-file.",
    }

    fn own_password_differs(listener: &str, mechanism: &str, remedy: StaticText) {
        name: "formatter/own-password-differs",
        code: ListenerUnusable,
        format: Warn,
        check: Defect,
        doctor: Note,
        message: "the {mechanism} login entry of the listener {listener} has another password than \
                  the format has for that user, so this node's own login fails.",
        help: "{remedy}",
        advice: "Use the same password in both places. In a properties file, write a non-ASCII \
                 character as a Unicode escape.",
    }

    fn mechanism_not_enabled() {
        name: "formatter/mechanism-not-enabled",
        code: ListenerUnusable,
        format: Warn,
        check: Strict,
        doctor: Note,
        message: "a user of the format cannot log in, since no listener enables the mechanism of \
                  its SCRAM credential.",
        help: "Format with a credential for a mechanism in sasl.enabled.mechanisms, or enable the \
               credential's mechanism.",
    }
}

pub(super) const MECHANISMS: [ScramMechanism; 2] = [ScramMechanism::Sha256, ScramMechanism::Sha512];

/// Adds the expectations of a controller's listeners. Broker-only nodes are skipped, because their
/// bootstrap records never reach the cluster.
pub(super) fn check(
    listeners: &[ListenerSettings<'_>],
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    let with_sasl: Vec<&ListenerSettings<'_>> = listeners
        .iter()
        .filter(|listener| listener.roles.is_controller && listener.protocol.has_sasl())
        .collect();
    for listener in &with_sasl {
        expect_own_login(listener, findings)?;
    }
    expect_enabled_mechanisms(&with_sasl, findings)
}

/// Expects a credential that matches the login with which the node connects to its peers.
fn expect_own_login(
    listener: &ListenerSettings<'_>,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    let outbound = sasl::outbound_mechanism(listener)?;
    let mechanism = MECHANISMS
        .into_iter()
        .find(|scram| Some(scram.name()) == outbound.as_deref());
    // A custom class may take the credentials from elsewhere.
    let Some(mechanism) = mechanism.filter(|_| !sasl::has_custom_classes(listener)) else {
        return Ok(());
    };
    let place = listener.place(&sasl::jaas_config_key(listener, mechanism.name()));
    let mut expect = |expected, problem| {
        findings
            .suspicions
            .push(Suspicion::from_expectation(Expectation {
                place: place.clone(),
                expected,
                problem,
            }));
    };
    let user = sasl::outbound_user(listener);
    // `check_controller_scram` reports a missing user of the controller listener.
    if !listener.connects_to_quorum {
        let user = user.clone();
        let problem = broker_user_missing(&listener.name, mechanism.name());
        expect(Expected::Credential { mechanism, user }, problem);
    }
    if let (Some(user), Some(password)) = (user, sasl::outbound_password(listener)) {
        let remedy = if reinterpret_as_utf8(&password) == **password {
            "Use the same password in both places."
        } else {
            "Kafka reads the file as ISO-8859-1: write each non-ASCII character as \\uXXXX."
        };
        let problem = own_password_differs(&listener.name, mechanism.name(), StaticText(remedy));
        expect(
            Expected::Password {
                mechanism,
                user,
                password,
            },
            problem,
        );
    }
    Ok(())
}

/// Expects that every user has a credential for an enabled mechanism. This applies only if the node
/// is also a broker with a SASL listener: otherwise, no client is known to need a login.
fn expect_enabled_mechanisms(
    with_sasl: &[&ListenerSettings<'_>],
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    let is_for_clients = |listener: &&&ListenerSettings<'_>| {
        listener.roles.is_broker && listener.is_bound && !listener.connects_to_quorum
    };
    let Some(for_clients) = with_sasl.iter().find(is_for_clients) else {
        return Ok(());
    };
    let mut enabled = Vec::new();
    for listener in with_sasl.iter().filter(|listener| listener.is_bound) {
        let names = sasl::enabled_mechanisms(listener)?;
        let is_enabled = |mechanism: &ScramMechanism| names.iter().any(|it| it == mechanism.name());
        enabled.extend(MECHANISMS.into_iter().filter(is_enabled));
    }
    findings
        .suspicions
        .push(Suspicion::from_expectation(Expectation {
            place: for_clients.place(ENABLED_MECHANISMS),
            expected: Expected::Mechanisms(enabled),
            problem: mechanism_not_enabled(),
        }));
    Ok(())
}
