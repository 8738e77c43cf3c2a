//! The comments that accept a finding: `# krabka-format: ignore NAME, NAME`.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::text_file::TextFile;
use memchr::memmem;

use super::file_kind::has_ending;
use super::marks::{has, searchable};
use super::selector::Selector;

const MARK: &str = "krabka-format: ignore ";

/// What the comments of a file accept, by the number of the line that they are about.
#[derive(Default)]
pub(crate) struct Comments(BTreeMap<usize, Vec<Selector>>);

impl Comments {
    pub(crate) fn of(path: &str, bytes: &[u8]) -> Self {
        let mut comments = Self::default();
        if !has(&searchable(bytes), MARK) {
            return comments;
        }
        let Ok(file) = TextFile::decode(bytes) else {
            return comments;
        };
        for (number, line) in file.lines() {
            let Some(at) = memmem::find(line, MARK.as_bytes()) else {
                continue;
            };
            let (before, comment) = line.split_at_checked(at).unwrap_or_default();
            let Some(before) = before.trim_ascii_end().strip_suffix(b"#") else {
                continue;
            };
            let selectors = selectors(comment.get(MARK.len()..).unwrap_or_default());
            if before.trim_ascii().is_empty() {
                comments.add(number.saturating_add(1), &selectors);
                // The first line also stands for the whole file.
                comments.add(number, &selectors);
            } else if !has_ending(path, &["properties"]) {
                // Kafka takes a comment behind a value for a part of it.
                comments.add(number, &selectors);
            }
        }
        comments
    }

    fn add(&mut self, line: usize, selectors: &[Selector]) {
        self.0.entry(line).or_default().extend_from_slice(selectors);
    }

    pub(crate) fn about(&self, line: usize) -> &[Selector] {
        self.0.get(&line).map_or(&[], Vec::as_slice)
    }
}

/// Reads a list with commas. A reason may follow its last name.
fn selectors(text: &[u8]) -> Vec<Selector> {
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
