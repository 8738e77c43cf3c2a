//! Runs tables of model-labelled shell commands, each in an empty directory.
//!
//! `tests/data/other-machines` has owners, versions and messages as other users and systems meet
//! them. `tests/data/safe-defaults` has what a format refuses without `--strict`, and what it must
//! not refuse. Its `disks.tsv` has the defaults of the commands for an outage, and
//! `check.tsv` those of `check`. `drop-in.tsv` has ACLs and the sandbox in `kafka-storage format`.
//! `secrets.tsv` has exposed and masked secrets, and large files that are not UTF-8.
//! `tests/data/proofs` has missing and added disks of real nodes, access that must fail closed,
//! and the disks and logs of a real krabka. `tests/data/commands` has one table for each command.

use std::process::{Command, Output};
use std::{env, iter};

use krabka_format_tests::forms::{Form, require_root};
use krabka_format_tests::golden;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tools::{require_mount_namespace, require_program};
use krabka_format_tests::volumes::install_program;

const TABLES: [(&str, &str); 15] = [
    ("other_machines", "other-machines/cases.tsv"),
    ("defaults", "safe-defaults/format.tsv"),
    ("bugs", "safe-defaults/format-bugs.tsv"),
    ("secrets", "safe-defaults/secrets.tsv"),
    ("causes", "safe-defaults/causes.tsv"),
    ("callers", "safe-defaults/callers.tsv"),
    ("disks", "safe-defaults/disks.tsv"),
    ("check", "safe-defaults/check.tsv"),
    ("drop_in", "safe-defaults/drop-in.tsv"),
    ("proofs", "proofs/format.tsv"),
    ("krabka", "proofs/krabka.tsv"),
    ("one_model", "proofs/check.tsv"),
    ("krabka_check", "proofs/krabka-check.tsv"),
    ("tools", "proofs/tools.tsv"),
    ("format", "commands/format.tsv"),
];

/// A row must not count as refused because of a mistake in its command.
const REFUSALS: [&str; 3] = [
    "refused as unsafe",
    "--strict refuses",
    "--found-until has passed",
];

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for (prefix, table) in TABLES {
        for row in golden::text(table).lines().skip(1) {
            suite = add_row(suite, prefix, row);
        }
    }
    suite
}

fn add_row(suite: Suite, prefix: &str, row: &str) -> Suite {
    let [name, command, right, why, _basis] = row.split('\t').collect::<Vec<_>>()[..] else {
        panic!("{row}");
    };
    let mut requirement = Ok(());
    if why.starts_with("Needs root") || why.starts_with("Run as root") {
        requirement = require_root("the row acts as other users");
    }
    for program in ["strace", "git", "iconv"] {
        if command.contains(&format!("{program} ")) {
            requirement = requirement.and(require_program(program));
        }
    }
    if command.contains("unshare -rm") {
        requirement = requirement.and(require_mount_namespace());
    }
    let [command, right, why] = [command, right, why].map(str::to_owned);
    suite.case_requiring(
        &requirement,
        &[Form::Native],
        "the rows name the binary",
        &format!("{prefix}_{}", name.replace(['-', '.'], "_")),
        move |context| assert_row(context, &command, &right, &why),
    )
}

fn assert_row(context: &Context, command: &str, right: &str, why: &str) {
    install_program(context.dir());
    let output = run(context, "row", command, "");
    match right.split(' ').collect::<Vec<_>>()[..] {
        ["pass"] => assert!(output.status.success(), "{why}: {output:?}"),
        ["refuse"] if command.contains(" check ") => {
            let has_errors = String::from_utf8_lossy(&output.stdout).contains(" error");
            assert!(
                has_errors && matches!(output.status.code(), Some(2 | 3)),
                "{why}: {output:?}"
            );
        }
        ["refuse"] => assert_refused(&output, why),
        ["refuse", code] => {
            let codes = codes_to_accept(&output, code, why);
            let accepted = run(context, "accepted", command, &codes);
            assert!(accepted.status.success(), "{why}: {accepted:?}");
            if offers_consent(&output) {
                // Consent names no code, so only this shows that the row's code refuses.
                let others: Vec<&str> = codes.split(',').filter(|one| *one != code).collect();
                assert_refused(&run(context, "others", command, &others.join(",")), why);
            }
        }
        ["warn", code] => {
            assert!(output.status.success(), "{why}: {output:?}");
            let strict = run(context, "strict", &format!("{command} --strict"), "");
            codes_to_accept(&strict, code, why);
        }
        _ => panic!("{right} is no expected result"),
    }
}

/// The drop-in refuses with 1, as Kafka's tool does.
fn assert_refused(output: &Output, why: &str) {
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(
        matches!(output.status.code(), Some(1 | 3))
            && REFUSALS.iter().any(|text| stderr.contains(text)),
        "{why}: {output:?}"
    );
}

/// The codes of the refusals that offer `--replaced-nodes`, and not `--ignore`.
const DISK_CODES: &str = "new-directory,disk-missing,partition-missing,metadata-log-missing,\
                          directory-id-changed,replaced-voter";

fn offers_consent(refused: &Output) -> bool {
    String::from_utf8_lossy(&refused.stderr).contains("KRABKA_FORMAT_REPLACED_NODES=")
}

/// Returns the codes that a refusal offers to accept, and asserts that `code` is among them.
fn codes_to_accept(refused: &Output, code: &str, why: &str) -> String {
    assert_refused(refused, why);
    let stderr = String::from_utf8_lossy(&refused.stderr);
    let offers = stderr.split("--ignore ").skip(1);
    let mut lists: Vec<&str> = offers
        .filter_map(|offer| offer.split([' ', '.']).next())
        .collect();
    if offers_consent(refused) {
        lists.push(DISK_CODES);
    }
    let codes = lists.join(",");
    assert!(codes.split(',').any(|one| one == code), "{why}: {stderr}");
    codes
}

fn run(context: &Context, directory: &str, command: &str, ignored_codes: &str) -> Output {
    context.create(directory);
    let inherited = env::var_os("PATH").expect("PATH is set");
    let directories = iter::once(context.dir().join("bin")).chain(env::split_paths(&inherited));
    Command::new("bash")
        .args(["--norc", "-c", command])
        .current_dir(context.path(directory))
        .env_clear()
        .env("PATH", env::join_paths(directories).expect("no colon"))
        .env("GOLDEN", golden::path("."))
        .env("KRABKA_FORMAT_IGNORE", ignored_codes)
        .output()
        .expect("bash starts")
}
