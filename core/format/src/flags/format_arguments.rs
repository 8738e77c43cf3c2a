//! The arguments of a format, in either syntax. Each row of the table stores its flag here.

use alloc::string::String;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use crate::format::RunOptions;
use crate::format::deferred::NeededFor;
use crate::format::quorum::QuorumMode;

/// What a command line and its variables ask of a format. A value whose meaning depends on the Kafka
/// version, or on another flag, is still text.
#[derive(derive_more::Debug, Clone, Default)]
pub struct FormatArguments {
    pub kafka_version: Option<String>,
    pub krabka_version: Option<String>,
    /// Each value is a comma-separated list.
    pub log_directories: Vec<String>,
    pub metadata_log_directory: Option<String>,
    pub node_id: Option<String>,
    pub cluster_id: Option<String>,
    pub directory_id: Option<String>,
    pub release: Option<String>,
    pub features: Vec<String>,
    pub allows_unstable_features: bool,
    pub quorum: QuorumMode,
    /// Each value of `--initial-controllers`. Our syntax joins them, and Kafka's takes the last.
    pub voter_lists: Vec<String>,
    pub controller_listener: Option<String>,
    pub controller_listener_name: Option<String>,
    #[debug(skip)]
    pub credentials: Vec<Zeroizing<String>>,
    /// A path, or `-` for standard input.
    pub credentials_file: Option<String>,
    /// True if the command has further credentials, which `check` cannot read.
    pub has_unknown_credentials: bool,
    pub acls: Vec<String>,
    pub ignore_formatted: bool,
    pub options: RunOptions,
    /// The invalid values whose errors are deferred, because a rerun may not need them.
    pub invalid: Vec<InvalidArgument>,
}

/// A refused value, and the runs that need it.
#[derive(Debug, Clone)]
pub struct InvalidArgument {
    /// The usage error, in the words of the command's syntax.
    pub text: String,
    pub needed_for: NeededFor,
}

impl FormatArguments {
    /// Returns whether the command asks for SCRAM users.
    pub const fn has_credentials(&self) -> bool {
        !self.credentials.is_empty()
            || self.credentials_file.is_some()
            || self.has_unknown_credentials
    }

    /// Returns the arguments of a rerun that only verifies the node's identity.
    #[must_use]
    pub fn without_users(&self) -> Self {
        Self {
            credentials: Vec::new(),
            credentials_file: None,
            acls: Vec::new(),
            ..self.clone()
        }
    }
}
