//! The reader of compose files.
//!
//! ```text
//! bytes --yaml--> Project --for each service--> Instance, Placement --> Deployment
//! ```

mod clients;
mod consistency;
mod dockerfile;
mod env_file;
mod fields;
mod health;
mod host_ports;
mod init;
mod interpolation;
mod mounts;
mod outline;
mod pipelines;
mod placement;
mod project;
mod published;
mod recognition;
mod run;
mod runtime;
mod service;
mod shape;
mod structure;
#[cfg(test)]
mod tests;
mod variables;

pub(crate) use outline::FileOutline;
pub use project::implied_files;
pub(crate) use run::{ComposeOptions, Overlay, check_compose};
pub use run::{check_compose_file, is_compose_file};
