//! The planned files of each directory, their bytes, and the
//! steps that write them.

use alloc::borrow::ToOwned as _;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use alloc::{format, vec};
use sha2::{Digest as _, Sha256};

use super::ids::{Chosen, Ids, requested_cluster_id};
use super::planned::{Plan, PlannedDirectory};
use crate::features::Feature;
use crate::filesystem::Readers;
use crate::format::error::FormatError;
use crate::format::planned_file::PlannedFile;
use crate::format::request::{Quorum, Request};
use crate::ids::ClusterId;
use crate::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, DirectoryKind, Layout,
    METADATA_PARTITION, ZERO_CHECKPOINT,
};
use crate::log_directories::{Leftovers, Place, Progress, State, Steps, Survey, Way};
use crate::meta_properties::{self, MetaProperties};
use crate::records::kafka::snapshot::Timestamps;
use crate::records::kafka::{self, EncodeError};
use crate::records::{
    ControlRecord, FeatureLevel, MetadataRecord, VoterEndpoint, VoterRecord, krabka,
};
use crate::voters::{Voter, VoterSet};

/// Adds the steps that stage a metadata log directory with this `meta.properties` and a log of the
/// caller's. Returns the files of the directory.
#[doc(hidden)]
pub type StageLog<'a> =
    &'a mut dyn FnMut(&mut Steps, Place, &[u8]) -> Result<Vec<PlannedFile>, FormatError>;

/// Creates the plan of a run that has passed all checks.
pub(super) fn lay_out(
    request: &Request,
    survey: &Survey,
    ids: &Ids,
    seed: Vec<MetadataRecord>,
    now_ms: i64,
    mut stage_log: Option<StageLog<'_>>,
) -> Result<Plan, FormatError> {
    let mut plan = Plan::new(request, survey, ids, seed);
    let mut steps = Steps::default();
    let mut directories = Vec::new();
    let mut ways = Vec::new();
    for chosen in &ids.directories {
        if let Some(directory) = survey.directories.get(chosen.index)
            && let Some((identity, opened)) = &directory.opened
        {
            directories.push((chosen, directory));
            ways.push(steps.way(chosen.index, *identity, opened));
        }
    }
    steps.create_missing(&mut ways);
    let mut staged = Vec::new();
    for ((chosen, directory), Way { place, .. }) in directories.into_iter().zip(ways) {
        let kind = request.kind(chosen.index);
        steps.announce(Progress::Formatting {
            kind,
            path: directory.path.clone(),
            metadata_version: request.features.metadata_version(),
        });
        let properties = MetaProperties::spelled(&plan.cluster_id_text, request.node_id, chosen.id);
        let marker = properties.write_spelled(now_ms.div_euclid(1000), &plan.cluster_id_text);
        let files = if let Some(stage_log) = stage_log.as_mut().filter(|_| chosen.index == 0) {
            plan.voters = request.voters(chosen.id);
            stage_log(&mut steps, place, &marker)?
        } else {
            // A log that a node has written to has its first records already.
            let has_log = directory.kept == Some(crate::log_directories::Kept::MetadataLog);
            if has_log {
                plan.seed.clear();
            }
            let written = if has_log { DirectoryKind::Data } else { kind };
            let mut contents = Contents::of(written, request, &properties, &plan.seed, now_ms)?;
            contents.marker = marker;
            if kind != DirectoryKind::Data {
                plan.voters.clone_from(&contents.voters);
                plan.seed_records = contents.seed_records;
            }
            let published = survey
                .unfinished_publication()
                .filter(|_| chosen.index == 0);
            contents.stage_over(&mut steps, place, &directory.state, published);
            contents.files()
        };
        plan.add(&directory.path, kind, chosen, files);
        staged.push((kind, place));
    }
    steps.clear_formatted(survey);
    steps.sync_touched();
    publish(&mut steps, staged);
    (plan.steps, plan.places) = steps.into_parts();
    Ok(plan)
}

/// Returns the spelling of the cluster id. If no id was requested, the spelling of the formatted
/// directories is kept in both layouts: nodes of Apache Kafka compare cluster ids as text.
fn cluster_id_text(id: ClusterId, request: &Request, survey: &Survey) -> String {
    requested_cluster_id(request, survey).unwrap_or_else(|| {
        let kept = survey.formatted().next();
        kept.map_or(id.to_string(), |(_, first)| first.cluster_id_text().into())
    })
}

/// Publishes the directories, the metadata log directory last, since no node starts without
/// it.
fn publish(steps: &mut Steps, mut staged: Vec<(DirectoryKind, Place)>) {
    staged.sort_by_key(|(kind, _)| *kind != DirectoryKind::Data);
    for (_, place) in staged {
        steps.publish(
            place,
            meta_properties::TEMPORARY_FILE_NAME,
            meta_properties::FILE_NAME,
        );
    }
}

impl Plan {
    /// Begins a plan that has no directories yet.
    fn new(request: &Request, survey: &Survey, ids: &Ids, seed: Vec<MetadataRecord>) -> Self {
        let (cluster_id, cluster_id_source) = ids.cluster_id;
        Self {
            cluster_id,
            cluster_id_text: cluster_id_text(cluster_id, request, survey),
            cluster_id_source,
            node_id: request.node_id,
            voters: None,
            seed_records: 0,
            seed,
            directories: Vec::new(),
            ignored: survey
                .unreadable()
                .map(|(directory, _)| directory.path.clone())
                .collect(),
            skipped: survey
                .formatted()
                .map(|(directory, _)| directory.path.clone())
                .collect(),
            steps: Vec::new(),
            places: Vec::new(),
        }
    }

    fn add(&mut self, path: &str, kind: DirectoryKind, chosen: &Chosen, files: Vec<PlannedFile>) {
        self.directories.push(PlannedDirectory {
            path: path.to_owned(),
            kind,
            directory_id: chosen.id,
            id_source: chosen.source,
            files,
        });
    }
}

/// The files of one log directory.
#[derive(Debug)]
struct Contents {
    /// The files that hold the first records, in the order in which they are written.
    bootstrap: Vec<BootstrapFile>,
    marker: Vec<u8>,
    /// The readers of all files except the marker.
    readers: Readers,
    voters: Option<VoterSet>,
    seed_records: usize,
}

#[derive(Debug)]
struct BootstrapFile {
    /// The name. The zero checkpoint belongs in the directory of the metadata log. All other files
    /// belong in the log directory itself.
    name: &'static str,
    bytes: Vec<u8>,
}

impl Contents {
    fn of(
        kind: DirectoryKind,
        request: &Request,
        properties: &MetaProperties,
        seed: &[MetadataRecord],
        now_ms: i64,
    ) -> Result<Self, FormatError> {
        let mut contents = Self {
            bootstrap: Vec::new(),
            marker: Vec::new(),
            readers: if request.seed.holds_credentials() {
                Readers::Owner
            } else {
                Readers::Everybody
            },
            voters: None,
            seed_records: 0,
        };
        if kind == DirectoryKind::Data {
            return Ok(contents);
        }
        contents.voters = properties
            .directory_id()
            .and_then(|directory_id| request.voters(directory_id));
        match request.layout {
            Layout::Krabka => contents.add_krabkas(request, properties, seed, now_ms)?,
            Layout::Kafka => contents.add_kafkas(request, seed, now_ms)?,
        }
        Ok(contents)
    }

    /// Adds the files of [`Layout::Krabka`].
    fn add_krabkas(
        &mut self,
        request: &Request,
        properties: &MetaProperties,
        seed: &[MetadataRecord],
        now_ms: i64,
    ) -> Result<(), FormatError> {
        if request.quorum != Quorum::Static {
            let records = with_feature_levels(request.features.kafka_order(), seed);
            let control = quorum_records(request, self.voters.as_ref());
            let bytes = snapshot(request, Timestamps::all(now_ms), &control, &records)?;
            self.add(ZERO_CHECKPOINT, bytes);
        }
        let records = with_feature_levels(request.features.krabka_order(), seed);
        self.seed_records = records.len();
        self.add(BOOTSTRAP_RECORDS, krabka::records_file(&records)?);
        let cluster_id = properties.cluster_id().to_string();
        let manifest = krabka::manifest(&cluster_id, &records)?;
        self.add(BOOTSTRAP_MANIFEST, manifest);
        Ok(())
    }

    /// Adds the files of [`Layout::Kafka`]. The zero checkpoint has no metadata records: Kafka
    /// before 4.4 would load them only on this node, and the other nodes would never get them.
    /// `bootstrap.checkpoint` has no voters, since Kafka ignores them there.
    fn add_kafkas(
        &mut self,
        request: &Request,
        seed: &[MetadataRecord],
        now_ms: i64,
    ) -> Result<(), FormatError> {
        if self.voters.is_some() {
            let control = quorum_records(request, self.voters.as_ref());
            let bytes = snapshot(request, Timestamps::all(now_ms), &control, &[])?;
            self.add(ZERO_CHECKPOINT, bytes);
        }
        let records = with_feature_levels(request.features.kafka_order(), seed);
        self.seed_records = records.len();
        let timestamps = Timestamps {
            last_contained_log_ms: 0,
            ..Timestamps::all(now_ms)
        };
        let bytes = snapshot(request, timestamps, &[], &records)?;
        self.add(BOOTSTRAP_CHECKPOINT, bytes);
        Ok(())
    }

    fn add(&mut self, name: &'static str, bytes: Vec<u8>) {
        self.bootstrap.push(BootstrapFile { name, bytes });
    }

    /// Returns the files, with `meta.properties` last.
    fn files(&self) -> Vec<PlannedFile> {
        let planned = |name: String, readers, bytes: &[u8]| {
            PlannedFile::new(name, bytes.len(), readers, &Sha256::digest(bytes))
        };
        let bootstrap = self.bootstrap.iter().map(|file| {
            let name = match file.name {
                ZERO_CHECKPOINT => format!("{METADATA_PARTITION}/{ZERO_CHECKPOINT}"),
                name => name.to_owned(),
            };
            planned(name, self.readers, &file.bytes)
        });
        let marker = planned(
            meta_properties::FILE_NAME.to_owned(),
            Readers::Everybody,
            &self.marker,
        );
        bootstrap.chain([marker]).collect()
    }

    /// Adds the steps for a directory in this state. `published` has its files if it is the metadata
    /// log directory of a run that was interrupted while it was publishing.
    fn stage_over(
        &self,
        steps: &mut Steps,
        place: Place,
        state: &State,
        published: Option<&Leftovers>,
    ) {
        match (state, published) {
            (_, Some(leftovers)) => self.stage_anew(steps, place, leftovers),
            (State::Interrupted(leftovers), _) => {
                steps.clear(place, leftovers);
                self.stage(steps, place);
            }
            _ => self.stage(steps, place),
        }
    }

    /// Adds the steps that write the files, with `meta.properties` under its temporary
    /// name.
    fn stage(&self, steps: &mut Steps, place: Place) {
        self.stage_bootstrap(steps, place);
        self.stage_marker(steps, place);
    }

    /// Replaces the files that an interrupted run left in the metadata log directory while it was
    /// publishing. These files show the next run that it has to finish the job, so some of them are
    /// on stable storage at any time. While the marker is replaced, the other files are there.
    /// While the other files are replaced, the marker is there.
    fn stage_anew(&self, steps: &mut Steps, place: Place, leftovers: &Leftovers) {
        if leftovers.has_marker() {
            steps.clear_bootstrap_files(place, leftovers);
            self.stage_bootstrap(steps, place);
            steps.sync(place);
            steps.clear_marker(place, leftovers);
            self.stage_marker(steps, place);
        } else {
            self.stage_marker(steps, place);
            steps.sync(place);
            steps.clear_bootstrap_files(place, leftovers);
            self.stage_bootstrap(steps, place);
        }
    }

    fn stage_bootstrap(&self, steps: &mut Steps, place: Place) {
        for BootstrapFile { name, bytes } in &self.bootstrap {
            let place = match *name {
                ZERO_CHECKPOINT => steps.create_metadata_log(place),
                _ => place,
            };
            steps.write_file_for(self.readers, place, name, bytes.clone());
        }
    }

    fn stage_marker(&self, steps: &mut Steps, place: Place) {
        let name = meta_properties::TEMPORARY_FILE_NAME;
        steps.write_file(place, name, self.marker.clone());
    }
}

/// Returns the control records of a dynamic quorum. If the voters are not known, their record is
/// empty: a krabka controller does not start from a snapshot that has only the first record.
fn quorum_records(request: &Request, voters: Option<&VoterSet>) -> [ControlRecord; 2] {
    let level = request.features.kraft_version();
    let voters = voters.into_iter().flatten().map(voter_record).collect();
    [
        ControlRecord::KRaftVersion { level },
        ControlRecord::KRaftVoters { voters },
    ]
}

/// Encodes a snapshot as Kafka's formatter does for the same features, voters and clock.
fn snapshot(
    request: &Request,
    timestamps: Timestamps,
    control: &[ControlRecord],
    records: &[MetadataRecord],
) -> Result<Vec<u8>, EncodeError> {
    let metadata_version = request.features.metadata_version().feature_level();
    kafka::zero_checkpoint(timestamps, control, records, metadata_version)
}

/// Returns the record of a voter, with one endpoint, for kraft.version 0 to 1 (Kafka's
/// `DynamicVoter.toVoterNode`).
#[doc(hidden)]
pub fn voter_record(voter: &Voter) -> VoterRecord {
    VoterRecord {
        voter_id: voter.node_id,
        directory_id: voter.directory_id,
        endpoints: vec![VoterEndpoint {
            name: voter.endpoint.listener.clone(),
            host: voter.endpoint.host.clone(),
            port: voter.endpoint.port,
        }],
        kraft_version_min: 0,
        kraft_version_max: 1,
    }
}

/// Returns the bootstrap records. The feature levels are first, since they decide how the other
/// records are read.
fn with_feature_levels(
    levels: impl Iterator<Item = (Feature, i16)>,
    seed: &[MetadataRecord],
) -> Vec<MetadataRecord> {
    levels
        .map(|(feature, level)| {
            MetadataRecord::FeatureLevel(FeatureLevel {
                name: feature.name().to_owned(),
                level,
            })
        })
        .chain(seed.iter().cloned())
        .collect()
}
