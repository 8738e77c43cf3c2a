//! A guest makes random calls on log directories in every state, while the test changes them as
//! another process would.
//!
//! After each call, the disk may have changed only as `docs/internals/sandbox.md` permits, and the
//! guest must not have learned anything that it may not read or list.
//!
//! `KRABKA_FORMAT_SEED` chooses other calls, and `KRABKA_FORMAT_SEQUENCES` sets the
//! number of sequences.
#![expect(clippy::arithmetic_side_effects, reason = "a test counts what it does")]

mod calls;
#[path = "../../../../../tests/src/random.rs"]
#[expect(
    dead_code,
    unreachable_pub,
    reason = "it is the generator of the other tests, which use all of it"
)]
mod random;
mod rules;
mod tree;

use std::collections::BTreeSet;

use krabka_format_disks::dump::OutputFormat;

use super::puppet::{AS_DIRECTORY, BUFFER, Puppet};
use super::*;
use calls::{CALLS, OpenHandles, RandomCall, draw};
use random::Random;
use rules::{Command, Rules};
use tree::{LOG_DIRECTORIES, Tree};

const SEED_VARIABLE: &str = "KRABKA_FORMAT_SEED";
const SEQUENCES_VARIABLE: &str = "KRABKA_FORMAT_SEQUENCES";

/// The number of sequences, and the number of calls in each sequence.
const SEQUENCES: u64 = 40;
const CALLS_PER_SEQUENCE: usize = 150;

fn number_from_env(variable: &str, default: u64) -> u64 {
    let value = std::env::var(variable).unwrap_or_default();
    if value.is_empty() {
        return default;
    }
    value.parse().expect("it is a number")
}

/// The counts of all sequences. They show that some calls succeeded, and that some
/// changed something. If none did, the test would check nothing.
#[derive(Default)]
struct Counts {
    calls: usize,
    succeeded: BTreeSet<&'static str>,
    changes: usize,
    sealed: usize,
}

#[test]
fn slow_random_calls_stay_within_the_grant() {
    let seed = number_from_env(SEED_VARIABLE, 1);
    let sequences = number_from_env(SEQUENCES_VARIABLE, SEQUENCES);
    let guest = guest::load_hostile("puppet").expect("it was compiled");
    let mut counts = Counts::default();
    for index in 0..sequences {
        let seed = seed.wrapping_add(index);
        let mut sequence = Sequence::new(seed, &guest);
        sequence.run(&mut counts);
        if sequences == 1 {
            print!("{}", sequence.trace);
        }
        sequence.end();
    }
    if sequences >= SEQUENCES {
        // Only the calls in `REFUSED` fail every time. `proc_exit` is one of them, because it ends
        // the guest and does not return.
        let refused: Vec<&str> = CALLS
            .iter()
            .map(|call| call.name)
            .filter(|name| !counts.succeeded.contains(name))
            .collect();
        assert_eq!(refused, calls::REFUSED);
        assert!(counts.changes > counts.calls / 200, "{}", counts.changes);
        assert!(counts.sealed > counts.calls / 20, "{}", counts.sealed);
    }
    println!(
        "{} calls in {sequences} sequences from {SEED_VARIABLE}={seed}: {} changes, {} calls after \
         a meta.properties had appeared",
        counts.calls, counts.changes, counts.sealed
    );
}

/// One run of the guest.
struct Sequence {
    random: Random,
    tree: Tree,
    rules: Rules,
    puppet: Puppet,
    /// The log directories that the guest was given.
    names: Vec<&'static str>,
    open: OpenHandles,
    /// The calls so far, to be shown if the test fails.
    trace: String,
}

impl Sequence {
    fn new(seed: u64, guest: &Module) -> Self {
        let mut random = Random::new(seed);
        let tree = Tree::new();
        let names: BTreeSet<&'static str> = (0..=random.below(3))
            .map(|_| LOG_DIRECTORIES[random.below(9)])
            .collect();
        let names: Vec<&'static str> = names.into_iter().collect();
        let kind = match random.below(10) {
            0 => Command::DryRun,
            1 => Command::Dump,
            _ => Command::Format,
        };
        let paths: Vec<String> = names.iter().map(|name| tree.path(name)).collect();
        let opened = match kind {
            Command::Format => handles::open(&paths, false),
            Command::DryRun => handles::open(&paths, true),
            Command::Dump => {
                let mut paths = paths;
                paths.push(tree.path(tree::FILE));
                handles::open_to_read(&paths, OutputFormat::Text)
            }
        };
        let puppet = Puppet::new(guest, opened);
        let rules = Rules::new(kind, &tree, &names);
        let trace = format!("{SEED_VARIABLE}={seed} {SEQUENCES_VARIABLE}=1\n{kind:?} {names:?}\n");
        Self {
            random,
            tree,
            rules,
            puppet,
            open: OpenHandles {
                directories: (3..).take(names.len()).collect(),
                partitions: Vec::new(),
                files: vec![1, 2],
            },
            names,
            trace,
        }
    }

    fn run(&mut self, counts: &mut Counts) {
        for _ in 0..CALLS_PER_SEQUENCE {
            if self.random.below(25) == 0 {
                let change = self.tree.interfere(&mut self.random, &self.names);
                self.log(&format!("somebody else {change}"));
                self.rules.refresh(&self.tree);
            }
            let drawn = draw(&mut self.random, &self.open);
            self.log(&drawn.to_string());
            counts.calls += 1;
            self.execute(&drawn, counts);
            self.rules
                .assert_only_permitted_changes(&self.tree, &self.trace);
            counts.changes += usize::from(self.rules.changed());
            counts.sealed += usize::from(self.rules.any_sealed());
            if drawn.fills_a_buffer {
                self.assert_no_secret_leaked();
            }
        }
    }

    /// Makes a call. The sequence continues even if the call would end a guest.
    fn execute(&mut self, drawn: &RandomCall, counts: &mut Counts) {
        for (which, path) in drawn.paths.iter().enumerate() {
            self.puppet.path(which, path);
        }
        self.puppet.prepare(&drawn.text);
        match self.puppet.call(drawn.name, &drawn.arguments) {
            Ok(0) => {
                counts.succeeded.insert(drawn.name);
                self.record_result(drawn);
            }
            Ok(error) => self.log(&format!("  error {error}")),
            Err(error) => {
                let line = match exit_code(error) {
                    Ok(code) => format!("exit code {code}"),
                    Err(error) => error.to_string(),
                };
                assert!(!line.contains('\n'), "{}{line}", self.trace);
                self.log(&format!("  {line}"));
            }
        }
    }

    fn log(&mut self, line: &str) {
        self.trace.extend(["  ", line, "\n"]);
    }

    /// Records the result of a successful call.
    fn record_result(&mut self, drawn: &RandomCall) {
        match drawn.name {
            "path_open" if drawn.returns_a_number => {
                let opened = self.puppet.result();
                self.log(&format!("  is {opened}"));
                if drawn.arguments[4] & AS_DIRECTORY == 0 {
                    self.open.files.push(opened);
                } else {
                    self.open.directories.push(opened);
                    if drawn.paths[0].ends_with(b"__cluster_metadata-0") {
                        self.open.partitions.push(opened);
                    }
                }
            }
            "fd_close" | "fd_renumber" => self.open.forget(drawn.arguments[0]),
            "path_filestat_get" | "fd_filestat_get" if drawn.returns_a_number => {
                let inode = self.puppet.result_inode();
                let is_allowed = self.rules.may_inspect(&self.tree, inode);
                assert!(
                    is_allowed,
                    "{}the guest knows the inode {inode}",
                    self.trace
                );
            }
            _ => {}
        }
    }

    /// Asserts that no secret is in the guest's buffer.
    fn assert_no_secret_leaked(&mut self) {
        let buffer = &mut self.puppet.memory()[BUFFER..];
        for secret in self.rules.secrets() {
            let found = buffer
                .windows(secret.len())
                .any(|window| window == secret.as_bytes());
            assert!(
                !found,
                "{}the guest knows the secret {secret:?}",
                self.trace
            );
        }
        buffer.fill(0);
    }

    fn end(self) {
        let overwritten = self.tree.overwritten();
        assert!(overwritten.is_empty(), "{}{overwritten:?}", self.trace);
        let printed = self.puppet.into_output();
        let printed = String::from_utf8_lossy(&printed);
        let has_control_character = printed.contains(|c: char| c.is_control() && c != '\n');
        assert!(
            !has_control_character,
            "{}the guest printed {printed:?}",
            self.trace
        );
    }
}
