//! Compares the verdicts of `doctor` with what real nodes did on the disks of
//! `tests/data/node-states`.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::FileExt;
use std::process::Command;

use krabka_format_tests::command_line::{CLUSTER, documented_output, run_line, run_script};
use krabka_format_tests::doctor::{ASIDE, HOST_FORMS, doctor, findings, json, while_running};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{node_state, shell, unpack};
use krabka_format_tests::rows::Rows;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, cases_in, verdict_exceptions};
use serde_json::Value;

use crate::findings::codes;
use crate::tables::{NodeState, TABLES, passes};

const NO_PERMISSIONS: &str = "WASI shows neither permissions nor locks";

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for table in TABLES {
        let reason = "`consistency` has the native verdicts";
        for (name, rows) in passes("doctor_says_what_the_node_did_in", table) {
            suite = suite.case_in(&[Form::Sandboxed], reason, &name, move |context| {
                assert_verdicts_match(context, table, rows);
            });
        }
    }
    for (name, rows) in [("slow", Rows::Sample), ("exhaustive", Rows::All)] {
        let name = format!("{name}_doctor_says_what_the_node_did_in_states");
        suite = suite.case_in(
            &Form::THIRD_PARTY,
            "these forms start slowly",
            &name,
            move |context| {
                assert_verdicts_match(context, "states", rows);
            },
        );
    }
    let suite = cases!(
        suite,
        [
            doctor_accepts_new_nodes_of_every_kind,
            doctor_exits_with_1_if_only_a_format_is_needed,
            doctor_takes_roles_and_ids_from_flags,
            doctor_restores_lost_files_byte_for_byte,
            doctor_prints_commands_that_work_one_after_another,
            doctor_calls_nothing_stray_without_a_node_id,
            doctor_quotes_hostile_names_in_commands,
            doctor_prints_no_command_that_depends_on_other_nodes,
            doctor_groups_1200_foreign_names_into_one_finding,
            doctor_reads_the_middle_of_a_segment,
            doctor_says_what_is_beyond_its_budget,
            doctor_applies_no_rule_of_kafka_to_krabka,
            doctor_is_named_by_info_and_verify,
            doctor_prints_what_the_documents_show
        ]
    );
    cases_in!(
        suite,
        &HOST_FORMS,
        NO_PERMISSIONS,
        [doctor_sees_a_running_node, doctor_sees_missing_permissions]
    )
}

/// Runs the commands of all findings that are not notes. No file may be lost.
pub(crate) fn apply_remedies(context: &Context, answer: &Value) {
    let checksums = || -> BTreeSet<String> {
        let mut find = Command::new("sh");
        find.args([
            "-c",
            "find . -type f -exec sh -c 'for f; do cksum <\"$f\"; done' - {} +",
        ]);
        let sums = find.current_dir(context.dir()).output().expect("sh starts");
        String::from_utf8_lossy(&sums.stdout)
            .lines()
            .map(Into::into)
            .collect()
    };
    let before = checksums();
    for finding in findings(answer)
        .iter()
        .filter(|finding| finding["consequence"] != "note")
    {
        let command = finding["command"]
            .as_str()
            .unwrap_or_else(|| panic!("{finding:#}"));
        assert!(run_script(context, command), "{command}");
    }
    assert!(checksums().is_superset(&before), "{answer:#}");
}

fn assert_verdicts_match(context: &Context, table: &'static str, rows: Rows) {
    let mut failures = Vec::new();
    for state in rows.of(NodeState::all(table)) {
        let context = &Context::new(context.form());
        let directories = state.unpack(context).join(",");
        let before = context.tree();
        let answer = json(context, &["--deep", "--log-dir", &directories]);
        context.assert_unchanged(&before);
        assert_valid("doctor", &answer);
        failures.extend(wrong_verdict(&state, context.form(), &answer));
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

/// Describes the difference between the answer of `doctor --deep` and what the real node did.
pub(crate) fn wrong_verdict(state: &NodeState, form: Form, answer: &Value) -> Option<String> {
    let name = state.name.as_str();
    let is_linked = ["ln -s ../", " nowhere", "ln -s users-0"]
        .iter()
        .any(|link| state.command.contains(link));
    let expected = match verdict_exceptions::verdict(state.table, name) {
        Some(verdict) => verdict,
        // Two metadata logs stop a node, whatever the link leads to.
        None if name == "metadata-log-link-on-d2" => state.outcome.as_str(),
        // The sandbox follows no link.
        None if form == Form::Sandboxed && is_linked => "unknown",
        None => state.outcome.as_str(),
    };
    (answer["verdict"] != expected).then(|| format!("{name}: {expected}, but {answer}"))
}

fn doctor_accepts_new_nodes_of_every_kind(context: &Context) {
    let voters = "-I1@a:1:ERITFBUWFxgZGhscHR4fIA,2@b:1:ISIjJCUmJygpKissLS4vMA";
    for (number, mode) in ["", "-s --controller-listener=h:1", voters, "-N"]
        .iter()
        .enumerate()
    {
        for (layout, broker) in [("", "krabka"), ("--kafka-version=4.4.0 -r4.3", "kafka")] {
            let [a, b] = ["a", "b"].map(|disk| format!("{broker}{number}{disk}"));
            let flags = format!("{layout} {mode} --node-id=1 -t {CLUSTER} --log-dir=@/{a},@/{b}");
            run_line(context, &flags).assert_code(0);
            let answer = json(context, &[&a, &b]);
            assert_eq!(answer["verdict"], "starts", "{answer:#}");
            assert_eq!(findings(&answer), [] as [Value; 0]);
            assert_eq!(answer["assumed"]["broker"], broker);
        }
    }
}

fn doctor_exits_with_1_if_only_a_format_is_needed(context: &Context) {
    let run = doctor(context, &["new"]);
    assert_eq!(run.assert_code(1).stdout.lines().next(), Some("fails"));
    for (state, code) in [
        ("disk-added", 1),
        ("data-disk-replaced", 3),
        ("metadata-disk-replaced", 3),
    ] {
        let context = &Context::new(context.form());
        node_state(state, context.dir());
        let directories = &["d1", "d2", "d3"][..if code == 1 { 3 } else { 2 }];
        let answer = json(context, directories);
        assert_eq!(answer["verdict"], "fails");
        assert_eq!(answer["exitCode"], code);
        if code == 1 {
            apply_remedies(context, &answer);
            doctor(context, directories).assert_code(0);
        }
    }
}

fn doctor_takes_roles_and_ids_from_flags(context: &Context) {
    node_state("clean", context.dir());
    let assumed = &json(context, &["d1", "d2"])["assumed"];
    assert_eq!(
        assumed["roles"],
        serde_json::json!(["broker", "controller"])
    );
    assert_eq!(assumed["nodeId"], 1);
    for (flag, code) in [
        ("--node-id=2", "node-id-mismatch"),
        ("--cluster-id=x", "cluster-id-mismatch"),
    ] {
        let answer = json(context, &[flag, "d1", "d2"]);
        assert_eq!(findings(&answer)[0]["code"], code);
        assert_eq!(findings(&answer)[0]["command"], Value::Null);
        assert!(!answer.to_string().contains("remove all data"));
    }
    context.create("d1/lost+found");
    doctor(context, &["d1", "d2"]).assert_code(3);
    doctor(context, &["--roles=controller", "d1", "d2"]).assert_code(0);
    doctor(context, &["--roles=boss", "d1"]).assert_code(2);

    let context = &Context::new(context.form());
    unpack("node-states/broker.tar.gz", context.dir());
    shell("rm -r d1/__cluster_metadata-0", context.dir());
    // Five of nine such starts renamed a partition to -stray.
    doctor(context, &["--roles=broker", "d1", "d2"]).assert_code(4);
}

fn doctor_restores_lost_files_byte_for_byte(context: &Context) {
    let lines = |context: &Context, name: &str| -> BTreeSet<String> {
        let text = fs::read_to_string(context.path(name)).expect("it is there");
        text.lines()
            .filter(|line| !line.starts_with('#'))
            .map(Into::into)
            .collect()
    };
    node_state("clean", context.dir());
    for (state, file) in [
        (
            "partition-metadata-missing",
            "d2/users-0/partition.metadata",
        ),
        (
            "partition-metadata-zeros-d1",
            "d1/events-0/partition.metadata",
        ),
        ("meta-missing-d2", "d2/meta.properties"),
        ("meta-empty-d2", "d2/meta.properties"),
        ("meta-copied", "d2/meta.properties"),
        ("meta-other-node-d2", "d2/meta.properties"),
        ("directory-id-changed-voter", "d1/meta.properties"),
    ] {
        let changed = &Context::new(context.form());
        node_state(state, changed.dir());
        apply_remedies(changed, &json(changed, &["d1", "d2"]));
        assert_eq!(lines(changed, file), lines(context, file), "{state}");
        doctor(changed, &["d1", "d2"]).assert_code(0);
    }
}

/// Each of the partitions is a replica of this node, as it serves them in the state `clean`.
fn doctor_calls_nothing_stray_without_a_node_id(context: &Context) {
    node_state("clean", context.dir());
    shell("rm d1/meta.properties d2/meta.properties", context.dir());
    let run = doctor(context, &["d1", "d2"]);
    run.assert_code(3).assert_stdout_contains("is missing");
    assert!(!run.stdout.contains("-stray"), "{}", run.stdout);
}

fn doctor_quotes_hostile_names_in_commands(context: &Context) {
    node_state("clean", context.dir());
    shell("mv d2 \"./-d 'two'\"", context.dir());
    let names = [
        "it's \"x\"",
        "$(touch owned)`touch owned`",
        "a\nb",
        "end\n",
        "-rf",
        "\u{1b}[2J*\\!",
    ];
    for name in names {
        context.write(&format!("-d 'two'/{name}/file"), name);
        context.write(&format!("d1/events-0/{name}.log"), name);
    }
    let arguments = ["--", "d1", "-d 'two'"];
    let text = doctor(context, &arguments).stdout;
    assert!(
        !text.chars().any(|c| c.is_control() && c != '\n'),
        "{text:?}"
    );
    apply_remedies(context, &json(context, &arguments));
    doctor(context, &arguments).assert_code(0);
    assert!(!context.dir().join("owned").exists());
    let mut repairs = fs::read_dir(context.path(&format!("-d 'two'/{ASIDE}"))).unwrap();
    let moved = fs::read_dir(repairs.next().unwrap().unwrap().path().join("moved"));
    assert_eq!(moved.expect("it is there").count(), names.len());
}

fn doctor_prints_no_command_that_depends_on_other_nodes(context: &Context) {
    unpack("node-states/replicated.tar.gz", context.dir());
    let damage = ": > d1/__cluster_metadata-0/quorum-state; rm -r d?/events-0; \
                  for file in d?/users-0/leader-epoch-checkpoint; do echo x > $file; done";
    shell(damage, context.dir());
    let answer = json(context, &["d1", "d2"]);
    assert_eq!(
        codes(&answer),
        ["quorum-state", "partition-missing", "epoch-checkpoint"]
    );
    assert!(
        findings(&answer)
            .iter()
            .all(|finding| finding["command"].is_null())
    );
    let missing = &findings(&answer)[1];
    assert_eq!(missing["consequence"], "unknown");
    assert!(missing.to_string().contains("Keep this node down"));
}

fn doctor_groups_1200_foreign_names_into_one_finding(context: &Context) {
    node_state("partition-removed", context.dir());
    shell("cd d2 && seq -f 'copy%g' 1200 | xargs mkdir", context.dir());
    let answer = json(context, &["d1", "d2"]);
    let [names, missing] = findings(&answer) else {
        panic!("{answer:#}");
    };
    assert_eq!(names["count"], 1200);
    assert_eq!(missing["consequence"], "degraded");
    assert!(doctor(context, &["d1", "d2"]).stdout.lines().count() < 50);
    let command = names["command"].as_str().expect("a command");
    assert_eq!(command.lines().count(), 1);
    assert!(run_script(context, command));
    assert_eq!(findings(&json(context, &["d1", "d2"])).len(), 1);
}

/// The segment is one batch of zeros with a wrong checksum, and then the real batches.
fn doctor_says_what_is_beyond_its_budget(context: &Context) {
    const GAP: u32 = 257 << 20;
    node_state("clean", context.dir());
    let path = "d2/users-0/00000000000000000000";
    let batches = fs::read(context.path(&format!("{path}.log"))).unwrap();
    let mut header = batches[..61].to_vec();
    header[8..12].copy_from_slice(&(GAP - 12).to_be_bytes());
    let log = fs::File::create(context.path(&format!("{path}.log"))).unwrap();
    log.write_all_at(&header, 0).unwrap();
    log.write_all_at(&batches, GAP.into()).unwrap();
    context.write(
        &format!("{path}.index"),
        [1, GAP].map(u32::to_be_bytes).concat(),
    );
    doctor(context, &["d1", "d2"])
        .assert_code(0)
        .assert_stdout_contains("the tails of 1 segment beyond the budget of 256 MiB");
}

fn doctor_reads_the_middle_of_a_segment(context: &Context) {
    node_state("clean", context.dir());
    // Repeats the 30 records of a real segment at later offsets, and indexes only the last batch.
    let path = "d2/users-0/00000000000000000000";
    let batches = fs::read(context.path(&format!("{path}.log"))).unwrap();
    let mut log = Vec::new();
    let mut entry = [0; 2];
    for round in 0..20 {
        let mut rest = &batches[..];
        while let Some(header) = rest.first_chunk::<12>() {
            let offset = u32::from_be_bytes(header[4..8].try_into().unwrap()) + 30 * round;
            let length = 12 + u32::from_be_bytes(header[8..].try_into().unwrap()) as usize;
            entry = [offset, log.len().try_into().unwrap()];
            log.extend(u64::from(offset).to_be_bytes());
            log.extend(&rest[8..length]);
            rest = &rest[length..];
        }
    }
    context.write(
        &format!("{path}.index"),
        entry.map(u32::to_be_bytes).concat(),
    );
    context.write(&format!("{path}.log"), &log);
    doctor(context, &["--deep", "d1", "d2"]).assert_code(0);
    log[150] ^= 1;
    context.write(&format!("{path}.log"), &log);
    for arguments in [&["d1", "d2"][..], &["--deep", "d1", "d2"]] {
        assert_eq!(
            findings(&json(context, arguments))[0]["code"],
            "damaged-batch"
        );
    }
    context.write(&format!("{path}.log"), &log[..log.len() - 9]);
    let answer = json(context, &["d1", "d2"]);
    assert_eq!(findings(&answer)[0]["code"], "torn-after-clean-shutdown");
}

fn doctor_applies_no_rule_of_kafka_to_krabka(context: &Context) {
    let flags = format!("-s --controller-listener=h:1 --node-id=1 -t {CLUSTER} --log-dir=@/a");
    run_line(context, &flags).assert_code(0);
    context.create("a/audit-spool");
    context.create("b/lost+found");
    doctor(context, &["a", "b"])
        .assert_code(0)
        .assert_stdout_contains("krabka adopts it");
    doctor(context, &["--broker=kafka", "a"]).assert_code(4);
    shell("truncate -s-9 a/__*/*", context.dir());
    assert_eq!(json(context, &["a"])["verdict"], "fails");
}

fn doctor_is_named_by_info_and_verify(context: &Context) {
    node_state("lost-found", context.dir());
    run_line(context, "info @/d1 @/d2")
        .assert_code(0)
        .assert_stdout_contains("krabka-format doctor");
    run_line(context, "dump --verify @/d1 @/d2").assert_stderr_contains("krabka-format doctor");
}

fn doctor_prints_what_the_documents_show(context: &Context) {
    node_state("partition-metadata-missing", context.dir());
    let printed = doctor(context, &["d1", "d2"]).stdout;
    let document = include_str!("../../../docs/guide/diagnose.md");
    for line in documented_output(document, "doctor d1 d2") {
        let is_platform_specific = context.form().is_third_party() && line.starts_with("Assumed");
        assert!(
            line.split('…').all(|part| printed.contains(part)) || is_platform_specific,
            "{line}\n{printed}"
        );
    }
}

fn doctor_sees_a_running_node(context: &Context) {
    node_state("topic-torn-tail-unclean", context.dir());
    let script = "truncate -s-9 d1/events-0/*.log d1/__*/*30.log";
    shell(script, context.dir());
    assert_eq!(json(context, &["d1", "d2"])["verdict"], "unknown");
    let answer = while_running(context, || json(context, &["d1", "d2"]));
    assert_eq!(codes(&answer), ["node-running"]);
    assert_eq!(answer["assumed"]["running"], true);
}

fn doctor_sees_missing_permissions(context: &Context) {
    node_state("clean", context.dir());
    shell("chmod a+rx . && chmod -R a+rwX d1 d2", context.dir());
    let run = || {
        context
            .invocation(&["doctor", "--codes", "d1", "d2"])
            .as_nobody()
            .run()
    };
    run().assert_code(0);
    for (file, verdict) in [
        ("d2/users-0/*.log", "degraded\n"),
        ("d1/events-0/*.index", "fails\n"),
    ] {
        shell(&format!("chmod a-w {file}"), context.dir());
        let run = run();
        run.assert_code(3).assert_stdout_contains("[no-access]");
        assert!(run.stdout.starts_with(verdict), "{run}");
    }
}

/// Combines the faults of the random states 053 and 118, on which a real node started after the remedy.
fn doctor_prints_commands_that_work_one_after_another(context: &Context) {
    node_state("clean", context.dir());
    let change = "mv d1/__cluster_metadata-0 d1/__cluster_metadata-0-stray
        rm d2/recovery-point-offset-checkpoint; mkdir d2/recovery-point-offset-checkpoint";
    shell(change, context.dir());
    for finding in json(context, &["d1", "d2"])["findings"].as_array().unwrap() {
        assert!(run_script(
            context,
            finding["command"].as_str().unwrap_or("true")
        ));
    }
    assert_eq!(json(context, &["d1", "d2"])["verdict"], "starts");
}
