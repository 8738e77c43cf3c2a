//! `kafka-storage check compose.yaml`: the Kafka services of a compose file.
//!
//! ```text
//! bytes --yaml--> Project --for each service--> variables --the image's script--> keys --> Review
//!                                                        nodes --groups--> rules between nodes
//! ```
//!
//! A fault is something that Compose, the start script or Kafka refuses. What cannot be resolved is
//! a note.

mod command;
mod consistency;
mod env_file;
mod files;
mod groups;
mod interpolation;
mod limits;
mod mounts;
mod node;
mod placement;
mod project;
mod recognition;
mod reference;
mod run;
mod scalar;
mod service;
mod shape;
mod structure;
#[cfg(test)]
mod tests;
mod variables;
mod yaml;

pub use run::{check_compose_file, is_compose_file};
