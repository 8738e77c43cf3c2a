//! The host's part of `--sandbox kafka-storage format`.
//!
//! The host validates the command as the guest will, with the same inputs. That tells it the log
//! directories, and gives it a copy of each file that the command line names.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use krabka_format_command::console::{Console, Styled};
use krabka_format_command::system::{Inputs, System};
use krabka_format_config::properties::Sources as _;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::filesystem::{Fault, Filesystem, ReadFile};
use krabka_format_formatter::format::Platform;
use krabka_format_formatter::ids::{Entropy, EntropyError};
use krabka_format_formatter::internal::binder::Prepared;
use krabka_format_formatter::internal::filesystem::InputFiles;
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_os::{Environment, HOST_EXPOSED_FILE};
use zeroize::Zeroizing;

use super::program::parse_and_run;
use super::{format, repair};
use crate::commands::configuration::{CommandContext, NodeOptions, Syntax, variable};
use crate::commands::sandbox_inputs::SandboxInputs;
use crate::kafka_arguments::{Arguments, Command};

/// What the host does with a command of `kafka-storage`.
#[derive(Debug)]
pub enum SandboxStart {
    /// It starts the guest.
    Format(Box<SandboxedFormat>),
    /// It has printed the help or a refusal.
    Ended(ExitCode),
    /// It rejects `--sandbox`: the command is no format, or needs the whole environment.
    Unsupported,
}

/// A valid `kafka-storage format`, and the inputs of its guest.
#[derive(Debug)]
pub struct SandboxedFormat {
    /// The request and the options.
    pub prepared: Prepared,
    /// The files of the command line, and the Kafka version.
    pub inputs: SandboxInputs,
}

/// The result of each read, by path.
type ReadFiles = RefCell<BTreeMap<String, Result<Zeroizing<Vec<u8>>, Fault>>>;

pub(super) fn prepare(
    inputs: &Inputs,
    system: &mut dyn System,
    console: &mut dyn Console,
) -> SandboxStart {
    if repair::parse(inputs, system).is_some() {
        return SandboxStart::Unsupported;
    }
    let shared = SandboxInputs::with_variables(&[], inputs, system);
    let environment = system.variables();
    // These two only find the jars, so that jars of several versions get their usual refusal.
    let variables = |name: &str| match name {
        "KAFKA_HOME" | "PATH" => variable(&environment, name),
        _ => shared.variable(name),
    };
    let files = &ReadFiles::default();
    let context = CommandContext {
        inputs,
        node: NodeOptions::default(),
        syntax: Syntax::KafkaStorage,
        is_json: false,
        program: "krabka-format".into(),
        variables: &variables,
        environment: None,
        system: &mut RecordingSystem { system, files },
        console: &mut Styled::new(console, inputs.has_switch("--codes")),
    };
    let mut start = None;
    let exit_code = parse_and_run(context, |arguments, context| {
        if arguments.command != Command::Format || arguments.has(Flag::FromEnvironment) {
            start = Some(SandboxStart::Unsupported);
            return Ok(ExitCode::Usage);
        }
        // So far, only the argument files have been read.
        let mut named: BTreeSet<String> = files.borrow().keys().cloned().collect();
        named.extend(named_files(arguments));
        let prepared = match format::prepare_for_sandbox(arguments, context, &environment)? {
            ControlFlow::Continue(prepared) => prepared,
            ControlFlow::Break(exit_code) => return Ok(exit_code),
        };
        let mut inputs = shared.clone();
        for (path, read) in files.take() {
            // The host may also have read a `meta.properties` through a symlink.
            if named.contains(&path) {
                inputs.add_read(&path, read);
            }
        }
        let credentials = arguments.get(Flag::AddScramFile);
        if let Some(path) = credentials.filter(|path| context.system.is_input_file_exposed(path)) {
            (inputs.variables).insert(HOST_EXPOSED_FILE, Zeroizing::new(path.into()));
        }
        let format = SandboxedFormat { prepared, inputs };
        start = Some(SandboxStart::Format(format.into()));
        Ok(ExitCode::Success)
    });
    start.unwrap_or(SandboxStart::Ended(exit_code))
}

fn named_files(arguments: &Arguments) -> impl Iterator<Item = String> {
    let flags = [Flag::Config, Flag::AddScramFile].into_iter();
    flags.filter_map(|flag| arguments.get(flag).map(String::from))
}

/// A platform that keeps each file that it reads. A file may be a pipe, which can be read only once.
struct RecordingSystem<'a> {
    system: &'a mut dyn System,
    files: &'a ReadFiles,
}

impl Environment for RecordingSystem<'_> {}

impl InputFiles for RecordingSystem<'_> {
    fn read_input_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        let read = || {
            self.system
                .read_input_file(path, max_bytes)
                .map(Zeroizing::new)
        };
        let mut files = self.files.borrow_mut();
        let kept = files.entry(path.into()).or_insert_with(read);
        kept.as_deref().cloned().map_err(Fault::clone)
    }

    fn is_input_file_exposed(&self, path: &str) -> bool {
        self.system.is_input_file_exposed(path)
    }

    fn real_path(&self, path: &str) -> Option<Result<String, Fault>> {
        self.system.real_path(path)
    }

    fn open_input_file(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.system.open_input_file(path)
    }
}

impl Platform for RecordingSystem<'_> {
    fn filesystem(&self) -> &dyn Filesystem {
        self.system.filesystem()
    }

    fn now_ms(&self) -> i64 {
        self.system.now_ms()
    }

    fn is_clock_set(&self) -> bool {
        self.system.is_clock_set()
    }
}

impl Entropy for RecordingSystem<'_> {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        self.system.draw()
    }
}
