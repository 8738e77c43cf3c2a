//! The rules that compare a configuration with the voters and users of a format. They apply until
//! the metadata log has its first record: afterwards, the cluster may have changed both.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use krabka_format_formatter::records::ScramMechanism;
use zeroize::Zeroizing;

use super::history::{ClusterFacts, ScramUsers};

/// A condition that a configuration places on the format, and the problem to report if it is not
/// met.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Expectation {
    pub place: Place,
    pub expected: Expected,
    pub problem: Diagnostic,
}

/// A condition on the voters or the users of a format.
#[derive(derive_more::Debug, Clone, PartialEq, Eq)]
pub enum Expected {
    /// If the format records voters, they have these node ids.
    Voters(BTreeSet<i32>),
    /// The format does not make this node a voter.
    NoVoter { node_id: i32 },
    /// If the format makes this node a voter, it records one of these ports.
    VoterPort { node_id: i32, ports: Vec<i32> },
    /// The format has a credential for this login. `Debug` omits the fields, because no part of a
    /// JAAS entry may be printed.
    #[debug("Credential")]
    Credential {
        mechanism: ScramMechanism,
        /// `None` if the user name is in a separate JAAS file. Any user then satisfies the
        /// condition.
        user: Option<Zeroizing<String>>,
    },
    /// If the format has a credential for this login, it has this password.
    #[debug("Password")]
    Password {
        mechanism: ScramMechanism,
        user: Zeroizing<String>,
        password: Zeroizing<String>,
    },
    /// Each user of the format has a credential for one of these mechanisms.
    Mechanisms(Vec<ScramMechanism>),
    /// The node bootstraps its cluster with no ACL.
    NoAccessControlEntries,
}

impl Expectation {
    /// Returns a finding if the condition is known to be violated.
    pub(super) fn check(self, history: &ClusterFacts<'_>) -> Option<Diagnostic> {
        let is_unmet = !self.expected.holds(history);
        is_unmet.then(|| self.problem.at(&self.place))
    }
}

impl Expected {
    fn holds(&self, history: &ClusterFacts<'_>) -> bool {
        let voter_ports = &history.initial_voter_ports;
        let users = history.bootstrap_users();
        match self {
            Self::Voters(ids) => voter_ports.is_empty() || voter_ports.keys().eq(ids),
            Self::NoVoter { node_id } => !voter_ports.contains_key(node_id),
            // A sole voter elects itself, and then records its own address.
            Self::VoterPort { .. } if history.is_sole_voter => true,
            Self::VoterPort { node_id, ports } => voter_ports
                .get(node_id)
                .is_none_or(|port| ports.contains(&i32::from(*port))),
            Self::Credential { mechanism, user } => users.is_none_or(|users| match user {
                Some(user) => users.has(user, *mechanism),
                None => users
                    .bootstrap_credentials()
                    .iter()
                    .any(|credential| credential.mechanism == *mechanism),
            }),
            Self::Password {
                mechanism,
                user,
                password,
            } => users.is_none_or(|users| !users.rejects(user, *mechanism, password)),
            Self::Mechanisms(enabled) => users.is_none_or(|users| can_all_log_in(users, enabled)),
            Self::NoAccessControlEntries => {
                !history.has_access_control_entries || !history.is_voter || history.has_run
            }
        }
    }
}

fn can_all_log_in(users: ScramUsers<'_>, enabled: &[ScramMechanism]) -> bool {
    let credentials = users.bootstrap_credentials();
    let usable = credentials
        .iter()
        .filter(|credential| enabled.contains(&credential.mechanism));
    let can_log_in: BTreeSet<&str> = usable.map(|credential| credential.user).collect();
    credentials
        .iter()
        .all(|credential| can_log_in.contains(credential.user))
}
