//! Builds the restored metadata log: the files of a surviving log, followed by one new segment.

mod changes;
pub(crate) mod copied;
mod counters;
pub(crate) mod error;
mod marker;
mod packed;
pub(crate) mod segment;
pub(crate) mod unclean;
mod writer;
