//! Compares the password with which a broker logs in to the other brokers with the stored key.

use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{
    Diagnostic, DoctorEffect, Place, declare_rules,
};
use krabka_format_formatter::records::ScramMechanism;
use zeroize::Zeroizing;

use super::history::ClusterFacts;
use crate::rule::StaticText;

declare_rules! {
    fn password_rejected(mechanism: StaticText) {
        code: BrokerPasswordRejected,
        doctor: ByState,
        message: "the {mechanism} password of the inter-broker login does not match the key in this \
                  node's metadata log. Unless the cluster has changed that key since, the node \
                  cannot replicate.",
        help: "Use the former password, or first set the new one with kafka-configs.",
        meaning: "`doctor`: the SCRAM password between the brokers contradicts the stored key, so \
                  writes with `acks=all` fail.",
        advice: "Use the former password, or first set the new one with `kafka-configs`.",
    }
}

/// The SCRAM login with which a broker connects to the other brokers.
#[derive(derive_more::Debug, Clone, PartialEq, Eq)]
#[debug("BrokerLogin")]
pub struct BrokerLogin {
    pub place: Place,
    pub mechanism: ScramMechanism,
    pub user: Zeroizing<String>,
    pub password: Zeroizing<String>,
}

impl BrokerLogin {
    /// Another rule compares the password with a format that has not yet taken effect.
    pub(super) fn check(&self, history: &ClusterFacts<'_>) -> Option<Diagnostic> {
        let users = history.users.filter(|_| history.is_bootstrapped)?;
        // A single broker replicates nothing.
        let effect = if history.has_other_brokers {
            DoctorEffect::Degraded
        } else {
            DoctorEffect::Note
        };
        users
            .rejects(&self.user, self.mechanism, &self.password)
            .then(|| {
                let problem = password_rejected(StaticText(self.mechanism.name()));
                problem.at(&self.place).with_effect(effect)
            })
    }
}
