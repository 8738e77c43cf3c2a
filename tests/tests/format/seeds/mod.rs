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

use krabka_format_tests::suite::Suite;

pub(crate) fn cases(suite: Suite) -> Suite {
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
    .fold(suite, |suite, cases| cases(suite))
}
