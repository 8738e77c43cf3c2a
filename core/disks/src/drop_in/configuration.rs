//! The configuration of the node that is formatted.

use alloc::vec::Vec;

use krabka_format_config::properties::{
    NodeEnvironment, ParsedConfig, Review, ServerProperties, Storage,
};
use krabka_format_formatter::internal::binder::has_meta_properties;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::filesystem::InputFiles;
use krabka_format_formatter::internal::pasted::is_garbled;

use super::installation::Installation;

/// The node's configuration. It is read once, since it may come from a pipe.
#[derive(Debug)]
pub struct Configuration {
    pub parsed: ParsedConfig,
    /// The result of all rules, if the run may write, and Kafka's tool accepts the file.
    pub review: Option<Review>,
    /// The notes and warnings that every run prints.
    pub notes: Vec<Diagnostic>,
    /// The installed Kafka, if the caller has looked for it.
    pub installation: Option<Installation>,
    /// True if the node is new, or gets a directory whose path includes a comment or is garbled.
    pub(super) has_new_paths: bool,
}

impl Configuration {
    /// Reads a configuration. `notes` are about the variables from which it was made.
    pub fn new(
        file: ServerProperties<'_>,
        mut notes: Vec<Diagnostic>,
        environment: &NodeEnvironment,
        files: &dyn InputFiles,
    ) -> Self {
        let parsed = ParsedConfig::of(&file);
        notes.extend(file.findings());
        notes.extend_from_slice(&parsed.value_notes);
        let paths = parsed.storage.iter().flat_map(Storage::directories);
        let (formatted, new): (Vec<_>, Vec<_>) =
            paths.partition(|path| has_meta_properties(path, files));
        let is_mistaken = |path: &&str| path.contains('#') || is_garbled(path);
        let has_new_paths = formatted.is_empty() || new.iter().any(is_mistaken);
        // The review opens key stores and JAAS files, which a restart must not depend on.
        let may_write = !new.is_empty();
        let review = (may_write && parsed.config.is_ok()).then(|| Review::of(file, environment));
        let notes = notes.into_iter().map(|note| note.in_format(has_new_paths));
        Self {
            parsed,
            review,
            notes: notes.collect(),
            installation: None,
            has_new_paths,
        }
    }
}
