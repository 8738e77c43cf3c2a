//! Paths that a user gives in place of log directories. A verdict on them would be alarming and
//! useless, so the message has the command that was meant.

use std::borrow::Cow;

use clap::ArgMatches;
use krabka_format_check::discovery::FileKind;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::filesystem::{Directory, EntryKind, join};
use krabka_format_formatter::layout::METADATA_PARTITION;
use krabka_format_formatter::meta_properties::{FILE_NAME, KafkaMetaProperties, MOST_BYTES};
use krabka_format_formatter::partition_name::PartitionName;
use krabka_format_formatter::shown::Shown;

use crate::commands::logs::{is_file_of_log, is_log};
use crate::config_flag;
use crate::console::Console;
use crate::ending::print_usage;
use crate::form::MOST_INPUT_BYTES;
use crate::form::{Form, Inputs};
use crate::habits::command_line;
use crate::invocation::command;
use crate::operands::{open, open_folders_of_reports, replace, split_lists};
use crate::usage::Usage;

/// The commands whose operands are log directories.
const COMMANDS: [&str; 4] = ["doctor", "info", "quorum", "repair"];

/// The number of entries among which log directories are looked for.
const MOST_ENTRIES: usize = 100;

/// The application log in Kafka's default logging configuration.
const SERVER_LOG: &str = "server.log";

/// What a path is, and the words that belong in its place.
struct Guess {
    what: &'static str,
    meant: Vec<String>,
}

/// Returns the command line with plain paths in place of a list, a folder of reports, or a `-c` that
/// the command lacks.
///
/// # Errors
/// The exit code, if a path is plainly something else than the command needs. The reason was printed.
pub fn understood<'a>(
    inputs: &'a Inputs,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> Result<Cow<'a, Inputs>, ExitCode> {
    let mut inputs = Cow::Borrowed(inputs);
    if let Some(words) = config_flag::replaced(&inputs, form, console)? {
        inputs.to_mut().arguments = words;
    }
    with_plain_paths(inputs, form).map_err(|usage| print_usage(&usage, console))
}

/// Fails with the right command, if a path is plainly something else than a log directory.
fn with_plain_paths<'a>(
    mut inputs: Cow<'a, Inputs>,
    form: &dyn Form,
) -> Result<Cow<'a, Inputs>, Usage> {
    let Some(name) = COMMANDS
        .into_iter()
        .find(|name| inputs.command() == Some(name))
    else {
        return Ok(inputs);
    };
    let matches = command().try_get_matches_from(&inputs.arguments).ok();
    let Some((_, matches)) = matches.as_ref().and_then(ArgMatches::subcommand) else {
        return Ok(inputs);
    };
    let mut words = inputs.arguments.clone();
    let paths = split_lists(&mut words, matches, form);
    if name == "quorum" {
        open_folders_of_reports(&mut words, &paths, form);
    }
    if words != inputs.arguments {
        inputs.to_mut().arguments = words;
    }
    let configuration = matches.try_get_one::<String>("config").ok().flatten();
    if let Some(path) = configuration.filter(|path| is_file_of_log(path, form)) {
        let right = command_line([&path.into()].into_iter());
        let fault = format!("{} is a log, not a configuration", Shown(path));
        return Err(
            Usage::new(format!("{fault}\n\n  tip: krabka-format doctor {right}")).styled(&inputs),
        );
    }
    // `doctor` prints each path as an operand, also one that it has judged because a flag named it.
    if name == "repair" {
        return Ok(inputs);
    }
    if let Some(log) = paths
        .iter()
        .find(|path| name == "doctor" && is_log(path, form))
    {
        let Some(directory) = paths.iter().find(|path| open(path, form).is_some()) else {
            return Ok(inputs);
        };
        let (log, directory) = (Shown(log), Shown(directory));
        let fault =
            format!("{log} is a log, and {directory} a directory. Run doctor on each separately");
        return Err(Usage::new(fault).styled(&inputs));
    }
    let (mut meant, mut first_fault) = (inputs.arguments.clone(), None);
    // Beside a log directory, a path is meant as one too, and `doctor` says what is below it.
    let is_formatted =
        |path: &String| open(path, form).is_some_and(|it| has(it.as_ref(), FILE_NAME));
    let looks_below = name == "quorum" || name == "doctor" && !paths.iter().any(is_formatted);
    for path in &paths {
        if let Some(guess) = guess(name, path, looks_below, form) {
            replace(&mut meant, path, &guess.meant);
            first_fault.get_or_insert(format!("{} is {}", Shown(path), guess.what));
        }
    }
    let Some(fault) = first_fault else {
        return Ok(inputs);
    };
    meant.dedup();
    // After `--`, the suggested flag would be another path.
    if meant.iter().any(|word| word == "-c") {
        meant.retain(|word| word != "--");
    }
    let right = command_line(meant.iter().skip(1));
    Err(Usage::new(format!("{fault}\n\n  tip: krabka-format {right}")).styled(&inputs))
}

fn has(directory: &dyn Directory, name: &str) -> bool {
    matches!(directory.lookup(name), Ok(Some(_)))
}

fn guess(command: &str, path: &str, looks_below: bool, form: &dyn Form) -> Option<Guess> {
    let (parent, name) = match path.trim_end_matches('/').rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some((parent, name)) => (parent, name),
        None => (".", path.trim_end_matches('/')),
    };
    let in_parent = |what| {
        let meant = vec![parent.into()];
        Some(Guess { what, meant })
    };
    let Some(directory) = open(path, form) else {
        // This opens no pipe.
        form.open_input_file(path).ok()?;
        if name == FILE_NAME {
            return in_parent("a file inside a log directory");
        }
        return configuration(command, path, form);
    };
    let directory = directory.as_ref();
    if has(directory, FILE_NAME) || has(directory, METADATA_PARTITION) || has(directory, ".lock") {
        return None;
    }
    let is_partition = PartitionName::parse(name).is_some()
        && (has(directory, "partition.metadata") || has(directory, "leader-epoch-checkpoint"));
    if name == METADATA_PARTITION {
        in_parent("the metadata log, not the log directory that contains it")
    } else if is_partition {
        in_parent("a partition, not the log directory that contains it")
    } else if looks_below {
        let is_doctor = command == "doctor";
        log_directories_in(path, directory, is_doctor, form).or_else(|| {
            (is_doctor && has(directory, SERVER_LOG)).then(|| Guess {
                what: "the directory of Kafka's application logs, not one of log.dirs",
                meant: vec![join(path, SERVER_LOG)],
            })
        })
    } else {
        // A script asks `info` whether it may format a directory.
        None
    }
}

fn configuration(command: &str, path: &str, form: &dyn Form) -> Option<Guess> {
    // The files of `quorum` are its own reports.
    if command == "quorum" {
        return None;
    }
    let bytes = zeroize::Zeroizing::new(form.read_input_file(path, MOST_INPUT_BYTES).ok()?);
    let folder = if path.starts_with('-') { "./" } else { "" };
    (FileKind::of(path, &bytes) == Some(FileKind::Properties)).then(|| Guess {
        what: "a configuration, not a log directory",
        meant: vec!["-c".into(), format!("{folder}{path}")],
    })
}

/// A log directory below the given path.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Inner {
    node_id: Option<i32>,
    /// The metadata log directory of a node has to come first.
    lacks_log: bool,
    path: String,
}

fn log_directories_in(
    path: &str,
    directory: &dyn Directory,
    is_for_one_node: bool,
    form: &dyn Form,
) -> Option<Guess> {
    let entries = directory.list(MOST_ENTRIES).ok()?.into_iter();
    let folders = entries.filter(|entry| entry.kind == EntryKind::Directory);
    let inner = folders.filter_map(|entry| {
        let inner = directory.open_directory(&entry.name).ok()?;
        let marker = KafkaMetaProperties::parse(&inner.read(FILE_NAME, MOST_BYTES).ok()?).ok()?;
        let path = join(path, &entry.name);
        Some(Inner {
            node_id: marker.node_id(),
            lacks_log: open(&join(&path, METADATA_PARTITION), form).is_none(),
            path,
        })
    });
    let mut inner: Vec<Inner> = inner.collect();
    inner.sort();
    let first_node = inner.first()?.node_id;
    let mut what = "not a log directory, but contains some. A node uses them only if they are in its \
         log.dirs";
    if is_for_one_node && inner.iter().any(|inner| inner.node_id != first_node) {
        inner.retain(|inner| inner.node_id == first_node);
        what = "not a log directory, but contains those of several nodes. Run doctor once per \
                node";
    }
    let meant = inner.into_iter().map(|inner| inner.path).collect();
    Some(Guess { what, meant })
}
