//! Tests the flags and output of `repair`. `stale_commands.rs` tests its refusals.

use std::fs;

use krabka_format_tests::command_line::run_script;
use krabka_format_tests::doctor::{ASIDE, doctor, findings, json, while_running};
use krabka_format_tests::forms::{Form, Run, require_root};
use krabka_format_tests::golden::{node_state, shell, unpack};
use krabka_format_tests::memory::Contents;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, cases_in};
use serde_json::{Value, json};

use crate::NATIVE_ONLY;
use crate::stale_commands::command_for;

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases_in!(
        suite,
        &[Form::Native],
        NATIVE_ONLY,
        [
            repair_says_what_it_does,
            repair_prints_how_to_undo_it,
            repair_inherits_the_necessary_flags_from_doctor,
            repair_is_a_command_of_kafka_storage,
            repair_takes_findings_that_overlap_together,
            repair_accepts_a_directory_list_and_prints_help,
            no_repair_is_offered_for_krabka,
            repair_asks_whether_krabka_is_stopped,
            repair_asks_for_confirmation_if_krabka_ran_after_doctor,
            repair_follows_no_link,
            repair_names_a_running_node_and_another_run,
            repair_is_refused_with_the_sandbox
        ]
    );
    let suite = cases!(suite, [repair_works_only_in_the_native_form]);
    suite.case_requiring(
        &require_root("the remedy runs chown"),
        &[Form::Native],
        NATIVE_ONLY,
        "repair_leaves_the_owners_of_another_node",
        repair_leaves_the_owners_of_another_node,
    )
}

/// Runs a printed command without a shell, with further flags.
fn repair(context: &Context, command: &str, flags: &str) -> Run {
    let words = command.split(' ').skip(1).chain(flags.split_whitespace());
    let invocation = context.invocation(&words.collect::<Vec<_>>());
    invocation.preopened(context.dir(), ".").run()
}

fn report(run: &Run, exit: i32) -> Value {
    let report = serde_json::from_str(&run.assert_code(exit).stdout).unwrap();
    assert_valid("repair", &report);
    report
}

/// Returns the contents of the disks, without repair folders and lock files.
pub(crate) fn live_contents(context: &Context) -> Contents {
    let mut contents = context.tree().contents();
    contents.retain(|path, _| !path.contains(ASIDE) && !path.ends_with("/.lock"));
    contents
}

fn repair_says_what_it_does(context: &Context) {
    let command = &command_for(context, "duplicate-partition");
    let id = command.split(' ').nth(3).unwrap();
    assert_eq!(
        *command,
        format!("krabka-format repair --finding {id} d1 d2")
    );
    doctor(context, &["d1", "d2"]).assert_stdout_contains("The command moves d2/orders-0 aside.");
    let to = format!("d2/{ASIDE}/{id}/moved/orders-0");
    let steps = json!([{"action": "move", "path": "d2/orders-0", "to": to}]);
    let assert_result = |flags: &str, result: &str, changed: bool| {
        let report = report(&repair(context, command, flags), 0);
        let found = [&report["result"], &report["changed"], &report["steps"]];
        assert_eq!(found, [&result.into(), &changed.into(), &steps]);
    };

    let before = context.tree();
    repair(context, command, "--dry-run")
        .assert_code(0)
        .assert_stdout_contains(&format!("Would move d2/orders-0 to {to}"));
    assert_result("--dry-run --json", "planned", false);
    let refused = report(&repair(context, "- repair -f 00000000 d1 d2", "--json"), 3);
    assert_eq!(refused["error"]["code"], "finding-gone");
    report(&repair(context, "- repair -f 0 d1 d2", "--json"), 2);
    repair(context, "- repair d1 d2", "").assert_code(2);
    context.assert_unchanged(&before);

    assert_result("--json", "repaired", true);
    shell(&format!("diff -r d1/orders-0 {to}"), context.dir());
    assert_result("--json", "done-before", false);
}

fn repair_prints_how_to_undo_it(context: &Context) {
    for damage in [
        "cp -a d1/orders-0 d2/",
        ": > d2/meta.properties",
        "rm d2/users-0/partition.metadata",
        "truncate -s -10 d2/users-0/*.log",
        "mv d1/__cluster_metadata-0 d1/__cluster_metadata-0.bak",
        "gzip d2/orders-1/*.log",
        "mkdir -p d2/a/b; mv d2/users-0 d2/a/b/c",
        "mkdir \"d2/it's\" d2/-rf; : > 'd1/events-0/$(x) y.log'",
    ] {
        let context = &Context::new(context.form());
        node_state("clean", context.dir());
        shell(damage, context.dir());
        let before = live_contents(context);
        let answer = json(context, &["d1", "d2"]);
        let command = findings(&answer)[0]["command"].as_str().unwrap();
        // The second round shows that an undone repair can be done again.
        for _ in 0..2 {
            let run = repair(context, command, "");
            assert_ne!(live_contents(context), before, "{run}");
            let lines = run.assert_code(0).stdout.lines();
            for line in lines.filter(|line| line.starts_with("    ")) {
                assert!(run_script(context, line), "{line}");
            }
            assert_eq!(live_contents(context), before, "{run}");
        }
    }
}

fn repair_inherits_the_necessary_flags_from_doctor(context: &Context) {
    node_state("clean", context.dir());
    let cluster = &context.meta_properties("d1")["cluster.id"];
    let given = format!("--node-id=1 --cluster-id={cluster} --broker=kafka");
    let given = format!("{given} --roles=broker,controller --kafka-version=4.3.1");
    let lost = "rm d?/meta.properties";
    for (damage, flags, needed) in [
        ("mkdir d2/x", "--deep d1 d2", "--deep d1 d2".into()),
        // These flags are dropped, because the disks have the same values.
        ("mkdir d2/x", &format!("{given} d1 d2"), "d1 d2".into()),
        (
            lost,
            &format!("{given} d1 d2"),
            format!("--cluster-id {cluster} d1 d2"),
        ),
        (
            "mv d2 d1/d2; mkdir d1/d2/x; cd d1; rm -r *-checkpoint .kafka* [eo]*-0",
            "--metadata-log-dir d1 d1/d2",
            "--metadata-log-dir d1 d1/d2".into(),
        ),
        ("mkdir d2/x", "d1 d2 ./d2", "d1 d2 ./d2".into()),
    ] {
        let context = &Context::new(context.form());
        node_state("clean", context.dir());
        shell(damage, context.dir());
        let flags: Vec<&str> = flags.split(' ').collect();
        let answer = json(context, &flags);
        let first = &findings(&answer)[0];
        let command = first["command"].as_str().unwrap();
        assert_eq!(command.splitn(5, ' ').last().unwrap(), needed);
        assert!(run_script(context, command), "{command}");
        let later = json(context, &flags);
        assert!(
            findings(&later)
                .iter()
                .all(|it| it["code"] != first["code"])
        );
    }
}

fn repair_is_a_command_of_kafka_storage(context: &Context) {
    unpack("node-states/broker.tar.gz", context.dir());
    let cluster = &context.meta_properties("d1")["cluster.id"];
    shell("rm d?/meta.properties", context.dir());
    let diagnose =
        format!("kafka-storage doctor --kafka-version 4.3.1 -c server.properties -t {cluster}");
    run_script(context, &format!("{diagnose} --deep --json > answer"));
    let answer = serde_json::from_slice(&fs::read(context.path("answer")).unwrap()).unwrap();
    let command = findings(&answer)[0]["command"].as_str().unwrap();
    assert!(command.starts_with("kafka-storage repair "), "{command}");
    assert!(command.len() <= 100 + " d1 d2".len(), "{command}");
    assert!(
        run_script(context, &format!("{command} && {diagnose}")),
        "{command}"
    );
}

fn repair_accepts_a_directory_list_and_prints_help(context: &Context) {
    for program in [
        "krabka-format",
        "kafka-storage",
        "krabka-format kafka-storage",
    ] {
        let context = &Context::new(context.form());
        let command = command_for(context, "duplicate-partition");
        let command = command.replace("krabka-format", program);
        assert!(
            run_script(context, &command.replace("d1 d2", "d1,d2")),
            "{command}"
        );
        shell("test ! -e d2/orders-0", context.dir());
        let helps = format!("{program} help repair > a && {program} repair --help > b");
        assert!(run_script(context, &helps), "{program}");
        shell("cmp a b && grep -q -e --finding a", context.dir());
    }
}

fn assert_asks_whether_stopped(context: &Context, command: &str) {
    let before = context.tree();
    for flags in ["--json", "--json --stopped=no"] {
        let refused = report(&repair(context, command, flags), 2);
        assert_eq!(refused["error"]["code"], "stop-not-confirmed");
    }
    repair(context, command, "--dry-run").assert_code(0);
    context.assert_unchanged(&before);
    repair(context, command, "--stopped=yes").assert_code(0);
    assert_ne!(context.tree().contents(), before.contents());
}

/// A running krabka has `incarnation_id` and `audit-spool`, but holds no lock.
fn no_repair_is_offered_for_krabka(context: &Context) {
    for (damage, flags) in [
        ("true", "--broker kafka d1 d2"),
        ("rm d1/meta.properties", "d1 d2"),
    ] {
        let context = &Context::new(context.form());
        assert!(run_script(
            context,
            "krabka-format --node-id 1 --log-dir d1,d2"
        ));
        let has_run = "echo x > d1/incarnation_id; mkdir d1/audit-spool d2/x";
        shell(&format!("{has_run}; {damage}"), context.dir());
        let answer = json(context, &flags.split(' ').collect::<Vec<_>>());
        assert!(!findings(&answer).is_empty(), "{answer}");
        let has_command = findings(&answer).iter().any(|it| it["command"].is_string());
        assert!(!has_command, "{answer}");
    }
}

/// A data directory alone does not show its broker, so `doctor` applies Kafka's rules.
fn repair_asks_whether_krabka_is_stopped(context: &Context) {
    assert!(run_script(
        context,
        "krabka-format --node-id 1 --log-dir d1,d2"
    ));
    // Any repair leaves a lock file.
    shell("mkdir d2/x; : > d2/.lock", context.dir());
    let answer = json(context, &["d2"]);
    let mut all = findings(&answer).iter();
    let first = all.find(|finding| finding["command"].is_string()).unwrap();
    let [remedy, command] = ["remedy", "command"].map(|name| first[name].as_str().unwrap());
    assert!(remedy.ends_with("add --stopped=yes."), "{remedy}");
    assert!(!command.contains("stopped"), "{command}");
    assert_asks_whether_stopped(context, command);
}

fn repair_asks_for_confirmation_if_krabka_ran_after_doctor(context: &Context) {
    let command = &command_for(context, "duplicate-partition");
    assert!(!doctor(context, &["d1", "d2"]).stdout.contains("--stopped"));
    context.write("d1/incarnation_id", "x");
    assert_asks_whether_stopped(context, command);
}

fn repair_leaves_the_owners_of_another_node(context: &Context) {
    node_state("clean", context.dir());
    let damage = "chown -R 65534 .; chmod a+rx .; chmod 0 d2/users-0";
    shell(damage, context.dir());
    let invocation = context.invocation(&["doctor", "--json", "d1", "d2"]);
    let answer = serde_json::from_str(&invocation.as_nobody().run().stdout).unwrap();
    let command = findings(&answer)[0]["command"].as_str().unwrap();
    assert!(command.contains("chown"), "{command}");
    let properties = fs::read(context.path("d2/meta.properties")).unwrap();
    let is_accessible = || run_script(context, "[ $(stat -c %a d2/users-0) != 0 ]");
    for other in [
        "s/^node.id=1/node.id=11/",
        "s/^cluster.id=./cluster.id=0/",
        "d",
    ] {
        let script = format!("sed -i '{other}' d2/meta.properties");
        shell(&script, context.dir());
        assert!(!run_script(context, command) && !is_accessible(), "{other}");
        context.write("d2/meta.properties", &properties);
    }
    assert!(run_script(context, command) && is_accessible(), "{command}");
}

/// Repairing one torn segment removes the clean shutdown file, on which the other finding depends.
fn repair_takes_findings_that_overlap_together(context: &Context) {
    node_state("clean", context.dir());
    let damage = "truncate -s -10 d2/users-0/*.log
        for last in d2/orders-1/*.log; do :; done; head -c 64 /dev/zero >> $last";
    shell(damage, context.dir());
    let answer = json(context, &["d1", "d2"]);
    let commands = findings(&answer)
        .iter()
        .map(|finding| finding["command"].as_str());
    let [Some(command), None] = commands.collect::<Vec<_>>()[..] else {
        panic!("{answer:#}");
    };
    assert!(run_script(context, command));
    for partition in ["users-0", "orders-1"] {
        let script = format!("test -s d2/{ASIDE}/*/copied/{partition}/*.log");
        shell(&script, context.dir());
    }
}

fn repair_follows_no_link(context: &Context) {
    let command = &command_for(context, "partition-metadata-missing");
    let script = format!("mkdir out; ln -s ../out d2/{ASIDE}");
    shell(&script, context.dir());
    let before = context.tree();
    repair(context, command, "").assert_code(4);
    context.assert_unchanged(&before);

    let linked = format!("rm d2/{ASIDE}; mv d2/users-0 out; ln -s ../out/users-0 d2");
    shell(&linked, context.dir());
    let before = context.tree();
    repair(context, command, "").assert_code(3);
    context.assert_unchanged(&before);
    let answer = json(context, &["d1", "d2"]);
    assert_eq!(findings(&answer)[0]["code"], "stray-partition");
    assert_eq!(findings(&answer)[0]["command"], Value::Null);
}

fn repair_names_a_running_node_and_another_run(context: &Context) {
    let command = &command_for(context, "lost-found");
    while_running(context, || {
        for flags in ["", "--dry-run"] {
            repair(context, command, flags)
                .assert_code(4)
                .assert_stderr_contains("the node is running: d1/.lock is locked by process");
        }
    });
    let other = fs::File::open(context.path("d2")).unwrap();
    other.lock().unwrap();
    let before = context.tree();
    repair(context, command, "")
        .assert_code(4)
        .assert_stderr_contains("d2 is locked by");
    context.assert_unchanged(&before);
}

fn assert_native_only(context: &Context, command: &str, flags: &str) {
    let before = context.tree();
    repair(context, command, flags)
        .assert_code(2)
        .assert_stderr_contains("repair works only in the native program");
    context.assert_unchanged(&before);
}

fn repair_is_refused_with_the_sandbox(context: &Context) {
    assert_native_only(context, &command_for(context, "lost-found"), "--sandbox");
}

fn repair_works_only_in_the_native_form(context: &Context) {
    let command = &command_for(context, "lost-found");
    if context.form() == Form::Native {
        repair(context, command, "").assert_code(0);
    } else {
        assert_native_only(context, command, "");
    }
}
