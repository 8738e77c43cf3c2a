//! The comparison of a request with the content of a formatted metadata log directory.

use alloc::collections::BTreeSet;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::Difference;
pub(in crate::format::notes) use super::seed::Passwords;
use super::seed::other_seed;
use crate::diagnostics::{DirectoryFacts, NodeFacts};
use crate::features::Feature;
use crate::format::notes::Note;
use crate::format::notes::declare::declare_notes;
use crate::format::request::{Quorum, Request, Seed};
use crate::ids::DirectoryId;
use crate::layout::Layout;
use crate::records::MetadataRecord;
use crate::shown::Shown;
use crate::voters::Voter;

declare_notes! {
    /// The stored voters differ from the requested ones, and the quorum has never had a leader.
    #[note(Note, VotersDiffer)]
    fn voters_after_failed_start(path: Shown<'_>, difference: &Difference) =
        "{path} was formatted {difference} The node has started, but its metadata log has no \
         record yet. If no node of this cluster has ever served clients, stop all nodes, move their \
         log directories aside, and format them again with the correct voters.";
}

/// Returns the notes on a metadata log directory that is formatted already, in the order in
/// which they are printed.
pub(in crate::format::notes) fn on_differences(
    request: &Request,
    node: &NodeFacts,
    passwords: Passwords,
) -> Vec<Note> {
    let first = node.directories.first();
    let Some((metadata, properties)) = first.zip(first.and_then(DirectoryFacts::properties)) else {
        return Vec::new();
    };
    let directory_id = properties.directory_id();
    let mut differences: Vec<Difference> = other_directory_id(request, directory_id)
        .into_iter()
        .collect();
    let asked = Asked::of(request, directory_id);
    differences.extend(other_layout(request.layout(), metadata.layout));
    let mut is_seed_unknown = false;
    if !metadata.is_like_data() {
        differences.extend(other_content(request, &asked, metadata, passwords));
        is_seed_unknown = metadata.bootstrap.records().is_err() && !asked.seed.is_empty();
    } else if !asked.is_nothing() {
        differences.push(Difference::DataDirectory);
    }
    let told = |difference: Difference| {
        let path = metadata.path.clone();
        if matches!(difference, Difference::Voters { .. }) && node.has_only_failed_to_start() {
            voters_after_failed_start(Shown(&path), &difference)
        } else if difference.needs_a_format() && !node.is_unused() {
            Note::DifferenceBesideData { path, difference }
        } else {
            Note::Difference { path, difference }
        }
    };
    let notes = differences.into_iter().map(told);
    notes
        .chain(is_seed_unknown.then_some(Note::SeedWithoutEffect))
        .collect()
}

/// The requested values that are compared with the files of a metadata log directory.
struct Asked<'a> {
    /// The requested voters. The entry of this node has the directory id from the disk, since a
    /// different requested id is reported separately.
    voters: Option<Vec<Voter>>,
    /// True if the quorum is dynamic, and its voters are not known.
    joins_later: bool,
    features: Vec<Feature>,
    seed: &'a Seed,
}

impl<'a> Asked<'a> {
    fn of(request: &'a Request, directory_id: Option<DirectoryId>) -> Self {
        let features = request.asked_features.iter().copied();
        let voters = directory_id.and_then(|id| {
            let own = |mut voter: Voter| {
                if voter.node_id == request.node_id().get() {
                    voter.directory_id = id.0;
                }
                voter
            };
            Some(request.voters(id)?.iter().cloned().map(own).collect())
        });
        Self {
            voters,
            joins_later: *request.quorum() == Quorum::NoInitialControllers,
            // The quorum mode decides the level of kraft.version.
            features: features
                .filter(|feature| *feature != Feature::KRaftVersion)
                .collect(),
            seed: request.seed(),
        }
    }

    fn is_nothing(&self) -> bool {
        self.voters.is_none()
            && !self.joins_later
            && self.features.is_empty()
            && self.seed.is_empty()
    }
}

fn other_directory_id(request: &Request, found: Option<DirectoryId>) -> Option<Difference> {
    let asked = request.listed_directory_id()?;
    (found != Some(asked)).then(|| Difference::DirectoryId {
        node_id: request.node_id(),
        found,
        asked,
    })
}

fn other_layout(asked: Layout, found: Option<Layout>) -> Option<Difference> {
    let found = found.filter(|found| *found != asked)?;
    Some(Difference::Layout { found, asked })
}

fn other_content(
    request: &Request,
    asked: &Asked<'_>,
    found: &DirectoryFacts,
    passwords: Passwords,
) -> Vec<Difference> {
    let mut differences = Vec::new();
    // Where a broker has run, a missing log does not show what was formatted.
    let may_be_lost = found.broker_data.is_some() && !found.holds_metadata_log();
    if asked.joins_later && found.is_static() && !may_be_lost {
        differences.push(Difference::StaticQuorum);
    }
    if let Some(voters) = found
        .bootstrap
        .voters_before_first_record()
        .filter(|_| !may_be_lost)
    {
        let difference = other_voters(asked.voters.as_deref(), voters);
        let is_default = |difference: &Difference| {
            matches!(difference, Difference::ListenerName { .. }) && !request.names_listener
        };
        differences.extend(difference.filter(|difference| !is_default(difference)));
        if let Ok(records) = found.bootstrap.records() {
            differences.extend(other_levels(request, &asked.features, records));
        }
    } else if found.bootstrap.lacks_voters()
        && matches!(request.quorum(), Quorum::Standalone(_))
        && found.holds_metadata_log()
    {
        // A node may have joined the voters of `--initial-controllers` since, but no node that was
        // formatted without voters can start alone.
        differences.extend(other_voters(asked.voters.as_deref(), &[]));
    }
    if let Ok(records) = found.bootstrap.records() {
        differences.extend(other_seed(asked.seed, records, passwords));
    }
    differences
}

fn other_voters(asked: Option<&[Voter]>, found: &[Voter]) -> Option<Difference> {
    let asked = asked?;
    let key = |voter: &Voter| (voter.node_id, voter.directory_id, voter.endpoint.address());
    let found_keys: BTreeSet<_> = found.iter().map(key).collect();
    let asked_keys: BTreeSet<_> = asked.iter().map(key).collect();
    if found_keys == asked_keys {
        let name = |voters: &[Voter]| voters.first().map(|voter| voter.endpoint.listener.clone());
        let (found, asked) = (name(found)?, name(asked)?);
        return (found != asked).then_some(Difference::ListenerName { found, asked });
    }
    // The note shows only the first voters of a long list, so those that differ come first.
    let texts = |voters: &[Voter], others: &BTreeSet<_>| {
        let (shared, own): (Vec<_>, Vec<_>) = voters
            .iter()
            .partition(|voter| others.contains(&key(voter)));
        own.iter().chain(&shared).map(ToString::to_string).collect()
    };
    Some(Difference::Voters {
        found: texts(found, &asked_keys),
        asked: texts(asked, &found_keys),
    })
}

/// Compares the requested feature levels with the recorded ones. A level of 0 has no
/// record.
fn other_levels(
    request: &Request,
    asked: &[Feature],
    records: &[MetadataRecord],
) -> Vec<Difference> {
    let found = |feature: Feature| {
        let mut levels = records.iter().filter_map(|record| match record {
            MetadataRecord::FeatureLevel(one) if one.name == feature.name() => Some(one.level),
            _ => None,
        });
        levels.next_back().unwrap_or(0)
    };
    asked
        .iter()
        .map(|feature| {
            (
                *feature,
                found(*feature),
                request.features().level(*feature),
            )
        })
        .filter(|(_, found, asked)| found != asked)
        .map(|(feature, found, asked)| Difference::FeatureLevel {
            feature,
            found,
            asked,
        })
        .collect()
}
