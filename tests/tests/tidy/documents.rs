//! Documents that agree with the program and with each other.

use std::collections::BTreeSet;
use std::path::Path;

use krabka_format_core::Code;
use krabka_format_core::features::KafkaRelease;

use super::repository;
use super::tree::{documents, files, text};

/// The maximum number of lines in the README.
const README_LINES: usize = 150;

/// The hosts that the web addresses in the repository may name. The servers
/// that packages are fetched from depend on the machine, so no file may name
/// them. `0.0.0.0` is no host: it stands for every interface of a listener.
const HOSTS: [&str; 5] = [
    "0.0.0.0",
    "github.com",
    "json-schema.org",
    "kafka-0.nodes",
    "semver.org",
];

/// The folder of the suites that compare with Apache Kafka.
const OF_KAFKA: &str = "tests/kafka/tests";

/// The folder of the suite that compares with Kafka's classes. Each of its
/// tests belongs to a row of the divergences.
const CONFORMANCE: &str = "tests/kafka/tests/conformance";

/// The tests of each row of docs/reference/kafka-compatibility.md, by the beginnings of their
/// names. A dash means that no test compares the row with Kafka.
const ROWS: &str = "tests/tests/compatibility/divergences/rows.tsv";

/// The beginnings of paths in somebody's home directory.
const MACHINE_PATHS: [&str; 3] = ["/home/", "/root/.", "/Users/"];

pub(crate) fn readme_is_short() {
    let lines = text(Path::new("README.md")).lines().count();
    assert!(lines <= README_LINES, "{lines} lines");
}

pub(crate) fn flag_reference_is_current() {
    let is_current = text(Path::new("docs/reference/flags.md")) == super::flag_reference::page();
    assert!(is_current, "run make reference");
}

/// Checks that docs/reference/codes.md is generated, and has a row for each code, and no other
/// rows. Codes with the same remedy may share a row.
pub(crate) fn codes() {
    let document = text(Path::new("docs/reference/codes.md"));
    assert!(
        document == krabka_format_core::troubleshooting(),
        "run make reference"
    );
    assert!(
        text(Path::new("docs/reference/rules.md")) == krabka_format_check::registry::rule_list(),
        "run make reference, and rename no rule that a release has"
    );
    let (of_codes, _) = document.split_once("## What Kafka logs").unwrap();
    let rows = of_codes.lines().filter_map(|line| line.strip_prefix("| `"));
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

pub(crate) fn links() {
    let mut broken = Vec::new();
    let mut count = 0;
    for (document, text) in documents() {
        let folder = repository().join(&document);
        let folder = folder.parent().expect("a file lies in a folder").to_owned();
        for target in link_targets(&text) {
            count += 1;
            let (file, fragment) = target.split_once('#').unwrap_or((target, ""));
            let path = if file.is_empty() {
                repository().join(&document)
            } else {
                folder.join(file)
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
pub(crate) fn index() {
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

/// Checks the one sentence of the manual that names the known Kafka versions.
pub(crate) fn known_versions() {
    let oldest = KafkaRelease::OLDEST.name();
    let newest = KafkaRelease::LATEST.name();
    let page = text(Path::new("docs/reference/kafka-compatibility.md"));
    assert!(page.contains(&format!("krabka-format knows Kafka {oldest} to {newest}.")));
}

/// Returns whether a document has a heading with this anchor on GitHub.
fn has_heading(path: &Path, name: &str) -> bool {
    let named = |heading: &str| -> String {
        let kept = heading.trim().chars();
        kept.filter(|one| one.is_alphanumeric() || matches!(one, ' ' | '-' | '_'))
            .map(|one| {
                if one == ' ' {
                    '-'
                } else {
                    one.to_ascii_lowercase()
                }
            })
            .collect()
    };
    let document = text(path.strip_prefix(repository()).unwrap_or(path));
    let mut lines = document.lines();
    lines.any(|line| line.starts_with('#') && named(line.trim_start_matches('#')) == name)
}

/// Checks that every page which a message, a comment or a script names exists.
pub(crate) fn named_documents() {
    let mut count = 0;
    let mut missing = Vec::new();
    for file in files() {
        // Recorded inputs keep the paths of their release.
        if file.starts_with("tests/data") || file.starts_with("tests/fuzz/corpus") {
            continue;
        }
        let text = text(&file);
        let words = text.split(|one: char| !one.is_ascii_alphanumeric() && !"/._-".contains(one));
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

/// Returns the cells of one column of [`ROWS`].
fn column(index: usize) -> Vec<String> {
    let table = text(Path::new(ROWS));
    let rows = table.lines().skip(1);
    rows.map(|row| row.split('\t').nth(index).expect("a row has three cells"))
        .map(str::to_owned)
        .collect()
}

/// Returns the names in one column of [`ROWS`].
fn named_in(index: usize) -> BTreeSet<String> {
    let named: BTreeSet<String> = column(index)
        .iter()
        .filter(|cell| *cell != "-")
        .flat_map(|cell| cell.split_whitespace())
        .map(str::to_owned)
        .collect();
    assert!(named.len() > 20, "{named:?}");
    named
}

/// Returns the text of the suites that `is_one` selects by their paths.
fn suites(is_one: impl Fn(&Path) -> bool) -> String {
    files()
        .iter()
        .filter(|file| file.extension().is_some_and(|extension| extension == "rs"))
        .filter(|file| is_one(file))
        .map(|file| text(file))
        .collect()
}

/// Checks that each row of the divergences has cases, and that they exist.
pub(crate) fn named_cases() {
    let document = text(Path::new("docs/reference/kafka-compatibility.md"));
    let (_, differences) = document.split_once("\n## Differences\n").unwrap();
    let topics: Vec<&str> = differences
        .lines()
        .filter_map(|line| line.strip_prefix("| ")?.split(" | ").next())
        .filter(|topic| *topic != "Topic")
        .collect();
    assert_eq!(topics, column(0), "the topics of {ROWS}");
    for (topic, cases) in topics.iter().zip(column(1)) {
        assert!(!matches!(cases.trim(), "" | "-"), "no case: {topic}");
    }
    assert_all_begin_one(&named_in(1), &suites(|file| !file.starts_with(OF_KAFKA)));
}

fn assert_all_begin_one(named: &BTreeSet<String>, suites: &str) {
    let missing: Vec<&String> = named
        .iter()
        .filter(|case| {
            let spelled = [format!("\"{case}"), format!("fn {case}")];
            !spelled.iter().any(|name| suites.contains(name))
        })
        .collect();
    assert!(missing.is_empty(), "{missing:?}");
}

/// Checks each name of a test against Kafka in the list of divergences: it must
/// be the beginning of an existing name. Every conformance test must be listed.
pub(crate) fn named_tests_of_kafka() {
    let named = named_in(2);
    assert_all_begin_one(&named, &suites(|file| file.starts_with(OF_KAFKA)));

    // The test in support.rs checks the suite itself, so it belongs to no row.
    let conformance = suites(|file| file.starts_with(CONFORMANCE) && !file.ends_with("support.rs"));
    let tests: Vec<&str> = conformance
        .split("#[test]")
        .skip(1)
        .filter_map(|rest| rest.split_once("fn ")?.1.split('(').next())
        .collect();
    assert!(tests.len() > 20, "{tests:?}");
    let unnamed: Vec<&&str> = tests
        .iter()
        .filter(|test| !named.iter().any(|name| test.starts_with(name.as_str())))
        .collect();
    assert!(unnamed.is_empty(), "named by no row: {unnamed:?}");
}

pub(crate) fn machines() {
    // This file has to name the paths, and the licence is not the project's own
    // text.
    let apart = ["tests/tests/tidy/documents.rs", "LICENSE"].map(Path::new);
    let mut found = Vec::new();
    for file in files()
        .into_iter()
        .filter(|file| !apart.contains(&file.as_path()))
    {
        let text = text(&file);
        for (number, line) in text.lines().enumerate() {
            let hosts = hosts(line).filter(|host| !HOSTS.contains(host) && !is_for_examples(host));
            let paths = MACHINE_PATHS
                .into_iter()
                .filter(|path| has_absolute(line, path));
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
        rest.split(|one: char| !one.is_ascii_alphanumeric() && !".-".contains(one))
            .next()
            .filter(|host| host.contains('.'))
    })
}

/// Returns whether the line contains `path`, and not only in the middle of
/// another path.
fn has_absolute(line: &str, path: &str) -> bool {
    line.match_indices(path).any(|(at, _)| {
        let before = line[..at].chars().next_back();
        before.is_none_or(|one| !one.is_alphanumeric() && !"}._-".contains(one))
    })
}
