//! Starts Kafka 4.3.1 on disk states, and records the results in `tests/data/node-states`.

use std::sync::Mutex;

use krabka_format_kafka_tests::release::Release;

use crate::disk::Disk;
use crate::table::{self, State};
use crate::workers;

/// Records the rows that `STATES` lists, or else the rows that have no result yet.
#[test]
#[ignore = "changes tests/data/node-states"]
fn write_results() {
    let new = || {
        table::all()
            .into_iter()
            .filter(|state| state.node.is_none())
            .collect()
    };
    let states: Vec<State> = table::chosen().unwrap_or_else(new);
    let table_lock = Mutex::new(());
    workers::map(Release::V4_3_1, &states, |runner, state| {
        let outcome = runner.trial(&Disk::in_state(state));
        println!("{state}\t{}\t{}", outcome.verdict, outcome.fatal_line);
        let _guard = table_lock.lock().unwrap();
        let mut rows = table::all();
        rows.retain(|row| row.table == state.table);
        let row = rows.iter_mut().find(|row| row.name == state.name).unwrap();
        row.node = Some(outcome.verdict);
        row.fatal_line = outcome.fatal_line;
        table::write(state.table, &rows);
    });
}
