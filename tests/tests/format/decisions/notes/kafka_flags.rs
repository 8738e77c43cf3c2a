//! Tests the response to commands and flags of Kafka's own tools: `format` is accepted, and each
//! flag gets a suggested replacement.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use crate::decisions::support::{CLUSTER, assert_line_refused, node_arguments};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            accepts_a_command_line_with_or_without_the_verb_format,
            suggests_a_replacement_for_each_flag_of_kafkas_tools,
        ]
    )
}

fn accepts_a_command_line_with_or_without_the_verb_format(context: &Context) {
    let flags = ["-t", CLUSTER, "--dry-run"];
    let without = context.run(&node_arguments(context, &["d"], &flags));
    without.assert_code(0);
    let verb = vec!["format".to_owned()];
    let with = context.run(&[verb, node_arguments(context, &["d"], &flags)].concat());
    with.assert_code(0).assert_stdout(&without.stdout);
    context.run(&["format", "--help"]).assert_code(0);
    assert_line_refused(context, &["format", "dump", "d"], 2);
    assert_line_refused(context, &["format", "format"], 2);
}

fn suggests_a_replacement_for_each_flag_of_kafkas_tools(context: &Context) {
    let node = "--node-id=1";
    let directory = format!("--log-dir={}", context.path("d"));
    for (arguments, typed, advice) in [
        (
            &["format", node, &directory, "--config", "server.properties"][..],
            "'--config'",
            "--log-dir for log.dirs",
        ),
        (
            &["format", "-t", CLUSTER, "-c", "server.properties"],
            "'-c'",
            "--log-dir for log.dirs",
        ),
        (&["-c=server.properties"], "'-c'", "--log-dir for log.dirs"),
        (
            &[node, &directory, "--config=server.properties"],
            "'--config'",
            "--node-id for node.id",
        ),
        (
            &["--json", "format", node, &directory],
            "'format'",
            "write 'format' before the flags",
        ),
        (&["dump", "--files", "a.log"], "'--files'", "dump FILE FILE"),
        (
            &["dump", "--cluster-metadata-decoder", "a.log"],
            "'--cluster-metadata-decoder'",
            "leave it out",
        ),
        (
            &["dump", "--print-data-log", "a.log"],
            "'--print-data-log'",
            "leave it out",
        ),
        (
            &["dump", "--offsets-decoder", "a.log"],
            "'--offsets-decoder'",
            "--deep-iteration",
        ),
        (
            &["dump", "--index-sanity-check", "a.log"],
            "'--index-sanity-check'",
            "--verify",
        ),
        (
            &[node, &directory, "--controller.quorum.voters=1@h:9093"],
            "'--controller.quorum.voters'",
            "--initial-controllers",
        ),
        (
            &[node, "--cluster-id", "--ignore-formatted"],
            "'--ignore-formatted'",
            "is a shell variable empty?",
        ),
        (
            &[node, &directory, "--", "--cluster-id=x"],
            "'--cluster-id=x'",
            "leave out '--'",
        ),
        (
            &["format", node, &directory, "--", "--cluster-id=x"],
            "'--cluster-id=x'",
            "leave out '--'",
        ),
    ] {
        let run = assert_line_refused(context, arguments, 2);
        run.assert_stderr_contains(typed);
        let tips: Vec<&str> = run
            .stderr
            .lines()
            .filter(|line| line.contains("tip: "))
            .collect();
        assert!(
            matches!(tips[..], [tip] if tip.contains(advice)),
            "{advice}\n{run}"
        );
    }
    // If a command line has a credential, the message about a wrong value does not show this value.
    // The path of a file with credentials is not a secret, so the message shows the value.
    let line = [node, &directory, "--add-scram-file=/run/scram", "-tfoo"];
    assert_line_refused(context, &line, 2).assert_stderr_contains("'foo'");
    // A command line with a credential gets the advice too. The message does
    // not show the credential.
    let line = [
        node,
        &directory,
        "-c",
        "x",
        "-S",
        "SCRAM-SHA-256=[name=a,password=p]",
    ];
    assert_line_refused(context, &line, 2).assert_stderr_contains("this command has no --config");
}
