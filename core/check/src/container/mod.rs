//! The platform-independent description of one container: its image, environment variables, mounts
//! and files, and the YAML tree that they are read from.

pub(crate) mod file;
pub(crate) mod files;
mod go_yaml;
pub(crate) mod hosts;
pub(crate) mod limits;
pub(crate) mod mounted;
pub(crate) mod mounts;
pub(crate) mod programs;
pub(crate) mod reference;
pub(crate) mod runtime;
mod scalar;
pub(crate) mod server_name;
pub(crate) mod text;
pub(crate) mod volume;
pub(crate) mod yaml;
