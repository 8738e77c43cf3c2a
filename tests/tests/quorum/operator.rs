//! Runs the commands of the recovery plan that `quorum` prints, without starting a node.

use krabka_format_tests::command_line::run_script;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::Context;
use serde_json::Value;

use super::{quorum, quorum_json};

/// The commands of a plan, which have all succeeded.
pub(super) struct ExecutedPlan {
    /// The member `recovery` of the answer.
    pub(super) plan: Value,
    /// The id of the node whose metadata log is copied.
    pub(super) source: i64,
    /// The nodes that got a restored log, in the directories `new1` and so on.
    pub(super) restored: Vec<i64>,
    /// The report of the last run.
    pub(super) report: Value,
    /// The commands of all steps, concatenated.
    pub(super) commands: String,
    /// The instructions of all steps, concatenated.
    pub(super) texts: String,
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

/// Returns the plan, after copying its source to `from` and each node's report to `reports`. An
/// argument `D.json` must be the report of the directory `D`.
pub(super) fn prepare(context: &Context, arguments: &[&str], exit: u8) -> Value {
    let (mut answer, _) = quorum_json(context, arguments, exit);
    assert_eq!(answer["recovery"]["refused"], Value::Null, "{arguments:?}");
    let script = "rm -rf from reports new*; mkdir from reports";
    shell(script, context.dir());
    for row in answer["nodes"].as_array().unwrap() {
        let Some(path) = row["path"].as_str() else {
            continue;
        };
        let directory = path.trim_end_matches(".json");
        let id = &row["nodeId"];
        if directory == path {
            let report = quorum(context, &["--json", path]).stdout;
            context.write(&format!("reports/{id}.json"), report);
        } else {
            shell(&format!("cp {path} reports/{id}.json"), context.dir());
        }
        if *id == answer["recovery"]["survivor"] {
            let files = format!("{directory}/meta.properties {directory}/__cluster_metadata-0");
            shell(&format!("cp -r {files} from"), context.dir());
        }
    }
    answer["recovery"].take()
}

/// Returns the command that restores a node.
pub(super) fn command_of(plan: &Value, node: i64) -> &str {
    let steps = plan["steps"].as_array().unwrap().iter();
    let node_steps = steps.filter(|step| step["nodes"][0] == node);
    let mut commands = node_steps.filter_map(|step| step["command"].as_str());
    commands.next_back().unwrap()
}

/// Runs a restore command in the case's form (native, sandboxed or WASI). `directory` is the new
/// log directory. `kept` lists the current log directories of a surviving broker.
pub(super) fn run(context: &Context, command: &str, directory: &str, kept: &str) -> Run {
    let variables = [
        ("FROM", "from"),
        ("REPORTS", "reports"),
        ("DIR", directory),
        ("KEPT", kept),
    ];
    // No shell runs here, so expand `"${NAME:?}"` and `"${REPORTS:-$FROM}"`.
    let mut line = command.replace('\'', "").replace(":-$FROM", ":?") + " --codes";
    for (name, value) in variables {
        line = line.replace(&format!("\"${{{name}:?}}\""), value);
    }
    let words: Vec<&str> = line.split_whitespace().skip(1).collect();
    let invocation = context.invocation(&words);
    invocation.preopened(context.dir(), ".").run()
}

pub(super) fn execute_plan(context: &Context, arguments: &[&str]) -> ExecutedPlan {
    execute_plan_with(context, arguments, 0)
}

/// Runs every command of the plan. `exit` is the expected exit code of `quorum`.
pub(super) fn execute_plan_with(context: &Context, arguments: &[&str], exit: u8) -> ExecutedPlan {
    let plan = prepare(context, arguments, exit);
    let mut executed = ExecutedPlan {
        plan: plan.clone(),
        source: plan["survivor"].as_i64().unwrap(),
        restored: Vec::new(),
        report: Value::Null,
        commands: String::new(),
        texts: String::new(),
    };
    for step in plan["steps"].as_array().unwrap() {
        executed.texts += step["text"].as_str().unwrap();
        let Some(command) = step["command"].as_str() else {
            continue;
        };
        let id = step["nodes"][0].as_i64().unwrap();
        let kept = if std::fs::exists(context.path(&format!("n{id}/d1"))).unwrap() {
            format!("n{id}/d1,n{id}/d2")
        } else {
            format!("n{id}")
        };
        let restores = command.contains("--restore-from");
        executed.commands += command;
        if restores {
            executed.restored.push(id);
            executed.run_and_compare(context, command, id, &kept);
        }
        // In the other forms, `run_and_compare` has already restored the node.
        if !restores || context.form() == Form::Native {
            let variables = format!("FROM=from REPORTS=reports DIR=new{id} KEPT={kept}");
            let script = format!("{variables}; {command}");
            assert!(run_script(context, &script), "{script}");
        }
    }
    executed
}

impl ExecutedPlan {
    /// Asserts that a restore reports the losses that the plan predicted. The native form does a
    /// dry run here, because the caller then runs the command in `sh`.
    fn run_and_compare(&mut self, context: &Context, command: &str, id: i64, kept: &str) {
        let flags = match context.form() {
            Form::Native => "--json --dry-run",
            _ => "--json",
        };
        let run = run(
            context,
            &format!("{command} {flags}"),
            &format!("new{id}"),
            kept,
        );
        self.report = serde_json::from_str(&run.assert_code(0).stdout).unwrap();
        assert_valid("report", &self.report);
        if self.plan["notes"]
            .to_string()
            .contains("cannot list the losses")
        {
            return;
        }
        for member in ["losses", "keptTopics", "strayTopics", "unseenBrokers"] {
            assert_eq!(self.plan[member], self.report["restored"][member]);
        }
        for note in self.plan["notes"].as_array().unwrap() {
            run.assert_stderr_contains(note["message"].as_str().unwrap());
        }
    }

    /// Returns the texts of the last run's notes with this code.
    pub(super) fn notes(&self, code: &str) -> Vec<&str> {
        let notes = self.report["notes"].as_array().unwrap().iter();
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
