//! `quorum` on the disks of real quorums. In each archive of `tests/data/quorums`, `live` has the
//! last answer of `kafka-metadata-quorum`. `tests/kafka/tests/quorum/offline` records them.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod disasters;
mod forecast;
mod operator;
mod plan_consistency;
mod plans;
mod reports;

use std::fs;
use std::process::ExitCode;

use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

const ALL: [&str; 4] = ["n1", "n2", "n3", "n4"];
const SEGMENT: &str = "__cluster_metadata-0/00000000000000000000.log";

fn main() -> ExitCode {
    cases(Suite::sampled_in(&Form::FOREIGN)).run()
}

fn cases(suite: Suite) -> Suite {
    let parts = [
        disasters::cases,
        plan_consistency::cases,
        forecast::cases,
        plans::cases,
        reports::cases,
    ];
    (parts.into_iter().fold(suite, |suite, cases| cases(suite)))
        .case("quorum_prints_the_rows_of_the_live_tool", live)
        .case("quorum_finds_disks_that_are_not_of_one_quorum", findings)
        .case("quorum_tells_a_tail_from_a_conflict", records)
        .case("quorum_warns_of_a_broker_without_a_disk", without_disk)
        .case("quorum_finds_a_cluster_that_new_voters_founded", grown)
        .case("quorum_says_where_static_voters_are_from", fixed)
}

fn disks(context: &Context, name: &str) -> String {
    shell("rm -rf ./*", context.dir());
    unpack(&format!("quorums/{name}.tar.gz"), context.dir());
    fs::read_to_string(context.path("live")).unwrap()
}

fn quorum(context: &Context, arguments: &[&str]) -> Run {
    let before = context.tree();
    let invocation = context.invocation(&[&["quorum"], arguments].concat());
    let run = invocation.preopened(context.dir(), ".").run();
    context.assert_unchanged(&before);
    run
}

/// Returns the answer, and the codes of its findings.
fn ask(context: &Context, directories: &[&str], exit: u8) -> (Value, String) {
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
    let with = |status| live.lines().find(|line| line.ends_with(status)).unwrap();
    let named = |line: &str| ALL[line[..1].parse::<usize>().unwrap() - 1];
    let [leader, follower] = ["Leader", "Follower"].map(with).map(named);
    let killed = ALL
        .into_iter()
        .find(|one| ![leader, follower].contains(one));
    [killed.unwrap(), leader, follower]
}

fn live(context: &Context) {
    for name in ["three-leader-killed", "voters-changed", "static-idle"] {
        let live = disks(context, name);
        let run = quorum(context, &ALL);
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

fn findings(context: &Context) {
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
        disks(context, "three-leader-killed");
        shell(change, context.dir());
        assert_eq!(ask(context, &ALL, 3).1, code);
    }
    disks(context, "two-standalone");
    let separate = "founded-separately broker-without-disk";
    assert_eq!(ask(context, &["n1", "n2"], 3).1, separate);
    // Retention removes the beginning of a log.
    shell("rm n2/__cluster_metadata-0/*.checkpoint", context.dir());
    assert_eq!(ask(context, &["n2", "n1"], 3).1, separate);
    quorum(context, &["n1"; 101]).assert_code(2);
}

fn records(context: &Context) {
    let [killed, leader, _] = roles(&disks(context, "three-leader-killed"));
    let path = context.path(&format!("{killed}/{SEGMENT}"));
    let mut log = fs::read(&path).unwrap();
    let newer = fs::read(context.path(&format!("{leader}/{SEGMENT}"))).unwrap();
    let number = |at: usize| u32::from_be_bytes(newer[at..][..4].try_into().unwrap()) as usize;
    // The new leader's first batch, but in the epoch before it.
    let at = log.len();
    let (offset, mut batch) = (number(at + 4), newer[at..][..12 + number(at + 8)].to_vec());
    batch[15] -= 1;
    fs::write(&path, [&log[..], &batch].concat()).unwrap();
    let (answer, codes) = ask(context, &ALL, 0);
    assert_eq!(codes, "uncommitted-tail");
    let message = answer["findings"][0]["message"].as_str().unwrap();
    assert!(
        message.contains(&format!("from offset {offset} on")),
        "{message}"
    );
    reports::assert_same(context, &[leader, killed], &[], 0);

    // The same batch in its own epoch, with another time.
    batch[15] += 1;
    batch[42] ^= 1;
    let checksum = crc32c::crc32c(&batch[21..]).to_be_bytes();
    batch[17..21].copy_from_slice(&checksum);
    log.extend(&batch);
    fs::write(&path, &log).unwrap();
    assert_eq!(ask(context, &ALL, 3).1, "logs-conflict");
    reports::assert_same(context, &[leader, killed], &[], 3);

    fs::write(&path, &log[..log.len() - 1]).unwrap();
    assert_eq!(ask(context, &ALL, 0).1, "metadata-log-cut");
}

/// Unpacks the metadata log directories of three killed nodes that are each broker and controller.
fn combined(context: &Context) {
    unpack("used-disks/cl-kill.tar.gz", context.dir());
    shell("rm -r n?/d2 n?/d1/*/*index", context.dir());
}

fn without_disk(context: &Context) {
    combined(context);
    let all = ["n1/d1", "n2/d1", "n3/d1"];
    assert!(!ask(context, &all, 0).1.contains("broker-without-disk"));
    shell("rm -r n3/d1/__cluster_metadata-0", context.dir());
    for given in [&all[..2], &all] {
        let (answer, codes) = ask(context, given, 0);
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
fn grown(context: &Context) {
    unpack("quorums/grown-voters.tar.gz", context.dir());
    let (answer, codes) = ask(context, &["split/n1", "split/n2", "split/n3"], 3);
    assert_eq!(codes, "founded-separately");
    assert_eq!(answer["findings"][0]["path"], "split/n1");
}

fn fixed(context: &Context) {
    disks(context, "static-idle");
    assert_eq!(
        ask(context, &["n1"], 0).0["votersFrom"],
        "quorum-state of n1"
    );
    shell(
        "rm -r n[23]/__cluster_metadata-0 n[14]/*/quorum-state",
        context.dir(),
    );
    let (answer, codes) = ask(context, &ALL, 3);
    assert_eq!(codes, "empty-majority");
    assert_eq!(answer["votersFrom"], "the latest LeaderChange record of n1");
}
