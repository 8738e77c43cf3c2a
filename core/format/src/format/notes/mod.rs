//! The notes of a run, one for each cause. A note tells the user something to check or to
//! do. It changes neither the exit code nor the files that are written, unless its rule
//! refuses the run. Most runs print no notes.
//!
//! | module | owns |
//! |---|---|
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

pub(crate) mod arguments;
pub(crate) mod cluster_id;
pub(crate) mod deadline;
pub(crate) mod differences;
pub(crate) mod directories;
pub(crate) mod lists;
pub(crate) mod logins;
pub(crate) mod missing_disks;
pub(crate) mod mounts;
mod name_list;
pub(crate) mod on_plan;
pub(crate) mod on_refusal;
pub(crate) mod on_request;
pub(crate) mod on_survey;
pub(crate) mod permissions;
pub(crate) mod seed;
pub(crate) mod voters;

pub(crate) use arguments::joined_argument;
pub use arguments::note_on_product;
pub(super) use on_plan::{directories_not_synced, review_plan};
pub use on_refusal::note_on_later_krabka;
pub(crate) use on_refusal::{note_on_refusal, note_on_refused_text, note_on_syntax};
pub use on_request::notes_on_request;
pub(super) use on_request::notes_on_stored_values;
pub(crate) use on_request::scram_file_exposed;
pub(super) use on_survey::{note_on_id_mismatch, notes_on_newer_versions};
pub use permissions::foreign_link;
pub(super) use permissions::{NewDirectory, Outcomes};

pub(super) use cluster_id::{names_generated_id, without_generated_id};
