//! Tests the warnings of `format`, with `--strict` and `--ignore`. For those of `kafka-storage`,
//! see `kafka_storage/warnings.rs`.

use krabka_format_tests::command_line::{CLUSTER, invocation};
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, deadline};
use serde_json::Value;

const KAFKA: &str = "--kafka-version 4.3.1 --node-id 1 -g";
const USER: &str = "-S SCRAM-SHA-256=[name=alice,password=example]";
const OTHER_VOTER: &str = "-t one -I 2@c2:9093:MvDxzVmcRsaTz33bUuRU6A";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            warns_if_no_broker_version_is_given,
            warns_about_suspicious_arguments,
            does_not_warn_about_correct_arguments,
            warnings_never_print_a_password,
            warns_about_a_new_directory_of_a_used_node,
            warns_about_a_path_inside_a_log_directory,
            warns_about_a_directory_that_is_left_out,
            warnings_name_the_data_one_level_below,
            each_warning_must_be_ignored_by_its_code,
            finishes_an_interrupted_format_without_a_warning,
            warnings_are_predicted_by_check,
            a_swallowed_flag_refuses_no_restart_but_adds_no_disk,
        ]
    )
    .case_in(
        &Form::THIRD_PARTY,
        "only there does a user preopen directories",
        "warns_about_an_absolute_path_below_the_preopened_dot",
        warns_about_an_absolute_path_below_the_preopened_dot,
    )
}

fn a_swallowed_flag_refuses_no_restart_but_adds_no_disk(context: &Context) {
    let run = |version: &str, directories: &[&str]| {
        let paths: Vec<String> = directories.iter().map(|name| context.path(name)).collect();
        let log_dir = format!("--log-dir={}", paths.join(","));
        context.run(&[
            "--kafka-version",
            version,
            &log_dir,
            "--node-id=1",
            "-g",
            "--strict",
        ])
    };
    run("4.3.1", &["my disk"]).assert_code(0);
    let formatted = context.tree();
    run("4.3.1 --dry-run", &["my disk"]).assert_code(0);
    run("4.3.1 --dry-run", &["my disk", "added"])
        .assert_code(2)
        .assert_stderr_contains("includes --dry-run");
    context.assert_unchanged(&formatted);
}

fn warns_about_an_absolute_path_below_the_preopened_dot(context: &Context) {
    for (path, exit) in [("/data/node", 3), ("data/node", 0)] {
        let run = invocation(context, &format!("{KAFKA} --strict --log-dir {path}"))
            .nothing_preopened()
            .preopened(context.dir(), ".")
            .run();
        run.assert_code(exit);
        assert_eq!(
            run.stderr.contains("[relative-preopen]"),
            exit != 0,
            "{run}"
        );
    }
}

/// Runs a command line in an environment that names no version of krabka.
fn run_line(context: &Context, line: &str) -> Run {
    invocation(context, line)
        .variable("KRABKA_VERSION", "")
        .run()
}

/// Returns the codes of the warnings, and asserts that JSON and standard error agree on them.
#[track_caller]
fn warnings(run: &Run) -> Vec<String> {
    let report: Value = serde_json::from_str(&run.stdout).expect("JSON");
    assert_valid("report", &report);
    let notes = report["notes"].as_array().expect("notes").iter();
    let in_json: Vec<String> = notes
        .filter(|note| note["warning"] == true)
        .map(|note| note["code"].as_str().unwrap().into())
        .collect();
    let lines = run
        .stderr
        .lines()
        .filter(|line| line.starts_with("Warning: "));
    let on_stderr: Vec<&str> = lines
        .map(|line| line.rsplit_once('[').unwrap().1.trim_end_matches(']'))
        .collect();
    assert_eq!(in_json, on_stderr, "{run}");
    in_json
}

/// Asserts that `--strict` refuses a command line without writing, that a plain run does so exactly
/// for an unsafe warning, that `--ignore` and its variable accept it, and that `--strict` then lets
/// the node restart.
#[track_caller]
pub(crate) fn assert_warns(context: &Context, line: &str, code: &str) {
    let run = |flags: &str| run_line(context, &format!("{line} --json {flags}"));
    let before = context.tree();
    for flags in ["--strict", "--strict --dry-run"] {
        let refusal = run(flags);
        refusal
            .assert_code(3)
            .assert_stderr_contains("[strict-refusal]");
        for one in code.split(',') {
            refusal.assert_stderr_contains(&match one {
                "new-directory" => "KRABKA_FORMAT_REPLACED_NODES=1@".to_owned(),
                _ => format!("KRABKA_FORMAT_IGNORE={one}"),
            });
        }
        assert_eq!(warnings(&refusal).join(","), code, "{refusal}");
    }
    let accepted = run(&format!("--strict --dry-run --ignore {code}"));
    if accepted.assert_code(0).stdout.contains("\"refusal\":true") {
        run("")
            .assert_code(3)
            .assert_stderr_contains("[unsafe-format]");
    } else {
        run("--dry-run").assert_code(0);
    }
    context.assert_unchanged(&before);
    let by_variable = invocation(context, &format!("{line} --json --strict"))
        .variable("KRABKA_VERSION", "")
        .variable("KRABKA_FORMAT_IGNORE", code)
        .run();
    assert_eq!(warnings(by_variable.assert_code(0)).join(","), code);
    run("--strict")
        .assert_code(0)
        .assert_stdout_contains("\"result\":\"unchanged\"");
}

#[track_caller]
pub(crate) fn assert_no_warning(context: &Context, line: &str) {
    let run = run_line(context, &format!("{line} --json --strict"));
    run.assert_code(0)
        .assert_stdout_contains("\"result\":\"formatted\"");
    assert_eq!(warnings(&run), [""; 0], "{run}");
}

fn warns_if_no_broker_version_is_given(context: &Context) {
    let line = format!("--node-id 1 -g -r 4.1 {USER} --log-dir");
    assert_warns(context, &format!("{line} @/a"), "formatted-for");
    assert_no_warning(context, &format!("{line} @/a,@/added"));
    assert_no_warning(context, &format!("{line} @/b --krabka-version 1.0"));
    assert_no_warning(context, &format!("{line} @/c --kafka-version=4.4.0"));
}

fn warns_about_suspicious_arguments(context: &Context) {
    let acl = "--add-acl host=*,operation=All,permission=Allow,resource=Topic:t,principal=";
    let rows = [
        ("-t prod-$(ENV)", "unexpanded-variable"),
        ("-t null", "cluster-id-malformed"),
        (&format!("-t ID={CLUSTER}"), "cluster-id-malformed"),
        ("-N", "cluster-id-generated"),
        ("--log-dir @/one;/two", "list-as-one-value"),
        ("-t {{cluster_id}}", "unexpanded-variable"),
        (&format!("-t \"{CLUSTER}\""), "cluster-id-malformed"),
        ("--log-dir @/$(DATA)", "unexpanded-variable"),
        ("--metadata-log-dir @/${META}", "unexpanded-variable"),
        (
            "-S SCRAM-SHA-256=[name=$USER,password=example]",
            "unexpanded-variable",
        ),
        (&format!("{acl}User:$(ADMIN)"), "unexpanded-variable"),
        (
            "-I 1@$(POD).kafka:9093:MvDxzVmcRsaTz33bUuRU6A",
            "voter-without-host",
        ),
        (
            &format!("{OTHER_VOTER},1@c1:9093:MvDxzVmcRsaTz33bUuRU6A"),
            "voters-same-directory-id",
        ),
        (&format!("-t one -N {USER}"), "credentials-ignored"),
        (&format!("-t one -N {acl}User:alice"), "credentials-ignored"),
        (&format!("{OTHER_VOTER} {USER}"), "credentials-ignored"),
        (
            &format!("{USER} -S SCRAM-SHA-256=[name=alice,password=other]"),
            "credentials-ignored",
        ),
        (
            "-S SCRAM-SHA-256=[name=,password=example]",
            "credential-without-user",
        ),
    ];
    for (number, (flags, code)) in rows.into_iter().enumerate() {
        assert_warns(
            context,
            &format!("{KAFKA} --log-dir @/{number} {flags}"),
            code,
        );
    }
}

fn does_not_warn_about_correct_arguments(context: &Context) {
    let rows = [
        "-t my-cluster",
        "-t 4L6g3nShT-eMCtK--X86sw -N",
        "-S SCRAM-SHA-256=[name=alice,password=pa$$w0rd$Yz]",
        &format!("{USER} -S SCRAM-SHA-512=[name=alice,password=other]"),
        // The pods of a StatefulSet share their arguments.
        &format!("{USER} {OTHER_VOTER} --found-until {}", deadline::future()),
        &format!(
            "{USER} {OTHER_VOTER} --found-until {} --replaced-nodes 1",
            deadline::past()
        ),
        "--replaced-nodes $(REPLACED)",
        // A valid id that looks like a placeholder, and another spelling of an id.
        "-t __ABCDEFGHIJKLMNOPQR__",
        "-t 4L6g3nShT+eMCtK++X86sw==",
        // Only the formats of the two voters can tell whether their common id does harm.
        &format!("{OTHER_VOTER},3@c3:9093:MvDxzVmcRsaTz33bUuRU6A"),
    ];
    for (number, flags) in rows.into_iter().enumerate() {
        assert_no_warning(context, &format!("{KAFKA} --log-dir @/{number} {flags}"));
    }
}

fn warnings_never_print_a_password(context: &Context) {
    let credential = "SCRAM-SHA-256=[name=alice,password=hunter$(SUFFIX)]";
    context.write("users", credential);
    for flag in [&format!("-S {credential}"), "--add-scram-file @/users"] {
        let line = format!("{KAFKA} --log-dir @/d --strict --json {flag}");
        let run = run_line(context, &line);
        assert_eq!(warnings(run.assert_code(3)), ["unexpanded-variable"]);
        let printed = format!("{}{}", run.stdout, run.stderr);
        assert!(
            !printed.contains("hunter") && !printed.contains("SUFFIX"),
            "{run}"
        );
    }
}

fn warns_about_a_new_directory_of_a_used_node(context: &Context) {
    unpack("node-states/base.tar.gz", context.dir());
    context.create("mount-point");
    let data_disk = format!("{KAFKA} --log-dir @/d1,@/mount-point");
    run_line(context, &format!("{data_disk} --strict --replaced-nodes 2")).assert_code(3);
    assert_warns(context, &data_disk, "new-directory");
    let metadata_disk = format!("{KAFKA} --log-dir @/metadata,@/d2 --strict");
    let refusal = run_line(context, &format!("{metadata_disk} --json"));
    let expected = ["new-directory", "metadata-log-missing"];
    assert_eq!(warnings(refusal.assert_code(3)), expected);
    let line = format!("{KAFKA} --log-dir @/d1,@/d2,@/d3 --replaced-nodes 1");
    assert_no_warning(context, &line);

    // A controller leaves nothing but its metadata log.
    let script = "mkdir c; cp -r d1/meta.properties d1/__cluster_metadata-0 c";
    shell(script, context.dir());
    assert_warns(
        context,
        &format!("{KAFKA} --log-dir @/c,@/c2"),
        "new-directory",
    );
}

fn warns_about_a_path_inside_a_log_directory(context: &Context) {
    unpack("node-states/base.tar.gz", context.dir());
    let line = format!("{KAFKA} --log-dir @/d1/node");
    run_line(context, &format!("{line} --dry-run")).assert_stderr_contains("starts empty");
    assert_warns(context, &line, "inside-log-directory");

    // Kafka starts with data directories inside a separate metadata log directory.
    let nested = format!("{KAFKA} --metadata-log-dir @/m --log-dir @/m/a");
    assert_no_warning(context, &nested);
    assert_no_warning(context, &format!("{nested},@/m/b"));
}

/// A restart writes nothing, so the directory is only a note.
fn warns_about_a_directory_that_is_left_out(context: &Context) {
    context.write("unreadable/meta.properties", "");
    let line = format!("{KAFKA} -t {CLUSTER} --log-dir @/d,@/unreadable --json --strict");
    let first = run_line(context, &line);
    assert_eq!(warnings(first.assert_code(3)), ["not-looked-at"]);
    run_line(context, &format!("{line} --ignore not-looked-at")).assert_code(0);
    assert_eq!(warnings(run_line(context, &line).assert_code(0)), [""; 0]);
}

fn warnings_name_the_data_one_level_below(context: &Context) {
    unpack("node-states/base.tar.gz", context.dir());
    // The second name looks like that of a partition.
    let script = "mkdir -p a/lost+found b; mv d1 a/kafka; mv d2 b/kafka-0";
    shell(script, context.dir());
    for (volume, data) in [("a", "a/kafka"), ("b", "b/kafka-0")] {
        let run = run_line(context, &format!("{KAFKA} --log-dir @/{volume}"));
        let place = format!("one level below, in {}.", context.path(data));
        run.assert_code(3).assert_stderr_contains(&place);
        assert!(!run.stderr.contains("move "), "{run}");
    }
}

fn each_warning_must_be_ignored_by_its_code(context: &Context) {
    let run = |flags| {
        let line = format!("--node-id 1 --log-dir @/$DATA --strict {flags}");
        run_line(context, &line)
    };
    run("--ignore formatted-for")
        .assert_code(3)
        .assert_stderr_contains("--ignore unexpanded-variable or");
    run("--ignore formated-for").assert_code(2);
    run("--ignore already-formatted").assert_code(2);
    run("--ignore formatted-for,unexpanded-variable").assert_code(0);
}

/// INV-2: a directory that the first attempt has published must not count as used by a node.
fn finishes_an_interrupted_format_without_a_warning(context: &Context) {
    let line = format!("{KAFKA} --log-dir @/d1,@/d2 -s --controller-listener c1:9093");
    assert_no_warning(context, &line);
    let script = "mv d1/meta.properties d1/meta.properties.tmp";
    shell(script, context.dir());
    assert_no_warning(context, &line);
}

fn warnings_are_predicted_by_check(context: &Context) {
    for (flags, exit_code) in [
        ("--log-dir /d", 0),
        ("--log-dir /d --strict", 3),
        ("--log-dir /d --strict --ignore formatted-for", 0),
        ("--log-dir /d --strict --kafka-version 4.3.1", 0),
        ("--log-dir '/$(DATA)' --strict --kafka-version 4.3.1", 3),
        ("--log-dir '/$(DATA)'", 3),
        ("--log-dir '/$(DATA)' --ignore unexpanded-variable", 0),
        (
            "--log-dir /d --strict --kafka-version 4.3.1 \
             -I 1@c1:9093:MvDxzVmcRsaTz33bUuRU6A,2@c2:9093:hV1n8sJ2R0eK4pL6tC9zXg",
            3,
        ),
        (
            "--log-dir /d --strict --kafka-version 4.3.1 \
             -s --controller-listener c1:9093 --replaced-nodes 1",
            3,
        ),
    ] {
        context.write("nodes", format!("--node-id 1 {flags}\n"));
        let run = run_line(context, "check --json @/nodes");
        run.assert_code(exit_code);
        let is_strict = flags.contains("--strict");
        let refusal = if is_strict {
            "strict-refusal"
        } else {
            "unsafe-format"
        };
        assert_eq!(run.stdout.contains(refusal), exit_code == 3, "{run}");
    }
}
