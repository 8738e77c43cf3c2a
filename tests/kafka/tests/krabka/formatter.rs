//! Gives seeded command lines to both formatters. They must agree, apart from the differences that
//! `tests/data/krabka/differences.tsv` lists, and each must accept the other's directories.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use krabka_format_tests::command_line::{CLUSTER, run_line};
use krabka_format_tests::forms::{Form, binary};
use krabka_format_tests::golden;
use krabka_format_tests::random::Random;
use krabka_format_tests::suite::Context;

use crate::broker::formatter_program;

trials!(both_formatters_agree_on_seeded_command_lines);

const CASES: usize = 400;

const VOTER: &str = "1@c1:9093:4znU-ou9Taa06bmEJxsjnw";

/// The choices for each part of a command line: the usual ones, and the unusual ones.
#[expect(clippy::too_many_lines, reason = "it is a table")]
fn parts() -> Vec<[Vec<String>; 2]> {
    let list = |prefix: &str, values: &[&str]| -> Vec<String> {
        let with_prefix = |value: &&str| match *value {
            "-" => String::new(),
            value => format!("{prefix}{value}"),
        };
        values.iter().map(with_prefix).collect()
    };
    let part =
        |prefix, usual: &[&str], unusual: &[&str]| [list(prefix, usual), list(prefix, unusual)];
    let voters = |more: &str| format!("initial-controllers={VOTER}{more}");
    vec![
        part(
            "--log-dir=",
            &["a", "a,b", "a --metadata-log-dir=m"],
            &["a,a/b", "a,a", "a,./a"],
        ),
        part("--node-id=", &["1"], &["0", "2", "-1", "x", "-"]),
        part(
            "--cluster-id=",
            &[CLUSTER],
            &["01020304-0506-0708-090a-0b0c0d0e0f10", "short"],
        ),
        part(
            "--",
            &[
                "-",
                "no-initial-controllers",
                "standalone --controller-listener=c1:9093",
                &voters(""),
                &voters(",2@c2:9093:MvDxzVmcRsaTz33bUuRU6A"),
            ],
            &[
                "standalone",
                "standalone --controller-listener=c1",
                "standalone --no-initial-controllers",
                "standalone --controller-listener=0.0.0.0:9093",
                "initial-controllers=1@c1:9093",
                "initial-controllers=1@c1:9093:AAAAAAAAAAAAAAAAAAAAAQ",
                &voters(",1@c2:9093:MvDxzVmcRsaTz33bUuRU6A"),
                &voters(",2@c2:9093:4znU-ou9Taa06bmEJxsjnw"),
                &voters(" --directory-id=MvDxzVmcRsaTz33bUuRU6A"),
            ],
        ),
        part(
            "--release-version=",
            &["-", "-", "4.4", "4.3", "4.0-IV3", "3.9"],
            &["3.3", "3.4", "4.5", "2.8", "latest"],
        ),
        part(
            "--feature=",
            &[
                "-",
                "-",
                "krabka.version=3",
                "share.version=2",
                "group.version=0",
            ],
            &[
                "krabka.version=4",
                "metadata.version=30",
                "kraft.version=1",
                "bogus=1",
                "group.version",
            ],
        ),
        part(
            "--add-scram=",
            &["-", "SCRAM-SHA-256=[name=a,password=example]"],
            &[
                "SCRAM-SHA-256=[name=a,password=]",
                "SCRAM-SHA-256=[name=a,password=example,iterations=100]",
                "SCRAM-SHA-256=[name=a,password=example,iterations=16385]",
                "SCRAM-SHA-1=[name=a,password=example]",
            ],
        ),
        part(
            "--add-acl=principal=User:a,host=*,permission=Allow,resource=Topic:t,operation=",
            &["-", "Read"],
            &["Steal"],
        ),
    ]
}

/// Returns a command line with at most one unusual part, so that a difference has one cause.
fn command_line(random: &mut Random) -> String {
    let parts = parts();
    let unusual = random.below(u64::try_from(parts.len() + 2).unwrap());
    let mut words = Vec::new();
    for (index, part) in parts.iter().enumerate() {
        let choices: Vec<&str> = part[usize::from(index == unusual)]
            .iter()
            .map(String::as_str)
            .collect();
        words.extend(random.pick(&choices).split_whitespace());
    }
    words.join(" ")
}

fn exit_code(program: &Path, directory: &str, line: &str) -> i32 {
    let mut command = Command::new(program);
    command.args(line.split(' ')).current_dir(directory);
    let output = command.env("KRABKA_VERSION", "1.2.0").output().unwrap();
    output.status.code().unwrap()
}

/// Returns the bootstrap records and the voters, without their order, salts and random ids.
fn stored(context: &Context, folder: &str, line: &str) -> BTreeSet<String> {
    let metadata = if line.contains("--metadata-log-dir") {
        "m"
    } else {
        "a"
    };
    let info = run_line(context, &format!("info @/{folder}/{metadata}"));
    let lines = info.stdout.lines().filter(|it| it.starts_with("  "));
    let without_ids = lines.map(|it| it.split("directory").next().unwrap().to_owned());
    without_ids.filter(|it| !it.contains(folder)).collect()
}

fn both_formatters_agree_on_seeded_command_lines() {
    let listed = golden::text("krabka/differences.tsv");
    let listed: Vec<Vec<&str>> = listed
        .lines()
        .skip(1)
        .map(|row| row.split('\t').collect())
        .collect();
    let mut random = Random::new(1);
    let lines: BTreeSet<String> = (0..CASES).map(|_| command_line(&mut random)).collect();
    let mut table = "arguments\texit code\n".to_owned();
    let mut unlisted = Vec::new();
    let mut equal = 0;
    for line in &lines {
        let context = Context::new(Form::Native);
        let [theirs, ours] = ["theirs", "ours"].map(|name| {
            context.create(name);
            context.path(name)
        });
        let codes = [(formatter_program(), &theirs), (binary(), &ours)]
            .map(|(program, directory)| exit_code(&program, directory, line));
        writeln!(table, "{line}\t{}", codes[0]).unwrap();
        let texts = codes.map(|code| code.to_string());
        let is_listed = listed
            .iter()
            .any(|row| line.contains(row[0]) && row[1..3] == texts);
        equal += usize::from(codes[0] == codes[1]);
        if codes[0] != codes[1] && !is_listed {
            unlisted.push(format!("{codes:?}: {line}"));
        }
        // No broker runs on two paths to one directory, or with a reserved directory id.
        if line.contains("a,./a") || line.contains("1@c1:9093:AAAAAAAAAAAAAAAAAAAAAQ") {
            continue;
        }
        // krabka's formatter stores a wildcard as the voter's host.
        if codes == [0, 0] && !line.contains("0.0.0.0") {
            let [left, right] = ["theirs", "ours"].map(|folder| stored(&context, folder, line));
            if left != right || left.is_empty() {
                unlisted.push(format!("{:?}: {line}", &left ^ &right));
            }
        }
        let rerun = format!("{line} --ignore-formatted");
        if codes[0] == 0 && exit_code(&binary(), &theirs, &rerun) != 0 {
            unlisted.push(format!("our rerun is refused: {line}"));
        }
        if codes == [0, 0] && exit_code(&formatter_program(), &ours, &rerun) != 0 {
            unlisted.push(format!("krabka's rerun is refused: {line}"));
        }
    }
    if env::var_os("KRABKA_FORMAT_RECORD").is_some() {
        fs::write(golden::path("krabka").join("formatter.tsv"), table).unwrap();
    }
    println!(
        "{equal} of {} command lines have the same exit code",
        lines.len()
    );
    assert!(unlisted.is_empty(), "{unlisted:#?}");
}
