//! The findings of `check` and `doctor` in a terminal of 80 by 24.

use krabka_format_tests::command_line::{CLUSTER, answer_in, shown, shown_with};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{node_state, shell};
use krabka_format_tests::suite::{Context, Suite};

use crate::front_door::NODE;

pub(crate) fn cases(suite: Suite) -> Suite {
    let (native, why) = ([Form::Native], "only the native form knows its terminal");
    suite
        .case_in(&native, why, "terminal_shows_the_lines_of_a_fault", lines)
        .case_in(
            &native,
            why,
            "terminal_shows_no_secret_and_no_escape",
            hostile,
        )
        .case_in(&native, why, "terminal_ends_with_the_release", summaries)
        .case_in(&native, why, "terminal_shows_what_the_readme_shows", readme)
        .case_in(&native, why, "terminal_lets_faults_stand_out", colours)
        .case_in(
            &Form::FOREIGN,
            "our own forms know their terminal",
            "terminal_of_a_runtime_gets_what_a_pipe_gets",
            not_believed,
        )
        .case_in(
            &[Form::Native, Form::Sandboxed],
            "the guest does not believe a foreign runtime",
            "terminal_gets_a_layout_of_its_own",
            believed,
        )
}

/// Returns the part of a source line that the next line marks.
fn marked<'a>(text: &'a str, source: &str, mark: char) -> &'a str {
    let mut lines = text.lines().skip_while(|line| !line.ends_with(source));
    let (Some(line), Some(marks)) = (lines.next(), lines.next()) else {
        panic!("{source} is not in\n{text}");
    };
    &line[marks.find(mark).unwrap()..=marks.rfind(mark).unwrap()]
}

fn lines(context: &Context) {
    context.write("a", NODE);
    context.write("b", format!("# b\n{NODE}log.retention.hour=3\n"));
    let text = shown(context, "check a b", 3);
    assert!(text.contains("error[node-id-repeated]: "), "{text}");
    assert_eq!(marked(&text, "3 | node.id=1", '^'), "1");
    assert_eq!(marked(&text, "2 | node.id=1", '-'), "1");
    assert!(
        text.contains("help: Give each node a different id."),
        "{text}"
    );
    assert_eq!(
        marked(&text, "| log.retention.hour=***", '^'),
        "log.retention.hour"
    );
    assert!(
        text.contains("help: Did you mean log.retention.hours?"),
        "{text}"
    );

    context.write("c", format!("{NODE}num.io.threads = x\n"));
    let text = shown(context, "doctor -c c", 3);
    assert_eq!(marked(&text, "| num.io.threads = x", '^'), "x");

    context.write("d", NODE.replace("localhost:9093", "localhost:9094"));
    let text = shown(context, "doctor -c d", 3);
    assert!(text.contains("| listeners=PLAINTEXT"), "{text}");
    assert!(text.contains("| controller.quorum.voters="), "{text}");
}

fn hostile(context: &Context) {
    let line = "listener.name.plaintext.plain.sasl.jaas.config=a required password=\"S3CRET\"";
    let file =
        format!("{NODE}{line}\nssl.keystore.pasword=S3CRET\nnum.io.threads=\u{1b}[2J\u{9b}\n");
    context.write("a", file);
    let text = shown(context, "check a", 2);
    assert!(text.contains("| ssl.keystore.pasword="), "{text}");
    assert!(
        !text.contains("S3CRET") && !text.contains('\u{9b}'),
        "{text}"
    );
}

fn summaries(context: &Context) {
    let last = |line: &str, exit| {
        let text = shown(context, line, exit);
        text.rsplit("\n\n").next().unwrap().replace('\n', " ")
    };
    context.write("a", NODE);
    context.write("flags", "--log-dir d --node-id 1 -r 4.1");
    let service = "{image: 'apache/kafka:4.1.1', environment: {KAFKA_NODE_ID: x}}";
    context.write("compose", format!("services:\n  k: {service}\n"));
    for (line, exit, release) in [
        ("check a --kafka-version 3.9.1", 0, "Apache Kafka 3.9.1"),
        ("check a", 0, "Apache Kafka of any version"),
        ("check flags", 0, "krabka with metadata.version 4.1-IV1"),
        ("check compose", 2, "Apache Kafka 4.1.1"),
        ("doctor -c a --kafka-version 4.3.1", 1, "Apache Kafka 4.3.1"),
    ] {
        let summary = last(line, exit);
        assert!(summary.contains(release), "{line}: {summary}");
    }
    assert!(last("doctor -c a", 1).starts_with("fails: "));
}

fn readme(context: &Context) {
    const README: &str = include_str!("../../../README.md");
    let assert_shows = |command: &str| {
        let text = shown(context, command, 3);
        for line in answer_in(README, command) {
            assert!(line == "…" || text.contains(line), "{line}\n{text}");
        }
        text
    };
    context.write(
        "server.properties",
        NODE.replace("localhost:9093", "localhost:9094"),
    );
    assert_shows("check server.properties");

    context.write(
        "server.properties",
        NODE.replace("voters=1@", "bootstrap.servers="),
    );
    let mut commands = README
        .lines()
        .filter_map(|line| line.strip_prefix("    $ krabka-format "));
    let format = commands
        .find(|line| line.starts_with("kafka-storage "))
        .unwrap();
    let format = format.replace("\"$CLUSTER_ID\"", CLUSTER);
    shown_with(context, "1", &format, 0);

    shell("rm -r ./*", context.dir());
    node_state("partition-metadata-missing", context.dir());
    let text = assert_shows("doctor d1 d2");
    let repair = text
        .lines()
        .find_map(|line| line.strip_prefix("    krabka-format "));
    shown_with(context, "1", repair.unwrap(), 0);
    assert!(shown(context, "doctor d1 d2", 0).starts_with("starts"));
}

fn colours(context: &Context) {
    const BOLD: &str = "\u{1b}[1";
    context.write(
        "a",
        format!("{NODE}log.retention.hour=3\nnum.io.threads=x\n"),
    );
    let text = shown_with(context, "", "check a", 2);
    let line_of = |word: &str| text.lines().find(|line| line.contains(word)).unwrap();
    assert!(line_of("server-properties").starts_with(BOLD), "{text:?}");
    assert!(!line_of("unknown-key").contains(BOLD), "{text:?}");

    let text = shown_with(context, "", "--log-dir d --node-id 1 -r 4.4", 5);
    for line in text.lines() {
        assert_eq!(line.starts_with(BOLD), !line.contains("Note:"), "{text:?}");
    }
}

/// The output of one command, on a terminal and through pipes.
struct Layouts {
    on_terminal: String,
    piped: String,
}

/// Runs a command twice.
fn layouts(context: &Context, line: &str) -> Layouts {
    let run = |script: &str| {
        let invocation = context.invocation(&line.split(' ').collect::<Vec<_>>());
        let run = invocation.under(["sh", "-c", script, "sh"]).run();
        run.stdout.replace('\r', "")
    };
    Layouts {
        on_terminal: run(r#"script -qec "stty cols 100 rows 24; $*" /dev/null"#),
        piped: run(r#""$@" 2>&1"#),
    }
}

/// Lists commands that print something else on a terminal.
fn lines_with_two_layouts(context: &Context) -> [String; 3] {
    context.write("a", format!("{NODE}num.io.threads=x\n"));
    let file = context.path("a");
    [
        format!("check {file}"),
        format!("doctor -c {file}"),
        "--help".into(),
    ]
}

/// A runtime that calls a pipe a terminal gives the guest the same answers as one on a terminal.
fn not_believed(context: &Context) {
    for line in lines_with_two_layouts(context) {
        let layouts = layouts(context, &line);
        assert!(!layouts.piped.is_empty(), "{line}");
        assert_eq!(layouts.on_terminal, layouts.piped, "{line}");
    }
}

fn believed(context: &Context) {
    for line in lines_with_two_layouts(context) {
        let layouts = layouts(context, &line);
        assert_ne!(layouts.on_terminal, layouts.piped, "{line}");
    }
}
