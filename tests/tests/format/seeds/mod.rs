//! Tests the bootstrap records ("seeds") other than feature levels: SCRAM credentials, ACLs, and
//! records that a program passes to the library.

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
