//! Scans the files of a log directory in one pass, checks them for damage, and feeds a [`Sink`].
//!
//! ```text
//! directory --order--> files --Scan--> batches and records --> Sink
//!                                  \-> errors and progress --> Output
//! ```
//!
//! A log is read one batch at a time, so memory use is bounded whatever the size of the file, and
//! whatever lengths its batches claim. Each file gets a *verdict*: valid, damaged, not read or
//! unreadable.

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
mod parallel;
mod properties;
pub(crate) mod recognition;
pub(crate) mod redaction;
mod report;
pub(crate) mod scan;
pub(crate) mod segments;
mod sink;
pub(crate) mod tally;
pub(crate) mod verdict;

pub(crate) use output::Output;
pub(crate) use output::Silent;
pub(crate) use report::Report;
pub(crate) use scan::{Purpose, Scan};
pub(crate) use sink::{BootstrapEntry, Event, Payload, Sink, Totals};
