//! Evaluates the allow list of a config provider. A reference that it excludes has no value, and Kafka
//! starts without an error.

use alloc::vec::Vec;

use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::internal::filesystem::{clean, is_below};

use super::dialect::Dialect;
use super::providers::{Provider, Sources};
use crate::java::pattern;

/// Returns the parameter that has a provider's allow list.
pub(super) const fn parameter(provider: Provider) -> &'static str {
    match provider {
        Provider::Environment => "allowlist.pattern",
        Provider::File | Provider::Directory => "allowed.paths",
    }
}

/// Returns whether the allow list `limit` admits `[PATH:]NAME`, or `None` if that is not certain. Kafka
/// does not trim `limit`.
pub(super) fn admits(
    provider: Provider,
    limit: &str,
    reference: &str,
    dialect: Dialect,
    sources: &dyn Sources,
) -> Option<bool> {
    let (path, name) = reference.split_once(':').unwrap_or(("", reference));
    match provider {
        // Fast path: Strimzi sets `.*` on every node. The provider refuses a path before it looks
        // at the name.
        Provider::Environment if limit == ".*" || !path.is_empty() => Some(true),
        Provider::Environment => pattern::matches(limit, name),
        Provider::File | Provider::Directory => admits_path(limit, path, dialect, sources),
    }
}

/// Follows Kafka's `AllowedPaths`.
fn admits_path(limit: &str, path: &str, dialect: Dialect, sources: &dyn Sources) -> Option<bool> {
    let behavior = dialect.config();
    if limit.is_empty() || path.is_empty() || !behavior.has_allowed_paths {
        return Some(true);
    }
    let allowed: Vec<&str> = limit.trim_end_matches(',').split(',').collect();
    // Kafka does not start with a relative entry.
    if sources.has_windows_paths() || !allowed.iter().all(|entry| entry.starts_with('/')) {
        return None;
    }
    let as_written = path.starts_with('/') && allowed.iter().any(|entry| is_below(path, entry));
    let resolves_links = dialect.has_patch_in(behavior.resolves_allowed_paths);
    match resolves_links.filter(|_| dialect.is_known) {
        Some(false) => Some(as_written),
        Some(true) => admits_real_path(&allowed, path, sources),
        None => admits_real_path(&allowed, path, sources).filter(|real| *real == as_written),
    }
}

fn admits_real_path(allowed: &[&str], path: &str, sources: &dyn Sources) -> Option<bool> {
    // Kafka does not start with an entry that does not exist.
    let resolve = |entry: &&str| sources.real_path(&clean(entry))?.ok();
    let allowed: Vec<_> = allowed.iter().map(resolve).collect::<Option<_>>()?;
    match sources.real_path(path)? {
        Ok(path) => Some(allowed.iter().any(|entry| is_below(&path, entry))),
        Err(fault) => {
            matches!(fault.kind, ErrorKind::NotFound | ErrorKind::NotADirectory).then_some(false)
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::String;

    use krabka_format_formatter::filesystem::{Fault, Operation};

    use super::*;
    use crate::properties::providers::NoSources;
    use crate::properties::release::parse_version;

    /// A machine on which `/link` points to `/a`, and `/a/out` points to `/b`.
    struct Links;

    impl Sources for Links {
        fn variable(&self, _: &str) -> Option<String> {
            None
        }

        fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
            NoSources.file(path)
        }

        fn real_path(&self, path: &str) -> Option<Result<String, Fault>> {
            Some(match path {
                "/a/missing" => Err(Fault::new(Operation::Open, ErrorKind::NotFound)),
                "a/f" => Ok("/a/f".into()),
                _ => Ok(clean(&path.replace("/link", "/a").replace("/a/out", "/b"))),
            })
        }
    }

    fn judge(version: &str, limit: &str, path: &str, sources: &dyn Sources) -> Option<bool> {
        admits_path(
            limit,
            path,
            parse_version(version, "test").unwrap(),
            sources,
        )
    }

    /// The answers are those of `AllowedPaths` in Kafka 4.3.1 and 4.3.2. Kafka 3.7 lacks that class.
    #[test]
    fn admits_the_paths_that_kafka_admits() {
        for (limit, path, as_written, resolved) in [
            ("", "/b/f", true, true),
            ("/a", "/a/f", true, true),
            ("/a/f", "/a/f", true, true),
            ("/b,/a/,", "/a/f", true, true),
            ("/a", "/ab/f", false, false),
            ("/a", "/a/../b/f", false, false),
            ("/a", "a/f", false, true),
            ("/a", "/link/f", false, true),
            ("/link", "/a/f", false, true),
            ("/a", "/a/out/f", true, false),
            ("/a", "/a/missing", true, false),
        ] {
            let in_kafka = |version| judge(version, limit, path, &Links);
            assert_eq!(in_kafka("3.7.2"), Some(true), "{limit} {path}");
            assert_eq!(in_kafka("3.8.0"), Some(as_written), "{limit} {path}");
            assert_eq!(in_kafka("4.3.1"), Some(as_written), "{limit} {path}");
            assert_eq!(in_kafka("4.3.2"), Some(resolved), "{limit} {path}");
            let if_equal = (as_written == resolved).then_some(resolved);
            assert_eq!(in_kafka("4.3"), if_equal, "{limit} {path}");
        }
    }

    #[test]
    fn has_no_answer_for_an_invalid_list_or_for_links_that_it_cannot_see() {
        assert_eq!(judge("4.3.1", "/a, /b", "/b/f", &Links), None);
        assert_eq!(judge("4.4.0", "/a/missing", "/b/f", &Links), None);
        assert_eq!(judge("4.4.0", "/a", "/b/f", &NoSources), None);
    }
}
