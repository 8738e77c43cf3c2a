//! The rows of `table.tsv`. The compiler makes an index of them.

use core::fmt;

use memchr::{memchr, memchr_iter};

pub(super) const TEXT: &str = include_str!("table.tsv");

/// The numbers of a version. It is displayed without a patch of 0, as the table has it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Numbers {
    pub(super) major: u16,
    pub(super) minor: u16,
    pub(super) patch: u16,
}

impl fmt::Display for Numbers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.major, self.minor)?;
        match self.patch {
            0 => Ok(()),
            patch => write!(f, ".{patch}"),
        }
    }
}

impl Numbers {
    pub(super) fn parse(version: &str) -> Option<Self> {
        // Each row has two versions, and almost all are this short.
        if let [major @ b'0'..=b'9', b'.', minor @ b'0'..=b'9'] = *version.as_bytes() {
            let [major, minor] = [major, minor].map(|digit| u16::from(digit & 0xf));
            return Some(Self {
                major,
                minor,
                patch: 0,
            });
        }
        if version.len() < 3 {
            return None;
        }
        let mut numbers = version.split('.').map(str::parse);
        Some(Self {
            major: numbers.next()?.ok()?,
            minor: numbers.next()?.ok()?,
            patch: numbers.next().unwrap_or(Ok(0)).ok()?,
        })
    }

    fn is_in(self, since: Self, until: Option<Self>) -> bool {
        since <= self && until.is_none_or(|until| self < until)
    }

    pub(super) const fn without_patch(self) -> Self {
        Self { patch: 0, ..self }
    }
}

/// The definition of a key in a run of releases.
#[derive(Debug)]
pub(super) struct KeyRow {
    pub(super) scope: &'static str,
    pub(super) key: &'static str,
    pub(super) since: Numbers,
    /// The first release for which the row no longer holds.
    pub(super) until: Option<Numbers>,
    pub(super) value_type: &'static str,
    pub(super) default: &'static str,
    pub(super) check: &'static str,
    pub(super) arguments: &'static str,
}

impl KeyRow {
    /// Parses the first line of a text.
    fn parse(text: &'static str) -> Option<Self> {
        let line = text.get(..memchr(b'\n', text.as_bytes()).unwrap_or(text.len()))?;
        let (ends, mut start) = (memchr_iter(b'\t', line.as_bytes()), 0);
        let mut columns = ends.chain([line.len()]).filter_map(|end| {
            let column = line.get(start..end);
            start = end.saturating_add(1);
            column
        });
        Some(Self {
            scope: columns.next()?,
            key: columns.next()?,
            since: Numbers::parse(columns.next()?)?,
            until: Numbers::parse(columns.next()?),
            value_type: columns.next()?,
            default: columns.next()?,
            check: columns.next()?,
            arguments: columns.next().unwrap_or_default(),
        })
    }

    pub(super) fn holds_for(&self, release: Numbers) -> bool {
        release.is_in(self.since, self.until)
    }
}

/// Returns the minor releases of the versions in the first line.
pub(super) fn releases() -> impl Iterator<Item = Numbers> {
    let versions = TEXT.lines().next().unwrap_or_default();
    let versions = versions.split(' ').filter_map(Numbers::parse);
    let mut last = None;
    let releases = versions.map(Numbers::without_patch);
    releases.filter(move |release| last.replace(*release) != Some(*release))
}

pub(super) fn rows() -> impl Iterator<Item = KeyRow> {
    TEXT.lines().filter_map(KeyRow::parse)
}

/// Returns the names of the keys in all releases. A name with several rows is repeated.
pub(super) fn names(scope: &str) -> impl Iterator<Item = &'static str> {
    let rests = TEXT
        .lines()
        .filter_map(move |line| line.strip_prefix(scope));
    rests.filter_map(|rest| rest.split('\t').nth(1))
}

/// The rows of one key, as the positions of their lines. Most look-ups only ask whether a key exists
/// or is a password, so a line is parsed when it is asked for.
#[derive(Debug, Clone, Copy)]
pub(super) struct Rows(&'static [u16]);

impl Rows {
    pub(super) fn of(scope: &str, key: &str) -> Option<Self> {
        let end_of_key = scope.len().saturating_add(key.len()).saturating_add(1);
        let is_of_key = |start: &&u16| {
            // Most other rows have a key of another length.
            if text_from(**start).as_bytes().get(end_of_key) != Some(&b'\t') {
                return false;
            }
            let behind_scope = text_from(**start).strip_prefix(scope);
            let from_key = behind_scope.and_then(|rest| rest.strip_prefix('\t'));
            from_key.is_some_and(|rest| rest.starts_with(key)) && !key.contains('\t')
        };
        let slots = SLOT_LINES.get(slot_of(key.as_bytes())..)?.iter();
        slots.take_while(|line| **line != 0).find_map(|line| {
            let rest = LINE_STARTS.get(usize::from(*line)..)?;
            let starts = rest.get(..rest.iter().take_while(is_of_key).count())?;
            (!starts.is_empty()).then_some(Self(starts))
        })
    }

    pub(super) fn parsed(self) -> impl Iterator<Item = KeyRow> {
        (self.0.iter()).filter_map(|start| KeyRow::parse(text_from(*start)))
    }

    /// Returns whether a row holds for a release. It reads only the columns `since` and `until`.
    pub(super) fn has_release(self, release: Numbers) -> bool {
        self.0.iter().any(|start| holds(text_from(*start), release))
    }

    /// Returns the row that holds for a release, and parses no other.
    pub(super) fn of_release(self, release: Numbers) -> Option<KeyRow> {
        let mut texts = self.0.iter().map(|start| text_from(*start));
        KeyRow::parse(texts.find(|text| holds(text, release))?)
    }

    /// Returns the column `value_type` of each row.
    pub(super) fn value_types(self) -> impl Iterator<Item = &'static str> {
        self.0.iter().filter_map(|start| {
            let text = text_from(*start);
            let mut tabs = memchr_iter(b'\t', text.as_bytes());
            text.get(tabs.nth(3)?.saturating_add(1)..tabs.next()?)
        })
    }
}

/// Returns whether the row in the first line of a text holds for a release.
fn holds(text: &str, release: Numbers) -> bool {
    let mut tabs = memchr_iter(b'\t', text.as_bytes());
    let (Some(first), Some(second), Some(third)) = (tabs.nth(1), tabs.next(), tabs.next()) else {
        return false;
    };
    let between = |tab: usize, end| Numbers::parse(text.get(tab.saturating_add(1)..end)?);
    between(first, second).is_some_and(|since| release.is_in(since, between(second, third)))
}

fn text_from(start: u16) -> &'static str {
    TEXT.get(usize::from(start)..).unwrap_or_default()
}

/// The position of each line. A check looks up each key of each node, and some dozen defaults.
static LINE_STARTS: [u16; count_lines()] = line_starts();

const fn count_lines() -> usize {
    let (mut rest, mut count) = (TEXT.as_bytes(), 0_usize);
    while let [byte, after @ ..] = rest {
        if *byte == b'\n' {
            count = count.saturating_add(1);
        }
        rest = after;
    }
    count
}

#[expect(
    clippy::indexing_slicing,
    clippy::arithmetic_side_effects,
    clippy::as_conversions,
    reason = "it runs in the compiler, so a table that is too long fails the build"
)]
const fn line_starts<const LINES: usize>() -> [u16; LINES] {
    let (mut starts, mut position, mut line) = ([0; LINES], 0_u16, 1);
    while line < LINES {
        position += 1;
        if TEXT.as_bytes()[position as usize - 1] == b'\n' {
            starts[line] = position;
            line += 1;
        }
    }
    starts
}

const SLOTS: usize = 2048;

/// The number of each row's line, at the slot of its key or in the next free one. 0 marks a free slot.
/// The rows of a key are adjacent, so a search meets the first one first.
static SLOT_LINES: [u16; SLOTS + 64] = slot_lines();

/// Hashes a key, four bytes at a time. The last few bytes count only for the length.
#[expect(clippy::as_conversions, reason = "`From` is not const")]
const fn slot_of(mut key: &[u8]) -> usize {
    let mut hash = key.len();
    while let Some((word, rest)) = key.split_first_chunk() {
        let mixed = u32::from_le_bytes(*word).wrapping_mul(0x9e37_79b1) >> 16;
        (hash, key) = (hash.wrapping_mul(31).wrapping_add(mixed as usize), rest);
    }
    hash % SLOTS
}

#[expect(
    clippy::indexing_slicing,
    clippy::arithmetic_side_effects,
    clippy::as_conversions,
    reason = "it runs in the compiler, so a table that is too full fails the build"
)]
const fn slot_lines<const LENGTH: usize>() -> [u16; LENGTH] {
    // The first two lines are comments.
    let (mut slots, mut line) = ([0; LENGTH], 2_u16);
    while (line as usize) < LINE_STARTS.len() {
        let mut behind_scope = LINE_STARTS[line as usize] as usize;
        while TEXT.as_bytes()[behind_scope - 1] != b'\t' {
            behind_scope += 1;
        }
        let (from_key, mut length) = (TEXT.as_bytes().split_at(behind_scope).1, 0);
        while from_key[length] != b'\t' {
            length += 1;
        }
        let mut slot = slot_of(from_key.split_at(length).0);
        while slots[slot] != 0 {
            slot += 1;
        }
        slots[slot] = line;
        line += 1;
    }
    slots
}
