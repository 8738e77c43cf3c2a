//! The command `doctor`, on the recorded disks and logs of real nodes.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod beyond_repair;
mod consistency;
mod directory_order;
mod false_starts;
mod findings;
mod krabka;
mod log_causes;
mod log_evidence;
mod log_formats;
mod logs;
mod misplaced_records;
mod moved_disks;
mod next_steps;
mod offers;
mod old_records;
mod other_logs;
mod secrets;
mod seeds_and_migrations;
mod stale_state;
mod tables;
mod used_disks;
mod verdicts;

use std::process::ExitCode;

use krabka_format_tests::command_tables;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

fn main() -> ExitCode {
    command_tables::add(Suite::new(), "doctor")
        .group(
            "misplaced_records",
            &Form::THIRD_PARTY,
            misplaced_records::cases,
        )
        .group("false_starts", &Form::THIRD_PARTY, false_starts::cases)
        .group("moved_disks", &Form::THIRD_PARTY, moved_disks::cases)
        .group("directory_order", &[], directory_order::cases)
        .group("findings", &Form::THIRD_PARTY, findings::cases)
        .group("krabka", &Form::THIRD_PARTY, krabka::cases)
        .group("log_causes", &Form::THIRD_PARTY, log_causes::cases)
        .group("log_evidence", &Form::THIRD_PARTY, log_evidence::cases)
        .group("log_formats", &Form::THIRD_PARTY, log_formats::cases)
        .group("logs", &Form::THIRD_PARTY, logs::cases)
        .group("consistency", &Form::THIRD_PARTY, consistency::cases)
        .group("stale_state", &Form::THIRD_PARTY, stale_state::cases)
        .group("next_steps", &Form::THIRD_PARTY, next_steps::cases)
        .group("offers", &[], offers::cases)
        .group("old_records", &Form::THIRD_PARTY, old_records::cases)
        .group("secrets", &Form::THIRD_PARTY, secrets::cases)
        .group("used_disks", &Form::THIRD_PARTY, used_disks::cases)
        .group("beyond_repair", &[], beyond_repair::cases)
        .group("other_logs", &[], other_logs::cases)
        .group("seeds_and_migrations", &[], seeds_and_migrations::cases)
        .group("verdicts", &Form::THIRD_PARTY, verdicts::cases)
        .run()
}
