//! Tests that every task is reachable from `krabka-format`, and that a mistaken command line gets a
//! suggestion of the right one.

use std::process::Command;

use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden, storage};
use serde_json::Value;

pub(crate) const CONFIG: &str = "\
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
controller.listener.names=CONTROLLER
controller.quorum.voters=1@localhost:9093
log.dirs=d1,d2
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            reads_configurations,
            takes_paths_from_a_configuration,
            an_operand_after_two_dashes_is_no_flag,
            a_conflict_of_dump_flags_prints_the_usage_of_dump,
            quorum_reads_a_directory_of_reports,
            format_lists_all_missing_flags,
            a_format_words_version_errors_as_the_drop_in,
            reads_a_directory_of_manifests,
            repeats_no_secret_in_its_advice,
            short_help_fits_one_screen,
            a_removed_flag_names_its_successor,
            takes_a_list_of_directories,
            an_operand_may_equal_the_value_of_a_flag,
            a_tip_names_only_flags_of_its_command,
            the_tip_for_a_configuration_keeps_the_sandbox,
            suggests_the_intended_command,
            dump_state_refuses_a_data_directory,
            dump_lists_the_topics,
            doctor_tells_server_logs_from_log_directories
        ]
    )
    .case_in(
        &[Form::Native],
        "it compares with a native program",
        "prints_the_same_as_kafka_storage",
        prints_the_same_as_kafka_storage,
    )
}

pub(crate) fn run(context: &Context, line: &str) -> Run {
    let words: Vec<&str> = line.split_whitespace().collect();
    let invocation = context.invocation(&words);
    invocation.preopened(context.dir(), ".").run()
}

fn format(context: &Context, node: u32, directories: &str) {
    let flags = format!("--kafka-version=4.4.0 -r 4.3 -t {CLUSTER} --node-id {node}");
    run(context, &format!("{flags} --log-dir {directories}")).assert_code(0);
}

/// Returns the arguments of the last command that a run suggests.
fn suggestion(run: &Run) -> String {
    let mut tips = run
        .stderr
        .lines()
        .filter(|line| line.contains("tip: ") || line.starts_with("    krabka-format "));
    let tip = tips.next_back().unwrap_or_else(|| panic!("{}", run.stderr));
    let (_, words) = tip.split_once("krabka-format ").unwrap();
    words.trim_start_matches("--sandbox ").into()
}

fn reads_a_directory_of_manifests(context: &Context) {
    context.create("k8s/kafka");
    context.write("k8s/kafka/all.yaml", golden::bytes("manifests/kafka.yaml"));
    let output = run(context, "check --strict k8s");
    assert!(output.assert_code(0).stdout.starts_with("3 nodes checked"));
}

/// Compares `krabka-format` with this project's `kafka-storage` program, not with Kafka's tool.
fn prints_the_same_as_kafka_storage(context: &Context) {
    context.write("s", CONFIG);
    context.write("bad", CONFIG.replace("node.id=1", "node.id=x"));
    context.write("flags", "--node-id 1 --log-dir d\n--node-id 1 --log-dir d");
    for name in ["compose.yaml", "kafka.env"] {
        context.write(name, golden::bytes(&format!("compose/{name}")));
    }
    // `format -c` is refused, and the command that it suggests formats the node.
    let output = run(context, &format!("format -c s -t {CLUSTER} -r 4.3"));
    run(context, &suggestion(output.assert_code(2))).assert_code(0);
    for (command, exit) in [
        ("check s", 0),
        ("check --json compose.yaml s", 0),
        ("check --each --github s bad", 2),
        ("check flags s", 3),
        ("check s absent", 4),
        ("doctor -c s --kafka-version 4.3.1 --codes", 0),
        ("doctor -c s --kafka-version 4.99.0", 4),
        (
            "doctor -c s --override node.id=2 --override controller.quorum.voters=2@a:9093 --json",
            3,
        ),
        ("doctor -c absent --codes", 4),
        ("info -c s --json", 0),
        ("kafka-storage info -c s", 0),
        ("kafka-storage info -c absent --codes", 1),
        ("kafka-storage properties -c s", 0),
        ("kafka-storage help format", 0),
        ("kafka-storage help repair", 0),
        ("kafka-storage format", 1),
    ] {
        let expected = Command::new(storage::program())
            .args(command.trim_start_matches("kafka-storage ").split(' '))
            .current_dir(context.dir())
            .env_clear()
            .output()
            .unwrap();
        assert_eq!(
            expected.status.code(),
            Some(exit),
            "{command}: {expected:?}"
        );
        let stdout = String::from_utf8(expected.stdout).unwrap();
        let stderr = String::from_utf8(expected.stderr).unwrap();
        let is_drop_in = command.starts_with("kafka-storage ");
        assert!(
            is_drop_in || !stderr.contains("Exception"),
            "{command}: {stderr}"
        );
        if command.ends_with("--codes") && exit != 0 {
            assert!(
                stderr.lines().any(|line| line.ends_with(']')),
                "{command}: {stderr}"
            );
        }
        run(context, command)
            .assert_code(exit)
            .assert_stdout(&stdout)
            .assert_stderr(&stderr);
    }
    run(context, "info -c s").assert_stdout(&run(context, "info d1 d2").stdout);
    for line in [
        "doctor -c s d1",
        "doctor -c s --node-id 1",
        "info --override a=b d1",
    ] {
        run(context, line).assert_code(2);
    }
}

fn repeats_no_secret_in_its_advice(context: &Context) {
    for flags in [
        "-S SCRAM-SHA-256=[name=a,password=S3CRET]",
        "--override ssl.keystore.key=S3CRET",
        "-Dssl.keystore.key=S3CRET",
    ] {
        let output = run(context, &format!("-c s {flags}"));
        assert!(!output.assert_code(2).stderr.contains("S3CRET"), "{flags}");
    }
}

fn reads_configurations(context: &Context) {
    context.write("s", CONFIG);
    format(context, 1, "d1,d2");
    let mut from_variables = context.invocation(&["info", "--from-environment"]);
    for (key, value) in CONFIG.lines().filter_map(|line| line.split_once('=')) {
        let name = format!("KAFKA_{}", key.replace('.', "_").to_uppercase());
        from_variables = from_variables.variable(&name, value);
    }
    for line in ["check s", "doctor -c s", "info -c s"] {
        run(context, line).assert_code(0);
    }
    let runs = [
        run(context, "kafka-storage info -c s"),
        from_variables.preopened(context.dir(), ".").run(),
    ];
    for run in runs {
        if context.form() == Form::Sandboxed {
            run.assert_code(2).assert_stderr_contains("omit --sandbox");
        } else {
            run.assert_code(0);
        }
    }
}

fn short_help_fits_one_screen(context: &Context) {
    let screen = run(context, "-h").assert_code(0).stdout.clone();
    assert!(screen.starts_with("Format a node"), "{screen}");
    let table = krabka_format_cli::command();
    let names = table.get_subcommands().map(clap::Command::get_name);
    for name in names.chain(["--log-dir", "--cluster-id", "--initial-controllers"]) {
        assert!(screen.contains(name), "{name}");
    }
    let long_help = run(context, "--help").stdout.replace(['<', '>'], "");
    let (_, flags) = screen.split_once("\n\n").unwrap();
    for line in flags.lines().take_while(|line| !line.is_empty()) {
        let (flag, _) = line.trim().split_once("  ").unwrap();
        assert!(long_help.lines().any(|line| line.trim() == flag), "{flag}");
    }
    // A terminal has 24 lines, and the prompts take two.
    assert!(screen.lines().count() <= 22);
    assert!(screen.lines().all(|line| line.chars().count() <= 80));
    run(context, "help").assert_code(0).assert_stdout(&screen);
    run(context, "").assert_code(2).assert_stderr(&screen);
    for command in ["format", "doctor", "check", "dump", "quorum", "repair"] {
        let help = run(context, &format!("{command} --help"));
        let output = run(context, &format!("help {command}"));
        output.assert_code(0).assert_stdout(&help.stdout);
    }
    run(context, "help nothing").assert_code(2);
}

fn a_removed_flag_names_its_successor(context: &Context) {
    for (flag, successor) in [
        ("--kafka-layout", "pass --kafka-version"),
        ("--restore-from old", "krabka-format restore"),
    ] {
        let output = run(context, &format!("--log-dir d1 --node-id 1 {flag}"));
        output.assert_code(2).assert_stderr_contains(successor);
    }
}

fn takes_a_list_of_directories(context: &Context) {
    format(context, 1, "d1,d2");
    for command in ["doctor", "info", "quorum"] {
        let separate = run(context, &format!("{command} d1 d2"));
        run(context, &format!("{command} d1,d2")).assert_stdout(&separate.stdout);
    }
    // An existing path is not split at its comma. Exit code 1 means unformatted.
    context.create("d1,d2");
    run(context, "info d1,d2").assert_code(1);
}

fn an_operand_may_equal_the_value_of_a_flag(context: &Context) {
    format(context, 1, "1");
    format(context, 2, "2");
    let separate = run(context, "doctor 1 2 --voters 1,2");
    for line in ["doctor 1,2 --voters 1,2", "doctor --voters 1,2 1,2"] {
        let listed = run(context, line);
        listed.assert_stdout(&separate.stdout);
        assert_eq!(listed.stderr, separate.stderr, "{line}");
    }
    format(context, 3, "3/d");
    format(context, 4, "doctor/d");
    for (typed, intended) in [
        ("doctor 3 --node-id 3", "doctor 3/d --node-id 3"),
        ("doctor --node-id 3 3", "doctor --node-id 3 3/d"),
        (
            "doctor --node-id 1 1/meta.properties",
            "doctor --node-id 1 1",
        ),
        ("doctor 1/meta.properties 1", "doctor 1"),
        ("doctor doctor", "doctor doctor/d"),
    ] {
        assert_eq!(suggestion(run(context, typed).assert_code(2)), intended);
    }
}

fn a_tip_names_only_flags_of_its_command(context: &Context) {
    for (line, foreign_advice) in [
        ("doctor . --voters 1,2", "--initial-controllers"),
        ("--json doctor . --voters 1,2", "--initial-controllers"),
        ("random-uuid --config s", "--log-dir"),
        ("explain -c s", "--log-dir"),
        ("info . --offsets-decoder", "--deep-iteration"),
        ("doctor . --index-sanity-check", "--verify"),
        ("--verify-index-only", "--verify checks"),
        ("-c s -q", "format -c s"),
        ("-c s --restore-from kit", "format -c s"),
        ("-c s --krabka-version 1.0", "format -c s"),
    ] {
        let refusal = run(context, line);
        let stderr = &refusal.assert_code(2).stderr;
        assert!(stderr.contains("unexpected argument"), "{refusal}");
        assert!(!stderr.contains(foreign_advice), "{refusal}");
    }
}

fn the_tip_for_a_configuration_keeps_the_sandbox(context: &Context) {
    let program = match context.form() {
        Form::Sandboxed => "krabka-format --sandbox",
        _ => "krabka-format",
    };
    for (typed, repeated) in [("-c s", "-c s"), ("-c s -q", "-c FILE")] {
        run(context, typed)
            .assert_code(2)
            .assert_stderr_contains(&format!("{program} kafka-storage format {repeated} "));
    }
}

fn suggests_the_intended_command(context: &Context) {
    format(context, 1, "n/b,n/a");
    format(context, 2, "n/c");
    context.write("n/b/__cluster_metadata-0/leader-epoch-checkpoint", "0\n0\n");
    context.write("n/a/t-0/partition.metadata", "");
    context.write("s", CONFIG);
    let before = context.tree();
    for (typed, intended) in [
        ("doctor n/b/__cluster_metadata-0", "doctor n/b"),
        ("doctor --deep n/b n/a/t-0/", "doctor --deep n/b n/a"),
        ("info n/b/meta.properties", "info n/b"),
        ("quorum n/b/__cluster_metadata-0 n/c", "quorum n/b n/c"),
        ("doctor n", "doctor n/b n/a"),
        ("quorum n", "quorum n/b n/a n/c"),
        ("doctor s", "doctor -c s"),
    ] {
        let output = run(context, typed);
        assert_eq!(
            suggestion(output.assert_code(2).assert_stdout("")),
            intended
        );
    }
    assert!(suggestion(&run(context, "topics n/b")).starts_with("dump --topics"));
    run(context, "check n/b")
        .assert_code(4)
        .assert_stderr_contains("krabka-format doctor DIR");
    let refusal = run(context, "doctor --json n")
        .assert_code(2)
        .stdout
        .clone();
    let refusal: Value = serde_json::from_str(&refusal).unwrap();
    assert_eq!(refusal["error"]["code"], "usage");
    // These commands take `n` for a log directory, and report its foreign files.
    run(context, "doctor --log-dir n").assert_code(3);
    run(context, "info n").assert_code(3);
    context.assert_unchanged(&before);
}

fn dump_state_refuses_a_data_directory(context: &Context) {
    format(context, 1, "d1,d2");
    let assert_refused = || {
        for flags in ["--state", "--state --json", "--topics"] {
            let output = run(context, &format!("dump {flags} d2"));
            output.assert_code(3).assert_stdout("");
            output.assert_stderr_contains("d2 has no metadata log");
        }
    };
    assert_refused();
    run(context, "dump --state d2 d1")
        .assert_code(0)
        .assert_stdout_contains("metadata.version");
    // Kafka's tool has written the bootstrap records here too, and the broker has run.
    golden::shell(
        "cp d1/bootstrap.checkpoint d2; touch d2/.lock",
        context.dir(),
    );
    assert_refused();
}

/// This broker of a real cluster has a replica of every topic.
fn dump_lists_the_topics(context: &Context) {
    golden::unpack("restores/backup-4.4.0.tar.gz", context.dir());
    let listed = run(context, "dump --topics n4");
    let listed: Vec<&str> = listed.assert_code(0).stdout.lines().collect();
    let entries = std::fs::read_dir(context.path("n4")).unwrap();
    let entries = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut on_disk: Vec<String> = entries
        .filter_map(|name| Some(name.strip_suffix("-0")?.to_owned()))
        .filter(|topic| topic != "__cluster_metadata")
        .collect();
    on_disk.sort();
    assert!(on_disk.len() > 1, "{on_disk:?}");
    assert_eq!(listed, on_disk);
    let json: Value =
        serde_json::from_str(&run(context, "dump --topics --json n4").stdout).unwrap();
    assert_eq!(json["topics"], Value::from(on_disk));
}

fn takes_paths_from_a_configuration(context: &Context) {
    context.write("server.properties", CONFIG);
    format(context, 1, "d1,d2");
    for (given, intended) in [
        ("check -c server.properties", "check server.properties"),
        (
            "check --config=server.properties --json",
            "check --json server.properties",
        ),
        ("dump -c server.properties", "dump d1"),
        (
            "dump --verify --config server.properties",
            "dump --verify d1 d2",
        ),
        (
            "quorum --json -c server.properties",
            "quorum --json --log-dir d1,d2",
        ),
        ("quorum -c server.properties", "quorum --log-dir d1,d2"),
        ("check -cserver.properties", "check server.properties"),
        ("dump -cserver.properties", "dump d1"),
        ("quorum -cserver.properties", "quorum --log-dir d1,d2"),
        (
            "dump --verify d2 -c server.properties",
            "dump --verify d2 d1 d2",
        ),
        (
            "dump --verify -c server.properties d2",
            "dump --verify d1 d2 d2",
        ),
    ] {
        let expected = run(context, intended);
        assert!(!expected.stdout.is_empty(), "{intended}");
        // The disks of a static quorum list no voter before its first start.
        let is_unknown = intended.starts_with("quorum --log-dir");
        run(context, given)
            .assert_code(if is_unknown { 4 } else { 0 })
            .assert_stdout(&expected.stdout);
    }
    let missing = run(context, "dump -c missing.properties");
    missing
        .assert_code(4)
        .assert_stderr_contains("missing.properties");
}

fn an_operand_after_two_dashes_is_no_flag(context: &Context) {
    // A flag file shows the codes of its findings only with `--codes`.
    for name in ["--codes", "--json", "--sandbox"] {
        context.write(name, "--node-id x --log-dir d\n");
        let plain = run(context, &format!("check -- {name}"));
        plain.assert_code(2).assert_stderr_contains("--node-id");
        assert!(!plain.stderr.contains("[usage]"), "{plain}");
        assert!(!plain.stdout.starts_with('{'), "{plain}");
        run(context, &format!("check --codes -- {name}")).assert_stderr_contains("[usage]");

        let rejected = run(context, &format!("check --no-such-flag -- {name}"));
        rejected.assert_code(2).assert_stdout("");
        assert!(!rejected.stderr.contains("[usage]"), "{rejected}");
    }
}

fn a_conflict_of_dump_flags_prints_the_usage_of_dump(context: &Context) {
    let output = run(context, "dump --from 5 --to 1 d1");
    output
        .assert_code(2)
        .assert_stderr_contains("Usage: krabka-format dump ");
    assert!(!output.stderr.contains("--node-id"), "{output}");
}

/// The format command cannot use the rules of `check`, so each has its own copy of Kafka's words.
fn a_format_words_version_errors_as_the_drop_in(context: &Context) {
    context.write("s", CONFIG);
    for (flags, kafka_words) in [
        (
            "--kafka-version 3.6.2 -t my-cluster".to_owned(),
            "does not appear to be a valid UUID",
        ),
        (
            format!("--kafka-version 3.8.1 -r 3.6 -t {CLUSTER}"),
            "Multiple log directories (aka JBOD) are not supported",
        ),
    ] {
        let format = run(context, &format!("--node-id 1 --log-dir d1,d2 {flags}"));
        format.assert_code(2).assert_stderr_contains(kafka_words);
        let first_line = format.stderr.lines().next().unwrap();
        let message = first_line.strip_prefix("error: ").unwrap();
        run(context, &format!("kafka-storage format -c s {flags}"))
            .assert_code(1)
            .assert_stderr_contains(message);
    }
}

fn quorum_reads_a_directory_of_reports(context: &Context) {
    for node in [1, 2] {
        format(context, node, &format!("n{node}"));
        let report = run(context, &format!("quorum --json --log-dir n{node}"));
        context.write(&format!("reports/{node}.json"), report.stdout);
    }
    let expected = run(context, "quorum reports/1.json reports/2.json");
    let found = run(context, "quorum reports");
    // These nodes have never started, so no report lists a voter.
    found.assert_code(4).assert_stdout(&expected.stdout);
    // A directory with other entries may be a log directory that has lost its `meta.properties`.
    context.write("reports/orders-0/00000000000000000000.log", "");
    run(context, "quorum reports").assert_code(3);
}

fn format_lists_all_missing_flags(context: &Context) {
    let output = run(context, "--standalone");
    for flag in ["--log-dir", "--node-id", "--controller-listener"] {
        output.assert_code(2).assert_stderr_contains(flag);
    }
    let voter = run(
        context,
        "--log-dir d1 --node-id 1 --initial-controllers 1@a:9093",
    );
    voter.assert_stderr_contains("ID@HOST:PORT:DIRECTORY_ID");
}

fn doctor_tells_server_logs_from_log_directories(context: &Context) {
    let mistyped = run(context, "doctor sever.log");
    mistyped.assert_code(4).assert_stdout_contains("sever.log");
    assert!(!mistyped.stdout.contains("format it"), "{mistyped}");
    run(context, "doctor --log-dir kafka.log").assert_code(1);

    context.write("logs/server.log", "");
    run(context, "doctor logs/")
        .assert_code(2)
        .assert_stderr_contains("doctor logs/server.log");
}
