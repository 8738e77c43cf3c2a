//! Starts real nodes on the disks of `tests/data/used-disks`, before and after the remedies.
//!
//! A node `starts` if a consumer with `read_committed` gets the records that it gets from the
//! unchanged disk, and if the log cleaner goes on compacting.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;
use std::thread::sleep;
use std::time::{Duration, Instant};
use std::{env, fs};

use krabka_format_kafka_tests::cluster::{Partition, Phase, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::used_disks::UsedDiskCase;

use crate::disk::{Disk, client_port};
use crate::node_runner::{NodeRunner, SERVE_TIMEOUT};
use crate::report::Report;
use crate::table::Verdict;
use crate::{log, remedy, workers};

/// With these settings, no record expires, and each write to a compacted topic is compacted soon.
const SETTINGS: &str = "
log.retention.ms=-1
log.cleaner.backoff.ms=200
log.cleaner.max.compaction.lag.ms=1
";

const CLEANER_DIED: &str = "log-cleaner-thread…Error due to";

/// The offsets that a consumer gets from each partition, and the error that ends them.
type Served = Vec<(Vec<String>, Option<String>)>;

/// The partitions of a disk that are compared, and the one that shows whether the cleaner runs.
fn partitions(archive: &str) -> (&'static [Partition], Partition) {
    match archive
        .trim_end_matches(".tar.gz")
        .trim_end_matches("-kill")
    {
        "large" => (
            &[("plain", 0), ("tx", 0), ("compact", 0), ("wascompact", 0)],
            ("compact", 0),
        ),
        "rich" => (
            &[("orders", 0), ("tx", 0), ("txc", 0), ("wascompact", 0)],
            ("compact", 0),
        ),
        "dir-move" | "recreated-topic" => (&[("re", 0)], ("mvc", 0)),
        other => panic!("the partitions of {other} are not listed"),
    }
}

fn disk(state: &UsedDiskCase) -> Disk {
    let disk = Disk::empty();
    state.unpack(disk.path());
    let file = disk.path().join("server.properties");
    fs::write(&file, fs::read_to_string(&file).unwrap() + SETTINGS).unwrap();
    disk
}

/// The behaviour of a node that became ready.
struct Observation {
    served: Served,
    has_cleaner: bool,
}

/// Starts a node. Returns what it did, unless it failed, and its log.
fn observe(runner: &mut NodeRunner, archive: &str, disk: &Disk) -> (Option<Observation>, String) {
    let port = client_port(&runner.start(disk)[0]).unwrap();
    let (compared, compacted) = partitions(archive);
    let observed = runner.wait_until_ready().then(|| Observation {
        served: compared
            .iter()
            .map(|partition| read(runner, port, *partition))
            .collect(),
        // Compact twice: an entry that the first run writes can crash the second.
        has_cleaner: (0..2).all(|_| compacts(runner, port, compacted)),
    });
    let observed = observed.filter(|_| runner.host.phase() == Phase::Ready);
    let log = runner.host.log();
    runner.host.stop();
    (observed, log)
}

fn read(runner: &mut NodeRunner, port: u16, partition: Partition) -> (Vec<String>, Option<String>) {
    let deadline = Instant::now() + SERVE_TIMEOUT;
    loop {
        let (offsets, error) = runner.probe.read_committed(port, partition);
        if error.is_none() || !offsets.is_empty() || Instant::now() > deadline {
            return (offsets, error);
        }
        sleep(Duration::from_millis(200));
    }
}

/// Writes to a partition until the cleaner has compacted it once more, or has died.
fn compacts(runner: &mut NodeRunner, port: u16, partition: Partition) -> bool {
    let done = format!("cleaned log {}-{}", partition.0, partition.1);
    let before = runner.host.log().matches(&done).count();
    until("the log cleaner", || {
        runner.probe.write(port, partition, "hot");
        sleep(Duration::from_millis(200));
        let log = runner.host.log();
        if log::has(&log, CLEANER_DIED) || runner.host.phase() == Phase::Ended {
            return Some(false);
        }
        (log.matches(&done).count() > before).then_some(true)
    })
}

/// Returns what the disk of a state serves without the state's command.
fn read_baseline(runner: &mut NodeRunner, state: &UsedDiskCase) -> Served {
    let archive = &state.archive;
    // This disk has a partition twice, and none of those that are compared.
    let command = if archive.starts_with("dir-move") {
        "rm -r d1/mvc-0"
    } else {
        "true"
    };
    let disk = disk(&UsedDiskCase {
        command: command.into(),
        ..state.clone()
    });
    let (observed, log) = observe(runner, archive, &disk);
    let served = observed
        .unwrap_or_else(|| panic!("{archive}: {}", log::fatal_line(&log)))
        .served;
    assert!(
        served
            .iter()
            .all(|(offsets, error)| !offsets.is_empty() && error.is_none())
    );
    served
}

fn verdict(observed: Option<&Observation>, baseline: &Served) -> Verdict {
    match observed {
        None => Verdict::Fails,
        Some(node) if node.has_cleaner && node.served == *baseline => Verdict::Starts,
        Some(_) => Verdict::Degraded,
    }
}

/// Returns whether a record of the unchanged disk was served before, and is not served after.
fn has_lost(baseline: &Served, before: &Served, after: &Served) -> bool {
    (0..baseline.len()).any(|index| {
        let [baseline, before, after] =
            [baseline, before, after].map(|served| served[index].0.iter().collect::<BTreeSet<_>>());
        !(&baseline & &before).is_subset(&after)
    })
}

/// Some disks were recorded just after a deletion of records. These records come back on the
/// unchanged disk too, so a comparison with it cannot show them. `killed_nodes.rs` tests this code.
const PURGED: &str = "deleted-records-return";

/// Returns what is wrong with the row, with `doctor`'s answer, or with its remedy.
fn mismatches(runner: &mut NodeRunner, state: &UsedDiskCase, baseline: &Served) -> Vec<String> {
    let changed = disk(state);
    let report = Report::deep(&changed);
    let (unrepaired, log) = observe(runner, &state.archive, &changed);
    let node = verdict(unrepaired.as_ref(), baseline);
    let mut mismatches = Vec::new();
    if node.to_string() != state.node || report.verdict_without(PURGED) != Some(node) {
        mismatches.push(format!(
            "the table has {}, doctor {report}, the node {node}",
            state.node
        ));
    }
    let predicted = report.predicted_lines();
    if !predicted.is_empty() && !predicted.iter().any(|line| log::has(&log, line)) {
        mismatches.push(format!("the log has none of {predicted:?}"));
    }
    let has_repair = report
        .commands()
        .iter()
        .any(|command| command.contains(" repair "));
    if has_repair {
        let remedied = disk(state);
        let report = remedy::apply(&remedied).unwrap();
        let (repaired, _) = observe(runner, &state.archive, &remedied);
        let after = verdict(repaired.as_ref(), baseline);
        if let (Some(before), Some(after)) = (&unrepaired, &repaired)
            && has_lost(baseline, &before.served, &after.served)
        {
            mismatches.push("the remedy takes records out of service".into());
        }
        if after > node || report.verdict_without(PURGED) != Some(after) {
            mismatches.push(format!(
                "after the remedy, doctor says {report}, the node {after}"
            ));
        }
        println!("{}: {node}, and after the remedy {after}", state.name);
    } else {
        println!("{}: {node}", state.name);
    }
    mismatches
        .iter()
        .map(|fault| format!("{}: {fault}", state.name))
        .collect()
}

fn assert_agreement(release: Release, states: &[UsedDiskCase]) {
    let baselines: BTreeMap<_, _> = states
        .iter()
        .map(|state| (&state.archive, OnceLock::new()))
        .collect();
    let mismatches = workers::map(release, states, |runner, state| {
        let baseline = baselines[&state.archive].get_or_init(|| read_baseline(runner, state));
        mismatches(runner, state, baseline)
    })
    .concat();
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
fn the_log_cleaner_outlives_the_remedy_for_a_duplicate_partition() {
    assert_agreement(
        Release::V4_3_1,
        &[UsedDiskCase::named("killed-during-dir-move")],
    );
}

fn selected_states() -> Vec<UsedDiskCase> {
    match env::var("USED") {
        Ok(names) => names.split_whitespace().map(UsedDiskCase::named).collect(),
        Err(_) => UsedDiskCase::all("more"),
    }
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn predicts_every_state_on_4_3_1() {
    assert_agreement(Release::V4_3_1, &selected_states());
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn predicts_every_state_on_4_4_0() {
    assert_agreement(Release::V4_4_0, &selected_states());
}
