//! Explains the codes that no rule declares. A rule has the explanation of its own code.

pub(crate) mod dump;
pub(crate) mod repair;
pub(crate) mod restore;
pub(crate) mod server_log;
