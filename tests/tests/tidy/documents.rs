//! Checks that generated pages are current, that links resolve, and that no file names a particular
//! machine.

use std::collections::BTreeSet;
use std::path::Path;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::features::KafkaRelease;

use super::repository;
use super::tree::{documents, files, text};

/// The hosts that the web addresses in the repository may name. The servers
/// that packages are fetched from depend on the machine, so no file may name
/// them. `0.0.0.0` is not a host: it stands for every interface of a listener.
const ALLOWED_HOSTS: [&str; 6] = [
    "0.0.0.0",
    "github.com",
    "json-schema.org",
    "kafka-0.kafka-peers",
    "kafka-0.nodes",
    "semver.org",
];

/// The beginnings of paths in somebody's home directory.
const MACHINE_PATHS: [&str; 3] = ["/home/", "/root/.", "/Users/"];

pub(crate) fn the_flag_reference_is_current() {
    let is_current = text(Path::new("docs/reference/flags.md")) == super::flag_reference::page();
    assert!(is_current, "run make reference");
}

/// Checks that docs/reference/codes.md is generated, and has a row for each code, and no other
/// rows. Codes with the same remedy may share a row.
pub(crate) fn every_code_is_explained() {
    let document = text(Path::new("docs/reference/codes.md"));
    assert!(
        document == krabka_format_cli::explanations::page(),
        "run make reference"
    );
    assert!(
        text(Path::new("tests/data/rule-names.md")) == krabka_format_check::registry::rule_list(),
        "run make reference, and rename no rule that a release has"
    );
    let rows = document.lines().filter_map(|line| line.strip_prefix("| `"));
    let explained: BTreeSet<&str> = rows
        .filter_map(|row| row.split("` | ").next())
        .flat_map(|codes| codes.split("`, `"))
        .collect();
    let codes: BTreeSet<&str> = Code::ALL.iter().map(|code| code.name()).collect();
    assert_eq!(explained, codes);
}

/// Returns the targets of Markdown links, except web addresses.
fn link_targets(text: &str) -> impl Iterator<Item = &str> {
    let targets = text.split("](").skip(1);
    targets
        .filter_map(|rest| rest.split([')', ' ']).next())
        .filter(|target| !target.contains("://") && !target.starts_with("mailto:"))
}

pub(crate) fn links_have_existing_targets() {
    let mut broken = Vec::new();
    let mut count = 0;
    for (document, text) in documents() {
        let directory = repository().join(&document);
        let directory = directory.parent().unwrap().to_owned();
        for target in link_targets(&text) {
            count += 1;
            let (file, fragment) = target.split_once('#').unwrap_or((target, ""));
            let path = if file.is_empty() {
                repository().join(&document)
            } else {
                directory.join(file)
            };
            if !path.exists() || !fragment.is_empty() && !has_heading(&path, fragment) {
                broken.push(format!("{}: {target}", document.display()));
            }
        }
    }
    assert!(count > 0, "no links were found");
    assert!(broken.is_empty(), "{broken:#?}");
}

/// Checks that docs/README.md leads to each page of the manual.
pub(crate) fn the_index_has_every_page() {
    let index = text(Path::new("docs/README.md"));
    let linked: BTreeSet<&Path> = link_targets(&index).map(Path::new).collect();
    let documents = documents();
    let pages: BTreeSet<&Path> = documents
        .iter()
        .filter_map(|(path, _)| path.strip_prefix("docs").ok())
        .filter(|page| *page != Path::new("README.md"))
        .collect();
    assert_eq!(linked, pages);
}

/// Checks the sentences of the manual and the README that name the known Kafka versions.
pub(crate) fn the_manual_names_the_known_kafka_versions() {
    let oldest = KafkaRelease::OLDEST.name();
    let newest = KafkaRelease::LATEST.name();
    let page = text(Path::new("docs/reference/kafka-compatibility.md"));
    assert!(page.contains(&format!("krabka-format knows Kafka {oldest} to {newest}.")));
    let readme = text(Path::new("README.md"));
    assert!(readme.contains(&format!("[Apache Kafka {oldest} to {newest}]")));
}

/// Returns whether a document has a heading with this anchor on GitHub.
fn has_heading(path: &Path, name: &str) -> bool {
    let anchor = |heading: &str| {
        let mut anchor = heading.trim().to_ascii_lowercase().replace(' ', "-");
        anchor.retain(|c| c.is_alphanumeric() || matches!(c, '-' | '_'));
        anchor
    };
    let document = text(path.strip_prefix(repository()).unwrap_or(path));
    let mut lines = document.lines();
    lines.any(|line| line.starts_with('#') && anchor(line.trim_start_matches('#')) == name)
}

/// Checks that every page which a message, a comment or a script names exists.
pub(crate) fn documents_that_any_file_names_exist() {
    let mut count = 0;
    let mut missing = Vec::new();
    for file in files() {
        // Recorded inputs keep the paths of their release.
        if file.starts_with("tests/data") || file.starts_with("tests/fuzz/corpus") {
            continue;
        }
        let text = text(&file);
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && !"/._-".contains(c));
        let paths = words.map(|word| Path::new(word.trim_end_matches('.')));
        for page in
            paths.filter(|path| path.starts_with("docs") && path.extension() == Some("md".as_ref()))
        {
            count += 1;
            if !repository().join(page).exists() {
                missing.push(format!("{}: {}", file.display(), page.display()));
            }
        }
    }
    assert!(count > 50, "{count} paths");
    assert!(missing.is_empty(), "{missing:#?}");
}

pub(crate) fn no_machine_is_named() {
    // This file has to name the paths, and the licence is not the project's own
    // text.
    let exempt = ["tests/tests/tidy/documents.rs", "LICENSE"].map(Path::new);
    let mut found = Vec::new();
    for file in files()
        .into_iter()
        .filter(|file| !exempt.contains(&file.as_path()))
    {
        let text = text(&file);
        for (number, line) in text.lines().enumerate() {
            let hosts =
                hosts(line).filter(|host| !ALLOWED_HOSTS.contains(host) && !is_for_examples(host));
            let paths = MACHINE_PATHS
                .into_iter()
                .filter(|path| has_absolute_path(line, path));
            for name in hosts.chain(paths) {
                found.push(format!("{}:{}: {name}", file.display(), number + 1));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

/// No machine has these names and addresses (RFC 2606, RFC 5737).
fn is_for_examples(host: &str) -> bool {
    host.rsplit('.').next() == Some("example") || host.starts_with("192.0.2.")
}

/// Returns the hosts of the addresses in a line.
fn hosts(line: &str) -> impl Iterator<Item = &str> {
    line.split("://").skip(1).filter_map(|rest| {
        rest.split(|c: char| !c.is_ascii_alphanumeric() && !".-".contains(c))
            .next()
            .filter(|host| host.contains('.'))
    })
}

/// Returns whether the line contains `path`, and not only in the middle of
/// another path.
fn has_absolute_path(line: &str, path: &str) -> bool {
    line.match_indices(path).any(|(at, _)| {
        let before = line[..at].chars().next_back();
        before.is_none_or(|c| !c.is_alphanumeric() && !"}._-".contains(c))
    })
}
