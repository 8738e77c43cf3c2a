//! Whether a node will start, what it will lose, and what helps: the answer of
//! `krabka-format doctor`. The command changes nothing, and locks nothing.

mod answer;
mod assume;
mod before_format;
mod collect;
mod configuration;
mod flags;
mod group;
mod preview;
mod repairs;
mod server_log;
mod shares;
mod unlocked;
pub(crate) mod walk;

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::{Depth, Finding, NodeFacts, Problem, identity};
use krabka_format_formatter::features::KafkaVersion;
use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::layout::{
    BROKER_FILES, CLEAN_SHUTDOWN, Layout, PARTITION_FILES, TEMPORARY_MARKER,
};
use krabka_format_formatter::log_directories::{
    Nesting, Outer, PathSource, Survey, SurveyError, observe_nested,
};

use crate::metadata_log::{Output, order};
use crate::node::search::Search;
use crate::node::{Files, OpenNode, Scope, SegmentReader};
use crate::remedy::Offers;
use crate::startup::misplaced_records::Guarded;
use crate::startup::{Given, Start};
use collect::Collector;
use flags::Needed;
use repairs::StoppedNode;

pub use crate::node::{OpenLinked, node_user};
pub use answer::{Assumed, Effect, Entry, Examination, Source, SourceLine, Verdict};
#[doc(hidden)]
pub use before_format::warnings_before_format;
#[doc(hidden)]
pub use configuration::Configuration;
#[doc(hidden)]
pub use server_log::{
    HEAD_BYTES, OpenLog, examine_log, examine_logs, is_server_log, shows_a_cause,
};
pub(crate) use unlocked::may_run_unlocked;

/// The log directories of a node, and what the user knows about it. The rest is inferred.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Question {
    /// The log directories, the metadata log directory first.
    pub paths: Vec<String>,
    /// Whether the metadata log directory is among `log.dirs`.
    pub metadata_holds_partitions: Option<bool>,
    /// The program that runs on the directories.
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
    /// The Apache Kafka that is to start on the directories.
    pub kafka: Option<KafkaVersion>,
    /// The program that the commands of `repair` name. By default, it is `krabka-format`.
    pub program: Option<String>,
    /// What the rules of `check` say, if the node's configuration was read.
    #[doc(hidden)]
    pub configuration: Option<Configuration>,
    /// The problem that the node's Kafka is named, but is none of the known releases.
    #[doc(hidden)]
    pub unknown_release: Option<Problem>,
}

impl Question {
    /// Returns the entries that concern the configuration and the Kafka version, not the disks.
    fn entries(&self, start: Option<&Start<'_>>) -> Vec<Entry> {
        let configuration = self.configuration.as_ref();
        let mut entries = configuration.map_or_else(Vec::new, |it| it.entries(start));
        if let Some(problem) = &self.unknown_release {
            let message = problem.text().into();
            entries.push(Entry::of_configuration(
                problem.code(),
                Effect::Unknown,
                message,
            ));
        }
        entries
    }
}

/// Returns whether the rules of a start read a file with this name. [`examine`] also searches others.
#[doc(hidden)]
pub fn reads_file(name: &str) -> bool {
    let is_checkpoint = BROKER_FILES.contains(&name) && name.ends_with("-checkpoint");
    let unswapped = name.strip_suffix(".swap").unwrap_or(name);
    let is_index = [".index", ".timeindex", ".txnindex"]
        .iter()
        .any(|end| unswapped.ends_with(end));
    order::reads_file(name)
        || PARTITION_FILES.contains(&name)
        || is_checkpoint
        || is_index
        || name == TEMPORARY_MARKER
}

/// Returns whether those rules enter a directory with this name, although it is no partition.
#[doc(hidden)]
pub fn enters_other(name: &str) -> bool {
    name == CLEAN_SHUTDOWN
}

/// Reads the disks of a node, and judges them. `output` only gets the progress.
pub fn examine(
    question: &Question,
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
    output: &mut dyn Output,
) -> Examination {
    examine_for_repair(question, filesystem, open_linked, output).answer
}

/// An answer, and the repairs behind its commands.
pub(crate) struct Examined {
    answer: Examination,
    pub(crate) offers: Offers,
}

/// Does what [`examine`] does, and keeps the repairs.
pub(crate) fn examine_for_repair(
    question: &Question,
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
    output: &mut dyn Output,
) -> Examined {
    let survey = match survey(question, filesystem) {
        Ok(survey) => survey,
        Err(error) => return ended(question, &identity::not_surveyed(&error, question.broker)),
    };
    if let Some(finding) = identity::unfinished_restore(&survey) {
        return ended(question, &finding);
    }
    let mut directories = NodeFacts::observe(&survey, Depth::Copies).directories;
    let opened = survey
        .directories
        .iter()
        .filter_map(|it| it.opened.as_ref());
    let existing = opened.filter(|(_, it)| it.missing.is_empty());
    let node_user = node_user(
        &existing
            .map(|(_, it)| it.directory.as_ref())
            .collect::<Vec<_>>(),
    );
    drop(survey);
    let files = Files {
        filesystem,
        open_linked,
        checks_access: true,
        node_user,
    };
    let open = OpenNode::open(files, &mut directories);
    let inferred = open.broker_despite_layout();
    let inferred = inferred.unwrap_or_else(|| NodeFacts::broker_of(&directories));
    let mut facts = NodeFacts::for_broker(directories, question.broker.or(Some(inferred)));
    if question.configuration.is_some() {
        facts.path_source = PathSource::Configuration;
    }
    let node = open.read(facts, Scope::All, output);
    let owner = node_user.map(|user| user.owner.user);
    let start = &Start::assume(
        &node,
        Given {
            owner,
            ..assume::given(question)
        },
    );
    let mut found = Collector::default();
    let reader = &mut SegmentReader::new(question.is_deep, output);
    let search = &Search::new(&open, files, question.is_deep);
    let findings = match node.facts.broker {
        Layout::Kafka => walk::kafka(start, &question.ignored, &open, reader, search),
        Layout::Krabka => walk::krabka(start, &open, reader),
    };
    for finding in findings {
        found.add(&finding);
    }
    if let Some(configuration) = &question.configuration
        && let Some(finding) = configuration.quorum.judge(start)
    {
        found.add(&Guarded::without_actions(finding));
    }
    found.put_entries_first(question.entries(Some(start)));
    let stopped_node = StoppedNode::of(question, start, Needed::of(question, &node, inferred));
    let offered = stopped_node.map(|stopped_node| found.prescribe(&stopped_node, filesystem));
    let assumed = assume::told(question, start);
    let not_read = assume::not_read(question, start);
    Examined {
        answer: found.finish(&question.ignored, Some(assumed), not_read),
        offers: repairs::offers(start, offered.unwrap_or_default()),
    }
}

/// Surveys the log directories. Unless a known Kafka is named, the node may run a newer one.
fn survey(question: &Question, filesystem: &dyn Filesystem) -> Result<Survey, SurveyError> {
    let mut survey = observe_nested(
        filesystem,
        &question.paths,
        Layout::Kafka,
        nesting(question),
    )?;
    if question.kafka.is_none() {
        survey.accept_newer_versions();
    }
    Ok(survey)
}

/// Returns the answer if a finding ends the examination before the directories are read.
fn ended(question: &Question, finding: &Finding) -> Examined {
    let mut found = Collector::default();
    found.add(&Guarded::without_actions(finding.clone()));
    let mut not_read = Vec::from(["the content of the log directories".into()]);
    found.put_entries_first(question.entries(None));
    if let Some(configuration) = &question.configuration {
        not_read.extend_from_slice(&configuration.not_checked);
    }
    Examined {
        answer: found.finish(&question.ignored, None, not_read),
        offers: Offers::default(),
    }
}

/// A broker stops on a log directory inside one that it loads, but on no other nested one.
fn nesting(question: &Question) -> Nesting {
    let given = assume::given(question);
    Nesting {
        outer: Outer::of_kafka(
            given.roles.is_none_or(|roles| roles.is_broker),
            given.metadata_holds_partitions.unwrap_or(true),
        ),
        keeps_formatted: false,
    }
}
