//! Real nodes judge the rules about security and about several nodes.
//! `KRABKA_FORMAT_CASES=sasl,tls-pem` limits the whole table to the names that begin so.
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
