//! Makes one mistake at a time in the format commands of the manual and of `deploy/`. Each result is
//! refused, or means the same as the command without the mistake.
#![expect(clippy::disallowed_methods, reason = "the test reads the manual")]

use std::fs;
use std::path::Path;

use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::memory::{Contents, SimulatedFilesystem};
use krabka_format_tests::platform::SimulatedPlatform;
use krabka_format_tests::random::Random;

const CONFIG: &str = "process.roles=controller\nnode.id=1\nlog.dirs=/data/node\n\
                      listeners=CONTROLLER://c1:9093\ncontroller.listener.names=CONTROLLER\n\
                      controller.quorum.bootstrap.servers=c1:9093\n";
const USERS: &str = "SCRAM-SHA-256=[name=admin,password=example]";

/// Returns a value for a flag whose example has a variable or a file.
fn sample_value(flag: &str) -> Option<&'static str> {
    Some(match flag {
        "--node-id" => "1",
        "-t" | "--cluster-id" => CLUSTER,
        "-I" | "--initial-controllers" => "1@c1:9093:MvDxzVmcRsaTz33bUuRU6A",
        "--found-until" => "2030-01-01T00:00:00Z",
        "--replaced-nodes" => "7",
        "--log-dir" => "/data/node",
        "-c" | "--config" => "config",
        "--add-scram-file" => "users",
        _ => return None,
    })
}

/// Lists the shell commands and the `args` of containers in a file, from their first flag on.
fn flag_lists(text: &str) -> Vec<(bool, Vec<String>)> {
    let lines = text
        .lines()
        .map(str::trim)
        .filter(|line| !line.starts_with('#'));
    let joined = lines.collect::<Vec<_>>().join("\n");
    let joined = joined.replace("\\\n", " ").replace("\n- --", " --");
    let flags_of = |line: &str| {
        let is_drop_in = line.contains("kafka-storage format");
        let start = match line.split_once(".wasm ") {
            Some((_, after_runtime)) => after_runtime,
            None => line,
        };
        let words = start
            .split_whitespace()
            .skip_while(|word| !word.starts_with('-'));
        let words = words.flat_map(|word| word.splitn(2, '='));
        (
            is_drop_in,
            words
                .map(|word| word.trim_matches('"').to_owned())
                .collect(),
        )
    };
    let formats = joined
        .lines()
        .filter(|line| line.contains(" --") && !line.contains('`'));
    formats.map(flags_of).collect()
}

/// Returns the examples as strict commands that need neither a shell nor a real file.
fn examples() -> Vec<Vec<String>> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let folders = ["docs/guide", "docs/reference", "deploy"].map(|folder| root.join(folder));
    let entries = folders
        .iter()
        .flat_map(|folder| fs::read_dir(folder).unwrap());
    let files = entries
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.is_file());
    let mut examples = Vec::new();
    for path in files.chain([root.join("README.md")]) {
        for (is_drop_in, mut words) in flag_lists(&fs::read_to_string(path).unwrap()) {
            for index in 1..words.len() {
                if let Some(value) = sample_value(&words[index - 1]) {
                    words[index] = value.into();
                }
            }
            for word in &mut words {
                if word == "--from-environment" {
                    *word = "--config=config".into();
                }
            }
            words.retain(|word| word != "--strict" && word != "--sandbox");
            words.push("--strict".into());
            let command = ["kafka-storage", "format"]
                .into_iter()
                .filter(|_| is_drop_in);
            examples.push(command.map(String::from).chain(words).collect());
        }
    }
    examples.sort();
    examples.dedup();
    examples
}

/// What a command does to an empty disk, and on a restart.
#[derive(Debug, PartialEq, Eq)]
struct Meaning {
    files: Contents,
    stdout: Vec<String>,
    restart_exit: u8,
}

/// Returns `None` if the command is refused, or has a warning that `--strict` would refuse.
fn meaning(words: &[String]) -> Option<Meaning> {
    let disk = SimulatedFilesystem::new();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let mut platform = SimulatedPlatform::new(&disk)
        .input("config", CONFIG)
        .input("users", USERS);
    let exit = platform.run(&words);
    let has_warning = platform
        .stderr
        .iter()
        .any(|line| line.starts_with("Warning: "));
    if exit != 0 || has_warning {
        assert!(exit != 0 || !words.contains(&"--strict"), "{words:?}");
        return None;
    }
    Some(Meaning {
        files: disk.contents(),
        stdout: platform.stdout.clone(),
        restart_exit: platform.run(&words),
    })
}

/// Spells some flags in another way: short, abbreviated, or in one argument with their value.
fn respell(words: &[String], random: &mut Random) -> Vec<String> {
    let is_drop_in = words[0] == "kafka-storage";
    let mut spelled: Vec<String> = Vec::new();
    let mut follows_flag = false;
    for word in words {
        let is_flag = word.starts_with('-');
        match word.as_str() {
            _ if random.below(2) == 0 => spelled.push(word.clone()),
            "--cluster-id" => spelled.push("-t".into()),
            "--ignore-formatted" if is_drop_in => spelled.push("--ignore-form".into()),
            "--standalone" if is_drop_in => spelled.push("--stand".into()),
            value if follows_flag && !is_flag => {
                let flag = spelled.last_mut().unwrap();
                if flag.starts_with("--") {
                    flag.push('=');
                }
                flag.push_str(value);
            }
            _ => spelled.push(word.clone()),
        }
        follows_flag = is_flag && !word.contains('=');
    }
    spelled
}

/// Lists the commands in which an argument has swallowed the next one or two, or has lost dashes.
fn mistakes(words: &[String], random: &mut Random) -> Vec<Vec<String>> {
    let replaced = |index: usize, count: usize, word: String| {
        [&words[..index], &[word], &words[index + count..]].concat()
    };
    let mut mistakes = Vec::new();
    for (index, word) in words.iter().enumerate() {
        for count in [2, 3]
            .into_iter()
            .filter(|count| index + count <= words.len())
        {
            let space = random.pick(&[" ", " ", "  ", "\n", "\t"]);
            mistakes.push(replaced(
                index,
                count,
                words[index..index + count].join(space),
            ));
        }
        let shortened = [word.strip_prefix('-'), word.strip_prefix("--")];
        mistakes.extend(
            shortened
                .into_iter()
                .flatten()
                .map(|rest| replaced(index, 1, rest.into())),
        );
    }
    mistakes
}

#[test]
fn a_mistake_in_an_example_is_refused_or_changes_nothing() {
    let mut random = Random::new(1);
    let mut formats = 0;
    for example in examples() {
        // Other commands, and examples of mistakes.
        let Some(expected) = meaning(&example) else {
            continue;
        };
        formats += 1;
        for words in [
            example.clone(),
            respell(&example, &mut random),
            respell(&example, &mut random),
        ] {
            for mistake in mistakes(&words, &mut random) {
                if let Some(found) = meaning(&mistake) {
                    assert!(found == expected, "{mistake:?} passes, unlike {words:?}");
                    assert!(
                        mistake.contains(&"--strict".into()),
                        "{mistake:?} has lost --strict"
                    );
                }
            }
        }
    }
    assert!(formats >= 12, "only {formats} examples format");
}

#[test]
fn a_clock_that_is_behind_refuses_only_a_run_that_depends_on_it() {
    const VOTER: &str = "-s --controller-listener c1:9093";
    let run = |disk: &SimulatedFilesystem, flags: &str| {
        let line =
            format!("--kafka-version 4.3.1 --log-dir /d --node-id 1 -g -t {CLUSTER} {flags}");
        let words: Vec<&str> = line.split(' ').collect();
        SimulatedPlatform::new(disk).with_unset_clock().run(&words)
    };
    for (flags, deadline, exit) in [
        (VOTER, "2026-06-01", 4),
        ("-N --replaced-nodes 2", "2026-06-01", 4),
        ("-N --replaced-nodes 1", "2026-06-01", 0),
        ("-N", "2026-06-01", 4),
        // Even that clock has passed this deadline.
        (
            "-s --controller-listener c1:9093 --replaced-nodes 1",
            "2020-01-01",
            0,
        ),
        (VOTER, "2020-01-01", 3),
    ] {
        let disk = SimulatedFilesystem::new();
        let flags = format!("{flags} --found-until {deadline}T00:00:00Z");
        assert_eq!(run(&disk, &flags), exit, "{flags}");
        assert_eq!(
            disk.bytes("/d/meta.properties").is_some(),
            exit == 0,
            "{flags}"
        );
        assert_eq!(run(&disk, VOTER), 0);
        assert_eq!(run(&disk, &flags), 0, "a restart with {flags}");
    }
}
