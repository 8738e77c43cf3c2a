//! Tests each rule of `check` with a file in `tests/data/rules`, which holds a small input and its
//! expected output. `INSTA_UPDATE=always` writes the last section.
//!
//! ```text
//! expects: node/temporary                      the rule that must be reported, or `nothing`
//! says: the system empties                     optional text that its message must contain
//! run: krabka-format check server.properties   a bash command, to which --json is appended
//! ==> server.properties                        starts an input file
//! <== expected output                          starts the exit code, node count and findings
//! ```
//!
//! `variants/` has other ways to trigger a rule, and valid inputs that nearly trigger one.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::panic::catch_unwind;
use std::path::{Path, PathBuf};
use std::{env, fs};

use krabka_format_check::registry::{REGISTRY, code_named};
use krabka_format_tests::golden;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::KafkaHome;
use serde_json::Value;

use crate::support::findings;

/// The line between the input and the expected output of a case file.
pub(crate) const OUTPUT_HEADING: &str = "<== expected output\n";

fn entries(directory: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = fs::read_dir(directory).unwrap();
    entries.map(|entry| entry.unwrap().path())
}

fn stem(path: &Path) -> &str {
    path.file_stem().unwrap().to_str().unwrap()
}

/// Returns the path of each case file, by the name of its rule.
fn case_files() -> BTreeMap<String, PathBuf> {
    let rule_name = |path: &Path| [stem(path.parent().unwrap()), stem(path)].join("/");
    entries(&golden::path("rules"))
        .filter(|path| path.is_dir())
        .flat_map(|category| entries(&category))
        .filter(|path| path.extension() == Some("txt".as_ref()))
        .map(|path| (rule_name(&path), path))
        .collect()
}

/// Runs an input, asserts its `expects` and `says` fields, and returns a summary of the output.
fn run_input(input: &str) -> String {
    let mut parts = input.split("\n==> ");
    let fields = parts.next().unwrap().lines();
    let fields: BTreeMap<&str, &str> = fields.map(|line| line.split_once(": ").unwrap()).collect();
    let home = KafkaHome::without_jars();
    for part in parts {
        let (name, lines) = part.split_once('\n').unwrap();
        home.write(name, format!("{}\n", lines.trim_end_matches('\n')));
    }
    let output = home.bash(&format!("{} --json", fields["run"]));
    let report = output.json();
    assert_valid("check", &report);
    let text = |value: &Value| value.as_str().unwrap_or("-").to_owned();
    let mut summary = format!("exit {}, nodes {}\n", output.exit, report["nodes"]);
    let findings: Vec<&Value> = findings(&report)
        .filter(|finding| finding["ignored"] != true)
        .collect();
    let mut is_expected =
        fields["expects"] == "nothing" && findings.is_empty() && report["nodes"] != 0;
    for finding in findings {
        let [file, code, rule, message] =
            ["file", "code", "rule", "message"].map(|key| text(&finding[key]));
        is_expected |=
            rule == fields["expects"] && message.contains(fields.get("says").unwrap_or(&""));
        writeln!(
            summary,
            "\n{file}:{} {code} {rule}\n{message}",
            finding["line"]
        )
        .unwrap();
    }
    assert!(is_expected, "not {fields:?}, but {summary}");
    summary
}

#[test]
fn each_input_produces_its_expected_output() {
    let should_update = env::var("INSTA_UPDATE").is_ok_and(|mode| mode == "always");
    let mut failures = Vec::new();
    for (rule, path) in case_files() {
        let text = fs::read_to_string(&path).unwrap();
        let (input, expected) = text.split_once(OUTPUT_HEADING).unwrap_or((&text, ""));
        match catch_unwind(|| run_input(input)) {
            Ok(actual) if actual.trim_end() == expected.trim_end() => {}
            Ok(actual) if should_update => {
                let input = input.trim_suffix('\n');
                fs::write(&path, format!("{input}\n{OUTPUT_HEADING}{actual}")).unwrap();
            }
            Ok(actual) => failures.push(format!(
                "{rule}\n--- expected\n{expected}--- actual\n{actual}"
            )),
            Err(_) => failures.push(format!("{rule} panicked: see above")),
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Returns the name in each declaration of a rule, from the source files at or below a path.
fn declared_names(path: &Path) -> Vec<String> {
    if path.is_dir() {
        let names = entries(path).flat_map(|entry| declared_names(&entry));
        return names.collect();
    }
    if path.extension().is_none_or(|extension| extension != "rs") {
        return Vec::new();
    }
    let source = fs::read_to_string(path).unwrap();
    source
        .lines()
        .skip_while(|line| !line.ends_with("declare_rules! {"))
        .take_while(|line| *line != "}")
        .filter_map(|line| line.trim().strip_circumfix("name: \"", "\","))
        .map(String::from)
        .collect()
}

fn registered_names() -> BTreeSet<String> {
    let names = REGISTRY.declarations().filter_map(|it| it.rule.name);
    names.map(String::from).collect()
}

#[test]
fn each_declared_rule_is_registered_under_a_unique_name() {
    let mut registered = registered_names();
    for name in declared_names(&golden::path("../../core")) {
        assert!(
            code_named(&name).is_ok(),
            "add the file that declares {name} to registry.rs"
        );
        assert!(registered.remove(&name), "two rules are named {name}");
    }
    assert!(registered.is_empty(), "not declared: {registered:#?}");
}

#[test]
fn each_rule_has_an_input_or_a_reason() {
    let reasons = golden::text("rules/without-input.tsv");
    let mut covered: BTreeSet<String> = case_files().into_keys().collect();
    covered.retain(|name| !name.starts_with("variants/"));
    for line in reasons.lines().skip(1) {
        let (rule, _reason) = line.split_once('\t').unwrap();
        assert!(covered.insert(rule.into()), "{rule} has an input");
    }
    let rules = registered_names();
    let missing: Vec<&String> = rules.difference(&covered).collect();
    assert!(
        missing.is_empty(),
        "add an input to tests/data/rules for {missing:#?}"
    );
    let unknown: Vec<&String> = covered.difference(&rules).collect();
    assert!(unknown.is_empty(), "no rule has these names: {unknown:#?}");
}

#[test]
fn each_rule_is_explained_in_words_and_not_only_in_placeholders() {
    let has_words = |text: &str| text.split(' ').filter(|word| !word.contains('<')).count() >= 2;
    let mut unexplained = registered_names();
    unexplained.retain(|name| {
        let explanation = REGISTRY.named(name).unwrap();
        !has_words(&explanation.readable_meaning()) || !has_words(&explanation.readable_advice())
    });
    assert!(
        unexplained.is_empty(),
        "add `meaning` or `advice` to {unexplained:#?}"
    );
}
