//! The cause of a failed start, from what Kafka, its script and Java have printed. A log of any size is
//! read once, in constant memory.
//!
//! ```text
//! bytes --lines, json--> lines --line--> node, level, message --signs--> entries --start--> causes
//! ```

mod answer;
mod entry;
mod json;
mod line;
mod lines;
mod mask;
mod node;
mod sieve;
mod signs;
mod start;

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use alloc::{format, vec};

use krabka_format_formatter::filesystem::{Fault, ReadFile, fill};

use super::Examination;
use crate::explain::causes::{MARKS, Mark};
use line::{Line, Origin};
use lines::{Lines, MOST_LINE_BYTES};
use node::Node;
use signs::Signs;

/// The maximum number of services or pods in a log.
const MOST_SOURCES: usize = 256;

/// The number of bytes that are read at once, and that show whether a file is a log.
pub const HEAD_BYTES: usize = 64 << 10;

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
    let mut is_log = false;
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
    is_binary: bool,
}

impl Log {
    fn read(file: &mut dyn ReadFile, signs: &Signs) -> Result<Self, Fault> {
        let (mut log, mut lines) = (Self::default(), Lines::default());
        let mut buffer = zeroize::Zeroizing::new(vec![0; HEAD_BYTES]);
        let mut length = fill(file, &mut buffer)?;
        log.is_binary = lines::is_packed(buffer.get(..length).unwrap_or_default());
        while length > 0 && !log.is_binary {
            let bytes = buffer.get(..length).unwrap_or_default();
            lines.feed(bytes, &mut |number, line| log.add(number, line, signs));
            length = file.read(&mut buffer)?;
        }
        lines.finish(&mut |number, line| log.add(number, line, signs));
        log.long_lines = lines.cut;
        Ok(log)
    }

    fn add(&mut self, number: u64, bytes: &[u8], signs: &Signs) {
        let line = Line::of(bytes);
        let Some(node) = self.node(line.source) else {
            return;
        };
        if line.origin == Origin::Json {
            json::each_line(&line, signs, &mut |inner| node.add(number, inner, signs));
        } else {
            node.add(number, &line, signs);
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
        if self.is_binary {
            left_out.push("a packed file: unpack it into a pipe, as with zcat".into());
        }
        if self.long_lines > 0 {
            let most = MOST_LINE_BYTES >> 10;
            left_out.push(format!("what lines have beyond {most} KiB"));
        }
        if self.has_more_sources {
            left_out.push(format!("the services after the first {MOST_SOURCES}"));
        }
        left_out
    }
}
