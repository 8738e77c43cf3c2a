//! Reads a `--config` file twice: strictly, as its Kafka version does, and leniently, for commands
//! that need only the log directories.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Diagnostic;

use super::dialect::Dialect;
use super::node::NodeConfig;
use super::refusal::waived;
use super::server_properties::ServerProperties;
use super::storage::Storage;
use super::values;

/// The parsed `--config` file.
#[derive(Debug)]
pub struct ParsedConfig {
    /// The configuration, or the reason why it is refused.
    pub config: Result<NodeConfig, Diagnostic>,
    /// The directories, read leniently. `None` if they are unusable in every Kafka version.
    pub storage: Option<Storage>,
    /// The notes on values that a format does not need, but that Kafka refuses.
    pub value_notes: Vec<Diagnostic>,
    dialect: Dialect,
}

/// The directories for a command that needs no other key.
#[derive(Debug)]
pub struct Directories {
    /// The directories.
    pub storage: Storage,
    /// A note about a configuration error that this command tolerates.
    pub waived: Option<Diagnostic>,
}

impl ServerProperties<'_> {
    /// Returns whether the file has valid roles, listeners, directories and voters.
    pub fn is_valid_node(&self) -> bool {
        NodeConfig::read(self).is_ok()
    }
}

impl ParsedConfig {
    /// Reads a file both strictly and leniently.
    pub fn of(file: &ServerProperties<'_>) -> Self {
        let config = NodeConfig::read(file);
        let value_notes = config.as_ref().map(|config| values::notes(file, config));
        let value_notes = value_notes.unwrap_or_default();
        Self {
            value_notes,
            config,
            storage: Storage::read_leniently(file),
            dialect: file.dialect,
        }
    }

    /// Returns the directories, unless Kafka's tool is known to refuse the file. Its `info` accepts
    /// the file of a broker with `ZooKeeper` (`StorageTool.infoCommand`).
    pub fn into_directories(self) -> Result<Directories, Diagnostic> {
        let (storage, waived) = match (self.config, self.storage) {
            (Ok(config), _) => (config.storage, None),
            (Err(_), Some(storage)) if storage.is_legacy => (storage, None),
            (Err(refusal), Some(storage)) if !self.dialect.also_refuses(&refusal) => {
                let note = waived(&refusal, "it needs only the log directories");
                (storage, Some(note))
            }
            (Err(refusal), _) => return Err(refusal),
        };
        Ok(Directories { storage, waived })
    }
}
