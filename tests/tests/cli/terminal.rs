//! Tests the output on a terminal: the layout of findings, and word wrapping in all commands.

use std::collections::BTreeSet;

use krabka_format_tests::cases_in;
use krabka_format_tests::command_line::{
    CLUSTER, run_script, terminal_output, terminal_output_with,
};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{node_state, shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::used_disks::killed_cluster;

use crate::usability::CONFIG;

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases_in!(
        suite,
        &[Form::Native, Form::Sandboxed],
        "a foreign runtime gets the plain layout",
        [
            wraps_every_command,
            never_wraps_data,
            layout_differs_from_piped_output
        ]
    );
    let suite = cases_in!(
        suite,
        &[Form::Native],
        "only the native form knows its terminal",
        [
            wraps_native_commands_and_help,
            keeps_commands_pasteable,
            shows_the_source_lines_of_an_error,
            shows_no_secret_and_no_escape,
            summary_names_the_kafka_version,
            runs_the_commands_that_the_readme_names,
            prints_only_errors_in_bold
        ]
    );
    cases_in!(
        suite,
        &Form::THIRD_PARTY,
        "the native binary detects its terminal",
        [wasi_runtimes_get_the_plain_layout]
    )
}

/// Returns the part of a source line that is underlined with `mark`.
fn underlined<'a>(text: &'a str, source: &str, mark: char) -> &'a str {
    let mut lines = text.lines().skip_while(|line| !line.ends_with(source));
    let (Some(line), Some(marks)) = (lines.next(), lines.next()) else {
        panic!("{source} is not in\n{text}");
    };
    &line[marks.find(mark).unwrap()..=marks.rfind(mark).unwrap()]
}

fn shows_the_source_lines_of_an_error(context: &Context) {
    context.write("a", CONFIG);
    context.write("b", format!("# b\n{CONFIG}log.retention.hour=3\n"));
    let text = terminal_output(context, "check a b", 3);
    assert!(text.contains("error[node-id-repeated]: "), "{text}");
    assert_eq!(underlined(&text, "3 | node.id=1", '^'), "1");
    assert_eq!(underlined(&text, "2 | node.id=1", '-'), "1");
    assert!(
        text.contains("help: Give each node a different id."),
        "{text}"
    );
    assert_eq!(
        underlined(&text, "| log.retention.hour=***", '^'),
        "log.retention.hour"
    );
    assert!(
        text.contains("help: Did you mean log.retention.hours?"),
        "{text}"
    );

    context.write("c", format!("{CONFIG}num.io.threads = x\n"));
    let text = terminal_output(context, "doctor -c c", 3);
    assert_eq!(underlined(&text, "| num.io.threads = x", '^'), "x");

    context.write("d", CONFIG.replace("localhost:9093", "localhost:9094"));
    let text = terminal_output(context, "doctor -c d", 3);
    assert!(text.contains("| listeners=PLAINTEXT"), "{text}");
    assert!(text.contains("| controller.quorum.voters="), "{text}");
}

fn shows_no_secret_and_no_escape(context: &Context) {
    let line = "listener.name.plaintext.plain.sasl.jaas.config=a required password=\"S3CRET\"";
    let file =
        format!("{CONFIG}{line}\nssl.keystore.pasword=S3CRET\nnum.io.threads=\u{1b}[2J\u{9b}\n");
    context.write("a", file);
    let text = terminal_output(context, "check a", 2);
    assert!(text.contains("| ssl.keystore.pasword="), "{text}");
    assert!(
        !text.contains("S3CRET") && !text.contains('\u{9b}'),
        "{text}"
    );
}

fn summary_names_the_kafka_version(context: &Context) {
    let summary_of = |line: &str, exit| {
        let text = terminal_output(context, line, exit);
        text.rsplit("\n\n").next().unwrap().replace('\n', " ")
    };
    context.write("a", CONFIG);
    context.write("flags", "--log-dir d --node-id 1 -r 4.1");
    let service = "{image: 'apache/kafka:4.1.1', environment: {KAFKA_NODE_ID: x}}";
    context.write("compose", format!("services:\n  k: {service}\n"));
    for (line, exit, release) in [
        (
            "check a --kafka-version 3.9.1 --verbose",
            0,
            "Apache Kafka 3.9.1",
        ),
        ("check a --verbose", 0, "Apache Kafka of any version"),
        (
            "check flags --verbose",
            0,
            "krabka with metadata.version 4.1-IV1",
        ),
        ("check compose", 2, "Apache Kafka 4.1.1"),
        ("doctor -c a --kafka-version 4.3.1", 1, "Apache Kafka 4.3.1"),
    ] {
        let summary = summary_of(line, exit);
        assert!(summary.contains(release), "{line}: {summary}");
    }
    assert!(summary_of("doctor -c a", 1).starts_with("fails: "));
}

fn runs_the_commands_that_the_readme_names(context: &Context) {
    const README: &str = include_str!("../../../README.md");
    context.write(
        "server.properties",
        CONFIG.replace("localhost:9093", "localhost:9094"),
    );
    let text = terminal_output(context, "check server.properties", 3);
    assert!(text.starts_with("error[listener-mismatch]: "), "{text}");
    assert!(text.contains("--> server.properties:3:11"), "{text}");

    context.write(
        "server.properties",
        CONFIG.replace("voters=1@", "bootstrap.servers="),
    );
    let mut commands = README
        .lines()
        .filter_map(|line| line.strip_prefix("+krabka-format "));
    let format = commands
        .find(|line| line.starts_with("kafka-storage "))
        .unwrap();
    let format = format.replace("\"$CLUSTER_ID\"", CLUSTER);
    terminal_output_with(context, "1", &format, 0);

    shell("rm -r ./*", context.dir());
    node_state("partition-metadata-missing", context.dir());
    let text = terminal_output(context, "doctor d1 d2", 3);
    assert!(text.contains("degraded[stray-partition]: "), "{text}");
    let repair = text
        .lines()
        .find_map(|line| line.strip_prefix("    krabka-format "));
    terminal_output_with(context, "1", repair.unwrap(), 0);
    assert!(terminal_output(context, "doctor d1 d2", 0).starts_with("starts"));
}

fn prints_only_errors_in_bold(context: &Context) {
    const BOLD: &str = "\u{1b}[1";
    context.write(
        "a",
        format!("{CONFIG}log.retention.hour=3\nnum.io.threads=x\n"),
    );
    let text = terminal_output_with(context, "", "check a", 2);
    let line_of = |word: &str| text.lines().find(|line| line.contains(word)).unwrap();
    assert!(line_of("server-properties").starts_with(BOLD), "{text:?}");
    assert!(!line_of("unknown-key").contains(BOLD), "{text:?}");

    let text = terminal_output_with(context, "", "--log-dir d --node-id 1 -r 4.4", 5);
    let line_of = |word: &str| text.lines().find(|line| line.contains(word)).unwrap();
    assert!(line_of("error[").starts_with(BOLD), "{text:?}");
    assert!(!line_of("note").contains(BOLD), "{text:?}");
}

/// The output of one command, on a terminal and through pipes.
struct Layouts {
    on_terminal: String,
    piped: String,
}

/// Runs a command on a terminal of the given width, and again through a pipe.
fn layouts(context: &Context, line: &str, columns: usize) -> Layouts {
    let invocation = context
        .invocation(&line.split(' ').collect::<Vec<_>>())
        .variable("NO_COLOR", "1");
    let on_terminal = invocation.clone().in_terminal(columns).run();
    let piped = invocation.under(["sh", "-c", r#""$@" 2>&1"#, "sh"]).run();
    Layouts {
        on_terminal: on_terminal.stdout.replace('\r', ""),
        piped: piped.stdout,
    }
}

/// Returns command lines whose output differs on a terminal.
fn lines_with_two_layouts(context: &Context) -> [String; 3] {
    context.write("a", format!("{CONFIG}num.io.threads=x\n"));
    let file = context.path("a");
    [
        format!("check {file}"),
        format!("doctor -c {file}"),
        "--help".into(),
    ]
}

/// Some runtimes report a pipe as a terminal, so the guest cannot tell the two apart.
fn wasi_runtimes_get_the_plain_layout(context: &Context) {
    for line in lines_with_two_layouts(context) {
        let layouts = layouts(context, &line, 100);
        assert!(!layouts.piped.is_empty(), "{line}");
        assert_eq!(layouts.on_terminal, layouts.piped, "{line}");
    }
}

fn layout_differs_from_piped_output(context: &Context) {
    for line in lines_with_two_layouts(context) {
        let layouts = layouts(context, &line, 100);
        assert_ne!(layouts.on_terminal, layouts.piped, "{line}");
    }
}

/// Creates a healthy cluster, a node that needs a repair, logs, and configurations.
fn create_fixtures(context: &Context) {
    killed_cluster(context.dir());
    node_state("lost-found", context.dir());
    unpack("server-logs.tar.gz", context.dir());
    context.write("valid", CONFIG.replace("d1,d2", "a-new-log-directory"));
    context.write("invalid", format!("{CONFIG}num.io.threads=x\n"));
    context.write("flags", "--log-dir d --node-id 1\n".repeat(2));
}

/// Splits a text into words, without the backslashes that continue a command.
fn words(text: &str) -> Vec<&str> {
    text.split_whitespace()
        .filter(|word| *word != "\\")
        .collect()
}

/// Asserts that only a single word or a whole command is wider than the terminal, and that findings
/// begin with `LABEL[CODE]:`.
fn assert_wrapped(context: &Context, line: &str, has_findings: bool) {
    for columns in [80, 60] {
        let Layouts { on_terminal, piped } = layouts(context, line, columns);
        let shown = format!("{line}, at {columns} columns:\n{on_terminal}");
        assert!(
            !on_terminal.is_empty() && !on_terminal.contains("Usage:"),
            "{shown}"
        );
        for wide in on_terminal
            .lines()
            .filter(|row| row.chars().count() > columns)
        {
            let is_command = wide.starts_with("    ")
                && wide.contains("krabka-format ")
                && piped.lines().any(|row| row == wide);
            assert!(is_command || !wide.contains(' '), "{wide}\n{shown}");
        }
        let is_label = |row: &str| {
            row.split(' ')
                .next()
                .is_some_and(|word| word.ends_with("]:"))
        };
        assert!(
            !has_findings || on_terminal.lines().any(is_label),
            "{shown}"
        );
    }
}

fn wraps_every_command(context: &Context) {
    create_fixtures(context);
    for (line, has_findings) in [
        ("--log-dir new --node-id 1 --dry-run", false),
        ("--log-dir new --node-id 1 --ignore-formatted", false),
        ("--log-dir new --node-id 1", true),
        ("--log-dir other --node-id 1 -r 4.4", true),
        ("info n1/d1 n1/d2 absent", false),
        ("doctor d1 d2", true),
        ("doctor -c invalid", true),
        ("doctor server-logs/full-disk.log", true),
        ("quorum n1/d1 n2/d1 n3/d1", false),
        ("quorum n1/d1", true),
        ("dump --verify n1/d1", true),
        ("dump --topics absent", true),
        ("check invalid", true),
        ("check flags", true),
        ("explain cluster-id-mismatch", false),
        ("explain node/role-repeated", false),
        (
            "feature-dependencies --feature eligible.leader.replicas.version=1",
            false,
        ),
    ] {
        assert_wrapped(context, line, has_findings);
    }
    assert!(
        layouts(context, "check flags", 60)
            .on_terminal
            .contains("--> flags:1")
    );

    // The table is split, and keeps every cell.
    let quorum = layouts(context, "quorum n1/d1 n2/d1 n3/d1", 60);
    let shown = BTreeSet::from_iter(words(&quorum.on_terminal));
    for cell in quorum.piped.lines().take(4).flat_map(words) {
        assert!(shown.contains(cell), "{cell}\n{}", quorum.on_terminal);
    }
}

fn wraps_native_commands_and_help(context: &Context) {
    create_fixtures(context);
    let format = format!("kafka-storage format -c valid -t {CLUSTER} --kafka-version 4.3.1");
    for (line, has_findings) in [
        (&*format, false),
        ("kafka-storage info -c valid", false),
        ("repair --finding 00000000 d1 d2", true),
        ("restore collect kit n1/d1 n1/d2", false),
        ("restore plan kit", true),
        ("restore verify absent", true),
    ] {
        assert_wrapped(context, line, has_findings);
    }
    let mut lines: Vec<String> = [
        "help",
        "-h",
        "--help",
        "format --help",
        "restore plan --help",
        "--log-dir d --node-id 1 -t x",
        "kafka-storage format -h",
        "kafka-storage check -h",
        "kafka-storage repair --help",
        "kafka-storage format --unknown",
    ]
    .map(String::from)
    .into();
    let program = krabka_format_cli::command();
    lines.extend(
        program
            .get_subcommands()
            .map(|command| format!("{} --help", command.get_name())),
    );
    for line in lines {
        for columns in [80, 60] {
            let Layouts { on_terminal, piped } = layouts(context, &line, columns);
            assert_eq!(words(&on_terminal), words(&piped), "{line}");
            let wide = on_terminal
                .lines()
                .find(|row| row.chars().count() > columns && row.trim().contains(' '));
            assert_eq!(wide, None, "{line}, at {columns} columns");
            // The examples are written for 80 columns.
            if columns == 80 {
                assert_examples_are_whole(&on_terminal, &piped);
            }
        }
    }
}

/// Asserts that a shell reads the same commands from the examples of both texts.
fn assert_examples_are_whole(on_terminal: &str, piped: &str) {
    let on_terminal = on_terminal.replace("\\\n", "");
    let piped = piped.replace("\\\n", "");
    let examples = piped.lines().skip_while(|row| !row.starts_with("Example"));
    for example in examples.filter(|row| row.contains("  krabka-format ")) {
        assert!(
            on_terminal.lines().any(|row| words(row) == words(example)),
            "{example}\n{on_terminal}"
        );
    }
}

fn never_wraps_data(context: &Context) {
    create_fixtures(context);
    for line in [
        "dump n1/d1/bootstrap.checkpoint",
        "dump --topics n1/d1",
        "doctor --json d1 d2",
        "quorum --json n1/d1",
        "check --json invalid",
        "version-mapping",
    ] {
        let layouts = layouts(context, line, 60);
        assert!(!layouts.piped.is_empty(), "{line}");
        assert_eq!(layouts.on_terminal, layouts.piped, "{line}");
    }
}

/// A corrected command line, a repair and its undo commands are wider than the terminal.
fn keeps_commands_pasteable(context: &Context) {
    let typed = format!("-c server.properties -t {CLUSTER}");
    let tip = layouts(context, &typed, 60).on_terminal;
    assert!(
        tip.contains(&format!("krabka-format kafka-storage format {typed}")),
        "{tip}"
    );

    node_state("lost-found", context.dir());
    let doctor = format!("doctor {} {}", context.path("d1"), context.path("d2"));
    let before = layouts(context, &doctor, 60).on_terminal;
    let mut rows = before.lines();
    let repair = rows
        .find_map(|row| row.strip_prefix("    krabka-format "))
        .unwrap();
    let repaired = layouts(context, repair, 60).on_terminal;
    terminal_output_with(context, "1", &doctor, 0);
    let undo: Vec<&str> = repaired
        .lines()
        .filter(|row| row.starts_with("    "))
        .collect();
    assert!(run_script(context, &undo.join("\n")), "{repaired}");
    terminal_output_with(context, "1", &doctor, 3);
}
