//! Real krabka nodes judge the formats, the guide, the manifest and `doctor`.
//!
//! `make test-nodes SUITE=krabka` runs these tests, as root. `KRABKA_BROKER` and `KRABKA_FORMATTER` are
//! the paths of krabka's programs. `KRABKA_FORMAT_RECORD=1` rewrites the tables in `tests/data/krabka`,
//! which `make test` replays.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    reason = "the tests damage disks, and print their table"
)]

/// Declares tests that each run in a network of their own.
macro_rules! trials {
    ($($name:ident),+ $(,)?) => {
        mod isolated {$(
            #[test]
            #[ignore = "needs krabka: make test-nodes SUITE=krabka"]
            fn $name() {
                crate::network::isolate(concat!(module_path!(), "::", stringify!($name)), super::$name);
            }
        )+}
    };
}

mod accidents;
mod broker;
mod check;
mod cluster;
mod disks;
mod formats;
mod formatter;
mod guide;
mod ledger;
mod manifest;
mod network;
mod outages;
