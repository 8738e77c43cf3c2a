//! Runs every command on every recorded disk state. Commands that inspect the same fact must report
//! the same problem, and a remedy must not cause a new one. The verdict must be what the real node
//! did.
//!
//! `tests/data/findings/TABLE.tsv` records the findings of each state, and the files that their
//! commands change. `KRABKA_FORMAT_RECORD=1` with `SLOW=yes` rewrites these tables: review the diff.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::Path;
use std::time::SystemTime;
use std::{env, fs};

use krabka_format_tests::command_line::run_script;
use krabka_format_tests::doctor::{ASIDE, findings, json};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden;
use krabka_format_tests::rows::Rows;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::used_disks::UsedDiskCase;
use serde_json::Value;

use crate::tables::{NodeState, TABLES};
use crate::verdicts::wrong_verdict;

pub(crate) fn cases(suite: Suite) -> Suite {
    let tables = TABLES.into_iter().chain(["used-states", "used-more"]);
    let reason = "the rules are the same code in every form";
    let both = tables.flat_map(|table| [(table, Rows::Sample), (table, Rows::All)]);
    both.fold(suite, |suite, (table, rows)| {
        let name = format!("commands_agree_on_table_{}", table.replace('-', "_"));
        suite.case_in(
            &[Form::Native],
            reason,
            &rows.case_name(&name),
            move |context| {
                assert_commands_agree(context, table, rows);
            },
        )
    })
}

/// Reads a table of `node-states`, or of `used-disks` if its name begins with `used-`.
pub(crate) fn read_table(table: &'static str) -> Vec<NodeState> {
    let Some(used_table) = table.strip_prefix("used-") else {
        return NodeState::all(table);
    };
    let is_directory = |word: &String| !word.starts_with('-');
    let state = |used: UsedDiskCase| NodeState {
        table,
        name: used.name,
        archive: format!("used-disks/{}", used.archive),
        command: used.command,
        directories: Some(used.arguments.into_iter().filter(is_directory).collect()),
        outcome: used.node,
    };
    UsedDiskCase::all(used_table)
        .into_iter()
        .map(state)
        .collect()
}

fn assert_commands_agree(context: &Context, table: &'static str, rows: Rows) {
    let mut found = String::from("name\tfindings\tcommands\tthen\n");
    let mut failures = Vec::new();
    for state in rows.of(read_table(table)) {
        let disk = Disk::unpack(context.form(), &state);
        let before = modified_times(disk.context.dir(), "");
        // `used_disks` has the arguments for the other tables, whose disks can exceed a `Tree`.
        let tree = TABLES.contains(&table).then(|| disk.context.tree());
        let doctor = disk.doctor();
        assert_valid("doctor", &doctor);
        if let Some(tree) = tree {
            disk.context.assert_unchanged(&tree);
            failures.extend(wrong_verdict(&state, Form::Native, &doctor));
        }
        let mut mismatches = vec![
            disk.compare_quorum(&doctor, &state.outcome),
            unexpected_notes(&doctor),
        ];
        let others = [disk.compare_info(&doctor), disk.compare_verify(&doctor)];
        // `info` and `--verify` follow no link. With two metadata logs, `doctor` reads neither.
        if !state.command.contains("ln -s")
            && !codes(&doctor["findings"]).contains("metadata-log-elsewhere")
        {
            mismatches.extend(others);
        }
        for mismatch in mismatches.concat() {
            failures.push(format!("{}: {mismatch}", state.name));
        }
        assert_eq!(
            modified_times(disk.context.dir(), ""),
            before,
            "{}",
            state.name
        );
        let (changed, remaining) = match disk.apply_remedies(&doctor, &before) {
            Some(changed) => {
                let second = disk.doctor();
                for code in new_problems(&doctor, &second) {
                    failures.push(format!("{}: the remedy causes {code}", state.name));
                }
                (changed, summarize(&second))
            }
            None => ("-".into(), "-".into()),
        };
        let initial = summarize(&doctor);
        writeln!(found, "{}\t{initial}\t{changed}\t{remaining}", state.name).unwrap();
    }
    let name = format!("findings/{table}.tsv");
    if rows == Rows::All && env::var_os("KRABKA_FORMAT_RECORD").is_some() {
        fs::write(golden::path(&name), &found).unwrap();
    }
    let recorded = golden::text(&name);
    let recorded: Vec<&str> = rows.of(recorded.lines().skip(1)).collect();
    for (actual, &expected) in found.lines().skip(1).zip(&recorded) {
        if actual != expected {
            failures.push(format!("{actual}, but was {expected}"));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
    assert_eq!(found.lines().skip(1).count(), recorded.len());
}

/// Lists the notes that accompany the verdict `starts`, but are not known to be harmless.
fn unexpected_notes(answer: &Value) -> Vec<String> {
    const HARMLESS: [&str; 12] = [
        // The node does not need the file, or recreates it.
        "bootstrap-records",
        "data-directory",
        "offset-checkpoint",
        "snapshot-damaged",
        "wrong-index",
        // The truncated records were never acknowledged, or are rewritten or refetched.
        "cut-at-start",
        "metadata-log-cut",
        "segments-overlap",
        // The search has found the same records in service, or they are other nodes'.
        "damaged-batch",
        "stray-directory",
        "stray-partition",
        // The disk shows no damage. The note names the command that can check further.
        "unclean-stop",
    ];
    let found = codes(&answer["findings"]).into_iter();
    let new = found.filter(|code| answer["verdict"] == "starts" && !HARMLESS.contains(code));
    new.map(|code| format!("{code} is a note under starts"))
        .collect()
}

/// Lists the problems that appear only after the remedy. Existing losses may show late: a log has
/// one finding for its worst damage, and only the metadata log names the partitions.
fn new_problems<'a>(first: &'a Value, second: &'a Value) -> impl Iterator<Item = &'a str> {
    const REVEALED_BY_REPAIR: [&str; 6] = [
        "metadata-log-cut",
        "records-elsewhere",
        "partition-missing",
        "cut-at-start",
        "partition-short",
        "segments-overlap",
    ];
    let problems = findings(second)
        .iter()
        .filter(|finding| finding["consequence"] != "note");
    let problems = problems.map(|finding| text(&finding["code"]));
    problems.filter(|code| {
        !codes(&first["findings"]).contains(code) && !REVEALED_BY_REPAIR.contains(code)
    })
}

fn summarize(answer: &Value) -> String {
    let entries = findings(answer).iter().map(|finding| {
        let consequence = text(&finding["consequence"]);
        format!("{consequence}:{}", text(&finding["code"]))
    });
    Some(entries.collect::<Vec<_>>().join(" "))
        .filter(|all| !all.is_empty())
        .unwrap_or("none".into())
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn codes(list: &Value) -> BTreeSet<&str> {
    list.as_array()
        .into_iter()
        .flatten()
        .map(|entry| text(&entry["code"]))
        .collect()
}

/// The time of the last change of each file, by its path. A directory has none.
type ModifiedTimes = BTreeMap<String, Option<SystemTime>>;

fn modified_times(directory: &Path, prefix: &str) -> ModifiedTimes {
    let mut all = ModifiedTimes::new();
    for entry in fs::read_dir(directory).unwrap().map(Result::unwrap) {
        let path = format!("{prefix}{}", entry.file_name().display());
        let metadata = entry.metadata().unwrap();
        if metadata.is_dir() {
            all.extend(modified_times(&entry.path(), &format!("{path}/")));
        }
        all.insert(
            path,
            metadata.modified().ok().filter(|_| !metadata.is_dir()),
        );
    }
    all
}

/// The log directories of a state.
struct Disk {
    context: Context,
    directories: Vec<String>,
}

impl Disk {
    fn unpack(form: Form, state: &NodeState) -> Self {
        let context = Context::new(form);
        let directories = state.unpack(&context);
        // Some disks have SCRAM keys. Who can read them depends on the umask of this run.
        golden::shell("chmod o-rwx .", context.dir());
        Self {
            context,
            directories,
        }
    }

    fn run_json(&self, words: &str) -> Value {
        let run = self.context.run(&words.split(' ').collect::<Vec<_>>());
        serde_json::from_str(&run.stdout).unwrap_or_else(|_| panic!("{run}"))
    }

    fn doctor(&self) -> Value {
        json(
            &self.context,
            &["--deep", "--log-dir", &self.directories.join(",")],
        )
    }

    /// Compares `info` with `doctor`, and `--ignore-formatted` with `info`.
    fn compare_info(&self, doctor: &Value) -> Vec<String> {
        let all = self.directories.join(",");
        let info = self.run_json(&format!("info --json --log-dir {all}"));
        let mut mismatches = codes_missing_from(doctor, "info", &codes(&info["problems"]));
        let first = &info["directories"][0];
        if first["state"] == "formatted" {
            let cluster = text(&first["clusterId"]);
            let node = &first["nodeId"];
            let flags =
                format!("--kafka-version=4.4.0 -r4.3 --cluster-id={cluster} --node-id={node}");
            let flags = format!("{flags} --replaced-nodes={node}");
            let rerun = self.run_json(&format!("-g --dry-run --json {flags} --log-dir {all}"));
            let refusal = text(&rerun["error"]["code"]);
            if !refusal.is_empty() && !codes(&info["problems"]).contains(refusal) {
                mismatches.push(format!("only --ignore-formatted has {refusal}"));
            }
        }
        mismatches
    }

    /// Compares the findings of `dump --verify` with `doctor`. File damage must also fail
    /// `--verify`.
    fn compare_verify(&self, doctor: &Value) -> Vec<String> {
        let verify = self.run_json(&format!(
            "dump --verify --json {}",
            self.directories.join(" ")
        ));
        // No node reads the bootstrap files of another directory than the first.
        let is_unused = |finding: &&Value| {
            finding["code"] == "bootstrap-records"
                && !text(&finding["message"]).starts_with(&self.directories[0])
        };
        let reported = verify["findings"].as_array().into_iter().flatten();
        let reported = reported.filter(|finding| !is_unused(finding));
        let mut found: BTreeSet<&str> = reported.map(|finding| text(&finding["code"])).collect();
        found.remove("start-not-checked");
        let mut mismatches = codes_missing_from(doctor, "--verify", &found);
        let is_file_damage =
            |code| ["damaged-batch", "snapshot-missing", "metadata-log-gap"].contains(&code);
        if verify["exitCode"] == 0 && codes(&doctor["findings"]).into_iter().any(is_file_damage) {
            mismatches.push("--verify finds nothing".into());
        }
        mismatches
    }

    /// `quorum` looks at the metadata log directory, without the partitions in it.
    fn compare_quorum(&self, doctor: &Value, node: &str) -> Vec<String> {
        let first = &self.directories[0];
        let quorum = self.run_json(&format!("quorum --json {first}"));
        let mut found = codes(&quorum["findings"]);
        // `doctor` has no equivalent: these concern the status table and other nodes.
        found.retain(|code| !["damaged-files", "broker-without-disk"].contains(code));
        let mut mismatches = codes_missing_from(doctor, "quorum", &found);
        for finding in findings(doctor)
            .iter()
            .filter(|finding| finding["consequence"] == "fails")
        {
            let entry = text(&finding["path"])
                .strip_prefix(first.as_str())
                .unwrap_or_default();
            let is_read_by_quorum = entry.starts_with("/__cluster_metadata-0/")
                || entry == "/__cluster_metadata-0"
                || entry == "/bootstrap.checkpoint" && finding["code"] != "foreign-name";
            if is_read_by_quorum && !found.contains(text(&finding["code"])) {
                mismatches.push(format!("quorum lacks {}", finding["code"]));
            }
            if is_read_by_quorum && node == "fails" && quorum["canElect"] == true {
                mismatches.push("quorum elects a node that stops".into());
            }
        }
        mismatches
    }

    /// Runs all commands, if there are any, and lists the entries that they have removed or written.
    fn apply_remedies(&self, doctor: &Value, before: &ModifiedTimes) -> Option<String> {
        let commands = findings(doctor)
            .iter()
            .filter_map(|finding| finding["command"].as_str());
        let commands: Vec<&str> = commands.flat_map(str::lines).collect();
        let paths = self.directories.join(" ");
        for command in &commands {
            assert!(command.starts_with("krabka-format "), "{command}");
            assert!(command.len() <= 100 + paths.len(), "{command}");
            assert!(
                run_script(&self.context, &format!("MOUNTED=yes; {command}")),
                "{command}"
            );
        }
        let after = modified_times(self.context.dir(), "");
        let [old, new] =
            [before, &after].map(|all| all.keys().map(String::as_str).collect::<BTreeSet<_>>());
        let is_top = |path: &&&str| {
            path.rsplit_once('/')
                .is_none_or(|(parent, _)| new.contains(parent))
        };
        let mut changes: Vec<String> = old
            .difference(&new)
            .filter(is_top)
            .map(|path| format!("-{path}"))
            .collect();
        // A repair leaves an empty `.lock` where the node has removed its own.
        let is_lock = |path: &str| path.ends_with("/.lock") && !before.contains_key(path);
        let is_written = |path: &&&str| {
            !path.contains(ASIDE) && !is_lock(path) && after.get(**path) != before.get(**path)
        };
        changes.extend(new.iter().filter(is_written).map(|path| format!("+{path}")));
        changes.extend(changes.is_empty().then(|| "copies".into()));
        (!commands.is_empty()).then(|| changes.join(" ").escape_debug().to_string())
    }
}

/// Lists the codes of a command that `doctor` does not have.
fn codes_missing_from(doctor: &Value, command: &str, found: &BTreeSet<&str>) -> Vec<String> {
    let known = codes(&doctor["findings"]);
    // That code says that a command has not opened a file.
    let only = found
        .difference(&known)
        .filter(|code| **code != "not-a-regular-file");
    only.map(|code| format!("only {command} has {code}, and doctor {known:?}"))
        .collect()
}
