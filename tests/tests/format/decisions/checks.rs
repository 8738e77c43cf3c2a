//! Tests the order in which a format reports errors, and that it changes nothing before its last
//! check.

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    CLUSTER, DIRECTORY, OTHER_CLUSTER, OTHER_DIRECTORY, assert_refused, error_lines, properties,
    run, write_file, write_marker,
};

/// A fault, with its exit code and its message.
struct Fault {
    name: &'static str,
    code: i32,
    text: &'static str,
    inject: fn(&Context, &mut CommandLine),
}

/// A command line to which faults are added.
struct CommandLine {
    node_id: &'static str,
    voters: String,
    /// The names of the log directories besides the metadata log directory.
    data: Vec<&'static str>,
    extra: Vec<&'static str>,
}

/// Every fault, in the order in which it must be reported. The checks that
/// compare directories visit them in the order of their paths.
const FAULTS: [Fault; 16] = [
    fault("command_line", 2, "--no-such-flag", |_, command| {
        command.extra.push("--no-such-flag");
    }),
    fault(
        "node_id",
        2,
        "You must specify a valid non-negative node ID.",
        |_, command| {
            command.node_id = "-1";
        },
    ),
    fault(
        "release",
        5,
        "Unknown metadata.version '9.9'. Supported metadata.version are: 3.3-IV3, 3.4-IV0, ",
        |_, command| command.extra.push("--release-version=9.9"),
    ),
    fault(
        "feature_name",
        5,
        "Unsupported feature: foo. Supported features are: eligible.leader.replicas.version, \
         group.version, krabka.version, kraft.version, share.version, streams.version, \
         transaction.version",
        |_, command| command.extra.push("--feature=foo=1"),
    ),
    fault(
        "feature_level",
        5,
        "No feature:group.version with feature level 9",
        |_, command| {
            command.extra.push("--feature=group.version=9");
        },
    ),
    fault(
        "kraft_version",
        5,
        "--standalone, --initial-controllers, and --no-initial-controllers",
        |_, command| command.extra.push("--feature=kraft.version=0"),
    ),
    fault(
        "dependency",
        5,
        "eligible.leader.replicas.version could not be set to 1 because it depends on \
         metadata.version level 23",
        |_, command| {
            let levels = [
                "--feature=metadata.version=22",
                "--feature=eligible.leader.replicas.version=1",
            ];
            command.extra.extend(levels);
        },
    ),
    fault(
        "voter_set",
        4,
        "No @ found in dynamic voter string.",
        |_, command| {
            "nonsense".clone_into(&mut command.voters);
        },
    ),
    fault("nesting", 3, " is inside log directory ", |_, command| {
        command.data.extend(["nested", "nested/inner"]);
    }),
    fault("foreign_directory", 3, "holiday.jpg", |context, command| {
        write_file(context, "foreign", "holiday.jpg", "precious");
        command.data.push("foreign");
    }),
    fault(
        "unreadable_metadata_log_directory",
        3,
        "Encountered I/O error in metadata log directory ",
        |context, _| write_marker(context, "m", ""),
    ),
    fault(
        "cluster_id",
        3,
        "Invalid cluster.id in: ",
        |context, command| {
            let text = properties(OTHER_CLUSTER, 1, "AAAAAAAAAAAAAAAAAAAAZA");
            write_marker(context, "f1", text);
            command.data.push("f1");
        },
    ),
    fault(
        "stored_node_id",
        3,
        "Stored node id 2 doesn't match",
        |context, command| {
            let text = properties(CLUSTER, 2, "AAAAAAAAAAAAAAAAAAAAZQ");
            write_marker(context, "f2", text);
            command.data.push("f2");
        },
    ),
    fault(
        "reserved_directory_id",
        3,
        "Invalid reserved directory ID ",
        |context, command| {
            let text = properties(CLUSTER, 1, "AAAAAAAAAAAAAAAAAAAAAQ");
            write_marker(context, "f3", text);
            command.data.push("f3");
        },
    ),
    fault(
        "duplicate_directory_id",
        3,
        "Duplicate directory ID Optional[",
        |context, command| {
            for name in ["f4", "f5"] {
                write_marker(context, name, properties(CLUSTER, 1, OTHER_DIRECTORY));
                command.data.push(name);
            }
        },
    ),
    fault(
        "already_formatted",
        3,
        " is already formatted. ",
        |context, command| {
            let text = properties(CLUSTER, 1, "AAAAAAAAAAAAAAAAAAAAZg");
            write_marker(context, "f6", text);
            command.data.push("f6");
        },
    ),
];

const fn fault(
    name: &'static str,
    code: i32,
    text: &'static str,
    inject: fn(&Context, &mut CommandLine),
) -> Fault {
    Fault {
        name,
        code,
        text,
        inject,
    }
}

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for pair in FAULTS.windows(2) {
        let [first, second] = pair else { continue };
        let name = format!("{}_is_checked_before_{}", first.name, second.name);
        suite = suite.case(&name, |context| {
            assert_reported_first(context, first, second);
            assert_valid_without_faults(context.form());
        });
    }
    for (index, first) in FAULTS.iter().enumerate() {
        let Some(later) = FAULTS.get(index + 2..).filter(|later| !later.is_empty()) else {
            continue;
        };
        let name = format!("{}_is_checked_before_all_later_faults", first.name);
        suite = suite.case_in(
            &[Form::Native, Form::Sandboxed],
            "in a foreign runtime, the pairs of neighbouring faults suffice",
            &name,
            move |context| {
                for second in later {
                    assert_reported_first(&Context::new(context.form()), first, second);
                }
            },
        );
    }
    feature_cases(suite)
}

/// Asserts that the first of two faults is reported, and that nothing is changed.
#[track_caller]
fn assert_reported_first(context: &Context, first: &Fault, second: &Fault) {
    let mut command = CommandLine::new();
    (second.inject)(context, &mut command);
    (first.inject)(context, &mut command);
    let line = command.line(context);
    for extra in [&[][..], &["--dry-run".to_owned()]] {
        let before = context.tree();
        let run = context.run(&[&line[..], extra].concat());
        run.assert_code(first.code)
            .assert_stderr_contains(first.text);
        assert!(
            !run.stderr.contains(second.text),
            "not {}\n{run}",
            second.name
        );
        context.assert_unchanged(&before);
    }
}

/// Checks that the shared command line is valid. Otherwise a case could fail
/// because of the shared part.
fn assert_valid_without_faults(form: Form) {
    let context = Context::new(form);
    let line = CommandLine::new().line(&context);
    context
        .run(&[&line[..], &["--dry-run".to_owned()]].concat())
        .assert_code(0);
}

impl CommandLine {
    fn new() -> Self {
        Self {
            node_id: "1",
            voters: format!("1@h1:9093:{DIRECTORY}"),
            data: vec!["absent/d"],
            extra: Vec::new(),
        }
    }

    fn line(&self, context: &Context) -> Vec<String> {
        let data: Vec<String> = self.data.iter().map(|name| context.path(name)).collect();
        let mut line = vec![
            format!("--node-id={}", self.node_id),
            format!("--cluster-id={CLUSTER}"),
            format!("--metadata-log-dir={}", context.path("m")),
            format!("--log-dir={}", data.join(",")),
            format!("--initial-controllers={}", self.voters),
        ];
        line.extend(self.extra.iter().map(|&argument| argument.to_owned()));
        line
    }
}

fn feature_cases(suite: Suite) -> Suite {
    suite
        .case("reports_an_unmet_dependency_in_kafkas_words", |context| {
            let levels = ["-r", "3.9", "-f", "eligible.leader.replicas.version=1"];
            let run = assert_refused(context, &["d"], &levels, 5);
            let expected = "eligible.leader.replicas.version could not be set to 1 because it \
                            depends on metadata.version level 23";
            assert_eq!(error_lines(&run), [expected]);
        })
        .case("a_release_selects_its_highest_unstable_metadata_version", |context| {
            for (release, version) in [("4.4", "4.4-IV2"), ("4.5", "4.5-IV0"), ("4.3", "4.3-IV0")] {
                let extra = ["--unstable-feature-versions-enable", "--release-version", release];
                let run = run(context, &[release], &extra);
                run.assert_code(0);
                run.assert_stdout_contains(&format!("with metadata.version {version}.\n"));
            }
        })
        .case("an_unstable_release_is_unknown_without_the_flag", |context| {
            for release in ["4.4", "4.4-IV0", "4.5", "4.5-IV0"] {
                let run = assert_refused(context, &["d"], &["-r", release], 5);
                let text = format!("Unknown metadata.version '{release}'. ");
                run.assert_stderr_contains(&text);
            }
        })
        .case("limits_share_version_to_1_and_to_2_with_unstable_versions", |context| {
            let unstable = "--unstable-feature-versions-enable";
            let level = |level| format!("--feature=share.version={level}");
            for (name, extra, level) in [("a", &[][..], level(1)), ("b", &[unstable], level(2))] {
                run(context, &[name], &[extra, &[&level]].concat()).assert_code(0);
            }
            for (extra, number) in [(&[][..], 2), (&[unstable], 3)] {
                let run = assert_refused(context, &["d"], &[extra, &[&level(number)]].concat(), 5);
                let text = format!("No feature:share.version with feature level {number}");
                assert_eq!(error_lines(&run), [text]);
            }
        })
        .case("refuses_a_release_together_with_a_metadata_version", |context| {
            let flags = ["-r", "4.3", "-f", "metadata.version=30"];
            let run = assert_refused(context, &["d"], &flags, 5);
            let expected =
                "Use --release-version instead of --feature metadata.version=X to avoid ambiguity.";
            assert_eq!(error_lines(&run), [expected]);
        })
}
