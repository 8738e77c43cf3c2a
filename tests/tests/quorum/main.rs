//! `quorum` on the disks of real quorums. In each archive of `tests/data/quorums`, `live` has the
//! last answer of `kafka-metadata-quorum`. `tests/kafka/tests/quorum/offline` records them.
//! Where `quorum` points to `restore`, the tests run that too.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod disasters;
mod losses;
mod operator;
mod plans;
mod reports;
mod restored_logs;

use std::fs;
use std::process::ExitCode;

use krabka_format_tests::cases;
use krabka_format_tests::command_tables;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

const NODES: [&str; 4] = ["n1", "n2", "n3", "n4"];
const SEGMENT: &str = "__cluster_metadata-0/00000000000000000000.log";

fn main() -> ExitCode {
    let suite = command_tables::add(Suite::sampled_in(&Form::THIRD_PARTY), "quorum");
    let parts = [
        disasters::cases,
        restored_logs::cases,
        losses::cases,
        plans::cases,
        reports::cases,
    ];
    let suite = parts.into_iter().fold(suite, |suite, cases| cases(suite));
    cases!(
        suite,
        [
            quorum_prints_the_rows_of_the_live_tool,
            quorum_finds_disks_that_are_not_of_one_quorum,
            quorum_tells_a_tail_from_a_conflict,
            quorum_warns_of_a_broker_without_a_disk,
            quorum_detects_a_cluster_bootstrapped_by_new_voters,
            quorum_says_where_static_voters_are_from
        ]
    )
    .run()
}

/// Replaces the disks with a recorded quorum, and returns the output of `kafka-metadata-quorum`.
fn unpack_quorum(context: &Context, name: &str) -> String {
    shell("rm -rf ./*", context.dir());
    unpack(&format!("quorums/{name}.tar.gz"), context.dir());
    fs::read_to_string(context.path("live")).unwrap()
}

/// Runs `quorum`, and asserts that it changes nothing.
fn quorum(context: &Context, arguments: &[&str]) -> Run {
    let before = context.tree();
    let invocation = context.invocation(&[&["quorum"], arguments].concat());
    let run = invocation.preopened(context.dir(), ".").run();
    context.assert_unchanged(&before);
    run
}

/// Runs `quorum --json`. Returns the output, and the codes of its findings separated by spaces.
fn quorum_json(context: &Context, directories: &[&str], exit: u8) -> (Value, String) {
    let run = quorum(context, &[&["--json"], directories].concat());
    run.assert_code(exit.into());
    let answer: Value = serde_json::from_str(&run.stdout).unwrap();
    assert_valid("quorum", &answer);
    let findings = answer["findings"].as_array().unwrap().iter();
    let codes: Vec<&str> = findings.map(|one| one["code"].as_str().unwrap()).collect();
    let codes = codes.join(" ");
    (answer, codes)
}

/// Returns the directories of the killed leader, the new leader and the follower.
fn roles(live: &str) -> [&'static str; 3] {
    let line_with = |status| live.lines().find(|line| line.ends_with(status)).unwrap();
    let directory_of = |line: &str| NODES[line[..1].parse::<usize>().unwrap() - 1];
    let [leader, follower] = ["Leader", "Follower"].map(line_with).map(directory_of);
    let killed = NODES
        .into_iter()
        .find(|one| ![leader, follower].contains(one));
    [killed.unwrap(), leader, follower]
}

fn quorum_prints_the_rows_of_the_live_tool(context: &Context) {
    for name in ["three-leader-killed", "voters-changed", "static-idle"] {
        let live = unpack_quorum(context, name);
        let run = quorum(context, &NODES);
        run.assert_code(0);
        let row = |line: &str| {
            let cells: Vec<&str> = line.split_whitespace().collect();
            Some(format!("{} {}", cells.get(..4)?.join(" "), cells.get(7)?))
        };
        let rows: Vec<String> = run.stdout.lines().filter_map(row).collect();
        assert_eq!(rows[0], "NodeId DirectoryId LogEndOffset Lag Status");
        assert!(live.lines().count() >= 3);
        for line in live.lines() {
            assert!(rows.iter().any(|row| row == line), "{line}\n{run}");
        }
        assert!(
            run.stdout.contains("The given disks can elect a leader."),
            "{run}"
        );
    }
}

fn quorum_finds_disks_that_are_not_of_one_quorum(context: &Context) {
    for (change, code) in [
        (
            "sed -i s/my-cluster/other/ n1/meta.properties",
            "cluster-id-mismatch",
        ),
        (
            "rm -r n3; cp -r n2 n3; sed -i s/node.id=2/node.id=3/ n3/meta.properties",
            "duplicate-directory-id",
        ),
        (
            "sed -i s/id=2QID/id=2RID/ n2/meta.properties",
            "not-a-voter",
        ),
        ("rm -r n2", "not-formatted"),
        (
            ": >n2/__cluster_metadata-0/quorum-state",
            "quorum-state damaged-files",
        ),
        (
            &format!("printf x | dd of=n2/{SEGMENT} bs=1 seek=70 conv=notrunc status=none"),
            "damaged-files metadata-log-cut",
        ),
    ] {
        unpack_quorum(context, "three-leader-killed");
        shell(change, context.dir());
        assert_eq!(quorum_json(context, &NODES, 3).1, code);
    }
    unpack_quorum(context, "two-standalone");
    let separate = "founded-separately broker-without-disk";
    assert_eq!(quorum_json(context, &["n1", "n2"], 3).1, separate);
    // Retention removes the beginning of a log.
    shell("rm n2/__cluster_metadata-0/*.checkpoint", context.dir());
    assert_eq!(quorum_json(context, &["n2", "n1"], 3).1, separate);
    quorum(context, &["n1"; 101]).assert_code(2);
}

fn quorum_tells_a_tail_from_a_conflict(context: &Context) {
    let [killed, leader, _] = roles(&unpack_quorum(context, "three-leader-killed"));
    let path = context.path(&format!("{killed}/{SEGMENT}"));
    let mut log = fs::read(&path).unwrap();
    let newer = fs::read(context.path(&format!("{leader}/{SEGMENT}"))).unwrap();
    let read_u32 = |at: usize| u32::from_be_bytes(newer[at..][..4].try_into().unwrap()) as usize;
    // The new leader's first batch, but in the epoch before it.
    let at = log.len();
    let offset = read_u32(at + 4);
    let mut batch = newer[at..][..12 + read_u32(at + 8)].to_vec();
    batch[15] -= 1;
    fs::write(&path, [&log[..], &batch].concat()).unwrap();
    let (answer, codes) = quorum_json(context, &NODES, 0);
    assert_eq!(codes, "uncommitted-tail");
    let message = answer["findings"][0]["message"].as_str().unwrap();
    assert!(
        message.contains(&format!("from offset {offset} on")),
        "{message}"
    );
    reports::assert_equivalent(context, &[leader, killed], 0);

    // The same batch in its own epoch, with another time.
    batch[15] += 1;
    batch[42] ^= 1;
    let checksum = crc32c::crc32c(&batch[21..]).to_be_bytes();
    batch[17..21].copy_from_slice(&checksum);
    log.extend(&batch);
    fs::write(&path, &log).unwrap();
    assert_eq!(quorum_json(context, &NODES, 3).1, "logs-conflict");
    reports::assert_equivalent(context, &[leader, killed], 3);

    fs::write(&path, &log[..log.len() - 1]).unwrap();
    assert_eq!(quorum_json(context, &NODES, 0).1, "metadata-log-cut");
}

/// Unpacks the metadata log directories of three killed nodes that are each broker and controller.
fn unpack_combined(context: &Context) {
    unpack("used-disks/cl-kill.tar.gz", context.dir());
    shell("rm -r n?/d2 n?/d1/*/*index", context.dir());
}

fn quorum_warns_of_a_broker_without_a_disk(context: &Context) {
    unpack_combined(context);
    let all = ["n1/d1", "n2/d1", "n3/d1"];
    assert!(
        !quorum_json(context, &all, 4)
            .1
            .contains("broker-without-disk")
    );
    shell("rm -r n3/d1/__cluster_metadata-0", context.dir());
    // Without its metadata log, nothing shows what becomes of the third node's partitions.
    for given in [&all[..2], &all] {
        let (answer, codes) = quorum_json(context, given, 4);
        assert_eq!(answer["canElect"], true);
        assert!(codes.contains("broker-without-disk"), "{answer:#}");
        assert!(
            answer
                .to_string()
                .contains("the log registers broker 3, whose"),
            "{answer:#}"
        );
    }
}

/// Node 1 was the only voter of a static quorum. Nodes 2 and 3 were added, and started without it.
fn quorum_detects_a_cluster_bootstrapped_by_new_voters(context: &Context) {
    unpack("quorums/grown-voters.tar.gz", context.dir());
    let (answer, codes) = quorum_json(context, &["split/n1", "split/n2", "split/n3"], 3);
    assert_eq!(codes, "founded-separately");
    assert_eq!(answer["findings"][0]["path"], "split/n1");
}

fn quorum_says_where_static_voters_are_from(context: &Context) {
    unpack_quorum(context, "static-idle");
    assert_eq!(
        quorum_json(context, &["n1"], 0).0["votersFrom"],
        "quorum-state of n1"
    );
    let script = "rm -r n[23]/__cluster_metadata-0 n[14]/*/quorum-state";
    shell(script, context.dir());
    let (answer, codes) = quorum_json(context, &NODES, 3);
    assert_eq!(codes, "empty-majority");
    assert_eq!(answer["votersFrom"], "the latest LeaderChange record of n1");
}
