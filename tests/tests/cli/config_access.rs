//! Tests that commands that read configurations give the same output in every form, and that the
//! sandbox exposes only the files that are named.

use std::os::unix::fs::symlink;

use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::forms::{Form, Invocation, Run};
use krabka_format_tests::golden;
use krabka_format_tests::suite::{Context, Suite};

use crate::usability::NODE;

/// Kafka refuses it as a number, so `check` would quote it.
const OUTSIDE: &str = "KAFKA_NUM_PARTITIONS=outside\n";

pub(crate) fn cases(suite: Suite) -> Suite {
    let (sandboxed, why) = ([Form::Sandboxed], "only the sandbox withholds files");
    suite
        .case("configurations_get_the_answer_of_the_native_form", same)
        .case_in(
            &sandboxed,
            why,
            "sandbox_reads_only_what_is_named",
            only_named,
        )
        .case_in(&sandboxed, why, "sandbox_withholds_variables", variables)
        .case_in(
            &sandboxed,
            why,
            "sandbox_blames_no_node_for_a_withheld_file",
            key_store,
        )
}

fn run(context: &Context, line: &str) -> Run {
    let words: Vec<&str> = line.split_whitespace().collect();
    let invocation = context.invocation(&words).stdin(NODE);
    invocation.preopened(context.dir(), ".").run()
}

/// Writes a cluster of two nodes into `r/c`. It needs `kafka.env`.
fn write_compose(context: &Context) {
    context.create("r/c");
    for name in ["compose.yaml", "kafka.env"] {
        context.write(
            &format!("r/c/{name}"),
            golden::bytes(&format!("compose/{name}")),
        );
    }
}

fn format(context: &Context) {
    let flags = format!("--kafka-layout -r 4.3 -t {CLUSTER} --node-id 1 --log-dir d1,d2");
    run(context, &flags).assert_code(0);
}

fn same(context: &Context) {
    write_compose(context);
    format(context);
    context.write("s", NODE);
    context.create("r/k/a/b");
    context.write("r/k/a/b/all.yaml", golden::bytes("manifests/kafka.yaml"));
    context.write("r/bad.properties", NODE.replace("node.id=1", "node.id=x"));
    context.write("r/left-out.properties", "process.roles=x");
    context.write("r/.gitignore", "left-out.*");
    context.write("r/c/.env", "SECOND=2\n");
    symlink("../s.txt", context.path("r/k/link.properties")).unwrap();
    context.write("r/s.txt", NODE);
    for line in [
        "check r",
        "check --json .",
        "check --github --exclude bad.* r/",
        "check --strict r/k/a/b/all.yaml s - absent",
        "doctor -c s",
        "doctor -c s --json --override log.dirs=d2,d3",
        "doctor -c absent",
        "info -c -",
    ] {
        let native = Invocation::new(Form::Native, context.dir()).stdin(NODE);
        let native = native.arguments(line.split(' ')).run();
        let own = run(context, line);
        assert_eq!(own.code, native.code, "{line}");
        // WASI alone shows neither permissions nor locks, and `doctor` says so behind its findings.
        if line.starts_with("doctor") && !matches!(context.form(), Form::Native | Form::Sandboxed) {
            assert_eq!(findings(&own), findings(&native), "{line}");
            own.assert_stderr(&native.stderr);
            continue;
        }
        own.assert_stdout(&native.stdout)
            .assert_stderr(&native.stderr);
    }
}

/// Returns the verdict and the findings of `doctor`.
fn findings(run: &Run) -> String {
    match serde_json::from_str::<serde_json::Value>(&run.stdout) {
        Ok(answer) => format!("{} {}", answer["verdict"], answer["findings"]),
        Err(_) => run.stdout.split("Assumed: ").next().unwrap().into(),
    }
}

fn only_named(context: &Context) {
    write_compose(context);
    let compose = String::from_utf8(golden::bytes("compose/compose.yaml")).unwrap();
    context.write("outside.env", OUTSIDE);
    context.create("r/.git");
    context.write("r/.git/config", OUTSIDE);
    symlink("../../outside.env", context.path("r/c/relative")).unwrap();
    symlink(context.path("outside.env"), context.path("r/c/absolute")).unwrap();
    symlink("../..", context.path("r/c/above")).unwrap();
    symlink("../.git", context.path("r/c/git")).unwrap();
    let paths = [
        "../../outside.env",
        "relative",
        "absolute",
        "above/outside.env",
        "git/config",
    ];
    for path in paths.into_iter().chain([&*context.path("outside.env")]) {
        context.write("r/c/compose.yaml", compose.replace("kafka.env", path));
        let checked = run(context, "check --strict r");
        checked
            .assert_code(4)
            .assert_stderr_contains("cannot be read");
        assert!(!checked.stderr.contains("Invalid value"), "{path}");
    }
    write_compose(context);
    // The sandbox cannot tell whether the links lead to nodes.
    run(context, "check --strict r")
        .assert_code(4)
        .assert_stderr_contains("this symlink");
    run(
        context,
        "check --strict --ignore inputs/link-not-followed r",
    )
    .assert_code(0);
    run(context, "check --strict r/c/compose.yaml")
        .assert_code(4)
        .assert_stderr_contains("r/c/kafka.env cannot be read");
    context.write("r/c/.env", "");
    run(context, "check r/c/compose.yaml")
        .assert_code(4)
        .assert_stderr_contains("With --sandbox, pass the file's directory");
}

fn variables(context: &Context) {
    write_compose(context);
    let check = context.invocation(&["check", "--strict", "r"]);
    let checked = check.variable("SECOND", "no-number").run();
    checked
        .assert_code(4)
        .assert_stderr_contains("SECOND is set in the environment");
    assert!(!checked.stderr.contains("no-number"));
    let check = context.invocation(&["check", "--strict", "r"]);
    check.variable("UNUSED", "no-number").run().assert_code(0);
}

fn key_store(context: &Context) {
    format(context);
    context.write("store", "");
    let keys = "listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT\n\
                inter.broker.listener.name=PLAINTEXT\n\
                ssl.keystore.location=store\nssl.keystore.password=a\n";
    context.write("s", [NODE, keys].concat());
    let answer = run(context, "doctor -c s");
    assert!(
        answer.stdout.contains("not accessible in the sandbox"),
        "{}",
        answer.stdout
    );
    assert_ne!(answer.code, 3, "{}", answer.stdout);
}
