//! Tests the parts that all commands share: the command line, terminal output, the forms (native,
//! sandboxed and WASI) and the documented examples. Also tests the commands that need no disk.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod config_access;
mod examples;
mod explanations;
mod features;
mod guides;
mod help;
mod init_advice;
mod initial_controllers;
mod json_results;
mod readme;
mod rust_examples;
mod same_in_all_forms;
mod scripts;
mod smoke;
mod terminal;
mod usability;
mod wasi;

use std::process::ExitCode;

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

fn main() -> ExitCode {
    Suite::new()
        .group("config_access", &Form::THIRD_PARTY, config_access::cases)
        .group("examples", &Form::THIRD_PARTY, examples::cases)
        .group("explanations", &[], explanations::cases)
        .group("features", &Form::THIRD_PARTY, features::cases)
        .group("usability", &Form::THIRD_PARTY, usability::cases)
        .group(
            "initial_controllers",
            &Form::THIRD_PARTY,
            initial_controllers::cases,
        )
        .group("json_results", &Form::THIRD_PARTY, json_results::cases)
        .group("same_in_all_forms", &[], same_in_all_forms::cases)
        .group("scripts", &Form::THIRD_PARTY, scripts::cases)
        .group("smoke", &[], smoke::cases)
        .group("guides", &Form::THIRD_PARTY, guides::cases)
        .group("help", &Form::THIRD_PARTY, help::cases)
        .group("init_advice", &[], init_advice::cases)
        .group("readme", &Form::THIRD_PARTY, readme::cases)
        .group("terminal", &Form::THIRD_PARTY, terminal::cases)
        .group("wasi", &[], wasi::cases)
        .run()
}
