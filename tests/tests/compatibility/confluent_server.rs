//! Tests the commands on synthetic disks of Confluent Server, which have the feature
//! `confluent.metadata.version` in place of `metadata.version`.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::run_line;
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};

/// The directories of `confluent-server.tar.gz`. All but the first have records of type 10001: in
/// the log, or also in `bootstrap.checkpoint`. The last one has no `bootstrap.checkpoint`.
const DISKS: [&str; 4] = ["new", "used", "own-bootstrap-record", "log-only"];

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            confluent_server_is_unknown_and_not_damaged,
            confluent_server_passes_a_rerun_of_the_format,
            another_feature_does_not_replace_the_metadata_version
        ]
    )
    .case_in(
        &[Form::Native],
        "only the native binary restores",
        "confluent_server_is_not_restored",
        confluent_server_is_not_restored,
    )
}

fn confluent_server_is_unknown_and_not_damaged(context: &Context) {
    unpack("confluent-server.tar.gz", context.dir());
    for disk in DISKS {
        for command in [
            "doctor",
            "doctor --kafka-version 8.3.0-ce",
            "quorum",
            "info",
            "dump --verify",
            "dump --state",
        ] {
            let words: Vec<&str> = command.split(' ').chain([disk]).collect();
            let run = context
                .invocation(&words)
                .preopened(context.dir(), ".")
                .run();
            let printed = format!("{}{}", run.stdout, run.stderr);
            let expected_code = match words[0] {
                "doctor" | "quorum" => 4,
                // The manual gives this code to a file that is partly read.
                "dump" if disk != "new" => 3,
                _ => 0,
            };
            run.assert_code(expected_code);
            for text in ["damaged", "corrupt", "replace", "repair", "restore"] {
                assert!(!printed.contains(text), "{text}\n{run}");
            }
            if matches!(words[0], "doctor" | "quorum") {
                run.assert_stdout_contains("Confluent Server");
            }
        }
        run_line(
            context,
            &format!("doctor --ignore unknown-product --log-dir @/{disk}"),
        )
        .assert_code(0);
    }
}

fn confluent_server_passes_a_rerun_of_the_format(context: &Context) {
    unpack("confluent-server.tar.gz", context.dir());
    let before = context.tree();
    for disk in DISKS {
        let format = format!("--strict -g --kafka-version 8.3.0-ce -r 4.3 --log-dir @/{disk}");
        let run = run_line(context, &format!("{format} --node-id 1"));
        assert!(
            !run.assert_code(0).stderr.contains("metadata.version=0"),
            "{run}"
        );
        if disk == "new" {
            run.assert_stderr_contains("[unknown-product]");
        }
        run_line(context, &format!("{format} --node-id 2")).assert_code(3);
    }
    context.assert_unchanged(&before);
}

/// Kafka ignores the checksums of `bootstrap.checkpoint`, but requires `metadata.version`.
fn another_feature_does_not_replace_the_metadata_version(context: &Context) {
    unpack("confluent-server.tar.gz", context.dir());
    shell(
        "LC_ALL=C sed -i s/confluent/something/ new/bootstrap.checkpoint",
        context.dir(),
    );
    run_line(context, "doctor --log-dir @/new").assert_code(3);
}

fn confluent_server_is_not_restored(context: &Context) {
    unpack("confluent-server.tar.gz", context.dir());
    for disk in ["used", "log-only"] {
        run_line(context, &format!("restore collect @/kit @/{disk}"))
            .assert_code(3)
            .assert_stderr_contains("Confluent Server");
    }
}
