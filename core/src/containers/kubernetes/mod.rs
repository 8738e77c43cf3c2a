//! The reader of Kubernetes manifests. Each replica is a node.
//!
//! ```text
//! files --yaml--> Objects --for each pod--> Instance, Placement --> Deployment
//!                                           this program's init container --> against its node
//! ```

mod container;
mod format;
mod mounts;
mod names;
mod objects;
mod run;
mod secrets;
mod traps;
mod variables;
mod workload;

pub use format::Formatter;
pub use run::{Manifests, is_manifest};
