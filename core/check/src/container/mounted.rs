//! Reads the properties files and scripts that are mounted in a container.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::entry::Entry;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::java::properties::load_with_lines;
use zeroize::Zeroizing;

use super::files::FileCache;
use super::hosts::checkable_value;
use super::limits::ExpansionBudget;
use super::mounts::{MountedText, Mounts};
use super::text::PartialText;

declare_rules! {
    fn mounted_file_malformed(error: Detail<'_>) {
        name: "compose/mounted-file-malformed",
        code: ServerProperties,
        check: Error,
        message: "{error}",
        meaning: "a mounted configuration is not a valid Java properties file.",
        advice: "Correct the mounted file. Write a literal backslash as two backslashes.",
    }
}

/// Parses the properties file at `path` in the container. Returns `None` if no mount with a known
/// source provides it.
pub(crate) fn read_properties(
    mounts: &Mounts,
    path: &str,
    referenced_at: &Place,
    files: &mut FileCache<'_>,
) -> Result<Option<Vec<Entry>>, Diagnostic> {
    if let Some(path) = mounts.bind_source(path) {
        let file = files.read(&path, referenced_at)?;
        return parse(&file.text, &|line| file.line(line), &files.budget).map(Some);
    }
    let mounted = mounts.embedded_file(path);
    mounted
        .map(|text| parse_embedded_properties(&text, &files.budget))
        .transpose()
}

/// Returns a mounted script, if its text is available. A bind-mounted script is assumed to be
/// executable.
pub(crate) fn read_script(
    mounts: &Mounts,
    path: &str,
    referenced_at: &Place,
    files: &mut FileCache<'_>,
) -> Option<MountedText> {
    let Some(path) = mounts.bind_source(path) else {
        return mounts.embedded_file(path);
    };
    let file = files.read(&path, referenced_at).ok()?;
    // Read the raw bytes: decoding drops CR and the byte order mark, but a shell does not.
    let bytes = Zeroizing::new(files.sources.file(&path).ok()?);
    Some(MountedText {
        text: Rc::new(Zeroizing::new(str::from_utf8(&bytes).ok()?.into())),
        place: file.line(1),
        first_line: Some(1),
        is_executable: true,
    })
}

/// Returns another line of the same file.
pub(crate) fn with_line_number(place: &Place, number: usize) -> Place {
    let line = place
        .in_file()
        .map(|line| Place::line(line.path.clone(), number));
    line.unwrap_or_else(|| place.clone())
}

/// Parses a properties file that is embedded in a manifest.
pub(crate) fn parse_embedded_properties(
    mounted: &MountedText,
    budget: &ExpansionBudget,
) -> Result<Vec<Entry>, Diagnostic> {
    let place_of = |line: usize| match (mounted.first_line, mounted.place.in_file()) {
        (Some(first), Some(key)) => {
            let number = first.saturating_add(line).saturating_sub(1);
            Place::line(key.path.clone(), number)
        }
        _ => mounted.place.clone(),
    };
    parse(&mounted.text, &place_of, budget)
}

fn parse(
    text: &str,
    place_of: &dyn Fn(usize) -> Place,
    budget: &ExpansionBudget,
) -> Result<Vec<Entry>, Diagnostic> {
    budget.charge(text.len(), &place_of(1))?;
    let pairs = load_with_lines(text.as_bytes())
        .map_err(|(line, error)| mounted_file_malformed(&error).at(&place_of(line)))?;
    let entry = |(line, key, value): (usize, String, String)| {
        let place = place_of(line);
        budget.charge(0, &place)?;
        let value = checkable_value(&key, &PartialText::new(value), &place, &mut Vec::new());
        Ok(Entry::at(place, key, value))
    };
    pairs.into_iter().map(entry).collect()
}
