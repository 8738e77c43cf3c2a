//! Each rule of `check` has a small input in `tests/data/rules`, and a snapshot of the answer
//! beside it.
//!
//! ```text
//! expects: node/temporary                      the rule of a finding, or `nothing`
//! says: the system empties                     words in it, if the rule is a part of another's text
//! run: krabka-format check server.properties   a line for bash, which gets --json
//! ==> server.properties                        each file, with its lines
//! ```
//!
//! The folder `variants` has further ways to meet a rule, and sound inputs that come close to one.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::panic::catch_unwind;
use std::path::{Path, PathBuf};

use krabka_format_check::discovery::Selector;
use krabka_format_check::registry::{code_named, rule_explanation, rule_list};
use krabka_format_core::Code;
use krabka_format_tests::golden;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::Home;
use serde_json::Value;

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("data/rules")
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = fs::read_dir(folder).unwrap();
    entries.map(|entry| entry.unwrap().path())
}

fn stem(path: &Path) -> &str {
    path.file_stem().unwrap().to_str().unwrap()
}

/// Returns the files with an extension, by the names of their rules.
fn files(extension: &str) -> BTreeMap<String, PathBuf> {
    let tables = entries(&folder()).filter(|path| path.is_dir());
    let files = tables.flat_map(|table| entries(&table));
    let files = files.filter(|path| path.extension().is_some_and(|own| own == extension));
    let name = |path: &Path| [stem(path.parent().unwrap()), stem(path)].join("/");
    files.map(|path| (name(&path), path)).collect()
}

/// Runs an input, asserts what it expects, and returns the answer in short.
fn answer(input: &str) -> String {
    let mut parts = input.split("\n==> ");
    let fields = parts.next().unwrap().lines();
    let fields: BTreeMap<&str, &str> = fields.map(|line| line.split_once(": ").unwrap()).collect();
    let home = Home::bare();
    for part in parts {
        let (name, lines) = part.split_once('\n').unwrap();
        home.write(name, format!("{}\n", lines.trim_end_matches('\n')));
    }
    let ran = home.bash(&format!("{} --json", fields["run"]));
    let checked = ran.json();
    assert_valid("check", &checked);
    let text = |value: &Value| value.as_str().unwrap_or("-").to_owned();
    let (mut answer, mut is_met) = (
        format!("exit {}, nodes {}\n", ran.exit, checked["nodes"]),
        false,
    );
    let findings = checked["findings"].as_array().unwrap().iter();
    let findings: Vec<&Value> = findings.filter(|found| found["ignored"] != true).collect();
    is_met |= fields["expects"] == "nothing" && findings.is_empty() && checked["nodes"] != 0;
    for found in findings {
        let [file, code, rule, message] =
            ["file", "code", "rule", "message"].map(|key| text(&found[key]));
        is_met |= rule == fields["expects"] && message.contains(fields.get("says").unwrap_or(&""));
        writeln!(
            answer,
            "\n{file}:{} {code} {rule}\n{message}",
            found["line"]
        )
        .unwrap();
    }
    assert!(is_met, "not {fields:?}, but {answer}");
    answer
}

#[test]
fn each_input_gets_the_answer_of_its_snapshot() {
    let mut failed = Vec::new();
    for (rule, path) in files("txt") {
        let mut settings = insta::Settings::clone_current();
        settings.set_snapshot_path(path.parent().unwrap());
        settings.set_prepend_module_to_snapshot(false);
        settings.set_omit_expression(true);
        let _bound = settings.bind_to_scope();
        let input = fs::read_to_string(&path).unwrap();
        if catch_unwind(|| insta::assert_snapshot!(stem(&path), answer(&input))).is_err() {
            failed.push(rule);
        }
    }
    assert!(failed.is_empty(), "{failed:#?}");
    assert!(
        files("txt").keys().eq(files("snap").keys()),
        "a snapshot has no input"
    );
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
        .filter_map(|line| line.trim().strip_prefix("name: \"")?.strip_suffix("\","))
        .map(String::from)
        .collect()
}

fn registered_names() -> BTreeSet<String> {
    rule_list()
        .lines()
        .filter_map(|line| line.strip_prefix("| `")?.split('`').next())
        .map(String::from)
        .collect()
}

#[test]
fn each_declared_rule_is_registered_under_a_unique_name() {
    let mut registered = registered_names();
    for name in declared_names(&folder().join("../../../core")) {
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
    let reasons = fs::read_to_string(folder().join("without-input.tsv")).unwrap();
    let mut covered: BTreeSet<String> = files("txt").into_keys().collect();
    covered.retain(|name| !name.starts_with("variants/"));
    for line in reasons.lines().skip(1) {
        let (rule, _reason) = line.split_once('\t').unwrap();
        assert!(covered.insert(rule.into()), "{rule} has an input");
    }
    let rules = registered_names();
    let lacking: Vec<&String> = rules.difference(&covered).collect();
    assert!(
        lacking.is_empty(),
        "add an input to tests/data/rules for {lacking:#?}"
    );
    let gone: Vec<&String> = covered.difference(&rules).collect();
    assert!(gone.is_empty(), "no rule has these names: {gone:#?}");
}

#[test]
fn each_rule_is_explained_in_words_and_not_only_in_placeholders() {
    let has_words = |text: &str| text.split(' ').filter(|word| !word.contains('<')).count() >= 2;
    let mut unexplained = registered_names();
    unexplained.retain(|name| {
        let explanation = rule_explanation(name).unwrap();
        !has_words(&explanation.meaning) || !has_words(&explanation.advice)
    });
    assert!(
        unexplained.is_empty(),
        "add `meaning` or `advice` to {unexplained:#?}"
    );
}

/// Users write these names into `--ignore` and comments. The table is from `docs/reference/rules.md` of the releases.
#[test]
fn each_released_rule_keeps_its_name_and_code() {
    let table = golden::text("released/rules.tsv");
    for row in table.lines().skip(1) {
        let (rule, code) = row.split_once('\t').unwrap();
        assert_eq!(code_named(rule).map(Code::name), Ok(code), "{rule}");
        assert!(Selector::parse(rule).is_some(), "{rule}");
    }
}
