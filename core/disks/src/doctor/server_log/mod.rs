//! The cause of a failed start, from what Kafka, its script and Java have printed. A log of any size is
//! read once, in constant memory. Only a Loki export is held in memory.
//!
//! ```text
//! bytes --gzip, loki, lines, json--> lines --line--> node, level, message --signs--> entries --start--> causes
//! ```

mod answer;
mod entry;
mod fields;
mod input;
mod json;
mod line;
mod lines;
mod loki;
mod mask;
mod node;
mod sieve;
mod signs;
mod start;
mod timestamp;

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Fault, ReadFile};
use krabka_format_formatter::records::kafka::compression::GzipFile;
use zeroize::Zeroizing;

use super::Examination;
use crate::explain::causes::{MARKS, Mark};
pub use input::HEAD_BYTES;
use input::{Input, InputError, MAX_DECOMPRESSED_BYTES, MAX_EXPORT_BYTES};
use line::{Line, Origin};
use lines::{Lines, MOST_LINE_BYTES};
use loki::ExportFormat;
use node::Node;
use signs::Signs;

/// The maximum number of services or pods in a log.
const MOST_SOURCES: usize = 256;

/// Opens a log, or standard input for `-`.
pub type OpenLog<'a> = &'a dyn Fn(&str) -> Result<Box<dyn ReadFile>, Fault>;

/// Reads logs, and judges the last start of each node in them.
pub fn examine_logs(paths: &[String], open: OpenLog<'_>) -> Examination {
    let signs = Signs::new();
    let mut answer = answer::LogAnswer::new(&signs, paths.len() > 1);
    for path in paths {
        let log = open(path).and_then(|mut file| Log::read(file.as_mut(), &signs));
        add(&mut answer, path, log);
    }
    answer.finish()
}

/// Does the same for one log that is open.
pub fn examine_log(file: &mut dyn ReadFile) -> Examination {
    let signs = Signs::new();
    let mut answer = answer::LogAnswer::new(&signs, false);
    add(&mut answer, "-", Log::read(file, &signs));
    answer.finish()
}

fn add(answer: &mut answer::LogAnswer<'_>, path: &str, log: Result<Log, Fault>) {
    match log {
        Ok(log) => {
            answer.leave_out(log.left_out());
            answer.add(path, log.nodes);
        }
        Err(fault) => answer.add_unread(path, fault),
    }
}

/// Returns whether the first bytes of a file are those of a log, and of no configuration.
pub fn is_server_log(head: &[u8]) -> bool {
    let head = head.get(..HEAD_BYTES).unwrap_or(head);
    if lines::is_binary(head) {
        return false;
    }
    let mut is_log = ExportFormat::detect(head).is_some();
    let mut look = |_, bytes: &[u8]| {
        let line = Line::of(bytes);
        let has = |text: &str| memchr::memmem::find(bytes, text.as_bytes()).is_some();
        let is_banner = |(text, mark): &(&str, Mark)| matches!(mark, Mark::Begins(_)) && has(text);
        let is_comment = matches!(bytes.trim_ascii_start().first(), Some(b'#' | b'!'));
        let is_of_logger = line.origin == Origin::Json && json::is_of_a_log(line.message);
        is_log |=
            !is_comment && (line.is_of_a_log() || is_of_logger || MARKS.iter().any(is_banner));
    };
    let mut lines = Lines::default();
    lines.feed(head, &mut look);
    lines.finish(&mut look);
    is_log
}

/// Returns whether the first bytes of a file have the sign of a cause. The last words of a script or of
/// Java have no other trait of a log.
pub fn shows_a_cause(head: &[u8]) -> bool {
    !lines::is_binary(head) && Signs::new().has_whole_sign(head)
}

/// The nodes of one file.
#[derive(Default)]
struct Log {
    nodes: Vec<Node>,
    /// The position of the node of the previous line.
    latest: usize,
    long_lines: u64,
    has_more_sources: bool,
    is_truncated: bool,
}

impl Log {
    fn read(file: &mut dyn ReadFile, signs: &Signs) -> Result<Self, Fault> {
        let input = Input::new(file)?;
        if !GzipFile::begins(input.head()) {
            return Self::read_text(input, u64::MAX, signs);
        }
        let mut gzip = GzipFile::new(Box::new(input));
        let mut log = Self::read_text(Input::new(&mut gzip)?, MAX_DECOMPRESSED_BYTES, signs)?;
        log.is_truncated = gzip.is_truncated();
        Ok(log)
    }

    /// Exceeding `max_bytes` is an error, because the last start is at the end.
    fn read_text(input: Input<'_>, max_bytes: u64, signs: &Signs) -> Result<Self, Fault> {
        if lines::is_packed(input.head()) {
            return Err(InputError::Archive.into());
        }
        if let Some(format) = ExportFormat::detect(input.head()) {
            return Self::read_export(input, format, signs);
        }
        let mut log = Self::default();
        let mut lines = Lines::default();
        let mut remaining = max_bytes;
        let mut add = |number, bytes: &[u8]| log.add(number, &Line::of(bytes), signs);
        input.each_block(&mut |block| {
            let length = u64::try_from(block.len()).unwrap_or(u64::MAX);
            remaining = remaining
                .checked_sub(length)
                .ok_or(InputError::GzipTooLarge)?;
            lines.feed(block, &mut add);
            Ok(())
        })?;
        lines.finish(&mut add);
        log.long_lines = lines.cut;
        Ok(log)
    }

    fn read_export(input: Input<'_>, format: ExportFormat, signs: &Signs) -> Result<Self, Fault> {
        let mut export = Zeroizing::new(Vec::new());
        input.each_block(&mut |block| {
            if export.len().saturating_add(block.len()) > MAX_EXPORT_BYTES {
                return Err(InputError::ExportTooLarge);
            }
            export.extend_from_slice(block);
            Ok(())
        })?;
        let mut log = Self::default();
        let mut lines = Lines::default();
        for record in format.records(&export)? {
            let mut add = |number, bytes: &[u8]| {
                let mut line = Line::of(bytes);
                if line.source.is_empty() {
                    line.source = record.node.0.as_bytes();
                }
                // Loki's time zone may differ from the logger's, so only a layout without times uses it.
                if line.level.is_some() || line.origin == Origin::Json {
                    line.time = line.time.or_else(|| record.timestamp.second_of_day());
                }
                log.add(number, &line, signs);
            };
            lines.feed(
                record.line.trim_end_matches(['\r', '\n']).as_bytes(),
                &mut add,
            );
            lines.finish(&mut add);
        }
        log.long_lines = lines.cut;
        Ok(log)
    }

    fn add(&mut self, number: u64, line: &Line<'_>, signs: &Signs) {
        let Some(node) = self.node(line.source) else {
            return;
        };
        if line.origin == Origin::Json {
            node.is_understood = node.is_understood || json::is_of_a_log(line.message);
            json::each_line(line, signs, &mut |inner| node.add(number, inner, signs));
        } else {
            node.is_understood = node.is_understood || line.level.is_some() || line.is_of_a_log();
            node.add(number, line, signs);
        }
    }

    fn node(&mut self, name: &[u8]) -> Option<&mut Node> {
        // Most logs name no node, and comparing empty names would still cost a call for each line.
        let is_named = |node: &Node| (name.is_empty() && node.name.is_empty()) || node.name == name;
        if !self.nodes.get(self.latest).is_some_and(is_named) {
            let known = self.nodes.iter().position(is_named);
            if known.is_none() && self.nodes.len() == MOST_SOURCES {
                self.has_more_sources = true;
                return None;
            }
            self.latest = known.unwrap_or(self.nodes.len());
            if known.is_none() {
                self.nodes.push(Node::new(name));
            }
        }
        self.nodes.get_mut(self.latest)
    }

    fn left_out(&self) -> Vec<String> {
        let mut left_out = Vec::new();
        if self.is_truncated {
            left_out.push("the end of a truncated gzip file, which may have a later start".into());
        }
        if self.long_lines > 0 {
            let most = MOST_LINE_BYTES >> 10;
            left_out.push(format!("the text after the first {most} KiB of a line"));
        }
        if self.has_more_sources {
            left_out.push(format!("the services after the first {MOST_SOURCES}"));
        }
        left_out
    }
}
