//! The notes of a run, one for each cause. A note tells the user something to check or to
//! do. It changes neither the exit code nor the files that are written, unless its severity
//! refuses the run. Most runs print no notes.
//!
//! | module | owns |
//! |---|---|
//! | `declare`, `catalog` | how a note gets its code and severity, and the list of all notes |
//! | `on_request` | the notes that need only the request |
//! | `on_survey` | the notes about the stored `meta.properties` |
//! | `on_plan` | the notes that also need the survey and the plan |
//! | `on_refusal` | the facts that Kafka's refusals leave out |
//! | `arguments`, `cluster_id`, `voters`, `seed`, `logins`, `lists` | the checks of these values, and their texts |
//! | `directories` | the warnings about paths and mounts |
//! | `missing_disks` | the refusals of a new directory on a node that has run |
//! | `mounts` | the refusal of a directory whose volume is not mounted |
//! | `deadline` | the notes about `--found-until` and `--replaced-nodes` |
//! | `permissions` | who can use the new files |
//! | `differences` | the comparison of a request with a formatted directory |
//! | `name_list` | a list of names in a message |

use crate::Note;

mod arguments;
mod catalog;
mod cluster_id;
mod deadline;
mod declare;
mod differences;
mod directories;
mod lists;
mod logins;
mod missing_disks;
mod mounts;
mod name_list;
mod on_plan;
mod on_refusal;
mod on_request;
mod on_survey;
mod permissions;
mod seed;
mod voters;

pub use arguments::{joined_argument, note_on_product};
pub use catalog::declared_warnings;
pub use declare::Declaration;
pub(super) use on_plan::{directories_not_synced, review_plan};
pub use on_refusal::note_on_refusal;
pub use on_refusal::{note_on_later_krabka, note_on_refused_text, note_on_syntax};
pub(super) use on_request::notes_on_stored_values;
pub use on_request::{notes_on_request, scram_file_exposed};
pub(super) use on_survey::{note_on_id_mismatch, notes_on_newer_versions};
pub use permissions::foreign_link;
pub(super) use permissions::{NewDirectory, Outcomes};

pub(super) use cluster_id::{names_generated_id, without_generated_id};
