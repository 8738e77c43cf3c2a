//! Seeds of the metadata log besides feature levels: SCRAM credentials, access control entries, and
//! records that a program passes to the library. The cases follow the seeds from the command line
//! or the library to the written bytes, and check that no secret is shown.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite makes links and pipes itself"
)]

mod bytes;
mod checks;
mod discretion;
mod file;
mod joined;
mod lines;
mod readers;
mod support;

use std::process::ExitCode;

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

fn main() -> ExitCode {
    [
        bytes::cases,
        checks::cases,
        discretion::cases,
        file::cases,
        joined::cases,
        lines::cases,
        readers::cases,
    ]
    .into_iter()
    .fold(Suite::sampled_in(&Form::GUESTS), |suite, cases| {
        cases(suite)
    })
    .run()
}
