//! Follows the printed commands on each recorded disk and server log, until they end.
//!
//! The end must be a node that starts, or advice that leaves a decision to the operator. It must
//! not be a command that has already run, or `starts` for a disk on which the real node failed.

use std::collections::BTreeSet;
use std::path::Path;

use krabka_format_tests::command_line::run_script;
use krabka_format_tests::doctor::{HOST_FORMS, doctor, findings, json};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{node_state, shell, unpack};
use krabka_format_tests::kept_logs::{HEALTHY, SavedLogs};
use krabka_format_tests::rows::Rows;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

use crate::tables::{NodeState, TABLES, passes};

pub(crate) fn cases(mut suite: Suite) -> Suite {
    let native = [Form::Native];
    let reason = "the printed commands run the native program";
    for table in TABLES {
        for (name, rows) in passes("advice_ends_for_each_disk_of", table) {
            suite = suite.case_in(&native, reason, &name, move |_: &Context| {
                assert_advice_ends(table, rows);
            });
        }
    }
    suite
        .case_in(
            &native,
            reason,
            "exhaustive_advice_ends_for_each_log",
            exhaustive_advice_ends_for_each_log,
        )
        .case_in(
            &HOST_FORMS,
            reason,
            "a_copy_is_advised_until_a_current_one_exists",
            a_copy_is_advised_until_a_current_one_exists,
        )
}

impl NodeState {
    /// Runs the commands that `doctor` prints until none is left. Each `doctor` run gets `flags`.
    fn follow_advice(&self, flags: &[&str]) -> Result<(), String> {
        let context = &Context::new(Form::Native);
        self.unpack(context);
        let arguments = [&["--deep", "-c", "server.properties"], flags].concat();
        let mut commands = BTreeSet::new();
        loop {
            let answer = json(context, &arguments);
            let problems = findings(&answer).iter();
            let problems: Vec<&Value> = problems
                .filter(|finding| finding["consequence"] != "note")
                .collect();
            if problems.is_empty() && self.outcome == "fails" && commands.is_empty() {
                return Err("the node has failed, but doctor reports nothing".into());
            }
            let Some(command) = problems
                .iter()
                .find_map(|finding| finding["command"].as_str())
            else {
                let dead_end = problems.into_iter().find(|problem| !has_advice(problem));
                return dead_end.map_or(Ok(()), |problem| Err(format!("no advice: {problem}")));
            };
            if !commands.insert(command.to_owned()) {
                return Err(format!("advised again: {command}"));
            }
            // The operator confirms that a new disk is mounted.
            if !run_script(context, &format!("MOUNTED=yes\n{command}")) {
                return Err(format!("failed: {command}"));
            }
        }
    }
}

fn has_advice(finding: &Value) -> bool {
    // A format shares this message, so the advice is part of the message.
    finding["remedy"].is_string() || finding["code"] == "metadata-log-elsewhere"
}

fn assert_advice_ends(table: &'static str, rows: Rows) {
    let failure =
        |disk: &NodeState| Some(format!("{}: {}", disk.name, disk.follow_advice(&[]).err()?));
    let failures: Vec<String> = rows
        .of(&NodeState::all(table))
        .filter_map(failure)
        .collect();
    assert!(failures.is_empty(), "{failures:#?}");
}

/// Each log of a failed node gets advice. If its disk is recorded too, the advice continues there,
/// with the version that it names.
fn exhaustive_advice_ends_for_each_log(context: &Context) {
    unpack("kept-logs.tar.gz", context.dir());
    let disks: Vec<NodeState> = TABLES.into_iter().flat_map(NodeState::all).collect();
    let log_sets = SavedLogs(context.dir().into()).paths();
    let logs = log_sets
        .into_iter()
        .flat_map(|log_set| SavedLogs(log_set).paths());
    let mut failures = Vec::new();
    let mut followed_disks = 0;
    for log in logs {
        let (name, expected_codes) = name_and_codes(&log);
        if expected_codes == HEALTHY {
            continue;
        }
        let answer = json(context, &[log.to_str().unwrap()]);
        let Some(remedy) = findings(&answer)[0]["remedy"].as_str() else {
            failures.push(format!("{name}: no advice: {answer}"));
            continue;
        };
        let is_its_disk = |disk: &&NodeState| name == format!("{}-{}", disk.table, disk.name);
        let Some(disk) = disks.iter().find(is_its_disk) else {
            continue;
        };
        let words = remedy.split([' ', ',']);
        let version: Vec<&str> = words
            .skip_while(|word| *word != "--kafka-version")
            .take(2)
            .collect();
        followed_disks += 1;
        if let Err(failure) = disk.follow_advice(&version) {
            failures.push(format!("{name}: {failure}"));
        }
    }
    assert!(followed_disks > 0 && failures.is_empty(), "{failures:#?}");
}

fn name_and_codes(log: &Path) -> (&str, &str) {
    let stem = log.file_stem().and_then(|stem| stem.to_str()).unwrap();
    stem.split_once('.').unwrap()
}

fn a_copy_is_advised_until_a_current_one_exists(context: &Context) {
    node_state("unclean-shutdown", context.dir());
    let flip = "printf '\\004' | dd of=d1/orders-0/00000000000000000025.log bs=1 seek=208 conv=notrunc status=none";
    shell(flip, context.dir());
    let command = || findings(&json(context, &["--deep", "d1", "d2"]))[0]["command"].clone();
    let copy = command();
    assert!(run_script(context, copy.as_str().unwrap()));
    assert_eq!(command(), Value::Null);
    doctor(context, &["--deep", "d1", "d2"])
        .assert_code(3)
        .assert_stdout_contains("saved a copy in d1/__cluster_metadata-999/");

    // A copy from before the node's last run may lack records.
    let record = "d1/__cluster_metadata-999/*/done.json";
    let script = format!("cp {record} done; sed -i 's/\"size\": *[0-9]*/\"size\":1/' {record}");
    shell(&script, context.dir());
    assert_eq!(command(), copy);

    let script = format!("cp done {record}; rm -r d1/__cluster_metadata-999/*/copied/orders-0");
    shell(&script, context.dir());
    assert_eq!(command(), copy);
}
