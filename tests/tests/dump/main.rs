//! `krabka-format dump`. For intact logs and snapshots, it prints the same
//! lines as Kafka's own tool. For damaged files, it names the damage.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite makes directories, links and pipes itself"
)]

mod changing_files;
mod command_line;
mod compressed;
mod damage;
mod directory;
mod filter;
mod follow;
mod golden;
mod json;
mod log_kind;
mod manifest;
mod output;
mod parallel;
mod partitions;
mod properties;
mod records;
mod replay;
mod restored;
mod search;
mod state;
mod support;
mod unreadable;
mod verify;

use std::process::ExitCode;

use krabka_format_tests::command_tables;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

fn main() -> ExitCode {
    [
        golden::cases,
        changing_files::cases,
        command_line::cases,
        compressed::cases,
        damage::cases,
        directory::cases,
        filter::cases,
        follow::cases,
        json::cases,
        state::cases,
        manifest::cases,
        output::cases,
        partitions::cases,
        properties::cases,
        log_kind::cases,
        replay::cases,
        restored::cases,
        search::cases,
        verify::cases,
        parallel::cases,
        unreadable::cases,
    ]
    .into_iter()
    .fold(
        command_tables::add(Suite::sampled_in(&Form::THIRD_PARTY), "dump"),
        |suite, cases| cases(suite),
    )
    .run()
}
