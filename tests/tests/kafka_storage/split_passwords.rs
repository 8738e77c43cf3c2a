//! Tests that no part of a password is printed if missing quotes split it into several arguments.
//! Random command lines go through both parsers, and through `check`.

use krabka_format_tests::combined_node::{COMBINED, DYNAMIC, ID};
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;
use krabka_format_tests::random::Random;

const CASES: u64 = 1500;

/// Each piece of the password has this text.
const MARKER: &str = "zq9hunter";

/// Prefixes for a piece that follows a space. Each makes a parser read the piece differently.
const PIECE_PREFIXES: [&str; 14] = [
    "", "", "", "-", "--", "@", "-t", "-c", "-f", "--x=", "-r ", "-t ", "-- ", "a=",
];

/// Argument templates, in which `{}` stands for the password.
const CREDENTIALS: [&str; 3] = [
    "SCRAM-SHA-512=[name=a,password={}]",
    "SCRAM-SHA-256=[password={},name=a]",
    "SCRAM-SHA-512=[name=a, password={}]",
];
const SETTINGS: [&str; 2] = ["ssl.key.password={}", "ssl.key.password {}"];

/// The right flags for a credential, misspelled ones, other flags, and none.
const CREDENTIAL_FLAGS: [&str; 14] = [
    "-S ",
    "-S",
    "--add-scram ",
    "--add-scram=",
    "-gS ",
    "--add-scarm ",
    "--add-scram-file ",
    "-f ",
    "-r ",
    "-I ",
    "--ignore ",
    "--found-until ",
    "--replaced-nodes ",
    "",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Parser {
    Flags,
    KafkaStorage,
}

fn random_password(random: &mut Random) -> String {
    let mut password = MARKER.to_owned();
    for _ in 0..random.below(4) {
        password.extend([" ", random.pick(&PIECE_PREFIXES), MARKER]);
    }
    password
}

fn random_command_line(random: &mut Random, parser: Parser) -> String {
    let cluster_id = format!("-t {ID}");
    let mut parts = vec!["--kafka-version 4.3.1", &cluster_id, "-s", "--strict"];
    parts.extend(match parser {
        Parser::Flags => &["--node-id 1", "--log-dir /d", "--controller-listener c:1"][..],
        Parser::KafkaStorage => &["-c server.properties"],
    });
    let secret = if parser == Parser::KafkaStorage && random.below(4) == 0 {
        format!("--override {}", random.pick(&SETTINGS))
    } else {
        [random.pick(&CREDENTIAL_FLAGS), random.pick(&CREDENTIALS)].concat()
    };
    let mut secret = secret.replace("{}", &random_password(random));
    // A setting has no closing bracket, so nothing tells such a piece from a valid cluster id.
    if secret.starts_with("--override") {
        secret = secret.replace(" -t", " -f");
    }
    let place = random.below(u64::try_from(parts.len()).unwrap() + 1);
    parts.insert(place, &secret);
    if parser == Parser::KafkaStorage {
        parts.insert(0, "kafka-storage format");
    }
    parts.join(" ")
}

/// Returns everything that a command prints. `line` is also the content of `a.nodes`.
fn output(command: &str, line: &str) -> String {
    let config = [COMBINED, DYNAMIC, "log.dirs=/d\n"].concat();
    let mut platform = SimulatedPlatform::new(&SimulatedFilesystem::new())
        .input("server.properties", config)
        .input("a.nodes", line);
    let arguments: Vec<&str> = command.split(' ').collect();
    match arguments.split_first() {
        Some((&"kafka-storage", rest)) => platform.run_storage(rest),
        _ => platform.run(&arguments),
    };
    [platform.stdout, platform.stderr].concat().join("\n")
}

#[test]
fn no_piece_of_a_password_is_printed() {
    let mut leaks = Vec::new();
    let mut masked_count = 0;
    for seed in 0..CASES {
        let mut random = Random::new(seed);
        let parser = [Parser::Flags, Parser::KafkaStorage][random.below(2)];
        let line = random_command_line(&mut random, parser);
        let as_json = format!("{line} --json");
        for command in [&line, &as_json, "check a.nodes", "check --json a.nodes"] {
            let printed = output(command, &line);
            masked_count += u64::from(printed.contains("may be a secret"));
            if printed.to_lowercase().contains(MARKER) {
                leaks.push(format!("{line}\n{command}\n{printed}"));
            }
        }
    }
    let first = &leaks[..leaks.len().min(10)];
    assert!(leaks.is_empty(), "{}:\n{}", leaks.len(), first.join("\n\n"));
    assert!(masked_count > CASES, "only {masked_count} hidden arguments");
}

/// The opposite risk: a usage error that hides a harmless argument is hard to act on.
#[test]
fn a_line_without_a_secret_names_the_rejected_argument() {
    for line in [
        "--node-id 1 --log-dir /d --stirct",
        "--node-id 1 --log-dir /d --add-scram-file users --stirct",
        "kafka-storage format -t id -c server.properties --override node.id=2 --stirct",
    ] {
        for command in [line, "check a.nodes"] {
            let printed = output(command, line);
            assert!(printed.contains("--stirct"), "{command}: {printed}");
        }
    }
}

const USER: &str = "SCRAM-SHA-256=[name=a,password=zq9hunter]";
const NODE: &str = "--kafka-version 4.3.1 --log-dir /d";

fn assert_reason_without_secret(printed: &str, reason: &str) {
    assert!(printed.contains(reason), "no '{reason}' in: {printed}");
    assert!(!printed.contains(MARKER), "{printed}");
}

#[test]
fn an_error_that_hides_a_value_still_gives_its_reason() {
    for (flags, reason) in [
        ("--controller-listener zq9hunter", "no port"),
        ("--controller-listener zq9hunter:0", "from 1 to 65535"),
        ("--controller-listener c:zq9hunter", "from 1 to 65535"),
        ("--controller-listener zq9hunter/x:1", "only letters"),
        ("--controller-listener [zq9hunter]:1", "brackets"),
        ("--controller-listener C://zq9hunter:1", "listener name"),
        ("--controller-listener zq9hunter:1:2", "more than one colon"),
        ("--controller-listener-name zq9hunter,b", "comma"),
        ("--directory-id zq9hunter", "22-character"),
        ("--directory-id AAAAAAAAAAAAAAAAAAAAAA", "reserved"),
        ("--feature zq9hunter", "equals sign"),
        ("--feature a=zq9hunter", "whole number"),
        ("--found-until zq9hunter", "zone"),
        ("--node-id zq9hunter", "whole number"),
    ] {
        for rerun in ["", " -g"] {
            let node_id = if flags.starts_with("--node-id") {
                ""
            } else {
                " --node-id 1"
            };
            let line = format!("{NODE}{node_id}{rerun} -S {USER} {flags}");
            for command in [&line, "check a.nodes"] {
                assert_reason_without_secret(&output(command, &line), reason);
            }
        }
    }
}

#[test]
fn an_error_that_hides_an_argument_names_its_stray_character() {
    for (word, reason) in [
        ("\u{a0}", "U+00A0"),
        ("\u{200b}", "U+200B"),
        ("zq9hunter\u{3000}", "U+3000"),
        ("\u{201c}zq9hunter\u{201d}", "in quotes"),
    ] {
        let flags = format!("{NODE} --node-id 1 -S {USER} {word}");
        let drop_in = format!("kafka-storage format -t {ID} -c server.properties -S {USER} {word}");
        for line in [flags, drop_in] {
            for command in [&line, "check a.nodes"] {
                assert_reason_without_secret(&output(command, &line), reason);
            }
        }
        assert_reason_without_secret(&output("check a.nodes", word), reason);
    }
}

#[test]
fn an_error_in_an_argument_file_says_what_is_wrong_with_a_hidden_line() {
    for (line, reason) in [
        ("", "unrecognized arguments: ''"),
        ("  ", "a space"),
        ("\t", "a tab"),
        ("\"zq9hunter\"", "in quotes"),
        ("zq9hunter", "line 4 "),
    ] {
        let file = format!("format\n-S\n{USER}\n{line}\n");
        assert_reason_without_secret(&output("kafka-storage @a.nodes", &file), reason);
    }
}

#[test]
fn a_credential_in_quotes_is_refused_for_its_quotes() {
    let flags = format!("{NODE} --node-id 1");
    let drop_in =
        format!("kafka-storage format --kafka-version 4.3.1 -t {ID} -c server.properties -s");
    for quote in ['\'', '"', '\u{2019}'] {
        let quoted = format!("{quote}{USER}{quote}");
        for program in [&flags, &drop_in] {
            for source in ["--add-scram-file a.nodes", &format!("-S {quoted}")] {
                let printed = output(&format!("{program} {source}"), &quoted);
                assert_reason_without_secret(&printed, "a quote");
            }
        }
    }
}
