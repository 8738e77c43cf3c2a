//! Findings for a person at a terminal: a label with the code, the line with the value marked, and
//! what to do.

use std::collections::BTreeMap;
use std::ops::Range;

use annotate_snippets::renderer::{AnsiColor, Style};
use annotate_snippets::{Annotation, AnnotationKind, Group, Level, Renderer, Snippet};
use krabka_format_check::source_mask::{masked_lines, without_value};
use krabka_format_formatter::Code;
use krabka_format_formatter::shown::Shown;
use zeroize::Zeroizing;

use super::wrap::{fitted, wrapped};
use crate::console::Screen;

/// The narrowest column of text beside a label. With less room, the text continues under the label.
const MIN_COLUMN: usize = 36;

/// The lines of the files that findings may name. They hold no secret.
#[derive(Debug, Default)]
pub(crate) struct SourceFiles(BTreeMap<String, Vec<String>>);

/// A line of a file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Spot<'a> {
    pub(super) path: &'a str,
    pub(super) line: usize,
}

/// How much a finding stands out.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Weight {
    Fault,
    Doubt,
    Note,
}

/// A finding, whichever command has found it.
pub(super) struct Diagnostic<'a> {
    pub(super) weight: Weight,
    pub(super) label: &'a str,
    pub(super) code: Code,
    pub(super) title: &'a str,
    pub(super) spot: Option<Spot<'a>>,
    /// The key or variable whose value is meant.
    pub(super) key: Option<&'a str>,
    /// The line that contradicts `spot`.
    pub(super) other: Option<Spot<'a>>,
    pub(super) details: Vec<Detail>,
}

/// A line under a finding.
pub(super) struct Detail {
    pub(super) label: &'static str,
    pub(super) text: String,
}

impl SourceFiles {
    pub(crate) fn add(&mut self, path: &str, bytes: &[u8]) {
        self.0.insert(path.into(), masked_lines(bytes));
    }

    /// Adds a file, unless it is there already.
    pub(crate) fn add_missing(&mut self, path: &str, read: impl FnOnce() -> Option<Vec<u8>>) {
        if !self.0.contains_key(path) {
            self.add(path, &Zeroizing::new(read().unwrap_or_default()));
        }
    }

    pub(crate) fn first_path(&self) -> Option<&str> {
        self.0.keys().next().map(String::as_str)
    }

    fn line(&self, spot: Spot<'_>) -> Option<String> {
        let line = self.0.get(spot.path)?.get(spot.line.checked_sub(1)?)?;
        Some(Shown(&line.replace('\t', " ")).to_string())
    }

    /// Returns a line of a file, unless that file was not read.
    pub(super) fn spot(&self, path: &str, line: usize) -> Option<Spot<'_>> {
        let (path, _) = self.0.get_key_value(path)?;
        Some(Spot { path, line })
    }
}

impl Weight {
    fn style(self) -> Style {
        match self {
            Self::Fault => AnsiColor::BrightRed.on_default().bold(),
            Self::Doubt => AnsiColor::Yellow.on_default().bold(),
            Self::Note => AnsiColor::Cyan.on_default(),
        }
    }

    /// Returns a text in the colour of this weight.
    pub(super) fn paint(self, text: &str, screen: Screen) -> String {
        if screen.has_colours {
            let style = self.style();
            format!("{style}{text}{style:#}")
        } else {
            text.into()
        }
    }
}

impl<'a> Diagnostic<'a> {
    pub(super) const fn new(weight: Weight, label: &'a str, code: Code, title: &'a str) -> Self {
        Self {
            weight,
            label,
            code,
            title,
            spot: None,
            key: None,
            other: None,
            details: Vec::new(),
        }
    }

    /// Makes the first sentence of a message the title. The others say what to write instead.
    pub(super) fn split_off_advice(&mut self) {
        if let Some((title, advice)) = self.title.split_once(". ") {
            self.title = title;
            let text = advice.into();
            self.details.push(Detail {
                label: "help",
                text,
            });
        }
    }

    pub(super) fn render(&self, files: &SourceFiles, screen: Screen) -> String {
        let (label, code) = (self.label, self.code.name());
        let room = screen
            .width
            .saturating_sub(label.len() + code.len() + "[]: ".len());
        let is_one_sentence = !self.title.contains(". ");
        let title = self.title.strip_suffix('.').filter(|_| is_one_sentence);
        let text = beside_label(title.unwrap_or(self.title), room);
        let title = match self.weight {
            Weight::Fault => Level::ERROR.with_name(label).primary_title(text),
            Weight::Doubt => Level::WARNING.with_name(label).primary_title(text),
            Weight::Note => Level::NOTE.with_name(label).secondary_title(text),
        };
        let mut group = Group::with_title(title.id(code));
        if let Some(spot) = self.spot {
            group = self.with_line(group, spot, AnnotationKind::Primary, files);
            if let Some(other) = self.other.filter(|other| *other != spot) {
                group = self.with_line(group, other, AnnotationKind::Context, files);
            }
        }
        for Detail { label, text } in &self.details {
            // The margin has room for the number of a line.
            let room = screen
                .width
                .saturating_sub(label.len() + "12345 = : ".len());
            group = group.element(
                Level::HELP
                    .with_name(*label)
                    .message(beside_label(text, room)),
            );
        }
        let renderer = if screen.has_colours {
            Renderer::styled().note(Weight::Note.style())
        } else {
            Renderer::plain()
        };
        let text = renderer.term_width(screen.width).render(&[group]);
        fitted(&text, screen.width)
    }

    /// Returns whether a parser has refused the line, so that nothing is known about its value.
    fn is_of_parser(&self) -> bool {
        match self.code {
            Code::ComposeFile | Code::ManifestFile => true,
            Code::ServerProperties => self.key.is_none(),
            _ => false,
        }
    }

    fn with_line<'g>(
        &self,
        group: Group<'g>,
        spot: Spot<'_>,
        kind: AnnotationKind,
        files: &SourceFiles,
    ) -> Group<'g> {
        let path = Shown(spot.path).to_string();
        let mut line = files.line(spot).unwrap_or_default();
        if self.is_of_parser() {
            line = without_value(&line);
        }
        let setting = Setting::of(&line);
        let key = line.get(setting.key.clone()).unwrap_or_default();
        // The first line also stands for the whole file, except in a flag file.
        let is_flags = (line.starts_with('-') || line.starts_with("krabka-format "))
            && line.contains("--node-id");
        let is_meant =
            spot.line > 1 || is_flags || self.key == Some(key) || self.title.contains(key);
        if key.is_empty() || !is_meant {
            return group.element(annotate_snippets::Origin::path(path));
        }
        let is_about_key = self.code == Code::UnknownKey || setting.value.is_empty();
        let marked = if is_about_key {
            setting.key
        } else {
            setting.value
        };
        let snippet: Snippet<'_, Annotation<'_>> = Snippet::source(line).line_start(spot.line);
        group.element(snippet.path(path).annotation(kind.span(marked)))
    }
}

/// Wraps a text as a column, if it fits one. Otherwise only escapes it, for [`fitted`] to wrap.
fn beside_label(text: &str, room: usize) -> String {
    let column = wrapped(text, room);
    if room >= MIN_COLUMN
        && column
            .lines()
            .next()
            .is_none_or(|line| line.chars().count() <= room)
    {
        column
    } else {
        Shown(text).to_string()
    }
}

/// The places of the parts of a line such as `key=value`, `KEY: value` or `- KEY=value`. A line of
/// flags is one key.
struct Setting {
    key: Range<usize>,
    value: Range<usize>,
}

impl Setting {
    fn of(line: &str) -> Self {
        let line = line.trim_end();
        let text = line.trim_start().trim_start_matches("- ").trim_start();
        let (key, value) = match text.split_once(['=', ':']) {
            Some((key, value)) if !key.trim_end().contains(' ') => (key, value.trim_start()),
            _ => (text, ""),
        };
        let begin = line.len() - text.len();
        Self {
            key: begin..begin + key.trim_end().len(),
            value: line.len() - value.len()..line.len(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_key_and_the_value() {
        for (line, key, value) in [
            ("node.id = 1 ", "node.id", "1"),
            (
                "      KAFKA_LISTENERS: A://é:1",
                "KAFKA_LISTENERS",
                "A://é:1",
            ),
            ("  - KAFKA_NODE_ID=1", "KAFKA_NODE_ID", "1"),
            ("  kafka:", "kafka", ""),
            ("--node-id 1 -I 1@a:1:x", "--node-id 1 -I 1@a:1:x", ""),
            ("", "", ""),
        ] {
            let setting = Setting::of(line);
            assert_eq!([&line[setting.key], &line[setting.value]], [key, value]);
        }
    }
}
