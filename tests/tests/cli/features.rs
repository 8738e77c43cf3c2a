//! Tests that `version-mapping` and `feature-dependencies` print the same lines as `kafka-storage`
//! of Kafka 4.4.0. The default of `version-mapping` is 4.3-IV0, as in Kafka 4.3.1.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            version_mapping_prints_kafkas_lines,
            version_mapping_escapes_a_release,
            feature_dependencies_prints_kafkas_lines
        ]
    )
}

fn version_mapping_prints_kafkas_lines(context: &Context) {
    let levels_4_3 = "metadata.version=30 (4.3-IV0)\nkraft.version=1\ntransaction.version=2\n\
                  group.version=1\neligible.leader.replicas.version=1\nshare.version=1\n\
                  streams.version=1\n";
    let levels_3_9 = "metadata.version=21 (3.9)\nkraft.version=1\ntransaction.version=0\n\
                  group.version=0\neligible.leader.replicas.version=0\nshare.version=0\n\
                  streams.version=0\n";
    let levels_4_4 = "metadata.version=33 (4.4)\nkraft.version=1\ntransaction.version=2\n\
                  group.version=1\neligible.leader.replicas.version=1\nshare.version=2\n\
                  streams.version=1\n";
    for (arguments, lines) in [
        (&["version-mapping"][..], levels_4_3),
        (&["version-mapping", "-r", "3.9"], levels_3_9),
        (&["version-mapping", "-r", "4.4"], levels_4_4),
        (
            &["version-mapping", "--kafka-version", "v4.3.1"],
            levels_4_3,
        ),
        (
            &["version-mapping", "--kafka-version", "4.4.0", "-r", "4.4"],
            levels_4_4,
        ),
    ] {
        context.run(arguments).assert_code(0).assert_stdout(lines);
    }
    let run = context.run(&["version-mapping", "--release-version", "9.9"]);
    run.assert_code(5).assert_stdout("");
    run.assert_stderr_contains(
        "Unknown metadata.version '9.9'. Supported metadata.version are: 3.3-IV3, 3.4-IV0,",
    );
}

/// Checks a release with control characters. Kafka and this program look up only its first two
/// numbers, so the release is accepted.
fn version_mapping_escapes_a_release(context: &Context) {
    let run = context.run(&["version-mapping", "-r", "4.3.\u{1b}[31mX\nINJECTED"]);
    run.assert_code(0).assert_stderr("");
    let first = run.stdout.lines().next();
    let expected = "metadata.version=30 (4.3.\\u{1b}[31mX\\nINJECTED)";
    assert_eq!(first, Some(expected), "{run}");
}

fn feature_dependencies_prints_kafkas_lines(context: &Context) {
    let features = [
        " metadata.version = 20 ",
        "eligible.leader.replicas.version=1",
    ];
    let run = context.run(&["feature-dependencies", "-f", features[0], "-f", features[1]]);
    run.assert_code(0).assert_stdout(
        "metadata.version=20 (3.8-IV0) has no dependencies.\n\
         eligible.leader.replicas.version=1 requires:\n    metadata.version=23 (4.0-IV1)\n",
    );
    for (feature, message) in [
        ("foo=1", "Unknown feature: foo"),
        ("metadata.version=99", "Unknown metadata.version 99"),
        (
            "transaction.version=9",
            "Feature level 9 is not supported for feature transaction.version",
        ),
        (
            "transaction.version=x",
            "Invalid version format: x for feature transaction.version",
        ),
        (
            "password = hunter2",
            "Invalid version format: (not shown, since it may be a secret) for feature password",
        ),
        (
            "group.version",
            "Invalid feature format: group.version. Expected format: 'feature=version' (e.g. \
             'group.version=1')",
        ),
    ] {
        let run = context.run(&["feature-dependencies", "--feature", feature]);
        run.assert_code(5).assert_stderr(&format!("{message}\n"));
    }
}
