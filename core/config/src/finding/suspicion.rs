//! Configuration rules whose result depends on the state of the cluster.
//!
//! A rule first produces a [`Suspicion`] from the configuration alone. `check` then resolves it for
//! a first start, and `doctor` against the node's disks.

use alloc::boxed::Box;
use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, DoctorEffect, Place};
use krabka_format_formatter::records::ScramMechanism;
use zeroize::Zeroizing;

use super::bootstrap::Expectation;
use super::broker_login::BrokerLogin;
use super::history::ClusterFacts;
use super::history::MigrationState;

/// A possible finding, which facts about the cluster must confirm or rule out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Suspicion {
    /// A controller is not a super user, so it could not start a new cluster.
    LockedOut {
        place: Place,
        problem: Diagnostic,
        /// Reported instead of `problem` if an ACL may grant the node access.
        note: Diagnostic,
    },
    /// No controller of a dynamic quorum is a super user, so several initial voters elect no leader.
    NoElection {
        place: Place,
        problem: Diagnostic,
        /// Reported instead of `problem` unless a new cluster is known to have several voters.
        note: Diagnostic,
    },
    /// A voter listens on a different port than the voter list at `other` gives for it.
    VoterPort {
        place: Place,
        problem: Diagnostic,
        other: Place,
    },
    /// An internal topic needs more brokers than were seen.
    TooFewBrokers { place: Place, problem: Diagnostic },
    /// A controller authenticates to the voters with SCRAM.
    Scram(Box<ScramLogin>),
    /// A broker authenticates to the other brokers with SCRAM.
    BrokerLogin(Box<BrokerLogin>),
    /// The configuration works only with certain voters or users from the format.
    Format(Box<Expectation>),
    /// A controller has the migration from `ZooKeeper` enabled.
    Migration(Box<EnabledMigration>),
}

/// The setting that enables the migration from `ZooKeeper` on a controller.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EnabledMigration {
    pub place: Place,
    /// The problem if the cluster is new. `None` for a dedicated controller, whose first start is
    /// the regular beginning of a migration.
    pub in_new_cluster: Option<Diagnostic>,
    /// The lowest `metadata.version` level with which this Kafka begins a migration.
    pub lowest_level: i16,
    /// The problem if a new cluster has a lower level.
    pub below_lowest_level: Diagnostic,
    /// The problem if the cluster was created without a migration.
    pub in_kraft_cluster: Diagnostic,
}

impl EnabledMigration {
    fn check(self, history: &ClusterFacts<'_>) -> Option<Diagnostic> {
        let is_too_old = (history.bootstrap_level).is_some_and(|level| level < self.lowest_level);
        let problem = match history.migration {
            None if !history.is_bootstrapped && is_too_old => self.below_lowest_level,
            None if !history.is_bootstrapped => self.in_new_cluster?,
            Some(MigrationState::None) => self.in_kraft_cluster,
            // The disk rules report a waiting cluster, because the setting makes no difference to
            // it. Once the metadata is copied, the setting stops no node.
            None
            | Some(
                MigrationState::Waiting | MigrationState::Copied | MigrationState::Undefined(_),
            ) => return None,
        };
        let consequence = if !problem.is_fatal() {
            // The Kafka version is unknown, and Kafka 4 ignores the setting.
            DoctorEffect::Unknown
        } else if history.has_other_voters {
            // Only the setting of the leader counts.
            DoctorEffect::MayNotStart
        } else {
            DoctorEffect::Fails
        };
        Some(problem.at(&self.place).with_effect(consequence))
    }
}

/// The SCRAM settings with which a controller authenticates to the voters.
#[derive(derive_more::Debug, Clone, PartialEq, Eq)]
pub struct ScramLogin {
    pub place: Place,
    pub mechanism: ScramMechanism,
    /// The user name, if the configuration has it. No part of a JAAS entry may be printed.
    #[debug(skip)]
    pub user: Option<Zeroizing<String>>,
    pub lists_several_voters: bool,
    /// The problem if the quorum has several voters.
    pub between_voters: Diagnostic,
    /// The problem if the node is the sole voter, but its configuration lists more.
    pub once_voters_are_added: Diagnostic,
    /// The problem if the node is the sole voter, and the cluster lacks the user.
    pub user_missing: Diagnostic,
}

impl ScramLogin {
    fn check(self, history: &ClusterFacts<'_>) -> Option<Diagnostic> {
        if history.is_sole_voter {
            let problem = if self.is_user_missing(history) {
                self.user_missing
            } else if self.lists_several_voters {
                self.once_voters_are_added
            } else {
                return None;
            };
            return Some(problem.at(&self.place));
        }
        // The other voters may have a leader already, which knows the users.
        let consequence = if history.has_run {
            DoctorEffect::MayNotStart
        } else {
            DoctorEffect::Fails
        };
        (self.lists_several_voters || history.has_other_voters)
            .then(|| self.between_voters.at(&self.place).with_effect(consequence))
    }

    fn is_user_missing(&self, history: &ClusterFacts<'_>) -> bool {
        match (history.users, &self.user) {
            (Some(users), Some(user)) => !users.has(user, self.mechanism),
            _ => false,
        }
    }
}

impl Suspicion {
    pub fn from_expectation(expectation: Expectation) -> Self {
        Self::Format(Box::new(expectation))
    }

    /// Returns the finding, or `None` if `history` rules it out.
    pub fn resolve(self, history: &ClusterFacts<'_>) -> Option<Diagnostic> {
        match self {
            Self::LockedOut {
                place,
                problem,
                note,
            } => Some(locked_out(&place, problem, note, history)),
            Self::NoElection {
                place,
                problem,
                note,
            } => {
                let is_certain = history.has_other_voters && !history.has_run;
                Some((if is_certain { problem } else { note }).at(&place))
            }
            Self::VoterPort {
                place,
                problem,
                other,
            } => Some(voter_port(&place, problem, history).contradicted_by(other)),
            // The configuration of one node cannot show the other brokers, but its log does.
            Self::TooFewBrokers { .. } if history.has_other_brokers => None,
            Self::TooFewBrokers { place, problem } => Some(problem.at(&place)),
            Self::Scram(login) => login.check(history),
            Self::BrokerLogin(login) => login.check(history),
            Self::Format(expectation) => expectation.check(history),
            Self::Migration(migration) => migration.check(history),
        }
    }
}

fn locked_out(
    place: &Place,
    problem: Diagnostic,
    note: Diagnostic,
    history: &ClusterFacts<'_>,
) -> Diagnostic {
    if !history.has_other_voters && history.has_access_control_entries {
        // A sole voter needs no votes, and an ACL may grant its broker access.
        return note.at(place);
    }
    // The other voters may have a leader already.
    let consequence = if history.has_other_voters && history.has_run {
        DoctorEffect::Unknown
    } else {
        DoctorEffect::Fails
    };
    problem.at(place).with_effect(consequence)
}

fn voter_port(place: &Place, problem: Diagnostic, history: &ClusterFacts<'_>) -> Diagnostic {
    // The other voters may reach this one through a forwarded port.
    let consequence = if history.has_other_voters {
        DoctorEffect::Unknown
    } else {
        DoctorEffect::Fails
    };
    problem.at(place).with_effect(consequence)
}
