//! The SCRAM users of a format against the SASL settings of its node.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::{Expectation, Expected, Suspicion};
use krabka_format_formatter::records::ScramMechanism;

use super::sasl::{self, ENABLED};
use super::settings::{ListenerSettings, Unknown};
use crate::properties::findings::NodeFindings;
use crate::rule::declare_rules;

declare_rules! {
    fn broker_user_missing(listener: &str, mechanism: &str) {
        name: "formatter/broker-user-missing",
        code: ListenerUnusable,
        severity: Warning,
        message: "the brokers log in to each other with {mechanism} on the listener {listener}, but \
                  the format has no {mechanism} credential for the username of its login entry.",
        help: "Add the credential with --add-scram or --add-scram-file.",
    }

    fn own_password_differs(listener: &str, mechanism: &str) {
        name: "formatter/own-password-differs",
        code: ListenerUnusable,
        severity: Warning,
        message: "the {mechanism} login entry of the listener {listener} has another password than \
                  the format has for that user, so this node's own login fails.",
        help: "Use the same password in both places.",
    }

    fn mechanism_not_enabled() {
        name: "formatter/mechanism-not-enabled",
        code: ListenerUnusable,
        severity: Warning,
        message: "a user of the format cannot log in, since no listener enables the mechanism of \
                  its SCRAM credential.",
        help: "Format with a credential for a mechanism in sasl.enabled.mechanisms, or enable the \
               credential's mechanism.",
    }
}

const MECHANISMS: [ScramMechanism; 2] = [ScramMechanism::Sha256, ScramMechanism::Sha512];

/// Adds what the listeners of a controller expect of the users of its format. Other nodes' bootstrap
/// records never reach the cluster.
pub(super) fn review(
    listeners: &[ListenerSettings<'_>],
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    let with_sasl: Vec<&ListenerSettings<'_>> = listeners
        .iter()
        .filter(|listener| listener.roles.is_controller && listener.protocol.has_sasl())
        .collect();
    for listener in &with_sasl {
        expect_own_login(listener, into)?;
    }
    expect_enabled_mechanisms(&with_sasl, into)
}

fn expect_own_login(
    listener: &ListenerSettings<'_>,
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    let own = sasl::own_mechanism(listener)?;
    let mechanism = MECHANISMS
        .into_iter()
        .find(|it| Some(it.name()) == own.as_deref());
    // A class of the user's may take the credentials from elsewhere.
    let Some(mechanism) = mechanism.filter(|_| !sasl::has_own_classes(listener)) else {
        return Ok(());
    };
    let place = listener.place(&sasl::login_key(listener, mechanism.name()));
    let mut expect = |expected, problem| {
        into.suspicions.push(Suspicion::of_format(Expectation {
            place: place.clone(),
            expected,
            problem,
        }));
    };
    let user = sasl::own_user(listener);
    // `review_scram` reports a missing user of the controller listener.
    if !listener.leads_to_quorum {
        let user = user.clone();
        let problem = broker_user_missing(&listener.name, mechanism.name());
        expect(Expected::Credential { mechanism, user }, problem);
    }
    if let (Some(user), Some(password)) = (user, sasl::own_password(listener)) {
        let problem = own_password_differs(&listener.name, mechanism.name());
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

/// Only a node that is also a broker shows the listeners of the clients. If none of them has SASL, no
/// client needs a login yet.
fn expect_enabled_mechanisms(
    with_sasl: &[&ListenerSettings<'_>],
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    let is_for_clients = |listener: &&&ListenerSettings<'_>| {
        listener.roles.is_broker && listener.is_bound && !listener.leads_to_quorum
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
    into.suspicions.push(Suspicion::of_format(Expectation {
        place: for_clients.place(ENABLED),
        expected: Expected::Mechanisms(enabled),
        problem: mechanism_not_enabled(),
    }));
    Ok(())
}
