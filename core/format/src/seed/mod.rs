//! The records that flags can seed besides the feature levels: SCRAM credentials (`--add-scram`,
//! `--add-scram-file`) and entries of the access control list (`--add-acl`).
//!
//! A specification is a requested record. Random bytes are needed to create the record.
//! They become the salt of a credential, if no salt was given, or the id of an entry.

mod acl;
mod repeated;
mod scram;
mod scram_file;
#[cfg(test)]
mod testing;

pub use acl::{AclError, AclSpecification};
pub use scram::{ScramError, ScramSpecification};
pub use scram_file::{ScramFileError, ScramFileFault, parse_scram_file};

/// Returns whether people, or a YAML scalar, put this character where a list needs a comma.
#[doc(hidden)]
pub const fn is_mistaken_for_comma(character: char) -> bool {
    character.is_whitespace() || character == ';'
}
