//! The command `format`, in every form. `in_memory/` has the crashes and faults, as the suite
//! `format_in_memory`.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod advice;
mod control_records;
mod decisions;
mod first_format;
mod found_until;
mod kafka_disks;
mod kafka_layout;
mod kafka_version;
mod krabka_version;
mod lost_markers;
mod metadata_disk;
mod missing_disks;
mod mounts;
mod owners;
mod parallel;
mod pasted_text;
mod regressions;
mod report;
mod reruns;
mod seeds;
mod shared_volumes;
mod warnings;
mod wrong_layout;

use std::process::ExitCode;

use krabka_format_tests::command_tables;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

fn main() -> ExitCode {
    command_tables::add(Suite::new(), "format")
        .group("advice", &Form::THIRD_PARTY, advice::cases)
        .group("wrong_layout", &Form::THIRD_PARTY, wrong_layout::cases)
        .group("decisions", &Form::GUESTS, decisions::cases)
        .group("first_format", &Form::THIRD_PARTY, first_format::cases)
        .group("found_until", &Form::THIRD_PARTY, found_until::cases)
        .group(
            "control_records",
            &Form::THIRD_PARTY,
            control_records::cases,
        )
        .group("kafka_disks", &Form::THIRD_PARTY, kafka_disks::cases)
        .group("kafka_layout", &Form::THIRD_PARTY, kafka_layout::cases)
        .group("kafka_version", &Form::THIRD_PARTY, kafka_version::cases)
        .group("krabka_version", &Form::THIRD_PARTY, krabka_version::cases)
        .group("lost_markers", &Form::THIRD_PARTY, lost_markers::cases)
        .group("missing_disks", &Form::GUESTS, missing_disks::cases)
        .group("metadata_disk", &Form::THIRD_PARTY, metadata_disk::cases)
        .group("mounts", &[], mounts::cases)
        .group("owners", &[], owners::cases)
        .group("parallel", &Form::THIRD_PARTY, parallel::cases)
        .group("pasted_text", &Form::THIRD_PARTY, pasted_text::cases)
        .group("regressions", &[], regressions::cases)
        .group("report", &[], report::cases)
        .group("reruns", &Form::THIRD_PARTY, reruns::cases)
        .group("seeds", &Form::GUESTS, seeds::cases)
        .group("shared_volumes", &[], shared_volumes::cases)
        .group("warnings", &Form::THIRD_PARTY, warnings::cases)
        .run()
}
