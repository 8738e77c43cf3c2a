//! The values that describe one container on any platform: its image, variables, mounts and files,
//! and the YAML that they are read from.

pub(crate) mod file;
pub(crate) mod files;
pub(crate) mod hosts;
mod leniency;
pub(crate) mod limits;
pub(crate) mod mounted;
pub(crate) mod mounts;
pub(crate) mod programs;
pub(crate) mod reference;
pub(crate) mod runtime;
mod scalar;
pub(crate) mod server_name;
pub(crate) mod text;
pub(crate) mod yaml;
