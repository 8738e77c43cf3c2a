//! What all commands share: the command line, the terminal, the forms and the documented examples.
//! The commands that need no disk, such as `random-uuid`, are here too.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod config_access;
mod examples;
mod features;
mod guides;
mod initial_controllers;
mod json_results;
mod readme;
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
        .group("config_access", &Form::FOREIGN, config_access::cases)
        .group("examples", &Form::FOREIGN, examples::cases)
        .group("features", &Form::FOREIGN, features::cases)
        .group("usability", &Form::FOREIGN, usability::cases)
        .group(
            "initial_controllers",
            &Form::FOREIGN,
            initial_controllers::cases,
        )
        .group("json_results", &Form::FOREIGN, json_results::cases)
        .group("same_in_all_forms", &[], same_in_all_forms::cases)
        .group("scripts", &Form::FOREIGN, scripts::cases)
        .group("smoke", &[], smoke::cases)
        .group("guides", &Form::FOREIGN, guides::cases)
        .group("readme", &Form::FOREIGN, readme::cases)
        .group("terminal", &Form::FOREIGN, terminal::cases)
        .group("wasi", &[], wasi::cases)
        .run()
}
