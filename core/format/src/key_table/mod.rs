//! Reads Kafka's configuration keys from `table.tsv`, through a hash index that is built at compile
//! time. `tests/kafka/definitions` generates the table from Kafka's own `ConfigDef`.
//!
//! The formatter asks only whether a key exists or is a password. The module `definitions` of
//! `krabka-format-disks` validates values.
//!
//! Line 1 lists the recorded Kafka versions, and line 2 names the columns. Every other line is a
//! [`KeyRow`]. A key whose definition has changed has several adjacent rows.

use core::fmt;

use memchr::{memchr, memchr_iter};

const TEXT: &str = include_str!("table.tsv");

/// A Kafka version. As in the table, `Display` omits a patch number of 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Version {
    pub major: u16,
    pub minor: u16,
    pub patch: u16,
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.major, self.minor)?;
        match self.patch {
            0 => Ok(()),
            patch => write!(f, ".{patch}"),
        }
    }
}

impl Version {
    pub fn parse(version: &str) -> Option<Self> {
        // Fast path: each row has two version columns, and most versions look like `4.1`.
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

    fn is_in_range(self, since: Self, until: Option<Self>) -> bool {
        since <= self && until.is_none_or(|until| self < until)
    }

    #[must_use]
    pub const fn without_patch(self) -> Self {
        Self { patch: 0, ..self }
    }
}

/// The definition of a key in a range of versions.
#[derive(Debug)]
pub struct KeyRow {
    pub scope: &'static str,
    pub key: &'static str,
    pub since: Version,
    /// The first version to which the row no longer applies.
    pub until: Option<Version>,
    pub value_type: &'static str,
    pub default: &'static str,
    pub validator: &'static str,
    pub arguments: &'static str,
}

impl KeyRow {
    /// Parses the first line of a text.
    fn parse(text: &'static str) -> Option<Self> {
        let line = text.get(..memchr(b'\n', text.as_bytes()).unwrap_or(text.len()))?;
        let ends = memchr_iter(b'\t', line.as_bytes());
        let mut start = 0;
        let mut columns = ends.chain([line.len()]).filter_map(|end| {
            let column = line.get(start..end);
            start = end.saturating_add(1);
            column
        });
        Some(Self {
            scope: columns.next()?,
            key: columns.next()?,
            since: Version::parse(columns.next()?)?,
            until: Version::parse(columns.next()?),
            value_type: columns.next()?,
            default: columns.next()?,
            validator: columns.next()?,
            arguments: columns.next().unwrap_or_default(),
        })
    }

    pub fn applies_to(&self, release: Version) -> bool {
        release.is_in_range(self.since, self.until)
    }
}

/// Returns the distinct minor releases that the table's first line lists.
pub fn releases() -> impl Iterator<Item = Version> {
    let versions = TEXT.lines().next().unwrap_or_default();
    let versions = versions.split(' ').filter_map(Version::parse);
    let mut last = None;
    let releases = versions.map(Version::without_patch);
    releases.filter(move |release| last.replace(*release) != Some(*release))
}

pub fn rows() -> impl Iterator<Item = KeyRow> {
    TEXT.lines().filter_map(KeyRow::parse)
}

/// Returns the names of the keys in all releases. A name with several rows is repeated.
pub fn names(scope: &str) -> impl Iterator<Item = &'static str> {
    let after_scopes = TEXT
        .lines()
        .filter_map(move |line| line.strip_prefix(scope));
    after_scopes.filter_map(|rest| rest.split('\t').nth(1))
}

/// The rows of one key, as byte offsets into the table. Rows are parsed on demand, because most
/// lookups only ask whether a key exists or is a password.
#[derive(Debug, Clone, Copy)]
pub struct KeyRows(&'static [u16]);

impl KeyRows {
    pub fn find(scope: &str, key: &str) -> Option<Self> {
        let end_of_key = scope.len().saturating_add(key.len()).saturating_add(1);
        let is_row_for_key = |start: &&u16| {
            // Rules out a longer key that begins with this one.
            if text_from(**start).as_bytes().get(end_of_key) != Some(&b'\t') {
                return false;
            }
            let after_scope = text_from(**start).strip_prefix(scope);
            let from_key = after_scope.and_then(|rest| rest.strip_prefix('\t'));
            from_key.is_some_and(|rest| rest.starts_with(key)) && !key.contains('\t')
        };
        let slots = SLOT_LINES.get(hash_slot(key.as_bytes())..)?.iter();
        slots.take_while(|line| **line != 0).find_map(|line| {
            let rest = LINE_STARTS.get(usize::from(*line)..)?;
            let starts = rest.get(..rest.iter().take_while(is_row_for_key).count())?;
            (!starts.is_empty()).then_some(Self(starts))
        })
    }

    pub fn parsed(self) -> impl Iterator<Item = KeyRow> {
        (self.0.iter()).filter_map(|start| KeyRow::parse(text_from(*start)))
    }

    /// Returns whether any row applies to a release. Parses only `since` and `until`.
    pub fn has_release(self, release: Version) -> bool {
        self.0
            .iter()
            .any(|start| row_applies_to(text_from(*start), release))
    }

    /// Returns the row that applies to a release, without fully parsing the other rows.
    pub fn for_release(self, release: Version) -> Option<KeyRow> {
        let mut texts = self.0.iter().map(|start| text_from(*start));
        KeyRow::parse(texts.find(|text| row_applies_to(text, release))?)
    }

    /// Returns whether the key is a password in any release.
    pub fn is_password(self) -> bool {
        self.value_types().any(|name| name == "PASSWORD")
    }

    /// Returns the column `value_type` of each row.
    fn value_types(self) -> impl Iterator<Item = &'static str> {
        self.0.iter().filter_map(|start| {
            let text = text_from(*start);
            let mut tabs = memchr_iter(b'\t', text.as_bytes());
            text.get(tabs.nth(3)?.saturating_add(1)..tabs.next()?)
        })
    }
}

/// Returns whether the row at the start of `text` applies to a release.
fn row_applies_to(text: &str, release: Version) -> bool {
    let mut tabs = memchr_iter(b'\t', text.as_bytes());
    let (Some(before_since), Some(before_until), Some(after_until)) =
        (tabs.nth(1), tabs.next(), tabs.next())
    else {
        return false;
    };
    let between = |tab: usize, end| Version::parse(text.get(tab.saturating_add(1)..end)?);
    between(before_since, before_until)
        .is_some_and(|since| release.is_in_range(since, between(before_until, after_until)))
}

fn text_from(start: u16) -> &'static str {
    TEXT.get(usize::from(start)..).unwrap_or_default()
}

/// The byte offset of each line. Lookups must be fast: `check` looks up every key of every node,
/// and dozens of defaults.
static LINE_STARTS: [u16; count_lines()] = line_starts();

const fn count_lines() -> usize {
    let mut rest = TEXT.as_bytes();
    let mut count = 0_usize;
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
    let mut starts = [0; LINES];
    let mut position = 0_u16;
    let mut line = 1;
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

/// A hash table from key to line number, with linear probing. 0 marks a free slot.
///
/// Probing does not wrap around, hence the spare slots. Rows are inserted in order, so a probe
/// reaches a key's first row before its other rows.
static SLOT_LINES: [u16; SLOTS + 64] = slot_lines();

/// Hashes a key, four bytes at a time. Leftover bytes contribute only through the key's length.
#[expect(clippy::as_conversions, reason = "`From` is not const")]
const fn hash_slot(mut key: &[u8]) -> usize {
    let mut hash = key.len();
    while let Some((word, rest)) = key.split_first_chunk() {
        let mixed = u32::from_le_bytes(*word).wrapping_mul(0x9e37_79b1) >> 16;
        hash = hash.wrapping_mul(31).wrapping_add(mixed as usize);
        key = rest;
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
    let mut slots = [0; LENGTH];
    // The first two lines are comments.
    let mut line = 2_u16;
    while (line as usize) < LINE_STARTS.len() {
        let mut after_scope = LINE_STARTS[line as usize] as usize;
        while TEXT.as_bytes()[after_scope - 1] != b'\t' {
            after_scope += 1;
        }
        let from_key = TEXT.as_bytes().split_at(after_scope).1;
        let mut length = 0;
        while from_key[length] != b'\t' {
            length += 1;
        }
        let mut slot = hash_slot(from_key.split_at(length).0);
        while slots[slot] != 0 {
            slot += 1;
        }
        slots[slot] = line;
        line += 1;
    }
    slots
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_each_row() {
        assert_eq!(rows().count(), TEXT.lines().count() - 2);
    }

    #[test]
    fn finds_no_row_of_a_longer_key() {
        let rows = KeyRows::find("broker", "log.dir").unwrap();
        assert!(rows.parsed().all(|row| row.key == "log.dir"));
    }
}
