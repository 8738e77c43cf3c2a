//! Kafka's config providers for the environment, files and directories (KIP-297, KIP-887).

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::java::properties::load;
use zeroize::Zeroizing;

use crate::mask::masked;

declare_rules! {
    fn provider_takes_no_path(path: &str) {
        name: "reading/provider-takes-no-path",
        code: ServerProperties,
        check: Error,
        message: "Path is not supported for EnvVarConfigProvider, invalid value '{path}'",
        advice: "Write the reference as ${{env:NAME}}, without a path.",
    }

    fn provided_properties_unreadable(path: &str) {
        name: "reading/provided-properties-unreadable",
        code: ServerProperties,
        check: Error,
        message: "Could not read properties from file {path}",
        advice: "Check that the file exists, is readable, and is a Java properties file.",
    }

    fn provided_file_unreadable(error: Detail<'_>) {
        name: "reading/provided-file-unreadable",
        code: ServerProperties,
        check: Error,
        message: "{error}",
        meaning: "a file that a config provider needs cannot be read.",
        advice: "Correct the path in the reference, or the file's permissions.",
    }

    fn provider_not_granted(key: &str) {
        name: "reading/provider-not-granted",
        code: NotChecked,
        format: Note,
        check: Note,
        doctor: Note,
        message: "not checked: {key}, whose config provider needs a variable or a file that is not \
                  accessible in the sandbox or the WASI runtime.",
        help: "Write the value literally, or run the native program without --sandbox.",
    }
}

const PACKAGE: &str = "org.apache.kafka.common.config.provider.";

/// Access to the environment variables and files that a configuration refers to.
pub trait Sources {
    /// Returns the value of an environment variable.
    fn variable(&self, name: &str) -> Option<String>;

    /// Returns whether a variable is set although its value is hidden, as in the sandbox.
    fn is_withheld(&self, _name: &str) -> bool {
        false
    }

    /// Returns whether the user's paths are those of Windows.
    fn has_windows_paths(&self) -> bool {
        false
    }

    /// Returns the bytes of a file, or the reason why they cannot be read.
    fn file(&self, path: &str) -> Result<Vec<u8>, Fault>;

    /// Returns the absolute path without symbolic links, or `None` if this run cannot see them.
    fn real_path(&self, _path: &str) -> Option<Result<String, Fault>> {
        None
    }
}

/// A config provider that works without a JVM.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Provider {
    Environment,
    File,
    Directory,
}

impl Provider {
    pub(crate) fn from_class(class: &str) -> Option<Self> {
        match class.strip_prefix(PACKAGE)? {
            "EnvVarConfigProvider" => Some(Self::Environment),
            "FileConfigProvider" => Some(Self::File),
            "DirectoryConfigProvider" => Some(Self::Directory),
            _ => None,
        }
    }

    /// Resolves `[PATH:]NAME` in the value of `key`. Returns `Ok(None)` if the provider has no such
    /// value.
    pub(crate) fn get(
        self,
        key: &str,
        reference: &str,
        sources: &dyn Sources,
    ) -> Result<Option<String>, Diagnostic> {
        let (path, name) = reference.split_once(':').unwrap_or(("", reference));
        match self {
            Self::Environment if !path.is_empty() => Err(provider_takes_no_path(path)),
            Self::Environment if sources.is_withheld(name) => Err(provider_not_granted(key)),
            Self::Environment => Ok(sources.variable(name)),
            Self::File | Self::Directory if path.is_empty() => Ok(None),
            Self::File => from_file(path, name, read(key, path, sources)?),
            Self::Directory => {
                let path = join(path, name);
                from_directory(&path, name, read(key, &path, sources)?)
            }
        }
    }
}

/// The bytes of a provider's file, or the reason why Kafka cannot read them.
type ProvidedFile = Result<Zeroizing<Vec<u8>>, Fault>;

/// Reads a provider's file. Fails if this run may not see the file, which says nothing about Kafka.
fn read(key: &str, path: &str, sources: &dyn Sources) -> Result<ProvidedFile, Diagnostic> {
    match sources.file(path) {
        Err(fault) if matches!(fault.kind, ErrorKind::NotPreopened { .. }) => {
            Err(provider_not_granted(key))
        }
        read => Ok(read.map(Zeroizing::new)),
    }
}

/// Returns the value of a key in another properties file (`FileConfigProvider`).
fn from_file(path: &str, key: &str, file: ProvidedFile) -> Result<Option<String>, Diagnostic> {
    let pairs = file.ok().and_then(|bytes| load(&bytes).ok());
    let mut pairs = pairs.ok_or_else(|| provided_properties_unreadable(path))?;
    Ok(pairs.remove(key).map(as_utf8))
}

/// Decodes a value again: `load` reads ISO-8859-1, but `FileConfigProvider` reads UTF-8.
fn as_utf8(value: String) -> String {
    let bytes = value.chars().map(|character| u8::try_from(character).ok());
    let bytes: Option<Vec<u8>> = bytes.collect();
    let decoded = bytes.and_then(|bytes| String::from_utf8(bytes).ok());
    decoded.unwrap_or(value)
}

/// Returns the text of a regular file directly in a directory (`DirectoryConfigProvider`).
fn from_directory(
    path: &str,
    name: &str,
    file: ProvidedFile,
) -> Result<Option<String>, Diagnostic> {
    match file {
        Ok(_) if name.contains('/') => Ok(None),
        Ok(bytes) => Ok(Some(String::from_utf8_lossy(&bytes).into())),
        Err(fault) => match fault.kind {
            ErrorKind::NotFound | ErrorKind::NotADirectory | ErrorKind::IsADirectory => Ok(None),
            _ => Err(provided_file_unreadable(&fault.at(masked(path)))),
        },
    }
}

/// Sources without variables or files. Those of the checking machine do not apply in a container.
#[derive(Debug)]
pub struct NoSources;

impl Sources for NoSources {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn file(&self, _: &str) -> Result<Vec<u8>, Fault> {
        Err(Fault::new(Operation::Open, ErrorKind::NotFound))
    }
}

/// Sources that cannot be asked, for a check away from the node. Any variable or file may exist.
pub(crate) struct UnknownSources;

impl Sources for UnknownSources {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn is_withheld(&self, _: &str) -> bool {
        true
    }

    fn file(&self, _: &str) -> Result<Vec<u8>, Fault> {
        let preopened = Vec::new();
        Err(Fault::new(
            Operation::Read,
            ErrorKind::NotPreopened { preopened },
        ))
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;
    use core::cell::RefCell;

    use super::*;
    use crate::properties::node_environment::NodeEnvironment;
    use crate::properties::release::parse_version;
    use crate::properties::review::Review;
    use crate::properties::server_properties::ServerProperties;
    use krabka_format_formatter::filesystem::Operation;

    /// Records the names of the variables that are read.
    #[derive(Default)]
    struct RecordingSources(RefCell<Vec<String>>);

    impl Sources for RecordingSources {
        fn variable(&self, name: &str) -> Option<String> {
            self.0.borrow_mut().push(name.into());
            Some("data".into())
        }

        fn file(&self, _: &str) -> Result<Vec<u8>, Fault> {
            Err(Fault::new(Operation::Open, ErrorKind::NotFound))
        }
    }

    const NODE: &str = "process.roles=broker,controller
node.id=1
controller.quorum.voters=1@localhost:9093
listeners=SASL_SSL://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=SASL_SSL:SASL_SSL,CONTROLLER:SSL
inter.broker.listener.name=SASL_SSL
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
config.providers=env
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
log.dirs=${env:DATA}
";

    /// Keys of the type `PASSWORD` in Kafka 4.3.1.
    const SECRETS: [&str; 8] = [
        "delegation.token.secret.key",
        "sasl.jaas.config",
        "ssl.key.password",
        "ssl.keystore.certificate.chain",
        "ssl.keystore.key",
        "ssl.keystore.password",
        "ssl.truststore.certificates",
        "ssl.truststore.password",
    ];

    const PLAIN_LOGIN: &str = "listener.name.sasl_ssl.plain.sasl.jaas.config";

    #[test]
    fn a_provider_is_asked_for_no_secret_but_the_plain_login_on_the_node() {
        assert_only_asked_for(false, None);
        assert_only_asked_for(true, Some(PLAIN_LOGIN));
    }

    fn assert_only_asked_for(reads_files: bool, asked: Option<&str>) {
        let node_environment = NodeEnvironment {
            reads_files,
            ..NodeEnvironment::default()
        };
        let dialect = parse_version("4.3.1", "test").unwrap();
        for prefix in [
            "",
            "listener.name.sasl_ssl.",
            "listener.name.sasl_ssl.plain.",
        ] {
            for key in SECRETS {
                let sources = RecordingSources::default();
                let text = format!("{NODE}{prefix}{key}=${{env:SECRET}}");
                let file = ServerProperties::of_file("test", text.into(), dialect, &sources);
                assert!(
                    Review::of(file.unwrap(), &node_environment)
                        .config
                        .is_some()
                );
                let is_asked = sources.0.into_inner().iter().any(|name| name == "SECRET");
                let key = format!("{prefix}{key}");
                assert_eq!(is_asked, asked == Some(&key), "{key}");
            }
        }
    }
}
