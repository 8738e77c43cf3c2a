//! The command `format`, in every form. `in_memory/` has the crashes and faults, as the suite
//! `format_in_memory`.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod advice;
mod control_records;
mod decisions;
mod found_until;
mod kafka_disks;
mod kafka_layout;
mod kafka_version;
mod krabka_version;
mod owners;
mod parallel;
mod pasted_text;
mod regressions;
mod report;
mod reruns;
mod seeds;
mod warnings;
mod wrong_layout;

use std::process::ExitCode;

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

fn main() -> ExitCode {
    Suite::new()
        .group("advice", &Form::FOREIGN, advice::cases)
        .group("wrong_layout", &Form::FOREIGN, wrong_layout::cases)
        .group("decisions", &Form::GUESTS, decisions::cases)
        .group("found_until", &Form::FOREIGN, found_until::cases)
        .group("control_records", &Form::FOREIGN, control_records::cases)
        .group("kafka_disks", &Form::FOREIGN, kafka_disks::cases)
        .group("kafka_layout", &Form::FOREIGN, kafka_layout::cases)
        .group("kafka_version", &Form::FOREIGN, kafka_version::cases)
        .group("krabka_version", &Form::FOREIGN, krabka_version::cases)
        .group("owners", &[], owners::cases)
        .group("parallel", &Form::FOREIGN, parallel::cases)
        .group("pasted_text", &Form::FOREIGN, pasted_text::cases)
        .group("regressions", &[], regressions::cases)
        .group("report", &[], report::cases)
        .group("reruns", &Form::FOREIGN, reruns::cases)
        .group("seeds", &Form::GUESTS, seeds::cases)
        .group("warnings", &Form::FOREIGN, warnings::cases)
        .run()
}
