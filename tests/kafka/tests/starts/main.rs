//! Compares the rules of `check` about security and about several nodes with real starts.
//! `KRABKA_FORMAT_CASES=sasl,tls-pem` selects cases by the prefixes of their names.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    reason = "the tests look at the real file system, and print their table"
)]

mod classes;
mod containers;
mod jaas;
mod java_options;
mod logs;
mod strict;
mod table;
