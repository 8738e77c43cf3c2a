//! Compares both formatters on sets of log directories, in many combinations of valid and damaged
//! states.

use std::collections::BTreeSet;

use krabka_format_kafka_tests::node::Node;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::tree::Tree;

use crate::both::{BothRuns, Fixture};
use crate::state::State::{
    self, Absent, Damaged, Empty, FileIsDirectory, Foreign, Formatted, Interrupted, Malformed,
    NoDirectoryId, Version0,
};
use crate::state::{CLUSTER_ID, DirectorySet, STATES, name};
use crate::support::Comparison;

impl DirectorySet {
    /// Returns the outcome that krabka-format must have. It follows from Kafka's run on a similar
    /// set, in which [`State::for_kafka`] has replaced some states.
    fn expected(&self, fixture: &Fixture, both: &BothRuns) -> Outcome {
        let path = |number: usize| fixture.path(&name(number));
        // Listed: a foreign directory is refused.
        if let Some(number) = self.first(|state| state == Foreign) {
            let path = path(number);
            return Outcome::Refused(format!(
                "Log directory {path} is not empty, and has no meta.properties: it holds data, \
                 which krabka-format did not write. Check the path. A new node needs an empty directory."
            ));
        }
        // Listed: a metadata log directory that cannot be read is refused too,
        // with the message of Kafka's broker.
        let metadata = self.metadata.unwrap_or(0);
        if self.states[metadata].is_unreadable() {
            return Outcome::Refused(format!(
                "Encountered I/O error in metadata log directory {}. Cannot continue.",
                path(metadata)
            ));
        }
        if both.kafka.exit != 0 {
            let message = both.kafka.message();
            let already = |number| {
                format!(
                    "Log directory {} is already formatted. Use --ignore-formatted to ignore \
                     this directory and format the others.",
                    path(number)
                )
            };
            // Listed: the message names the first directory in krabka-format's order, not in the
            // order of a hash map.
            let names_one = (0..self.states.len()).any(|number| message == already(number));
            let first = self.first(State::is_formatted);
            return Outcome::Refused(match first {
                Some(first) if names_one => already(first),
                _ => message.to_owned(),
            });
        }
        Outcome::Succeeded(common_lines(&both.kafka.stdout))
    }
}

#[derive(Debug, PartialEq)]
enum Outcome {
    /// Exit 3, with this last line on standard error.
    Refused(String),
    /// Exit 0, with these lines on standard output. Listed: their order may differ.
    Succeeded(BTreeSet<String>),
    Other(i32),
}

/// Returns the lines that both programs print.
fn common_lines(stdout: &str) -> BTreeSet<String> {
    let common = ["Formatting ", "I/O error ", "All of the "];
    let lines = stdout.lines();
    lines
        .filter(|line| common.iter().any(|start| line.starts_with(start)))
        .map(str::to_owned)
        .collect()
}

fn our_outcome(both: &BothRuns) -> Outcome {
    match both.ours.code {
        0 => Outcome::Succeeded(common_lines(&both.ours.stdout)),
        3 => Outcome::Refused(
            both.ours
                .stderr
                .lines()
                .next_back()
                .unwrap_or_default()
                .to_owned(),
        ),
        code => Outcome::Other(code),
    }
}

/// Returns the pairs of a `meta.properties`, without the random directory id.
fn pairs(tree: &Tree, path: &str) -> Option<BTreeSet<String>> {
    let file = tree.bytes(path)?;
    let text = String::from_utf8_lossy(file);
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    Some(
        lines
            .filter(|line| !line.starts_with("directory.id="))
            .map(str::to_owned)
            .collect(),
    )
}

/// Runs both programs on one set, and compares their output and the files that they leave.
fn compare(comparison: &mut Comparison, fixture: &Fixture, release: Release, set: &DirectorySet) {
    let node = set.node(fixture);
    fixture.prepare(|directory| set.build(directory, State::for_kafka));
    let kafka = fixture.run_kafka(release, &set.for_kafka().node(fixture));
    let kafka_tree = Tree::capture(&fixture.log_root());
    fixture.prepare(|directory| set.build(directory, |state| state));
    let before = Tree::capture(&fixture.log_root());
    let our_run = fixture.run_ours(Form::Native, &node);
    let our_tree = Tree::capture(&fixture.log_root());
    let both = BothRuns {
        kafka,
        kafka_tree,
        ours: our_run,
        our_tree,
    };

    let case = || format!("{release}: {set:?}\n{both}");
    let expected = set.expected(fixture, &both);
    let ours = our_outcome(&both);
    let succeeds = matches!(expected, Outcome::Succeeded(_));
    comparison.equal(case(), &expected, &ours);
    if comparison.cases().is_multiple_of(20) {
        fixture.prepare(|directory| set.build(directory, |state| state));
        let sandboxed = fixture.run_ours(Form::Sandboxed, &node);
        let output = |run: &Run| (run.code, run.stdout.clone(), run.stderr.clone());
        comparison.equal(case(), &output(&both.ours), &output(&sandboxed));
    }
    if !succeeds {
        let changes = before.differences(&both.our_tree);
        comparison.check(case(), changes.is_empty(), || format!("touched: {changes}"));
        return;
    }
    for (number, state) in set.states.iter().enumerate() {
        let file = format!("{}/meta.properties", name(number));
        if matches!(state, Absent | Empty | Interrupted) {
            let expected_pairs = pairs(&both.kafka_tree, &file);
            comparison.equal(case(), &expected_pairs, &pairs(&both.our_tree, &file));
            comparison.check(case(), expected_pairs.is_some(), || {
                format!("Kafka wrote no {file}")
            });
        } else {
            // Neither program changes a directory that it does not format.
            let path = name(number);
            let is_same = |a: &Tree, b: &Tree| {
                let entries = |tree: &Tree| {
                    let below = format!("{path}/");
                    let contents = tree.contents().into_iter();
                    contents
                        .filter(|(at, _)| *at == path || at.starts_with(&below))
                        .collect::<Vec<_>>()
                };
                entries(a) == entries(b)
            };
            let is_unchanged = is_same(&before, &both.our_tree);
            comparison.check(case(), is_unchanged, || format!("{path} was touched"));
        }
    }
}

/// The cases are every pair of states, with and without `--ignore-formatted`.
#[test]
fn sets_of_two_directories_are_treated_as_by_kafka() {
    let mut comparison = Comparison::new();
    let fixture = Fixture::new();
    for first in STATES {
        for second in STATES {
            for ignore_formatted in [false, true] {
                for release in Release::ALL {
                    let states = vec![first, second];
                    let set = DirectorySet {
                        states,
                        metadata: None,
                        ignore_formatted,
                    };
                    compare(&mut comparison, &fixture, release, &set);
                }
            }
        }
    }
    comparison.end(1024);
}

/// The cases are random sets of one to five directories. Any of them may be the
/// metadata log directory.
#[test]
fn sets_of_many_directories_are_treated_as_by_kafka() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let fixture = Fixture::new();
    let all: Vec<&State> = STATES.iter().collect();
    // With `--ignore-formatted`, both programs continue if a data directory has one of these
    // states.
    let accepted_states = [
        &Absent,
        &Empty,
        &Formatted,
        &NoDirectoryId,
        &Damaged,
        &Version0,
    ];
    for number in 0..300 {
        let count = 1 + random.below(5);
        let from: &[&State] = if random.below(3) == 0 {
            &all
        } else {
            &accepted_states
        };
        let states: Vec<State> = (0..count).map(|_| *random.pick(from)).collect();
        let metadata = (random.below(3) == 0)
            .then(|| random.below(u64::try_from(count).expect("few directories")));
        let ignore_formatted = random.below(4) != 0;
        let set = DirectorySet {
            states,
            metadata,
            ignore_formatted,
        };
        compare(&mut comparison, &fixture, Release::ALL[number % 2], &set);
    }
    comparison.end(300);
}

/// Both programs print the same if krabka-format has already formatted the node.
#[test]
fn sets_that_are_formatted_are_reported_as_by_kafka() {
    let mut comparison = Comparison::new();
    let fixture = Fixture::new();
    for release in Release::ALL {
        for ignore_formatted in [false, true] {
            fixture.prepare(|_| ());
            let set = DirectorySet {
                states: vec![Absent, Absent],
                metadata: Some(1),
                ignore_formatted: false,
            };
            let first = fixture.run_ours(Form::Native, &set.node(&fixture));
            first.assert_code(0);
            let before = Tree::capture(&fixture.log_root());
            let set = DirectorySet {
                ignore_formatted,
                ..set
            };
            let node = set.node(&fixture);
            let kafka = fixture.run_kafka(release, &node);
            let kafka_tree = Tree::capture(&fixture.log_root());
            let our_run = fixture.run_ours(Form::Native, &node);
            let our_tree = Tree::capture(&fixture.log_root());
            let both = BothRuns {
                kafka,
                kafka_tree,
                ours: our_run,
                our_tree,
            };
            let formatted = DirectorySet {
                states: vec![Formatted, Formatted],
                ..set
            };
            let case = format!("{release}: {ignore_formatted}\n{both}");
            comparison.equal(
                &case,
                &formatted.expected(&fixture, &both),
                &our_outcome(&both),
            );
            let changes = before.differences(&both.our_tree);
            comparison.check(&case, changes.is_empty(), || changes.clone());
        }
    }
    comparison.end(8);
}

/// Kafka's formatter leaves out a metadata log directory that it cannot read, and the node then
/// fails to start. krabka-format refuses the directory at once, with the message that the node
/// prints when it fails.
#[test]
fn sets_without_a_readable_metadata_log_directory_do_not_start() {
    let fixture = Fixture::new();
    for release in Release::ALL {
        for state in [Damaged, Malformed, FileIsDirectory] {
            let set = DirectorySet {
                states: vec![state, Empty],
                metadata: None,
                ignore_formatted: false,
            };
            let node = set.node(&fixture);
            let both = fixture.both(release, &node, |directory| {
                set.build(directory, |state| state);
            });
            assert_eq!(both.kafka.exit, 0, "{release}: {both}");
            // Kafka logs the file that it cannot read, with a stack trace.
            let logged = format!(
                "Error while reading meta.properties file {}/meta.properties\n",
                fixture.path("d0")
            );
            assert!(both.kafka.stderr.contains(&logged), "{release}: {both}");
            let cause = both.ours.stderr.lines().next().unwrap_or_default();
            assert!(
                cause.contains(&fixture.path("d0")) && !both.ours.stderr.contains("\tat "),
                "{both}"
            );
            fixture.prepare(|directory| set.build(directory, |state| state));
            fixture.run_kafka(release, &node);
            let error = fixture.boot(release, &node).expect_err("it cannot start");
            let last = both.ours.stderr.lines().next_back();
            assert_eq!(Some(error.message.as_str()), last, "{release}: {both}");
        }
    }
}

/// In both releases, the checks at a node's start accept a set that krabka-format formatted.
#[test]
fn kafka_boots_on_sets_that_we_format() {
    let fixture = Fixture::new();
    for release in Release::ALL {
        let set = DirectorySet {
            states: vec![Absent, Empty, Absent],
            metadata: Some(2),
            ignore_formatted: false,
        };
        let node = set.node(&fixture);
        fixture.prepare(|directory| set.build(directory, |state| state));
        fixture.run_ours(Form::Native, &node).assert_code(0);
        let before = Tree::capture(&fixture.log_root());
        let found = fixture.boot(release, &node);
        let found = found.unwrap_or_else(|error| panic!("{release}: {error}"));
        for part in ["d2", "version=1", "nodeId=1", CLUSTER_ID] {
            assert!(found.contains(part), "{release}: {part} is not in {found}");
        }
        // The start changes nothing.
        let changes = before.differences(&Tree::capture(&fixture.log_root()));
        assert!(changes.is_empty(), "{release}: {changes}");
    }
}

/// Both programs read the list of log directories in the same way. The cases have blanks,
/// repetitions, and a metadata log directory inside or outside the list. Listed: krabka-format
/// drops an empty entry.
#[test]
fn sets_from_a_list_match_kafka() {
    let mut comparison = Comparison::new();
    let fixture = Fixture::new();
    let a = fixture.path("a");
    let b = fixture.path("b");
    let c = fixture.path("c");
    let lists = [
        a.clone(),
        format!("{a},{b}"),
        format!("{b},{a}"),
        format!("{a} , {b}"),
        format!("{a}\t,\t{b}"),
        format!("{a},{a}"),
        format!("{a},{b},{a}"),
        format!("{a},{b},{c}"),
    ];
    for list in &lists {
        for metadata in [None, Some(&a), Some(&c)] {
            for release in Release::ALL {
                let mut node = Node::new(CLUSTER_ID, std::slice::from_ref(list));
                node.metadata_log_dir = metadata.cloned();
                node.flags.push("--release-version=4.3".to_owned());
                let both = fixture.both(release, &node, |_| ());
                let case = format!("{release}: {list:?} {metadata:?}\n{both}");
                let expected = common_lines(&both.kafka.stdout);
                comparison.equal(&case, &Outcome::Succeeded(expected), &our_outcome(&both));
                comparison.check(&case, both.kafka.exit == 0, String::new);
            }
        }
    }
    let mut node = Node::new(CLUSTER_ID, &[format!("{a},,{b}")]);
    node.flags.push("--release-version=4.3".to_owned());
    for release in Release::ALL {
        let both = fixture.both(release, &node, |_| ());
        let message = "Configuration 'log.dirs' values must not be empty.";
        comparison.equal(release, &message, &both.kafka.message());
        comparison.equal(release, &0, &both.ours.code);
    }
    comparison.end(90);
}

/// Listed: krabka-format treats two spellings as one directory, and refuses a directory inside
/// another. Kafka formats them all.
#[test]
fn sets_of_one_directory_in_two_spellings_or_nested_differ_as_listed() {
    let fixture = Fixture::new();
    let [a, slash, inside] = ["a", "a/", "a/b"].map(|name| fixture.path(name));
    for release in Release::ALL {
        for (second, code, lines) in [(&slash, 0, 1), (&inside, 3, 0)] {
            let mut node = Node::new(CLUSTER_ID, &[a.clone(), second.clone()]);
            node.flags.push("--release-version=4.3".to_owned());
            let both = fixture.both(release, &node, |_| ());
            let formatting = |stdout: &str| stdout.matches("Formatting ").count();
            assert_eq!(both.kafka.exit, 0, "{release}: {both}");
            assert_eq!(formatting(&both.kafka.stdout), 2, "{release}: {both}");
            assert_eq!(both.ours.code, code, "{release}: {both}");
            assert_eq!(formatting(&both.ours.stdout), lines, "{release}: {both}");
        }
    }
}
