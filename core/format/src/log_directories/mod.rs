//! Inspects and changes log directories. Formatting and the boot of a broker both use this module.
//!
//! A *survey* records the state of each directory. Changes are planned as [`Step`]s. A directory is
//! first *staged*: its files are written, with `meta.properties` under a temporary name. It is then
//! *published* by renaming that file, after which it counts as formatted.

// | module | owns |
// |---|---|
// | `survey` | the state of each log directory: one of six states |
// | `ensemble` | the reasons why formatted directories do not belong to one node |
// | `unfinished` | the recognition of files that an interrupted run left |
// | `steps`, `progress` | the changes and their progress, as values |
// | `apply` | the execution of the steps |

mod apply;
mod ensemble;
mod progress;
mod steps;
mod survey;
pub mod unfinished;

pub(crate) use apply::{Executor, classify_concurrent_change, sync_formatted_directory};
pub use apply::{Foresight, StepError, Walk, apply, confirm, rehearse};
pub use ensemble::EnsembleError;
pub use ensemble::node_id_mismatch;
pub use progress::{Progress, ProgressListener};
pub use steps::{Place, PlaceOrigin, Step};
pub(crate) use steps::{Route, Steps};
pub use survey::PathSource;
pub use survey::restoring;
pub(crate) use survey::{
    Adoption, KeptContent, LogEntry, MAX_SURVEYED_ENTRIES, distinct_paths, observe_paths,
    read_state, refuse_unreachable, state_from_entries,
};
pub use survey::{AllowedParents, Nesting, observe_unmarked, refuse_nested_paths};
pub use survey::{
    BrokerData, DirectoryHistory, DirectoryState, EnclosingLogDirectory, ForeignDirectory,
    FormerId, Leftovers, LogRemedy, MisplacedLog, State, Survey, SurveyError, SurveyedDirectory,
    Unreadable, observe,
};
