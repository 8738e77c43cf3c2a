//! Compares the check of keys and values with Kafka's own classes, and with real starts.
//! `make test-nodes SUITE=keys` also runs the ignored tests.
#![allow(
    clippy::disallowed_methods,
    reason = "the tests look at the real file system, beside the program under test"
)]
#![allow(clippy::print_stdout, reason = "the results are reports")]

mod starts;
mod table;
mod values;

use krabka_format_kafka_tests::release::Release;

/// The releases of the table that `scripts/kafka` fetches by default.
const CI_RELEASES: [Release; 3] = [Release::V3_9_1, Release::V4_3_1, Release::V4_4_0];

/// The other releases of the table.
const OTHER_RELEASES: [Release; 3] = [Release::V4_0_0, Release::V4_1_1, Release::V4_2_0];

/// The releases of the table before 3.9.
const OLD_RELEASES: [Release; 4] = [
    Release::V3_5_2,
    Release::V3_6_2,
    Release::V3_7_2,
    Release::V3_8_1,
];
