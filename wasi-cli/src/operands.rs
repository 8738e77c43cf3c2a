//! Expands path operands: comma-separated lists as in `log.dirs`, and folders of `quorum` reports.

use std::ffi::OsString;

use clap::ArgMatches;
use krabka_format_command::form::Form;
use krabka_format_formatter::filesystem::{Directory, EntryKind, join};

/// The maximum number of files that are listed in a folder. `quorum` has a much lower limit.
const MAX_REPORTS: usize = 1000;

/// Splits each comma-separated operand in `words`, and returns all resulting operands.
///
/// Values of `--log-dir` are not returned, so a script that uses that flag always gets a verdict.
pub(crate) fn split_lists(
    words: &mut Vec<OsString>,
    matches: &ArgMatches,
    form: &dyn Form,
) -> Vec<String> {
    let operands = matches.try_get_many::<String>("directories").ok().flatten();
    let mut paths = Vec::new();
    for operand in operands.into_iter().flatten() {
        let listed = split_list(operand, form);
        replace_last(words, operand, &listed);
        paths.extend(listed);
    }
    paths
}

/// Replaces each folder that has nothing but reports by its files.
pub(crate) fn expand_report_folders(words: &mut Vec<OsString>, paths: &[String], form: &dyn Form) {
    for path in paths {
        let entries =
            open_existing_directory(path, form).and_then(|folder| folder.list(MAX_REPORTS).ok());
        let mut entries = entries.unwrap_or_default();
        entries.sort_by(|left, right| left.name.cmp(&right.name));
        // An interrupted format for krabka may have left only its `bootstrap.json`.
        let is_report = |name: &str| {
            let stem = name.strip_suffix(".json");
            stem.is_some_and(|stem| stem != "bootstrap")
        };
        let mut all = entries.iter();
        if !entries.is_empty()
            && all.all(|entry| entry.kind != EntryKind::Directory && is_report(&entry.name))
        {
            let files: Vec<String> = entries.iter().map(|it| join(path, &it.name)).collect();
            replace_last(words, path, &files);
        }
    }
}

/// Splits an operand at commas, unless a file or directory has that exact name.
fn split_list(operand: &str, form: &dyn Form) -> Vec<String> {
    let entries = operand.split(',').map(str::trim_ascii);
    let entries: Vec<String> = entries
        .filter(|entry| !entry.is_empty())
        .map(as_operand)
        .collect();
    let exists = || {
        open_existing_directory(operand, form).is_some() || form.open_input_file(operand).is_ok()
    };
    if operand.contains(',') && !entries.is_empty() && !exists() {
        entries
    } else {
        vec![operand.into()]
    }
}

/// Prefixes `./` to a path that would be parsed as a flag.
pub(crate) fn as_operand(path: &str) -> String {
    if path.starts_with('-') {
        format!("./{path}")
    } else {
        path.into()
    }
}

/// Replaces the last occurrence of `old`. An earlier one may be the command or a flag's value.
pub(crate) fn replace_last(words: &mut Vec<OsString>, old: &str, new: &[String]) {
    if let Some(at) = words.iter().rposition(|word| word == old) {
        words.splice(at..=at, new.iter().map(Into::into));
    }
}

/// Opens `path` if it is an existing directory.
pub(crate) fn open_existing_directory(path: &str, form: &dyn Form) -> Option<Box<dyn Directory>> {
    let opened = form.filesystem().open(path).ok()?;
    opened.missing.is_empty().then_some(opened.directory)
}
