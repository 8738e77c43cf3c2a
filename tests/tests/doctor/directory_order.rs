//! Reorders the log directories of every recorded disk that has several. With the same metadata log
//! directory, that must change no verdict and no finding.
//!
//! Most recordings have two directories, and the metadata log in the first. So each is tried again
//! with that log in a third directory, which lets the other two change places.

use std::fs;

use krabka_format_tests::doctor::{findings, json};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{self, shell};
use krabka_format_tests::rows::Rows;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use crate::consistency::read_table;
use crate::tables::{NodeState, TABLES, passes};

/// The folders of `tests/data` whose archives have a `server.properties` at the top.
const FOLDERS: [&str; 4] = [
    "accidents",
    "backups/snapshots",
    "false-starts",
    "moved-disks",
];

/// Moves the metadata log of `$first` to the new log directory `log-only`.
const SEPARATE_METADATA_LOG: &str = "mkdir log-only
    sed 's/^directory.id=.*/directory.id=c2VwYXJhdGUgbWV0YWRhdA/' $first/meta.properties \
        >log-only/meta.properties
    mv $first/__cluster_metadata-0 log-only";

pub(crate) fn cases(mut suite: Suite) -> Suite {
    let reason = "the rules are the same code in every form";
    let tables = TABLES.into_iter().chain(["used-states", "used-more"]);
    // A dedicated controller has only one directory.
    for table in tables.filter(|table| *table != "controller") {
        for (name, rows) in passes("order_changes_nothing_in_table", table) {
            suite = suite.case_in(&[Form::Native], reason, &name, move |_| {
                assert_order_changes_nothing(rows.of(read_table(table)));
            });
        }
    }
    for (index, folder) in FOLDERS.into_iter().enumerate() {
        let name = format!(
            "order_changes_nothing_in_{}",
            folder.replace(['-', '/'], "_")
        );
        let name = Rows::having(index).case_name(&name);
        suite = suite.case_in(&[Form::Native], reason, &name, move |_| {
            assert_order_changes_nothing(archives(folder));
        });
    }
    suite
}

fn archives(folder: &'static str) -> Vec<NodeState> {
    let entries = fs::read_dir(golden::path(folder)).unwrap();
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let state = |name: String| NodeState {
        table: folder,
        archive: format!("{folder}/{name}"),
        name,
        command: "true".into(),
        directories: None,
        outcome: String::new(),
    };
    let archives = names.filter(|name| name.ends_with(".tar.gz"));
    archives.map(state).collect()
}

fn assert_order_changes_nothing(states: impl IntoIterator<Item = NodeState>) {
    let mut differences = Vec::new();
    let mut compared = 0;
    for state in states {
        let context = &Context::new(Form::Native);
        let directories = state.unpack(context);
        let [first, others @ ..] = directories.as_slice() else {
            panic!("{} has no log directory", state.name);
        };
        let mut found = compare_orders(context, first, others);
        let has_metadata_log = ["meta.properties", "__cluster_metadata-0/quorum-state"]
            .iter()
            .all(|file| context.dir().join(first).join(file).is_file());
        if has_metadata_log && !others.is_empty() {
            let script = format!("first={first}; {SEPARATE_METADATA_LOG}");
            shell(&script, context.dir());
            found.extend(compare_orders(context, "log-only", &directories));
            compared += 1;
        }
        differences.extend(found.iter().map(|text| format!("{}: {text}", state.name)));
    }
    assert!(compared > 0);
    assert!(differences.is_empty(), "{}", differences.join("\n\n"));
}

/// Returns the differences between the given order of the `others` and its reverse.
fn compare_orders(context: &Context, metadata: &str, others: &[String]) -> Vec<String> {
    if others.len() < 2 {
        return Vec::new();
    }
    let doctor = |others: Vec<String>| {
        let list = format!("{metadata},{}", others.join(","));
        json(context, &["--log-dir", &list])
    };
    let mut sorted = others.to_vec();
    sorted.sort();
    let reversed: Vec<String> = sorted.iter().rev().cloned().collect();
    // `doctor` breaks ties by path. These spellings sort in reverse, and so expose any rule that
    // takes the first disk.
    let respell = |(position, path): (usize, &String)| format!("{}{path}", "./".repeat(position));
    let respelled = doctor(sorted.iter().enumerate().map(respell).collect());
    let expected = doctor(sorted);
    let reversed = doctor(reversed);
    let pairs = [
        [&expected, &reversed].map(without_commands),
        [&expected, &respelled].map(|answer| outline(answer, others)),
    ];
    let different = pairs.iter().filter(|[left, right]| left != right);
    different
        .map(|[left, right]| format!("{left}\nbut in reverse: {right}"))
        .collect()
}

/// Returns the verdict and the findings. Their commands repeat the directories in the given order.
fn without_commands(answer: &Value) -> Value {
    let mut findings = findings(answer).to_vec();
    for finding in &mut findings {
        for key in ["command", "lossCommand", "oldRecordsCommand"] {
            finding[key] = finding[key].is_string().into();
        }
    }
    json!([answer["verdict"], findings])
}

/// Returns the verdict, and each finding's code, consequence and entry. It leaves out the log
/// directory, because either of two equal copies may be reported.
fn outline(answer: &Value, directories: &[String]) -> Value {
    let mut lines = Vec::new();
    for finding in findings(answer) {
        let kind = format!("{} {}", finding["consequence"], finding["code"]);
        for path in finding["paths"].as_array().unwrap() {
            let path = path.as_str().unwrap().trim_start_matches("./");
            let mut entries = directories
                .iter()
                .filter_map(|name| path.strip_prefix(name));
            lines.push(format!("{kind} {}", entries.next().unwrap_or(path)));
        }
        lines.push(kind);
    }
    lines.sort();
    lines.dedup();
    json!([answer["verdict"], lines])
}
