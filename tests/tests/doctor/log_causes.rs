//! Tests that `doctor` names the cause or the loss that a server log shows, in whole logs, in
//! excerpts and in terminal sessions.
//!
//! The logs in `tests/data/log-causes` are shortened logs of real nodes. In `recovery.log`, Kafka
//! 4.3.1 recovers a torn last batch (`events-0`), a corrupt batch (`orders-0`), repeated offsets
//! (`orders-1`) and a log start offset beyond the end (`users-0`). The other log is of Kafka 3.6.2.

use krabka_format_tests::kept_logs::codes;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden};

use crate::logs::{
    HEALTHY, OTHER_NODE, WAITING, assert_diagnosis, assert_verdict, diagnose, pipe_to_doctor,
    read_log,
};

const STARTED: &str = "INFO Kafka Server started\n";
const EXITING: &str = "[2026-03-02 09:15:05,230] ERROR Exiting Kafka due to fatal exception\n";
const FRAME: &str = "\tat kafka.Kafka.main(Kafka.scala)\n";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            each_partition_with_erased_records_is_named,
            a_loss_is_named_whatever_becomes_of_the_start,
            a_torn_or_preallocated_end_is_no_loss,
            sasl_on_a_new_java_is_blamed_on_java,
            a_fatal_line_names_its_cause_without_the_beginning,
            a_later_failed_command_outranks_a_failed_start,
            the_aftermath_of_a_failed_start_is_no_command,
            a_locked_file_on_windows_is_recognized_in_any_language,
            fixed_words_are_shown_and_arguments_are_masked
        ]
    )
}

/// Returns the lines of the real recovery that contain one of the texts.
fn recovery_lines(texts: &[&str]) -> String {
    let log = golden::text("log-causes/recovery.log");
    let lines = log.split_inclusive('\n');
    lines
        .filter(|line| texts.iter().any(|text| line.contains(text)))
        .collect()
}

fn each_partition_with_erased_records_is_named(context: &Context) {
    let answer = diagnose(context, golden::text("log-causes/recovery.log"));
    assert_eq!(answer["verdict"], "degraded");
    let findings = answer["findings"].as_array().unwrap().iter();
    let losses: Vec<_> = findings
        .filter(|finding| finding["consequence"] == "degraded")
        .map(|finding| finding["message"].as_str().unwrap())
        .collect();
    let expected = [
        ("log start offset", "users-0"),
        ("corrupt batch", "orders-0"),
        ("emptied a segment", "orders-1"),
    ];
    assert_eq!(losses.len(), expected.len(), "{answer:#}");
    for (message, (reason, partition)) in losses.iter().zip(expected) {
        let end = format!("This affects {partition}.");
        assert!(
            message.contains(reason) && message.ends_with(&end),
            "{message}"
        );
    }
    let later_segments = recovery_lines(&["partition=orders-0"]);
    assert_diagnosis(context, later_segments, "degraded", "cut-at-start");
}

fn a_loss_is_named_whatever_becomes_of_the_start(context: &Context) {
    let emptied = recovery_lines(&["Registered", "partition=orders-1"]);
    let full = "ERROR Error while loading log dir /data/d2\n\
                java.io.IOException: No space left on device\n";
    let offline = [
        full,
        "WARN Stopping serving logs in dir /data/d2\n",
        STARTED,
    ]
    .concat();
    let fatal = [
        full,
        "ERROR Shutdown broker because all log dirs have failed\n",
    ]
    .concat();
    let restarted = fatal.clone() + &read_log(context, HEALTHY);
    for (rest, verdict) in [
        ("", "degraded"),
        (STARTED, "degraded"),
        (&offline, "degraded"),
        (&fatal, "fails"),
        (&restarted, "degraded"),
    ] {
        let run = pipe_to_doctor(context, [&emptied, rest].concat());
        run.assert_code(3)
            .assert_stdout_contains("emptied a segment");
        assert_eq!(run.stdout.lines().next(), Some(verdict), "{run:?}");
        let is_earlier = run.stdout.contains("in an earlier start");
        assert_eq!(is_earlier, rest == restarted, "{run:?}");
    }
}

fn a_torn_or_preallocated_end_is_no_loss(context: &Context) {
    let torn = recovery_lines(&["Registered", "events-0", "Server started"]);
    let answer = diagnose(context, torn);
    assert_verdict(&answer, "unknown", "no-cause-in-log");
    assert_eq!(answer["findings"].as_array().unwrap().len(), 1);
    let zeros = "org.apache.kafka.common.errors.CorruptRecordException: Found record size 0 \
                 smaller than minimum record overhead (14)\n";
    let log = recovery_lines(&["Found invalid messages"]) + zeros + STARTED;
    let answer = diagnose(context, log);
    assert_verdict(&answer, "unknown", "no-cause-in-log");
    assert_eq!(answer["findings"][1]["consequence"], "note");
}

fn sasl_on_a_new_java_is_blamed_on_java(context: &Context) {
    let log = golden::text("log-causes/sasl-on-java-25.log");
    let java_23 = log.replace(
        "is not supported",
        "is supported only if a security manager is allowed",
    );
    let excerpt: String = log.split_inclusive('\n').skip(3).take(5).collect();
    let of_voter = excerpt.replace("BrokerToControllerChannelManager", "RaftManager");
    let of_client = excerpt.replace("BrokerToControllerChannelManager id", "Producer clientId");
    for input in [&log, &java_23, &excerpt, &of_voter, &of_client] {
        assert_diagnosis(context, &**input, "fails", "java-unfit");
    }
    for input in [[STARTED, &excerpt], [&excerpt, STARTED]] {
        assert_diagnosis(context, input.concat(), "degraded", "java-unfit");
    }
    let network = read_log(context, WAITING);
    assert_diagnosis(context, network, "fails", "controller-unreachable");
}

fn a_fatal_line_names_its_cause_without_the_beginning(context: &Context) {
    for (line, meaning) in [
        (
            "java.lang.RuntimeException: Received a fatal error while waiting for the controller \
             to acknowledge that we are caught up",
            "quorum leader",
        ),
        (
            "ERROR Shutting down because we were unable to register with the controller quorum.",
            "quorum leader",
        ),
        (
            "ERROR Shutdown broker because all log dirs in /data have failed",
            "cannot load or use a log directory",
        ),
        (
            "ERROR There was an error in one of the threads during logs loading",
            "cannot load or use a log directory",
        ),
    ] {
        for before in ["", EXITING] {
            pipe_to_doctor(context, [before, line].concat())
                .assert_stdout_contains(meaning)
                .assert_stdout_contains("more of the log");
        }
    }
    let with_leader = golden::text("log-causes/sasl-on-java-25.log").replace("getSubject", "other");
    pipe_to_doctor(context, with_leader).assert_stdout_contains("given up waiting for the quorum");
}

/// The output of failed commands, with the code of each.
#[rustfmt::skip]
const FAILED_COMMANDS: [(&str, &str); 8] = [
    ("kafka-storage:  error:  invalid  choice:   'formt'   (choose  from  'info',\n", "command-fails"),
    ("Unknown metadata.version '9.9'. Supported metadata.version are: 3.3-IV3\n", "command-fails"),
    ("You must supply 'name' to add-scram\n", "command-fails"),
    ("Error while writing meta.properties file /data: Read-only\n", "no-access"),
    ("Error: Could not find or load main class kafka.Kafka\n", "image-hidden"),
    ("Unrecognized VM option 'Foo'\nError: Could not create the Java Virtual Machine.\n\
      Error: A fatal exception has occurred. Program will exit.\n", "java-options"),
    ("Exception in thread \"main\" java.lang.RuntimeException: Invalid cluster.id in: /data\n",
        "cluster-id-mismatch"),
    ("[2026-03-02 09:20:00,000] ERROR Exiting Kafka due to fatal exception\n\
      java.lang.RuntimeException: No readable meta.properties files found.\n", "not-formatted"),
];

fn a_later_failed_command_outranks_a_failed_start(context: &Context) {
    let short = [EXITING, "java.net.BindException: Address already in use\n"].concat();
    let prompts = ["", "me@host:~$ bin/kafka-storage.sh format\n"];
    for (output, code) in FAILED_COMMANDS {
        for start in [short.clone(), short.clone() + FRAME] {
            for prompt in prompts {
                assert_diagnosis(context, [&start, prompt, output].concat(), "fails", code);
            }
        }
    }
    let session = |outputs: [usize; 2], prompt| {
        let outputs = outputs.map(|index| [prompt, FAILED_COMMANDS[index].0].concat());
        read_log(context, OTHER_NODE) + &outputs.concat()
    };
    let log = session([3, 4], "C:\\kafka>bin\\windows\\kafka-storage.bat format\n");
    assert_diagnosis(context, log, "fails", "image-hidden");
    assert_diagnosis(context, session([5, 3], ""), "fails", "no-access");

    // The failed start may be the reason for an unknown error, so it is still named.
    let unknown = "$ kafka-topics --list\nError while executing topic command : Timed out\n";
    let answer = diagnose(context, short + unknown);
    assert_eq!(answer["findings"][0]["line"], 4, "{answer:#}");
    assert_eq!(answer["findings"][1]["code"], "port-taken");
}

fn the_aftermath_of_a_failed_start_is_no_command(context: &Context) {
    let log = read_log(context, OTHER_NODE);
    for after in [
        "make: *** [Makefile:3: run] Error 1\n",
        "Error: Process completed with exit code 1.\n",
        "Exception in thread \"kafka-shutdown-hook\" java.io.IOException: Not a directory\n",
        "Caused by: java.io.IOException: Not a directory\n",
        "$ kafka-storage.sh random-uuid\nq7RbTzKxQ1e8mWc2VdYh5A\n",
    ] {
        assert_diagnosis(context, [&log, after].concat(), "fails", "node-id-mismatch");
    }
    let cause =
        "ERROR Fatal error during startup\njava.net.BindException: Address already in use\n";
    let printed_twice = [cause, EXITING, EXITING].concat();
    assert_diagnosis(context, printed_twice, "fails", "port-taken");
}

fn a_locked_file_on_windows_is_recognized_in_any_language(context: &Context) {
    const EXCEPTION: &str = "java.nio.file.FileSystemException:";
    let frame = "\tat java.base/sun.nio.fs.WindowsException.translateToIOException(WindowsException.java:92)";
    let resize = "\tat java.base/java.io.RandomAccessFile.setLength(Native Method)";
    for reason in [
        "Der Prozess kann nicht auf die Datei zugreifen",
        "另一个程序正在使用此文件，进程无法访问。",
    ] {
        for trace in [
            format!("{EXCEPTION} D:\\data\\a-0: {reason}"),
            format!("{EXCEPTION} \\tmp\\kraft-combined-logs\\a-0: {reason}"),
            format!("{EXCEPTION} data\\a-0\\00000000000000000000.timeindex: {reason}"),
            format!("{EXCEPTION} data: {reason}\n{frame}"),
            format!("java.io.IOException: D:\\data: {reason}\n{resize}"),
        ] {
            pipe_to_doctor(context, [EXITING, &trace].concat())
                .assert_code(3)
                .assert_stdout_contains("Windows refuses");
        }
    }
    for (trace, code) in [
        (
            "/data/d2/meta.properties: Not a directory",
            "not-a-directory",
        ),
        (
            "D:\\data: There is not enough space on the disk",
            "no-space",
        ),
        ("/data/a-0: Der Prozess", "no-cause-in-log"),
    ] {
        let answer = diagnose(context, format!("{EXITING}{EXCEPTION} {trace}"));
        assert_eq!(codes(&answer)[0], code);
    }
}

fn fixed_words_are_shown_and_arguments_are_masked(context: &Context) {
    // Each is a message of Kafka or Java. `***` stands for the user's input.
    for line in [
        "kafka-storage: error: unrecognized arguments: '***'",
        "kafka-storage: error: argument --config/-c is required",
        "kafka-storage: error: argument --add-scram/-S: expected one argument",
        "kafka-storage: error: argument --no-initial-controllers/-N: not allowed",
        "kafka-storage: error: invalid choice: '***' (choose from 'info',",
        "kafka-storage: error: too few arguments",
        "Failed to find equals sign in SCRAM argument '***'",
        "Error: Could not find or load main class ***",
        "USAGE: java [options] KafkaServer server.properties [--override property=value]*",
        "Invalid login module control flag '***' in JAAS config",
        "Value not specified for key '***' in JAAS config",
        "JAAS config entry not terminated by semi-colon",
        "Authentication failed: Invalid username or password",
        "SSL key store is specified, but key store password is not specified.",
        "Each entry should be in the form `{id}@{host}:{port}`.",
    ] {
        pipe_to_doctor(context, line.replace("***", "hunter"))
            .assert_stdout_contains(&format!("Line 1: {line}\n"));
    }
    for arguments in [
        "'SCRAM-SHA-256=[name=a,password=hunter]'",
        "'a  hunter is required'",
        "'a' hunter",
        "'--config/-chunter'",
        "'password=a with argumenthunter'",
    ] {
        let line = format!("kafka-storage: error: unrecognized arguments: {arguments}");
        let run = pipe_to_doctor(context, line);
        run.assert_stdout_contains("unrecognized arguments");
        assert!(!run.stdout.contains("hunter"), "{run:?}");
    }
}
