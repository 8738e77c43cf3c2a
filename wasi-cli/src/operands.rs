//! Expands path operands: comma-separated lists as in `log.dirs`, and folders of `quorum` reports.
//!
//! The expansion rewrites the command line, and not clap's matches, because the sandbox's guest parses
//! that line too. It cannot expand the paths itself: it may not look at any but the results.

use std::ffi::OsString;

use clap::Command;
use krabka_format_command::system::System;
use krabka_format_formatter::filesystem::{Directory, Entry, EntryKind};
use krabka_format_formatter::internal::filesystem::join;

/// The maximum number of files that are listed in a folder. `quorum` has a much lower limit.
const MAX_REPORTS: usize = 1000;

/// A command line in which the path operands are known by their positions.
#[derive(Clone)]
pub(crate) struct CommandLine(Vec<Word>);

#[derive(Clone, PartialEq, Eq)]
enum Word {
    Operand(String),
    /// The program, the command, a flag or a flag's value.
    Other(OsString),
}

impl CommandLine {
    /// Finds the operands. A command line that `command` rejects has none.
    ///
    /// Values of `--log-dir` are no operands, so a script that uses that flag always gets a verdict.
    pub(crate) fn new(arguments: &[OsString], command: &mut Command) -> Self {
        let operands = parse_operands(arguments, command);
        let classify = |(position, argument): (usize, &OsString)| {
            let mut equal_operands = operands
                .iter()
                .filter(|operand| argument == operand.as_str());
            let operand_count = equal_operands.clone().count();
            let is_unambiguous =
                || arguments.iter().filter(|other| *other == argument).count() == operand_count;
            match equal_operands.next() {
                Some(path) if is_unambiguous() || is_operand(position, arguments, command) => {
                    Word::Operand(path.clone())
                }
                _ => Word::Other(argument.clone()),
            }
        };
        Self(arguments.iter().enumerate().map(classify).collect())
    }

    pub(crate) fn arguments(&self) -> Vec<OsString> {
        let argument = |word: &Word| match word {
            Word::Operand(path) => path.into(),
            Word::Other(argument) => argument.clone(),
        };
        self.0.iter().map(argument).collect()
    }

    pub(crate) fn operands(&self) -> Vec<String> {
        let operand = |word: &Word| match word {
            Word::Operand(path) => Some(path.clone()),
            Word::Other(_) => None,
        };
        self.0.iter().filter_map(operand).collect()
    }

    /// Replaces each operand for which `replacement` returns other arguments.
    pub(crate) fn replace_operands(
        &mut self,
        mut replacement: impl FnMut(&str) -> Option<Vec<String>>,
    ) {
        for word in std::mem::take(&mut self.0) {
            if let Word::Operand(path) = &word
                && let Some(paths) = replacement(path)
            {
                self.0.extend(paths.into_iter().map(Word::Operand));
            } else {
                self.0.push(word);
            }
        }
    }

    /// Removes each operand that repeats the operand before it.
    pub(crate) fn dedup_operands(&mut self) {
        self.0
            .dedup_by(|word, previous| word == previous && matches!(word, Word::Operand(_)));
    }

    /// Splits each comma-separated operand.
    pub(crate) fn split_lists(&mut self, system: &dyn System) {
        self.replace_operands(|operand| split_list(operand, system));
    }

    /// Replaces each folder that has nothing but reports by its files.
    pub(crate) fn expand_report_folders(&mut self, system: &dyn System) {
        self.replace_operands(|path| reports_in(path, system));
    }
}

fn parse_operands(arguments: &[OsString], command: &mut Command) -> Vec<String> {
    let Ok(matches) = command.try_get_matches_from_mut(arguments) else {
        return Vec::new();
    };
    let own_matches = matches.subcommand().map_or(&matches, |(_, own)| own);
    let operands = own_matches.try_get_many::<String>("directories");
    operands
        .ok()
        .flatten()
        .into_iter()
        .flatten()
        .cloned()
        .collect()
}

/// Returns whether the argument at `position` is an operand. clap's indices count the parts of
/// arguments, so this asks clap how it reads a text there that no real argument can have.
fn is_operand(position: usize, arguments: &[OsString], command: &mut Command) -> bool {
    const MARKER: &str = "\0";
    let mut marked = arguments.to_vec();
    marked[position] = MARKER.into();
    parse_operands(&marked, command).contains(&MARKER.into())
}

/// Returns the files of a folder that has nothing but reports.
fn reports_in(path: &str, system: &dyn System) -> Option<Vec<String>> {
    let mut entries = open_existing_directory(path, system)?
        .list(MAX_REPORTS)
        .ok()?;
    entries.sort_by(|left, right| left.name.cmp(&right.name));
    // An interrupted format for krabka may have left only its `bootstrap.json`.
    let is_report = |entry: &Entry| {
        let stem = entry.name.strip_suffix(".json");
        entry.kind != EntryKind::Directory && stem.is_some_and(|stem| stem != "bootstrap")
    };
    let files = entries.iter().map(|entry| join(path, &entry.name));
    (!entries.is_empty() && entries.iter().all(is_report)).then(|| files.collect())
}

/// Splits an operand at commas, unless a file or directory has that exact name.
fn split_list(operand: &str, system: &dyn System) -> Option<Vec<String>> {
    let entries = operand.split(',').map(str::trim_ascii);
    let entries: Vec<String> = entries
        .filter(|entry| !entry.is_empty())
        .map(as_operand)
        .collect();
    let exists = || {
        open_existing_directory(operand, system).is_some()
            || system.open_input_file(operand).is_ok()
    };
    (operand.contains(',') && !entries.is_empty() && !exists()).then_some(entries)
}

/// Prefixes `./` to a path that would be parsed as a flag.
pub(crate) fn as_operand(path: &str) -> String {
    if path.starts_with('-') {
        format!("./{path}")
    } else {
        path.into()
    }
}

/// Opens `path` if it is an existing directory.
pub(crate) fn open_existing_directory(
    path: &str,
    system: &dyn System,
) -> Option<Box<dyn Directory>> {
    let opened = system.filesystem().open(path).ok()?;
    opened.missing.is_empty().then_some(opened.directory)
}
