//! Splits the bytes of a log into lines, without colours and typography.

use alloc::vec::Vec;
use core::mem;

use memchr::{memchr, memchr2, memchr3};

/// The length up to which a line is read. A line of JSON has a whole stack trace.
pub(super) const MOST_LINE_BYTES: usize = 64 << 10;

const ESCAPE: u8 = 0x1b;

/// Gets each line that is not empty, with its number.
pub(super) type Visitor<'a> = &'a mut dyn FnMut(u64, &[u8]);

/// The state between two parts of a log.
#[derive(Default)]
pub(super) struct Lines {
    /// The beginning of a line whose end has not come yet.
    begun: Vec<u8>,
    is_too_long: bool,
    ended: u64,
    /// True if the last byte was CR, so that an LF ends no further line.
    is_after_return: bool,
    /// `None` before the first part.
    is_wide: Option<bool>,
    /// The number of lines that were too long.
    pub(super) cut: u64,
}

/// PowerShell redirects into UTF-16.
fn is_wide(head: &[u8]) -> bool {
    matches!(
        head,
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [1..=0xff, 0, 1..=0xff, 0, ..]
    )
}

/// Returns whether a file begins as gzip, Zstandard, xz, zip or tar do.
pub(super) fn is_packed(head: &[u8]) -> bool {
    let magics: [&[u8]; 4] = [b"\x1f\x8b", b"\x28\xb5\x2f\xfd", b"\xfd7zXZ", b"PK\x03\x04"];
    magics.iter().any(|magic| head.starts_with(magic))
        || matches!(head.get(257..263), Some(b"ustar\0" | b"ustar ") if head.contains(&0))
}

/// A segment is named `.log` too, and its records may be lines of logs.
pub(super) fn is_binary(head: &[u8]) -> bool {
    is_packed(head) || (!is_wide(head) && head.iter().take(8).any(|byte| *byte == 0))
}

impl Lines {
    pub(super) fn feed(&mut self, mut bytes: &[u8], visit: Visitor<'_>) {
        if self.is_wide.is_none() {
            self.is_wide = Some(is_wide(bytes));
            let marks: [&[u8]; 3] = [b"\xef\xbb\xbf", b"\xff\xfe", b"\xfe\xff"];
            let unmarked = marks.iter().find_map(|mark| bytes.strip_prefix(*mark));
            bytes = unmarked.unwrap_or(bytes);
        }
        if self.is_wide == Some(true) {
            // All signs are ASCII.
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
            // Most lines are whole and without colours, and are not copied.
            let special = memchr3(b'\n', b'\r', ESCAPE, bytes);
            let is_plain = special.is_some_and(|at| bytes.get(at) != Some(&ESCAPE));
            let end = if is_plain {
                special
            } else {
                memchr2(b'\n', b'\r', bytes)
            };
            let Some((line, [sign, rest @ ..])) = end.and_then(|end| bytes.split_at_checked(end))
            else {
                return self.keep(bytes);
            };
            let is_whole = self.begun.is_empty() && line.len() <= MOST_LINE_BYTES;
            if is_plain && is_ascii && is_whole {
                self.ended = self.ended.saturating_add(1);
                if !line.is_empty() {
                    visit(self.ended, line);
                }
            } else {
                self.keep(line);
                self.end_line(visit);
            }
            self.is_after_return = *sign == b'\r';
            bytes = rest;
        }
    }

    fn keep(&mut self, bytes: &[u8]) {
        let room = MOST_LINE_BYTES.saturating_sub(self.begun.len());
        self.is_too_long |= bytes.len() > room;
        self.begun
            .extend_from_slice(bytes.get(..room).unwrap_or(bytes));
    }

    fn end_line(&mut self, visit: Visitor<'_>) {
        self.ended = self.ended.saturating_add(1);
        let is_too_long = mem::take(&mut self.is_too_long);
        self.cut = self.cut.saturating_add(is_too_long.into());
        remove_colours(&mut self.begun);
        remove_typography(&mut self.begun);
        if !self.begun.is_empty() {
            visit(self.ended, &self.begun);
        }
        self.begun.clear();
    }
}

/// Removes each `ESC [ PARAMETERS LETTER`.
pub(super) fn remove_colours(line: &mut Vec<u8>) {
    if memchr(ESCAPE, line).is_none() {
        return;
    }
    let (mut is_in_sequence, mut is_after_escape) = (false, false);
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

/// A log that was pasted through a chat or a mail has their blanks, quotes and dashes.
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
