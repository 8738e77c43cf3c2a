//! Runs the embedded `.wasm` build of `krabka-format` (the *guest*) in wasmtime, with only the
//! access that its command needs. This process is the *host*.
//!
//! The guest gets its arguments, a few environment variables, a clock, entropy, standard output and
//! standard error. It also gets handles on the log directories, and on the files that it only
//! reads. A credentials file is passed as standard input. A command that reads configurations gets
//! the named files and directories, and the variables that identify the Kafka version.
#![warn(
    clippy::arithmetic_side_effects,
    clippy::as_conversions,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::string_slice,
    clippy::unreachable,
    clippy::unwrap_used
)]

mod files;
mod grant;
mod handles;
mod limits;
mod runtime;

use std::collections::BTreeMap;
use std::io::{self, Cursor};
use std::panic::{self, AssertUnwindSafe};
use std::sync::Arc;

use krabka_format_cli::kafka_storage::SandboxedFormat;
use krabka_format_cli::{ConfiguredDirectories, DumpInvocation, SandboxInputs};
use krabka_format_command::system::Inputs;
use krabka_format_formatter::internal::binder::{KRABKA_VERSION_VARIABLE, Prepared};
use krabka_format_formatter::internal::format::{
    FOUND_UNTIL_VARIABLE, IGNORE_VARIABLE, REPLACED_NODES_VARIABLE,
};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, ExitCode};
use krabka_format_native::NativeFilesystem;
use krabka_format_os::ThisProcess;
use rustix::io::Errno;
use wasi_common::pipe::{ReadPipe, WritePipe};
use wasi_common::sync::clocks::clocks_ctx;
use wasi_common::{I32Exit, StringArrayError, Table, WasiCtx, WasiFile};
use wasmtime::{Instance, Module, Store, Trap};
use zeroize::Zeroizing;

use crate::handles::arguments;
use crate::handles::owners::Owners;
use crate::limits::{Allowances, Limit, TimeLimit, Work};
use crate::runtime::engine::{Services, State};
use crate::runtime::linker::linker;
use crate::runtime::scheduler::NoSleep;
use crate::runtime::stream::{GuestStream, ProcessStream};
use crate::runtime::{engine, entropy, guest};

pub use crate::runtime::guest::guest_sha256;

/// The reason why the guest did not run to its end.
#[derive(Debug, thiserror::Error)]
pub enum SandboxError {
    /// There is no guest in this build.
    #[error(
        "this build of krabka-format has no sandbox: it was built with KRABKA_FORMAT_SKIP_GUEST"
    )]
    NoGuest,
    /// An argument is not UTF-8. The guest can only get arguments in UTF-8.
    #[error("an argument is not valid UTF-8")]
    NotUtf8,
    /// There are too many arguments, or they are too long.
    #[error("the arguments cannot be passed to the sandbox: {0}")]
    Arguments(StringArrayError),
    /// The process has too little address space for the guest's memory.
    #[error(
        "the sandbox can't be set up: it needs 4 GiB of address space. Raise ulimit -v, or run without --sandbox"
    )]
    AddressSpace,
    /// wasmtime could not be set up.
    #[error("the sandbox can't be set up: {0:#}")]
    Setup(wasmtime::Error),
    /// The guest exceeded a limit.
    #[error("stopped in the sandbox: {0}")]
    Limit(Limit),
    /// The guest trapped.
    #[error("stopped in the sandbox: {0}")]
    Trapped(wasmtime::Error),
    /// The guest ended with a number that is not an exit code of the formatter.
    #[error("stopped in the sandbox: unexpected exit code {0}")]
    ExitCode(i32),
    /// The host panicked. wasmtime does so if certain system calls fail.
    #[error("stopped in the sandbox: {}", Shown(.0))]
    Panicked(String),
}

impl From<StringArrayError> for SandboxError {
    fn from(cause: StringArrayError) -> Self {
        Self::Arguments(cause)
    }
}

impl From<Limit> for SandboxError {
    fn from(cause: Limit) -> Self {
        Self::Limit(cause)
    }
}

impl SandboxError {
    /// The stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::NoGuest => Code::NoSandbox,
            Self::NotUtf8 | Self::Arguments(_) => Code::SandboxArguments,
            Self::AddressSpace | Self::Setup(_) => Code::SandboxSetup,
            Self::Limit(Limit::Time) => Code::SandboxTime,
            Self::Limit(_) => Code::SandboxLimit,
            Self::Trapped(_) | Self::ExitCode(_) => Code::SandboxDefect,
            Self::Panicked(_) => Code::OtherFault,
        }
    }

    /// Returns whether the guest may have begun its task, and may have changed a log directory.
    pub const fn may_have_begun(&self) -> bool {
        match self {
            Self::NoGuest
            | Self::NotUtf8
            | Self::Arguments(_)
            | Self::AddressSpace
            | Self::Setup(_) => false,
            Self::Limit(_) | Self::Trapped(_) | Self::ExitCode(_) | Self::Panicked(_) => true,
        }
    }
}

/// A command for the guest, which determines the access that it gets.
#[derive(Debug, Clone, Copy)]
pub enum Job<'a> {
    /// `format`: write to the log directories of a request.
    Format(&'a Prepared),
    /// `kafka-storage format`: read its files, and write to the log directories of its configuration.
    FormatConfigured(&'a SandboxedFormat),
    /// `dump`: read its files and directories.
    Dump(&'a DumpInvocation),
    /// `info`: read the files that a format writes in these log directories.
    Look(&'a [String]),
    /// A command that needs no files, such as `random-uuid`.
    Answer,
    /// `quorum`: read these log directories and report files.
    Compare(&'a [String]),
    /// `doctor`, `check`, or another command that reads configurations: read these inputs.
    Read(&'a SandboxInputs),
    /// `doctor`: read these server logs. For `-`, the guest inherits standard input.
    ReadLogs(&'a [String]),
    /// `dump` or `quorum`: do this job, with these directories in place of the files of `-c`.
    WithDirectories(&'a Job<'a>, &'a ConfiguredDirectories),
}

/// The captured output of the guest.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Printed {
    /// The bytes that the guest printed on standard output.
    pub stdout: Vec<u8>,
    /// The bytes that the guest printed on standard error.
    pub stderr: Vec<u8>,
}

/// Runs the guest with these arguments, and returns its exit code. The guest prints to
/// the streams of this process.
///
/// # Errors
/// [`SandboxError`], if the guest did not run to its end.
pub fn run(inputs: &Inputs, job: Job<'_>) -> Result<ExitCode, SandboxError> {
    let streams = Streams {
        stdout: Box::new(ProcessStream(io::stdout())),
        stderr: Box::new(ProcessStream(io::stderr())),
    };
    run_with_streams(inputs, GuestResources::for_job(job), streams)
}

/// Does what [`run`] does, but returns the guest's output instead of printing it. A panic of
/// wasmtime becomes an error, so that the caller's program can continue.
///
/// # Errors
/// [`SandboxError`].
pub fn run_quietly(inputs: &Inputs, job: Job<'_>) -> Result<(ExitCode, Printed), SandboxError> {
    let stdout = WritePipe::new_in_memory();
    let stderr = WritePipe::new_in_memory();
    let streams = Streams {
        stdout: Box::new(stdout.clone()),
        stderr: Box::new(stderr.clone()),
    };
    let code =
        without_panicking(|| run_with_streams(inputs, GuestResources::for_job(job), streams))?;
    let [stdout, stderr] = [stdout, stderr].map(|pipe| {
        // The guest has ended, and nothing else writes to the pipe.
        pipe.try_into_inner().unwrap_or_default().into_inner()
    });
    Ok((code, Printed { stdout, stderr }))
}

/// Converts a panic to an error. wasmtime panics if certain system calls fail.
fn without_panicking<T>(run: impl FnOnce() -> Result<T, SandboxError>) -> Result<T, SandboxError> {
    panic::catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
        let text = text.unwrap_or("for an unknown reason");
        Err(SandboxError::Panicked(text.to_owned()))
    })
}

/// The guest's output streams.
struct Streams {
    stdout: Box<dyn WasiFile>,
    stderr: Box<dyn WasiFile>,
}

/// The files, standard input and environment variables that the guest gets.
struct GuestResources {
    opened: handles::Preopens,
    stdin: Option<Zeroizing<Vec<u8>>>,
    inherits_stdin: bool,
    has_scram_file: bool,
    credentials: usize,
    variables: BTreeMap<&'static str, Zeroizing<String>>,
}

impl GuestResources {
    fn for_job(job: Job<'_>) -> Self {
        match job {
            Job::Format(prepared) => Self {
                stdin: prepared.scram_file.clone(),
                has_scram_file: prepared.scram_file.is_some(),
                ..Self::for_format(prepared)
            },
            Job::FormatConfigured(SandboxedFormat { prepared, inputs }) => {
                let mut resources = Self::for_format(prepared);
                let log_directories = prepared.request.log_directories();
                resources.opened.allow_review(log_directories);
                handles::configurations::add_files(&mut resources.opened, inputs);
                resources.stdin.clone_from(&inputs.stdin);
                resources.variables.extend(inputs.variables.clone());
                resources
            }
            Job::Dump(dump) => Self::new(handles::open_to_read(&dump.paths, dump.options.form)),
            Job::Look(paths) => Self::new(handles::open_for_info(paths)),
            Job::Answer => Self::new(handles::Preopens::default()),
            Job::Compare(paths) => Self::new(handles::open_for_quorum(paths)),
            Job::Read(shared) => {
                let mut variables = shared.variables.clone();
                if shared.has_doctor_access {
                    variables.extend(handles::mounts::variable(&shared.log_directories));
                }
                Self {
                    stdin: shared.stdin.clone(),
                    variables,
                    ..Self::new(handles::configurations::open(shared))
                }
            }
            Job::ReadLogs(paths) => Self {
                inherits_stdin: paths.iter().any(|path| path == "-"),
                ..Self::new(handles::open_server_logs(paths))
            },
            Job::WithDirectories(job, directories) => {
                let mut resources = Self::for_job(*job);
                let value = Zeroizing::new(directories.to_variable());
                (resources.variables).insert(ConfiguredDirectories::VARIABLE, value);
                resources
            }
        }
    }

    fn for_format(prepared: &Prepared) -> Self {
        let seed = prepared.request.seed();
        let dry_run = prepared.options.dry_run;
        let request = &prepared.request;
        let mut opened = handles::open(request.log_directories(), dry_run);
        // For a node that joins, the guest stores no credentials. Its clock is never behind this one.
        let platform = ThisProcess::new(NativeFilesystem);
        let joins = request.can_join() && prepared.options.is_past_deadline(&platform);
        if seed.holds_credentials() && !joins {
            opened.restrict_credential_files();
        }
        let mut resources = Self::new(opened).with_owners(prepared);
        resources.credentials = seed.credentials.len();
        let unmounted = handles::mounts::variable(request.log_directories());
        resources.variables.extend(unmounted);
        resources
    }

    fn with_owners(mut self, prepared: &Prepared) -> Self {
        let owners = Owners::find(prepared);
        self.variables.extend(owners.variables());
        self.opened.new_owners = owners.new_by_directory;
        self
    }

    fn new(opened: handles::Preopens) -> Self {
        Self {
            opened,
            stdin: None,
            inherits_stdin: false,
            has_scram_file: false,
            credentials: 0,
            variables: BTreeMap::new(),
        }
    }
}

fn run_with_streams(
    inputs: &Inputs,
    resources: GuestResources,
    streams: Streams,
) -> Result<ExitCode, SandboxError> {
    let guest = guest::load().ok_or(SandboxError::NoGuest)?;
    let guest = guest.map_err(SandboxError::Setup)?;
    let time = TimeLimit::for_work(Work {
        bytes_to_read: resources.opened.bytes_to_read(),
        credentials: u64::try_from(resources.credentials).unwrap_or(u64::MAX),
    });
    let arguments = arguments::for_guest(&inputs.arguments, resources.has_scram_file)?;
    let mut services = services(&arguments, inputs, resources.opened, streams)?;
    for (name, value) in &resources.variables {
        services.wasi.push_env(name, value)?;
    }
    if let Some(bytes) = resources.stdin {
        // The guest gets the content, but no handle on the file.
        let stdin = ReadPipe::new(Cursor::new(bytes));
        services.wasi.set_stdin(Box::new(stdin));
    } else if resources.inherits_stdin {
        services
            .wasi
            .set_stdin(Box::new(ReadPipe::new(io::stdin())));
    }
    execute(services, &guest, time).and_then(known_exit_code)
}

/// Returns the exit code with this number, or an error if the formatter has no such exit code.
fn known_exit_code(number: u8) -> Result<ExitCode, SandboxError> {
    ExitCode::from_number(number).ok_or(SandboxError::ExitCode(number.into()))
}

/// Creates the guest's services: its arguments, variables, handles and output streams.
fn services(
    arguments: &[&str],
    inputs: &Inputs,
    opened: handles::Preopens,
    streams: Streams,
) -> Result<Services, SandboxError> {
    let allowances = Allowances::new(
        opened.max_handles(),
        opened.bytes_to_read(),
        opened.bytes_to_hold(),
    );
    let table = Table::new();
    let entropy = Box::new(entropy::entropy());
    let mut wasi = WasiCtx::new(entropy, clocks_ctx(), Box::new(NoSleep), table);
    for argument in arguments {
        wasi.push_arg(argument)?;
    }
    for (name, value) in [
        ("SOURCE_DATE_EPOCH", &inputs.source_date_epoch),
        ("KRABKA_FORMAT_FAIL_AFTER", &inputs.fail_after),
        (IGNORE_VARIABLE, &inputs.ignore),
        (FOUND_UNTIL_VARIABLE, &inputs.found_until),
        (REPLACED_NODES_VARIABLE, &inputs.replaced_nodes),
        (KRABKA_VERSION_VARIABLE, &inputs.krabka_version),
    ] {
        if let Some(value) = value {
            // A valid value is a number, a time, a version, a code or one of our file names, so it is always UTF-8.
            wasi.push_env(name, &value.to_string_lossy())?;
        }
    }
    // Without this, the guest notes that it cannot protect credentials.
    wasi.push_env("KRABKA_FORMAT_HOST_SETS_MODES", "1")?;
    // Without this, the guest treats every stream as a pipe.
    wasi.push_env("KRABKA_FORMAT_HOST_KNOWS_TERMINALS", "1")?;
    if let Some(columns) = krabka_format_cli::terminal_columns() {
        wasi.push_env(krabka_format_cli::HOST_COLUMNS, &columns.to_string())?;
    }
    add_preopens(&wasi, opened, &allowances)
        .map_err(|error| SandboxError::Setup(wasmtime::Error::new(error)))?;
    let [stdout, stderr] = GuestStream::wrap_all([streams.stdout, streams.stderr], &allowances);
    wasi.set_stdout(Box::new(stdout));
    wasi.set_stderr(Box::new(stderr));
    Ok(Services { wasi, allowances })
}

fn add_preopens(
    wasi: &WasiCtx,
    opened: handles::Preopens,
    allowances: &Arc<Allowances>,
) -> Result<(), wasi_common::Error> {
    for (name, handle) in opened.into_handles(allowances)? {
        wasi.push_preopened_dir(handle, name)?;
    }
    Ok(())
}

/// Runs a guest to its end, and returns the number that it ended with.
fn execute(services: Services, guest: &Module, time: TimeLimit) -> Result<u8, SandboxError> {
    let engine = guest.engine();
    let mut store = engine::store(engine, services, time).map_err(SandboxError::Setup)?;
    let linker = linker(engine).map_err(SandboxError::Setup)?;
    let instance = linker
        .instantiate(&mut store, guest)
        .map_err(instantiation_error)?;
    let ended = instance
        .get_typed_func::<(), ()>(&mut store, "_start")
        .and_then(|start| start.call(&mut store, ()));
    wipe(instance, &mut store);
    match ended.map_or_else(exit_code, |()| Ok(0)) {
        Ok(0) | Err(_) if store.data().growth.refusals > 0 => Err(SandboxError::Limit(
            Limit::Memory(store.data().growth.max_bytes),
        )),
        ended => ended,
    }
}

/// Overwrites the memory of the guest, which may hold passwords.
fn wipe(instance: Instance, store: &mut Store<State>) {
    if let Some(memory) = instance.get_memory(&mut *store, "memory") {
        memory.data_mut(store).fill(0);
    }
}

/// Returns the reason why the guest did not start.
fn instantiation_error(error: wasmtime::Error) -> SandboxError {
    if let Some(limit) = limit(&error) {
        return SandboxError::Limit(limit);
    }
    match error.downcast_ref() {
        Some(&Errno::NOMEM) => SandboxError::AddressSpace,
        _ => SandboxError::Setup(error),
    }
}

/// Returns the number that the guest ended with, or the error that stopped the guest.
fn exit_code(error: wasmtime::Error) -> Result<u8, SandboxError> {
    if let Some(I32Exit(code)) = error.downcast_ref() {
        return u8::try_from(*code).map_err(|_| SandboxError::ExitCode(*code));
    }
    match limit(&error) {
        Some(limit) => Err(SandboxError::Limit(limit)),
        None => Err(SandboxError::Trapped(error)),
    }
}

/// Returns the limit that the guest exceeded, if the error is about a limit.
fn limit(error: &wasmtime::Error) -> Option<Limit> {
    match error.downcast_ref() {
        Some(Trap::OutOfFuel) => Some(Limit::Time),
        _ => error.downcast_ref().copied(),
    }
}

#[cfg(test)]
mod tests;
