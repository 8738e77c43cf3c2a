//! Checks Kafka nodes that run in containers, whether from a compose file or from Kubernetes.
//!
//! A platform's reader turns each container into a `ContainerSpec`. Its command and image determine
//! the node's configuration, which is checked on its own. The nodes are then grouped into clusters,
//! and compared using the platform's `Network`.
//!
//! The rules here do not depend on a file format. They report an error if the platform, the start
//! script or Kafka would fail, and a "not checked" note for anything that cannot be resolved.

pub(crate) mod advertised;
pub(crate) mod chart_config;
pub(crate) mod command;
mod command_influence;
pub(crate) mod container_spec;
pub(crate) mod credentials;
pub(crate) mod cross_node;
pub(crate) mod env_references;
pub(crate) mod fields;
pub(crate) mod first_format;
pub(crate) mod format;
mod groups;
pub(crate) mod influence;
pub(crate) mod krabka;
pub(crate) mod member;
pub(crate) mod network;
pub(crate) mod probes;
pub(crate) mod provider_references;
pub(crate) mod reachability;
mod restarts;
pub(crate) mod rules;
pub(crate) mod shared_namespace;
pub(crate) mod storage_commands;
pub(crate) mod versioned;
pub(crate) mod volumes;
mod word_scan;
