//! The log directories: their state, and the steps that change them. Formatting and the
//! boot of a broker are both based on this module.
//!
//! | module | owns |
//! |---|---|
//! | `survey` | the state of each log directory: one of six states |
//! | `ensemble` | the reasons why formatted directories do not belong to one node |
//! | `unfinished` | the check whether an unfinished run left a file |
//! | `steps`, `progress` | the changes and their progress, as values |
//! | `apply` | the execution of the steps |

mod apply;
mod ensemble;
mod progress;
mod steps;
mod survey;
pub mod unfinished;

pub use apply::{Foresight, StepError, Walk, apply, confirm, rehearse};
pub(crate) use apply::{Run, confirm_directory, overtaken};
pub use ensemble::EnsembleError;
pub use progress::{Journal, Progress};
#[doc(hidden)]
pub use steps::Steps;
pub(crate) use steps::Way;
pub use steps::{Place, PlaceOrigin, Step};
#[doc(hidden)]
pub use survey::restoring;
pub(crate) use survey::{
    Adoption, Kept, MOST_ENTRIES, directory_set, observe_paths, observe_unmarked_nested,
    refuse_unreachable, state_of, unmarked_state,
};
pub use survey::{
    BrokerData, DirectoryState, EnclosingLogDirectory, ForeignDirectory, Leftovers, LogRemedy,
    MisplacedLog, State, Survey, SurveyError, SurveyedDirectory, Unreadable, observe,
    observe_unmarked,
};
#[doc(hidden)]
pub use survey::{MadeFile, PathSource, Source};
#[doc(hidden)]
pub use survey::{Nesting, Outer, observe_nested, refuse_nested_paths};
