//! Compares the flags and usage errors of both formatters on the same command lines.

use krabka_format_kafka_tests::oracle::run_tool;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::{Form, Invocation};

use crate::both::{BothRuns, Fixture};
use crate::commands::{ID, node};
use crate::state::CLUSTER_ID;
use crate::support::Comparison;

/// One command line, and its result in each program.
struct Usage {
    /// The arguments after those that describe the node. Both programs get the same arguments here.
    flags: &'static [&'static str],
    /// Kafka's message, or `None` if Kafka formats the node.
    kafka: Option<&'static str>,
    /// krabka-format's exit code.
    code: i32,
}

const USAGES: [Usage; 16] = [
    // Short flags.
    Usage {
        flags: &["-g", "-r", "4.3", "-f", "group.version=1"],
        kafka: None,
        code: 0,
    },
    Usage {
        flags: &["-S", "SCRAM-SHA-256=[name=a,password=p]"],
        kafka: None,
        code: 0,
    },
    // Listed: Kafka uses the last value of a repeated flag.
    Usage {
        flags: &["-r", "4.2", "-r", "4.3"],
        kafka: None,
        code: 2,
    },
    Usage {
        flags: &["-t", ID, "-t", CLUSTER_ID],
        kafka: None,
        code: 2,
    },
    Usage {
        flags: &["-f", "group.version=1", "-f", "group.version=1"],
        kafka: None,
        code: 5,
    },
    // Listed: after a usage error, krabka-format exits with 2. Its message contains Kafka's
    // message, unless that message comes from Kafka's argument parser.
    Usage {
        flags: &["-s", "-N"],
        kafka: Some(
            "kafka-storage: error: argument --no-initial-controllers/-N: not allowed with argument --standalone/-s",
        ),
        code: 2,
    },
    Usage {
        flags: &["--unknown"],
        kafka: Some("kafka-storage: error: unrecognized arguments: '--unknown'"),
        code: 2,
    },
    Usage {
        flags: &["-r"],
        kafka: Some("kafka-storage: error: argument --release-version/-r: expected one argument"),
        code: 2,
    },
    Usage {
        flags: &["-f", "group.version"],
        kafka: Some("Can't parse feature=level string group.version: equals sign not found."),
        code: 2,
    },
    Usage {
        flags: &["-f", "group.version=x"],
        kafka: Some(
            "Can't parse feature=level string group.version=x: unable to parse x as a short.",
        ),
        code: 2,
    },
    Usage {
        flags: &["-f", "group.version=1=2"],
        kafka: Some(
            "Can't parse feature=level string group.version=1=2: unable to parse 1=2 as a short.",
        ),
        code: 2,
    },
    Usage {
        flags: &["-f", "group.version=32768"],
        kafka: Some(
            "Can't parse feature=level string group.version=32768: unable to parse 32768 as a short.",
        ),
        code: 2,
    },
    Usage {
        flags: &["-f", " group.version = +1 "],
        kafka: None,
        code: 0,
    },
    // Listed: krabka.version is krabka-format's own feature.
    Usage {
        flags: &["-f", "krabka.version=1"],
        kafka: Some(
            "Unsupported feature: krabka.version. Supported features are: \
             eligible.leader.replicas.version, group.version, kraft.version, share.version, \
             streams.version, transaction.version",
        ),
        code: 0,
    },
    // Listed: krabka-format takes `-4.3` as the value of `-r`. Kafka needs an equals sign before a
    // value that begins with a hyphen. Both programs accept an equals sign after a short flag.
    Usage {
        flags: &["-r", "-4.3"],
        kafka: Some("kafka-storage: error: argument --release-version/-r: expected one argument"),
        code: 5,
    },
    Usage {
        flags: &["-r=4.3", "-f", "metadata.version=30"],
        kafka: Some(
            "Use --release-version instead of --feature metadata.version=X to avoid ambiguity.",
        ),
        code: 5,
    },
];

/// Returns Kafka's message in one line. Kafka's argument parser wraps its
/// messages, and pads the lines with blanks.
fn usage_message(both: &BothRuns) -> String {
    let stderr = &both.kafka.stderr;
    match stderr.rfind("kafka-storage:") {
        Some(at) => {
            let words: Vec<&str> = stderr[at..].split_whitespace().collect();
            words.join(" ")
        }
        None => both.kafka.message().to_owned(),
    }
}

#[test]
fn command_lines_have_the_documented_results() {
    let mut comparison = Comparison::new();
    let fixture = Fixture::new();
    for release in Release::ALL {
        for Usage { flags, kafka, code } in &USAGES {
            let node = node(&fixture, flags);
            let both = fixture.both(release, &node, |_| ());
            let case = format!("{release}: {flags:?}\n{both}");
            let kafka_message = (both.kafka.exit != 0).then(|| usage_message(&both));
            comparison.equal(&case, &kafka.map(str::to_owned), &kafka_message);
            comparison.equal(&case, code, &both.ours.code);
            if let Some(text) = kafka
                && *code != 0
                && !text.starts_with("kafka-storage: ")
            {
                let has_message = both.ours.stderr.contains(text);
                comparison.check(&case, has_message, || format!("no {text:?}"));
            }
        }
    }
    comparison.end(60);
}

/// Each program has flags that the other lacks. Kafka requires two flags that krabka-format does
/// not need.
#[test]
fn command_lines_lack_flags_of_the_other_program() {
    let fixture = Fixture::new();
    for release in Release::ALL {
        let node = node(&fixture, &["--release-version=4.3"]);
        let error_without = |flag: &str| {
            let mut arguments = node.kafka_arguments(&fixture.config(&node));
            arguments.retain(|argument| !argument.starts_with(flag));
            let run = run_tool(release, "kafka.tools.StorageTool", &arguments);
            run.message().to_owned()
        };
        for (flag, message) in [
            (
                "--cluster-id=",
                "kafka-storage: error: argument --cluster-id/-t is required",
            ),
            (
                "--config=",
                "kafka-storage: error: argument --config/-c is required",
            ),
        ] {
            assert_eq!(error_without(flag), message, "{release}");
        }
        let mut without_id = node.clone();
        without_id.cluster_id = String::new();
        let mut arguments = without_id.arguments();
        arguments.retain(|argument| !argument.starts_with("--cluster-id="));
        fixture.prepare(|_| ());
        let run = Invocation::new(Form::Native, fixture.log_root())
            .arguments(arguments)
            .run();
        run.assert_code(0);

        for (flags, is_kafka_flag, code) in [
            (&["--directory-id=AQIDBAUGBwgJCgsMDQ4PEA"][..], false, 0),
            (&["--dry-run"], false, 0),
            (&["--sandbox"], false, 0),
            // The file has no credential.
            (&["--add-scram-file=/dev/null"], false, 2),
            (
                &[
                    "--add-acl=principal=User:a,host=*,operation=All,permission=Allow,resource=Topic:t",
                ],
                false,
                0,
            ),
            // Kafka's parser accepts a second `--config`, and uses the last one given.
            (&["--config=/dev/null"], true, 2),
        ] {
            let mut node = node.clone();
            node.flags.extend(flags.iter().map(|&flag| flag.to_owned()));
            let both = fixture.both(release, &node, |_| ());
            let known = !usage_message(&both).contains("unrecognized arguments");
            assert_eq!(known, is_kafka_flag, "{release}: {flags:?}\n{both}");
            assert_eq!(both.ours.code, code, "{release}: {flags:?}\n{both}");
        }
    }
}
