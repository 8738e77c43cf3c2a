//! Restores the disks of a disaster as an operator would, without starting a node. `restore` is
//! always native, and works on copies: node N gets the directory `newN`.

use std::fs;

use krabka_format_tests::command_line::run_script;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::Context;
use serde_json::Value;

/// A restore that all nodes have applied.
pub(super) struct Restore {
    /// The output of `restore plan`.
    pub(super) plan: Value,
    /// The id of the node whose metadata log is copied.
    pub(super) source: i64,
    /// The nodes that got the restored log.
    pub(super) nodes: Vec<i64>,
}

/// Unpacks the disks of a disaster. `tests/data/restores/README.md` describes them.
pub(super) fn unpack_disaster(context: &Context, name: &str) {
    shell("rm -rf ./*", context.dir());
    unpack(&format!("restores/{name}.tar.gz"), context.dir());
    truncate_indexes(context);
}

/// Empties the preallocated 10 MiB indexes that a kill leaves. They are too large for a `Tree`.
pub(super) fn truncate_indexes(context: &Context) {
    let script = "find . -name '*index' -size +1M -exec truncate -s 0 {} +";
    shell(script, context.dir());
}

/// Runs a step of `restore`, and returns its JSON.
fn step(context: &Context, arguments: &str) -> Value {
    let script = format!("krabka-format restore {arguments} --json >answer; :");
    assert!(run_script(context, &script));
    let answer = serde_json::from_slice(&fs::read(context.path("answer")).unwrap()).unwrap();
    assert_valid("restore", &answer);
    answer
}

#[track_caller]
fn succeed(context: &Context, arguments: &str) -> Value {
    let answer = step(context, arguments);
    assert_eq!(answer["exitCode"], 0, "{arguments}: {answer:#}");
    answer
}

/// Returns the log directories in a node's folder: the folder itself, or its `d1` and `d2`.
fn log_directories(context: &Context, folder: &str) -> String {
    if context.dir().join(folder).join("d1").exists() {
        format!("{folder}/d1 {folder}/d2")
    } else {
        folder.into()
    }
}

/// Collects copies of the survivors into a new kit, and plans. Returns the output of the first step
/// that is refused, or of the plan. An argument that begins with a dash is a flag of the plan.
pub(super) fn plan(context: &Context, arguments: &[&str]) -> Value {
    let (flags, survivors): (Vec<&str>, Vec<&str>) =
        arguments.iter().partition(|word| word.starts_with('-'));
    shell("rm -rf kit new*", context.dir());
    for survivor in survivors {
        let directories = log_directories(context, survivor);
        let first = directories.split(' ').next().unwrap();
        let copy = format!("new{}", context.meta_properties(first)["node.id"]);
        shell(&format!("cp -a {survivor} {copy}"), context.dir());
        let directories = log_directories(context, &copy);
        let collected = step(context, &format!("collect kit {directories}"));
        if collected["exitCode"] != 0 {
            return collected;
        }
    }
    let quoted: Vec<String> = flags.iter().map(|flag| format!("'{flag}'")).collect();
    step(context, &format!("plan kit {}", quoted.join(" ")))
}

/// Plans, applies the plan on every node, and verifies it.
#[track_caller]
pub(super) fn restore(context: &Context, arguments: &[&str]) -> Restore {
    let plan = plan(context, arguments);
    assert_eq!(plan["exitCode"], 0, "{arguments:?}: {plan:#}");
    let nodes: Vec<i64> = serde_json::from_value(plan["awaitedNodes"].clone()).unwrap();
    for id in &nodes {
        let directories = log_directories(context, &format!("new{id}"));
        succeed(context, &format!("apply kit --node-id {id} {directories}"));
    }
    succeed(context, "verify kit");
    Restore {
        source: plan["forecast"]["source"].as_i64().unwrap(),
        nodes,
        plan,
    }
}

impl Restore {
    /// Returns the texts of the plan's notes with this code.
    pub(super) fn notes(&self, code: &str) -> Vec<&str> {
        let notes = self.plan["notes"].as_array().unwrap().iter();
        let notes = notes.filter(|note| note["code"] == code);
        notes
            .map(|note| note["message"].as_str().unwrap())
            .collect()
    }
}

/// Returns the output of `dump --state` for a directory.
pub(super) fn state(context: &Context, directory: &str) -> Value {
    let invocation = context.invocation(&["dump", "--state", "--json", directory]);
    let run = invocation.preopened(context.dir(), ".").run();
    serde_json::from_str(&run.assert_code(0).stdout).unwrap()
}

/// Lists the partitions of a topic in the result of [`state`].
pub(super) fn partitions<'a>(state: &'a Value, topic: &str) -> Vec<&'a Value> {
    let partitions = state["topics"][topic]["partitions"].as_object();
    partitions.unwrap().values().collect()
}
