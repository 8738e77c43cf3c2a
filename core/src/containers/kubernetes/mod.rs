//! The reader of Kubernetes manifests. Each replica is a node.
//!
//! ```text
//! files --yaml--> Objects --for each pod--> Instance, Placement --> Deployment
//!                                           this program's init container --> against its node
//! ```

mod chart;
mod container;
mod format;
mod kustomize;
mod mounts;
mod names;
mod objects;
mod probes;
mod refusals;
mod run;
mod secrets;
mod services;
mod traps;
mod variables;
mod workload;

pub use format::Formatter;
pub(crate) use kustomize::is_kustomization;
pub(crate) use run::parse_manifests;
pub use run::{Manifests, is_manifest};
