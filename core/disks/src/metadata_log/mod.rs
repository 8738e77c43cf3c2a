//! Reads the files of a log directory once, finds their faults, and feeds a [`Sink`].
//!
//! ```text
//! directory --order--> files --Scan--> batches and records --> Sink
//!                                  \-> faults and progress --> Output
//! ```
//!
//! A log is read from the beginning, one batch at a time. So the memory of a scan is bounded,
//! whatever the length of the file is, and whatever lengths the batches claim.

mod ahead;
mod bootstrap;
pub(crate) mod content;
pub(crate) mod continuity;
pub(crate) mod damage;
mod directory;
mod file;
pub(crate) mod file_name;
mod follow;
pub(crate) mod image;
pub(crate) mod left_out;
pub(crate) mod order;
pub(crate) mod output;
mod properties;
pub(crate) mod recognition;
mod report;
pub(crate) mod scan;
pub(crate) mod segments;
mod sink;
pub(crate) mod tally;
pub(crate) mod verdict;

pub(crate) use output::Silent;
pub(crate) use output::{Diagnosis, Output};
pub(crate) use report::Report;
pub(crate) use scan::{Purpose, Scan};
pub(crate) use sink::{Event, Payload, Seeded, Sink, Totals};
