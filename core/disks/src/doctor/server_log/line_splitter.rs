//! Splits a stream of log bytes into lines. It removes ANSI colours, and converts UTF-16 and
//! typographic punctuation to ASCII.

use alloc::vec::Vec;
use core::mem;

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
    /// `None` before the first block.
    is_utf16: Option<bool>,
    /// The number of lines that were too long.
    pub(super) truncated_lines: u64,
}

/// Detects UTF-16, which PowerShell's `>` writes.
fn is_utf16(head: &[u8]) -> bool {
    matches!(
        head,
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [1..=0xff, 0, 1..=0xff, 0, ..]
    )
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
    pub(super) fn feed(&mut self, mut bytes: &[u8], visit: Visitor<'_>) {
        if self.is_utf16.is_none() {
            self.is_utf16 = Some(is_utf16(bytes));
            let byte_order_marks: [&[u8]; 3] = [b"\xef\xbb\xbf", b"\xff\xfe", b"\xfe\xff"];
            let unmarked = byte_order_marks
                .iter()
                .find_map(|mark| bytes.strip_prefix(*mark));
            bytes = unmarked.unwrap_or(bytes);
        }
        if self.is_utf16 == Some(true) {
            // All patterns are ASCII, so dropping the zero bytes is enough.
            let narrow: Vec<u8> = bytes.iter().copied().filter(|byte| *byte != 0).collect();
            return self.split(&narrow, visit);
        }
        self.split(bytes, visit);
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
        remove_typography(&mut self.pending);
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

/// Replaces the non-breaking spaces, curly quotes and dashes that chat and mail programs insert.
fn remove_typography(line: &mut Vec<u8>) {
    if line.is_ascii() {
        return;
    }
    let typeset = mem::take(line);
    let mut rest = typeset.as_slice();
    loop {
        let (byte, after) = match rest {
            [0xc2, 0xa0, after @ ..] => (b' ', after),
            [0xe2, 0x80, 0x90..=0x94, after @ ..] => (b'-', after),
            [0xe2, 0x80, 0x98 | 0x99, after @ ..] => (b'\'', after),
            [0xe2, 0x80, 0x9c | 0x9d, after @ ..] => (b'"', after),
            [byte, after @ ..] => (*byte, after),
            [] => return,
        };
        line.push(byte);
        rest = after;
    }
}
