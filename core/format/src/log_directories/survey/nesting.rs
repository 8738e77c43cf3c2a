//! The check that no log directory is inside another, unless the node starts so.
//!
//! There may be thousands of directories, so they are not compared in pairs. Instead, the ancestors
//! of each directory are looked up among the other log directories.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::Found;
use super::error::SurveyError;
use crate::filesystem::{Identity, Opened, components, is_absolute};

/// The position of a log directory in the list of all given log directories.
type Number = usize;

/// The log directories that may contain other log directories. Kafka's `LogManager` takes each
/// subdirectory of `log.dirs` for a partition, and stops if its name is not that of one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Outer {
    /// None, since each may hold partitions.
    #[default]
    None,
    /// The metadata log directory, which is not among `log.dirs`.
    Metadata,
    /// All, since the node is only a controller, and has no `LogManager`.
    All,
}

impl Outer {
    /// Returns the directories of a node of Apache Kafka that hold no partitions.
    pub const fn of_kafka(is_broker: bool, metadata_holds_partitions: bool) -> Self {
        match (is_broker, metadata_holds_partitions) {
            (false, _) => Self::All,
            (true, false) => Self::Metadata,
            (true, true) => Self::None,
        }
    }
}

/// The nested log directories that are accepted. By default, none are.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[doc(hidden)]
pub struct Nesting {
    pub outer: Outer,
    /// True if a formatted directory may be inside any other. Its node may be running.
    pub keeps_formatted: bool,
}

/// A log directory to be checked.
struct Given<'a> {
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
pub(super) fn check(found: &[Found], nesting: Nesting) -> Result<(), SurveyError> {
    let given = found.iter().map(|found| Given {
        path: &found.path,
        opened: found.opened.as_ref().ok(),
        is_exempt: nesting.keeps_formatted && found.is_marked(),
    });
    // The second spelling of the metadata log directory is among `log.dirs`.
    let is_listed = found
        .first()
        .is_some_and(|metadata| metadata.second_spelling.is_some());
    match nesting.outer {
        Outer::Metadata if is_listed => check_except(Outer::None, given.collect()),
        outer => check_except(outer, given.collect()),
    }
}

/// Checks the paths as [`check`] does. Opens no directory, so it does not find a directory that is
/// inside another because of a symbolic link.
///
/// # Errors
/// The same as [`check`].
#[doc(hidden)]
pub fn refuse_nested_paths(paths: &[String], outer: Outer) -> Result<(), SurveyError> {
    let given = paths.iter().map(|path| Given {
        path,
        opened: None,
        is_exempt: false,
    });
    check_except(outer, given.collect())
}

fn check_except(outer: Outer, mut given: Vec<Given<'_>>) -> Result<(), SurveyError> {
    match outer {
        Outer::All => return Ok(()),
        Outer::None => {}
        // The data directories are compared with each other. Then only the place of the metadata
        // log directory is left to check.
        Outer::Metadata => {
            check_all(given.get(1..).unwrap_or_default())?;
            for data in given.iter_mut().skip(1) {
                data.is_exempt = true;
            }
        }
    }
    check_all(&given)
}

fn check_all(given: &[Given<'_>]) -> Result<(), SurveyError> {
    let names: Vec<Option<Name>> = given.iter().map(|given| Name::of(given.path)).collect();
    let by_identity = by_identity(given);
    let by_name = above_by_name(&names);
    let first = given
        .iter()
        .zip(0..)
        .filter(|(inner, _)| !inner.is_exempt)
        .filter_map(|(inner, number)| {
            let above = above_by_identity(inner, &by_identity);
            let above = above.into_iter().chain(by_name.get(&number).copied());
            above.min().zip(Some(number))
        })
        .min();
    let pair = first.and_then(|(outer, inner)| Some((given.get(outer)?, given.get(inner)?)));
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
type ByIdentity<'a> = BTreeMap<(Identity, &'a [String]), Number>;

fn by_identity<'a>(given: &[Given<'a>]) -> ByIdentity<'a> {
    let mut by_identity = BTreeMap::new();
    for (given, number) in given.iter().zip(0..) {
        if let Some((identity, opened)) = given.opened {
            let key = (*identity, opened.missing.as_slice());
            by_identity.entry(key).or_insert(number);
        }
    }
    by_identity
}

/// Returns the first log directory that contains `inner`.
fn above_by_identity(inner: &Given<'_>, by_identity: &ByIdentity<'_>) -> Option<Number> {
    let (identity, opened) = inner.opened?;
    let exist = opened.above.iter().map(|above| (*above, [].as_slice()));
    let missing = shorter(&opened.missing).map(|missing| (*identity, missing));
    let above = exist.chain(missing);
    above.filter_map(|key| by_identity.get(&key)).min().copied()
}

/// Returns each log directory whose path begins with the path of another one, with the first of
/// these others.
fn above_by_name(names: &[Option<Name<'_>>]) -> BTreeMap<Number, Number> {
    struct Prefix<'a> {
        name: &'a Name<'a>,
        number: Number,
        above: Option<Number>,
    }
    let numbered = names.iter().zip(0..);
    let mut numbered: Vec<(&Name, Number)> = numbered
        .filter_map(|(name, number)| Some((name.as_ref()?, number)))
        .collect();
    numbered.sort();
    let mut found = BTreeMap::new();
    // The paths with which the current path begins, the shortest first.
    let mut outers: Vec<Prefix> = Vec::new();
    for (name, number) in numbered {
        while outers
            .pop_if(|outer| !name.begins_with(outer.name))
            .is_some()
        {}
        let last = outers.last();
        let is_repeated = last.is_some_and(|outer| outer.name == name);
        let above = last.and_then(|outer| match outer.above {
            above if is_repeated => above,
            Some(above) => Some(above.min(outer.number)),
            None => Some(outer.number),
        });
        found.extend(above.map(|above| (number, above)));
        if !is_repeated {
            outers.push(Prefix {
                name,
                number,
                above,
            });
        }
    }
    found
}

/// Lists every prefix of a path, except the whole path.
fn shorter<T>(path: &[T]) -> impl Iterator<Item = &[T]> {
    (0..path.len()).filter_map(|length| path.get(..length))
}

/// The text of a path that has no `..`. With `..`, the text may not show where the path leads:
/// after a symbolic link, `..` means the parent of the link's target. A path sorts before the paths
/// that it contains.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Name<'a> {
    rooted: bool,
    components: Vec<&'a str>,
}

impl<'a> Name<'a> {
    fn of(path: &'a str) -> Option<Self> {
        let plain = path.split('/').all(|component| component != "..");
        plain.then(|| Self {
            rooted: is_absolute(path),
            components: components(path),
        })
    }

    fn begins_with(&self, outer: &Self) -> bool {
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
        match refuse_nested_paths(&paths, Outer::None) {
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
