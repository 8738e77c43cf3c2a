//! `krabka-format check`: do the flags, configurations or containers of several nodes form one
//! cluster? The check reads no log directory.
//!
//! ```text
//! paths --walk--> files --collection--> kinds --properties, compose, manifests--> clusters
//!       --rules--> findings --selector, comments--> one verdict for each cluster
//! ```

pub(crate) mod collection;
pub(crate) mod compose;
mod disjoint_sets;
mod flag_file;
pub(crate) mod manifests;
mod membership;
pub(crate) mod properties;
pub(crate) mod scripts;
pub(crate) mod versions;
