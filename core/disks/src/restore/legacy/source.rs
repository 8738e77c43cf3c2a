//! Reads the source of a restore, applies the rules to it, and makes the restored log.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{
    Directory, ErrorKind, Fault, Filesystem, Opened, Operation, ReadFile, in_blocks, join,
};
use krabka_format_formatter::format::{Quorum as Requested, Request};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::layout::{Layout, METADATA_PARTITION};
use krabka_format_formatter::voters::VoterSet;
use sha2::{Digest as _, Sha256};

use super::{FileProgress, Restore, answers};
use crate::cluster::inputs::RestoreInputs;
use crate::cluster::restore_safety::{NodeStates, SourceMembers, check_node_states, check_source};
use crate::cluster::{Quorum, join_ids};
use crate::metadata_log::image::ClusterImage;
use crate::metadata_log::verdict::Verdict;
use crate::metadata_log::{Diagnosis, Output};
use crate::node::{Holdings, NodeFiles, ReplayedPrefix, Replica, Replicas};
use crate::restore::new_log::copied::{chosen_files, metadata_version};
use crate::restore::new_log::error::RestoreRefusal;
use crate::restore::new_log::segment::{self, Purpose, Segment};
use crate::wording::with_noun;

/// A log that is ready to be staged.
#[derive(Debug)]
pub(super) struct RestoredLog {
    /// The directory of the source's metadata log, until the survey takes it.
    pub(super) directory: Option<Box<dyn Directory>>,
    pub(super) copies: Vec<Copied>,
    /// The replay of the source, until the check of the result goes on from it.
    pub(super) beginning: Option<ReplayedPrefix>,
    pub(super) segment: Segment,
    pub(super) features: BTreeMap<String, i16>,
    /// The log directories that the node of this run has, by its answer or else by its registration,
    /// if it is a broker.
    pub(super) own_directories: Option<Vec<Uuid>>,
}

/// The beginning of a file of the source.
#[derive(Debug)]
pub(super) struct Copied {
    pub(super) name: String,
    pub(super) size: u64,
    pub(super) sha256: [u8; 32],
}

/// An output that passes on only the progress. The rules report what a replay finds.
pub(super) struct Watched<'a> {
    progress: &'a dyn Fn(FileProgress<'_>),
    text: String,
}

impl<'a> Watched<'a> {
    pub(super) fn new(progress: &'a dyn Fn(FileProgress<'_>)) -> Self {
        let text = String::new();
        Self { progress, text }
    }
}

impl Output for Watched<'_> {
    fn text(&mut self) -> &mut String {
        &mut self.text
    }

    fn end_line(&mut self) {
        self.text.clear();
    }

    fn verdict(&mut self, _: &Verdict) {}

    fn diagnosis(&mut self, _: &Diagnosis) {}

    fn progress(&mut self, path: &str, position: u64, size: u64) {
        (self.progress)(FileProgress {
            path,
            position,
            size,
        });
    }
}

/// Returns the access to a log. It follows no link inside a directory, as the sandbox does not.
pub(super) fn files(filesystem: &dyn Filesystem) -> NodeFiles<'_> {
    NodeFiles {
        filesystem,
        open_linked: &|_| Err(Fault::new(Operation::Open, ErrorKind::NotARegularFile)),
        checks_access: false,
        node_user: None,
    }
}

/// Makes the restored log, and gives the request the cluster id and the version of the source.
pub(super) fn read(
    request: &mut Request,
    restore: &Restore,
    filesystem: &dyn Filesystem,
    progress: &dyn Fn(FileProgress<'_>),
) -> Result<RestoredLog, RestoreRefusal> {
    let (path, output) = (&restore.source, &mut Watched::new(progress));
    check_request(request, path, filesystem)?;
    let replicas = Replicas::read_one(files(filesystem), path, output);
    let quorum = Quorum::new(&replicas);
    let source =
        (quorum.most_up_to_date()).ok_or_else(|| RestoreRefusal::NoSource(path.clone()))?;
    let cluster_id = source.cluster_id().unwrap_or_default();
    check_cluster(request, cluster_id)?;
    check_source(&quorum, source)?;
    let log = source.node.log.as_ref().ok_or(RestoreRefusal::Version)?;
    let image = log.image().ok_or(RestoreRefusal::Version)?;
    let version = metadata_version(image)?;
    let voters = new_voters(request, source)?;
    check_nodes(request, restore, &quorum, source, image)?;
    let mut holdings = answers::read(restore, source, filesystem)?;
    let known_epochs = restore.survivors.iter().map(|node| node.known_epoch);
    let without_reports = RestoreInputs {
        source,
        known_epoch: known_epochs.fold(source.known_epoch(), i32::max),
        survivors: &survivor_ids(restore, source),
        lost: &restore.lost,
        voters,
        earlier_restores: restore.earlier_restores,
        holdings: &BTreeMap::new(),
    };
    if holdings.is_empty() {
        holdings.extend(own_holdings(restore, &without_reports).map(|all| (source.node_id(), all)));
    }
    let answers = &holdings.iter().map(|(id, all)| (*id, all)).collect();
    let inputs = RestoreInputs {
        holdings: answers,
        ..without_reports
    };
    let fingerprint = inputs.fingerprint();
    if (restore.plan.as_ref()).is_some_and(|plan| *plan != fingerprint.plan_id(source)) {
        return Err(other_plan(restore, &inputs));
    }
    let segment = segment::write(&inputs, &fingerprint, image, version, Purpose::Format)?;
    let directory = open_log(filesystem, path)?;
    let copy = |(name, most)| copied(directory.as_ref(), &log.path, name, most, output);
    let copies = chosen_files(log)?.into_iter().map(copy);
    let copies = copies.collect::<Result<_, _>>()?;
    request
        .take_from_source(cluster_id, version)
        .or(Err(RestoreRefusal::Version))?;
    let own_id = &request.node_id().get();
    let own_directories = match holdings.get(own_id).filter(|all| all.is_complete) {
        Some(answered) => Some(answered.directories.clone()),
        None => (image.metadata.brokers.get(own_id)).map(|broker| broker.directories.clone()),
    };
    let features = image.metadata.features.clone();
    let log = replicas.all.into_iter().find_map(|source| source.node.log);
    Ok(RestoredLog {
        directory: Some(directory),
        copies,
        beginning: log.map(|log| log.records.into()),
        segment,
        features,
        own_directories,
    })
}

/// Returns the partitions beside the source, if the plan was made from just these. Whether they were
/// known to be all depends on how `quorum` was asked.
fn own_holdings(restore: &Restore, inputs: &RestoreInputs<'_>) -> Option<Holdings> {
    let mut holdings = restore.of_source.clone()?;
    for is_complete in [holdings.is_complete, false] {
        holdings.is_complete = is_complete;
        let answers = &[(inputs.source.node_id(), &holdings)].into();
        let id = RestoreInputs {
            holdings: answers,
            ..*inputs
        }
        .fingerprint()
        .plan_id(inputs.source);
        if restore.plan == Some(id) {
            return Some(holdings);
        }
    }
    None
}

fn other_plan(restore: &Restore, inputs: &RestoreInputs<'_>) -> RestoreRefusal {
    let mut answered = join_ids(inputs.holdings.keys().copied());
    if answered.is_empty() {
        if restore.reports.as_ref() == Some(&restore.source) {
            return RestoreRefusal::NoReports;
        }
        answered = "no broker".into();
    } else {
        answered = with_noun("broker", &answered);
    }
    RestoreRefusal::OtherPlan {
        node_id: inputs.source.node_id(),
        answered,
    }
}

/// Refuses a request that does not go with a restore, or with this source.
fn check_request(
    request: &Request,
    source: &str,
    filesystem: &dyn Filesystem,
) -> Result<(), RestoreRefusal> {
    let seed = request.seed();
    let is_seeded =
        !(seed.records.is_empty() && seed.credentials.is_empty() && seed.acls.is_empty());
    if request.layout() != Layout::Kafka || is_seeded {
        return Err(RestoreRefusal::Request);
    }
    let source = filesystem.open(source).ok();
    let source = source.filter(|opened| opened.missing.is_empty());
    let Some(source) = source.and_then(|opened| opened.directory.identity().ok()) else {
        return Ok(());
    };
    // A broker stops on a directory that is no partition.
    let is_inside = |opened: Opened| {
        opened.above.contains(&source)
            || !opened.missing.is_empty() && opened.directory.identity() == Ok(source)
    };
    let mut paths = request.log_directories().iter();
    let inner = paths.find(|path| filesystem.open(path).is_ok_and(is_inside));
    inner.map_or(Ok(()), |path| {
        Err(RestoreRefusal::InsideSource(path.clone()))
    })
}

fn check_cluster(request: &Request, found: &str) -> Result<(), RestoreRefusal> {
    match request.cluster_id() {
        Some(given) if given.text != found && given.kafka_text() != found => {
            Err(RestoreRefusal::OtherCluster {
                found: found.into(),
                given: given.text.clone(),
            })
        }
        _ => Ok(()),
    }
}

/// Returns the voters to record. A restore keeps the kind of the quorum.
fn new_voters<'a>(
    request: &'a Request,
    source: &Replica,
) -> Result<Option<&'a VoterSet>, RestoreRefusal> {
    match (request.quorum(), source.summary.is_dynamic) {
        (Requested::InitialControllers(voters), true) => Ok(Some(voters)),
        (Requested::Static, false) => Ok(None),
        (_, true) => Err(RestoreRefusal::VotersMissing),
        (_, false) => Err(RestoreRefusal::VotersOfStatic),
    }
}

fn check_nodes(
    request: &Request,
    restore: &Restore,
    quorum: &Quorum<'_>,
    source: &Replica,
    image: &ClusterImage,
) -> Result<(), RestoreRefusal> {
    let (lost, replaced) = (&restore.lost, &restore.replaced);
    let members = SourceMembers {
        voters: &quorum.voter_ids(),
        brokers: &image.metadata.brokers.keys().copied().collect(),
    };
    let fates = NodeStates {
        survivors: &restore.survivors,
        lost,
        replaced,
    };
    check_node_states(source.survivor(), members, fates)?;
    let mut untouched = survivor_ids(restore, source);
    untouched.retain(|id| !replaced.contains(id));
    let own = request.node_id().get();
    if untouched.contains(&own) {
        return Err(RestoreRefusal::OwnFate(own));
    }
    let Requested::InitialControllers(voters) = request.quorum() else {
        return Ok(());
    };
    for old in quorum.voter_records() {
        let (node_id, kept) = (old.voter_id, old.directory_id);
        let is_renamed = (voters.get(node_id)).is_some_and(|new| new.directory_id != kept);
        if untouched.contains(&node_id) && is_renamed {
            return Err(RestoreRefusal::SurvivorRenamed { node_id, kept });
        }
    }
    Ok(())
}

/// The source counts as a survivor, unless it is declared lost.
fn survivor_ids(restore: &Restore, source: &Replica) -> BTreeSet<i32> {
    let named = restore.survivors.iter().map(|survivor| survivor.node_id);
    let all = named.chain([source.node_id()]);
    all.filter(|id| !restore.lost.contains(id)).collect()
}

fn open_log(filesystem: &dyn Filesystem, path: &str) -> Result<Box<dyn Directory>, RestoreRefusal> {
    let opened = filesystem.open(path);
    let log = opened.and_then(|opened| opened.directory.open_directory(METADATA_PARTITION));
    Ok(log.map_err(|fault| fault.at(join(path, METADATA_PARTITION)))?)
}

fn copied(
    directory: &dyn Directory,
    log: &str,
    name: &str,
    most: u64,
    output: &mut dyn Output,
) -> Result<Copied, RestoreRefusal> {
    let path = &join(log, name);
    let read = |mut file: Box<dyn ReadFile>| {
        let size = file.size().min(most);
        let (mut digest, mut position) = (Sha256::new(), 0_u64);
        in_blocks(file.as_mut(), size, &mut |block| {
            digest.update(block);
            position = position.saturating_add(u64::try_from(block.len()).unwrap_or(u64::MAX));
            output.progress(path, position, size);
            Ok(())
        })?;
        Ok(Copied {
            name: name.into(),
            size,
            sha256: digest.finalize().into(),
        })
    };
    let copied = directory.open_file(name).and_then(read);
    Ok(copied.map_err(|fault| fault.at(path.clone()))?)
}
