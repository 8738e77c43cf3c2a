//! The commands. Each module has the flags of its command, the invocation that is made of them,
//! and a function `run`. No command imports the modules that choose between the commands.

pub(crate) mod check;
pub(crate) mod config_files;
pub(crate) mod configuration;
pub(crate) mod configured;
mod directories;
pub(crate) mod doctor;
pub(crate) mod dump;
pub(crate) mod explain;
pub(crate) mod features;
pub(crate) mod format;
pub(crate) mod info;
pub(crate) mod initial_controllers;
mod json_result;
mod machine;
pub(crate) mod query;
pub(crate) mod quorum;
pub(crate) mod random_uuid;
pub(crate) mod repair;
pub(crate) mod restore;
pub(crate) mod sandbox_inputs;
pub(crate) mod server_log;
