//! Parses the comments that ignore a finding: `# krabka-format: ignore NAME, NAME`.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_config::text::TextFile;
use memchr::memmem;

use super::file_kind::has_extension;
use super::keywords::contains_text;
use super::selector::Selector;

const DIRECTIVE: &str = "krabka-format: ignore ";

/// The ignore comments of one file, by the number of the line that they apply to.
#[derive(Default)]
pub(crate) struct IgnoreComments(BTreeMap<usize, Vec<Selector>>);

impl IgnoreComments {
    pub(crate) fn parse(path: &str, bytes: &[u8]) -> Self {
        let mut comments = Self::default();
        if !contains_text(&TextFile::lossy(bytes), DIRECTIVE) {
            return comments;
        }
        let Ok(file) = TextFile::decode(bytes) else {
            return comments;
        };
        for (number, line) in file.lines() {
            let Some(at) = memmem::find(line, DIRECTIVE.as_bytes()) else {
                continue;
            };
            let (before, comment) = line.split_at_checked(at).unwrap_or_default();
            let Some(before) = before.trim_ascii_end().strip_suffix(b"#") else {
                continue;
            };
            let selectors = parse_selectors(comment.get(DIRECTIVE.len()..).unwrap_or_default());
            if before.trim_ascii().is_empty() {
                comments.add(number.saturating_add(1), &selectors);
                // The comment also covers its own line: findings about the whole file have line 1.
                comments.add(number, &selectors);
            } else if !has_extension(path, &["properties"]) {
                // A trailing comment. In a properties file, Kafka would read it as part of the
                // value.
                comments.add(number, &selectors);
            }
        }
        comments
    }

    fn add(&mut self, line: usize, selectors: &[Selector]) {
        self.0.entry(line).or_default().extend_from_slice(selectors);
    }

    pub(crate) fn for_line(&self, line: usize) -> &[Selector] {
        self.0.get(&line).map_or(&[], Vec::as_slice)
    }
}

/// Parses a comma-separated list of names. A free-text reason may follow the last one.
fn parse_selectors(text: &[u8]) -> Vec<Selector> {
    let mut selectors = Vec::new();
    for item in text.split(|byte| *byte == b',') {
        let mut words = item.trim_ascii().split(u8::is_ascii_whitespace);
        let name = words.next().and_then(|name| str::from_utf8(name).ok());
        selectors.extend(name.and_then(Selector::parse));
        if words.next().is_some() {
            break;
        }
    }
    selectors
}
