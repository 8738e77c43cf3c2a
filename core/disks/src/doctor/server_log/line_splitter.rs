//! Decodes a stream of log bytes, splits it into lines, and removes ANSI colours.

use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use krabka_format_config::text::{BlockDecoder, is_utf16};
use memchr::{memchr, memchr2, memchr3};

/// Longer lines are truncated. The limit is high, because a JSON line holds a whole stack trace.
pub(super) const MAX_LINE_BYTES: usize = 64 << 10;

const ESCAPE: u8 = 0x1b;

/// Receives the number and the bytes of each non-empty line.
pub(super) type Visitor<'a> = &'a mut dyn FnMut(u64, &[u8]);

/// An incremental line splitter, which is fed one block at a time.
#[derive(Default)]
pub(super) struct LineSplitter {
    /// The start of a line that continues in the next block.
    pending: Vec<u8>,
    is_too_long: bool,
    line_number: u64,
    /// True if the last byte was CR, so that an LF ends no further line.
    is_after_return: bool,
    decoder: BlockDecoder,
    decoded: Vec<u8>,
    /// The number of lines that were too long.
    pub(super) truncated_lines: u64,
}

/// Returns whether a file begins as gzip, Zstandard, xz, zip or tar do.
pub(super) fn is_archive(head: &[u8]) -> bool {
    let magics: [&[u8]; 4] = [b"\x1f\x8b", b"\x28\xb5\x2f\xfd", b"\xfd7zXZ", b"PK\x03\x04"];
    magics.iter().any(|magic| head.starts_with(magic))
        || matches!(head.get(257..263), Some(b"ustar\0" | b"ustar ") if head.contains(&0))
}

/// Detects archives and segments. A segment is also named `.log`, and its records may be log lines.
pub(super) fn is_binary(head: &[u8]) -> bool {
    is_archive(head) || (!is_utf16(head) && head.iter().take(8).any(|byte| *byte == 0))
}

impl LineSplitter {
    pub(super) fn feed(&mut self, bytes: &[u8], visit: Visitor<'_>) {
        let mut decoded = mem::take(&mut self.decoded);
        for block in bytes.chunks(MAX_LINE_BYTES) {
            let text = self.decoder.decode(block, &mut decoded, 0);
            self.split(text, visit);
        }
        self.decoded = decoded;
    }

    pub(super) fn finish(&mut self, visit: Visitor<'_>) {
        self.end_line(visit);
    }

    fn split(&mut self, mut bytes: &[u8], visit: Visitor<'_>) {
        let is_ascii = bytes.is_ascii();
        while let Some(first) = bytes.first() {
            if mem::take(&mut self.is_after_return) && *first == b'\n' {
                bytes = bytes.get(1..).unwrap_or_default();
                continue;
            }
            // Most lines are complete and have no colours, so they need no copy.
            let special = memchr3(b'\n', b'\r', ESCAPE, bytes);
            let is_plain = special.is_some_and(|at| bytes.get(at) != Some(&ESCAPE));
            let end = if is_plain {
                special
            } else {
                memchr2(b'\n', b'\r', bytes)
            };
            let Some((line, [terminator, rest @ ..])) =
                end.and_then(|end| bytes.split_at_checked(end))
            else {
                return self.buffer(bytes);
            };
            let is_whole = self.pending.is_empty() && line.len() <= MAX_LINE_BYTES;
            if is_plain && is_ascii && is_whole {
                self.line_number = self.line_number.saturating_add(1);
                if !line.is_empty() {
                    visit(self.line_number, line);
                }
            } else {
                self.buffer(line);
                self.end_line(visit);
            }
            self.is_after_return = *terminator == b'\r';
            bytes = rest;
        }
    }

    fn buffer(&mut self, bytes: &[u8]) {
        let capacity = MAX_LINE_BYTES.saturating_sub(self.pending.len());
        self.is_too_long |= bytes.len() > capacity;
        self.pending
            .extend_from_slice(bytes.get(..capacity).unwrap_or(bytes));
    }

    fn end_line(&mut self, visit: Visitor<'_>) {
        self.line_number = self.line_number.saturating_add(1);
        let is_too_long = mem::take(&mut self.is_too_long);
        self.truncated_lines = self.truncated_lines.saturating_add(is_too_long.into());
        remove_colours(&mut self.pending);
        restore_ascii(&mut self.pending);
        if !self.pending.is_empty() {
            visit(self.line_number, &self.pending);
        }
        self.pending.clear();
    }
}

/// Removes each `ESC [ PARAMETERS LETTER`.
pub(super) fn remove_colours(line: &mut Vec<u8>) {
    if memchr(ESCAPE, line).is_none() {
        return;
    }
    let mut is_in_sequence = false;
    let mut is_after_escape = false;
    line.retain(|&byte| {
        if mem::replace(&mut is_after_escape, byte == ESCAPE) && byte == b'[' {
            is_in_sequence = true;
            return false;
        }
        let is_kept = !is_in_sequence && byte != ESCAPE;
        is_in_sequence &= !byte.is_ascii_alphabetic();
        is_kept
    });
}

/// The patterns need plain spaces and apostrophes, which a log loses in a chat or a ticket.
fn restore_ascii(line: &mut Vec<u8>) {
    if !line.is_ascii() {
        let text = String::from_utf8_lossy(line);
        *line = text.replace('\u{a0}', " ").replace('’', "'").into_bytes();
    }
}
