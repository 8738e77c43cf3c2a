//! Collects the notes and warnings about a plan, from the request and the state of the disks.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::differences::Passwords;
use super::name_list::NameList;
use super::seed::SeedEffect;
use super::{
    Outcomes, arguments, cluster_id, deadline, differences, directories, missing_disks, mounts,
};
use crate::Code;
use crate::diagnostics::partitions::{self, TopicSource};
use crate::diagnostics::{
    Depth, Diagnostic, DoctorEffect, MetadataLogState, NodeFacts, bootstrap, declare_rules,
    placement,
};
use crate::filesystem::{Filesystem, Readers, join};
use crate::format::deferred::NeededFor;
use crate::format::disk_proof::{NoDiskMissing, Unproven};
use crate::format::error::FormatError;
use crate::format::options::RunOptions;
use crate::format::plan::Plan;
use crate::format::quorum::Quorum;
use crate::format::request::CheckedRequest;
use crate::log_directories::{
    EnclosingLogDirectory, KeptContent, MisplacedLog, Survey, SurveyedDirectory,
};
use crate::seed::ScramFileError;
use crate::shown::{Shown, noun};

declare_rules! {
    /// A data directory holds a metadata log, which stops the node.
    fn metadata_log_elsewhere(log: &MisplacedLog) {
        code: MetadataLogElsewhere,
        format: Warn,
        message: "{log}",
    }

    /// Two paths lead to the same directory, which stops a broker.
    fn log_directory_spelled_twice(first: &str, second: &str) {
        code: LogDirectorySpelledTwice,
        format: Warn,
        message: "{} and {} are the same log directory. A broker does not start with both \
                  spellings: use only one in log.dirs and metadata.log.dir.",
        arguments: [Shown(first), Shown(second)],
        meaning: "A log directory is given in two spellings, such as `/data` and `/data/`. A Kafka \
                  broker does not start with both.",
        advice: "Use one spelling in the broker's `log.dirs` and `metadata.log.dir`.",
    }

    /// All readable directories are formatted already, but others cannot be read.
    fn not_looked_at(paths: &[String]) {
        code: NotLookedAt,
        format: Note,
        message: "{} cannot be read, so it is not known whether {} formatted.",
        arguments: [NameList(paths), noun(paths.len(), "it is", "they are")],
    }

    /// The path is inside a log directory of the same node that is not part of this run. Inside
    /// another node's, this is a warning.
    fn inside_log_directory(outer: &EnclosingLogDirectory) {
        code: InsideLogDirectory,
        format: Refuse,
        message: "a directory to be formatted is inside {1}, {0}. A Kafka broker on {1} does not \
                  start if a subdirectory is not a partition. A node on the new directory starts \
                  empty: to keep the existing data, use {1} itself.",
        arguments: [
            outer.node_id
                .map_or("a node's log directory".into(), |id| format!("a log directory of node {id}")),
            Shown(&outer.path),
        ],
        meaning: "The log directory lies inside another log directory. A Kafka broker does not \
                  start on the outer directory if a subdirectory of it is not a partition.",
        advice: "For the same node, use the outer directory. For a new node, use a directory \
                 outside it.",
    }

    /// The run writes credentials, and the platform cannot set the mode of a file.
    fn modes_not_set() {
        code: ModesNotSet,
        format: Note,
        message: "file modes cannot be set here, so other users may be able to read the \
                  credentials in the metadata log directory. Start the runtime with umask 077. A \
                  pod cannot set a umask: mount the volume only in containers that may read \
                  credentials, or format with the native image.",
        meaning: "The run writes credentials, and WASI cannot set the mode of a file. The umask of \
                  the runtime decides who can read them.",
        advice: "Start the runtime with umask 077, or use `--sandbox`. For pods, see [the `.wasm` \
                 in a pod](../guide/kubernetes.md#use-the-wasm-as-the-init-container).",
    }

    /// Every user can read SCRAM keys that are on the disk already. This must stop no restart.
    fn keys_readable(path: &str) {
        code: CredentialsExposed,
        format: Note,
        message: "every user can read the SCRAM keys in {}. If the node's user owns it, run chmod \
                  o-rwx on it.",
        arguments: [Shown(path)],
        meaning: "Everybody may read the credentials, since everybody may write the metadata log \
                  directory, the file system has fixed modes, or Kafka has written them for all to \
                  read.",
        advice: "Give the directory to the node's user, with mode 700, or run `chmod o-rwx` on the \
                 entry that the note names. On SMB, use the mount options `uid=` and `dir_mode=`.",
    }

    /// A directory was not synced. Either the platform cannot sync directories, or this user
    /// may not open the directory.
    pub(crate) fn directories_not_synced() {
        code: DirectoriesNotSynced,
        format: Note,
        message: "directories cannot be synced here. The files are synced, but a power failure can \
                  undo recent renames.",
        meaning: "The platform cannot sync directories, or this user may not open a directory. A \
                  power failure can undo the last changes.",
        advice: "Use the native binary, or run the command again after a power failure.",
    }

    /// A rerun has an invalid value, but does not need it.
    fn invalid_value(error: Shown<'_>, reason: &str) {
        code: RefusalWaived,
        format: Note,
        message: "{error}. Continuing, since {reason} already formatted. An empty one would be \
                  refused.",
        meaning: "A check has failed, but the command \
                  [continues](kafka-compatibility.md#restarts-with---ignore-formatted), since \
                  Kafka's tool may accept this, or a rerun does not need it.",
        advice: "Fix the problem in the note before you format a new node.",
    }

    /// A node that joins after `--found-until` has an invalid credential or ACL, but does not need it.
    fn invalid_user(error: Shown<'_>) {
        code: RefusalWaived,
        format: Note,
        message: "{error}. Continuing, since --found-until has passed: the node gets its users \
                  from the cluster.",
    }

    /// A WASI runtime has preopened only `.` for an absolute log directory.
    fn relative_preopen(path: Shown<'_>) {
        code: RelativePreopen,
        format: Refuse,
        message: "the runtime has preopened only '.' for {path}, so the files go to .{path}. \
                  Preopen the absolute directory instead, or use a relative log directory.",
        meaning: "The WASI runtime has preopened only `.`, so an absolute log directory is written \
                  below that directory.",
        advice: "Preopen the absolute directory, as with `--dir /data`.",
    }

    /// A node that only joins is formatted for an older Kafka than it runs.
    fn joiner_of_newer_kafka(version: &str) {
        code: NewerFormat,
        format: Note,
        message: "the node's Kafka is newer than this program knows, so it is formatted with \
                  metadata.version {version}. That is safe: a node that joins takes the feature \
                  levels from its cluster.",
    }
}

/// Returns all notes of a run on its plan, in the order in which they are printed.
pub(crate) fn review_plan(
    request: &CheckedRequest,
    options: &RunOptions,
    survey: &Survey,
    plan: &Plan,
    proof: Result<&NoDiskMissing, &Unproven>,
    filesystem: &dyn Filesystem,
) -> Vec<Diagnostic> {
    let node = NodeFacts::observe(survey, Depth::Seed);
    // Once a node has run, its passwords are in the metadata log, where they may have changed.
    let metadata = node.directories.first();
    let has_run =
        metadata.is_some_and(|directory| directory.bootstrap.log == Ok(MetadataLogState::Written));
    let passwords = if has_run && !options.dry_run {
        Passwords::Skip
    } else {
        Passwords::Compare
    };
    let mut notes = mounts::check(survey, filesystem);
    notes.extend(check_writes(request, options, survey, plan));
    notes.extend(deadline::check_guard(request, options, survey, plan));
    let planned_log = planned_log(request, survey, plan);
    let orphans = if plan.directories.is_empty() {
        partitions::check(&node, planned_log)
    } else {
        partitions::check_before_format(&node, planned_log)
    };
    let of_disks = missing_disks::check(request, survey, &node, proof, orphans);
    let mut of_node = check_resulting_node(request, survey, plan, &node, passwords);
    // A refusal of a misplaced log has said more than the warning about it.
    let is_misplaced_log = |note: &Diagnostic| {
        matches!(
            note.code(),
            Code::MetadataLogElsewhere | Code::SoleVoterLogElsewhere
        )
    };
    if of_disks.iter().any(is_misplaced_log) {
        of_node.retain(|note| !is_misplaced_log(note));
    }
    notes.extend(of_node.into_iter().chain(of_disks));
    notes.extend(check_file_modes(plan, filesystem));
    add_readable_keys(&mut notes, survey, &node);
    let paths = plan.directories.iter().map(|planned| planned.path.as_str());
    let relocated = paths.filter(|path| filesystem.is_below_relative_preopen(path));
    notes.extend(relocated.map(|path| relative_preopen(Shown(path))));
    notes
}

/// Reads no segment, so that a restart stays fast. Only `doctor` sees the keys of later users.
fn add_readable_keys(notes: &mut Vec<Diagnostic>, survey: &Survey, node: &NodeFacts) {
    let handle = survey
        .directories
        .first()
        .and_then(SurveyedDirectory::handle);
    let Some((handle, facts)) = handle.zip(node.directories.first()) else {
        return;
    };
    for &(name, has_keys) in &facts.bootstrap.key_holders() {
        if has_keys && handle.is_world_readable(name) {
            notes.push(keys_readable(&join(&facts.path, name)));
        }
    }
}

/// Checks only what the plan writes, so a restart costs nothing.
fn check_writes(
    request: &CheckedRequest,
    options: &RunOptions,
    survey: &Survey,
    plan: &Plan,
) -> Vec<Diagnostic> {
    let mut notes = Vec::new();
    if plan.directories.is_empty() {
        return notes;
    }
    let has_formatted_directory = survey.formatted().next().is_some();
    // An added directory must get the stored cluster id, even if that id looks malformed.
    if !has_formatted_directory {
        notes.extend(arguments::check_cluster_id(request));
    }
    if plan.formats_metadata() {
        let effect = SeedEffect::of(request, survey.directories.first());
        notes.extend(arguments::check_bootstrap_values(request, options, effect));
    }
    for directory in &plan.directories {
        notes.extend(arguments::check_path(&directory.path));
    }
    notes.extend(directories::check(request, options, survey));
    notes.extend(Outcomes::predict(survey, plan).warnings());
    notes
}

/// Checks the node as the run leaves it.
fn check_resulting_node(
    request: &CheckedRequest,
    survey: &Survey,
    plan: &Plan,
    node: &NodeFacts,
    passwords: Passwords,
) -> Vec<Diagnostic> {
    let mut notes = check_values(request, survey, plan);
    notes.extend(check_directories(request, survey, plan, node));
    notes.extend(differences::compare_with_disk(request, node, passwords));
    add_findings(&mut notes, node);
    notes
}

fn check_values(request: &CheckedRequest, survey: &Survey, plan: &Plan) -> Vec<Diagnostic> {
    let mut notes = Vec::new();
    for value in &request.deferred.values {
        let error = error_text(&value.error);
        let error = Shown(error.trim_end_matches('.'));
        notes.push(match value.needed_for {
            NeededFor::NewCluster if request.joins_after_deadline() => invalid_user(error),
            NeededFor::NewCluster | NeededFor::Bootstrap => {
                invalid_value(error, "the metadata log directory is")
            }
            NeededFor::AnyDirectory => invalid_value(error, "every log directory is"),
        });
    }
    if request.has_defaults_of_older_kafka() && plan.formats_metadata() {
        let version = request.features.metadata_version();
        notes.push(joiner_of_newer_kafka(version.name()));
    }
    if plan.formats_metadata() {
        notes.extend(deadline::check_joining_node(request, survey));
    }
    notes.extend(cluster_id::check_stored_spelling(survey, plan));
    notes.extend(cluster_id::check_generated(request, plan));
    if survey.formatted().next().is_none() {
        notes.extend(cluster_id::note_on_sample_id(request));
    }
    notes
}

/// Words a deferred error, and adds its flag if Kafka's message lacks it.
///
/// The path and the I/O error of a credentials file are omitted: the sandboxed run sees neither,
/// and its output must be identical (INV-7).
fn error_text(error: &FormatError) -> String {
    match error {
        FormatError::ScramFile(_)
        | FormatError::ScramFileContent {
            cause: ScramFileError::Empty,
            ..
        } => "--add-scram-file is missing, unreadable or empty".into(),
        FormatError::ScramFileContent { cause, .. } => format!("--add-scram-file: {cause}"),
        FormatError::Scram { number, cause } => format!("--add-scram number {number}: {cause}"),
        FormatError::Voters(cause) => format!("--initial-controllers: {cause}"),
        other => other.to_string(),
    }
}

fn check_directories(
    request: &CheckedRequest,
    survey: &Survey,
    plan: &Plan,
    node: &NodeFacts,
) -> Vec<Diagnostic> {
    let mut notes = Vec::new();
    notes.extend(
        placement::misplaced_log(node)
            .as_ref()
            .map(metadata_log_elsewhere),
    );
    notes.extend(check_duplicate_paths(survey));
    notes.extend(check_enclosing_directories(request, survey));
    notes.extend(check_unreadable(plan));
    notes.extend(placement::check_symlinks(survey));
    notes.extend(placement::check_kept_content(survey));
    notes
}

/// Adds the findings of the rules that a format shares with `info` and `doctor`.
fn add_findings(notes: &mut Vec<Diagnostic>, node: &NodeFacts) {
    // An earlier note on the placement takes precedence, since it also considers the request.
    let placement = placement::check(node).filter(|finding| {
        finding.doctor_effect() != DoctorEffect::Note
            && notes.iter().all(|note| note.code() != finding.code())
    });
    let files = node.directories.iter().take(1).flat_map(bootstrap::check);
    let findings = files
        .filter(|finding| finding.code() != Code::TooLarge)
        .chain(placement);
    notes.extend(findings);
}

/// Returns a note if the plan has a file or a directory for credentials, but the platform cannot set file modes.
fn check_file_modes(plan: &Plan, filesystem: &dyn Filesystem) -> Option<Diagnostic> {
    let mut files = plan.directories.iter().flat_map(|planned| &planned.files);
    let mut logs = plan.directories.iter().map(|planned| planned.metadata_log);
    let has_credentials = files.any(|file| file.readers == Readers::Owner)
        || logs.any(|readers| readers == Some(Readers::Owner));
    (has_credentials && !filesystem.sets_modes()).then(modes_not_set)
}

/// Returns where the new metadata log gets its topics, if the plan formats the metadata log
/// directory.
fn planned_log(request: &CheckedRequest, survey: &Survey, plan: &Plan) -> Option<TopicSource> {
    let mut directories = survey.directories.iter();
    let keeps_log = directories.any(|directory| directory.kept == Some(KeptContent::MetadataLog));
    let log = match request.quorum() {
        _ if keeps_log => TopicSource::Supplied,
        // Kafka 3.9 accepts this flag beside static voters.
        Quorum::NoInitialControllers if !request.is_sole_voter() => TopicSource::Supplied,
        Quorum::Static | Quorum::NoInitialControllers => TopicSource::MayFetch,
        _ if cluster_id::has_other_nodes(request) => TopicSource::MayFetch,
        Quorum::Standalone(_) | Quorum::InitialControllers(_) => TopicSource::EmptyCluster,
    };
    plan.formats_metadata()
        .then(|| log.given_bootstrap_records(&plan.seed))
}

/// Returns a note for each log directory that contains a directory that the run formats.
fn check_enclosing_directories(request: &CheckedRequest, survey: &Survey) -> Vec<Diagnostic> {
    let note = |outer: EnclosingLogDirectory| {
        let ids = outer.node_id.zip(outer.cluster_id.as_deref());
        let is_own = ids.is_some_and(|(node_id, cluster_id)| request.has_ids(node_id, cluster_id));
        inside_log_directory(&outer).refusing_only_if(is_own)
    };
    survey.enclosing().into_iter().map(note).collect()
}

/// Returns a note for each log directory that was given in two spellings. krabka's broker treats
/// them as one directory, but Kafka's broker does not.
fn check_duplicate_paths(survey: &Survey) -> impl Iterator<Item = Diagnostic> {
    survey.directories.iter().filter_map(|directory| {
        Some(log_directory_spelled_twice(
            &directory.path,
            directory.second_spelling.as_ref()?,
        ))
    })
}

/// Returns a note if the run has nothing to format, but some directories cannot be read. Without
/// this note, the last line of the run would only say, as in Kafka, that all log directories are
/// formatted.
fn check_unreadable(plan: &Plan) -> Option<Diagnostic> {
    (plan.directories.is_empty() && !plan.ignored.is_empty()).then(|| not_looked_at(&plan.ignored))
}
