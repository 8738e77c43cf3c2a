//! Compatibility with Apache Kafka, with krabka, and with earlier releases of this program.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod confluent_server;
mod divergences;
mod golden_bytes;
mod newer_kafka;
mod released;

use std::process::ExitCode;

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

fn main() -> ExitCode {
    Suite::new()
        .group(
            "confluent_server",
            &Form::THIRD_PARTY,
            confluent_server::cases,
        )
        .group("divergences", &Form::GUESTS, divergences::cases)
        .group("golden_bytes", &[], golden_bytes::cases)
        .group("newer_kafka", &Form::THIRD_PARTY, newer_kafka::cases)
        .group("released", &Form::THIRD_PARTY, released::cases)
        .run()
}
