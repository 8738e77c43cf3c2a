//! Refuses a log directory inside another, unless the node can start with that nesting.
//!
//! Nesting is detected both by device and inode, which sees through symbolic links, and by the text
//! of the paths, which also works for directories that were not opened.
//!
//! There may be thousands of directories, so they are not compared in pairs. Instead, the ancestors
//! of each directory are looked up among the other log directories.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::OpenedPath;
use super::error::SurveyError;
use crate::filesystem::{Identity, Opened, components, is_absolute};

/// The position of a log directory in the list of all given log directories.
type Position = usize;

/// The log directories that may contain other log directories. Kafka's `LogManager` loads each
/// subdirectory of `log.dirs` as a partition, and fails if it is not named like one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum AllowedParents {
    /// None, since each may hold partitions.
    #[default]
    None,
    /// The metadata log directory, which is not among `log.dirs`.
    Metadata,
    /// All, since the node runs krabka, or is only a controller and has no `LogManager`.
    All,
}

impl AllowedParents {
    /// Returns the directories of a node of Apache Kafka that hold no partitions.
    pub const fn for_kafka(is_broker: bool, metadata_holds_partitions: bool) -> Self {
        match (is_broker, metadata_holds_partitions) {
            (false, _) => Self::All,
            (true, false) => Self::Metadata,
            (true, true) => Self::None,
        }
    }
}

/// The nested log directories that are accepted. By default, none are.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Nesting {
    /// The directories that may contain others.
    pub outer: AllowedParents,
    /// True if a formatted directory may be inside any other. Its node may be running.
    pub keeps_formatted: bool,
}

impl Nesting {
    /// What krabka accepts.
    pub const ANY: Self = Self {
        outer: AllowedParents::All,
        keeps_formatted: true,
    };
}

/// A log directory to be checked.
struct Candidate<'a> {
    path: &'a str,
    /// The directory or its nearest existing ancestor, if it was opened.
    opened: Option<&'a (Identity, Opened)>,
    /// True if the directory may be inside any other.
    is_exempt: bool,
}

/// Checks that no directory is inside another, unless `nesting` accepts that.
///
/// # Errors
/// [`SurveyError::Nested`], for the first log directory that contains another log directory.
pub(super) fn check(paths: &[OpenedPath], nesting: Nesting) -> Result<(), SurveyError> {
    let candidates = paths.iter().map(|path| Candidate {
        path: &path.path,
        opened: path.opened.as_ref().ok(),
        is_exempt: nesting.keeps_formatted && path.is_marked(),
    });
    // A second spelling means that the metadata log directory is in `log.dirs` after all.
    let is_in_log_dirs = paths
        .first()
        .is_some_and(|metadata| metadata.second_spelling.is_some());
    match nesting.outer {
        AllowedParents::Metadata if is_in_log_dirs => {
            check_except(AllowedParents::None, candidates.collect())
        }
        outer => check_except(outer, candidates.collect()),
    }
}

/// Checks the paths as `check` does. Opens no directory, so it does not find a directory that is
/// inside another because of a symbolic link.
///
/// # Errors
/// The same as `check`.
pub fn refuse_nested_paths(paths: &[String], outer: AllowedParents) -> Result<(), SurveyError> {
    let candidates = paths.iter().map(|path| Candidate {
        path,
        opened: None,
        is_exempt: false,
    });
    check_except(outer, candidates.collect())
}

fn check_except(
    outer: AllowedParents,
    mut candidates: Vec<Candidate<'_>>,
) -> Result<(), SurveyError> {
    match outer {
        AllowedParents::All => return Ok(()),
        AllowedParents::None => {}
        // Compare the data directories with each other. It then remains to check that the metadata
        // log directory is not inside one of them.
        AllowedParents::Metadata => {
            check_all(candidates.get(1..).unwrap_or_default())?;
            for data in candidates.iter_mut().skip(1) {
                data.is_exempt = true;
            }
        }
    }
    check_all(&candidates)
}

/// Refuses the nested pair with the lowest positions, ordered by the outer directory first.
fn check_all(candidates: &[Candidate<'_>]) -> Result<(), SurveyError> {
    let lexical_paths: Vec<Option<LexicalPath>> = candidates
        .iter()
        .map(|candidate| LexicalPath::parse(candidate.path))
        .collect();
    let by_identity = index_by_identity(candidates);
    let by_path = outer_by_path(&lexical_paths);
    let first = candidates
        .iter()
        .zip(0..)
        .filter(|(inner, _)| !inner.is_exempt)
        .filter_map(|(inner, position)| {
            let enclosing = outer_by_identity(inner, &by_identity);
            let enclosing = enclosing.into_iter().chain(by_path.get(&position).copied());
            enclosing.min().zip(Some(position))
        })
        .min();
    let pair =
        first.and_then(|(outer, inner)| Some((candidates.get(outer)?, candidates.get(inner)?)));
    match pair {
        None => Ok(()),
        Some((outer, inner)) => Err(SurveyError::Nested {
            inner: inner.path.into(),
            outer: outer.path.into(),
        }),
    }
}

/// The accessible log directories. The key is the nearest existing directory, and the missing names
/// below it.
type IdentityIndex<'a> = BTreeMap<(Identity, &'a [String]), Position>;

fn index_by_identity<'a>(candidates: &[Candidate<'a>]) -> IdentityIndex<'a> {
    let mut by_identity = BTreeMap::new();
    for (candidate, position) in candidates.iter().zip(0..) {
        if let Some((identity, opened)) = candidate.opened {
            let key = (*identity, opened.missing.as_slice());
            by_identity.entry(key).or_insert(position);
        }
    }
    by_identity
}

/// Returns the first log directory that contains `inner`.
fn outer_by_identity(inner: &Candidate<'_>, by_identity: &IdentityIndex<'_>) -> Option<Position> {
    let (identity, opened) = inner.opened?;
    let existing = opened.above.iter().map(|above| (*above, [].as_slice()));
    let missing = proper_prefixes(&opened.missing).map(|missing| (*identity, missing));
    let ancestors = existing.chain(missing);
    ancestors
        .filter_map(|key| by_identity.get(&key))
        .min()
        .copied()
}

/// Maps each nested log directory to the first log directory whose path is a prefix of its path.
fn outer_by_path(lexical_paths: &[Option<LexicalPath<'_>>]) -> BTreeMap<Position, Position> {
    struct Prefix<'a> {
        path: &'a LexicalPath<'a>,
        position: Position,
        /// The first log directory that contains this prefix.
        first_outer: Option<Position>,
    }
    let mut paths: Vec<_> = lexical_paths
        .iter()
        .zip(0..)
        .filter_map(|(path, position)| Some((path.as_ref()?, position)))
        .collect();
    paths.sort_unstable();
    let mut found = BTreeMap::new();
    // The paths with which the current path begins, the shortest first.
    let mut stack: Vec<Prefix> = Vec::new();
    for (path, position) in paths {
        while stack
            .pop_if(|outer| !path.starts_with(outer.path))
            .is_some()
        {}
        let last = stack.last();
        let is_repeated = last.is_some_and(|outer| outer.path == path);
        let first_outer = last.and_then(|outer| match outer.first_outer {
            first_outer if is_repeated => first_outer,
            Some(first_outer) => Some(first_outer.min(outer.position)),
            None => Some(outer.position),
        });
        if let Some(first_outer) = first_outer {
            found.insert(position, first_outer);
        }
        if !is_repeated {
            stack.push(Prefix {
                path,
                position,
                first_outer,
            });
        }
    }
    found
}

/// Lists every prefix of a path, except the whole path.
fn proper_prefixes<T>(path: &[T]) -> impl Iterator<Item = &[T]> {
    (0..path.len()).filter_map(|length| path.get(..length))
}

/// A path that can be compared as text, because it has no `..`. After a symbolic link, `..` would
/// mean the parent of the link's target. A path sorts before the paths that it contains.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct LexicalPath<'a> {
    rooted: bool,
    components: Vec<&'a str>,
}

impl<'a> LexicalPath<'a> {
    fn parse(path: &'a str) -> Option<Self> {
        let is_lexical = path.split('/').all(|component| component != "..");
        is_lexical.then(|| Self {
            rooted: is_absolute(path),
            components: components(path),
        })
    }

    fn starts_with(&self, outer: &Self) -> bool {
        self.rooted == outer.rooted && self.components.starts_with(&outer.components)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::borrow::ToOwned as _;

    /// Returns the outer and the inner directory, if the paths are refused.
    fn nested(paths: &str) -> Option<(String, String)> {
        let paths: Vec<String> = paths.split(' ').map(str::to_owned).collect();
        match refuse_nested_paths(&paths, AllowedParents::None) {
            Err(SurveyError::Nested { inner, outer }) => Some((outer, inner)),
            other => {
                assert_eq!(other, Ok(()));
                None
            }
        }
    }

    #[test]
    fn finds_the_first_path_that_contains_another() {
        for (paths, expected) in [
            ("/a /b", None),
            ("/a /ab /a-b", None),
            ("/a a/b", None),
            ("/a /a/ /a//", None),
            ("/x/../a /a/b", None),
            ("/a /a/b", Some(("/a", "/a/b"))),
            ("/a/b /c /a", Some(("/a", "/a/b"))),
            ("/a/ /a /a/b", Some(("/a/", "/a/b"))),
            ("/a/b/c /a/b /a", Some(("/a/b", "/a/b/c"))),
            ("/a/b/c /a /a/b", Some(("/a", "/a/b/c"))),
            ("/a/b /a-b /a/c/d /a/c /a/b/", Some(("/a/c", "/a/c/d"))),
            ("/d /a/b / /a", Some(("/", "/d"))),
        ] {
            let expected = expected.map(|(outer, inner)| (outer.to_owned(), inner.to_owned()));
            assert_eq!(nested(paths), expected, "{paths}");
        }
    }
}
