//! Tests that all nodes of one restore plan get the same metadata log. Logs of other plans,
//! including those of 0.2.0, must be refused or detected.

use std::fs;

use krabka_format_tests::command_line::codes;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use super::disasters::{BACKUP, TORN, WITH_BROKERS};
use super::operator::{
    command_of, disaster, empty_the_preallocated, follow, partitions, prepare, run, state,
};
use super::{ask, quorum};

pub(super) fn cases(suite: Suite) -> Suite {
    suite
        .case("restore_refuses_other_inputs_than_its_plans", other_inputs)
        .case("restore_refuses_a_disk_that_was_formatted", formatted)
        .case("restore_writes_the_bytes_of_its_version", bytes)
        .case("quorum_finds_the_logs_of_two_plans", two_plans)
        .case("quorum_takes_brokers_beside_all_new_voters", new_voters)
        .case("released_restore_of_e6c78285_goes_on", released)
        .case("released_restore_of_c13163f3_goes_on", released_with_plan)
}

#[track_caller]
fn assert_refused(context: &Context, command: &str, directory: &str, code: &str, why: &str) {
    let before = context.tree();
    for flags in ["", "--ignore-formatted", "--dry-run"] {
        let run = run(context, &format!("{command} {flags}"), directory, "");
        run.assert_code(3).assert_stderr_contains(why);
        assert!(codes(&run).contains(&code), "{run}");
        assert!(!run.stderr.contains("--ignore-formatted"), "{run}");
    }
    context.assert_unchanged(&before);
}

fn other_inputs(context: &Context) {
    disaster(context, TORN);
    let plan = prepare(context, &WITH_BROKERS, 0);
    let command = command_of(&plan, 2);
    shell("cp -r reports planned", context.dir());
    shell(
        "cp -r n5 short; truncate -s -1 short/t-0/*.log",
        context.dir(),
    );
    context.write("short.json", quorum(context, &["--json", "short"]).stdout);
    for (change, why) in [
        ("rm reports/5.json", "reports of brokers 4, 6."),
        ("rm reports/*", "reports of no broker."),
        (
            "cp short.json reports/5.json",
            "a different log than planned",
        ),
        ("cp short.json reports", "another report of node 5"),
        ("truncate -s 900 reports/5.json", "empty or truncated"),
        ("sed -i s/,20,/,21,/ reports/5.json", "it was changed"),
    ] {
        shell(
            &format!("rm -r reports; cp -r planned reports; {change}"),
            context.dir(),
        );
        assert_refused(context, command, "new", "other-plan", why);
    }
    shell("rm -r reports", context.dir());
    let missing = run(context, command, "new", "");
    missing.assert_code(4).assert_stderr_contains("--reports: ");
    shell(
        "cp -r planned reports; echo notes > reports/README",
        context.dir(),
    );
    for changed in [
        command.replace("27103", "27109"),
        format!("{command} --earlier-restores=1"),
        command.replace("--reports \"${REPORTS:-$FROM}\"", ""),
    ] {
        assert_refused(context, &changed, "new", "other-plan", "a different log");
    }
    // The plan itself, and a second copy of an answer, do no harm.
    let whole = quorum(context, &[&["--json"], &WITH_BROKERS[..]].concat());
    context.write("reports/plan.json", whole.stdout);
    let answer: Value =
        serde_json::from_slice(&fs::read(context.path("reports/5.json")).unwrap()).unwrap();
    context.write("reports/indented.json", format!("{answer:#}"));
    run(context, command, "new", "").assert_code(0);
}

fn formatted(context: &Context) {
    disaster(context, "olddisk-back-static-3.9.1");
    let plan = prepare(context, &["n1"], 0);
    let command = command_of(&plan, 2);
    let id = &context.meta_properties("n1")["cluster.id"];
    let init = format!("krabka-format --kafka-layout -r 3.9 --node-id 2 --log-dir init -t {id}");
    run(context, &init, "", "").assert_code(0);
    let (code, why) = ("formatted-not-restored", "Give the node new, empty ones");
    assert_refused(context, command, "init", code, why);
    // Node 2 is from an earlier restore.
    assert_refused(context, command, "n2", code, why);

    run(context, command, "new", "").assert_code(0);
    let other = prepare_again(context);
    assert_refused(context, &other, "new", code, why);
    shell("rm -r from reports", context.dir());
    let again = run(context, &format!("{command} -g"), "new", "");
    again.assert_code(0);
    assert_eq!(codes(&again), ["not-restored"]);
    again.assert_stderr_contains("new was restored before, so it stays as it is");
}

/// Returns the command of another plan for node 2.
fn prepare_again(context: &Context) -> String {
    let (answer, _) = ask(context, &["n1", "--earlier-restores=1"], 0);
    command_of(&answer["recovery"], 2).into()
}

/// If this fails, the run writes other bytes than the last release for the same inputs. Raise
/// `SEGMENT_VERSION` before you change the digest, so that no plan and no epoch is shared with it.
fn bytes(context: &Context) {
    disaster(context, TORN);
    let followed = follow(context, &WITH_BROKERS);
    let files = followed.report["directories"][0]["files"].as_array();
    let segment = files.unwrap().iter().nth_back(1).unwrap();
    assert_eq!(
        segment["sha256"],
        "ff818ead97ae666f917eeae896e2298dc21343f2b69075a0ec44b4cdbf507d1b"
    );
}

fn two_plans(context: &Context) {
    disaster(context, TORN);
    follow(context, &WITH_BROKERS);
    ask(context, &["n1", "new2", "new3", "n4", "n5", "n6"], 0);
    shell("mv new2 first2", context.dir());
    shell("truncate -s -1 n5/t-0/*.log", context.dir());
    follow(context, &WITH_BROKERS);
    let all = ["n1", "first2", "new3", "n4", "n5", "n6"];
    assert!(ask(context, &all, 3).1.starts_with("restores-differ"));
    super::reports::assert_same(context, &all, &[], 3);

    // The two plans have drawn the same epoch.
    let path = |node| context.path(&format!("{node}/__cluster_metadata-0/{:020}.log", 71));
    let (mut own, other) = (
        fs::read(path("new3")).unwrap(),
        fs::read(path("first2")).unwrap(),
    );
    let mut at = 0;
    while at < own.len() {
        own[at + 12..at + 16].copy_from_slice(&other[12..16]);
        at += 12 + u32::from_be_bytes(own[at + 8..at + 12].try_into().unwrap()) as usize;
    }
    fs::write(path("new3"), own).unwrap();
    assert!(ask(context, &all, 3).1.starts_with("logs-conflict"));
    super::reports::assert_same(context, &all, &[], 3);
}

/// Kafka has deleted the beginning of the brokers' logs, so no disk shows the first voters.
fn new_voters(context: &Context) {
    disaster(context, BACKUP);
    let script = "rm n?/__cluster_metadata-0/00000000000000000000[.-]*";
    shell(script, context.dir());
    follow(context, &["n4", "n5", "n6"]);
    let (answer, _) = ask(context, &["new1", "new2", "new3", "n4", "n5", "n6"], 0);
    assert_eq!(answer["canElect"], true);
    let (_, codes) = ask(context, &["n1", "new2", "new3", "n4", "n5", "n6"], 3);
    assert!(codes.contains("founded-separately"), "{codes}");
}

/// Node 3 of three combined nodes has survived. Node 1 is restored, and the run of node 2 was
/// interrupted.
fn released(context: &Context) {
    unpack("released/e6c78285.tar.gz", context.dir());
    empty_the_preallocated(context);
    let script = "mv e6c78285-restore/* .; rm -r e6c78285-*; cp -r survivor from";
    shell(script, context.dir());
    assert_eq!(partitions(&state(context, "restored"), "t").len(), 3);
    let commands = fs::read_to_string(context.path("commands")).unwrap();
    let [first, second] = commands.lines().collect::<Vec<_>>()[..] else {
        panic!("{commands}");
    };
    run(context, &format!("{first} -g"), "restored", "").assert_code(0);
    let finished = run(context, second, "interrupted", "");
    finished.assert_code(0);
    assert!(codes(&finished).contains(&"replicas-not-compared"));
    for partition in partitions(&state(context, "interrupted"), "t") {
        assert_eq!(partition["isr"], json!([3]));
        assert!(partition["leaderEpoch"].as_i64() > Some(10_000));
    }
    let (_, found) = ask(context, &["restored", "interrupted", "survivor"], 3);
    assert!(found.starts_with("restores-differ"), "{found}");
    run(context, first, "again", "").assert_code(0);
    ask(context, &["again", "interrupted", "survivor"], 0);

    shell("mv report.json survivor.json", context.dir());
    let followed = follow(context, &["survivor.json"]);
    assert_eq!(followed.restored, [1, 2]);
    assert!(!followed.commands.contains("REPORTS"));
    let notes: Vec<&Value> = followed.plan["notes"].as_array().unwrap().iter().collect();
    assert!(
        notes[0]
            .to_string()
            .contains("this plan cannot list the losses")
    );
    assert!(notes[1].to_string().contains("of broker 3 were read."));
}

/// The same disaster. These commands name their plan, so they must write the released log.
fn released_with_plan(context: &Context) {
    unpack("released/c13163f3.tar.gz", context.dir());
    empty_the_preallocated(context);
    let script = "mv c13163f3-restore/* .; rm -r c13163f3-*; cp -r survivor from";
    shell(script, context.dir());
    let commands = fs::read_to_string(context.path("commands")).unwrap();
    let [first, second] = commands.lines().collect::<Vec<_>>()[..] else {
        panic!("{commands}");
    };
    run(context, &format!("{first} -g"), "restored", "").assert_code(0);
    run(context, second, "interrupted", "").assert_code(0);
    let script = "cd restored; for log in */*.log; do cmp $log ../interrupted/$log || exit; done";
    shell(script, context.dir());
    ask(context, &["restored", "interrupted", "survivor"], 0);

    shell("mv reports/3.json survivor.json", context.dir());
    assert_eq!(follow(context, &["survivor.json"]).restored, [1, 2]);
}
