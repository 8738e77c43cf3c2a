//! `krabka-format check`: do the flags, configurations or containers of several nodes form one
//! cluster? The check reads no log directory.
//!
//! ```text
//! paths --walk--> files --collection--> kinds --properties, compose, manifests--> clusters
//!       --rules--> findings --selector, comments--> one verdict for each cluster
//! ```

pub(crate) mod cluster;
mod collection;
mod command;
mod comments;
mod compose;
mod file_kind;
pub(crate) mod flags;
mod glance;
mod input;
pub(crate) mod manifests;
mod marks;
pub(crate) mod outside;
mod partition;
mod patterns;
mod properties;
pub(crate) mod registry;
mod request;
pub(crate) mod result;
mod selector;
pub(crate) mod unread;
mod verdict;
pub(crate) mod walk;

pub use flags::CheckedNode;
#[doc(hidden)]
pub use outside::{NotAHost, OutsideName, OutsideNames};
pub use result::{Checked, Finding, OtherLine};
pub use verdict::{ClusterVerdict, Verdict};

#[doc(hidden)]
pub use command::{Answer, run};
#[doc(hidden)]
pub use file_kind::FileKind;
#[doc(hidden)]
pub use request::{Inputs, MOST_FILE_BYTES, Program, Request};
#[doc(hidden)]
pub use selector::Selector;
#[doc(hidden)]
pub use walk::MOST_DEPTH;

#[doc(hidden)]
pub use crate::containers::compose::implied_files;
#[doc(hidden)]
pub use crate::voters::reach::is_own_machine;
