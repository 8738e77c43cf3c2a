//! Two concurrent runs over the same directories, in every order of their steps.
//!
//! A state consists of the disk and of the progress of each run. If several orders lead to the same
//! state, the test follows only one of these orders further, because the results would be the same.

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};

use krabka_format_formatter::filesystem::{ErrorKind, Filesystem as _, Operation};
use krabka_format_formatter::ids::ClusterId;
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::log_directories::{Nesting, State, observe_unmarked};
use krabka_format_formatter::meta_properties::MetaProperties;
use krabka_format_tests::formatter::{PlanCell, SteppedFormat, hash};
use krabka_format_tests::memory::{Content, Contents, SimulatedFilesystem};
use krabka_format_tests::platform::{SimulatedPlatform, invocation};

use crate::runs::{marker, two_directories, with_directories, with_leftovers};

/// Two commands, and the disk on which they run.
struct Pair {
    name: &'static str,
    build: fn() -> SimulatedFilesystem,
    commands: [&'static [&'static str]; 2],
}

const COMMAND: &[&str] = &["--node-id=1", "--log-dir=/d1,/d2"];

fn pairs() -> Vec<Pair> {
    let pair = |name, build, one, other| Pair {
        name,
        build,
        commands: [one, other],
    };
    let dynamic: &[&str] = &["--node-id=1", "--log-dir=/d1,/d2", "-N"];
    let with_id: &[&str] = &[
        "--node-id=1",
        "--log-dir=/d1,/d2",
        "--cluster-id=AQIDBAUGBwgJCgsMDQ4PEA",
    ];
    let absent: &[&str] = &["--node-id=1", "--log-dir=/x/d1,/x/d2"];
    vec![
        pair("equal, ids generated", two_directories, COMMAND, COMMAND),
        pair(
            "equal, with a zero checkpoint",
            two_directories,
            dynamic,
            dynamic,
        ),
        pair(
            "equal, the cluster id given",
            two_directories,
            with_id,
            with_id,
        ),
        pair(
            "different node ids",
            two_directories,
            COMMAND,
            &["--node-id=2", "--log-dir=/d1,/d2"],
        ),
        pair("absent", || with_directories(&[]), absent, absent),
        pair(
            "interrupted",
            || with_leftovers(with_directories(&["/d2"]), "/d1"),
            dynamic,
            dynamic,
        ),
        pair(
            "interrupted while publishing",
            || with_leftovers(with_directories(&[]), "/d1").file("/d2/meta.properties", marker(2)),
            dynamic,
            dynamic,
        ),
        pair(
            "another metadata log directory",
            two_directories,
            COMMAND,
            &["--node-id=1", "--log-dir=/d1", "--metadata-log-dir=/d2"],
        ),
        pair(
            "one directory shared",
            || with_directories(&["/d1", "/d2", "/d3"]),
            COMMAND,
            &["--node-id=2", "--log-dir=/d3,/d2"],
        ),
        pair(
            "one directory of two is formatted",
            || with_directories(&["/d2"]).file("/d1/meta.properties", marker(1)),
            &["--node-id=1", "--log-dir=/d1,/d2", "-g"],
            &["--node-id=1", "--log-dir=/d1,/d2", "-g"],
        ),
    ]
}

/// The results of all orders of a pair's steps.
#[derive(Default)]
struct Exploration {
    states: BTreeSet<u64>,
    /// The orders that broke an invariant, and how.
    violations: Vec<String>,
    /// The results of the two runs, with the number of states that have them.
    outcomes: BTreeMap<String, usize>,
}

/// Follows every order of the steps of two runs.
fn explore(pair: &Pair, locks: bool) -> Exploration {
    let mut exploration = Exploration::default();
    let baselines = run_separately(pair);
    let settings = pair.commands.map(|command| invocation(command).settings);
    let mut orders: Vec<Vec<usize>> = vec![Vec::new()];
    while let Some(order) = orders.pop() {
        let disk = (pair.build)();
        let disk = if locks {
            disk
        } else {
            disk.without_directory_locks()
        };
        let planned = [PlanCell::new(), PlanCell::new()];
        let mut runs = [0, 1].map(|index| {
            let process = u8::try_from(index + 1).unwrap();
            let request = settings[index].clone().check().unwrap();
            SteppedFormat::new(&disk, process, request, &planned[index])
        });
        for index in &order {
            runs[*index].advance();
        }
        let state = hash(&(
            disk.contents(),
            runs[0].fingerprint(),
            runs[1].fingerprint(),
        ));
        if !exploration.states.insert(state) {
            continue;
        }
        if let Err(violation) = check_state(&disk.contents(), &baselines) {
            exploration
                .violations
                .push(format!("{order:?}: {violation}"));
            continue;
        }
        let mut at_end = true;
        for (index, run) in runs.iter().enumerate() {
            if run.ended().is_none() {
                at_end = false;
                orders.push([order.as_slice(), &[index]].concat());
            }
        }
        if at_end {
            let outcomes = runs
                .each_ref()
                .map(|run| describe_outcome(run.ended().unwrap()));
            *exploration
                .outcomes
                .entry(outcomes.join(" | "))
                .or_default() += 1;
            if let Err(violation) = check_end(pair, &disk, &baselines) {
                exploration
                    .violations
                    .push(format!("{order:?}: {violation}"));
            }
        }
    }
    exploration
}

/// Returns what is on the disk after each command of a pair, if the command runs alone.
fn run_separately(pair: &Pair) -> [Contents; 2] {
    pair.commands.map(|command| {
        let disk = (pair.build)();
        let code = SimulatedPlatform::new(&disk).run(command);
        assert_eq!(code, 0, "{}: {command:?}", pair.name);
        disk.contents()
    })
}

/// Returns whether every entry of `expected` below `directory` exists.
fn has_all(contents: &Contents, expected: &Contents, directory: &str) -> bool {
    let prefix = format!("{directory}/");
    let mut paths = expected.keys().filter(|path| path.starts_with(&prefix));
    paths.all(|path| contents.contains_key(path))
}

fn describe_outcome(outcome: &Result<(), (u8, String)>) -> String {
    match outcome {
        Ok(()) => "done".to_owned(),
        Err((code, text)) => format!("{code} {text}"),
    }
}

/// Returns the `meta.properties` of the directories that have one.
fn markers(contents: &Contents) -> BTreeMap<&str, MetaProperties> {
    let mut markers = BTreeMap::new();
    for (path, content) in contents {
        if let Content::File(bytes) = content
            && let Some(directory) = path.strip_suffix("/meta.properties")
        {
            let properties = MetaProperties::parse(bytes).expect("written whole");
            markers.insert(directory, properties);
        }
    }
    markers
}

/// Checks INV-1 and INV-6, which must hold at any time. All formatted directories must be complete:
/// each has the files that one of the commands alone writes there. They must have the same cluster
/// id, the same node id and different directory ids.
fn check_state(contents: &Contents, baselines: &[Contents; 2]) -> Result<(), String> {
    let markers = markers(contents);
    let clusters: BTreeSet<ClusterId> = markers.values().map(MetaProperties::cluster_id).collect();
    let nodes: BTreeSet<i32> = markers.values().map(MetaProperties::node_id).collect();
    let ids: BTreeSet<_> = markers.values().map(MetaProperties::directory_id).collect();
    if clusters.len() > 1 || nodes.len() > 1 || ids.len() < markers.len() {
        return Err(format!("INV-6: {markers:?}"));
    }
    for (directory, properties) in &markers {
        let is_complete = |expected: &Contents| {
            expected.contains_key(&join(directory, "meta.properties"))
                && has_all(contents, expected, directory)
        };
        if !baselines.iter().any(is_complete) {
            let found = contents.keys();
            return Err(format!("INV-1: {directory} lacks files: {found:?}"));
        }
        if let Some(Content::File(manifest)) = contents.get(&join(directory, "bootstrap.json")) {
            let text = String::from_utf8_lossy(manifest);
            let records = contents.contains_key(&join(directory, "bootstrap.records.bin"));
            if !text.contains(properties.cluster_id_text()) || !records {
                return Err(format!("INV-1: {directory} is of two clusters: {text}"));
            }
        }
    }
    Ok(())
}

/// Checks INV-2: one of the two commands finishes the job, or has finished it.
/// The disk then has every entry that this command alone creates.
fn check_end(
    pair: &Pair,
    disk: &SimulatedFilesystem,
    baselines: &[Contents; 2],
) -> Result<(), String> {
    let contents = disk.contents();
    let mut messages = Vec::new();
    for (command, expected) in pair.commands.iter().zip(baselines) {
        let mut platform = SimulatedPlatform::new(disk).seeded(3);
        let code = platform.run(command);
        let message = platform.stderr.last().cloned().unwrap_or_default();
        let done = disk.contents();
        check_state(&done, baselines)?;
        let is_done = code == 0 || code == 3 && message.contains("already formatted");
        if is_done && has_all(&done, expected, "") {
            return Ok(());
        }
        messages.push(format!("{code} {message}"));
    }
    Err(format!("INV-2: {messages:?} over {:?}", contents.keys()))
}

/// The pairs that may break an invariant if directories cannot be locked, each with the reason.
const UNSAFE_WITHOUT_LOCKS: [(&str, &str); 1] = [(
    "another metadata log directory",
    "one run writes bootstrap files into the directory that the other publishes as a data \
     directory",
)];

fn report(pair: &Pair, exploration: &Exploration) {
    let states = exploration.states.len();
    let violations = exploration.violations.len();
    println!("{states:6} states, {violations} wrong: {}", pair.name);
    for (ending, count) in &exploration.outcomes {
        println!("       {count:4} {ending}");
    }
}

/// Checks that each message names the other run, or its result.
fn assert_messages_explain_the_race(pair: &Pair, exploration: &Exploration) {
    for ending in exploration.outcomes.keys() {
        for outcome in ending.split(" | ") {
            let is_explained = outcome == "done"
                || outcome.contains("another process")
                || outcome.contains("Another process")
                || outcome.contains(" is locked by process ")
                || outcome.contains("is already formatted")
                || outcome.starts_with("3 Stored node id");
            assert!(is_explained, "{}: {outcome}", pair.name);
        }
    }
}

#[test]
fn concurrent_runs_leave_consistent_directories_in_every_order() {
    for pair in pairs() {
        let exploration = explore(&pair, true);
        report(&pair, &exploration);
        assert_messages_explain_the_race(&pair, &exploration);
        let violations = exploration.violations.first();
        assert!(violations.is_none(), "{}: {violations:?}", pair.name);
        assert!(
            exploration.outcomes.len() >= 2,
            "{}: all orders end alike",
            pair.name
        );
    }
}

/// Checks runs without locks, as in a WASI runtime. In this test, a check and
/// the change that follows it are one step. In a real runtime, another run may
/// act between the check and the change.
#[test]
fn slow_stays_consistent_without_locks_except_for_listed_pairs() {
    let mut violations = Vec::new();
    for pair in pairs() {
        let exploration = explore(&pair, false);
        report(&pair, &exploration);
        assert_messages_explain_the_race(&pair, &exploration);
        if let Some(first) = exploration.violations.first() {
            println!("{first}");
            violations.push(pair.name);
        }
    }
    let listed: Vec<&str> = UNSAFE_WITHOUT_LOCKS.iter().map(|(name, _)| *name).collect();
    assert_eq!(violations, listed);
}

/// Checks a run without locks, whose data directory is the metadata log directory of another run.
/// No node starts if a data directory holds a metadata log.
#[test]
fn never_publishes_a_data_directory_with_the_metadata_log_of_another_run() {
    let disk = two_directories().without_directory_locks();
    // The run reads its files again right before it publishes `/d2`.
    disk.before_next(Operation::Read, |disk: &SimulatedFilesystem| {
        let d2 = disk.open("/d2").unwrap().directory;
        d2.create_directory("__cluster_metadata-0").unwrap();
    });
    let mut platform = SimulatedPlatform::new(&disk);
    assert_eq!(
        platform.run(&[COMMAND, &["--krabka-version=1.0"]].concat()),
        4,
        "{:?}",
        platform.stderr
    );
    assert_eq!(
        platform.stderr,
        [
            "Log directory /d2 was formatted or changed by another process during this run.",
            "A retry can help when the other process has exited."
        ]
    );
    assert_eq!(markers(&disk.contents()).len(), 0);

    let mut platform = SimulatedPlatform::new(&disk).seeded(3);
    assert_eq!(platform.run(COMMAND), 0, "{:?}", platform.stderr);
    let contents = disk.contents();
    assert_eq!(markers(&contents).len(), 2);
    assert!(!contents.contains_key("/d2/__cluster_metadata-0"));
}

/// Without locks, a run stops before it changes a directory that another run has published.
#[test]
fn changes_nothing_in_a_directory_that_was_published_meanwhile() {
    let disks: [fn() -> SimulatedFilesystem; 2] = [two_directories, || {
        with_leftovers(with_directories(&["/d2"]), "/d1")
    }];
    let dynamic = [COMMAND, &["-N"]].concat();
    for (build, command) in disks
        .iter()
        .flat_map(|build| [(build, COMMAND), (build, &dynamic)])
    {
        for steps in 1.. {
            let disk = build().without_directory_locks();
            let planned = PlanCell::new();
            let request = invocation(command).settings.check().unwrap();
            let mut run = SteppedFormat::new(&disk, 1, request, &planned);
            for _ in 0..steps {
                run.advance();
            }
            if disk.bytes("/d1/meta.properties").is_some() {
                break;
            }
            let published = disk.clone().file("/d1/meta.properties", marker(7));
            let in_d1 = || {
                let mut contents = published.contents();
                contents.retain(|path, _| path.starts_with("/d1/"));
                contents
            };
            let before = in_d1();
            while run.ended().is_none() {
                run.advance();
            }
            assert!(run.ended().unwrap().is_err(), "{command:?} after {steps}");
            assert_eq!(in_d1(), before, "{command:?} after {steps}");
        }
    }
}

/// A controller may have nested log directories. The outer one is first seen as a mere ancestor.
#[test]
fn changes_nothing_in_an_outer_directory_that_was_published_meanwhile() {
    let config = "process.roles=controller\nnode.id=1\ncontroller.listener.names=C\n\
                  listeners=C://h:9093\ncontroller.quorum.voters=1@h:9093\nlog.dirs=/d1/inner,/d1\n";
    let disk = with_directories(&["/d1"]).without_directory_locks();
    disk.before_next(Operation::Create, |disk| {
        drop(disk.clone().file("/d1/meta.properties", marker(7)));
    });
    let mut platform = SimulatedPlatform::new(&disk).input("server.properties", config);
    let code = platform.run_storage(&[
        "format",
        "--config=server.properties",
        "--cluster-id=AQIDBAUGBwgJCgsMDQ4PEA",
    ]);
    assert_eq!(code, 1, "{:?}", platform.stderr);
    let steps = disk.steps();
    let has_begun = steps.contains(&"create_directory /d1/inner".to_owned());
    assert!(has_begun, "{:?} {steps:#?}", platform.stderr);
    let is_change_in_outer = |step: &String| step.contains(" /d1/") && !step.contains(" /d1/inner");
    assert!(!steps.iter().any(is_change_in_outer), "{steps:#?}");
}

/// A directory that cannot be read for a reason of the process is not a failed disk to leave out.
#[test]
fn fails_if_the_process_cannot_read_a_directory() {
    fn exhaust(disk: &SimulatedFilesystem) {
        drop(
            disk.clone()
                .inaccessible("/d2", ErrorKind::TooManyOpenFiles),
        );
    }
    let disk = two_directories();
    exhaust(&disk);
    let dry_run = [COMMAND, &["--dry-run"]].concat();
    assert_eq!(SimulatedPlatform::new(&disk).run(&dry_run), 4);
    assert!(observe_unmarked(&disk, &["/d2".into()], Layout::Krabka, Nesting::default()).is_err());

    let disk = two_directories();
    let nested = ["/d1".into(), "/d1/inner".into()];
    assert!(observe_unmarked(&disk, &nested, Layout::Krabka, Nesting::default()).is_err());
    disk.before_next(Operation::Lock, exhaust);
    assert_eq!(SimulatedPlatform::new(&disk).run(COMMAND), 4);
    assert_eq!(disk.operations(), [""; 0]);
}

/// A file above 1 MiB is read back in blocks.
#[test]
fn publishes_large_bootstrap_files() {
    let name = "a".repeat(30_000);
    let entries = (0..40).map(|number| {
        format!("--add-acl=principal=User:{name}{number},host=*,operation=Read,permission=Allow,resource=Topic:t")
    });
    let entries: Vec<String> = entries.collect();
    let command: Vec<&str> = COMMAND
        .iter()
        .copied()
        .chain(entries.iter().map(String::as_str))
        .collect();
    let disk = two_directories();
    assert_eq!(SimulatedPlatform::new(&disk).run(&command), 0);
    assert!(disk.bytes("/d1/bootstrap.records.bin").unwrap().len() > 1 << 20);
}

/// Without locks, another run may remove a leftover between the listing and the first read.
#[test]
fn judges_a_leftover_by_what_is_there_when_it_is_opened() {
    fn remove(disk: &SimulatedFilesystem) {
        let directory = disk.open("/d1").unwrap().directory;
        directory.remove_file("bootstrap.json").unwrap();
    }
    fn replace_by_a_pipe(disk: &SimulatedFilesystem) {
        remove(disk);
        drop(disk.clone().fifo("/d1/bootstrap.json"));
    }
    let state_after = |change: fn(&SimulatedFilesystem)| {
        let disk = SimulatedFilesystem::new().file("/d1/bootstrap.json", "{\n");
        disk.before_next(Operation::Open, change);
        let mut survey =
            observe_unmarked(&disk, &["/d1".into()], Layout::Krabka, Nesting::default()).unwrap();
        survey.directories.remove(0).state
    };
    assert_matches!(state_after(remove), State::Interrupted(_));
    assert_matches!(state_after(replace_by_a_pipe), State::Foreign { .. });
}
