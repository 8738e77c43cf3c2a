//! The keys of a `server.properties` that is mounted in a container, and the text of a script.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::diagnostics::Detail;
use krabka_format_formatter::java::properties::load_with_lines;
use zeroize::Zeroizing;

use super::files::FileCache;
use super::hosts::known_value;
use super::limits::Expansion;
use super::mounts::{MountedText, Mounts};
use super::text::Text;
use crate::properties::entry::Entry;
use crate::rule::declare_rules;

declare_rules! {
    fn mounted_file_malformed(error: Detail<'_>) {
        name: "compose/mounted-file-malformed",
        code: ServerProperties,
        severity: Error,
        message: "{error}",
        meaning: "a mounted configuration is not a valid Java properties file.",
        advice: "Correct the mounted file. Write a literal backslash as two backslashes.",
    }
}

/// Reads the file at a path in the container, unless it comes from a place that cannot be named.
pub(crate) fn entries(
    mounts: &Mounts,
    path: &str,
    named_in: &Place,
    files: &mut FileCache<'_>,
) -> Result<Option<Vec<Entry>>, ConfigFinding> {
    if let Some(path) = mounts.path_of(path) {
        let file = files.read(&path, named_in)?;
        return parse(&file.text, &|line| file.line(line), &files.expansion).map(Some);
    }
    let mounted = mounts.text_of(path);
    mounted
        .map(|text| in_manifest(&text, &files.expansion))
        .transpose()
}

/// Returns a mounted script, if it is among the files. One beside a compose file is taken to be
/// executable.
pub(crate) fn script(
    mounts: &Mounts,
    path: &str,
    named_in: &Place,
    files: &mut FileCache<'_>,
) -> Option<MountedText> {
    let Some(path) = mounts.path_of(path) else {
        return mounts.text_of(path);
    };
    let file = files.read(&path, named_in).ok()?;
    // A shell takes a carriage return and a byte order mark for letters, which `file` has lost.
    let bytes = Zeroizing::new(files.sources.file(&path).ok()?);
    Some(MountedText {
        text: Rc::new(Zeroizing::new(str::from_utf8(&bytes).ok()?.into())),
        place: file.line(1),
        first_line: Some(1),
        is_executable: true,
    })
}

/// Returns another line of the same file.
pub(crate) fn at(place: &Place, number: usize) -> Place {
    let line = place
        .in_file()
        .map(|line| Place::line(line.path.clone(), number));
    line.unwrap_or_else(|| place.clone())
}

pub(crate) fn in_manifest(
    mounted: &MountedText,
    expansion: &Expansion,
) -> Result<Vec<Entry>, ConfigFinding> {
    let place_of = |line: usize| match (mounted.first_line, mounted.place.in_file()) {
        (Some(first), Some(key)) => {
            let number = first.saturating_add(line).saturating_sub(1);
            Place::line(key.path.clone(), number)
        }
        _ => mounted.place.clone(),
    };
    parse(&mounted.text, &place_of, expansion)
}

fn parse(
    text: &str,
    place_of: &dyn Fn(usize) -> Place,
    expansion: &Expansion,
) -> Result<Vec<Entry>, ConfigFinding> {
    expansion.add(text.len(), &place_of(1))?;
    let pairs = load_with_lines(text.as_bytes()).map_err(|(line, error)| {
        ConfigFinding::new(&place_of(line), mounted_file_malformed(&error))
    })?;
    let entry = |(line, key, value): (usize, String, String)| {
        let place = place_of(line);
        expansion.add(0, &place)?;
        let value = known_value(&key, &Text::of(value), &place, &mut Vec::new());
        Ok(Entry::at(place, key, value))
    };
    pairs.into_iter().map(entry).collect()
}
