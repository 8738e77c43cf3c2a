//! The patterns of `.gitignore` and `--exclude`, as gitignore(5) defines them.

use alloc::vec::Vec;

/// The patterns of one file, or of the command line.
#[derive(Debug, Default)]
pub(crate) struct Patterns(Vec<Pattern>);

#[derive(Debug)]
struct Pattern {
    /// True after `!`, which takes a path in again.
    is_negated: bool,
    is_for_directories: bool,
    segments: Vec<PatternSegment>,
}

/// What stands between two slashes.
#[derive(Debug)]
enum PatternSegment {
    /// `**`, for any number of names.
    AnyNames,
    Name(Vec<GlobToken>),
}

#[derive(Debug)]
enum GlobToken {
    /// `*`, for any number of bytes.
    AnyBytes,
    Byte(u8),
    /// `[…]` or `?`.
    Class {
        is_negated: bool,
        ranges: Vec<[u8; 2]>,
    },
}

impl Patterns {
    pub(crate) fn of<'a>(lines: impl Iterator<Item = &'a [u8]>) -> Self {
        Self(lines.filter_map(Pattern::parse).collect())
    }

    /// Returns whether the last pattern that fits a path excludes it, or `None` if none fits.
    pub(crate) fn excludes(&self, path: &str, is_directory: bool) -> Option<bool> {
        if self.0.is_empty() {
            return None;
        }
        let names = path.split('/').filter(|name| !matches!(*name, "" | "."));
        let names: Vec<&str> = names.collect();
        let mut patterns = self.0.iter().rev();
        let last = patterns.find(|pattern| pattern.fits(&names, is_directory))?;
        Some(!last.is_negated)
    }
}

impl Pattern {
    /// Returns `None` for a comment, and for a pattern that fits nothing.
    fn parse(mut line: &[u8]) -> Option<Self> {
        while !line.ends_with(b"\\ ")
            && let Some(rest) = line.strip_suffix(b" ")
        {
            line = rest;
        }
        if line.is_empty() || line.starts_with(b"#") {
            return None;
        }
        let is_negated = line.starts_with(b"!");
        let line = line.strip_prefix(b"!").unwrap_or(line);
        let is_for_directories = line.ends_with(b"/");
        let line = line.strip_suffix(b"/").unwrap_or(line);
        // Without a slash, a pattern fits at any depth.
        let mut segments =
            Vec::from_iter((!line.contains(&b'/')).then_some(PatternSegment::AnyNames));
        let line = line.strip_prefix(b"/").unwrap_or(line);
        for segment in line.split(|byte| *byte == b'/') {
            segments.push(match segment {
                b"**" => PatternSegment::AnyNames,
                _ => PatternSegment::Name(signs(segment)?),
            });
        }
        // `folder/**` is all below the folder, but not the folder itself.
        if matches!(segments.last(), Some(PatternSegment::AnyNames)) {
            segments.push(PatternSegment::Name(Vec::from([GlobToken::AnyBytes])));
        }
        Some(Self {
            is_negated,
            is_for_directories,
            segments,
        })
    }

    fn fits(&self, names: &[&str], is_directory: bool) -> bool {
        let fits_name = |segment: &PatternSegment, name: &&str| match segment {
            PatternSegment::AnyNames => None,
            PatternSegment::Name(signs) => Some(fits(signs, name.as_bytes(), GlobToken::fits)),
        };
        (is_directory || !self.is_for_directories) && fits(&self.segments, names, fits_name)
    }
}

impl GlobToken {
    #[expect(
        clippy::trivially_copy_pass_by_ref,
        reason = "`fits` passes references"
    )]
    fn fits(&self, byte: &u8) -> Option<bool> {
        match self {
            Self::AnyBytes => None,
            Self::Byte(own) => Some(own == byte),
            Self::Class { is_negated, ranges } => {
                let mut ranges = ranges.iter();
                Some(ranges.any(|[first, last]| (first..=last).contains(&byte)) != *is_negated)
            }
        }
    }
}

fn signs(mut text: &[u8]) -> Option<Vec<GlobToken>> {
    let mut signs = Vec::new();
    loop {
        let (sign, rest) = match text {
            [] => return Some(signs),
            [b'\\'] => return None,
            [b'*', rest @ ..] => (GlobToken::AnyBytes, rest),
            [b'?', rest @ ..] => {
                let (is_negated, ranges) = (true, Vec::new());
                (GlobToken::Class { is_negated, ranges }, rest)
            }
            [b'[', b'!' | b'^', rest @ ..] => class(rest, true)?,
            [b'[', rest @ ..] => class(rest, false)?,
            [b'\\', byte, rest @ ..] | [byte, rest @ ..] => (GlobToken::Byte(*byte), rest),
        };
        signs.push(sign);
        text = rest;
    }
}

/// Reads what follows a `[`, and returns the text behind the `]`.
fn class(mut text: &[u8], is_negated: bool) -> Option<(GlobToken, &[u8])> {
    let mut ranges = Vec::new();
    loop {
        let (range, rest) = match text {
            // A named class, such as `[:digit:]`, excludes nothing, so its files are checked.
            [] | [b'[', b':', ..] => return None,
            [b']', rest @ ..] if !ranges.is_empty() => {
                return Some((GlobToken::Class { is_negated, ranges }, rest));
            }
            [first, b'-', last, rest @ ..] if *last != b']' && *first != b'\\' => {
                ([*first, *last], rest)
            }
            [b'\\', byte, rest @ ..] | [byte, rest @ ..] => ([*byte, *byte], rest),
        };
        ranges.push(range);
        text = rest;
    }
}

/// Matches items against a pattern. `fits_item` returns `None` for a wildcard. Only the latest
/// wildcard is tried again, so the time is at most the product of both lengths.
fn fits<P, I>(
    mut pattern: &[P],
    mut items: &[I],
    fits_item: impl Fn(&P, &I) -> Option<bool>,
) -> bool
where
    I: Default,
{
    let mut retry = None;
    while let [item, other_items @ ..] = items {
        if let [first, rest @ ..] = pattern {
            match fits_item(first, item) {
                None => {
                    (retry, pattern) = (Some((rest, other_items)), rest);
                    continue;
                }
                Some(true) => {
                    (pattern, items) = (rest, other_items);
                    continue;
                }
                Some(false) => {}
            }
        }
        let Some(again) = retry else {
            return false;
        };
        (pattern, items) = again;
        retry = Some((pattern, items.get(1..).unwrap_or_default()));
    }
    let is_wildcard = |rest: &P| fits_item(rest, &I::default()).is_none();
    pattern.iter().all(is_wildcard)
}
