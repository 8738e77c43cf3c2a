//! Files and directories as the guest sees them. Each call is checked against the
//! grant, the seal and the limits before the system is called.

pub(crate) mod directory;
pub(crate) mod errno;
pub(crate) mod file;
pub(crate) mod filestat;
pub(crate) mod input_file;
mod listing;
pub(crate) mod locks;
pub(crate) mod memory_file;
pub(crate) mod refused;
pub(crate) mod seal;
pub(crate) mod tree;
