//! `krabka-format doctor`: predicts whether a node will start and what it will lose, and suggests
//! remedies. The command changes nothing, and locks nothing.
//!
//! `node` reads the disks and `startup` has the checks. This module runs them (`walk`), groups the
//! findings (`collect`), and adds `repair` commands (`repairs`). `server_log` instead diagnoses a
//! node from its log output.

mod assumptions;
mod before_format;
mod cluster_facts;
mod collect;
mod configuration;
mod examination;
mod group;
mod preview;
mod readable_keys;
mod repair_flags;
mod repairs;
mod saved_copies;
mod server_log;
mod unlocked;
pub(crate) mod walk;
mod work_planner;

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::node::Configuration;
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::internal::diagnostics::{Depth, Diagnostic, NodeFacts, mounts};
use krabka_format_formatter::internal::features::KafkaVersion;
use krabka_format_formatter::internal::filesystem::NodeUser;
use krabka_format_formatter::internal::layout::{
    BROKER_FILES, CLEAN_SHUTDOWN, Layout, META_PROPERTIES_TMP, PARTITION_FILES,
};
use krabka_format_formatter::internal::log_directories::{
    AllowedParents, Nesting, PathSource, Survey, SurveyError, observe,
};

use crate::diagnostics::identity;
use crate::metadata_log::output::Silent;
use crate::metadata_log::{Output, order};
use crate::node::search::Search;
use crate::node::{HIGH_WATERMARK, NodeFiles, OpenNode, ReplayScope, SegmentReader};
use crate::remedy::Offers;
use crate::startup::directories::check_aliases;
use crate::startup::misplaced_records::Guarded;
use crate::startup::stored_quorum;
use crate::startup::{GivenConfig, Startup, krabka};
use collect::Collector;
use repair_flags::RepairFlags;
use repairs::StoppedNode;

pub use crate::node::{OpenLinked, node_user};
pub(crate) use before_format::{
    PlannedFormat, compare_disks, is_only_voter_of_misplaced_log, review_format,
};
pub use examination::{Assumed, Effect, Entry, Examination, Source, SourceLine, Verdict};
pub use server_log::{
    HEAD_BYTES, OpenLog, examine_log, examine_logs, is_server_log, matches_known_cause,
};
pub(crate) use unlocked::may_run_unlocked;

/// The size of the segments that are read whole by default, beyond those that a start reads. A slow disk
/// takes two seconds for it.
const READ_BUDGET_MIB: u64 = 256;

/// The input of `doctor`: a node's log directories, and what the user knows about the node. Unset
/// values are inferred from the disks.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct DoctorOptions {
    /// The log directories, the metadata log directory first.
    pub paths: Vec<String>,
    /// Whether the metadata log directory is among `log.dirs`.
    pub metadata_holds_partitions: Option<bool>,
    /// The broker that runs on the directories: Apache Kafka or krabka.
    pub broker: Option<Layout>,
    /// Whether `process.roles` has `broker`, and whether it has `controller`.
    pub roles: Option<(bool, bool)>,
    /// The node id in the configuration.
    pub node_id: Option<i32>,
    /// The id of the cluster.
    pub cluster_id: Option<String>,
    /// The voters of a static quorum.
    pub voters: Vec<i32>,
    /// True if every batch and every index is read.
    pub is_deep: bool,
    /// The codes of the findings that the user accepts. They do not count for the exit code, unless
    /// the node fails.
    pub ignored: Vec<Code>,
    /// The Apache Kafka version that will start on the directories.
    pub kafka: Option<KafkaVersion>,
    /// True if `kafka` is the installed version, which the user has not named.
    pub is_kafka_detected: bool,
    /// The program name in printed `repair` commands. The default is `krabka-format`.
    pub program: Option<String>,
    /// The result of checking the node's configuration, if it was read.
    pub configuration: Option<Configuration>,
    /// The problem to report if the node's Kafka version was named, but is unknown to this program.
    pub unknown_release: Option<Diagnostic>,
}

impl DoctorOptions {
    /// Drops an installed Kafka's version for a node that runs krabka.
    fn for_broker(&self, broker: Layout) -> Cow<'_, Self> {
        if !self.is_kafka_detected || broker == Layout::Kafka {
            return Cow::Borrowed(self);
        }
        Cow::Owned(Self {
            kafka: None,
            unknown_release: None,
            ..self.clone()
        })
    }

    /// Returns the entries that concern the configuration and the Kafka version, not the disks.
    fn entries(&self, start: Option<&Startup<'_>>) -> Vec<Entry> {
        let configuration = self.configuration.as_ref();
        let mut entries =
            configuration.map_or_else(Vec::new, |config| configuration::entries(config, start));
        if let Some(problem) = &self.unknown_release {
            let message = problem.text().into();
            entries.push(Entry::without_path(
                problem.code(),
                Effect::Unknown,
                message,
            ));
        }
        entries
    }
}

/// Returns whether the startup checks read a file with this name. [`examine`] also searches other
/// files for misplaced records.
pub fn reads_file(name: &str) -> bool {
    let is_checkpoint = BROKER_FILES.contains(&name) && name.ends_with("-checkpoint");
    let unswapped = name.trim_suffix(".swap");
    let is_index = [".index", ".timeindex", ".txnindex"]
        .iter()
        .any(|end| unswapped.ends_with(end));
    order::reads_file(name)
        || PARTITION_FILES.contains(&name)
        || is_checkpoint
        || is_index
        || [META_PROPERTIES_TMP, HIGH_WATERMARK].contains(&name)
}

/// Returns whether the startup checks enter a directory with this name, although it is not a
/// partition.
pub fn enters_other(name: &str) -> bool {
    name == CLEAN_SHUTDOWN
}

/// Reads the disks of a node, and predicts its next start. `output` receives only progress.
pub fn examine(
    options: &DoctorOptions,
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
    output: &mut dyn Output,
) -> Examination {
    examine_for_repair(options, filesystem, open_linked, output).examination
}

/// Like [`examine`], for disks that take no time to read.
pub fn examine_silently(
    options: &DoctorOptions,
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
) -> Examination {
    examine(options, filesystem, open_linked, &mut Silent::default())
}

/// The result of `doctor`, and the repairs that its commands stand for.
pub(crate) struct ExaminationWithRepairs {
    examination: Examination,
    pub(crate) offers: Offers,
}

/// Like [`examine`], but also returns the repairs.
pub(crate) fn examine_for_repair(
    options: &DoctorOptions,
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
    output: &mut dyn Output,
) -> ExaminationWithRepairs {
    let survey = match survey(options, filesystem) {
        Ok(survey) => survey,
        Err(error) => {
            return stop_early(options, &identity::survey_failure(&error));
        }
    };
    if let Some(finding) = identity::unfinished_restore(&survey) {
        return stop_early(options, &finding);
    }
    let mut directories = NodeFacts::observe(&survey, Depth::Copies).directories;
    // Kafka does not depend on the order of the other log directories, so no tie between two
    // equal disks may either.
    if let Some((_metadata, others)) = directories.split_first_mut() {
        others.sort_by(|left, right| left.path.cmp(&right.path));
    }
    let node_user = surveyed_node_user(&survey);
    let aliases = check_aliases(&survey);
    drop(survey);
    let files = NodeFiles {
        filesystem,
        open_linked,
        checks_access: true,
        node_user,
    };
    let open = OpenNode::open(files, &mut directories);
    if let (true, Some(Layout::Kafka), Some(first)) =
        (open.has_krabka_run(), options.broker, directories.first())
    {
        return stop_early(options, &krabka::refuse_kafkas_rules(&first.path));
    }
    let inferred = open.infer_broker(&directories);
    let broker = options.broker.unwrap_or(inferred);
    let options = &options.for_broker(broker);
    let mut facts = NodeFacts::for_broker(directories, Some(broker));
    if options.configuration.is_some() {
        facts.path_source = PathSource::Configuration;
    }
    open.read_ahead();
    let node = open.read(facts, ReplayScope::All, output);
    if let Some(finding) = node.other_product() {
        return stop_early(options, &finding);
    }
    let owner = node_user.map(|user| user.owner.user);
    let start = &Startup::infer(
        &node,
        GivenConfig {
            owner,
            ..assumptions::given(options)
        },
    );
    let reader = &mut SegmentReader::new(options.is_deep, output);
    reader.budget = READ_BUDGET_MIB << 20;
    let search = &Search::new(&open, files, options.is_deep);
    let findings = match node.facts.broker {
        Layout::Kafka => walk::check_kafka(start, &options.ignored, &open, reader, search),
        Layout::Krabka => walk::check_krabka(start, &open, reader),
    };
    let mut collector = collect_entries(options, start, aliases, findings, filesystem);
    let stopped_node = StoppedNode::new(options, start, RepairFlags::new(options, &node, inferred));
    let offered =
        stopped_node.map(|stopped_node| collector.add_repair_commands(&stopped_node, filesystem));
    collector.append(readable_keys::check(start, filesystem));
    let assumed = assumptions::describe(options, start);
    let not_read = assumptions::not_read(options, start, reader.partly_read_segments);
    ExaminationWithRepairs {
        examination: collector.finish(&options.ignored, Some(assumed), not_read),
        offers: repairs::offers(start, offered.unwrap_or_default()),
    }
}

/// Joins the findings about the disks with those about their paths and the configuration.
fn collect_entries(
    options: &DoctorOptions,
    start: &Startup<'_>,
    aliases: Vec<Diagnostic>,
    findings: Vec<Guarded>,
    filesystem: &dyn Filesystem,
) -> Collector {
    let mut collector = Collector::default();
    for volume in filesystem.unmounted_volumes(&options.paths) {
        collector.add(&Guarded::without_actions(mounts::check(&volume)));
    }
    if start.is_broker {
        for finding in aliases {
            collector.add(&Guarded::without_actions(finding));
        }
    }
    for finding in findings {
        collector.add(&finding);
    }
    if let Some(configuration) = &options.configuration
        && let Some(finding) = stored_quorum::check(&configuration.quorum, start)
    {
        collector.add(&Guarded::without_actions(finding));
    }
    collector.prepend(options.entries(Some(start)));
    // With a named version, the question is whether the running node can be upgraded.
    let is_upgrade_check = options.kafka.is_some() && !options.is_kafka_detected;
    if start.is_running && start.is_broker && start.has_partitions() && !is_upgrade_check {
        collector.doubt_running_node(&options.ignored);
    }
    collector
}

/// Surveys the log directories. Unless a known Kafka version is given, newer file versions are
/// accepted.
fn survey(options: &DoctorOptions, filesystem: &dyn Filesystem) -> Result<Survey, SurveyError> {
    let observe = |nesting| observe(filesystem, &options.paths, Layout::Kafka, nesting);
    let mut survey = observe(nesting(options)).or_else(|error| {
        // krabka starts with any log directory inside another.
        let survey = observe(Nesting::ANY)?;
        let directories = NodeFacts::observe(&survey, Depth::Names).directories;
        match (options.broker).unwrap_or_else(|| NodeFacts::infer_broker(&directories)) {
            Layout::Krabka => Ok(survey),
            Layout::Kafka => Err(error),
        }
    })?;
    if options.kafka.is_none() {
        survey.accept_newer_versions();
    }
    Ok(survey)
}

/// Guesses the node's user from those log directories that exist.
fn surveyed_node_user(survey: &Survey) -> Option<NodeUser> {
    let existing: Vec<_> = survey
        .directories
        .iter()
        .filter_map(|directory| directory.opened.as_ref())
        .filter(|(_, opened)| opened.missing.is_empty())
        .map(|(_, opened)| opened.directory.as_ref())
        .collect();
    node_user(&existing)
}

/// Returns the result for a finding that keeps the directories from being read.
fn stop_early(options: &DoctorOptions, finding: &Diagnostic) -> ExaminationWithRepairs {
    let mut collector = Collector::default();
    collector.add(&Guarded::without_actions(finding.clone()));
    let mut not_read = Vec::from(["the content of the log directories".into()]);
    collector.prepend(options.entries(None));
    if let Some(configuration) = &options.configuration {
        not_read.extend_from_slice(&configuration.not_checked);
    }
    ExaminationWithRepairs {
        examination: collector.finish(&options.ignored, None, not_read),
        offers: Offers::default(),
    }
}

/// Returns which log directories may contain another. A broker fails only if the outer directory is
/// one from which it loads partitions.
fn nesting(options: &DoctorOptions) -> Nesting {
    let given = assumptions::given(options);
    Nesting {
        outer: AllowedParents::for_kafka(
            given.roles.is_none_or(|roles| roles.is_broker),
            given.metadata_holds_partitions.unwrap_or(true),
        ),
        keeps_formatted: false,
    }
}
