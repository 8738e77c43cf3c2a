//! Renders a finding on a terminal in the style of a compiler diagnostic: a label with the code,
//! the source line with its value underlined, and advice.

use std::collections::BTreeMap;
use std::ops::Range;

use annotate_snippets::renderer::{AnsiColor, Style};
use annotate_snippets::{Annotation, AnnotationKind, Group, Level, Renderer, Snippet};
use krabka_format_check::source_mask::{masked_lines, without_value};
use krabka_format_command::render::Screen;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::shown::Shown;
use zeroize::Zeroizing;

use super::faulty_word::{command_lines, named_word};
use super::wrap::{wrap_escaped, wrap_long_lines};

/// The narrowest column of text beside a label. With less room, the text continues under the label.
const MIN_COLUMN: usize = 36;

/// The lines of the files that findings may quote, by path. Secrets are masked.
#[derive(Debug, Default)]
pub(crate) struct SourceFiles(BTreeMap<String, Vec<String>>);

/// A line of a file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Location<'a> {
    pub(super) path: &'a str,
    pub(super) line: usize,
}

/// The colours of the labels.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Colour {
    Error,
    Warning,
    Note,
}

/// A finding of any command, ready to be rendered.
pub(super) struct Annotated<'a> {
    pub(super) colour: Colour,
    pub(super) label: &'a str,
    pub(super) code: Code,
    pub(super) title: &'a str,
    pub(super) location: Option<Location<'a>>,
    /// The key or variable that the finding is about.
    pub(super) key: Option<&'a str>,
    /// The line that contradicts `location`.
    pub(super) other: Option<Location<'a>>,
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

    fn line(&self, location: Location<'_>) -> Option<String> {
        let line = self
            .0
            .get(location.path)?
            .get(location.line.checked_sub(1)?)?;
        Some(Shown(&line.replace('\t', " ")).to_string())
    }

    /// Returns the location of a line, or `None` if its file was not read.
    pub(super) fn location(&self, path: &str, line: usize) -> Option<Location<'_>> {
        let (path, _) = self.0.get_key_value(path)?;
        Some(Location { path, line })
    }
}

impl Colour {
    fn style(self) -> Style {
        match self {
            Self::Error => AnsiColor::BrightRed.on_default().bold(),
            Self::Warning => AnsiColor::Yellow.on_default().bold(),
            Self::Note => AnsiColor::Cyan.on_default(),
        }
    }

    /// Returns the text in this colour.
    pub(super) fn paint(self, text: &str, screen: Screen) -> String {
        if screen.has_colours {
            let style = self.style();
            format!("{style}{text}{style:#}")
        } else {
            text.into()
        }
    }
}

impl<'a> Annotated<'a> {
    pub(super) const fn new(colour: Colour, label: &'a str, code: Code, title: &'a str) -> Self {
        Self {
            colour,
            label,
            code,
            title,
            location: None,
            key: None,
            other: None,
            details: Vec::new(),
        }
    }

    /// Keeps the first sentence as the title, and moves the rest to a `help` detail.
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
        let width = screen
            .width
            .saturating_sub(label.len() + code.len() + "[]: ".len());
        let is_one_sentence = !self.title.contains(". ");
        let title = self.title.strip_suffix('.').filter(|_| is_one_sentence);
        let text = beside_label(title.unwrap_or(self.title), width);
        let title = match self.colour {
            Colour::Error => Level::ERROR.with_name(label).primary_title(text),
            Colour::Warning => Level::WARNING.with_name(label).primary_title(text),
            Colour::Note => Level::NOTE.with_name(label).secondary_title(text),
        };
        let mut group = Group::with_title(title.id(code));
        if let Some(location) = self.location {
            group = self.with_excerpt(group, location, AnnotationKind::Primary, files);
            if let Some(other) = self.other.filter(|other| *other != location) {
                group = self.with_excerpt(group, other, AnnotationKind::Context, files);
            }
        }
        for Detail { label, text } in &self.details {
            // The margin has room for the number of a line.
            let width = screen
                .width
                .saturating_sub(label.len() + "12345 = : ".len());
            group = group.element(
                Level::HELP
                    .with_name(*label)
                    .message(beside_label(text, width)),
            );
        }
        let renderer = if screen.has_colours {
            Renderer::styled().note(Colour::Note.style())
        } else {
            Renderer::plain()
        };
        let text = renderer.term_width(screen.width).render(&[group]);
        wrap_long_lines(&text, screen.width)
    }

    /// Returns whether the line could not be parsed. Its value is then hidden, as it may be a
    /// secret.
    fn is_syntax_error(&self) -> bool {
        match self.code {
            Code::ComposeFile | Code::ManifestFile => true,
            Code::ServerProperties => self.key.is_none(),
            _ => false,
        }
    }

    /// Finds the argument that the finding names, if its line begins a command.
    fn faulty_word(
        &self,
        location: Location<'_>,
        files: &SourceFiles,
    ) -> Option<(usize, String, Range<usize>)> {
        let lines = (location.line..).map_while(|line| files.line(Location { line, ..location }));
        let mut lines = command_lines(lines);
        let (index, word) = named_word(&lines, self.title)?;
        Some((location.line + index, lines.swap_remove(index), word))
    }

    fn with_excerpt<'g>(
        &self,
        group: Group<'g>,
        location: Location<'_>,
        kind: AnnotationKind,
        files: &SourceFiles,
    ) -> Group<'g> {
        let path = Shown(location.path).to_string();
        if kind == AnnotationKind::Primary
            && !self.is_syntax_error()
            && let Some((number, line, word)) = self.faulty_word(location, files)
        {
            let snippet: Snippet<'_, Annotation<'_>> = Snippet::source(line).line_start(number);
            return group.element(snippet.path(path).annotation(kind.span(word)));
        }
        let mut line = files.line(location).unwrap_or_default();
        if self.is_syntax_error() {
            line = without_value(&line);
        }
        let setting = SettingSpans::parse(&line);
        let key = line.get(setting.key.clone()).unwrap_or_default();
        // Findings about a whole file also have line 1. So quote that line only if it has the
        // finding's key, or belongs to a flag file.
        let is_flags = (line.starts_with('-') || line.starts_with("krabka-format "))
            && line.contains("--node-id");
        let is_relevant =
            location.line > 1 || is_flags || self.key == Some(key) || self.title.contains(key);
        if key.is_empty() || !is_relevant {
            return group.element(annotate_snippets::Origin::path(path));
        }
        let is_about_key = self.code == Code::UnknownKey || setting.value.is_empty();
        let marked = if is_about_key {
            setting.key
        } else {
            setting.value
        };
        let snippet: Snippet<'_, Annotation<'_>> = Snippet::source(line).line_start(location.line);
        group.element(snippet.path(path).annotation(kind.span(marked)))
    }
}

/// Wraps a text as a column, if it fits one. Otherwise only escapes it, for [`wrap_long_lines`] to
/// wrap.
fn beside_label(text: &str, width: usize) -> String {
    let column = wrap_escaped(text, width);
    if width >= MIN_COLUMN
        && column
            .lines()
            .next()
            .is_none_or(|line| line.chars().count() <= width)
    {
        column
    } else {
        Shown(text).to_string()
    }
}

/// The byte ranges of the key and the value in a line such as `key=value`, `KEY: value` or
/// `- KEY=value`. A line of flags counts as one key.
struct SettingSpans {
    key: Range<usize>,
    value: Range<usize>,
}

impl SettingSpans {
    fn parse(line: &str) -> Self {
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
            let setting = SettingSpans::parse(line);
            assert_eq!([&line[setting.key], &line[setting.value]], [key, value]);
        }
    }
}
