//! Detects paths that a user has mistaken for log directories, such as a partition or a
//! `server.properties`.
//!
//! A verdict on such a path would be alarming and useless, so the usage error suggests the
//! corrected command instead.

use clap::ArgMatches;
use krabka_format_check::discovery::FileKind;
use krabka_format_command::names;
use krabka_format_command::system::System;
use krabka_format_command::usage::Usage;
use krabka_format_command::usage::tips::shell_quoted;
use krabka_format_disks::doctor::is_server_log;
use krabka_format_formatter::filesystem::{Directory, EntryKind};
use krabka_format_formatter::internal::filesystem::{MAX_INPUT_BYTES, join};
use krabka_format_formatter::internal::layout::METADATA_PARTITION;
use krabka_format_formatter::internal::meta_properties::{KafkaMetaProperties, MOST_BYTES};
use krabka_format_formatter::internal::partition_name::PartitionName;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::meta_properties::FILE_NAME;

use crate::commands::server_log::{has_log_content, is_log_operand};
use crate::operands::{CommandLine, open_existing_directory};

/// The maximum number of entries that are searched for nested log directories.
const MAX_ENTRIES: usize = 100;

/// The application log in Kafka's default logging configuration.
const SERVER_LOG: &str = "server.log";

/// A path that is not a log directory.
struct Mistake {
    /// The end of the sentence "PATH is …".
    description: &'static str,
    /// The arguments to pass instead of the path.
    replacement: Vec<String>,
}

/// Fails if the value of `-c` is Kafka's server log.
pub(super) fn check_config(matches: &ArgMatches, system: &dyn System) -> Result<(), Usage> {
    let config = matches.try_get_one::<String>("config").ok().flatten();
    let Some(path) = config.filter(|path| has_log_content(path, system)) else {
        return Ok(());
    };
    let corrected = shell_quoted([&path.into()].into_iter());
    let problem = format!("{} is a log, not a configuration", Shown(path));
    Err(Usage::new(format!(
        "{problem}\n\n  tip: krabka-format doctor {corrected}"
    )))
}

/// Fails if an operand is clearly not what `command` needs.
pub(super) fn check_operands(
    command: &str,
    line: &CommandLine,
    system: &dyn System,
) -> Result<(), Usage> {
    // The `repair` commands that `doctor` prints must run. They list every path as an operand, even
    // one that `doctor` accepted only because a flag named it.
    if command == names::REPAIR {
        return Ok(());
    }
    let paths = line.operands();
    if command == names::DOCTOR
        && let Some(log) = paths.iter().find(|path| is_log_operand(path, system))
    {
        return reject_directories_beside(log, &paths, system);
    }
    require_log_directories(command, line, system)
}

/// `doctor` reads either server logs or log directories in one run.
fn reject_directories_beside(
    log: &str,
    paths: &[String],
    system: &dyn System,
) -> Result<(), Usage> {
    let is_directory = |path: &&String| open_existing_directory(path, system).is_some();
    let Some(directory) = paths.iter().find(is_directory) else {
        return Ok(());
    };
    let log = Shown(log);
    let directory = Shown(directory);
    Err(Usage::new(format!(
        "{log} is a log, and {directory} a directory. Run doctor on each separately"
    )))
}

/// Reports the first mistaken path, with a command line that corrects all of them.
fn require_log_directories(
    command: &str,
    line: &CommandLine,
    system: &dyn System,
) -> Result<(), Usage> {
    // If one path is formatted, the others are meant as log directories too, and `doctor` itself
    // reports what is nested in them.
    let is_formatted = |path: &String| {
        open_existing_directory(path, system).is_some_and(|it| has_entry(it.as_ref(), FILE_NAME))
    };
    let searches_subdirectories = command == names::QUORUM
        || command == names::DOCTOR && !line.operands().iter().any(is_formatted);
    let mut line = line.clone();
    let mut first_problem = None;
    line.replace_operands(|path| {
        let mistake = detect(command, path, searches_subdirectories, system)?;
        first_problem.get_or_insert(format!("{} is {}", Shown(path), mistake.description));
        Some(mistake.replacement)
    });
    let Some(problem) = first_problem else {
        return Ok(());
    };
    line.dedup_operands();
    let mut words = line.arguments();
    // After `--`, the suggested flag would be another path.
    if words.iter().any(|word| word == "-c") {
        words.retain(|word| word != "--");
    }
    let corrected = shell_quoted(words.iter().skip(1));
    Err(Usage::new(format!(
        "{problem}\n\n  tip: krabka-format {corrected}"
    )))
}

fn has_entry(directory: &dyn Directory, name: &str) -> bool {
    matches!(directory.lookup(name), Ok(Some(_)))
}

fn detect(
    command: &str,
    path: &str,
    searches_subdirectories: bool,
    system: &dyn System,
) -> Option<Mistake> {
    let (parent, name) = match path.trim_end_matches('/').rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some((parent, name)) => (parent, name),
        None => (".", path.trim_end_matches('/')),
    };
    let use_parent = |description| {
        let replacement = vec![parent.into()];
        Some(Mistake {
            description,
            replacement,
        })
    };
    let Some(directory) = open_existing_directory(path, system) else {
        // Skip anything but a regular file: reading a pipe could block.
        system.open_input_file(path).ok()?;
        if name == FILE_NAME {
            return use_parent("a file inside a log directory");
        }
        return detect_configuration(command, path, system);
    };
    let directory = directory.as_ref();
    if has_entry(directory, FILE_NAME)
        || has_entry(directory, METADATA_PARTITION)
        || has_entry(directory, ".lock")
    {
        return None;
    }
    let is_partition = PartitionName::parse(name).is_some()
        && (has_entry(directory, "partition.metadata")
            || has_entry(directory, "leader-epoch-checkpoint"));
    if name == METADATA_PARTITION {
        use_parent("the metadata log, not the log directory that contains it")
    } else if is_partition {
        use_parent("a partition, not the log directory that contains it")
    } else if searches_subdirectories {
        let is_doctor = command == names::DOCTOR;
        detect_nested_log_directories(path, directory, is_doctor, system).or_else(|| {
            (is_doctor && has_entry(directory, SERVER_LOG)).then(|| Mistake {
                description: "the directory of Kafka's application logs, not one of log.dirs",
                replacement: vec![join(path, SERVER_LOG)],
            })
        })
    } else {
        // Scripts run `info` to learn whether they may format a directory, so they need its
        // verdict.
        None
    }
}

fn detect_configuration(command: &str, path: &str, system: &dyn System) -> Option<Mistake> {
    // `quorum` accepts files as operands: its own JSON reports.
    if command == names::QUORUM {
        return None;
    }
    let bytes = zeroize::Zeroizing::new(system.read_input_file(path, MAX_INPUT_BYTES).ok()?);
    let folder = if path.starts_with('-') { "./" } else { "" };
    (FileKind::detect(path, &bytes, &is_server_log) == Some(FileKind::Properties)).then(|| {
        Mistake {
            description: "a configuration, not a log directory",
            replacement: vec!["-c".into(), format!("{folder}{path}")],
        }
    })
}

/// A log directory below the given path. The order of the fields is the sort order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct NestedLogDirectory {
    node_id: Option<i32>,
    /// The metadata log directory of a node has to come first.
    lacks_metadata_log: bool,
    path: String,
}

fn detect_nested_log_directories(
    path: &str,
    directory: &dyn Directory,
    is_for_one_node: bool,
    system: &dyn System,
) -> Option<Mistake> {
    let entries = directory.list(MAX_ENTRIES).ok()?.into_iter();
    let folders = entries.filter(|entry| entry.kind == EntryKind::Directory);
    let nested = folders.filter_map(|entry| {
        let nested = directory.open_directory(&entry.name).ok()?;
        let properties =
            KafkaMetaProperties::parse(&nested.read(FILE_NAME, MOST_BYTES).ok()?).ok()?;
        let path = join(path, &entry.name);
        Some(NestedLogDirectory {
            node_id: properties.node_id(),
            lacks_metadata_log: open_existing_directory(&join(&path, METADATA_PARTITION), system)
                .is_none(),
            path,
        })
    });
    let mut nested: Vec<NestedLogDirectory> = nested.collect();
    nested.sort();
    let first_node = nested.first()?.node_id;
    let mut description = "not a log directory, but contains some. A node uses them only if they are in its \
         log.dirs";
    if is_for_one_node && nested.iter().any(|nested| nested.node_id != first_node) {
        nested.retain(|nested| nested.node_id == first_node);
        description = "not a log directory, but contains those of several nodes. Run doctor once per \
                node";
    }
    let replacement = nested.into_iter().map(|nested| nested.path).collect();
    Some(Mistake {
        description,
        replacement,
    })
}
