//! Seeds of the metadata log besides feature levels: SCRAM credentials, access control entries, and
//! records that a program passes to the library. The cases follow the seeds from the command line
//! or the library to the written bytes, and check that no secret is shown.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite makes links and pipes itself"
)]

mod bytes;
mod checks;
mod file;
mod joined_values;
mod output;
mod permissions;
mod secrets;
mod support;

use krabka_format_tests::suite::Suite;

pub(crate) fn cases(suite: Suite) -> Suite {
    [
        bytes::cases,
        checks::cases,
        secrets::cases,
        file::cases,
        joined_values::cases,
        output::cases,
        permissions::cases,
    ]
    .into_iter()
    .fold(suite, |suite, cases| cases(suite))
}
