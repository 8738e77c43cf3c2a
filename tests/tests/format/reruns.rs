//! Tests repeating a format on formatted directories, as at a restart: what must be accepted, and
//! that each refusal names the next step.

use krabka_format_tests::command_line::{codes, run_typed};
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};

const FORMAT: &str = "--kafka-version v4.3.1 --strict -g --node-id 1";

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("reruns_do_without_the_credentials_file", credentials_file)
        .case("reruns_check_only_the_identity", only_the_identity)
        .case(
            "reruns_in_krabkas_layout_keep_the_specified_refusals",
            specified_refusals,
        )
        .case("reruns_with_other_ids_name_the_next_step", other_ids)
        .case("reruns_with_a_malformed_credential_get_an_example", example)
}

fn credentials_file(context: &Context) {
    let run = |path| {
        run_typed(
            context,
            &format!("{FORMAT} --add-scram-file @/users --log-dir @/{path}"),
        )
    };
    context.write("users", "SCRAM-SHA-256=[name=alice,password=example]");
    run("d").assert_code(0);
    for removal in [
        "chmod 600 users; : >users",
        "rm users",
        "mkdir -m 700 users",
    ] {
        shell(removal, context.dir());
        let before = context.tree();
        assert_eq!(codes(run("d").assert_code(0)), ["refusal-waived"]);
        run("new").assert_code(2);
        context.assert_unchanged(&before);
    }
}

fn only_the_identity(context: &Context) {
    run_typed(context, &format!("{FORMAT} --log-dir @/d")).assert_code(0);
    let before = context.tree();
    for invalid in [
        "-S SCRAM-SHA-256=[name=alice,password=ab,cd]",
        "-S SCRAM-SHA-256=[name=alice,password=example,iterations=1]",
        "--add-acl principal=User:alice",
        "-r 9.9",
        "-r latest",
        "-f group.version=9",
        "-f group.version",
        "-I 1@c1",
        "-s --controller-listener c1",
        "-N --found-until yesterday",
        "--replaced-nodes 1;2",
    ] {
        let run = |path| run_typed(context, &format!("{FORMAT} {invalid} --log-dir @/{path}"));
        let rerun = run("d");
        assert_eq!(codes(rerun.assert_code(0)), ["refusal-waived"], "{rerun}");
        let first = run("new");
        assert_ne!(first.code, 0, "{first}");
        run_typed(
            context,
            &format!("{FORMAT} {invalid} --log-dir @/d -t other"),
        )
        .assert_code(3);
    }
    run_typed(context, &format!("{FORMAT} --log-dir @/d --unknown")).assert_code(2);
    // A new disk needs the guard, although it gets no bootstrap records.
    run_typed(
        context,
        &format!("{FORMAT} --log-dir @/d,@/new --replaced-nodes 1;2"),
    )
    .assert_code(2);
    context.assert_unchanged(&before);
}

fn specified_refusals(context: &Context) {
    let format = "--krabka-version 1.0 -g --node-id 1 --log-dir @/d";
    run_typed(context, format).assert_code(0);
    for (flags, exit) in [
        ("-r 9.9", 5),
        ("-I 1@c1", 4),
        ("--replaced-nodes 1;2 --strict", 0),
    ] {
        run_typed(context, &format!("{format} {flags}")).assert_code(exit);
    }
}

fn other_ids(context: &Context) {
    run_typed(context, &format!("{FORMAT} --log-dir @/d")).assert_code(0);
    run_typed(context, &format!("{FORMAT} --log-dir @/d -t other"))
        .assert_code(3)
        .assert_stderr_contains("pass the stored id");
    run_typed(
        context,
        "--kafka-version 4.3.1 -g --node-id 2 --log-dir @/d",
    )
    .assert_code(3)
    .assert_stderr_contains("Do not remove");
}

fn example(context: &Context) {
    for line in [
        "hunter2",
        "SCRAM-SHA-256=[name=alice,password=a,hunter2]",
        "SCRAM-SHA-256=[name=alice,password=a,hunter2=]",
    ] {
        context.write("users", line);
        let run = run_typed(
            context,
            &format!("{FORMAT} --log-dir @/d --add-scram-file @/users"),
        );
        run.assert_code(2)
            .assert_stderr_contains("[name=USER,password=\"PASSWORD\"]");
        assert!(!run.stderr.contains("hunter2"), "{run}");
    }
}
