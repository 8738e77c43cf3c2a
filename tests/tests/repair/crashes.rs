//! Injects a crash or an I/O error at each step of a repair. The same command must then finish it
//! without losing a file (INV-10).

use std::collections::BTreeSet;

use krabka_format_formatter::filesystem::{ErrorKind, Operation};
use krabka_format_tests::doctor::ASIDE;
use krabka_format_tests::environment::temporary_directory;
use krabka_format_tests::golden::{node_state, shell};
use krabka_format_tests::memory::{Content, Contents, SimulatedFilesystem};
use krabka_format_tests::platform::SimulatedPlatform;
use krabka_format_tests::rows::Rows;
use krabka_format_tests::stopped_cluster::disk_with;
use krabka_format_tests::table_tests;
use krabka_format_tests::tree::Tree;
use serde_json::Value;

/// A script that damages a clean node, and the log directories to diagnose.
pub(crate) struct Damage {
    script: &'static str,
    directories: &'static str,
}

pub(crate) const fn damage(script: &'static str) -> Damage {
    let directories = "d1 d2";
    Damage {
        script,
        directories,
    }
}

const TWO_DUPLICATES: Damage = damage("cp -a d1/orders-0 d2/; cp -a d2/users-0 d1/");
pub(crate) const EMPTY_PROPERTIES: Damage = damage(": > d2/meta.properties");
const PACKED_SEGMENT: Damage = damage("cd d2/orders-1; gzip *13.log; : > 00000000000000000013.log");
const SHORT_SEGMENT: Damage =
    damage("cd d2/users-0; for f in *.log; do cp $f $f.1; truncate -s 154 $f; done");
const SHORT_METADATA_SEGMENT: Damage =
    damage("mkdir d2/x; for f in d1/__*/*30.log; do cp $f $f.1; truncate -s 72 $f; done");
pub(crate) const NEW_DIRECTORY: Damage = Damage {
    script: "true",
    directories: "d1 d2 new/d3",
};

/// The repair only copies the segment, since Kafka truncates it.
pub(crate) const TORN_TAIL: Damage =
    damage("truncate -s -10 d2/users-0/*.log; rm d2/.kafka_cleanshutdown");

/// A start has set the partition aside, without closing it, and has created an empty one.
const STRAY: Damage = damage(
    "cd d2; mv users-0 users-0.x-stray; mkdir users-0; mv *-stray/partition.metadata users-0
     truncate -s 240 *-stray/*index; : > users-0/00000000000000000000.log",
);

/// The damages of the quick tests. The slow tests take all of [`DAMAGES`].
const QUICK_DAMAGES: [Damage; 2] = [STRAY, EMPTY_PROPERTIES];

/// At least one damage for each kind of repair step.
const DAMAGES: [Damage; 18] = [
    STRAY,
    // The copy's first records are deleted, so the repair also replaces the log start offsets.
    damage("cd d2; mv users-0 users-0.bak; sed -i '3s/ 0/ 5/' users-0.bak/leader-epoch-checkpoint"),
    PACKED_SEGMENT,
    damage("mkdir d2/lost+found; mv d2/users-0 d2/lost+found/12"),
    damage("mkdir d1/orders-1.old; mv d2/orders-1/*13.log d1/orders-1.old"),
    damage("mv d2/users-0 x; mkdir d2/users-0; mv x d2/users-0/users-0"),
    damage("for f in d1/__*/*[13]?.log; do mv $f $f.1; : > $f; done"),
    damage(
        ": > d1/meta.properties; : > d1/__cluster_metadata-0/quorum-state; mv d2/users-0 d2/users-0.old",
    ),
    TWO_DUPLICATES,
    EMPTY_PROPERTIES,
    damage("rm d2/users-0/partition.metadata; : > d1/.lock; : > d2/.lock"),
    damage("mv d1/__cluster_metadata-0 d1/__cluster_metadata-0.bak"),
    damage("truncate -s -10 d2/users-0/*.log"),
    TORN_TAIL,
    SHORT_SEGMENT,
    SHORT_METADATA_SEGMENT,
    damage("rm -r d2; mkdir d2"),
    NEW_DIRECTORY,
];

/// A damaged disk, the command that `doctor` prints for it, and the result of an undisturbed run.
pub(crate) struct Case {
    name: &'static str,
    pub(crate) before: Contents,
    pub(crate) command: Vec<String>,
    pub(crate) after: Contents,
    pub(crate) steps: Vec<String>,
}

impl Case {
    pub(crate) fn record(damage: &Damage) -> Self {
        let directory = temporary_directory();
        node_state("clean", directory.path());
        shell(damage.script, directory.path());
        let disk = disk_with(&Tree::capture(directory.path()).contents());
        let mut doctor = SimulatedPlatform::new(&disk);
        let arguments = format!("doctor --json {}", damage.directories);
        doctor.run(&arguments.split(' ').collect::<Vec<_>>());
        let answer: Value = serde_json::from_str(&doctor.stdout[0]).unwrap();
        let command = answer["command"]
            .as_str()
            .or(answer["findings"][0]["command"].as_str())
            .or_else(|| {
                answer["findings"]
                    .as_array()?
                    .iter()
                    .find_map(|it| it["oldRecordsCommand"].as_str())
            });
        let command = command.unwrap_or_else(|| panic!("{answer:#}"));
        let command = command.replace("\"$MOUNTED\"", "yes");
        let mut case = Self {
            name: damage.script,
            before: disk.contents(),
            command: command.split(' ').skip(1).map(Into::into).collect(),
            after: Contents::new(),
            steps: Vec::new(),
        };
        assert_eq!(case.run(&disk), 0, "{command}");
        assert_eq!(disk.crash_states().len(), 1, "not durable: {command}");
        case.after = disk.contents();
        case.steps = disk.steps();
        assert_ne!(normalize(&case.after), normalize(&case.before));
        case
    }

    pub(crate) fn disk(&self) -> SimulatedFilesystem {
        disk_with(&self.before)
    }

    pub(crate) fn run(&self, disk: &SimulatedFilesystem) -> u8 {
        let words: Vec<&str> = self.command.iter().map(String::as_str).collect();
        let code = SimulatedPlatform::new(disk).run(&words);
        let removals = disk.operations().into_iter();
        assert_eq!(removals.filter(|it| it.starts_with("remove")).count(), 0);
        code
    }

    pub(crate) fn find_step(&self, prefix: &str) -> usize {
        let mut steps = self.steps.iter();
        steps.position(|step| step.starts_with(prefix)).unwrap()
    }

    /// Returns the disk after a run that was killed at a step.
    pub(crate) fn killed_at(&self, step: usize) -> SimulatedFilesystem {
        let disk = self.disk();
        disk.crash_at(step);
        assert_ne!(self.run(&disk), 0, "{}: {step}", self.name);
        disk
    }

    /// Checks that no file is lost, and that the node sees no partly written file.
    fn check_no_loss(&self, contents: &Contents) -> Result<(), String> {
        for (path, content) in &self.before {
            let is_moved = |(other, same): (&String, &Content)| {
                let is_new =
                    self.after.get(other) == Some(same) && self.before.get(other) != Some(same);
                // All empty files are equal, so they are matched by name. A repair keeps their
                // names.
                let has_same_name = other.rsplit('/').next() == path.rsplit('/').next();
                same == content
                    && is_new
                    && (has_same_name || *content != Content::File(Vec::new()))
            };
            if contents.get(path) != Some(content) && !contents.iter().any(is_moved) {
                return Err(format!("{path} is lost"));
            }
        }
        let [before, after] = [&self.before, &self.after].map(normalize);
        for (path, content) in normalize(contents) {
            if ![&before, &after]
                .iter()
                .any(|all| all.get(&path) == Some(&content))
            {
                return Err(format!("{path} is not whole"));
            }
        }
        Ok(())
    }

    /// Checks what an interrupted run has left, and that the same command finishes the job.
    fn check(&self, disk: &SimulatedFilesystem) -> Result<(), String> {
        self.check_no_loss(&disk.contents())?;
        disk.restart_process();
        match self.run(disk) {
            0 if normalize(&disk.contents()) == normalize(&self.after) => Ok(()),
            code => Err(format!("the second run ends with {code}, and unfinished")),
        }
    }
}

/// Removes staged files, the unfinished journal, lock files and randomly generated directory ids.
fn normalize(contents: &Contents) -> Contents {
    let transient = ["/partial-", "/staged/", "/begun.json", "/.lock"];
    let permanent =
        (contents.iter()).filter(|(path, _)| !transient.iter().any(|it| path.contains(it)));
    let without_new_id = |(path, content): (&String, &Content)| match content {
        Content::File(bytes) if path.ends_with("/meta.properties") && bytes.starts_with(b"#") => {
            let lines = str::from_utf8(bytes).unwrap().lines();
            let lines = lines.map(|line| match line.strip_prefix("directory.id=") {
                Some(id) => id.len().to_string(),
                None => line.into(),
            });
            (
                path.clone(),
                Content::File(lines.collect::<String>().into()),
            )
        }
        _ => (path.clone(), content.clone()),
    };
    permanent.map(without_new_id).collect()
}

#[test]
fn finishes_the_repair_after_a_crash_at_any_step() {
    check_each_crash(&QUICK_DAMAGES);
}

#[test]
fn slow_finishes_each_kind_of_repair_after_a_crash_at_any_step() {
    check_each_crash(&DAMAGES);
}

fn check_each_crash(damages: &[Damage]) {
    check_crashes_of(damages.iter().map(Case::record));
}

/// `doctor` offers no such steps, so only the unversioned journal of an earlier release is resumed.
#[test]
fn finishes_a_recorded_copy_of_a_directory_after_a_crash_at_any_step() {
    const WORK: &str = r#""work":{"copies":[],"needsMount":false,"parts":[
        [{"spot":{"disk":1,"entry":"x"},"edit":"moveAside"}],
        [{"spot":{"disk":1,"entry":"t-0"},
          "edit":{"return":{"from":{"disk":0,"entry":"saved"},"size":0,"by":"copy"}}}]]}"#;
    let mut case = Case::record(&TWO_DUPLICATES);
    let directory = format!("/d2/{ASIDE}/0000000a");
    case.name = "a recorded copy";
    case.command[2] = "0000000a".into();
    let with_record = |record: String| {
        let disk = case
            .disk()
            .file("/d1/saved/f", "text")
            .file(&format!("{directory}/moved/x"), "x");
        disk.file(&format!("{directory}/begun.json"), record)
    };
    assert_eq!(
        case.run(&with_record(format!(r#"{{"version":1,{WORK}}}"#))),
        3
    );
    case.before = with_record(format!("{{{WORK}}}")).contents();
    let disk = case.disk();
    assert_eq!(case.run(&disk), 0);
    assert_eq!(disk.crash_states().len(), 1, "not durable");
    case.after = disk.contents();
    case.steps = disk.steps();
    assert_eq!(case.after["/d2/t-0/f"], case.after["/d1/saved/f"]);
    check_crashes_of([case].into_iter());
}

fn check_crashes_of(cases: impl Iterator<Item = Case>) {
    for case in cases {
        let mut visited = BTreeSet::new();
        for step in 0..case.steps.len() {
            for state in case.killed_at(step).crash_states_up_to(64) {
                if visited.insert(state.disk.contents()) {
                    let checked = case.check(&state.disk);
                    assert_eq!(checked, Ok(()), "{}: {}", case.name, state.id);
                }
            }
        }
        assert!(visited.len() > 8, "{} states: {}", visited.len(), case.name);
    }
}

#[test]
fn finishes_the_repair_after_a_fault_at_any_step() {
    check_each_fault(&QUICK_DAMAGES);
}

#[test]
fn slow_finishes_each_kind_of_repair_after_a_fault_at_any_step() {
    check_each_fault(&DAMAGES);
}

/// A failed run leaves changes that are not synced. The second run has to make them durable too.
fn check_each_fault(damages: &[Damage]) {
    for case in damages.iter().map(Case::record) {
        for (step, operation) in case.steps.iter().enumerate() {
            let disk = case.disk();
            disk.fail_halfway_at(step, ErrorKind::NoSpace);
            assert_eq!(case.run(&disk), 4, "{}: {operation}", case.name);
            assert_eq!(case.check(&disk), Ok(()), "{}: {operation}", case.name);
            for state in disk.crash_states_up_to(4) {
                let checked = case.check(&state.disk);
                assert_eq!(checked, Ok(()), "{}: {operation}, {}", case.name, state.id);
            }
        }
    }
}

table_tests!(syncs_everything_before_each_rename);

/// The protocol of `docs/internals/durability.md`: a step ends with a rename, and is synced before
/// the next step. That also holds for a step whose sync a killed run has missed.
fn syncs_everything_before_each_rename(rows: Rows) {
    let is_rename = |step: &String| step.starts_with("rename");
    for case in DAMAGES.iter().map(Case::record) {
        let renames = (0..case.steps.len()).filter(|step| is_rename(&case.steps[*step]));
        for step in rows.of(renames) {
            let label = format!("{}: {}", case.name, case.steps[step]);
            assert_eq!(
                case.killed_at(step).crash_states_up_to(2).len(),
                1,
                "{label}"
            );

            let disk = case.killed_at(step + 1);
            assert_eq!(case.check(&disk), Ok(()), "{label}");
            assert_eq!(disk.crash_states_up_to(2).len(), 1, "resumed: {label}");
        }
    }
}

#[test]
fn a_dry_run_of_a_finished_repair_syncs_nothing() {
    let mut case = Case::record(&EMPTY_PROPERTIES);
    let disk = disk_with(&case.after);
    case.command.push("--dry-run".into());
    assert_eq!(case.run(&disk), 0);
    assert_eq!(disk.steps(), [""; 0]);
}

/// The rerun must not report as done what it has failed to make durable.
#[test]
fn the_rerun_of_a_finished_repair_fails_with_its_sync() {
    let case = Case::record(&EMPTY_PROPERTIES);
    let disk = disk_with(&case.after);
    disk.fail_at(0, ErrorKind::InputOutput);
    assert_eq!(case.run(&disk), 4);
}

#[test]
fn creates_a_missing_log_directory_durably() {
    let case = Case::record(&NEW_DIRECTORY);
    let disk = case.killed_at(case.find_step("create_directory /new") + 1);
    assert_eq!(case.check(&disk), Ok(()));
    assert_eq!(disk.crash_states_up_to(2).len(), 1);
    let disk = case.disk();
    disk.fail_at(case.find_step("sync_parent"), ErrorKind::NoSpace);
    assert_eq!(case.run(&disk), 4);
}

/// An operator has just created the mount point, and may not have synced its parent.
#[test]
fn syncs_the_entry_of_an_empty_log_directory() {
    let case = Case::record(&damage("rm -r d2; mkdir d2"));
    assert!(case.steps.iter().any(|step| step == "sync_parent /d2"));
}

#[test]
fn resumes_a_repair_that_replaces_a_segment() {
    for case in [SHORT_SEGMENT, SHORT_METADATA_SEGMENT]
        .iter()
        .map(Case::record)
    {
        for (step, label) in case.steps.iter().enumerate() {
            if label.starts_with("rename") {
                assert_eq!(case.check(&case.killed_at(step)), Ok(()), "{label}");
            }
        }
    }
}

#[test]
fn publishes_no_partial_copy() {
    let case = Case::record(&PACKED_SEGMENT);
    let is_write = |step: &String| step.starts_with("write");
    let disk = case.disk();
    disk.fail_halfway_at(
        case.steps.iter().rposition(is_write).unwrap(),
        ErrorKind::NoSpace,
    );
    assert_eq!(case.run(&disk), 4);
    assert_eq!(case.check(&disk), Ok(()));
}

/// Tests the crash checks themselves: they must detect a missing sync.
#[test]
fn detects_a_move_into_an_unsynced_directory() {
    let case = Case::record(&EMPTY_PROPERTIES);
    let created = case.steps.iter().position(|step| step.ends_with("/moved"));
    let sync = created.unwrap() + 1;
    assert!(case.steps[sync].starts_with("sync "));
    let is_lost = |crash| {
        let disk = case.disk();
        disk.skip_at(sync);
        disk.crash_at(crash);
        case.run(&disk);
        let states = disk.crash_states();
        (states.iter()).any(|state| case.check_no_loss(&state.disk.contents()).is_err())
    };
    assert!((sync + 1..case.steps.len()).any(is_lost));
}

#[test]
fn keeps_the_only_copy_if_the_other_goes_after_a_crash() {
    let case = Case::record(&TWO_DUPLICATES);
    let mut refused = 0;
    for step in 0..case.steps.len() {
        let contents = case.killed_at(step).contents();
        for (copy, other) in [
            ("/d2/orders-0", "/d1/orders-0"),
            ("/d1/users-0", "/d2/users-0"),
        ] {
            if !contents.contains_key(copy) {
                continue;
            }
            let mut rest = contents.clone();
            rest.retain(|path, _| !path.starts_with(other));
            let disk = disk_with(&rest);
            assert_eq!(case.run(&disk), 3, "{step}: {copy}");
            assert_eq!(disk.contents(), rest, "{step}: {copy}");
            refused += 1;
        }
    }
    assert!(refused > case.steps.len());
}

#[test]
fn does_not_resume_after_the_node_has_run() {
    let case = Case::record(&EMPTY_PROPERTIES);
    let moved = case.find_step("rename /d2/meta");
    let mut contents = case.killed_at(moved + 1).contents();
    let mut segments = contents
        .iter_mut()
        .filter(|(path, _)| path.starts_with("/d1/__"));
    let Some((_, Content::File(last))) = segments.rfind(|(path, _)| path.ends_with("0.log")) else {
        panic!("the node has a metadata log");
    };
    last.push(0);
    let disk = disk_with(&contents);
    assert_eq!(case.run(&disk), 3);
    assert_eq!(disk.contents(), contents);
}

/// A stopped node has no `.lock`, so it can start while the repair reads its disks.
#[test]
fn refuses_a_node_that_starts_meanwhile() {
    let case = Case::record(&TWO_DUPLICATES);
    let disk = case.disk();
    disk.before_next(Operation::Read, |disk| {
        drop(disk.clone().file("/d1/.lock", "").locked("/d1/.lock"));
    });
    assert_eq!(case.run(&disk), 4);
    assert_eq!(disk.operations(), [""; 0]);
}

/// A node with both roles holds an election before it takes the lock.
#[test]
fn notices_a_node_that_starts_in_spite_of_the_lock() {
    let case = Case::record(&TWO_DUPLICATES);
    for (moment, is_moved) in [(Operation::Read, false), (Operation::Rename, true)] {
        let disk = case.disk();
        disk.before_next(moment, |disk| {
            drop(
                disk.clone()
                    .file("/d1/__cluster_metadata-0/00000000000000000036.log", ""),
            );
        });
        assert_ne!(case.run(&disk), 0);
        assert_eq!(disk.contents().contains_key("/d2/orders-0"), !is_moved);
    }
}

/// An election that is lost changes only `quorum-state`, and leaves the finding as it was.
fn hold_an_election(disk: SimulatedFilesystem) {
    let path = "/d1/__cluster_metadata-0/quorum-state";
    let state = [disk.bytes(path).unwrap(), b" ".to_vec()].concat();
    drop(disk.file(path, state));
}

#[test]
fn notices_an_election_during_the_repair() {
    let case = Case::record(&TWO_DUPLICATES);
    let disk = case.disk();
    disk.before_next(Operation::Rename, |disk| hold_an_election(disk.clone()));
    assert_eq!(case.run(&disk), 4);
}

/// Calls `change` when the repair is about to lock the `.lock` file that it has created.
macro_rules! before_the_new_lock {
    ($disk:expr, $change:expr) => {{
        fn wait(disk: &SimulatedFilesystem) {
            if disk.bytes("/d1/.lock").is_some() {
                $change(disk.clone());
            } else {
                disk.before_next(Operation::Lock, wait);
            }
        }
        $disk.before_next(Operation::Lock, wait);
    }};
}

/// A node without `.lock` may have started and stopped again during the first diagnosis.
#[test]
fn looks_at_the_disks_again_under_a_new_lock() {
    let case = Case::record(&TWO_DUPLICATES);
    let disk = case.disk();
    before_the_new_lock!(disk, |disk: SimulatedFilesystem| {
        drop(disk.file("/d1/orders-0/00000000000000000013.log", ""));
    });
    assert_eq!(case.run(&disk), 3);
    assert!(disk.contents().contains_key("/d2/orders-0"));

    let disk = case.disk();
    before_the_new_lock!(disk, hold_an_election);
    assert_eq!(case.run(&disk), 4);
    assert!(disk.contents().contains_key("/d2/orders-0"));
}

/// INV-11 holds for a second run too.
#[test]
fn keeps_a_partition_that_has_got_records_after_a_crash() {
    let case = Case::record(&STRAY);
    let moved = case.find_step("rename /d2/users-0 ");
    let mut contents = case.killed_at(moved).contents();
    let records = contents["/d1/events-0/00000000000000000000.log"].clone();
    contents.insert("/d2/users-0/00000000000000000000.log".into(), records);
    let disk = disk_with(&contents);
    assert_eq!(case.run(&disk), 3);
    assert_eq!(disk.contents(), contents);
}

#[test]
fn refuses_a_journal_that_is_malformed_or_points_outside() {
    let case = Case::record(&EMPTY_PROPERTIES);
    let record = format!("/d2/{ASIDE}/{}/begun.json", case.command[2]);
    let change = |spot: &str| {
        let change = format!(r#"{{"spot":{spot},"edit":"moveAside"}}"#);
        format!(r#"{{"work":{{"copies":[],"parts":[[{change}]],"needsMount":false}}}}"#)
    };
    for text in [
        "{".to_owned(),
        change(r#"{"disk":1,"entry":"../server.properties"}"#),
        change(r#"{"disk":2,"entry":"x"}"#),
    ] {
        let disk = case.disk().file(&record, text);
        assert_eq!(case.run(&disk), 3);
        assert_eq!(disk.operations(), [""; 0]);
    }
}
