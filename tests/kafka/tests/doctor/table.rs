//! The tables in `tests/data/node-states`.

use std::fmt::{self, Write as _};
use std::{env, fs};

use krabka_format_tests::golden;

/// The names of the tables, each with the name of its disk.
const TABLES: [(&str, &str); 6] = [
    ("states", "base"),
    ("more", "base"),
    ("broker", "broker"),
    ("controller", "controller"),
    ("replicated", "replicated"),
    ("random", "base"),
];

/// A node's behaviour on a disk, ordered from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Verdict {
    /// All records are read, and every partition takes a write that can be read.
    Starts,
    /// The node runs, but lacks records or refuses writes.
    Degraded,
    /// The process exits, or never becomes ready.
    Fails,
}

impl Verdict {
    pub(crate) fn parse(word: &str) -> Option<Self> {
        let all = [Self::Starts, Self::Degraded, Self::Fails];
        all.into_iter().find(|verdict| verdict.to_string() == word)
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Starts => "starts",
            Self::Degraded => "degraded",
            Self::Fails => "fails",
        })
    }
}

/// A row of a table.
#[derive(Debug, Clone)]
pub(crate) struct State {
    pub(crate) table: &'static str,
    pub(crate) disk: &'static str,
    pub(crate) name: String,
    /// The shell command that changes the unpacked disk.
    pub(crate) command: String,
    /// The recorded behaviour of Kafka 4.3.1. A new row has only the first two columns.
    pub(crate) node: Option<Verdict>,
    pub(crate) fatal_line: String,
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.table, self.name)
    }
}

/// Returns the rows of all tables.
pub(crate) fn all() -> Vec<State> {
    let mut states = Vec::new();
    for (table, disk) in TABLES {
        let text = golden::text(&format!("node-states/{table}.tsv"));
        for line in text.lines().skip(1) {
            let mut columns = line.split('\t').map(str::to_owned);
            states.push(State {
                table,
                disk,
                name: columns.next().expect("a row has a name"),
                command: columns.next().expect("a row has a command"),
                node: columns.next().and_then(|word| Verdict::parse(&word)),
                fatal_line: columns.next().unwrap_or_default(),
            });
        }
    }
    states
}

/// Returns the row `TABLE/NAME`.
pub(crate) fn named(name: &str) -> State {
    let state = all().into_iter().find(|state| state.to_string() == name);
    state.unwrap_or_else(|| panic!("there is no state {name}"))
}

/// Returns the rows that the variable `STATES` lists as `TABLE` or `TABLE/NAME`, if it lists any.
pub(crate) fn chosen() -> Option<Vec<State>> {
    let words = env::var("STATES").unwrap_or_default();
    let rows = |word: &str| {
        let table: Vec<State> = all().into_iter().filter(|row| row.table == word).collect();
        if table.is_empty() {
            vec![named(word)]
        } else {
            table
        }
    };
    let states: Vec<State> = words.split_whitespace().flat_map(rows).collect();
    (!states.is_empty()).then_some(states)
}

/// Replaces the rows of a table.
pub(crate) fn write(table: &str, states: &[State]) {
    let mut text = "name\tcommand\tnode\tfatal_line\n".to_owned();
    for state in states {
        write!(text, "{}\t{}", state.name, state.command).unwrap();
        if let Some(node) = state.node {
            write!(text, "\t{node}\t{}", state.fatal_line).unwrap();
        }
        text.push('\n');
    }
    let path = golden::path("node-states").join(format!("{table}.tsv"));
    fs::write(path, text).unwrap();
}
