//! Finds the files that may define a node, and determines the kind of each.

pub(crate) mod comments;
pub(crate) mod evidence;
pub(crate) mod file_kind;
pub(crate) mod git;
pub(crate) mod index;
pub(crate) mod input;
pub(crate) mod keywords;
pub(crate) mod other_languages;
pub(crate) mod patterns;
pub(crate) mod request;
mod scanner;
pub(crate) mod selector;
pub(crate) mod unsupported;
pub(crate) mod walk;

pub use file_kind::FileKind;
pub use git::list_tracked_files;
pub(crate) use index::NameIndex;
pub use request::{Inputs, MAX_FILE_BYTES, Program, Request};
pub use selector::Selector;
pub use walk::MAX_DEPTH;
