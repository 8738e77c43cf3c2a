//! Compares the verdicts of `doctor` with what real nodes did on the disks of
//! `tests/data/node-states`.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use krabka_format_tests::command_line::{CLUSTER, documented_output, paste, run_typed};
use krabka_format_tests::doctor::{ASIDE, OURS, doctor, findings, json, while_running};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{self, node_state, shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::verdict_exceptions;
use serde_json::Value;

use crate::name_of_table;

const NO_PERMISSIONS: &str = "WASI shows neither permissions nor locks";

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for table in [
        "states",
        "more",
        "broker",
        "controller",
        "replicated",
        "random",
    ] {
        let name = name_of_table("doctor_says_what_the_node_did_in", table);
        let case = move |context: &Context| recorded(context, table);
        suite = match table {
            "states" => suite.case(&name, case),
            _ => suite.case_in(
                &OURS,
                "the same guest takes long to start elsewhere",
                &name,
                case,
            ),
        };
    }
    suite
        .case("doctor_accepts_new_nodes_of_every_kind", new_nodes)
        .case(
            "doctor_exits_with_1_if_only_a_format_is_needed",
            needs_format,
        )
        .case("doctor_takes_roles_and_ids_from_flags", flags)
        .case("doctor_restores_lost_files_byte_for_byte", restores)
        .case(
            "doctor_prints_commands_that_work_one_after_another",
            in_turn,
        )
        .case("doctor_calls_nothing_stray_without_a_node_id", no_node_id)
        .case("doctor_keeps_names_as_text_in_commands", names)
        .case(
            "doctor_prints_no_command_that_depends_on_other_nodes",
            others,
        )
        .case("doctor_makes_one_entry_of_a_thousand", thousand)
        .case("doctor_reads_the_middle_of_a_segment_only_with_deep", depth)
        .case("doctor_applies_no_rule_of_kafka_to_krabka", krabka)
        .case("doctor_is_named_by_info_and_verify", pointed_to)
        .case("doctor_prints_what_the_documents_show", documents)
        .case_in(&OURS, NO_PERMISSIONS, "doctor_sees_a_running_node", running)
        .case_in(
            &OURS,
            NO_PERMISSIONS,
            "doctor_sees_missing_permissions",
            permissions,
        )
}

/// Runs the commands of all findings that are not notes. No file may be lost.
pub(crate) fn remedy(context: &Context, answer: &Value) {
    let contents = || -> BTreeSet<String> {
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
    let before = contents();
    for finding in findings(answer)
        .iter()
        .filter(|one| one["consequence"] != "note")
    {
        let command = finding["command"]
            .as_str()
            .unwrap_or_else(|| panic!("{finding:#}"));
        assert!(paste(context, command), "{command}");
    }
    assert!(contents().is_superset(&before), "{answer:#}");
}

fn recorded(context: &Context, table: &str) {
    let disk = match table {
        "states" | "more" | "random" => "base",
        other => other,
    };
    let mut wrong = Vec::new();
    for (number, row) in golden::text(&format!("node-states/{table}.tsv"))
        .lines()
        .skip(1)
        .enumerate()
    {
        let [name, command, node, ..] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let context = &Context::new(context.form());
        unpack(&format!("node-states/{disk}.tar.gz"), context.dir());
        shell(command, context.dir());
        let settings = fs::read_to_string(context.path("server.properties")).expect("it is there");
        let directories = settings
            .lines()
            .find_map(|line| line.strip_prefix("log.dirs="));
        let before = context.tree();
        let answer = json(
            context,
            &["--deep", "--log-dir", directories.expect("it is set")],
        );
        context.assert_unchanged(&before);
        if number % 5 == 0 {
            assert_valid("doctor", &answer);
        }
        let known = verdict_exceptions::verdict(table, name);
        let is_linked = ["ln -s ../", " nowhere", "ln -s users-0"]
            .iter()
            .any(|link| command.contains(link));
        let expected = match known {
            Some(verdict) => verdict,
            // Two metadata logs stop a node, whatever the link leads to.
            None if name == "metadata-log-link-on-d2" => node,
            // The sandbox follows no link.
            None if context.form() == Form::Sandboxed && is_linked => "unknown",
            None => node,
        };
        if answer["verdict"] != expected {
            wrong.push(format!("{name}: {expected}, but {answer}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

fn new_nodes(context: &Context) {
    let voters = "-I1@a:1:ERITFBUWFxgZGhscHR4fIA,2@b:1:ISIjJCUmJygpKissLS4vMA";
    for (number, mode) in ["", "-s --controller-listener=h:1", voters, "-N"]
        .iter()
        .enumerate()
    {
        for (layout, broker) in [("", "krabka"), ("--kafka-layout -r4.3", "kafka")] {
            let [a, b] = ["a", "b"].map(|disk| format!("{broker}{number}{disk}"));
            let flags = format!("{layout} {mode} --node-id=1 -t {CLUSTER} --log-dir=@/{a},@/{b}");
            run_typed(context, &flags).assert_code(0);
            let answer = json(context, &[&a, &b]);
            assert_eq!(answer["verdict"], "starts", "{answer:#}");
            assert_eq!(findings(&answer), [] as [Value; 0]);
            assert_eq!(answer["assumed"]["broker"], broker);
        }
    }
}

fn needs_format(context: &Context) {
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
        assert_eq!(
            (&answer["verdict"], &answer["exitCode"]),
            (&"fails".into(), &code.into())
        );
        if code == 1 {
            remedy(context, &answer);
            doctor(context, directories).assert_code(0);
        }
    }
}

fn flags(context: &Context) {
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

fn restores(context: &Context) {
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
        remedy(changed, &json(changed, &["d1", "d2"]));
        assert_eq!(lines(changed, file), lines(context, file), "{state}");
        doctor(changed, &["d1", "d2"]).assert_code(0);
    }
}

/// Each of the partitions is a replica of this node, as it serves them in the state `clean`.
fn no_node_id(context: &Context) {
    node_state("clean", context.dir());
    shell("rm d1/meta.properties d2/meta.properties", context.dir());
    let run = doctor(context, &["d1", "d2"]);
    run.assert_code(3).assert_stdout_contains("is missing");
    assert!(!run.stdout.contains("-stray"), "{}", run.stdout);
}

fn names(context: &Context) {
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
        !text.chars().any(|one| one.is_control() && one != '\n'),
        "{text:?}"
    );
    remedy(context, &json(context, &arguments));
    doctor(context, &arguments).assert_code(0);
    assert!(!context.dir().join("owned").exists());
    let mut repairs = fs::read_dir(context.path(&format!("-d 'two'/{ASIDE}"))).unwrap();
    let moved = fs::read_dir(repairs.next().unwrap().unwrap().path().join("moved"));
    assert_eq!(moved.expect("it is there").count(), names.len());
}

fn others(context: &Context) {
    unpack("node-states/replicated.tar.gz", context.dir());
    let damage = ": > d1/__cluster_metadata-0/quorum-state; rm -r d?/events-0; \
                  for file in d?/users-0/leader-epoch-checkpoint; do echo x > $file; done";
    shell(damage, context.dir());
    let answer = json(context, &["d1", "d2"]);
    let codes: Vec<&Value> = findings(&answer).iter().map(|one| &one["code"]).collect();
    assert_eq!(
        codes,
        ["quorum-state", "partition-missing", "epoch-checkpoint"]
    );
    assert!(findings(&answer).iter().all(|one| one["command"].is_null()));
    let missing = &findings(&answer)[1];
    assert_eq!(missing["consequence"], "unknown");
    assert!(missing.to_string().contains("Keep this node down"));
}

fn thousand(context: &Context) {
    node_state("partition-removed", context.dir());
    shell("cd d2 && seq -f 'copy%g' 1200 | xargs mkdir", context.dir());
    let answer = json(context, &["d1", "d2"]);
    let [names, missing] = findings(&answer) else {
        panic!("{answer:#}");
    };
    assert_eq!(
        (&names["count"], &missing["consequence"]),
        (&1200.into(), &"degraded".into())
    );
    assert!(doctor(context, &["d1", "d2"]).stdout.lines().count() < 50);
    let command = names["command"].as_str().expect("a command");
    assert_eq!(command.lines().count(), 1);
    assert!(paste(context, command));
    assert_eq!(findings(&json(context, &["d1", "d2"])).len(), 1);
}

fn depth(context: &Context) {
    node_state("clean", context.dir());
    // The batches of a real segment, repeated with later offsets, and an entry for the last one.
    let path = "d2/users-0/00000000000000000000";
    let (batches, mut log, mut entry) = (
        fs::read(context.path(&format!("{path}.log"))).unwrap(),
        Vec::new(),
        [0; 2],
    );
    for round in 0..20 {
        let mut rest = &batches[..];
        while let Some(header) = rest.first_chunk::<12>() {
            let offset = u32::from_be_bytes(header[4..8].try_into().unwrap()) + 30 * round;
            let length = 12 + u32::from_be_bytes(header[8..].try_into().unwrap()) as usize;
            entry = [offset, log.len().try_into().unwrap()];
            log.extend(
                u64::from(offset)
                    .to_be_bytes()
                    .iter()
                    .chain(&rest[8..length]),
            );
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
    doctor(context, &["d1", "d2"])
        .assert_code(0)
        .assert_stdout_contains("--deep reads them");
    let answer = json(context, &["--deep", "d1", "d2"]);
    assert_eq!(findings(&answer)[0]["code"], "damaged-batch");
    context.write(&format!("{path}.log"), &log[..log.len() - 9]);
    let answer = json(context, &["d1", "d2"]);
    assert_eq!(findings(&answer)[0]["code"], "torn-after-clean-shutdown");
}

fn krabka(context: &Context) {
    let flags = format!("-s --controller-listener=h:1 --node-id=1 -t {CLUSTER} --log-dir=@/a");
    run_typed(context, &flags).assert_code(0);
    context.create("a/audit-spool");
    context.create("b/lost+found");
    doctor(context, &["a", "b"])
        .assert_code(0)
        .assert_stdout_contains("krabka adopts it");
    doctor(context, &["--broker=kafka", "a"]).assert_code(3);
    shell("truncate -s-9 a/__*/*", context.dir());
    assert_eq!(json(context, &["a"])["verdict"], "unknown");
}

fn pointed_to(context: &Context) {
    node_state("lost-found", context.dir());
    run_typed(context, "info @/d1 @/d2")
        .assert_code(0)
        .assert_stdout_contains("krabka-format doctor");
    run_typed(context, "dump --verify @/d1 @/d2").assert_stderr_contains("krabka-format doctor");
}

fn documents(context: &Context) {
    node_state("partition-metadata-missing", context.dir());
    let printed = doctor(context, &["d1", "d2"]).stdout;
    let document = include_str!("../../../docs/guide/diagnose.md");
    for line in documented_output(document, "doctor d1 d2") {
        let is_of_platform = context.form().is_foreign() && line.starts_with("Assumed");
        assert!(
            line.split('…').all(|part| printed.contains(part)) || is_of_platform,
            "{line}\n{printed}"
        );
    }
}

fn running(context: &Context) {
    node_state("topic-torn-tail-unclean", context.dir());
    shell(
        "truncate -s-9 d1/events-0/*.log d1/__*/*30.log",
        context.dir(),
    );
    assert_eq!(json(context, &["d1", "d2"])["verdict"], "unknown");
    let answer = while_running(context, || json(context, &["d1", "d2"]));
    let codes: Vec<&Value> = findings(&answer).iter().map(|one| &one["code"]).collect();
    assert_eq!(
        (codes, &answer["assumed"]["running"]),
        (vec![&"node-running".into()], &true.into())
    );
}

fn permissions(context: &Context) {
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
fn in_turn(context: &Context) {
    node_state("clean", context.dir());
    let change = "mv d1/__cluster_metadata-0 d1/__cluster_metadata-0-stray
        rm d2/recovery-point-offset-checkpoint; mkdir d2/recovery-point-offset-checkpoint";
    shell(change, context.dir());
    for finding in json(context, &["d1", "d2"])["findings"].as_array().unwrap() {
        assert!(paste(
            context,
            finding["command"].as_str().unwrap_or("true")
        ));
    }
    assert_eq!(json(context, &["d1", "d2"])["verdict"], "starts");
}
