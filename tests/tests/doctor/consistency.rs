//! Runs every command on every recorded disk state. Commands that inspect the same fact must report
//! the same problem, and a remedy must not cause a new one.
//!
//! The tables have what a real node did. `tests/data/findings/TABLE.tsv` adds the findings of each
//! state, and the files that their commands change. `KRABKA_FORMAT_RECORD=1` writes these anew:
//! read the difference before you commit it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::Path;
use std::time::SystemTime;
use std::{env, fs};

use krabka_format_tests::command_line::paste;
use krabka_format_tests::doctor::{ASIDE, findings, json};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{self, shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::used_disks::UsedState;
use serde_json::Value;

use crate::name_of_table;

pub(crate) fn cases(suite: Suite) -> Suite {
    let tables = [
        "states",
        "more",
        "broker",
        "controller",
        "replicated",
        "random",
        "used-states",
        "used-more",
    ];
    tables.into_iter().fold(suite, |suite, table| {
        let reason = "the rules are the same code in every form";
        let name = name_of_table("one_answer_on_all_of", table);
        suite.case_in(&[Form::Native], reason, &name, move |context| {
            net(context, table);
        })
    })
}

/// A recorded state.
struct State {
    name: String,
    archive: String,
    command: String,
    /// The log directories, unless `server.properties` has them.
    directories: Option<Vec<String>>,
    node: String,
}

fn states(table: &str) -> Vec<State> {
    if let Some(table) = table.strip_prefix("used-") {
        let state = |used: UsedState| {
            let is_directory = |word: &String| !word.starts_with('-');
            State {
                name: used.name,
                archive: format!("used-disks/{}", used.archive),
                command: used.command,
                directories: Some(used.arguments.into_iter().filter(is_directory).collect()),
                node: used.node,
            }
        };
        return UsedState::all(table).into_iter().map(state).collect();
    }
    let disk = match table {
        "states" | "more" | "random" => "base",
        other => other,
    };
    let state = |row: &str| {
        let columns: Vec<&str> = row.split('\t').collect();
        State {
            name: columns[0].into(),
            archive: format!("node-states/{disk}.tar.gz"),
            command: columns[1].into(),
            directories: None,
            node: columns[2].into(),
        }
    };
    golden::text(&format!("node-states/{table}.tsv"))
        .lines()
        .skip(1)
        .map(state)
        .collect()
}

fn net(context: &Context, table: &str) {
    let (mut found, mut wrong) = (String::from("name\tfindings\tcommands\tthen\n"), Vec::new());
    for state in states(table) {
        let disk = Disk::unpack(context.form(), &state);
        let before = stamps(disk.context.dir(), "");
        let doctor = disk.doctor();
        let mut faults = vec![disk.quorum(&doctor, &state.node), notes(&doctor)];
        let others = [disk.info(&doctor), disk.verify(&doctor)];
        // These two follow no link. With two metadata logs, `doctor` reads neither.
        if !state.command.contains("ln -s")
            && !codes(&doctor["findings"]).contains("metadata-log-elsewhere")
        {
            faults.extend(others);
        }
        wrong.extend(
            faults
                .concat()
                .iter()
                .map(|fault| format!("{}: {fault}", state.name)),
        );
        assert_eq!(stamps(disk.context.dir(), ""), before, "{}", state.name);
        let (changed, then) = match disk.remedy(&doctor, &before) {
            Some(changed) => {
                let second = disk.doctor();
                wrong.extend(
                    caused(&doctor, &second)
                        .map(|code| format!("{}: the remedy causes {code}", state.name)),
                );
                (changed, listed(&second))
            }
            None => ("-".into(), "-".into()),
        };
        writeln!(
            found,
            "{}\t{}\t{changed}\t{then}",
            state.name,
            listed(&doctor)
        )
        .unwrap();
    }
    let name = format!("findings/{table}.tsv");
    if env::var_os("KRABKA_FORMAT_RECORD").is_some() {
        fs::write(golden::path(&name), &found).unwrap();
    }
    let recorded = golden::text(&name);
    let rows = found.lines().zip(recorded.lines());
    wrong.extend(
        rows.filter(|(now, then)| now != then)
            .map(|(now, then)| format!("{now}, but was {then}")),
    );
    assert!(wrong.is_empty(), "{wrong:#?}");
    assert_eq!(found.lines().count(), recorded.lines().count());
}

/// Lists the notes under `starts` that are not known to cost nothing. A new one needs its reason here.
fn notes(answer: &Value) -> Vec<String> {
    const HARMLESS: [&str; 12] = [
        // The node does not need the file, or makes it anew.
        "bootstrap-records",
        "data-directory",
        "offset-checkpoint",
        "snapshot-damaged",
        "wrong-index",
        // What is cut was never acknowledged, is written again, or is fetched again.
        "cut-at-start",
        "metadata-log-cut",
        "segments-overlap",
        // The search has found the same records in service, or they are other nodes'.
        "damaged-batch",
        "stray-directory",
        "stray-partition",
        // The disk shows no fault. The note says who can tell.
        "unclean-stop",
    ];
    let found = codes(&answer["findings"]).into_iter();
    let new = found.filter(|code| answer["verdict"] == "starts" && !HARMLESS.contains(code));
    new.map(|code| format!("{code} is a note under starts"))
        .collect()
}

/// Lists the alarms that only the second pass has. A log has one finding for its worst damage, and
/// only the metadata log names the partitions. So records that the damage has taken may show late.
fn caused<'a>(first: &'a Value, second: &'a Value) -> impl Iterator<Item = &'a str> {
    const OF_THE_DAMAGE: [&str; 6] = [
        "metadata-log-cut",
        "records-elsewhere",
        "partition-missing",
        "cut-at-start",
        "partition-short",
        "segments-overlap",
    ];
    let alarms = findings(second)
        .iter()
        .filter(|finding| finding["consequence"] != "note");
    let alarms = alarms.map(|finding| text(&finding["code"]));
    alarms.filter(|code| !codes(&first["findings"]).contains(code) && !OF_THE_DAMAGE.contains(code))
}

fn listed(answer: &Value) -> String {
    let each = findings(answer).iter().map(|finding| {
        format!(
            "{}:{}",
            text(&finding["consequence"]),
            text(&finding["code"])
        )
    });
    Some(each.collect::<Vec<_>>().join(" "))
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
type Stamps = BTreeMap<String, Option<SystemTime>>;

fn stamps(directory: &Path, prefix: &str) -> Stamps {
    let mut all = Stamps::new();
    for entry in fs::read_dir(directory).unwrap().map(Result::unwrap) {
        let path = format!("{prefix}{}", entry.file_name().display());
        let metadata = entry.metadata().unwrap();
        if metadata.is_dir() {
            all.extend(stamps(&entry.path(), &format!("{path}/")));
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
    fn unpack(form: Form, state: &State) -> Self {
        let context = Context::new(form);
        unpack(&state.archive, context.dir());
        shell(&state.command, context.dir());
        let directories = state.directories.clone().unwrap_or_else(|| {
            let settings = fs::read_to_string(context.path("server.properties")).unwrap();
            let list = settings
                .lines()
                .find_map(|line| line.strip_prefix("log.dirs="));
            list.unwrap().split(',').map(Into::into).collect()
        });
        Self {
            context,
            directories,
        }
    }

    fn ask(&self, words: &str) -> Value {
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
    fn info(&self, doctor: &Value) -> Vec<String> {
        let all = self.directories.join(",");
        let info = self.ask(&format!("info --json --log-dir {all}"));
        let mut faults = unknown_to(doctor, "info", &codes(&info["problems"]));
        let first = &info["directories"][0];
        if first["state"] == "formatted" {
            let (cluster, node) = (text(&first["clusterId"]), &first["nodeId"]);
            let flags = format!("--kafka-layout -r4.3 --cluster-id={cluster} --node-id={node}");
            let rerun = self.ask(&format!("-g --dry-run --json {flags} --log-dir {all}"));
            let refusal = text(&rerun["error"]["code"]);
            if !refusal.is_empty() && !codes(&info["problems"]).contains(refusal) {
                faults.push(format!("only --ignore-formatted has {refusal}"));
            }
        }
        faults
    }

    /// `--verify` has codes of its own for the bytes of files. Its findings are those of the rules.
    fn verify(&self, doctor: &Value) -> Vec<String> {
        let verify = self.ask(&format!(
            "dump --verify --json {}",
            self.directories.join(" ")
        ));
        // No node reads the bootstrap files of another directory than the first.
        let is_unused = |finding: &&Value| {
            finding["code"] == "bootstrap-records"
                && !text(&finding["message"]).starts_with(&self.directories[0])
        };
        let told = verify["findings"].as_array().into_iter().flatten();
        let told = told.filter(|finding| !is_unused(finding));
        let mut found: BTreeSet<&str> = told.map(|finding| text(&finding["code"])).collect();
        found.remove("start-not-checked");
        let mut faults = unknown_to(doctor, "--verify", &found);
        let is_in_bytes =
            |code| ["damaged-batch", "snapshot-missing", "metadata-log-gap"].contains(&code);
        if verify["exitCode"] == 0 && codes(&doctor["findings"]).into_iter().any(is_in_bytes) {
            faults.push("--verify finds nothing".into());
        }
        faults
    }

    /// `quorum` looks at the metadata log directory, without the partitions in it.
    fn quorum(&self, doctor: &Value, node: &str) -> Vec<String> {
        let first = &self.directories[0];
        let quorum = self.ask(&format!("quorum --json {first}"));
        let mut found = codes(&quorum["findings"]);
        // These two are about the table, and about other nodes.
        found.retain(|code| !["damaged-files", "broker-without-disk"].contains(code));
        let mut faults = unknown_to(doctor, "quorum", &found);
        for finding in findings(doctor)
            .iter()
            .filter(|finding| finding["consequence"] == "fails")
        {
            let entry = text(&finding["path"])
                .strip_prefix(first.as_str())
                .unwrap_or_default();
            let is_seen = entry.starts_with("/__cluster_metadata-0/")
                || entry == "/__cluster_metadata-0"
                || entry == "/bootstrap.checkpoint" && finding["code"] != "foreign-name";
            if is_seen && !found.contains(text(&finding["code"])) {
                faults.push(format!("quorum lacks {}", finding["code"]));
            }
            if is_seen && node == "fails" && quorum["canElect"] == true {
                faults.push("quorum elects a node that stops".into());
            }
        }
        faults
    }

    /// Runs all commands, if there are any, and lists the entries that they have removed or written.
    fn remedy(&self, doctor: &Value, before: &Stamps) -> Option<String> {
        let commands = findings(doctor)
            .iter()
            .filter_map(|finding| finding["command"].as_str());
        let commands: Vec<&str> = commands.flat_map(str::lines).collect();
        let paths = self.directories.join(" ");
        for command in &commands {
            assert!(command.starts_with("krabka-format "), "{command}");
            assert!(command.len() <= 100 + paths.len(), "{command}");
            assert!(
                paste(&self.context, &format!("MOUNTED=yes; {command}")),
                "{command}"
            );
        }
        let after = stamps(self.context.dir(), "");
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
fn unknown_to(doctor: &Value, command: &str, found: &BTreeSet<&str>) -> Vec<String> {
    let known = codes(&doctor["findings"]);
    // That code says that a command has not opened a file.
    let only = found
        .difference(&known)
        .filter(|code| **code != "not-a-regular-file");
    only.map(|code| format!("only {command} has {code}, and doctor {known:?}"))
        .collect()
}
