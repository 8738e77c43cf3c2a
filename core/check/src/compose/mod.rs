//! The reader of compose files.
//!
//! ```text
//! bytes --yaml--> Project --for each service--> Instance, Placement --> Deployment
//! ```

pub(crate) mod clients;
pub(crate) mod consistency;
pub(crate) mod dockerfile;
pub(crate) mod env_file;
mod fields;
pub(crate) mod health;
pub(crate) mod host_ports;
pub(crate) mod init;
pub(crate) mod interpolation;
mod merge;
mod mounts;
mod outline;
mod pipelines;
mod placement;
pub(crate) mod project;
pub(crate) mod published;
pub(crate) mod recognition;
pub(crate) mod run;
mod runtime;
pub(crate) mod service;
mod shape;
pub(crate) mod structure;
#[cfg(test)]
mod tests;
pub(crate) mod variables;

pub(crate) use outline::Outline;
pub use project::implied_files;
pub(crate) use project::{Layer, Selection, is_default_name, listed_files};
pub(crate) use run::{ComposeOptions, check_compose};
pub use run::{check_compose_file, is_compose_file};
