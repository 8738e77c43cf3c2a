//! Parses `.env` and the files under `env_file` as Compose does.

use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use zeroize::Zeroizing;

use super::interpolation::{Interpolation, Lookup};
use crate::container::file::{EncodingQuirk, File};
use crate::container::limits::ExpansionBudget;
use crate::container::text::{Assignment, PartialText, Variables};

declare_rules! {
    fn line_malformed() {
        name: "compose/line-malformed",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses this line.",
        help: "Write NAME=VALUE.",
    }

    fn variables_in_utf16() {
        name: "compose/variables-in-utf16",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses an env file in UTF-16, as PowerShell's > and >> write it.",
        help: "Save the whole file as UTF-8.",
    }

    fn quote_not_closed() {
        name: "compose/quote-not-closed",
        code: ComposeFile,
        check: Error,
        message: "the value has no closing quotation mark.",
        advice: "Add the closing quotation mark.",
    }

    fn carriage_return() {
        name: "compose/carriage-return",
        code: NotChecked,
        check: Note,
        message: "not checked: the line ends with CR alone, so Compose may join it with the next \
                  line.",
        help: "Save the file with LF or CR LF.",
    }
}

/// The parser of one env file.
pub(super) struct EnvFileParser<'a> {
    pub(super) file: &'a File,
    /// The variables that take precedence over earlier lines during interpolation.
    pub(super) outer: Lookup<'a>,
    pub(super) budget: &'a ExpansionBudget,
    /// True for `format: raw`, in which quotes and `$` are text.
    pub(super) is_raw: bool,
}

impl EnvFileParser<'_> {
    /// Adds the variables of the file. A later line overrides an earlier one.
    pub(super) fn read(&self, variables: &mut Variables) -> Result<(), Diagnostic> {
        match self.file.encoding_quirk {
            Some(EncodingQuirk::Utf16(line)) => {
                return Err(variables_in_utf16().at(&self.file.line(line)));
            }
            Some(EncodingQuirk::CarriageReturn(line)) => {
                return Err(carriage_return().at(&self.file.line(line)));
            }
            None => {}
        }
        let mut rest = self.file.text.as_str();
        let mut line = 1_usize;
        self.budget.charge(rest.len(), &self.file.line(line))?;
        while !rest.is_empty() {
            let after = self.parse_statement(rest, &self.file.line(line), variables)?;
            let read = rest.get(..rest.len().saturating_sub(after.len()));
            line = line.saturating_add(read.unwrap_or_default().matches('\n').count());
            rest = after;
        }
        Ok(())
    }

    /// Parses an assignment, a comment or an empty line, and returns the remaining text.
    fn parse_statement<'t>(
        &self,
        text: &'t str,
        place: &Place,
        variables: &mut Variables,
    ) -> Result<&'t str, Diagnostic> {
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
        let is_name_char = |next: char| next.is_alphanumeric() || "_.-[]\t".contains(next);
        if !name.chars().all(is_name_char) {
            return Err(line_malformed().at(place));
        }
        self.budget.charge(0, place)?;
        let (value, rest) = match rest.strip_prefix(['=', ':']) {
            Some(rest) => self.parse_value(rest, place, variables)?,
            None => (
                (self.outer)(name).unwrap_or_else(|| PartialText::unset(name)),
                rest,
            ),
        };
        self.budget.charge(value.text.len(), place)?;
        let place = place.clone();
        variables.insert(name.into(), Assignment { place, value });
        Ok(rest)
    }

    /// Parses the value at the start of `text`, and returns it with the remaining text.
    fn parse_value<'t>(
        &self,
        text: &'t str,
        place: &Place,
        earlier: &Variables,
    ) -> Result<(PartialText, &'t str), Diagnostic> {
        if self.is_raw {
            let (value, rest) = split_line(text);
            return Ok((PartialText::new(value), rest));
        }
        let lookup =
            |name: &str| (self.outer)(name).or_else(|| Some(earlier.get(name)?.value.clone()));
        let interpolation = Interpolation {
            lookup: &lookup,
            budget: self.budget,
            place,
        };
        let unclosed = || quote_not_closed().at(place);
        let text = text.trim_start_matches(is_blank);
        if let Some(inside) = text.strip_prefix('\'') {
            let (value, rest) = parse_quoted(inside, '\'').ok_or_else(unclosed)?;
            Ok((PartialText::new(value.as_str()), rest))
        } else if let Some(inside) = text.strip_prefix('"') {
            let (value, rest) = parse_quoted(inside, '"').ok_or_else(unclosed)?;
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

/// Unescapes the text up to the closing quote, and returns it with the remaining text.
fn parse_quoted(text: &str, quote: char) -> Option<(Zeroizing<String>, &str)> {
    let mut value = Zeroizing::new(String::new());
    let mut characters = text.chars();
    loop {
        match characters.next()? {
            '\\' => match (quote, characters.next()?) {
                ('"', 'n') => value.push('\n'),
                ('"', 'r') => value.push('\r'),
                ('"', 't') => value.push('\t'),
                ('"', '$') => value.push_str("$$"),
                ('"', '\\') => value.push('\\'),
                (_, escaped) if escaped == quote => value.push(quote),
                (_, other) => value.extend(['\\', other]),
            },
            end if end == quote => return Some((value, characters.as_str())),
            other => value.push(other),
        }
    }
}
