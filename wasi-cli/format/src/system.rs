//! The inputs of a run, and the platform on which it runs.

use std::borrow::Cow;
use std::ffi::OsString;

use krabka_format_formatter::features::KrabkaRelease;
use krabka_format_formatter::internal::binder::{
    FAIL_AFTER_VARIABLE, KRABKA_VERSION_VARIABLE, PlatformWithFiles, SOURCE_DATE_VARIABLE,
};
use krabka_format_formatter::internal::format::{
    FOUND_UNTIL_VARIABLE, IGNORE_VARIABLE, REPLACED_NODES_VARIABLE,
};
use krabka_format_os::Environment;
use zeroize::Zeroize as _;

/// The arguments and the environment variables of a run.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Inputs {
    /// The arguments. The first argument is the name of the program.
    pub arguments: Vec<OsString>,
    /// `SOURCE_DATE_EPOCH` of the environment, if it is set.
    pub source_date_epoch: Option<OsString>,
    /// `KRABKA_FORMAT_FAIL_AFTER` of the environment, if it is set. A test uses it to make
    /// a run fail after writing the file of this name.
    pub fail_after: Option<OsString>,
    /// `KRABKA_FORMAT_IGNORE` of the environment, if it is set. It adds to `--ignore` of a format.
    pub ignore: Option<OsString>,
    /// `KRABKA_FORMAT_FOUND_UNTIL`, the default of `--found-until`.
    pub found_until: Option<OsString>,
    /// `KRABKA_FORMAT_REPLACED_NODES`, the default of `--replaced-nodes`.
    pub replaced_nodes: Option<OsString>,
    /// `KRABKA_VERSION`, the default of `--krabka-version`. Only the programs read it: the library
    /// must not.
    pub krabka_version: Option<OsString>,
}

/// The platform of a run: its file system, clock and entropy, its environment, and the files that the
/// command line names.
pub trait System: PlatformWithFiles + Environment {}

impl<T: PlatformWithFiles + Environment> System for T {}

impl Inputs {
    /// Reads the arguments of this process, and the environment variables that have a field here.
    pub fn of_this_process() -> Self {
        Self {
            arguments: std::env::args_os().collect(),
            source_date_epoch: std::env::var_os(SOURCE_DATE_VARIABLE),
            fail_after: std::env::var_os(FAIL_AFTER_VARIABLE),
            ignore: std::env::var_os(IGNORE_VARIABLE),
            found_until: std::env::var_os(FOUND_UNTIL_VARIABLE),
            replaced_nodes: std::env::var_os(REPLACED_NODES_VARIABLE),
            krabka_version: None,
        }
    }

    /// Adds `KRABKA_VERSION` if it holds a version. Other values, such as `latest` in some images, are
    /// ignored.
    #[must_use]
    pub fn with_krabka_version(mut self) -> Self {
        self.krabka_version = std::env::var_os(KRABKA_VERSION_VARIABLE);
        if self.default_krabka_version().is_none() {
            self.krabka_version = None;
        }
        self
    }

    fn default_krabka_version(&self) -> Option<KrabkaRelease> {
        self.krabka_version.as_ref()?.to_str()?.parse().ok()
    }

    /// Returns the variable with this name, if it has a field here.
    pub fn variable(&self, name: &str) -> Option<String> {
        let value = match name {
            SOURCE_DATE_VARIABLE => &self.source_date_epoch,
            FAIL_AFTER_VARIABLE => &self.fail_after,
            IGNORE_VARIABLE => &self.ignore,
            FOUND_UNTIL_VARIABLE => &self.found_until,
            REPLACED_NODES_VARIABLE => &self.replaced_nodes,
            KRABKA_VERSION_VARIABLE => &self.krabka_version,
            _ => return None,
        };
        Some(value.as_ref()?.to_string_lossy().into_owned())
    }

    /// Returns the arguments after the name of the program.
    pub fn typed_words(&self) -> Vec<Cow<'_, str>> {
        let words = self.arguments.iter().skip(1);
        words.map(|word| word.to_string_lossy()).collect()
    }

    /// Returns whether a flag without a value stands before `--`. clap has no matches for a
    /// command line that it rejects, or for one of `kafka-storage`, but `--json` must apply to them too.
    pub fn has_switch(&self, flag: &str) -> bool {
        let mut flags = self.arguments.iter().take_while(|word| *word != "--");
        flags.any(|word| word == flag)
    }

    /// Returns the index of the first argument after the global flags, where a subcommand belongs.
    pub fn command_index(&self) -> Option<usize> {
        let mut words = self.arguments.iter().enumerate().skip(1);
        let (at, _) = words.find(|(_, word)| *word != "--sandbox" && *word != "--codes")?;
        Some(at)
    }

    /// Returns the argument at [`Self::command_index`]. For a format, this may be a flag.
    pub fn command(&self) -> Option<&str> {
        self.arguments.get(self.command_index()?)?.to_str()
    }

    /// Returns these inputs with no argument but the name of the program.
    #[must_use]
    pub fn without_arguments(&self) -> Self {
        Self {
            arguments: self.arguments.iter().take(1).cloned().collect(),
            source_date_epoch: self.source_date_epoch.clone(),
            fail_after: self.fail_after.clone(),
            ignore: self.ignore.clone(),
            found_until: self.found_until.clone(),
            replaced_nodes: self.replaced_nodes.clone(),
            krabka_version: self.krabka_version.clone(),
        }
    }

    /// Zeroes the arguments, which may contain passwords.
    pub fn wipe(self) {
        for argument in self.arguments {
            argument.into_encoded_bytes().zeroize();
        }
    }
}
