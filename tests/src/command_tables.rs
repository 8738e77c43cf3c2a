//! Runs the model-labelled tables in `tests/data/commands/COMMAND/SUBJECT.tsv`. Each row is a case
//! of that command's suite, and runs a shell command in an empty directory.
//!
//! The column `user` is `root` or `any`. In the column `command`, `$GOLDEN` is `tests/data`. The
//! column `right` lists claims, separated by `; `:
//!
//! | claim | holds if |
//! |---|---|
//! | `pass` | the exit code is 0 |
//! | `exit N…` | the exit code is one of these |
//! | `refuse` | a format is refused as unsafe, or `check` has found an error |
//! | `refuse CODE` | this code refuses a format, which passes once the refusal is accepted |
//! | `warn CODE` | a format passes, but this code refuses it with `--strict` |
//! | `says TEXT`, `never TEXT` | the output has this text, or lacks it |

use std::os::unix::fs::symlink;
use std::process::{Command, Output};
use std::{env, fs, iter};

use crate::environment::has_panicked;
use crate::forms::{Form, Unavailable, binary, require_root};
use crate::golden;
use crate::suite::{Context, Suite};
use crate::tools::{require_mount_namespace, require_program, require_sandbox};
use crate::volumes::install_program;

/// A row must not count as refused because of a mistake in its command.
const REFUSALS: [&str; 3] = [
    "refused as unsafe",
    "--strict refuses",
    "--found-until has passed",
];

/// This advice would send the reader of `check` in a circle, or to a tool for dead clusters.
const NO_ADVICE_OF_CHECK: [&str; 2] = ["Run krabka-format check", "restore collect"];

/// One row of a table.
#[derive(Debug)]
pub struct Row {
    /// The subject and the name, as the name of a case.
    pub name: String,
    /// Whether the command acts as other users, or mounts file systems.
    pub needs_root: bool,
    /// The shell command.
    pub command: String,
    right: String,
    why: String,
}

/// Returns the rows of all tables of a command.
pub fn rows(command: &str) -> Vec<Row> {
    let entries = fs::read_dir(golden::path(&format!("commands/{command}"))).expect(command);
    let mut tables: Vec<_> = entries.map(|entry| entry.expect(command).path()).collect();
    tables.retain(|path| path.is_file());
    tables.sort();
    let mut rows = Vec::new();
    for table in tables {
        let subject = table.file_stem().expect("a name").to_string_lossy();
        let text = fs::read_to_string(&table).expect(&subject);
        rows.extend(text.lines().skip(1).map(|line| Row::parse(&subject, line)));
    }
    rows
}

/// Adds the rows of a command to its suite, as the cases `tables::SUBJECT::NAME`.
pub fn add(suite: Suite, command: &str) -> Suite {
    suite.group("tables", &[], |suite| {
        rows(command).into_iter().fold(suite, |suite, row| {
            suite.case_requiring(
                &row.requirement(),
                &[Form::Native],
                "the rows name the binary",
                &row.name.clone(),
                move |context| row.assert_claims(context),
            )
        })
    })
}

impl Row {
    fn parse(subject: &str, line: &str) -> Self {
        let columns: Vec<&str> = line.split('\t').collect();
        let [name, user @ ("root" | "any"), command, right, why, _basis] = columns[..] else {
            panic!("{subject}.tsv has a malformed row: {line}");
        };
        Self {
            name: format!("{subject}::{name}").replace(['-', '.'], "_"),
            needs_root: user == "root",
            command: command.into(),
            right: right.into(),
            why: why.into(),
        }
    }

    fn requirement(&self) -> Result<(), Unavailable> {
        if self.needs_root {
            require_root("the row acts as other users")?;
        }
        for program in ["strace", "git", "iconv"] {
            if self.command.contains(&format!("{program} ")) {
                require_program(program)?;
            }
        }
        if self.command.contains("--sandbox") {
            require_sandbox()?;
        }
        if self.command.contains("unshare -rm") {
            require_mount_namespace()?;
        }
        Ok(())
    }

    fn assert_claims(&self, context: &Context) {
        // Only another user needs a copy, which takes longer than most rows.
        if self.needs_root {
            install_program(context.dir());
        } else {
            context.create("bin");
            symlink(binary(), context.path("bin/krabka-format")).expect("a new link");
        }
        let output = run(context, "row", &self.command, "");
        for claim in self.right.split("; ") {
            self.assert_claim(context, claim, &output);
        }
        if self.command.contains(" check ") {
            let stdout = String::from_utf8_lossy(&output.stdout);
            let misleads = NO_ADVICE_OF_CHECK.iter().any(|text| stdout.contains(text));
            assert!(!misleads, "{output:?}");
        }
    }

    fn assert_claim(&self, context: &Context, claim: &str, output: &Output) {
        let Self { command, why, .. } = self;
        let [stdout, stderr] =
            [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
        let says = |text: &str| stdout.contains(text) || stderr.contains(text);
        let assert = |holds: bool| assert!(holds, "{claim}: {why}: {output:?}");
        assert(!has_panicked(&stderr));
        match claim.split_once(' ').unwrap_or((claim, "")) {
            ("pass", "") => assert(output.status.success()),
            ("exit", codes) => {
                let mut codes = codes.split(' ').map(|code| code.parse().expect(claim));
                assert(codes.any(|code| output.status.code() == Some(code)));
            }
            ("says", text) => assert(says(text)),
            ("never", text) => assert(!says(text)),
            ("refuse", "") if command.contains(" check ") => {
                assert(stdout.contains(" error") && matches!(output.status.code(), Some(2 | 3)));
            }
            ("refuse", "") => assert_refused(output, why),
            ("refuse", code) => {
                let codes = codes_to_accept(output, code, why);
                let accepted = run(context, "accepted", command, &codes);
                assert!(accepted.status.success(), "{why}: {accepted:?}");
                if offers_consent(output) {
                    // Consent names no code, so only this shows that the row's code refuses.
                    let others: Vec<&str> = codes.split(',').filter(|one| *one != code).collect();
                    assert_refused(&run(context, "others", command, &others.join(",")), why);
                }
            }
            ("warn", code) => {
                assert(output.status.success());
                let strict = run(context, "strict", &format!("{command} --strict"), "");
                codes_to_accept(&strict, code, why);
            }
            _ => panic!("{claim} is no claim"),
        }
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
