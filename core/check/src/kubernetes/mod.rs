//! Reads Kubernetes manifests, and applies the Kubernetes-specific rules.
//!
//! The documents are indexed as `Objects`. The Kafka container of each replica becomes a
//! `ContainerSpec` with a `Placement`, which the platform-independent `Deployment` checks. A
//! `krabka-format` init container is checked against the node in its pod. Start reading at `run`.

pub(crate) mod api_validation;
pub(crate) mod chart;
pub(crate) mod cluster_dns;
pub(crate) mod container;
pub(crate) mod controller_routes;
pub(crate) mod fields;
pub(crate) mod format_container;
mod init_containers;
pub(crate) mod kustomize;
pub(crate) mod mounts;
mod objects;
pub(crate) mod probes;
pub(crate) mod resources;
pub(crate) mod run;
mod secrets;
mod security;
pub(crate) mod services;
pub(crate) mod variables;
mod workload;

pub(crate) use kustomize::is_kustomization;
pub(crate) use run::parse_manifests;
pub(crate) use run::{Manifests, is_manifest};
