//! The rows of `table.tsv`. They are sorted, so a look-up reads only a dozen lines.

use alloc::vec::Vec;

pub(super) const TEXT: &str = include_str!("table.tsv");

/// The first two numbers of a version.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Numbers {
    pub(super) major: u16,
    pub(super) minor: u16,
}

impl Numbers {
    pub(super) fn parse(version: &str) -> Option<Self> {
        let mut numbers = version.split('.').map(str::parse);
        Some(Self {
            major: numbers.next()?.ok()?,
            minor: numbers.next()?.ok()?,
        })
    }
}

/// The definition of a key in a run of releases.
#[derive(Debug)]
pub(super) struct Row {
    pub(super) scope: &'static str,
    pub(super) key: &'static str,
    since: Numbers,
    /// The first release for which the row no longer holds.
    until: Option<Numbers>,
    pub(super) value_type: &'static str,
    pub(super) default: &'static str,
    pub(super) check: &'static str,
    pub(super) arguments: &'static str,
}

impl Row {
    fn parse(line: &'static str) -> Option<Self> {
        let mut columns = line.split('\t');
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
        self.since <= release && self.until.is_none_or(|until| release < until)
    }
}

/// Returns the releases that the first line names.
pub(super) fn releases() -> impl Iterator<Item = Numbers> {
    let versions = TEXT.lines().next().unwrap_or_default();
    versions.split(' ').filter_map(Numbers::parse)
}

pub(super) fn rows() -> impl Iterator<Item = Row> {
    TEXT.lines().filter_map(Row::parse)
}

/// Returns the names of the keys in all releases. A name with several rows is repeated.
pub(super) fn names(scope: &str) -> impl Iterator<Item = &'static str> {
    let rests = TEXT
        .lines()
        .filter_map(move |line| line.strip_prefix(scope));
    rests.filter_map(|rest| rest.split('\t').nth(1))
}

/// Returns the rows of a key.
pub(super) fn rows_of(scope: &str, key: &str) -> Vec<Row> {
    let start = [scope, "\t", key, "\t"].concat();
    let lines = lines_from(|line| line < start.as_str()).lines();
    let rows = lines
        .take_while(|line| line.starts_with(&start))
        .filter_map(Row::parse);
    rows.filter(|row| row.key == key).collect()
}

/// Returns the text from the first line on that is not before the wanted one. The two lines of
/// comments sort before all rows.
fn lines_from(is_before: impl Fn(&str) -> bool) -> &'static str {
    // Both are starts of lines.
    let (mut low, mut high) = (0, TEXT.len());
    while low < high {
        let before_middle = TEXT.get(..low.midpoint(high)).unwrap_or_default();
        let start = (before_middle.rfind('\n')).map_or(0, |end| end.saturating_add(1));
        let rest = TEXT.get(start..).unwrap_or_default();
        let line = rest.split_inclusive('\n').next().unwrap_or_default();
        if is_before(line) {
            low = start.saturating_add(line.len());
        } else {
            high = start;
        }
    }
    TEXT.get(low..).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    /// The bisection cuts the text at any byte.
    #[test]
    fn the_table_is_ascii() {
        assert!(super::TEXT.is_ascii());
    }
}
