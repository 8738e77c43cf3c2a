//! A node as one version of the files deploys it: all that `check --against` compares.
//!
//! The readers create these only if the check
//! [compares versions](crate::format_command::Formatter::compares_versions).

mod node;
mod on_machine;

pub(crate) use node::{
    DeployedCluster, DeployedNode, DeployedNodes, LogDirectory, NodeFormat, Ownership, Rerun, Role,
    Setting, Software,
};
