//! Follows the printed commands on each recorded disk and server log, until they end.
//!
//! The end must be a node that starts, or advice that leaves a decision to the operator. It must
//! not be a command that has already run, or `starts` for a disk on which the real node failed.

use std::collections::BTreeSet;
use std::path::Path;

use krabka_format_tests::command_line::paste;
use krabka_format_tests::doctor::{OURS, doctor, findings, json};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{self, node_state, shell, unpack};
use krabka_format_tests::kept_logs::{HEALTHY, KeptLogs};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

use crate::name_of_table;

const TABLES: [&str; 6] = [
    "states",
    "more",
    "broker",
    "controller",
    "replicated",
    "random",
];

pub(crate) fn cases(mut suite: Suite) -> Suite {
    let native = [Form::Native];
    let why = "the printed commands run the native program";
    for table in TABLES {
        let name = name_of_table("advice_ends_for_each_disk_of", table);
        suite = suite.case_in(&native, why, &name, move |_: &Context| follow_table(table));
    }
    suite
        .case_in(&native, why, "slow_advice_ends_for_each_log", follow_logs)
        .case_in(
            &OURS,
            why,
            "a_copy_is_advised_until_a_current_one_exists",
            copy_once,
        )
}

/// A row of `tests/data/node-states`.
struct RecordedDisk {
    table: &'static str,
    name: String,
    damage: String,
    has_failed: bool,
}

impl RecordedDisk {
    fn all(table: &'static str) -> Vec<Self> {
        let text = golden::text(&format!("node-states/{table}.tsv"));
        let parse = |row: &str| {
            let columns: Vec<&str> = row.split('\t').collect();
            Self {
                table,
                name: columns[0].into(),
                damage: columns[1].into(),
                has_failed: columns[2] == "fails",
            }
        };
        text.lines().skip(1).map(parse).collect()
    }

    /// Returns the fault of the advice, if it has one. `flags` are passed to each run of `doctor`.
    fn follow(&self, flags: &[&str]) -> Result<(), String> {
        let context = &Context::new(Form::Native);
        let archive = match self.table {
            "states" | "more" | "random" => "base",
            other => other,
        };
        unpack(&format!("node-states/{archive}.tar.gz"), context.dir());
        shell(&self.damage, context.dir());
        let arguments = [&["--deep", "-c", "server.properties"], flags].concat();
        let mut commands = BTreeSet::new();
        loop {
            let answer = json(context, &arguments);
            let problems = findings(&answer).iter();
            let problems: Vec<&Value> = problems
                .filter(|one| one["consequence"] != "note")
                .collect();
            if problems.is_empty() && self.has_failed && commands.is_empty() {
                return Err("the node has failed, but doctor reports nothing".into());
            }
            let Some(command) = problems.iter().find_map(|one| one["command"].as_str()) else {
                let dead_end = problems.into_iter().find(|problem| !has_advice(problem));
                return dead_end.map_or(Ok(()), |problem| Err(format!("no advice: {problem}")));
            };
            if !commands.insert(command.to_owned()) {
                return Err(format!("advised again: {command}"));
            }
            // The operator confirms that a new disk is mounted.
            if !paste(context, &format!("MOUNTED=yes\n{command}")) {
                return Err(format!("failed: {command}"));
            }
        }
    }
}

fn has_advice(finding: &Value) -> bool {
    // A format shares this message, so the advice is part of the message.
    finding["remedy"].is_string() || finding["code"] == "metadata-log-elsewhere"
}

fn follow_table(table: &'static str) {
    let fault = |disk: &RecordedDisk| Some(format!("{}: {}", disk.name, disk.follow(&[]).err()?));
    let faults: Vec<String> = RecordedDisk::all(table).iter().filter_map(fault).collect();
    assert!(faults.is_empty(), "{faults:#?}");
}

/// Each log of a failed node gets advice. If its disk is recorded too, the advice continues there,
/// with the version that it names.
fn follow_logs(context: &Context) {
    unpack("kept-logs.tar.gz", context.dir());
    let disks: Vec<RecordedDisk> = TABLES.into_iter().flat_map(RecordedDisk::all).collect();
    let folders = KeptLogs(context.dir().into()).paths();
    let logs = folders
        .into_iter()
        .flat_map(|folder| KeptLogs(folder).paths());
    let mut faults = Vec::new();
    let mut followed_disks = 0;
    for log in logs {
        let (name, planted) = name_and_codes(&log);
        if planted == HEALTHY {
            continue;
        }
        let answer = json(context, &[log.to_str().unwrap()]);
        let Some(remedy) = findings(&answer)[0]["remedy"].as_str() else {
            faults.push(format!("{name}: no advice: {answer}"));
            continue;
        };
        let is_its_disk = |disk: &&RecordedDisk| name == format!("{}-{}", disk.table, disk.name);
        let Some(disk) = disks.iter().find(is_its_disk) else {
            continue;
        };
        let words = remedy.split([' ', ',']);
        let version: Vec<&str> = words
            .skip_while(|word| *word != "--kafka-version")
            .take(2)
            .collect();
        followed_disks += 1;
        faults.extend(
            disk.follow(&version)
                .err()
                .map(|fault| format!("{name}: {fault}")),
        );
    }
    assert!(followed_disks > 0 && faults.is_empty(), "{faults:#?}");
}

fn name_and_codes(log: &Path) -> (&str, &str) {
    let stem = log.file_stem().and_then(|stem| stem.to_str()).unwrap();
    stem.split_once('.').unwrap()
}

fn copy_once(context: &Context) {
    node_state("unclean-shutdown", context.dir());
    let flip = "printf '\\004' | dd of=d1/orders-0/00000000000000000025.log bs=1 seek=208 conv=notrunc status=none";
    shell(flip, context.dir());
    let command = || findings(&json(context, &["--deep", "d1", "d2"]))[0]["command"].clone();
    let copy = command();
    assert!(paste(context, copy.as_str().unwrap()));
    assert_eq!(command(), Value::Null);
    doctor(context, &["--deep", "d1", "d2"])
        .assert_code(3)
        .assert_stdout_contains("saved a copy in d1/__cluster_metadata-999/");

    // A copy from before the node's last run may lack records.
    let record = "d1/__cluster_metadata-999/*/done.json";
    shell(
        &format!("cp {record} done; sed -i 's/\"size\": *[0-9]*/\"size\":1/' {record}"),
        context.dir(),
    );
    assert_eq!(command(), copy);

    shell(
        &format!("cp done {record}; rm -r d1/__cluster_metadata-999/*/copied/orders-0"),
        context.dir(),
    );
    assert_eq!(command(), copy);
}
