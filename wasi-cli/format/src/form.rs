//! The inputs of a run, and the platform on which it runs.
//!
//! A *form* is one way to run the program: as the native binary, as a `.wasm` in a WASI runtime, or
//! with `--sandbox`.

use std::ffi::OsString;

use krabka_format_formatter::format::Platform;
use krabka_format_formatter::internal::format::IGNORE_VARIABLE;
use krabka_format_os::InputFiles;
use zeroize::Zeroize as _;

/// The maximum size of a credentials file, an argument file or a `server.properties`. It is enough
/// for thousands of entries.
pub const MAX_INPUT_BYTES: usize = 1 << 20;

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
}

/// The platform of a run: its file system, clock and entropy, and the files that the command line
/// names.
pub trait Form: Platform + InputFiles {}

impl<T: Platform + InputFiles> Form for T {}

impl Inputs {
    /// Reads the arguments of this process, and the environment variables that have a field here.
    pub fn of_this_process() -> Self {
        Self {
            arguments: std::env::args_os().collect(),
            source_date_epoch: std::env::var_os("SOURCE_DATE_EPOCH"),
            fail_after: std::env::var_os("KRABKA_FORMAT_FAIL_AFTER"),
            ignore: std::env::var_os(IGNORE_VARIABLE),
        }
    }

    /// Returns whether this word is among the arguments.
    pub fn has(&self, word: &str) -> bool {
        self.arguments.iter().any(|argument| argument == word)
    }

    /// Returns whether a flag without a value stands before `--`. This is for a command line that
    /// clap has rejected, or does not parse.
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
        }
    }

    /// Zeroes the arguments, which may contain passwords.
    pub fn wipe(self) {
        for argument in self.arguments {
            argument.into_encoded_bytes().zeroize();
        }
    }
}
