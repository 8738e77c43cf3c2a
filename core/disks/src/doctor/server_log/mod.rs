//! Finds the cause of a failed start in the output of Kafka, its start script and the JVM.
//!
//! A log of any size is read once, in constant memory. Only a Loki export is held in memory. The
//! known causes and their patterns are in `causes`.
//!
//! | file | job |
//! |---|---|
//! | `input`, `loki`, `timestamp`, `line_splitter` | turn the input into lines |
//! | `line`, `json`, `krabka` | parse a line into source, time, level and message |
//! | `matcher`, `sampled_search` | find pattern fragments in a message |
//! | `node`, `entry` | group one node's lines into entries and start attempts |
//! | `commands` | finds where the output of another command begins |
//! | `start` | decides the outcome of one start attempt |
//! | `losses` | collects the partitions that have lost records |
//! | `report` | turns outcomes into findings |
//! | `mask`, `known_messages`, `fixed_words` | hide secrets in quoted lines |

mod causes;
mod commands;
mod entry;
mod fixed_words;
mod input;
mod json;
mod known_messages;
mod krabka;
mod line;
mod line_splitter;
mod loki;
mod losses;
mod mask;
mod matcher;
mod node;
mod report;
mod start;
mod timestamp;

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Fault, ReadFile};
use krabka_format_formatter::internal::records::kafka::compression::GzipFile;
use zeroize::Zeroizing;

use super::Examination;
use causes::{MARKS, Mark};
pub use input::HEAD_BYTES;
use input::{Input, InputError, MAX_DECOMPRESSED_BYTES, MAX_EXPORT_BYTES};
use line::{Line, Origin};
use line_splitter::{LineSplitter, MAX_LINE_BYTES};
use loki::ExportFormat;
use matcher::Matcher;
use node::Node;

/// The maximum number of services or pods in a log.
const MAX_SOURCES: usize = 256;

/// Opens a log, or standard input for `-`.
pub type OpenLog<'a> = &'a dyn Fn(&str) -> Result<Box<dyn ReadFile>, Fault>;

/// Reads logs, and diagnoses the last start of each node in them.
pub fn examine_logs(paths: &[String], open: OpenLog<'_>) -> Examination {
    let matcher = Matcher::new();
    let mut report = report::ReportBuilder::new(&matcher, paths.len() > 1);
    for path in paths {
        let log = open(path).and_then(|mut file| Log::read(file.as_mut(), &matcher));
        add_to_report(&mut report, path, log);
    }
    report.finish()
}

/// Like [`examine_logs`], for a single open log.
pub fn examine_log(file: &mut dyn ReadFile) -> Examination {
    let matcher = Matcher::new();
    let mut report = report::ReportBuilder::new(&matcher, false);
    add_to_report(&mut report, "-", Log::read(file, &matcher));
    report.finish()
}

fn add_to_report(report: &mut report::ReportBuilder<'_>, path: &str, log: Result<Log, Fault>) {
    match log {
        Ok(log) => {
            report.add_not_read(log.not_read());
            report.add(path, log.nodes);
        }
        Err(fault) => report.add_read_error(path, fault),
    }
}

/// Returns whether the first bytes of a file show that it is a server log, and not a configuration.
pub fn is_server_log(head: &[u8]) -> bool {
    let head = head.get(..HEAD_BYTES).unwrap_or(head);
    if line_splitter::is_binary(head) {
        return false;
    }
    let mut is_log = ExportFormat::detect(head).is_some();
    let mut check_line = |_, bytes: &[u8]| {
        let line = Line::parse(bytes);
        let has = |text: &str| memchr::memmem::find(bytes, text.as_bytes()).is_some();
        let is_banner = |(text, mark): &(&str, Mark)| matches!(mark, Mark::Begins(_)) && has(text);
        let is_comment = matches!(bytes.trim_ascii_start().first(), Some(b'#' | b'!'));
        let is_json_log = line.origin == Origin::Json && json::looks_like_log(line.message);
        is_log |= !is_comment
            && (line.looks_like_log()
                || krabka::exit_message(&line, false).is_some()
                || is_json_log
                || MARKS.iter().any(is_banner));
    };
    let mut lines = LineSplitter::default();
    lines.feed(head, &mut check_line);
    lines.finish(&mut check_line);
    is_log
}

/// Returns whether the first bytes of a file match a known cause. This detects the error output of
/// a script or the JVM, which does not otherwise look like a log.
pub fn matches_known_cause(head: &[u8]) -> bool {
    let matcher = Matcher::new();
    let mut unpadded = (head.split(|byte| *byte == b'\n')).filter_map(commands::without_padding);
    !line_splitter::is_binary(head)
        && (matcher.matches_any_pattern(head)
            || unpadded.any(|line| matcher.matches_any_pattern(&line)))
}

/// The nodes of one file.
#[derive(Default)]
struct Log {
    nodes: Vec<Node>,
    /// The index of the node that wrote the previous line.
    current_node: usize,
    long_lines: u64,
    has_more_sources: bool,
    is_truncated: bool,
}

impl Log {
    fn read(file: &mut dyn ReadFile, matcher: &Matcher) -> Result<Self, Fault> {
        let input = Input::new(file)?;
        if !GzipFile::has_magic(input.head()) {
            return Self::read_text(input, u64::MAX, matcher);
        }
        let mut gzip = GzipFile::new(Box::new(input));
        let mut log = Self::read_text(Input::new(&mut gzip)?, MAX_DECOMPRESSED_BYTES, matcher)?;
        log.is_truncated = gzip.is_truncated();
        Ok(log)
    }

    /// Exceeding `max_bytes` is an error, because the last start is at the end.
    fn read_text(input: Input<'_>, max_bytes: u64, matcher: &Matcher) -> Result<Self, Fault> {
        if line_splitter::is_archive(input.head()) {
            return Err(InputError::Archive.into());
        }
        if let Some(format) = ExportFormat::detect(input.head()) {
            return Self::read_export(input, format, matcher);
        }
        let mut log = Self::default();
        let mut lines = LineSplitter::default();
        let mut remaining = max_bytes;
        let mut add = |number, bytes: &[u8]| log.add(number, &Line::parse(bytes), matcher);
        input.each_block(&mut |block| {
            let length = u64::try_from(block.len()).unwrap_or(u64::MAX);
            remaining = remaining
                .checked_sub(length)
                .ok_or(InputError::GzipTooLarge)?;
            lines.feed(block, &mut add);
            Ok(())
        })?;
        lines.finish(&mut add);
        log.long_lines = lines.truncated_lines;
        Ok(log)
    }

    fn read_export(
        input: Input<'_>,
        format: ExportFormat,
        matcher: &Matcher,
    ) -> Result<Self, Fault> {
        let mut export = Zeroizing::new(Vec::new());
        input.each_block(&mut |block| {
            if export.len().saturating_add(block.len()) > MAX_EXPORT_BYTES {
                return Err(InputError::ExportTooLarge);
            }
            export.extend_from_slice(block);
            Ok(())
        })?;
        let mut log = Self::default();
        let mut lines = LineSplitter::default();
        for record in format.records(&export)? {
            let mut add = |number, bytes: &[u8]| {
                let mut line = Line::parse(bytes);
                if line.source.is_empty() {
                    line.source = record.node.0.as_bytes();
                }
                // Loki's time zone may differ from the logger's, so only a layout without times
                // uses it.
                if line.level.is_some() || line.origin == Origin::Json {
                    line.time = line.time.or_else(|| record.timestamp.second_of_day());
                }
                log.add(number, &line, matcher);
            };
            lines.feed(
                record.line.trim_end_matches(['\r', '\n']).as_bytes(),
                &mut add,
            );
            lines.finish(&mut add);
        }
        log.long_lines = lines.truncated_lines;
        Ok(log)
    }

    fn add(&mut self, number: u64, line: &Line<'_>, matcher: &Matcher) {
        let Some(node) = self.node(line.source) else {
            return;
        };
        if line.origin == Origin::Json {
            node.is_understood = node.is_understood || json::looks_like_log(line.message);
            json::each_line(line, matcher, &mut |inner| node.add(number, inner, matcher));
        } else {
            node.is_understood =
                node.is_understood || line.level.is_some() || line.looks_like_log();
            node.add(number, line, matcher);
        }
    }

    fn node(&mut self, name: &[u8]) -> Option<&mut Node> {
        // Most logs name no node, and comparing empty names would still cost a call for each line.
        let is_named = |node: &Node| (name.is_empty() && node.name.is_empty()) || node.name == name;
        if !self.nodes.get(self.current_node).is_some_and(is_named) {
            let known = self.nodes.iter().position(is_named);
            if known.is_none() && self.nodes.len() == MAX_SOURCES {
                self.has_more_sources = true;
                return None;
            }
            self.current_node = known.unwrap_or(self.nodes.len());
            if known.is_none() {
                self.nodes.push(Node::new(name));
            }
        }
        self.nodes.get_mut(self.current_node)
    }

    fn not_read(&self) -> Vec<String> {
        let mut not_read = Vec::new();
        if self.is_truncated {
            not_read.push("the end of a truncated gzip file, which may have a later start".into());
        }
        if self.long_lines > 0 {
            let max_kib = MAX_LINE_BYTES >> 10;
            not_read.push(format!("the text after the first {max_kib} KiB of a line"));
        }
        if self.has_more_sources {
            not_read.push(format!("the services after the first {MAX_SOURCES}"));
        }
        not_read
    }
}
