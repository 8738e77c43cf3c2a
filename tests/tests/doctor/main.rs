//! The command `doctor`, on the recorded disks and logs of real nodes.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod consistency;
mod findings;
mod log_evidence;
mod log_formats;
mod logs;
mod misplaced_records;
mod next_steps;
mod old_records;
mod stale_state;
mod used_disks;
mod verdicts;

use std::process::ExitCode;

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

/// The tables with hundreds of states, or with large disks.
const SLOW_TABLES: [&str; 4] = ["more", "random", "used-states", "used-more"];

/// Returns the name of a case that goes through a table of recorded states. `make test SLOW=yes` runs
/// the cases whose names begin with `slow_`.
fn name_of_table(case: &str, table: &str) -> String {
    let name = format!("{case}_{}", table.replace('-', "_"));
    if SLOW_TABLES.contains(&table) {
        return format!("slow_{name}");
    }
    name
}

fn main() -> ExitCode {
    Suite::new()
        .group(
            "misplaced_records",
            &Form::FOREIGN,
            misplaced_records::cases,
        )
        .group("findings", &Form::FOREIGN, findings::cases)
        .group("log_evidence", &Form::FOREIGN, log_evidence::cases)
        .group("log_formats", &Form::FOREIGN, log_formats::cases)
        .group("logs", &Form::FOREIGN, logs::cases)
        .group("consistency", &Form::FOREIGN, consistency::cases)
        .group("stale_state", &Form::FOREIGN, stale_state::cases)
        .group("next_steps", &Form::FOREIGN, next_steps::cases)
        .group("old_records", &Form::FOREIGN, old_records::cases)
        .group("used_disks", &Form::FOREIGN, used_disks::cases)
        .group("verdicts", &Form::FOREIGN, verdicts::cases)
        .run()
}
