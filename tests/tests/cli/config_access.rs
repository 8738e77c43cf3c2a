//! Tests that commands that read configurations give the same output in every form, and that the
//! sandbox exposes only the files that are named.

use std::os::unix::fs::symlink;

use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::forms::{Form, Invocation, Run};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, cases_in, golden};

use crate::usability::CONFIG;

/// The content of files outside the sandbox. The value is invalid, so `check` would quote it.
const WITHHELD_ENV: &str = "KAFKA_NUM_PARTITIONS=outside\n";

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(suite, [output_matches_the_native_form]);
    cases_in!(
        suite,
        &[Form::Sandboxed],
        "only the sandbox withholds files",
        [
            sandbox_reads_only_named_paths,
            sandbox_withholds_variables,
            sandbox_blames_no_node_for_a_withheld_file
        ]
    )
}

fn run(context: &Context, line: &str) -> Run {
    let words: Vec<&str> = line.split_whitespace().collect();
    let invocation = context.invocation(&words).stdin(CONFIG);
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
    let flags = format!("--kafka-version=4.4.0 -r 4.3 -t {CLUSTER} --node-id 1 --log-dir d1,d2");
    run(context, &flags).assert_code(0);
}

fn output_matches_the_native_form(context: &Context) {
    write_compose(context);
    format(context);
    context.write("s", CONFIG);
    context.create("r/k/a/b");
    context.write("r/k/a/b/all.yaml", golden::bytes("manifests/kafka.yaml"));
    context.write("r/bad.properties", CONFIG.replace("node.id=1", "node.id=x"));
    context.write("r/left-out.properties", "process.roles=x");
    context.write("r/.gitignore", "left-out.*");
    context.write("r/c/.env", "SECOND=2\n");
    symlink("../s.txt", context.path("r/k/link.properties")).unwrap();
    context.write("r/s.txt", CONFIG);
    for line in [
        "check r",
        "check --json .",
        "check --github --exclude bad.* r/",
        "check --strict r/k/a/b/all.yaml s - absent",
        "doctor -c s",
        "doctor -c s --json --override log.dirs=d2,d3",
        "doctor -c absent",
        "info -c -",
        "dump -cs",
        "dump --verify --json -c -",
        "dump -c absent",
        "quorum --json -c absent",
        "check -cs r/bad.properties",
    ] {
        let native = Invocation::new(Form::Native, context.dir()).stdin(CONFIG);
        let native = native.arguments(line.split(' ')).run();
        let actual = run(context, line);
        assert_eq!(actual.code, native.code, "{line}");
        // WASI alone shows neither permissions nor locks, and `doctor` says so after its findings.
        if line.starts_with("doctor") && !matches!(context.form(), Form::Native | Form::Sandboxed) {
            assert_eq!(findings(&actual), findings(&native), "{line}");
            actual.assert_stderr(&native.stderr);
            continue;
        }
        actual
            .assert_stdout(&native.stdout)
            .assert_stderr(&native.stderr);
    }
}

/// Returns the verdict and the findings of `doctor`.
fn findings(run: &Run) -> String {
    match serde_json::from_str::<serde_json::Value>(&run.stdout) {
        Ok(output) => format!("{} {}", output["verdict"], output["findings"]),
        Err(_) => run.stdout.split("Assumed: ").next().unwrap().into(),
    }
}

fn sandbox_reads_only_named_paths(context: &Context) {
    write_compose(context);
    let compose = String::from_utf8(golden::bytes("compose/compose.yaml")).unwrap();
    context.write("outside.env", WITHHELD_ENV);
    context.create("r/.git");
    context.write("r/.git/config", WITHHELD_ENV);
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
        let output = run(context, "check --strict r");
        output
            .assert_code(4)
            .assert_stderr_contains("cannot be read");
        assert!(!output.stderr.contains("Invalid value"), "{path}");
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

fn sandbox_withholds_variables(context: &Context) {
    write_compose(context);
    let check = context.invocation(&["check", "--strict", "r"]);
    let output = check.variable("SECOND", "no-number").run();
    output
        .assert_code(4)
        .assert_stderr_contains("SECOND is set in the environment");
    assert!(!output.stderr.contains("no-number"));
    let check = context.invocation(&["check", "--strict", "r"]);
    check.variable("UNUSED", "no-number").run().assert_code(0);
}

fn sandbox_blames_no_node_for_a_withheld_file(context: &Context) {
    format(context);
    context.write("store", "");
    let keys = "listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT\n\
                inter.broker.listener.name=PLAINTEXT\n\
                ssl.keystore.location=store\nssl.keystore.password=a\n";
    context.write("s", [CONFIG, keys].concat());
    let output = run(context, "doctor -c s");
    assert!(
        output.stdout.contains("not accessible in the sandbox"),
        "{}",
        output.stdout
    );
    output.assert_code(0);
}
