//! `krabka-format check`: do the flags, configurations or containers of several nodes form one
//! cluster? The check reads no log directory.
//!
//! ```text
//! paths --walk--> files --collection--> kinds --properties, compose, manifests--> clusters
//!       --rules--> findings --selector, comments--> one verdict for each cluster
//! ```

mod collection;
pub(crate) mod compose;
mod disjoint_sets;
pub(crate) mod manifests;
mod membership;
mod properties;
mod run;
mod versions;

pub use run::{Answer, run};
