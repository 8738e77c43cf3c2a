//! Paths as text: joining and cleaning them.

use alloc::borrow::ToOwned;
use alloc::string::String;
use alloc::vec::Vec;

/// Joins a directory's path and the name of an entry with one slash.
///
/// ```
/// use krabka_format_formatter::internal::filesystem::join;
/// assert_eq!(join("/d/", "meta.properties"), "/d/meta.properties");
/// assert_eq!(join("/", "d"), "/d");
/// assert_eq!(join(".", "d"), "d");
/// ```
pub fn join(directory: &str, name: &str) -> String {
    let trimmed = directory.trim_end_matches('/');
    let mut path = match (trimmed, directory.is_empty()) {
        ("." | "", true) | (".", false) => String::new(),
        ("", false) => "/".to_owned(),
        (trimmed, _) => [trimmed, "/"].concat(),
    };
    path.push_str(name);
    path
}

/// Joins a directory's path and the components of a path below it.
///
/// ```
/// use krabka_format_formatter::internal::filesystem::join_all;
/// assert_eq!(join_all("/", &["d", ".."]), "/d/..");
/// assert_eq!(join_all(".", &[]), ".");
/// ```
pub fn join_all(directory: &str, names: &[&str]) -> String {
    let joined = |path: String, name: &&str| join(&path, name);
    names.iter().fold(directory.to_owned(), joined)
}

/// Splits a Windows path into its drive, such as `C:`, and the rest.
pub fn split_drive(path: &str) -> Option<(&str, &str)> {
    match path.as_bytes() {
        [letter, b':', ..] if letter.is_ascii_alphabetic() => path.split_at_checked(2),
        _ => None,
    }
}

/// Returns whether a path starts at `/`, or at the root of a Windows drive.
pub fn is_absolute(path: &str) -> bool {
    match split_drive(path) {
        Some((_, rest)) => rest.starts_with(['/', '\\']),
        None => path.starts_with('/'),
    }
}

/// Splits a path into the components that [`clean`] leaves.
pub fn components(path: &str) -> Vec<&str> {
    let rooted = path.starts_with('/');
    let mut kept: Vec<&str> = Vec::with_capacity(8);
    // With short components, a slice pattern is faster than a `char` pattern.
    for component in path.split(&['/']) {
        match component {
            "" | "." => {}
            ".." if kept.last().is_some_and(|last| *last != "..") => {
                kept.pop();
            }
            ".." if rooted => {}
            other => kept.push(other),
        }
    }
    kept
}

/// Returns whether `path` equals `directory` or lies below it. Only the [`components`] are
/// compared, so a leading `/` is ignored.
pub fn is_below(path: &str, directory: &str) -> bool {
    // `check` calls this for every pair of path and mount, so allocate only if there are dots.
    let has_dots = |path| raw_components(path).any(|name| matches!(name, b"." | b".."));
    if has_dots(path) || has_dots(directory) {
        return components(path).starts_with(&components(directory));
    }
    let mut names = raw_components(path);
    raw_components(directory).all(|name| names.next() == Some(name))
}

fn raw_components(path: &str) -> impl Iterator<Item = &[u8]> {
    let names = path.as_bytes().split(|byte| *byte == b'/');
    names.filter(|name| !name.is_empty())
}

/// Cleans a path lexically: removes repeated and trailing slashes, `.`, and each `..` with
/// the component before it. The empty path becomes `.`.
///
/// ```
/// use krabka_format_formatter::internal::filesystem::clean;
/// assert_eq!(clean("/x//../d/./"), "/d");
/// assert_eq!(clean("../d"), "../d");
/// assert_eq!(clean("x/.."), ".");
/// ```
pub fn clean(path: &str) -> String {
    let kept = components(path).join("/");
    match (path.starts_with('/'), kept.is_empty()) {
        (true, _) => ["/", &kept].concat(),
        (false, true) => ".".to_owned(),
        (false, false) => kept,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clean_is_lexical() {
        for (path, cleaned) in [
            ("", "."),
            (".", "."),
            ("/", "/"),
            ("//", "/"),
            ("/..", "/"),
            ("/../d", "/d"),
            ("/d/", "/d"),
            ("/x/../d", "/d"),
            ("a/../../b", "../b"),
            ("../../b", "../../b"),
            ("./a//b/./", "a/b"),
        ] {
            assert_eq!(clean(path), cleaned, "{path}");
        }
    }
}
