//! Tests repeating a format on formatted directories, as at a restart: what must be accepted, and
//! that each refusal names the next step.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::{codes, run_line};
use krabka_format_tests::golden::{self, shell};
use krabka_format_tests::suite::{Context, Suite};

const FORMAT: &str = "--kafka-version v4.3.1 --strict -g --node-id 1";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            reruns_do_not_need_the_credentials_file,
            reruns_check_only_the_identity,
            reruns_for_krabka_refuse_invalid_releases_and_voters,
            reruns_for_krabka_accept_what_its_formatter_accepts,
            reruns_with_other_ids_name_the_next_step,
            a_node_that_never_joined_is_formatted_again,
            reruns_with_a_malformed_credential_get_an_example,
        ]
    )
}

fn reruns_do_not_need_the_credentials_file(context: &Context) {
    let run = |path| {
        let line = format!("{FORMAT} --add-scram-file @/users --log-dir @/{path}");
        run_line(context, &line)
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

fn reruns_check_only_the_identity(context: &Context) {
    run_line(context, &format!("{FORMAT} --log-dir @/d")).assert_code(0);
    let before = context.tree();
    for (invalid, exit) in [
        ("-S SCRAM-SHA-256=[name=alice,password=ab,cd]", 2),
        (
            "-S SCRAM-SHA-256=[name=alice,password=example,iterations=1]",
            2,
        ),
        ("--add-acl principal=User:alice", 2),
        ("-r 9.9", 5),
        ("-r latest", 5),
        ("-f group.version=9", 5),
        ("-f group.version", 2),
        ("-I 1@c1", 4),
        ("-I 1@c1 --controller-listener-name X", 4),
        ("-s --controller-listener c1", 2),
        ("-N --found-until yesterday", 2),
        ("--replaced-nodes 1;2", 2),
    ] {
        let run = |path| run_line(context, &format!("{FORMAT} {invalid} --log-dir @/{path}"));
        let rerun = run("d");
        assert_eq!(codes(rerun.assert_code(0)), ["refusal-waived"], "{rerun}");
        run("new").assert_code(exit);
        let line = format!("{FORMAT} {invalid} --log-dir @/d -t other");
        run_line(context, &line).assert_code(3);
    }
    run_line(context, &format!("{FORMAT} --log-dir @/d --unknown")).assert_code(2);
    // `--replaced-nodes` must be valid for a new disk, although the disk gets no bootstrap records.
    let line = format!("{FORMAT} --log-dir @/d,@/new --replaced-nodes 1;2");
    run_line(context, &line).assert_code(2);
    context.assert_unchanged(&before);
}

fn reruns_for_krabka_refuse_invalid_releases_and_voters(context: &Context) {
    let format = "--krabka-version 1.0 -g --node-id 1 --log-dir @/d";
    run_line(context, format).assert_code(0);
    for (flags, exit) in [
        ("-r 9.9", 5),
        ("-I 1@c1", 4),
        ("-I 2@fd00::1:9093:AQIDBAUGBwgJCgsMDQ4PEA", 4),
        ("-s --controller-listener c1", 2),
        ("-s --controller-listener c1:0", 2),
        ("--replaced-nodes 1;2 --strict", 0),
    ] {
        run_line(context, &format!("{format} {flags}")).assert_code(exit);
    }
}

/// krabka's formatter splits an address at its last colon, and takes any host and any listener name.
fn reruns_for_krabka_accept_what_its_formatter_accepts(context: &Context) {
    let format = "--krabka-version 1.2 -g --node-id 1";
    run_line(context, &format!("{format} -N --log-dir @/d")).assert_code(0);
    for flags in [
        "-s --controller-listener fd00::1:9093",
        "-s --controller-listener CONTROLLER://c1:9093",
        "-s --controller-listener [c1]:9093",
        "-s --controller-listener c1:+9093",
        "-s --controller-listener c1:9093 --controller-listener-name A,B",
        "-N --controller-listener c1",
        "-I 1@fd00::1:9093:AQIDBAUGBwgJCgsMDQ4PEA",
        "-I 1@[c1:9093:AQIDBAUGBwgJCgsMDQ4PEA",
    ] {
        let run = |path| run_line(context, &format!("{format} {flags} --log-dir @/{path}"));
        let rerun = run("d");
        assert!(
            codes(rerun.assert_code(0)).contains(&"refusal-waived"),
            "{rerun}"
        );
        assert_ne!(run("new").code, 0, "{flags}");
    }
}

fn reruns_with_other_ids_name_the_next_step(context: &Context) {
    golden::unpack("commands/format/files/used-node.tar.gz", context.dir());
    let node_id = &context.meta_properties("data")["node.id"];
    let format = "--kafka-version 4.3.1 -g --log-dir @/data";
    run_line(context, &format!("{format} --node-id {node_id} -t other"))
        .assert_code(3)
        .assert_stderr_contains("pass the stored id");
    run_line(context, &format!("{format} --node-id 77"))
        .assert_code(3)
        .assert_stderr_contains("Do not remove");
}

fn a_node_that_never_joined_is_formatted_again(context: &Context) {
    golden::unpack("commands/format/files/never-joined.tar.gz", context.dir());
    for (format, doctor, advice) in [
        (
            "--node-id 2 -t other",
            "--cluster-id other",
            "again with the cluster id other.",
        ),
        ("--node-id 7", "--node-id 7", "again with the node id 7."),
    ] {
        let line = format!("--kafka-version 4.3.1 -g {format} --log-dir @/data");
        run_line(context, &line)
            .assert_code(3)
            .assert_stderr_contains(advice);
        let diagnosis = run_line(context, &format!("doctor {doctor} @/data"));
        assert!(diagnosis.stdout.contains(advice), "{diagnosis}");
        // The node's data may be on a disk that is not mounted.
        let partial = run_line(context, &format!("{line},@/absent"));
        assert!(
            !partial.assert_code(3).stderr.contains("aside"),
            "{partial}"
        );
    }
}

fn reruns_with_a_malformed_credential_get_an_example(context: &Context) {
    for line in [
        "hunter2",
        "SCRAM-SHA-256=[name=alice,password=a,hunter2]",
        "SCRAM-SHA-256=[name=alice,password=a,hunter2=]",
    ] {
        context.write("users", line);
        let run = run_line(
            context,
            &format!("{FORMAT} --log-dir @/d --add-scram-file @/users"),
        );
        run.assert_code(2)
            .assert_stderr_contains("[name=USER,password=\"PASSWORD\"]");
        assert!(!run.stderr.contains("hunter2"), "{run}");
    }
}
