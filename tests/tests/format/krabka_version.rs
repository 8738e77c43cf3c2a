//! `--krabka-version` and `KRABKA_VERSION`. The levels and messages are those of the scenarios in
//! krabka's own formatter, before and after release 4.4 became stable there.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::{CLUSTER, codes, run_line};
use krabka_format_tests::forms::Run;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            krabka_version_sets_the_default_release,
            krabka_version_has_the_levels_of_that_krabka,
            krabka_version_is_named_after_a_refusal,
            krabka_version_comes_from_the_environment,
            only_a_krabka_version_lists_its_own_feature,
        ]
    )
}

fn format(context: &Context, name: &str, flags: &str) -> Run {
    let line = format!("--log-dir @/{name} --node-id 1 -t {CLUSTER} {flags}");
    run_line(context, &line)
}

/// Returns `metadata.version` and `share.version`.
fn written_levels(context: &Context, name: &str) -> Value {
    let run = run_line(context, &format!("info --json @/{name}"));
    let info: Value = serde_json::from_str(&run.assert_code(0).stdout).expect("JSON");
    let features = &info["metadata"]["features"];
    json!([features["metadata.version"], features["share.version"]])
}

fn krabka_version_sets_the_default_release(context: &Context) {
    for (name, flags, levels) in [
        ("a", "", [30, 1]),
        ("b", "--krabka-version 1.1.5", [30, 1]),
        ("c", "--krabka-version 1.2.0", [33, 2]),
        ("d", "--krabka-version v1.2 -r 4.4", [33, 2]),
        ("e", "--krabka-version 1.2.0 -r 4.3", [30, 1]),
        (
            "f",
            "--krabka-version 1.2.0 --unstable-feature-versions-enable",
            [34, 2],
        ),
    ] {
        format(context, name, flags).assert_code(0);
        assert_eq!(written_levels(context, name), json!(levels), "{flags}");
    }
}

fn krabka_version_has_the_levels_of_that_krabka(context: &Context) {
    for (flags, exit, text) in [
        (
            "1.2.0 -f metadata.version=34",
            5,
            "metadata.version 4.5-IV0 is not yet stable.",
        ),
        (
            "1.2.0 -f metadata.version=99",
            5,
            "Valid feature levels are from 7 to 34.",
        ),
        (
            "1.1.5 -f metadata.version=99",
            5,
            "Valid feature levels are from 7 to 31.",
        ),
        ("latest", 2, "such as 1.2.0"),
        ("1.2.0 --kafka-version 4.4.0", 2, "--kafka-version"),
    ] {
        format(context, "d", &format!("--krabka-version {flags}"))
            .assert_code(exit)
            .assert_stderr_contains(text);
    }
}

fn krabka_version_is_named_after_a_refusal(context: &Context) {
    for (flags, helps) in [
        ("-r 4.4", true),
        ("-r 4.4-IV2 --krabka-version 1.0.5", true),
        ("-f metadata.version=33", true),
        ("-f share.version=2", true),
        ("-r 4.5", false),
        ("-r 4.5 --krabka-version 1.2.0", false),
        ("-r 4.4 -f group.version=5", false),
    ] {
        let run = format(context, "d", flags);
        let is_noted = codes(run.assert_code(5)).last() == Some(&"stable-in-later-krabka");
        assert_eq!(is_noted, helps, "{flags}: {}", run.stderr);
    }
}

fn krabka_version_comes_from_the_environment(context: &Context) {
    let run_with_version = |value: &str, line: &str| {
        let words = line
            .split(' ')
            .map(|word| word.replace("@/", &context.path("")));
        let invocation = context.invocation(&words.collect::<Vec<_>>());
        invocation
            .variable("KRABKA_VERSION", value)
            .run()
            .assert_code(0);
    };
    for (name, value, prefix, levels) in [
        ("a", "1.2.0", "--quiet", [33, 2]),
        ("b", "v1.2.0", "--codes format", [33, 2]),
        ("c", "1.2.0", "--krabka-version=1.0.5", [30, 1]),
        ("d", "latest", "--quiet", [30, 1]),
        ("e", "1.2.0", "--kafka-version=4.4.0 -r 4.3", [30, 1]),
        ("f", "1.2.0", "--kafka-version=4.3.1", [30, 1]),
    ] {
        run_with_version(value, &format!("{prefix} --log-dir @/{name} --node-id 1"));
        assert_eq!(
            written_levels(context, name),
            json!(levels),
            "{value} {prefix}"
        );
    }
    run_with_version("1.2.0", "info --codes @/a");
    run_with_version("1.2.0", "--version");
    let misplaced = context.invocation(&["--json", "info", "d"]);
    let run = misplaced.variable("KRABKA_VERSION", "1.2.0").run();
    run.assert_code(2)
        .assert_stderr_contains("'--json' after 'info'");
}

/// The list without a version is that of the specification.
fn only_a_krabka_version_lists_its_own_feature(context: &Context) {
    let directory = context.path("d");
    for (flag, own) in [
        ("--quiet", ""),
        ("--kafka-version=4.3.1", ""),
        ("--krabka-version=1.2", "krabka.version, "),
    ] {
        let flags = [flag, "--log-dir", &directory, "--node-id=1", "-ffoo=1"];
        let invocation = context.invocation(&flags).variable("KRABKA_VERSION", "");
        let message = format!(
            "Unsupported feature: foo. Supported features are: eligible.leader.replicas.version, \
             group.version, {own}kraft.version, share.version, streams.version, \
             transaction.version\n"
        );
        invocation
            .run()
            .assert_code(5)
            .assert_stderr_contains(&message);
    }
}
