//! The files of `env_file`, and `.env`, as Compose reads them.

use alloc::string::String;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use zeroize::Zeroizing;

use super::interpolation::{Interpolation, Lookup};
use crate::container::file::{File, Oddity};
use crate::container::limits::Expansion;
use crate::container::text::{Assigned, Text, Variables};
use crate::rule::declare_rules;

declare_rules! {
    fn line_malformed() {
        name: "compose/line-malformed",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses this line.",
        help: "Write NAME=VALUE.",
    }

    fn variables_in_utf16() {
        name: "compose/variables-in-utf16",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses an env file in UTF-16.",
        help: "Save it as UTF-8.",
    }

    fn quote_not_closed() {
        name: "compose/quote-not-closed",
        code: ComposeFile,
        severity: Error,
        message: "the value has no closing quotation mark.",
        advice: "Add the closing quotation mark.",
    }

    fn carriage_return() {
        name: "compose/carriage-return",
        code: NotChecked,
        severity: Note,
        message: "not checked: the line ends with CR alone, so Compose may join it with the next \
                  line.",
        help: "Save the file with LF or CR LF.",
    }
}

/// The reading of one file.
pub(super) struct EnvFile<'a> {
    pub(super) file: &'a File,
    /// The variables that count before those of earlier lines.
    pub(super) outer: Lookup<'a>,
    pub(super) expansion: &'a Expansion,
    /// True for `format: raw`, in which quotes and `$` are text.
    pub(super) is_raw: bool,
}

impl EnvFile<'_> {
    /// Adds the variables of the file. A later line counts before an earlier one.
    pub(super) fn read(&self, variables: &mut Variables) -> Result<(), ConfigFinding> {
        match self.file.oddity {
            Some(Oddity::Utf16) => {
                return Err(ConfigFinding::new(&self.file.whole(), variables_in_utf16()));
            }
            Some(Oddity::CarriageReturn(line)) => {
                return Err(ConfigFinding::new(&self.file.line(line), carriage_return()));
            }
            None => {}
        }
        let (mut rest, mut line) = (self.file.text.as_str(), 1_usize);
        self.expansion.add(rest.len(), &self.file.line(line))?;
        while !rest.is_empty() {
            let after = self.statement(rest, &self.file.line(line), variables)?;
            let read = rest.get(..rest.len().saturating_sub(after.len()));
            line = line.saturating_add(read.unwrap_or_default().matches('\n').count());
            rest = after;
        }
        Ok(())
    }

    /// Reads an assignment, a comment or an empty line, and returns the text behind it.
    fn statement<'t>(
        &self,
        text: &'t str,
        place: &Place,
        variables: &mut Variables,
    ) -> Result<&'t str, ConfigFinding> {
        let text = text.trim_start_matches(is_blank);
        if text.is_empty() || text.starts_with(['#', '\n']) {
            return Ok(split_line(text).1);
        }
        let exported = text.strip_prefix("export");
        let text = exported
            .filter(|rest| rest.starts_with(is_blank))
            .unwrap_or(text);
        let end = text.find(['=', ':', '\n']).unwrap_or(text.len());
        let (name, rest) = text.split_at_checked(end).unwrap_or_default();
        let name = name.trim();
        let is_of_name = |next: char| next.is_alphanumeric() || "_.-[]\t".contains(next);
        if !name.chars().all(is_of_name) {
            return Err(ConfigFinding::new(place, line_malformed()));
        }
        self.expansion.add(0, place)?;
        let (value, rest) = match rest.strip_prefix(['=', ':']) {
            Some(rest) => self.value(rest, place, variables)?,
            None => (
                (self.outer)(name).unwrap_or_else(|| Text::unset(name)),
                rest,
            ),
        };
        self.expansion.add(value.text.len(), place)?;
        let place = place.clone();
        variables.insert(name.into(), Assigned { place, value });
        Ok(rest)
    }

    /// Returns the value at the beginning of a text, and the text behind it.
    fn value<'t>(
        &self,
        text: &'t str,
        place: &Place,
        earlier: &Variables,
    ) -> Result<(Text, &'t str), ConfigFinding> {
        if self.is_raw {
            let (value, rest) = split_line(text);
            return Ok((Text::of(value), rest));
        }
        let lookup =
            |name: &str| (self.outer)(name).or_else(|| Some(earlier.get(name)?.value.clone()));
        let interpolation = Interpolation {
            lookup: &lookup,
            expansion: self.expansion,
            place,
        };
        let unclosed = || ConfigFinding::new(place, quote_not_closed());
        let text = text.trim_start_matches(is_blank);
        if let Some(inside) = text.strip_prefix('\'') {
            let (value, rest) = quoted(inside, '\'').ok_or_else(unclosed)?;
            Ok((Text::of(value.as_str()), rest))
        } else if let Some(inside) = text.strip_prefix('"') {
            let (value, rest) = quoted(inside, '"').ok_or_else(unclosed)?;
            Ok((interpolation.apply(&value)?, rest))
        } else {
            let (value, rest) = split_line(text);
            let value = value.split_once(" #").map_or(value, |(value, _)| value);
            Ok((interpolation.apply(value.trim_end())?, rest))
        }
    }
}

fn is_blank(character: char) -> bool {
    character != '\n' && character.is_whitespace()
}

fn split_line(text: &str) -> (&str, &str) {
    text.split_once('\n').unwrap_or((text, ""))
}

/// Returns the text before the closing mark without its escapes, and the text behind the mark.
fn quoted(text: &str, mark: char) -> Option<(Zeroizing<String>, &str)> {
    let (mut value, mut characters) = (Zeroizing::new(String::new()), text.chars());
    loop {
        match characters.next()? {
            '\\' => match (mark, characters.next()?) {
                ('"', 'n') => value.push('\n'),
                ('"', 'r') => value.push('\r'),
                ('"', 't') => value.push('\t'),
                ('"', '$') => value.push_str("$$"),
                ('"', '\\') => value.push('\\'),
                (_, escaped) if escaped == mark => value.push(mark),
                (_, other) => value.extend(['\\', other]),
            },
            end if end == mark => return Some((value, characters.as_str())),
            other => value.push(other),
        }
    }
}
