//! Finds the preopened directory that contains a path, by comparing text only.
//!
//! With one exception, the rules are those of the C library for WASI, which programs and their
//! users know. The working directory is `/`, whole components are compared, and the longest name
//! wins. In addition, trailing slashes never matter, and `..` may be part of a name. If several
//! names have the same components, the name that is spelled exactly like the path wins.
//!
//! The exception applies if there are absolute and relative names. Then only an absolute name
//! matches an absolute path, and only a relative name matches a relative path. The sandbox depends
//! on this, because the working directory of its host is rarely `/`. For each path, it preopens a
//! directory with a name of the same kind.

use krabka_format_formatter::internal::filesystem::components;
use std::collections::BTreeMap;

/// A path below a preopened directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PreopenPath<'a> {
    /// The components of the path that name the preopened directory.
    pub(crate) matched: Vec<&'a str>,
    /// The components below the preopened directory. They can lead out of this
    /// directory only through a symbolic link.
    pub(crate) below: Vec<&'a str>,
}

/// The names of the preopened directories. There may be thousands of names, so a
/// map finds the right name without comparing a path with each of them.
#[derive(Debug, Clone, Default)]
pub(crate) struct PreopenIndex {
    absolute: Names,
    relative: Names,
}

/// The names of preopened directories, keyed by their components joined with `/`.
type Names = BTreeMap<String, Spellings>;

/// The preopened directories whose names have the same components, such as `d` and `./d`.
#[derive(Debug, Clone, Default)]
struct Spellings {
    /// The number of the last such directory.
    last: usize,
    /// The number of the last directory with each exact spelling.
    by_spelling: BTreeMap<String, usize>,
}

impl PreopenIndex {
    /// Collects the names, and numbers them from 0 in their order.
    pub(crate) fn new<'n>(names: impl IntoIterator<Item = &'n str>) -> Self {
        let mut index = Self::default();
        for (number, name) in names.into_iter().enumerate() {
            let names = if name.starts_with('/') {
                &mut index.absolute
            } else {
                &mut index.relative
            };
            let spellings = names.entry(literal_components(name).join("/")).or_default();
            let spelling = without_trailing_slashes(name).to_owned();
            spellings.last = number;
            spellings.by_spelling.insert(spelling, number);
        }
        index
    }

    /// Chooses the preopened directory that contains `path`, and returns its
    /// number. If several names are equal, the last name wins.
    pub(crate) fn choose<'a>(&self, path: &'a str) -> Option<(usize, PreopenPath<'a>)> {
        let names = self.candidates(path);
        let steps = literal_components(path);
        (0..=steps.len()).rev().find_map(|length| {
            let (matched, below) = steps.split_at_checked(length)?;
            let spellings = names.get(&matched.join("/"))?;
            let leads_out = components(&below.join("/")).first() == Some(&"..");
            let exact = spellings.by_spelling.get(without_trailing_slashes(path));
            let location = PreopenPath {
                matched: matched.to_owned(),
                below: below.to_owned(),
            };
            (!leads_out).then(|| (*exact.unwrap_or(&spellings.last), location))
        })
    }

    /// Returns the names that may contain `path`.
    fn candidates(&self, path: &str) -> &Names {
        let (same, other) = if path.starts_with('/') {
            (&self.absolute, &self.relative)
        } else {
            (&self.relative, &self.absolute)
        };
        if same.is_empty() { other } else { same }
    }
}

/// Returns the name of a preopened directory as text, or `None` if it is not UTF-8.
///
/// Wasmer counts the NUL that ends a string in C as a part of the name.
pub(crate) fn decode_name(mut name: Vec<u8>) -> Option<String> {
    if let Some(end) = name.iter().position(|byte| *byte == 0) {
        name.truncate(end);
    }
    String::from_utf8(name).ok()
}

/// Returns the components of a path, without `.` and empty components. A `..` stays, and removes no
/// other component.
fn literal_components(path: &str) -> Vec<&str> {
    path.split('/')
        .filter(|component| !matches!(*component, "" | "."))
        .collect()
}

/// Returns a path without trailing slashes, but leaves the root as `/`. The sandbox names preopened
/// directories in the same way.
fn without_trailing_slashes(path: &str) -> &str {
    match path.trim_end_matches('/') {
        "" if path.starts_with('/') => "/",
        trimmed => trimmed,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the directory that contains `path`, and the rest of the path.
    fn chosen(names: &[&'static str], path: &str) -> Option<(&'static str, String)> {
        let (number, location) = PreopenIndex::new(names.iter().copied()).choose(path)?;
        Some((names[number], location.below.join("/")))
    }

    #[test]
    fn a_name_contains_the_paths_that_begin_with_its_components() {
        for (name, path, below) in [
            ("/data", "/data", Some("")),
            ("/data", "/data/", Some("")),
            ("/data", "/data//x/./y/", Some("x/y")),
            ("/data", "data/x", Some("x")),
            ("/data", "./data/x", Some("x")),
            ("data", "/data/x", Some("x")),
            ("./data", "data/x", Some("x")),
            ("/data/", "/data", Some("")),
            ("/data", "/database", None),
            ("/data", "/dat", None),
            ("/data", "/", None),
            ("/data", "", None),
            ("/data", ".", None),
            ("/data", "..", None),
            ("/", "/data/x", Some("data/x")),
            ("/", "data/x", Some("data/x")),
            ("/", "/", Some("")),
            (".", "/data/x", Some("data/x")),
            (".", "", Some("")),
            ("", "data", Some("data")),
        ] {
            let expected = below.map(|below| (name, below.to_owned()));
            assert_eq!(chosen(&[name], path), expected, "{name} {path}");
        }
    }

    #[test]
    fn a_name_ends_at_a_nul() {
        for (name, expected) in [
            (&b"/data"[..], Some("/data")),
            (b"/data\0", Some("/data")),
            (b"/data\0\xff", Some("/data")),
            (b"\0", Some("")),
            (b"/\xff", None),
        ] {
            assert_eq!(
                decode_name(name.to_owned()).as_deref(),
                expected,
                "{name:?}"
            );
        }
    }

    #[test]
    fn parents_are_compared_as_they_are_spelled() {
        for (name, path, below) in [
            ("/x/../d", "/x/../d", Some("")),
            ("/x/../d", "/x/../d/new", Some("new")),
            ("/x/../d", "/d", None),
            ("/", "/x/../d", Some("x/../d")),
            ("../d", "../d/new", Some("new")),
            (".", "../d", None),
            ("/data", "/data/../d", None),
            ("/data", "/data/x/../../d", None),
            ("/data", "/data/x/../d", Some("x/../d")),
            ("/data", "/data/..x", Some("..x")),
        ] {
            let expected = below.map(|below| (name, below.to_owned()));
            assert_eq!(chosen(&[name], path), expected, "{name} {path}");
        }
    }

    #[test]
    fn the_longest_name_wins_then_the_spelling_then_the_last() {
        for (names, path, name) in [
            (["/data", "/data/meta"], "/data/meta/y", "/data/meta"),
            (["/data/meta", "/data"], "/data/meta/y", "/data/meta"),
            (["/data", "/data/meta"], "/data/meta2", "/data"),
            (["/d", "d"], "/d", "/d"),
            (["/d", "d"], "/d/", "/d"),
            (["/d", "d"], "d", "d"),
            (["d", "/d"], "d", "d"),
            (["/", "."], "/", "/"),
            (["/", "."], ".", "."),
            (["/d", "./d"], "d", "./d"),
            (["./d", "d"], "d/x", "d"),
            (["/d", "/d/"], "d/x", "/d/"),
        ] {
            let (chosen, _) = chosen(&names, path).expect("a name");
            assert_eq!(chosen, name, "{names:?} {path}");
        }
    }

    #[test]
    fn a_name_contains_only_paths_of_its_kind_if_there_are_names_of_both_kinds() {
        for (names, path, name) in [
            (["./d", "/d"], "d/x", Some("./d")),
            (["/d", "d"], "/d/x", Some("/d")),
            ([".", "/"], "/d", Some("/")),
            (["/", "."], "d", Some(".")),
            ([".", "/d"], "d/x", Some(".")),
            (["/", "d"], "/d/x", Some("/")),
            (["d", "/"], "missing/../d", None),
            ([".", "/d"], "/e", None),
        ] {
            let chosen = chosen(&names, path).map(|(name, _)| name);
            assert_eq!(chosen, name, "{names:?} {path}");
        }
    }
}
