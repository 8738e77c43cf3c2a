//! The real format command, as `check` calls it.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::finding::PlannedBootstrap;
use krabka_format_config::properties::NodeConfig;
use krabka_format_config::properties::{Dialect, ServerProperties};
use krabka_format_formatter::Code;
use krabka_format_formatter::features::{Feature, KrabkaRelease};
use krabka_format_formatter::format::RunOptions;
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::flags::Command;
use krabka_format_formatter::internal::format::CheckedRequest;
use zeroize::Zeroizing;

use crate::shell::syntax::ShellParser;

/// The format commands of this program. The crate of the command line implements this.
pub trait Formatter {
    /// Runs a command on empty disks, up to its first write. Returns `None` if it is no format.
    fn first_format(&self, format: &FirstFormat<'_>) -> Result<Option<FirstRun>, Diagnostic>;

    /// Describes the flag that one argument has swallowed, whatever the rest of its text is.
    fn joined_flag(&self, argument: &str, command: Command) -> Option<String>;

    /// Returns whether the check compares two versions of the files, and so has to keep their nodes.
    fn compares_versions(&self) -> bool;

    /// Returns the parser for the scripts in which the commands stand.
    fn shell_parser(&self) -> &dyn ShellParser;
}

/// A command whose words are all known.
#[derive(derive_more::Debug)]
#[debug("FirstFormat {{ .. }}")]
pub struct FirstFormat<'a> {
    /// True for the syntax of `kafka-storage`.
    pub is_drop_in: bool,
    /// The words after the program.
    pub arguments: &'a [String],
    pub variables: KnownVariables<'a>,
    /// The Kafka that is installed beside the command. `None` stands for that of the check.
    pub kafka: Option<Dialect>,
    /// The value of `KRABKA_VERSION`.
    pub krabka: Option<&'a str>,
    /// True if the command has more credentials than `arguments` shows.
    pub has_unknown_credentials: bool,
    pub files: &'a dyn CommandFiles,
    /// True if the result needs its [`RerunFacts`].
    pub may_rerun: bool,
}

/// The environment variables of a command.
#[derive(Debug, Clone, Copy, Default)]
pub struct KnownVariables<'a> {
    /// `KRABKA_FORMAT_IGNORE`.
    pub ignored: Option<&'a str>,
    /// `KRABKA_FORMAT_FOUND_UNTIL`.
    pub found_until: Option<&'a str>,
    /// `KRABKA_FORMAT_REPLACED_NODES`.
    pub replaced_nodes: Option<&'a str>,
}

/// The files that a command names. A file is `None` if the inputs of the check do not show it.
pub trait CommandFiles {
    /// Returns the file of `--config`, or the configuration of `--from-environment` for no path.
    fn config(
        &self,
        path: Option<&str>,
        dialect: Dialect,
    ) -> Result<Option<ServerProperties<'_>>, Diagnostic>;

    /// Returns the file of `--add-scram-file`.
    fn credentials(&self, _path: &str) -> Option<&str> {
        None
    }

    /// Returns a file that a script sources.
    fn script(&self, _path: &str) -> Option<Zeroizing<String>> {
        None
    }
}

/// The result of a first format that has no invalid value.
#[derive(Debug)]
pub struct FirstRun {
    pub node: CheckedNode,
    /// The notes and warnings, apart from those about the configuration.
    pub notes: Vec<Diagnostic>,
    /// The findings about the configuration of `kafka-storage format`.
    pub config_findings: Vec<Diagnostic>,
    /// The codes of the warnings that refuse the run.
    pub refused_for: Vec<Code>,
    /// True if the run had to assume a configuration.
    pub lacks_config: bool,
    /// True if the run had to assume the latest Kafka.
    pub lacks_version: bool,
}

/// One node's valid format command, and its line in the input.
#[derive(Debug, Clone)]
pub struct CheckedNode {
    /// The number of the line, from 1.
    pub line: usize,
    pub request: CheckedRequest,
    /// True if the command has credentials that the request lacks, as in a file that was not read.
    pub has_unknown_credentials: bool,
    /// The run options, such as `--strict`.
    pub options: RunOptions,
    /// True if the configuration makes the node a static voter, whatever its quorum flag is.
    pub is_static_voter: bool,
    /// The addresses of the controllers in the node's configuration.
    pub controllers: BTreeSet<String>,
    /// The pod's name. If it is set, messages identify the node by it instead of by the line.
    pub name: Option<Arc<str>>,
    /// Set if the check [compares versions](Formatter::compares_versions).
    pub rerun: Option<Arc<RerunFacts>>,
}

/// What decides a later run of a format command, apart from its request.
#[derive(Debug, Clone)]
pub struct RerunFacts {
    /// The nodes of `--replaced-nodes`, whatever their deadlines are.
    pub replaced_nodes: Vec<NodeId>,
    /// The features whose level the command names.
    pub stated_features: Vec<Feature>,
    /// `None` for a command that formats for krabka.
    pub kafka: Option<Dialect>,
    pub krabka: Option<KrabkaRelease>,
    /// The configuration of `kafka-storage format`.
    pub config: Option<NodeConfig>,
}

impl CheckedNode {
    /// Returns the voters and users with which the node is formatted.
    pub fn bootstrap(&self) -> PlannedBootstrap {
        let mut bootstrap = PlannedBootstrap::from_request(&self.request);
        (bootstrap.credentials).take_if(|_| self.has_unknown_credentials);
        bootstrap
    }
}
