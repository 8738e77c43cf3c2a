//! Collects the files, directories and variables that the sandbox host passes to its guest, for
//! commands that read configurations.

use std::collections::BTreeMap;

use krabka_format_check::compose::implied_files;
use krabka_format_check::discovery::{MAX_FILE_BYTES, list_tracked_files};
use krabka_format_command::system::{Inputs, System};
use krabka_format_config::properties::{
    Entry, JAVA_OPTIONS, Kafka, ParsedConfig, ServerProperties, Sources, parse_version,
};
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_formatter::internal::filesystem::MAX_INPUT_BYTES;
use zeroize::Zeroizing;

use super::configuration::{HOST_KAFKA_VERSION, NodeOptions, kafka_version, variable};

/// The variable that lists the names of the host's variables whose values the guest does not get.
pub(super) const WITHHELD_VARIABLES: &str = "KRABKA_FORMAT_HOST_VARIABLES";

/// The name under which the guest of `check` reads the list of the tracked files.
pub(super) const TRACKED_LISTING: &str = "/.krabka-format-tracked-files";

/// The inputs that the sandbox guest may read.
#[derive(Clone, Default, derive_more::Debug)]
#[debug("Shared {{ .. }}")]
pub struct SandboxInputs {
    /// The content of each named file, or the reason why it cannot be read.
    pub files: BTreeMap<String, Result<Zeroizing<Vec<u8>>, ErrorKind>>,
    /// Standard input, if it is named.
    pub stdin: Option<Zeroizing<Vec<u8>>>,
    /// The named directories, all of which the guest may read.
    pub directories: Vec<String>,
    /// The files that Compose would load implicitly. The guest learns only whether they exist.
    pub implied_compose_files: Vec<String>,
    /// The log directories of a configuration.
    pub log_directories: Vec<String>,
    /// True if the guest gets the access of `doctor` to the log directories, instead of that of
    /// `info`.
    pub has_doctor_access: bool,
    /// The guest's environment variables.
    pub variables: BTreeMap<&'static str, Zeroizing<String>>,
}

impl SandboxInputs {
    /// Collects the inputs of `check`. Fails if standard input cannot be read.
    pub(super) fn for_check(
        paths: &[String],
        is_tracked_only: bool,
        inputs: &Inputs,
        system: &dyn System,
    ) -> Result<Self, Fault> {
        let mut shared = Self::with_variables(&[], inputs, system);
        let names = system
            .variables()
            .into_iter()
            .filter_map(|(name, _)| name.into_string().ok());
        let withheld: Vec<String> = names
            .filter(|name| !shared.variables.contains_key(name.as_str()))
            .collect();
        shared
            .variables
            .insert(WITHHELD_VARIABLES, withheld.join(" ").into());
        for path in paths {
            if shared.files.contains_key(path) || (path == "-" && shared.stdin.is_some()) {
                continue;
            }
            match system.read_checked_file(path, MAX_FILE_BYTES) {
                Err(fault) if fault.kind == ErrorKind::IsADirectory && path != "-" => {
                    shared.directories.push(path.clone());
                }
                read => {
                    shared.add_file(path, read)?;
                    shared.implied_compose_files.extend(implied_files(path));
                }
            }
        }
        let listed = if is_tracked_only {
            paths
        } else {
            &shared.directories
        };
        let environment = system.variables();
        let value = |name: &str| variable(&environment, name);
        let listing = list_tracked_files(listed.iter(), system.filesystem(), &value);
        if !listing.is_empty() {
            shared.add_file(TRACKED_LISTING, Ok(listing))?;
        }
        Ok(shared)
    }

    /// Collects the configuration at `path` and its log directories, for `info` and `doctor`.
    pub(super) fn for_node(
        path: &str,
        node: &NodeOptions,
        inputs: &Inputs,
        system: &dyn System,
    ) -> Result<Self, Fault> {
        let mut shared = Self::with_variables(&JAVA_OPTIONS, inputs, system);
        let read = system.read_input_file(path, MAX_INPUT_BYTES);
        if let Ok(bytes) = &read {
            shared.log_directories = shared.log_directories_of(bytes.clone(), node);
        }
        shared.add_file(path, read)?;
        Ok(shared)
    }

    /// Collects only the configurations at `paths`.
    pub(super) fn for_files<'a>(
        paths: impl Iterator<Item = &'a String>,
        inputs: &Inputs,
        system: &dyn System,
    ) -> Result<Self, Fault> {
        let mut shared = Self::with_variables(&[], inputs, system);
        for path in paths {
            shared.add_file(path, system.read_input_file(path, MAX_INPUT_BYTES))?;
        }
        Ok(shared)
    }

    /// Starts with the variables in `names`, and those that identify the Kafka version.
    pub(crate) fn with_variables(
        names: &[&'static str],
        inputs: &Inputs,
        system: &dyn System,
    ) -> Self {
        let environment = system.variables();
        let mut shared = Self::default();
        let value = |name: &str| variable(&environment, name);
        for &name in names.iter().chain(&["KAFKA_VERSION"]) {
            (shared.variables).extend(value(name).map(|text| (name, Zeroizing::new(text))));
        }
        let installed =
            kafka_version::installed_version(inputs, &value, system).unwrap_or_default();
        shared
            .variables
            .insert(HOST_KAFKA_VERSION, installed.into());
        shared
    }

    fn add_file(&mut self, path: &str, read: Result<Vec<u8>, Fault>) -> Result<(), Fault> {
        match read {
            Err(fault) if path == "-" => return Err(fault),
            read => self.add_read(path, read.map(Zeroizing::new)),
        }
        Ok(())
    }

    /// Adds a file that the host has tried to read. Unreadable standard input becomes empty.
    pub(crate) fn add_read(&mut self, path: &str, read: Result<Zeroizing<Vec<u8>>, Fault>) {
        if path == "-" {
            self.stdin = read.ok();
        } else {
            let read = read.map_err(|fault| fault.kind);
            self.files.insert(path.into(), read);
        }
    }

    /// Returns the log directories of a configuration, or none if it is invalid. The guest parses
    /// the file again and reports the errors.
    fn log_directories_of(&self, bytes: Vec<u8>, node: &NodeOptions) -> Vec<String> {
        let versions = [HOST_KAFKA_VERSION, "KAFKA_VERSION"].into_iter();
        let mut versions = versions.filter_map(|name| self.variable(name));
        let version = node.kafka_version.clone();
        let version = version.or_else(|| versions.find(|version| !version.is_empty()));
        let dialect = Kafka::new(parse_version(&version.unwrap_or_default(), "")).dialect;
        let Ok(mut file) = ServerProperties::of_file("", bytes, dialect, self) else {
            return Vec::new();
        };
        for entry in node
            .overrides
            .iter()
            .flat_map(|pair| Entry::of_override(pair))
        {
            file.set(entry);
        }
        let directories = ParsedConfig::of(&file).into_directories();
        directories.map_or_else(|_| Vec::new(), |found| found.storage.paths())
    }
}

/// Limits config providers to the guest's inputs, so that host and guest resolve the same paths.
impl Sources for SandboxInputs {
    fn variable(&self, name: &str) -> Option<String> {
        self.variables.get(name).map(|text| String::clone(text))
    }

    fn is_withheld(&self, _name: &str) -> bool {
        true
    }

    fn file(&self, _path: &str) -> Result<Vec<u8>, Fault> {
        Err(Fault::new(Operation::Read, ErrorKind::PermissionDenied))
    }
}
