//! The result of a start script.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use zeroize::Zeroizing;

use super::container::Variable;
use crate::properties::entry::Entry;

/// The configuration that an image's start script generates from the environment variables.
#[derive(derive_more::Debug, Default)]
pub struct Translation {
    /// The entries of the `server.properties`. The last entry for a key wins.
    pub entries: Vec<Entry>,
    /// The errors on which the script itself exits. They do not apply if another command replaces
    /// it.
    pub script_faults: Vec<Diagnostic>,
    /// The notes on values that the script changes by accident.
    pub script_notes: Vec<Diagnostic>,
    /// The cluster id with which the script formats: a variable or the image's default, if any.
    pub cluster_id: Option<Variable>,
    /// True if the script would format an empty volume with a random cluster id.
    pub generates_cluster_id: bool,
    /// The options of the JVM, if they are known.
    #[debug(skip)]
    pub java_options: Option<Zeroizing<String>>,
    /// False if more keys may come from a source that was not read.
    pub is_complete: bool,
    /// The lines of a mounted file whose values an unread variable may replace.
    pub overridable: Vec<Place>,
}
