//! The reader of Kubernetes manifests. Each replica is a node.
//!
//! ```text
//! files --yaml--> Objects --for each pod--> Instance, Placement --> Deployment
//!                                           this program's init container --> against its node
//! ```

mod chart;
mod container;
mod fields;
mod init;
mod init_containers;
mod kustomize;
mod mounts;
mod names;
mod objects;
mod probes;
mod refusals;
mod resources;
mod run;
mod secrets;
mod security;
mod services;
mod traps;
mod variables;
mod workload;

pub(crate) use kustomize::is_kustomization;
pub(crate) use run::parse_manifests;
pub use run::{Manifests, is_manifest};
