//! Reads Docker Compose projects, and applies the Compose-specific rules.
//!
//! The files are merged into a `Project`. Each service that may run Kafka becomes a `ContainerSpec`
//! with a `Placement`, which the platform-independent `Deployment` checks. Start reading at `run`.

pub(crate) mod clients;
pub(crate) mod consistency;
pub(crate) mod dockerfile;
pub(crate) mod env_file;
mod fields;
pub(crate) mod format_services;
pub(crate) mod health;
pub(crate) mod host_ports;
pub(crate) mod interpolation;
mod merge;
mod mounts;
mod networks;
mod outline;
mod pipelines;
pub(crate) mod project;
pub(crate) mod published;
pub(crate) mod run;
mod runtime;
mod schema;
pub(crate) mod schema_validation;
pub(crate) mod service;
pub(crate) mod service_container;
#[cfg(test)]
mod tests;
pub(crate) mod variables;
mod volume_names;
pub(crate) mod voter_ports;

pub(crate) use outline::Outline;
pub use project::implied_files;
pub(crate) use project::{Layer, Selection, is_default_name, listed_files};
pub(crate) use run::{ComposeOptions, check_compose};
