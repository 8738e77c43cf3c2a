//! The search for the deepest existing directory on a path.

use alloc::borrow::ToOwned as _;
use alloc::string::String;
use alloc::vec::Vec;

use super::{ErrorKind, Fault, Operation};

/// The deepest existing directory on a path.
#[derive(Debug)]
#[non_exhaustive]
pub struct Nearest<'p, T> {
    /// The directory.
    pub directory: T,
    /// The components of the path that lead to the directory, as they were given.
    pub found: &'p [&'p str],
    /// The components below the directory that do not exist, outermost first.
    pub missing: Vec<String>,
}

/// Finds the deepest existing directory on a path. `path` has the components of the path, without
/// `.`, and `start` is the directory in which the path begins. `enter` opens the directory to which
/// some components lead, or returns `None` if it does not exist.
///
/// An existing component may be a symbolic link. So `enter` resolves each `..` after it, as the
/// operating system does. A `..` after a missing component removes this component.
///
/// # Errors
/// The errors of `enter`. [`ErrorKind::NotFound`] if a directory has no parent, because it was
/// removed.
///
/// ```
/// use krabka_format_formatter::filesystem::nearest;
///
/// // `link` leads to `a/b`, so its parent is `a`.
/// let enter = |names: &[&str]| match names.join("/").as_str() {
///     "link" => Ok(Some("a/b")),
///     "link/.." => Ok(Some("a")),
///     _ => Ok(None),
/// };
/// let path = ["link", "..", "missing", "..", "d"];
/// let reached = nearest(&path, ".", enter).unwrap();
/// assert_eq!((reached.directory, reached.missing), ("a", vec!["d".to_owned()]));
/// assert_eq!(reached.found, ["link", "..", "missing", ".."]);
/// ```
pub fn nearest<'p, T>(
    path: &'p [&'p str],
    start: T,
    mut enter: impl FnMut(&[&'p str]) -> Result<Option<T>, Fault>,
) -> Result<Nearest<'p, T>, Fault> {
    let mut directory = start;
    let mut existing = Vec::new();
    let mut missing = Vec::new();
    for (index, &component) in path.iter().enumerate() {
        let is_parent = component == "..";
        if is_parent && missing.pop().is_some() {
            continue;
        }
        if missing.is_empty() {
            existing.push(component);
            if let Some(entered) = enter(&existing)? {
                directory = entered;
                continue;
            }
            existing.pop();
        }
        if is_parent {
            return Err(Fault::new(Operation::Open, ErrorKind::NotFound));
        }
        missing.push((index, component));
    }
    let length = missing.first().map_or(path.len(), |(index, _)| *index);
    Ok(Nearest {
        directory,
        found: path.get(..length).unwrap_or(path),
        missing: missing.iter().map(|(_, name)| (*name).to_owned()).collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the directory that a path reaches, the components that lead to it, and the missing
    /// ones. `a/b` is a directory, and `l` is a link to it.
    fn resolve(path: &str) -> (&'static str, String, String) {
        let path: Vec<&str> = path.split('/').collect();
        let enter = |names: &[&str]| {
            Ok(match names.join("/").as_str() {
                "a" | "a/b/.." | "l/.." => Some("a"),
                "a/b" | "l" | "l/../b" => Some("a/b"),
                "a/.." | "l/../.." => Some("."),
                _ => None,
            })
        };
        let reached = nearest(&path, ".", enter).unwrap();
        let missing = reached.missing.join("/");
        (reached.directory, reached.found.join("/"), missing)
    }

    #[test]
    fn dot_dot_after_a_symlink_leads_to_the_parent_of_its_target() {
        for (path, directory, found, missing) in [
            ("d", ".", "", "d"),
            ("a/b/d/e", "a/b", "a/b", "d/e"),
            ("a/../d", ".", "a/..", "d"),
            ("l/d", "a/b", "l", "d"),
            ("l/../d", "a", "l/..", "d"),
            ("l/../../d", ".", "l/../..", "d"),
        ] {
            let expected = (directory, found.to_owned(), missing.to_owned());
            assert_eq!(resolve(path), expected, "{path}");
        }
    }

    #[test]
    fn dot_dot_cancels_a_missing_component() {
        for (path, directory, found, missing) in [
            ("x/../a", "a", "x/../a", ""),
            ("x/..", ".", "x/..", ""),
            ("x/../l/../d", "a", "x/../l/..", "d"),
            ("l/../x/../b", "a/b", "l/../x/../b", ""),
            ("l/x/y/../../../d", "a", "l/x/y/../../..", "d"),
            ("d/x/../e", ".", "", "d/e"),
        ] {
            let expected = (directory, found.to_owned(), missing.to_owned());
            assert_eq!(resolve(path), expected, "{path}");
        }
    }

    #[test]
    fn a_removed_directory_has_no_parent() {
        let removed = nearest(&["..", "d"], ".", |_| Ok(None));
        let not_found = Fault::new(Operation::Open, ErrorKind::NotFound);
        assert_eq!(removed.map(drop), Err(not_found));
    }
}
