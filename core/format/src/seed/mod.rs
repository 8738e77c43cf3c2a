//! Bootstrap records other than feature levels: SCRAM credentials (`--add-scram`,
//! `--add-scram-file`) and ACLs (`--add-acl`).
//!
//! A *specification* is the parsed value of such a flag. Turning it into a record takes random
//! bytes, for an ACL's id or for a salt that was not given.

mod acl;
mod repeated;
pub(crate) mod scram;
pub(crate) mod scram_file;
#[cfg(test)]
mod testing;

pub use acl::AclSpecification;
pub(crate) use acl::{AclError, describe as describe_acl};
pub(crate) use scram::ScramError;
pub use scram::ScramSpecification;
pub(crate) use scram_file::{ScramFileError, ScramFileFault};
