//! Formats the log directories of a node. Start with [`run()`].
//!
//! A [`Request`] has the checked settings, and a [`Survey`](crate::log_directories::Survey) has the
//! state of the log directories. From both, a run computes a [`Plan`], which it then applies.

// | module | owns |
// |---|---|
// | `request` | the settings, checked against each other |
// | `deferred` | the invalid values that a rerun does not need |
// | `bootstrap_deadline` | `--found-until` and `--replaced-nodes` |
// | `newer_kafka` | the rule for a Kafka that is newer than this program knows |
// | `caller_records` | the bootstrap records that a library caller supplies |
// | `plan` | the steps of a run, as a value |
// | `notes` | the notes and warnings that a run prints besides its result |
// | `consent` | the warnings that refuse a run, and how the user accepts them |
// | `run`, `options`, `platform` | one run, from the request to the report |
// | `host_check` | the checks that the sandbox's guest cannot make |
// | `report` | the result of a run, as a value |
// | `planned_file` | a part of a report |
// | `error` | the reasons why a run fails |

mod bootstrap_deadline;
mod caller_records;
mod consent;
mod deferred;
mod error;
mod host_check;
mod new_entries;
mod newer_kafka;
mod notes;
mod options;
mod plan;
mod planned_file;
mod platform;
mod report;
mod request;
mod run;
mod setters;

pub use crate::log_directories::DirectoryState;
#[doc(hidden)]
pub use consent::{IGNORE_VARIABLE, UnknownCode, how_to_accept, parse_ignore_variable};
#[doc(hidden)]
pub use deferred::{Deferred, NeededFor};
pub use error::FormatError;
pub use host_check::check_outside;
#[doc(hidden)]
pub use notes::{
    Declaration, declared_warnings, note_on_later_krabka, note_on_refused_text, note_on_syntax,
    notes_on_first_format,
};
#[doc(hidden)]
pub use notes::{foreign_link, joined_argument, note_on_product, note_on_sample_id};
pub use notes::{note_on_refusal, notes_on_plan, notes_on_request, scram_file_exposed};
pub use options::RunOptions;
#[doc(hidden)]
pub use plan::voter_record;
pub use plan::{IdSource, Plan, PlannedDirectory, PlannedFile, plan};
pub use platform::{Event, Platform};
pub use report::{
    DirectoryReport, FailedRun, Failure, QuorumMode, Refusal, Report, RunResult, SCHEMA, Seeded,
    SeededCredential,
};
#[doc(hidden)]
pub use request::{ConfiguredRole, KafkaSupport};
pub use request::{Quorum, QuorumSettings, Request, Seed, Settings};
#[doc(hidden)]
pub use run::Run;
pub use run::run;
