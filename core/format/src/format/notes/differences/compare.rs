//! Compares a request with the content of a metadata log directory that is already formatted.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

pub(in crate::format::notes) use super::seed::Passwords;
use super::seed::compare_seed;
use super::{
    data_directory, needs_reformat, other_directory_id, other_feature_level, other_layout,
    other_listener_name, other_voters, static_quorum,
};
use crate::Code;
use crate::diagnostics::{Diagnostic, declare_rules, other_product};
use crate::diagnostics::{DirectoryFacts, NodeFacts};
use crate::features::Feature;
use crate::format::quorum::Quorum;
use crate::format::request::CheckedRequest;
use crate::format::seed::Seed;
use crate::ids::DirectoryId;
use crate::layout::Layout;
use crate::records::MetadataRecord;
use crate::shown::Shown;
use crate::voters::Voter;

declare_rules! {
    /// The request has credentials, ACLs or records, but the metadata log directory is already
    /// formatted, and its bootstrap records are unknown.
    fn seed_without_effect() {
        code: SeedWithoutEffect,
        format: Note,
        message: "the metadata log directory is already formatted, so the given credentials, ACLs \
                  and records have no effect.",
        meaning: "SCRAM credentials and ACLs are not added: the directory is already formatted, \
                  and its bootstrap records are missing or unreadable. In `check`, only a joining \
                  node has the credentials or ACLs.",
        advice: "Add them with Kafka's tools. In `check`, pass them to the initial controllers.",
    }
}

/// Returns the notes on a metadata log directory that is formatted already, in the order in
/// which they are printed.
pub(in crate::format::notes) fn compare_with_disk(
    request: &CheckedRequest,
    node: &NodeFacts,
    passwords: Passwords,
) -> Vec<Diagnostic> {
    let first = node.directories.first();
    let Some((metadata, properties)) = first.zip(first.and_then(DirectoryFacts::properties)) else {
        return Vec::new();
    };
    let directory_id = properties.directory_id();
    let mut differences: Vec<Diagnostic> = compare_directory_id(request, directory_id)
        .into_iter()
        .collect();
    let requested = RequestedValues::new(request, directory_id);
    differences.extend(compare_layout(request.layout(), metadata.layout));
    let mut is_seed_unknown = false;
    if !metadata.looks_like_data_directory() {
        differences.extend(compare_bootstrap_files(
            request, &requested, metadata, passwords,
        ));
        is_seed_unknown = metadata.bootstrap.records().is_err() && !requested.seed.is_empty();
    } else if !requested.is_empty() {
        differences.push(data_directory());
    }
    let path = Shown(&metadata.path);
    let with_path = |mut difference: Diagnostic| {
        let advice = reformat_advice(&difference, node);
        difference.set_text(format!("{path} was formatted {difference}{advice}"));
        difference
    };
    let notes = differences.into_iter().map(with_path);
    notes
        .chain(is_seed_unknown.then(seed_without_effect))
        .collect()
}

/// Says whether the directory may be formatted again. Each sentence begins with a space.
fn reformat_advice(difference: &Diagnostic, node: &NodeFacts) -> &'static str {
    if difference.code() == Code::VotersDiffer && node.has_started_without_data() {
        " The node has started, but its metadata log has no record yet. If no node of this cluster \
         has ever served clients, stop all nodes, move their log directories aside, and format them \
         again with the correct voters."
    } else if !needs_reformat(difference) {
        ""
    } else if node.is_unused() {
        " If the node has never started, empty the directory to reformat it."
    } else {
        " Keep it: the log directories may hold data."
    }
}

/// The requested values that are compared with the files of a metadata log directory.
struct RequestedValues<'a> {
    /// The requested voters. The entry of this node has the directory id from the disk, since a
    /// different requested id is reported separately.
    voters: Option<Vec<Voter>>,
    /// True if the quorum is dynamic, and its voters are not known.
    joins_later: bool,
    features: Vec<Feature>,
    seed: &'a Seed,
}

impl<'a> RequestedValues<'a> {
    fn new(request: &'a CheckedRequest, directory_id: Option<DirectoryId>) -> Self {
        let features = request.requested_features.iter().copied();
        let voters = directory_id.and_then(|id| {
            let with_stored_id = |mut voter: Voter| {
                if voter.node_id == request.node_id().get() {
                    voter.directory_id = id.0;
                }
                voter
            };
            Some(
                request
                    .voters(id)?
                    .iter()
                    .cloned()
                    .map(with_stored_id)
                    .collect(),
            )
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

    fn is_empty(&self) -> bool {
        self.voters.is_none()
            && !self.joins_later
            && self.features.is_empty()
            && self.seed.is_empty()
    }
}

fn compare_directory_id(
    request: &CheckedRequest,
    found: Option<DirectoryId>,
) -> Option<Diagnostic> {
    let asked = request.listed_directory_id()?;
    (found != Some(asked)).then(|| other_directory_id(request.node_id(), found, asked))
}

fn compare_layout(asked: Layout, found: Option<Layout>) -> Option<Diagnostic> {
    let found = found.filter(|found| *found != asked)?;
    Some(other_layout(found))
}

fn compare_bootstrap_files(
    request: &CheckedRequest,
    requested: &RequestedValues<'_>,
    directory: &DirectoryFacts,
    passwords: Passwords,
) -> Vec<Diagnostic> {
    let mut differences = Vec::new();
    // If a broker has run here, the metadata log may have been lost, so its absence proves nothing.
    let may_be_lost = directory.broker_data.is_some() && !directory.has_log_files();
    if requested.joins_later && directory.is_static() && !may_be_lost {
        differences.push(static_quorum());
    }
    if let Some(voters) = directory
        .bootstrap
        .voters_before_first_record()
        .filter(|_| !may_be_lost)
    {
        let difference = compare_voters(requested.voters.as_deref(), voters);
        let is_default = |difference: &Diagnostic| {
            difference.code() == Code::ListenerNameDiffers && !request.has_listener_name
        };
        differences.extend(difference.filter(|difference| !is_default(difference)));
        if let Ok(records) = directory.bootstrap.records() {
            differences.extend(compare_feature_levels(
                request,
                &requested.features,
                records,
            ));
        }
    } else if directory.bootstrap.lacks_voters()
        && matches!(request.quorum(), Quorum::Standalone(_))
        && directory.holds_metadata_log()
    {
        // A node formatted without voters may since have joined those of `--initial-controllers`,
        // but it can never start standalone.
        differences.extend(compare_voters(requested.voters.as_deref(), &[]));
    }
    if let Ok(records) = directory.bootstrap.records() {
        // A node that has joined after `--found-until` was formatted without users on purpose.
        let is_level = |record| matches!(record, &MetadataRecord::FeatureLevel(_));
        let zero_checkpoint = directory.bootstrap.zero_checkpoint.iter();
        let mut voters = zero_checkpoint.flat_map(|file| file.voters.iter().flatten());
        let has_joined = request.joins_after_deadline()
            && records.iter().all(is_level)
            && voters.next().is_none();
        if !has_joined {
            differences.extend(compare_seed(requested.seed, records, passwords));
        }
    }
    differences
}

fn compare_voters(asked: Option<&[Voter]>, found: &[Voter]) -> Option<Diagnostic> {
    let asked = asked?;
    let key = |voter: &Voter| (voter.node_id, voter.directory_id, voter.endpoint.address());
    let found_keys: BTreeSet<_> = found.iter().map(key).collect();
    let asked_keys: BTreeSet<_> = asked.iter().map(key).collect();
    if found_keys == asked_keys {
        let name = |voters: &[Voter]| voters.first().map(|voter| voter.endpoint.listener.clone());
        let found = name(found)?;
        let asked = name(asked)?;
        return (found != asked).then(|| other_listener_name(&found, &asked));
    }
    // The note shows only the first voters of a long list, so those that differ come first.
    let texts = |voters: &[Voter], others: &BTreeSet<_>| -> Vec<String> {
        let (shared, differing): (Vec<_>, Vec<_>) = voters
            .iter()
            .partition(|voter| others.contains(&key(voter)));
        differing
            .iter()
            .chain(&shared)
            .map(ToString::to_string)
            .collect()
    };
    Some(other_voters(
        &texts(found, &asked_keys),
        &texts(asked, &found_keys),
    ))
}

/// Compares the requested feature levels with the recorded ones. A level of 0 has no
/// record.
fn compare_feature_levels(
    request: &CheckedRequest,
    asked: &[Feature],
    records: &[MetadataRecord],
) -> Vec<Diagnostic> {
    // Confluent Server keeps its metadata version in a feature of its own, with other levels.
    if records.iter().any(other_product::sets_its_feature) {
        return Vec::new();
    }
    let stored_level = |feature: Feature| {
        let mut levels = records.iter().filter_map(|record| match record {
            MetadataRecord::FeatureLevel(stored) if stored.name == feature.name() => {
                Some(stored.level)
            }
            _ => None,
        });
        levels.next_back().unwrap_or(0)
    };
    asked
        .iter()
        .filter_map(|&feature| {
            let found = stored_level(feature);
            let asked = request.features().level(feature);
            (found != asked).then(|| other_feature_level(feature, found, asked))
        })
        .collect()
}
