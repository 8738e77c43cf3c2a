//! Kafka's config providers for the environment, files and directories (KIP-297, KIP-887).

use alloc::string::String;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use crate::filesystem::{ErrorKind, Fault, join};
use crate::java::properties::load;
use crate::mask::masked;
use crate::problems::Problem;
use crate::problems::configuration::reading as problem;

const PACKAGE: &str = "org.apache.kafka.common.config.provider.";

/// The things outside a `server.properties` that its variables can name. The caller reads them.
pub trait Sources {
    /// Returns the value of an environment variable.
    fn variable(&self, name: &str) -> Option<String>;

    /// Returns the bytes of a file, or the reason why they cannot be read.
    fn file(&self, path: &str) -> Result<Vec<u8>, Fault>;
}

/// A config provider that works without a JVM.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Provider {
    Environment,
    File,
    Directory,
}

impl Provider {
    pub(crate) fn of_class(class: &str) -> Option<Self> {
        match class.strip_prefix(PACKAGE)? {
            "EnvVarConfigProvider" => Some(Self::Environment),
            "FileConfigProvider" => Some(Self::File),
            "DirectoryConfigProvider" => Some(Self::Directory),
            _ => None,
        }
    }

    /// Returns the value of `[PATH:]NAME` if it has one, or the reason for a refusal.
    pub(crate) fn get(
        self,
        reference: &str,
        sources: &dyn Sources,
    ) -> Result<Option<String>, Problem> {
        let (path, name) = reference.split_once(':').unwrap_or(("", reference));
        match self {
            Self::Environment if path.is_empty() => Ok(sources.variable(name)),
            Self::Environment => Err(problem::provider_takes_no_path(path)),
            Self::File | Self::Directory if path.is_empty() => Ok(None),
            Self::File => from_file(path, name, sources),
            Self::Directory => from_directory(path, name, sources),
        }
    }
}

/// Returns a key of another file of properties (`FileConfigProvider`).
fn from_file(path: &str, key: &str, sources: &dyn Sources) -> Result<Option<String>, Problem> {
    let bytes = sources.file(path).ok().map(Zeroizing::new);
    let pairs = bytes.and_then(|bytes| load(&bytes).ok());
    let mut pairs = pairs.ok_or_else(|| problem::provided_properties_unreadable(path))?;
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
    sources: &dyn Sources,
) -> Result<Option<String>, Problem> {
    let path = join(path, name);
    match sources.file(&path).map(Zeroizing::new) {
        Ok(_) if name.contains('/') => Ok(None),
        Ok(bytes) => Ok(Some(String::from_utf8_lossy(&bytes).into())),
        Err(fault) => match fault.kind {
            ErrorKind::NotFound | ErrorKind::NotADirectory | ErrorKind::IsADirectory => Ok(None),
            _ => Err(problem::provided_file_unreadable(&fault.at(masked(&path)))),
        },
    }
}
