//! Matches paths against the patterns of `.gitignore` and `--exclude`, as gitignore(5) defines
//! them.

use alloc::vec::Vec;

/// The patterns of one file, or of the command line.
#[derive(Debug, Default)]
pub(crate) struct Patterns(Vec<Pattern>);

#[derive(Debug)]
struct Pattern {
    /// True for a pattern with `!`, which re-includes a path.
    is_negated: bool,
    is_for_directories: bool,
    segments: Vec<PatternSegment>,
}

/// The part of a pattern between two slashes.
#[derive(Debug)]
enum PatternSegment {
    /// `**`, which matches any number of path components.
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
    pub(crate) fn parse<'a>(lines: impl Iterator<Item = &'a [u8]>) -> Self {
        Self(lines.filter_map(Pattern::parse).collect())
    }

    /// Returns whether the last matching pattern excludes the path, or `None` if no pattern
    /// matches.
    pub(crate) fn excludes(&self, path: &str, is_directory: bool) -> Option<bool> {
        if self.0.is_empty() {
            return None;
        }
        let names = path.split('/').filter(|name| !matches!(*name, "" | "."));
        let names: Vec<&str> = names.collect();
        let mut patterns = self.0.iter().rev();
        let last = patterns.find(|pattern| pattern.is_match(&names, is_directory))?;
        Some(!last.is_negated)
    }

    /// Returns whether the path or one of its parent directories is excluded. As in Git, `!` cannot
    /// re-include a path inside an excluded directory.
    pub(crate) fn excludes_with_parents(&self, path: &str, is_directory: bool) -> bool {
        // A pattern such as `tmp` does not mean the directories above the working directory.
        let is_inside = !path.starts_with('/') && !path.split('/').any(|name| name == "..");
        let mut parents = path.match_indices('/').filter_map(|(at, _)| path.get(..at));
        (is_inside && parents.any(|parent| self.excludes(parent, true) == Some(true)))
            || self.excludes(path, is_directory) == Some(true)
    }
}

impl Pattern {
    /// Returns `None` for a blank line, a comment, and a malformed or unsupported pattern.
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
        // Without a slash, a pattern matches at any depth.
        let mut segments =
            Vec::from_iter((!line.contains(&b'/')).then_some(PatternSegment::AnyNames));
        let line = line.strip_prefix(b"/").unwrap_or(line);
        for segment in line.split(|byte| *byte == b'/') {
            segments.push(match segment {
                b"**" => PatternSegment::AnyNames,
                _ => PatternSegment::Name(parse_glob(segment)?),
            });
        }
        // `folder/**` matches everything inside the folder, but not the folder itself.
        if matches!(segments.last(), Some(PatternSegment::AnyNames)) {
            segments.push(PatternSegment::Name(Vec::from([GlobToken::AnyBytes])));
        }
        Some(Self {
            is_negated,
            is_for_directories,
            segments,
        })
    }

    fn is_match(&self, names: &[&str], is_directory: bool) -> bool {
        let matches_name = |segment: &PatternSegment, name: &&str| match segment {
            PatternSegment::AnyNames => None,
            PatternSegment::Name(tokens) => {
                Some(fits(tokens, name.as_bytes(), GlobToken::is_match))
            }
        };
        (is_directory || !self.is_for_directories) && fits(&self.segments, names, matches_name)
    }
}

impl GlobToken {
    /// Returns whether the token matches a byte, or `None` for `*`.
    #[expect(
        clippy::trivially_copy_pass_by_ref,
        reason = "`fits` passes references"
    )]
    fn is_match(&self, byte: &u8) -> Option<bool> {
        match self {
            Self::AnyBytes => None,
            Self::Byte(expected) => Some(expected == byte),
            Self::Class { is_negated, ranges } => {
                let mut ranges = ranges.iter();
                Some(ranges.any(|[first, last]| (first..=last).contains(&byte)) != *is_negated)
            }
        }
    }
}

fn parse_glob(mut text: &[u8]) -> Option<Vec<GlobToken>> {
    let mut tokens = Vec::new();
    loop {
        let (token, rest) = match text {
            [] => return Some(tokens),
            [b'\\'] => return None,
            [b'*', rest @ ..] => (GlobToken::AnyBytes, rest),
            [b'?', rest @ ..] => {
                let any_byte = GlobToken::Class {
                    is_negated: true,
                    ranges: Vec::new(),
                };
                (any_byte, rest)
            }
            [b'[', b'!' | b'^', rest @ ..] => parse_class(rest, true)?,
            [b'[', rest @ ..] => parse_class(rest, false)?,
            [b'\\', byte, rest @ ..] | [byte, rest @ ..] => (GlobToken::Byte(*byte), rest),
        };
        tokens.push(token);
        text = rest;
    }
}

/// Parses a character class after its `[`. Also returns the text after the `]`.
fn parse_class(mut text: &[u8], is_negated: bool) -> Option<(GlobToken, &[u8])> {
    let mut ranges = Vec::new();
    loop {
        let (range, rest) = match text {
            // Named classes such as `[:digit:]` are unsupported. The pattern then excludes nothing.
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

/// Matches items against a pattern. `matches_item` returns `None` for a wildcard. Backtracking goes
/// only to the latest wildcard, so the time is at most the product of both lengths.
fn fits<P, I>(
    mut pattern: &[P],
    mut items: &[I],
    matches_item: impl Fn(&P, &I) -> Option<bool>,
) -> bool
where
    I: Default,
{
    let mut backtrack = None;
    while let [item, other_items @ ..] = items {
        if let [first, rest @ ..] = pattern {
            match matches_item(first, item) {
                None => {
                    backtrack = Some((rest, other_items));
                    pattern = rest;
                    continue;
                }
                Some(true) => {
                    pattern = rest;
                    items = other_items;
                    continue;
                }
                Some(false) => {}
            }
        }
        let Some(resume) = backtrack else {
            return false;
        };
        (pattern, items) = resume;
        backtrack = Some((pattern, items.get(1..).unwrap_or_default()));
    }
    let is_wildcard = |rest: &P| matches_item(rest, &I::default()).is_none();
    pattern.iter().all(is_wildcard)
}
