//! Notes, which a run prints besides its result, and runs that print no notes.

mod cluster_id;
mod differences;
mod directories;
mod kafka_flags;
mod refused;
mod seeds;
mod voters;

use krabka_format_tests::suite::Suite;

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cluster_id::cases(suite);
    let suite = voters::cases(suite);
    let suite = directories::cases(suite);
    let suite = differences::cases(suite);
    let suite = seeds::cases(suite);
    let suite = refused::cases(suite);
    kafka_flags::cases(suite)
}
