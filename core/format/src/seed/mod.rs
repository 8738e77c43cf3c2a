//! Bootstrap records other than feature levels: SCRAM credentials (`--add-scram`,
//! `--add-scram-file`) and ACLs (`--add-acl`).
//!
//! A *specification* is the parsed value of such a flag. Turning it into a record takes random
//! bytes, for an ACL's id or for a salt that was not given.

mod acl;
mod repeated;
mod scram;
mod scram_file;
#[cfg(test)]
mod testing;

pub use acl::{AclError, AclSpecification};
pub use scram::{ScramError, ScramSpecification};
pub use scram_file::{ScramFileError, ScramFileFault, parse_scram_file};

/// Returns whether this character often takes the place of a list's comma, through a typo or a
/// multi-line YAML scalar.
#[doc(hidden)]
pub const fn is_mistaken_for_comma(character: char) -> bool {
    character.is_whitespace() || character == ';'
}
