//! Encodes the files of each log directory, and plans the steps that write them.
//!
//! A directory is first *staged*: its files are written, with `meta.properties` under a temporary
//! name. It is then *published* by renaming that file. *Leftovers* are the files of an interrupted
//! run.

use alloc::borrow::ToOwned as _;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use alloc::{format, vec};

use sha2::{Digest as _, Sha256};

use super::ids::{Ids, requested_cluster_id};
use super::planned::{Plan, PlannedDirectory};
use super::private_log;
use crate::features::Feature;
use crate::filesystem::Readers;
use crate::format::error::FormatError;
use crate::format::planned_file::PlannedFile;
use crate::format::quorum::Quorum;
use crate::format::request::CheckedRequest;
use crate::ids::ClusterId;
use crate::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, DirectoryKind, Layout,
    METADATA_PARTITION, ZERO_CHECKPOINT,
};
use crate::log_directories::{
    KeptContent, Leftovers, Place, Progress, Route, State, Steps, Survey, SurveyedDirectory,
};
use crate::meta_properties::{self, MetaProperties};
use crate::records::kafka::snapshot::Timestamps;
use crate::records::kafka::{self, EncodeError};
use crate::records::{
    ControlRecord, FeatureLevel, MetadataRecord, VoterEndpoint, VoterRecord, krabka,
};
use crate::voters::{Voter, VoterSet};

/// Creates the plan of a run that has passed all checks.
pub(super) fn build_plan(
    request: &CheckedRequest,
    survey: &Survey,
    ids: &Ids,
    seed: Vec<MetadataRecord>,
    now_ms: i64,
) -> Result<Plan, FormatError> {
    let mut plan = Plan::new(request, survey, ids, seed);
    let mut steps = Steps::default();
    let mut directories = Vec::new();
    let mut routes = Vec::new();
    for assigned in &ids.directories {
        if let Some(directory) = survey.directories.get(assigned.index)
            && let Some((identity, opened)) = &directory.opened
        {
            directories.push((assigned, directory));
            routes.push(steps.route_to(assigned.index, *identity, opened));
        }
    }
    steps.create_missing(&mut routes);
    let mut staged = Vec::new();
    for ((assigned, directory), Route { place, .. }) in directories.into_iter().zip(routes) {
        let kind = request.kind(assigned.index);
        steps.announce(Progress::Formatting {
            kind,
            path: directory.path.clone(),
            metadata_version: request.features.metadata_version(),
        });
        let properties =
            MetaProperties::spelled(&plan.cluster_id_text, request.node_id, assigned.id);
        let meta_properties =
            properties.write_spelled(now_ms.div_euclid(1000), &plan.cluster_id_text);
        // An existing metadata log needs no bootstrap records, so write only `meta.properties`.
        let has_log = directory.kept == Some(KeptContent::MetadataLog);
        if has_log {
            plan.seed.clear();
        }
        let content_kind = if has_log { DirectoryKind::Data } else { kind };
        let mut contents = Contents::new(content_kind, request, &properties, &plan.seed, now_ms)?;
        contents.meta_properties = meta_properties;
        if content_kind != DirectoryKind::Data {
            let mut names = contents.bootstrap.iter().map(|file| file.name);
            let has_zero_checkpoint = names.any(|name| name == ZERO_CHECKPOINT);
            contents.metadata_log =
                private_log::readers(request.scram_use(survey), has_zero_checkpoint, survey);
            plan.voters.clone_from(&contents.voters);
            plan.seed_records = contents.seed_records;
        }
        let interrupted_publish = survey
            .unfinished_publication()
            .filter(|_| assigned.index == 0);
        contents.clean_and_stage(&mut steps, place, directory, interrupted_publish);
        plan.directories.push(PlannedDirectory {
            path: directory.path.clone(),
            kind,
            directory_id: assigned.id,
            id_source: assigned.source,
            metadata_log: contents.metadata_log,
            files: contents.files(),
            place,
        });
        staged.push((kind, place));
    }
    steps.remove_leftovers_from_formatted(survey);
    steps.remove_obsolete_logs(survey);
    steps.sync_dirty();
    publish(&mut steps, &staged);
    (plan.steps, plan.places) = steps.into_parts();
    Ok(plan)
}

/// Returns the spelling of the cluster id. If no id was requested, the spelling of the formatted
/// directories is kept in both layouts: nodes of Apache Kafka compare cluster ids as text.
fn cluster_id_text(id: ClusterId, request: &CheckedRequest, survey: &Survey) -> String {
    requested_cluster_id(request, survey).unwrap_or_else(|| {
        let kept = survey.formatted().next();
        kept.map_or(id.to_string(), |(_, first)| first.cluster_id_text().into())
    })
}

/// Publishes the directories, the metadata log directory last, since no node starts without
/// it.
fn publish(steps: &mut Steps, staged: &[(DirectoryKind, Place)]) {
    for is_data in [true, false] {
        let group = staged
            .iter()
            .filter(|(kind, _)| (*kind == DirectoryKind::Data) == is_data);
        let places: Vec<Place> = group.map(|(_, place)| *place).collect();
        steps.publish(
            &places,
            meta_properties::TEMPORARY_FILE_NAME,
            meta_properties::FILE_NAME,
        );
    }
}

impl Plan {
    /// Begins a plan that has no directories yet.
    fn new(
        request: &CheckedRequest,
        survey: &Survey,
        ids: &Ids,
        seed: Vec<MetadataRecord>,
    ) -> Self {
        Self {
            cluster_id: ids.cluster_id,
            cluster_id_text: cluster_id_text(ids.cluster_id, request, survey),
            cluster_id_source: ids.cluster_id_source,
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
}

/// The files of one log directory.
#[derive(Debug)]
struct Contents {
    /// The files that hold the bootstrap records, in the order in which they are written.
    bootstrap: Vec<BootstrapFile>,
    meta_properties: Vec<u8>,
    /// The readers of the bootstrap files. Everybody may read `meta.properties`.
    readers: Readers,
    /// The readers of `__cluster_metadata-0`, or `None` if the run does not create it.
    metadata_log: Option<Readers>,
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
    fn new(
        kind: DirectoryKind,
        request: &CheckedRequest,
        properties: &MetaProperties,
        seed: &[MetadataRecord],
        now_ms: i64,
    ) -> Result<Self, FormatError> {
        let mut contents = Self {
            bootstrap: Vec::new(),
            meta_properties: Vec::new(),
            readers: if request.seed.holds_credentials() {
                Readers::Owner
            } else {
                Readers::Everybody
            },
            metadata_log: None,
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
            Layout::Krabka => contents.add_krabka_files(request, properties, seed, now_ms)?,
            Layout::Kafka => contents.add_kafka_files(request, seed, now_ms)?,
        }
        Ok(contents)
    }

    /// Adds the files of [`Layout::Krabka`].
    fn add_krabka_files(
        &mut self,
        request: &CheckedRequest,
        properties: &MetaProperties,
        seed: &[MetadataRecord],
        now_ms: i64,
    ) -> Result<(), FormatError> {
        if request.quorum != Quorum::Static {
            let records = with_feature_levels(request.features.kafka_order(), seed);
            let control = quorum_records(request, self.voters.as_ref());
            let bytes = encode_snapshot(request, Timestamps::all(now_ms), &control, &records)?;
            self.add(ZERO_CHECKPOINT, bytes);
        }
        let records = with_feature_levels(request.features.krabka_order(), seed);
        self.seed_records = records.len();
        self.add(BOOTSTRAP_RECORDS, krabka::records_file(&records)?);
        let cluster_id = properties.cluster_id().to_string();
        let manifest = krabka::manifest(&cluster_id, &records)?;
        self.add(BOOTSTRAP_MANIFEST, manifest);
        if request.adds_kafka_checkpoint() {
            self.add_kafka_checkpoint(request, seed, now_ms)?;
        }
        Ok(())
    }

    /// Adds the files of [`Layout::Kafka`]. The zero checkpoint has no metadata records: Kafka
    /// before 4.4 would load them only on this node, and the other nodes would never get them.
    fn add_kafka_files(
        &mut self,
        request: &CheckedRequest,
        seed: &[MetadataRecord],
        now_ms: i64,
    ) -> Result<(), FormatError> {
        if self.voters.is_some() {
            let control = quorum_records(request, self.voters.as_ref());
            let bytes = encode_snapshot(request, Timestamps::all(now_ms), &control, &[])?;
            self.add(ZERO_CHECKPOINT, bytes);
        }
        self.add_kafka_checkpoint(request, seed, now_ms)
    }

    /// Adds `bootstrap.checkpoint`. It has no voters, since Kafka ignores them there.
    fn add_kafka_checkpoint(
        &mut self,
        request: &CheckedRequest,
        seed: &[MetadataRecord],
        now_ms: i64,
    ) -> Result<(), FormatError> {
        let records = with_feature_levels(request.features.kafka_order(), seed);
        self.seed_records = records.len();
        let timestamps = Timestamps {
            last_contained_log_ms: 0,
            ..Timestamps::all(now_ms)
        };
        let bytes = encode_snapshot(request, timestamps, &[], &records)?;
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
        let meta_properties = planned(
            meta_properties::FILE_NAME.to_owned(),
            Readers::Everybody,
            &self.meta_properties,
        );
        bootstrap.chain([meta_properties]).collect()
    }

    /// Adds the steps that remove any leftovers and stage the directory. `interrupted_publish` is
    /// set for the metadata log directory of a run that has already published other directories.
    fn clean_and_stage(
        &self,
        steps: &mut Steps,
        place: Place,
        directory: &SurveyedDirectory,
        interrupted_publish: Option<&Leftovers>,
    ) {
        let none = Leftovers::default();
        let leftovers = match &directory.state {
            State::Interrupted(leftovers) => leftovers,
            _ => &none,
        };
        let may_keep_log = !directory.has_unusable_leftover_log;
        let clean = |steps: &mut Steps| self.clean(steps, place, leftovers, may_keep_log);
        // Only the leftovers show the next run that it must finish a partly published node, so at
        // least one of them must be durable at all times. `meta.properties.tmp` and the bootstrap
        // files are then replaced in turn, with a sync between them.
        match interrupted_publish.map(Leftovers::has_temporary_file) {
            None => {
                let emptied_log = clean(steps);
                steps.remove_leftover_temporary_file(place, leftovers);
                self.stage_bootstrap(steps, place, emptied_log);
                self.stage_meta_properties(steps, place);
            }
            Some(true) => {
                let emptied_log = clean(steps);
                self.stage_bootstrap(steps, place, emptied_log);
                steps.sync(place);
                steps.remove_leftover_temporary_file(place, leftovers);
                self.stage_meta_properties(steps, place);
            }
            Some(false) => {
                self.stage_meta_properties(steps, place);
                steps.sync(place);
                let emptied_log = clean(steps);
                self.stage_bootstrap(steps, place, emptied_log);
            }
        }
    }

    /// Removes the leftovers other than `meta.properties.tmp`. Returns the place of the emptied
    /// `__cluster_metadata-0`, if that stays.
    ///
    /// The directory stays if the run needs it again. After a power cut, ext4 with `fast_commit` can
    /// lose a directory that was removed and then created anew.
    fn clean(
        &self,
        steps: &mut Steps,
        place: Place,
        leftovers: &Leftovers,
        may_keep_log: bool,
    ) -> Option<Place> {
        if may_keep_log && self.metadata_log.is_some() {
            return steps.remove_leftover_files(place, leftovers);
        }
        steps.remove_leftover_bootstrap_files(place, leftovers);
        None
    }

    fn stage_bootstrap(&self, steps: &mut Steps, place: Place, emptied_log: Option<Place>) {
        let log = self.metadata_log.map(|readers| {
            let log = emptied_log.unwrap_or_else(|| steps.create_metadata_log(place));
            if readers == Readers::Owner {
                steps.restrict_metadata_log(place, log);
            }
            log
        });
        for BootstrapFile { name, bytes } in &self.bootstrap {
            let place = log.filter(|_| *name == ZERO_CHECKPOINT).unwrap_or(place);
            steps.write_file_for(self.readers, place, name, bytes.clone());
        }
    }

    fn stage_meta_properties(&self, steps: &mut Steps, place: Place) {
        let name = meta_properties::TEMPORARY_FILE_NAME;
        steps.write_file(place, name, self.meta_properties.clone());
    }
}

/// Returns the control records of a dynamic quorum. Unknown voters get an empty `VotersRecord`,
/// because a krabka controller does not start from a snapshot without that record.
fn quorum_records(request: &CheckedRequest, voters: Option<&VoterSet>) -> [ControlRecord; 2] {
    let level = request.features.kraft_version();
    let voters = voters.into_iter().flatten().map(voter_record).collect();
    [
        ControlRecord::KRaftVersion { level },
        ControlRecord::KRaftVoters { voters },
    ]
}

/// Encodes a snapshot as Kafka's formatter does for the same features, voters and clock.
fn encode_snapshot(
    request: &CheckedRequest,
    timestamps: Timestamps,
    control: &[ControlRecord],
    records: &[MetadataRecord],
) -> Result<Vec<u8>, EncodeError> {
    let metadata_version = request.features.metadata_version().feature_level();
    kafka::zero_checkpoint(timestamps, control, records, metadata_version)
}

/// Returns the record of a voter, with one endpoint, for kraft.version 0 to 1 (Kafka's
/// `DynamicVoter.toVoterNode`).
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
