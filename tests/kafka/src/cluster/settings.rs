//! The `server.properties` of a node.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use super::ports;

/// The settings of a node, and the directory for its `server.properties`.
///
/// Its listeners are on the loopback interface: `CONTROLLER` for the quorum and `PLAINTEXT` for
/// clients. By default, a node looks for a dynamic quorum at its own controller.
#[derive(Debug, Clone)]
pub struct Settings {
    id: u32,
    directory: PathBuf,
    controller_port: u16,
    broker_port: u16,
    login_port: u16,
    properties: BTreeMap<String, String>,
}

impl Settings {
    /// Creates the settings of a node that is both broker and controller.
    /// `directory` gets the node's `server.properties` and log.
    pub fn combined(id: u32, directory: &Path) -> Self {
        Self::new(id, directory, "broker,controller")
    }

    /// Creates the settings of a node that is only a controller.
    pub fn controller(id: u32, directory: &Path) -> Self {
        Self::new(id, directory, "controller")
    }

    /// Creates the settings of a node that is only a broker.
    pub fn broker(id: u32, directory: &Path) -> Self {
        Self::new(id, directory, "broker")
    }

    fn new(id: u32, directory: &Path, roles: &str) -> Self {
        let mut settings = Self {
            id,
            directory: directory.to_owned(),
            controller_port: ports::free(),
            broker_port: ports::free(),
            login_port: ports::free(),
            properties: BTreeMap::new(),
        };
        let listeners = match roles {
            "controller" => format!("CONTROLLER://{}", settings.controller_address()),
            "broker" => format!("PLAINTEXT://{}", settings.client_address()),
            _ => format!(
                "CONTROLLER://{},PLAINTEXT://{}",
                settings.controller_address(),
                settings.client_address()
            ),
        };
        for (key, value) in [
            ("process.roles", roles),
            ("node.id", &id.to_string()),
            ("listeners", &listeners),
            ("controller.listener.names", "CONTROLLER"),
            (
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT",
            ),
            (
                "controller.quorum.bootstrap.servers",
                &settings.controller_address(),
            ),
            ("offsets.topic.replication.factor", "1"),
            ("group.coordinator.threads", "1"),
            // By default, each start clears a buffer of 128 MiB. Kafka needs more than 1 MiB for each
            // cleaner thread, and a test may add a second one.
            ("log.cleaner.dedupe.buffer.size", "4194304"),
        ] {
            settings.set(key, value);
        }
        settings
    }

    /// Sets a key, and replaces its previous value.
    pub fn set(&mut self, key: &str, value: &str) -> &mut Self {
        self.properties.insert(key.to_owned(), value.to_owned());
        self
    }

    /// Removes a key.
    pub fn unset(&mut self, key: &str) -> &mut Self {
        self.properties.remove(key);
        self
    }

    /// Adds the listener `SASL_PLAINTEXT`, for clients that log in.
    pub fn add_login_listener(&mut self) -> &mut Self {
        let others = self
            .properties
            .get("listeners")
            .cloned()
            .unwrap_or_default();
        let listener = format!("SASL_PLAINTEXT://{}", self.login_address());
        self.set("listeners", &format!("{others},{listener}"))
    }

    /// Replaces the listener `PLAINTEXT` by `SASL_PLAINTEXT`, so that brokers
    /// and clients have to log in.
    pub fn require_login(&mut self) -> &mut Self {
        let listeners = self.properties.get("listeners").cloned();
        let listeners = listeners.unwrap_or_default();
        let listeners = listeners.replace("PLAINTEXT://", "SASL_PLAINTEXT://");
        self.set("listeners", &listeners)
            .set("inter.broker.listener.name", "SASL_PLAINTEXT")
    }

    /// Sets `log.dirs`.
    pub fn log_directories(&mut self, directories: &[&str]) -> &mut Self {
        self.set("log.dirs", &directories.join(","))
    }

    /// Sets `controller.quorum.bootstrap.servers`, for a dynamic quorum.
    pub fn bootstrap(&mut self, controllers: &[String]) -> &mut Self {
        self.set(
            "controller.quorum.bootstrap.servers",
            &controllers.join(","),
        )
    }

    /// Returns all keys and their values.
    pub fn properties(&self) -> &BTreeMap<String, String> {
        &self.properties
    }

    /// Returns the node id.
    pub fn id(&self) -> u32 {
        self.id
    }

    /// Returns the host and the port of the controller's listener.
    pub fn controller_address(&self) -> String {
        format!("127.0.0.1:{}", self.controller_port)
    }

    /// Returns the host and the port of the listener for clients.
    pub fn client_address(&self) -> String {
        format!("127.0.0.1:{}", self.broker_port)
    }

    /// Returns the host and the port of the listener for clients that log in.
    pub fn login_address(&self) -> String {
        format!("127.0.0.1:{}", self.login_port)
    }

    /// Writes the `server.properties`, and returns its path.
    pub fn write(&self) -> PathBuf {
        let path = self.file("properties");
        let lines: Vec<String> = self
            .properties
            .iter()
            .map(|(key, value)| format!("{key}={value}\n"))
            .collect();
        fs::write(&path, lines.concat())
            .unwrap_or_else(|error| panic!("cannot write {}: {error}", path.display()));
        path
    }

    /// Returns the path of this node's file with the extension `extension`.
    pub(super) fn file(&self, extension: &str) -> PathBuf {
        self.directory.join(format!("node-{}.{extension}", self.id))
    }
}
