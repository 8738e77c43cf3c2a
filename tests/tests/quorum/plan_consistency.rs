//! Tests that all nodes of one restore plan get the same metadata log. Logs of other plans,
//! including those of 0.2.0, must be refused or detected.

use std::fs;

use krabka_format_tests::cases;
use krabka_format_tests::command_line::codes;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use super::disasters::{BACKUP, TORN, WITH_BROKERS};
use super::operator::{
    command_of, execute_plan, partitions, prepare, run, state, truncate_indexes, unpack_disaster,
};
use super::{quorum, quorum_json};

pub(super) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            restore_refuses_inputs_that_differ_from_the_plan,
            restore_refuses_a_disk_that_was_formatted,
            restore_writes_the_bytes_of_its_version,
            quorum_finds_the_logs_of_two_plans,
            quorum_accepts_old_brokers_if_all_voters_are_restored,
            resumes_a_restore_of_release_e6c78285,
            resumes_a_restore_of_release_c13163f3
        ]
    )
}

#[track_caller]
fn assert_refused(context: &Context, command: &str, directory: &str, code: &str, reason: &str) {
    let before = context.tree();
    for flags in ["", "--ignore-formatted", "--dry-run"] {
        let run = run(context, &format!("{command} {flags}"), directory, "");
        run.assert_code(3).assert_stderr_contains(reason);
        assert!(codes(&run).contains(&code), "{run}");
        assert!(!run.stderr.contains("--ignore-formatted"), "{run}");
    }
    context.assert_unchanged(&before);
}

fn restore_refuses_inputs_that_differ_from_the_plan(context: &Context) {
    unpack_disaster(context, TORN);
    let plan = prepare(context, &WITH_BROKERS, 0);
    let command = command_of(&plan, 2);
    shell("cp -r reports planned", context.dir());
    let script = "cp -r n5 short; truncate -s -1 short/t-0/*.log";
    shell(script, context.dir());
    context.write("short.json", quorum(context, &["--json", "short"]).stdout);
    for (change, reason) in [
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
        let script = format!("rm -r reports; cp -r planned reports; {change}");
        shell(&script, context.dir());
        assert_refused(context, command, "new", "other-plan", reason);
    }
    shell("rm -r reports", context.dir());
    let missing = run(context, command, "new", "");
    missing.assert_code(4).assert_stderr_contains("--reports: ");
    let script = "cp -r planned reports; echo notes > reports/README";
    shell(script, context.dir());
    for changed in [
        command.replace("27103", "27109"),
        format!("{command} --earlier-restores=1"),
        command.replace("--reports \"${REPORTS:-$FROM}\"", ""),
    ] {
        assert_refused(context, &changed, "new", "other-plan", "a different log");
    }
    // The plan itself, and a second copy of a report, do no harm.
    let whole = quorum(context, &[&["--json"], &WITH_BROKERS[..]].concat());
    context.write("reports/plan.json", whole.stdout);
    let answer: Value =
        serde_json::from_slice(&fs::read(context.path("reports/5.json")).unwrap()).unwrap();
    context.write("reports/indented.json", format!("{answer:#}"));
    run(context, command, "new", "").assert_code(0);
}

fn restore_refuses_a_disk_that_was_formatted(context: &Context) {
    unpack_disaster(context, "olddisk-back-static-3.9.1");
    let plan = prepare(context, &["n1"], 0);
    let command = command_of(&plan, 2);
    let id = &context.meta_properties("n1")["cluster.id"];
    let init = format!("krabka-format --kafka-layout -r 3.9 --node-id 2 --log-dir init -t {id}");
    run(context, &init, "", "").assert_code(0);
    let code = "formatted-not-restored";
    let reason = "Give the node new, empty ones";
    assert_refused(context, command, "init", code, reason);
    // Node 2 is from an earlier restore.
    assert_refused(context, command, "n2", code, reason);

    run(context, command, "new", "").assert_code(0);
    let other = other_plan_command(context);
    assert_refused(context, &other, "new", code, reason);
    shell("rm -r from reports", context.dir());
    let again = run(context, &format!("{command} -g"), "new", "");
    again.assert_code(0);
    assert_eq!(codes(&again), ["not-restored"]);
    again.assert_stderr_contains("new was restored before, so it stays as it is");
}

/// Returns the command of another plan for node 2.
fn other_plan_command(context: &Context) -> String {
    let (answer, _) = quorum_json(context, &["n1", "--earlier-restores=1"], 0);
    command_of(&answer["recovery"], 2).into()
}

/// If this fails, the run writes other bytes than the last release for the same inputs. Raise
/// `SEGMENT_VERSION` before you change the digest, so that no plan and no epoch is shared with it.
fn restore_writes_the_bytes_of_its_version(context: &Context) {
    unpack_disaster(context, TORN);
    let executed = execute_plan(context, &WITH_BROKERS);
    let files = executed.report["directories"][0]["files"].as_array();
    let segment = files.unwrap().iter().nth_back(1).unwrap();
    assert_eq!(
        segment["sha256"],
        "ff818ead97ae666f917eeae896e2298dc21343f2b69075a0ec44b4cdbf507d1b"
    );
}

fn quorum_finds_the_logs_of_two_plans(context: &Context) {
    unpack_disaster(context, TORN);
    execute_plan(context, &WITH_BROKERS);
    quorum_json(context, &["n1", "new2", "new3", "n4", "n5", "n6"], 0);
    shell("mv new2 first2", context.dir());
    shell("truncate -s -1 n5/t-0/*.log", context.dir());
    execute_plan(context, &WITH_BROKERS);
    let all = ["n1", "first2", "new3", "n4", "n5", "n6"];
    assert!(
        quorum_json(context, &all, 3)
            .1
            .starts_with("restores-differ")
    );
    super::reports::assert_equivalent(context, &all, &[], 3);

    // Simulates two plans that chose the same epoch, which is in bytes 12 to 15 of each batch.
    let path = |node| context.path(&format!("{node}/__cluster_metadata-0/{:020}.log", 71));
    let mut log = fs::read(path("new3")).unwrap();
    let other = fs::read(path("first2")).unwrap();
    let mut at = 0;
    while at < log.len() {
        log[at + 12..at + 16].copy_from_slice(&other[12..16]);
        at += 12 + u32::from_be_bytes(log[at + 8..at + 12].try_into().unwrap()) as usize;
    }
    fs::write(path("new3"), log).unwrap();
    assert!(quorum_json(context, &all, 3).1.starts_with("logs-conflict"));
    super::reports::assert_equivalent(context, &all, &[], 3);
}

/// Kafka has deleted the beginning of the brokers' logs, so no disk shows the first voters.
fn quorum_accepts_old_brokers_if_all_voters_are_restored(context: &Context) {
    unpack_disaster(context, BACKUP);
    let script = "rm n?/__cluster_metadata-0/00000000000000000000[.-]*";
    shell(script, context.dir());
    execute_plan(context, &["n4", "n5", "n6"]);
    let (answer, _) = quorum_json(context, &["new1", "new2", "new3", "n4", "n5", "n6"], 0);
    assert_eq!(answer["canElect"], true);
    let (_, codes) = quorum_json(context, &["n1", "new2", "new3", "n4", "n5", "n6"], 3);
    assert!(codes.contains("founded-separately"), "{codes}");
}

/// Node 3 of three combined nodes has survived. Node 1 is restored, and the run of node 2 was
/// interrupted.
fn resumes_a_restore_of_release_e6c78285(context: &Context) {
    unpack("released/e6c78285.tar.gz", context.dir());
    truncate_indexes(context);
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
    let (_, found) = quorum_json(context, &["restored", "interrupted", "survivor"], 3);
    assert!(found.starts_with("restores-differ"), "{found}");
    run(context, first, "again", "").assert_code(0);
    quorum_json(context, &["again", "interrupted", "survivor"], 0);

    shell("mv report.json survivor.json", context.dir());
    let executed = execute_plan(context, &["survivor.json"]);
    assert_eq!(executed.restored, [1, 2]);
    assert!(!executed.commands.contains("REPORTS"));
    let notes: Vec<&Value> = executed.plan["notes"].as_array().unwrap().iter().collect();
    assert!(
        notes[0]
            .to_string()
            .contains("this plan cannot list the losses")
    );
    assert!(notes[1].to_string().contains("of broker 3 were read."));
}

/// The same disaster. These commands name their plan, so they must write the released log.
fn resumes_a_restore_of_release_c13163f3(context: &Context) {
    unpack("released/c13163f3.tar.gz", context.dir());
    truncate_indexes(context);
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
    quorum_json(context, &["restored", "interrupted", "survivor"], 0);

    shell("mv reports/3.json survivor.json", context.dir());
    assert_eq!(execute_plan(context, &["survivor.json"]).restored, [1, 2]);
}
