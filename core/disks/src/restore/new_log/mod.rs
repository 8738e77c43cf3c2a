//! Builds the restored metadata log: the files of a surviving log, followed by one new segment.
//! `restore plan` and `--restore-from` share this code, so both write the same bytes.

mod changes;
pub(crate) mod copied;
mod counters;
pub(crate) mod error;
mod marker;
mod packed;
pub(crate) mod segment;
pub(crate) mod unclean;
mod writer;
