//! The paths among the words of a command line, which may be lists as `log.dirs` has them.

use std::ffi::OsString;

use clap::ArgMatches;
use krabka_format_formatter::filesystem::{Directory, EntryKind, join};

use crate::form::Form;

/// The maximum number of files in a folder of reports. `quorum` refuses far fewer.
const MOST_REPORTS: usize = 1000;

/// Splits the lists among the paths that no flag names, and returns those paths. A script that says
/// `--log-dir` gets a verdict on that path.
pub(crate) fn split_lists(
    words: &mut Vec<OsString>,
    matches: &ArgMatches,
    form: &dyn Form,
) -> Vec<String> {
    let operands = matches.try_get_many::<String>("directories").ok().flatten();
    let mut paths = Vec::new();
    for operand in operands.into_iter().flatten() {
        let listed = list_in(operand, form);
        replace(words, operand, &listed);
        paths.extend(listed);
    }
    paths
}

/// Replaces each folder that has nothing but reports by its files.
pub(crate) fn open_folders_of_reports(
    words: &mut Vec<OsString>,
    paths: &[String],
    form: &dyn Form,
) {
    for path in paths {
        let entries = open(path, form).and_then(|folder| folder.list(MOST_REPORTS).ok());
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
            replace(words, path, &files);
        }
    }
}

/// Splits a value that is spelled as `log.dirs` is, unless something has that name.
fn list_in(operand: &str, form: &dyn Form) -> Vec<String> {
    let entries = operand.split(',').map(str::trim_ascii);
    let entries: Vec<String> = entries
        .filter(|entry| !entry.is_empty())
        .map(as_operand)
        .collect();
    let exists = || open(operand, form).is_some() || form.open_input_file(operand).is_ok();
    if operand.contains(',') && !entries.is_empty() && !exists() {
        entries
    } else {
        vec![operand.into()]
    }
}

pub(crate) fn as_operand(path: &str) -> String {
    if path.starts_with('-') {
        format!("./{path}")
    } else {
        path.into()
    }
}

/// Replaces the last such word: the command or the value of a flag may be equal to it.
pub(crate) fn replace(words: &mut Vec<OsString>, old: &str, new: &[String]) {
    if let Some(at) = words.iter().rposition(|word| word == old) {
        words.splice(at..=at, new.iter().map(Into::into));
    }
}

pub(crate) fn open(path: &str, form: &dyn Form) -> Option<Box<dyn Directory>> {
    let opened = form.filesystem().open(path).ok()?;
    opened.missing.is_empty().then_some(opened.directory)
}
