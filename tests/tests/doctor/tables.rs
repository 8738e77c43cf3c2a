//! Reads the tables of `tests/data/node-states`. Each row has a shell command that changes a
//! recorded disk, and what a real node then did.

use std::fs;

use krabka_format_tests::golden::{self, shell, unpack};
use krabka_format_tests::rows::Rows;
use krabka_format_tests::suite::Context;

pub(crate) const TABLES: [&str; 6] = [
    "states",
    "more",
    "broker",
    "controller",
    "replicated",
    "random",
];

/// The tables with hundreds of states, or with large disks.
const LONG_TABLES: [&str; 4] = ["more", "random", "used-states", "used-more"];

/// Returns the name and the rows of each case that takes a pass over a table. Only the pass in
/// `consistency` needs every row of the long tables after each change.
pub(crate) fn passes(case: &str, table: &str) -> [(String, Rows); 2] {
    let name = format!("{case}_{}", table.replace('-', "_"));
    let [sample, all] = if LONG_TABLES.contains(&table) {
        ["slow_", "exhaustive_"]
    } else {
        ["", "slow_"]
    };
    [
        (format!("{sample}{name}"), Rows::Sample),
        (format!("{all}{name}"), Rows::All),
    ]
}

/// A row of a table.
pub(crate) struct NodeState {
    pub(crate) table: &'static str,
    pub(crate) name: String,
    pub(crate) archive: String,
    pub(crate) command: String,
    /// The log directories, unless `server.properties` has them.
    pub(crate) directories: Option<Vec<String>>,
    /// The behaviour of the real node, as a verdict of `doctor`.
    pub(crate) outcome: String,
}

impl NodeState {
    pub(crate) fn all(table: &'static str) -> Vec<Self> {
        let disk = match table {
            "states" | "more" | "random" => "base",
            other => other,
        };
        let parse = |row: &str| {
            let columns: Vec<&str> = row.split('\t').collect();
            Self {
                table,
                name: columns[0].into(),
                archive: format!("node-states/{disk}.tar.gz"),
                command: columns[1].into(),
                directories: None,
                outcome: columns[2].into(),
            }
        };
        let text = golden::text(&format!("node-states/{table}.tsv"));
        text.lines().skip(1).map(parse).collect()
    }

    /// Creates the state in the directory of the case, and returns its log directories.
    pub(crate) fn unpack(&self, context: &Context) -> Vec<String> {
        unpack(&self.archive, context.dir());
        shell(&self.command, context.dir());
        self.directories.clone().unwrap_or_else(|| {
            let settings = fs::read_to_string(context.path("server.properties")).unwrap();
            let mut lines = settings.lines();
            let list = lines.find_map(|line| line.strip_prefix("log.dirs="));
            list.unwrap().split(',').map(Into::into).collect()
        })
    }
}
