//! The rules whose answer depends on the past of a cluster. `check` judges its first start, and
//! `doctor` has the disks of a node.

use alloc::boxed::Box;
use alloc::string::String;

use krabka_format_formatter::diagnostics::{Consequence, Problem};
use krabka_format_formatter::records::{MetadataRecord, ScramMechanism};
use zeroize::Zeroizing;

use super::finding::ConfigFinding;
use super::place::Place;
use crate::metadata_log::image::Metadata;
use crate::node::LoadedLog;
use crate::startup::Start;

/// What the disks of a node show of its cluster. The default is a first start, which no disk shows.
#[derive(Debug, Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct History<'a> {
    has_run: bool,
    has_other_voters: bool,
    has_other_brokers: bool,
    has_access_control_entries: bool,
    is_sole_voter: bool,
    users: Option<ScramUsers<'a>>,
}

/// The place of the users of SCRAM that a sole voter will have.
#[derive(Debug, Clone, Copy)]
enum ScramUsers<'a> {
    InLog(&'a Metadata),
    Seeded(&'a [MetadataRecord]),
}

impl ScramUsers<'_> {
    fn has(self, user: &str, mechanism: ScramMechanism) -> bool {
        match self {
            Self::InLog(metadata) => {
                (metadata.users.get(user)).is_some_and(|own| own.contains_key(mechanism.name()))
            }
            Self::Seeded(records) => records.iter().any(|record| {
                matches!(record, MetadataRecord::ScramCredential(seeded)
                    if seeded.user == user && seeded.mechanism == mechanism)
            }),
        }
    }
}

impl<'a> History<'a> {
    pub(crate) fn of(start: &Start<'a>) -> Self {
        let has_run = start.log.is_some_and(LoadedLog::has_had_records);
        let metadata = start.image().map(|image| &image.metadata);
        Self {
            has_run,
            has_other_voters: start.voters.len() > 1,
            has_other_brokers: metadata.is_some_and(|metadata| metadata.brokers.len() > 1),
            has_access_control_entries: if has_run {
                metadata.is_some_and(|metadata| !metadata.access_control.is_empty())
            } else {
                let mut seeded = seed(start).into_iter().flatten();
                seeded.any(|record| matches!(record, MetadataRecord::AccessControlEntry(_)))
            },
            is_sole_voter: start.node_id.is_some_and(|id| start.voters == [id]),
            users: if start.log.is_some_and(LoadedLog::has_begun) {
                metadata.map(ScramUsers::InLog)
            } else {
                seed(start).map(ScramUsers::Seeded)
            },
        }
    }
}

fn seed<'a>(start: &Start<'a>) -> Option<&'a [MetadataRecord]> {
    start.node.directories.first()?.bootstrap.records().ok()
}

/// What a configuration shows, but cannot decide. It is no finding until it is judged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Suspicion {
    /// A controller is no super user, and so could not start a new cluster.
    LockedOut {
        place: Place,
        problem: Problem,
        /// Replaces the problem if an access control entry may let the node in.
        note: Problem,
    },
    /// A voter listens on another port than the list of voters, at `other`, has for it.
    VoterPort {
        place: Place,
        problem: Problem,
        other: Place,
    },
    /// An internal topic needs more brokers than were seen.
    TooFewBrokers { place: Place, problem: Problem },
    /// A controller logs in at the voters with SCRAM.
    Scram(Box<ScramLogin>),
}

/// The login of a controller at the voters.
#[derive(derive_more::Debug, Clone, PartialEq, Eq)]
pub struct ScramLogin {
    pub place: Place,
    pub mechanism: ScramMechanism,
    /// The user, if a key shows it. No message has a part of a login entry.
    #[debug(skip)]
    pub user: Option<Zeroizing<String>>,
    pub lists_several_voters: bool,
    /// The problem if the quorum has several voters.
    pub between_voters: Problem,
    /// The problem if the node is the sole voter, but its configuration lists more.
    pub once_voters_are_added: Problem,
    /// The problem if the node is the sole voter, and the cluster lacks the user.
    pub user_missing: Problem,
}

impl ScramLogin {
    fn judge(self, history: History<'_>) -> Option<ConfigFinding> {
        if history.is_sole_voter {
            let problem = if self.is_user_missing(history) {
                self.user_missing
            } else if self.lists_several_voters {
                self.once_voters_are_added
            } else {
                return None;
            };
            return Some(ConfigFinding::new(&self.place, problem));
        }
        // The other voters may have a leader already, which knows the users.
        let consequence = if history.has_run {
            Consequence::MayNotStart
        } else {
            Consequence::Fails
        };
        (self.lists_several_voters || history.has_other_voters)
            .then(|| ConfigFinding::with_history(&self.place, self.between_voters, consequence))
    }

    fn is_user_missing(&self, history: History<'_>) -> bool {
        match (history.users, &self.user) {
            (Some(users), Some(user)) => !users.has(user, self.mechanism),
            _ => false,
        }
    }
}

impl Suspicion {
    pub fn judge(self, history: History<'_>) -> Option<ConfigFinding> {
        match self {
            Self::LockedOut {
                place,
                problem,
                note,
            } => Some(locked_out(&place, problem, note, history)),
            Self::VoterPort {
                place,
                problem,
                other,
            } => Some(voter_port(&place, problem, history).against(other)),
            // The configuration of one node cannot show the other brokers, but its log does.
            Self::TooFewBrokers { .. } if history.has_other_brokers => None,
            Self::TooFewBrokers { place, problem } => Some(ConfigFinding::new(&place, problem)),
            Self::Scram(login) => login.judge(history),
        }
    }
}

fn locked_out(
    place: &Place,
    problem: Problem,
    note: Problem,
    history: History<'_>,
) -> ConfigFinding {
    if !history.has_other_voters && history.has_access_control_entries {
        // A sole voter needs no vote, and an entry may let its broker in.
        return ConfigFinding::new(place, note);
    }
    // The other voters may have a leader already.
    let consequence = if history.has_other_voters && history.has_run {
        Consequence::Unknown
    } else {
        Consequence::Fails
    };
    ConfigFinding::with_history(place, problem, consequence)
}

fn voter_port(place: &Place, problem: Problem, history: History<'_>) -> ConfigFinding {
    // The other voters may reach this one through a forwarded port.
    let consequence = if history.has_other_voters {
        Consequence::Unknown
    } else {
        Consequence::Fails
    };
    ConfigFinding::with_history(place, problem, consequence)
}
