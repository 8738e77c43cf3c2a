//! Formats the log directories of a node. Start with [`run()`].

// | module | owns |
// |---|---|
// | `library`, `builders` | the types and methods of the public interface |
// | `settings` | the settings, and how they are checked against each other |
// | `request` | the checked settings |
// | `quorum` | the quorum mode |
// | `seed` | the bootstrap records other than feature levels |
// | `deferred` | the invalid values that a rerun does not need |
// | `bootstrap_deadline` | `--found-until` and `--replaced-nodes` |
// | `disk_proof` | the proof that none of a node's disks is missing |
// | `newer_kafka` | the rule for a Kafka that is newer than this program knows |
// | `caller_records` | the bootstrap records that a library caller supplies |
// | `plan` | the steps of a run, as a value |
// | `notes` | the notes and warnings that a run prints besides its result |
// | `consent` | the warnings that refuse a run, and how the user accepts them |
// | `run`, `options`, `platform` | one run, from the request to the report |
// | `host_check` | the checks that the sandbox's guest cannot make |
// | `report` | the result of a run, as a value |
// | `planned_file` | a part of a report |
// | `other_tools` | the errors that the formatters of Kafka and krabka have too |
// | `error` | the reasons why a run fails |

mod bootstrap_deadline;
mod builders;
mod caller_records;
pub(crate) mod consent;
pub(crate) mod deferred;
pub(crate) mod disk_proof;
pub(crate) mod error;
pub(crate) mod host_check;
mod library;
mod new_entries;
mod newer_kafka;
pub(crate) mod notes;
mod options;
mod other_tools;
pub(crate) mod plan;
mod planned_file;
mod platform;
pub(crate) mod quorum;
pub(crate) mod report;
pub(crate) mod request;
pub(crate) mod run;
mod seed;
pub(crate) mod settings;

pub use crate::log_directories::DirectoryState;
pub(crate) use error::FormatError;
pub use library::{Request, Settings, run};
pub use options::RunOptions;
pub use platform::{Event, Job, JobRunner, Platform, run_in_turn};
pub use report::{DirectoryReport, FailedRun, Failure, Report, RunResult};
pub use seed::Seed;
pub use settings::QuorumSettings;
