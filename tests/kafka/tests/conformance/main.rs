//! Compares krabka-format with Apache Kafka's own classes and tools. The tests belong to the rows
//! of `docs/reference/kafka-compatibility.md`, and have fixed and random cases.
//!
//! A difference that is not in `docs/reference/kafka-compatibility.md` fails the test. The word
//! *Listed* in a comment marks a difference that is there. `KRABKA_FORMAT_SEED`
//! chooses other random cases.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite uses the real file system itself, not through the tested programs"
)]

mod acls;
mod boots;
mod both;
mod bytes;
mod commands;
mod directory_sets;
mod faults;
mod features;
mod ids;
mod locks;
mod logins;
mod properties;
mod queries;
mod scram;
mod starts;
mod state;
mod support;
mod usages;
mod voters;
