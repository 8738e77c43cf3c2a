//! Validates the configuration and the arguments as the tool of the node's Kafka version does.

use alloc::format;

use krabka_format_config::properties::{FormatCommand, NodeConfig, waived};
use krabka_format_formatter::internal::binder::{PlatformWithFiles, Prepared, bind, hints};
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::shown::Shown;

use super::configuration::Configuration;

/// A format whose settings have passed all checks.
#[derive(Debug)]
pub struct DropInFormat {
    pub prepared: Prepared,
    /// True if the user gave a release or a feature level.
    pub has_levels: bool,
}

/// The reason why a format cannot begin.
#[derive(Debug)]
pub enum Rejection {
    /// Other nodes have to agree on the cluster id, and none is given.
    NoClusterId,
    /// The Kafka version or the configuration is invalid.
    Node(Diagnostic),
    /// The arguments are invalid, or do not suit the node.
    Arguments(Diagnostic),
}

impl DropInFormat {
    /// Binds the arguments to the node. A rerun on a formatted node continues despite an error, even
    /// that of an `invalid_version`, and then checks only the node's identity.
    pub fn bind(
        command: &FormatCommand<'_>,
        configuration: &Configuration,
        invalid_version: Option<Diagnostic>,
        platform: &dyn PlatformWithFiles,
    ) -> Result<Self, Rejection> {
        let config = configuration.parsed.config.as_ref();
        if command.lacks_cluster_id(config.ok()) {
            return Err(Rejection::NoClusterId);
        }
        let storage = configuration.parsed.storage.as_ref();
        let identity = || command.identity_settings(storage?);
        let (error, settings, reject): (_, _, fn(Diagnostic) -> Rejection) =
            match (invalid_version, config) {
                (Some(error), _) => (error, identity(), Rejection::Node),
                (None, Err(error)) => {
                    let settings = storage.and_then(|storage| command.despite(error, storage));
                    (error.clone(), settings, Rejection::Node)
                }
                (None, Ok(config)) => match Self::with_all_values(command, config, platform) {
                    Ok(format) => return Ok(format.after_notes(configuration, None)),
                    Err(error) => (error, identity(), Rejection::Arguments),
                },
            };
        let rerun = |settings| bind(&command.arguments.without_users(), &settings, platform).ok();
        let Some(prepared) = settings.and_then(rerun) else {
            return Err(reject(error));
        };
        let format = Self {
            prepared,
            has_levels: false,
        };
        let note = waived(&error, "the metadata log directory is formatted already");
        Ok(format.after_notes(configuration, Some(note)))
    }

    fn with_all_values(
        command: &FormatCommand<'_>,
        config: &NodeConfig,
        platform: &dyn PlatformWithFiles,
    ) -> Result<Self, Diagnostic> {
        let chosen = command.choose(config)?;
        let prepared = bind(command.arguments, &chosen.settings, platform).map_err(|error| {
            let mut refusal = command.refusal(&error);
            for hint in hints(command.arguments, &chosen.settings, &error) {
                refusal.append(&format!("\nNote: {}", Shown(hint.text())));
            }
            refusal
        })?;
        command.check_levels(config, prepared.request.features())?;
        Ok(Self {
            prepared,
            has_levels: chosen.has_levels,
        })
    }

    /// Puts the notes on the configuration before the others.
    fn after_notes(mut self, configuration: &Configuration, waived: Option<Diagnostic>) -> Self {
        let notes = configuration.notes.iter().cloned().chain(waived);
        self.prepared.options.notes.splice(..0, notes);
        self
    }
}
