//! The result of a start script.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use zeroize::Zeroizing;

use super::container::Variable;
use crate::properties::entry::Entry;
use crate::properties::numbered::RefusedLine;

/// What the start script of an image makes of the variables.
#[derive(derive_more::Debug, Default)]
#[non_exhaustive]
pub struct Translation {
    /// The entries of the `server.properties`. Of two for one key, the later one counts.
    pub entries: Vec<Entry>,
    /// The reasons why the script itself ends. They do not hold where another command replaces it.
    pub script_faults: Vec<ConfigFinding>,
    /// The notes on values that the script changes by accident.
    pub script_notes: Vec<ConfigFinding>,
    /// For programs of commit e6c78285: the faults. Only `translate` fills it.
    pub refusals: Vec<RefusedLine>,
    /// For programs of commit e6c78285: the notes. Only `translate` fills it.
    pub notes: Vec<RefusedLine>,
    /// The variable or the default with which the script formats, if there is one.
    pub cluster_id: Option<Variable>,
    /// True if the script would format an empty volume with a random cluster id of its own.
    pub(crate) generates_cluster_id: bool,
    /// The options of the JVM, if they are known.
    #[debug(skip)]
    pub java_options: Option<Zeroizing<String>>,
    /// False if more keys may come from a place that was not read.
    pub is_complete: bool,
}
