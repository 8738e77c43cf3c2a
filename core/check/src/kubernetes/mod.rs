//! The reader of Kubernetes manifests. Each replica is a node.
//!
//! ```text
//! files --yaml--> Objects --for each pod--> Instance, Placement --> Deployment
//!                                           this program's init container --> against its node
//! ```

pub(crate) mod chart;
pub(crate) mod container;
pub(crate) mod fields;
pub(crate) mod init;
mod init_containers;
pub(crate) mod kustomize;
pub(crate) mod mounts;
pub(crate) mod names;
mod objects;
pub(crate) mod probes;
pub(crate) mod refusals;
pub(crate) mod resources;
pub(crate) mod run;
mod secrets;
mod security;
pub(crate) mod services;
pub(crate) mod traps;
pub(crate) mod variables;
mod workload;

pub(crate) use kustomize::is_kustomization;
pub(crate) use run::parse_manifests;
pub(crate) use run::{Manifests, is_manifest};
