//! The rules whose answer depends on the past of a cluster. `check` judges its first start, and
//! `doctor` has the disks of a node.

use super::finding::ConfigFinding;
use super::place::Place;
use crate::node::LoadedLog;
use crate::problems::Problem;
use crate::problems::configuration::security;
use crate::records::MetadataRecord;
use crate::rules::Consequence;
use crate::rules::start::Start;

/// What the disks of a node show of its cluster. The default is a first start, which no disk shows.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub(crate) struct History {
    has_run: bool,
    has_other_voters: bool,
    has_other_brokers: bool,
    has_access_control_entries: bool,
}

impl History {
    pub(crate) fn of(start: &Start<'_>) -> Self {
        let has_run = start.log.is_some_and(LoadedLog::has_had_records);
        let metadata = start.image().map(|image| &image.metadata);
        Self {
            has_run,
            has_other_voters: start.voters.len() > 1,
            has_other_brokers: metadata.is_some_and(|metadata| metadata.brokers.len() > 1),
            has_access_control_entries: if has_run {
                metadata.is_some_and(|metadata| !metadata.access_control.is_empty())
            } else {
                seeds_access_control_entries(start)
            },
        }
    }
}

fn seeds_access_control_entries(start: &Start<'_>) -> bool {
    let first = start.node.directories.first();
    let seeded = first.and_then(|first| first.bootstrap.records().ok());
    let mut seeded = seeded.into_iter().flatten();
    seeded.any(|record| matches!(record, MetadataRecord::AccessControlEntry(_)))
}

/// What a configuration shows, but cannot decide. It is no finding until it is judged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Suspicion {
    /// A controller is no super user, and so could not start a new cluster.
    LockedOut { place: Place, problem: Problem },
    /// A voter listens on another port than the list of voters, at `other`, has for it.
    VoterPort {
        place: Place,
        problem: Problem,
        other: Place,
    },
    /// An internal topic needs more brokers than were seen.
    TooFewBrokers { place: Place, problem: Problem },
}

impl Suspicion {
    pub(crate) fn judge(self, history: History) -> Option<ConfigFinding> {
        match self {
            Self::LockedOut { place, problem } => Some(locked_out(&place, problem, history)),
            Self::VoterPort {
                place,
                problem,
                other,
            } => Some(voter_port(&place, problem, history).against(other)),
            // The configuration of one node cannot show the other brokers, but its log does.
            Self::TooFewBrokers { .. } if history.has_other_brokers => None,
            Self::TooFewBrokers { place, problem } => Some(ConfigFinding::new(&place, problem)),
        }
    }
}

fn locked_out(place: &Place, no_super_user: Problem, history: History) -> ConfigFinding {
    if !history.has_other_voters && history.has_access_control_entries {
        // A sole voter needs no vote, and an entry may let its broker in.
        return ConfigFinding::new(place, no_super_user);
    }
    // The other voters may have a leader already.
    let consequence = if history.has_other_voters && history.has_run {
        Consequence::Unknown
    } else {
        Consequence::Fails
    };
    ConfigFinding::with_consequence(place, security::locked_out(&no_super_user), consequence)
}

fn voter_port(place: &Place, problem: Problem, history: History) -> ConfigFinding {
    // The other voters may reach this one through a forwarded port.
    let consequence = if history.has_other_voters {
        Consequence::Unknown
    } else {
        Consequence::Fails
    };
    ConfigFinding::with_consequence(place, problem, consequence)
}
