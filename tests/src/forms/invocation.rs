//! Describes one run of the program, and starts it natively, sandboxed or in a WASI runtime.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fs;
use std::io::{self, Seek as _, Write as _};
use std::os::unix::fs::PermissionsExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use krabka_format_formatter::internal::filesystem::{clean, join};
use tempfile::TempDir;

use super::run::{Output, Run};
use super::{Form, programs};

use crate::environment::temporary_directory;

/// The user id and group id of `nobody`.
const NOBODY: u32 = 65534;

/// The variables that the program inherits from this process. They locate the runtimes, the
/// temporary files and the coverage data.
const INHERITED_VARIABLES: [&str; 3] = ["PATH", "TMPDIR", "LLVM_PROFILE_FILE"];

/// The flags whose values are log directories.
const LOG_DIRECTORY_FLAGS: [&str; 2] = ["--log-dir", "--metadata-log-dir"];

/// The flags of `dump` that have a value.
const DUMP_VALUE_FLAGS: [&str; 7] = [
    "--type",
    "--from",
    "--to",
    "--since",
    "--until",
    "--topic",
    "--max-bytes",
];

/// The time after which a run counts as hung.
const DEFAULT_TIMEOUT: Duration = Duration::from_mins(1);

/// A run of the program: its arguments, its environment and the directories that it can access.
///
/// From this process's environment, the program inherits only `INHERITED_VARIABLES`. In a
/// third-party WASI runtime, the guest gets the parent of each log directory that the arguments
/// name, under the same path. It also gets the parent of each file that `dump` or `check` reads. It
/// does not get the parent of a file of credentials. If a parent is missing, the guest gets the
/// nearest existing ancestor. So messages are the same in all forms, and missing directories can be
/// created.
#[derive(Debug, Clone)]
pub struct Invocation {
    form: Form,
    arguments: Vec<OsString>,
    variables: BTreeMap<String, OsString>,
    directory: PathBuf,
    preopened: Option<Vec<(PathBuf, String)>>,
    as_nobody: bool,
    stdin: Vec<u8>,
    stdout: Stdout,
    timeout: Duration,
    wrapper: Vec<OsString>,
}

/// Destination of a run's standard output.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stdout {
    /// Captured in [`Run::stdout`].
    Captured,
    /// Closed before the program starts.
    Closed,
    /// A pipe whose read end is closed.
    BrokenPipe,
    /// `/dev/full`, on which every write fails.
    Full,
}

impl Invocation {
    /// Creates a run of `form` in the working directory `directory`.
    pub fn new(form: Form, directory: impl Into<PathBuf>) -> Self {
        Self {
            form,
            arguments: Vec::new(),
            // krabka's images set this. Without a version, each first format has a warning.
            variables: BTreeMap::from([("KRABKA_VERSION".into(), "1.0".into())]),
            directory: directory.into(),
            preopened: None,
            as_nobody: false,
            stdin: Vec::new(),
            stdout: Stdout::Captured,
            timeout: DEFAULT_TIMEOUT,
            wrapper: Vec::new(),
        }
    }

    /// Adds one argument.
    #[must_use]
    pub fn argument(mut self, argument: impl Into<OsString>) -> Self {
        self.arguments.push(argument.into());
        self
    }

    /// Adds several arguments.
    #[must_use]
    pub fn arguments(mut self, arguments: impl IntoIterator<Item: Into<OsString>>) -> Self {
        self.arguments.extend(arguments.into_iter().map(Into::into));
        self
    }

    /// Sets a variable of the program's environment, such as `SOURCE_DATE_EPOCH`.
    #[must_use]
    pub fn variable(mut self, name: &str, value: impl Into<OsString>) -> Self {
        self.variables.insert(name.to_owned(), value.into());
        self
    }

    /// Sets the date that the program writes into files, with `SOURCE_DATE_EPOCH`.
    #[must_use]
    pub fn at(self, seconds: i64) -> Self {
        self.variable("SOURCE_DATE_EPOCH", seconds.to_string())
    }

    /// Makes the run fail after it wrote the file `name`, with `KRABKA_FORMAT_FAIL_AFTER`.
    #[must_use]
    pub fn failing_after(self, name: &str) -> Self {
        self.variable("KRABKA_FORMAT_FAIL_AFTER", name)
    }

    /// Preopens the host's directory `host` as `guest` in a third-party runtime. The runtime then
    /// preopens only the directories that are given to this method.
    #[must_use]
    pub fn preopened(mut self, host: impl Into<PathBuf>, guest: &str) -> Self {
        let all = self.preopened.get_or_insert_default();
        all.push((host.into(), guest.to_owned()));
        self
    }

    /// Preopens nothing in a third-party runtime.
    #[must_use]
    pub fn nothing_preopened(mut self) -> Self {
        self.preopened = Some(Vec::new());
        self
    }

    /// Runs the program as `nobody`, if this process is root. Native and sandboxed forms only.
    #[must_use]
    pub fn as_nobody(mut self) -> Self {
        assert!(
            !self.form.is_third_party(),
            "the {} form cannot run as another user",
            self.form
        );
        self.as_nobody = true;
        self
    }

    /// Sets the bytes of standard input, which is empty by default.
    #[must_use]
    pub fn stdin(mut self, bytes: impl Into<Vec<u8>>) -> Self {
        self.stdin = bytes.into();
        self
    }

    /// Redirects standard output.
    #[must_use]
    pub fn stdout(mut self, stdout: Stdout) -> Self {
        self.stdout = stdout;
        self
    }

    /// Prefixes the command line with `wrapper`, such as `strace` and its flags.
    #[must_use]
    pub fn under(mut self, wrapper: impl IntoIterator<Item: Into<OsString>>) -> Self {
        self.wrapper = wrapper.into_iter().map(Into::into).collect();
        self
    }

    /// Runs the program in a terminal of this width. Both of its streams arrive as standard output.
    #[must_use]
    pub fn in_terminal(self, columns: usize) -> Self {
        // `script` takes a command line, so bash quotes the words again.
        let line = format!(r#"script -qec "stty cols {columns} rows 24; ${{*@Q}}" /dev/null"#);
        self.under(["bash", "--norc", "-c", &line, "bash"])
    }

    /// Sets the time after which the run counts as hung.
    #[must_use]
    pub fn timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout;
        self
    }

    /// Returns the directories that are preopened in a third-party runtime: each path on the host,
    /// and its path in the guest.
    pub fn preopens(&self) -> Vec<(PathBuf, String)> {
        if let Some(preopened) = &self.preopened {
            return preopened.clone();
        }
        let mut preopens: Vec<(PathBuf, String)> = Vec::new();
        for path in named_paths(&self.arguments) {
            let (host, guest) = nearest_existing_ancestor(&self.directory, &path);
            if preopens.iter().all(|(_, known)| *known != guest) {
                preopens.push((host, guest));
            }
        }
        preopens
    }

    /// Runs the program to completion.
    ///
    /// # Panics
    /// If the program can't be started, or hangs.
    pub fn run(&self) -> Run {
        let binary_copy = (self.as_nobody && is_root()).then(copy_binary);
        let mut command = self.command(binary_copy.as_ref());
        let output = Output::capture(&mut command);
        self.stdout.redirect(&mut command);
        let description = format!("{command:?}");
        let child = spawn(&mut command)
            .unwrap_or_else(|error| panic!("cannot start {description}: {error}"));
        output.wait(child, self.timeout, description, &self.directory)
    }

    fn command(&self, binary_copy: Option<&BinaryCopy>) -> Command {
        let mut command = match self.form {
            Form::Native | Form::Sandboxed => self.native_command(binary_copy),
            Form::Node | Form::Wasmtime => self.third_party_command(),
        };
        command.args(&self.arguments);
        if let Some((program, words)) = self.wrapper.split_first() {
            command = wrap_command(&command, program, words);
        }
        if self.stdout == Stdout::Closed {
            assert!(
                binary_copy.is_none(),
                "a program that a shell starts cannot run as another user"
            );
            command = without_stdout(&command);
        }
        command.current_dir(&self.directory).stdin(self.input());
        command
    }

    fn input(&self) -> Stdio {
        if self.stdin.is_empty() {
            return Stdio::null();
        }
        let mut file = tempfile::tempfile().expect("a temporary file");
        let written = file.write_all(&self.stdin).and_then(|()| file.rewind());
        written.expect("a file is written and rewound");
        file.into()
    }

    fn native_command(&self, binary_copy: Option<&BinaryCopy>) -> Command {
        let program =
            binary_copy.map_or_else(programs::binary, |binary_copy| binary_copy.program.clone());
        let mut command = Command::new(program);
        clear_environment(&mut command);
        command.envs(&self.variables);
        if self.form == Form::Sandboxed {
            command.arg("--sandbox");
        }
        if binary_copy.is_some() {
            command.uid(NOBODY).gid(NOBODY);
        }
        command
    }

    fn third_party_command(&self) -> Command {
        let mut options = Vec::new();
        for (host, guest) in self.preopens() {
            options.extend(["--dir".into(), joined(&host, "::", guest.as_ref())]);
        }
        for (name, value) in &self.variables {
            options.extend(["--env".into(), joined(name, "=", value)]);
        }
        let mut command = programs::runner(self.form, &options);
        clear_environment(&mut command);
        command
    }
}

impl Stdout {
    fn redirect(self, command: &mut Command) {
        match self {
            Self::Captured | Self::Closed => {}
            Self::BrokenPipe => {
                let (_read, write) = io::pipe().expect("a pipe is made");
                command.stdout(write);
            }
            Self::Full => {
                let full = fs::File::options().write(true).open("/dev/full");
                command.stdout(full.expect("Linux has a full device"));
            }
        }
    }
}

/// Wraps `command` in a shell that closes its standard output.
fn without_stdout(command: &Command) -> Command {
    let words = ["-c", r#"exec "$0" "$@" >&-"#].map(OsString::from);
    wrap_command(command, "sh".as_ref(), &words)
}

/// Wraps `command` in the command line of another program.
fn wrap_command(command: &Command, program: &OsStr, words: &[OsString]) -> Command {
    let mut wrapper = Command::new(program);
    wrapper.args(words);
    wrapper.arg(command.get_program()).args(command.get_args());
    wrapper.env_clear();
    let variables = command.get_envs();
    wrapper.envs(variables.filter_map(|(name, value)| Some((name, value?))));
    wrapper
}

fn clear_environment(command: &mut Command) {
    command.env_clear();
    for name in INHERITED_VARIABLES {
        if let Some(value) = std::env::var_os(name) {
            command.env(name, value);
        }
    }
}

fn joined(first: impl AsRef<OsStr>, separator: &str, second: &OsStr) -> OsString {
    let mut joined = first.as_ref().to_owned();
    joined.push(separator);
    joined.push(second);
    joined
}

/// Returns the log directories that `arguments` name, or the files that `dump` or `check` reads.
fn named_paths(arguments: &[OsString]) -> Vec<String> {
    let texts: Vec<&str> = arguments
        .iter()
        .filter_map(|argument| argument.to_str())
        .collect();
    match texts.split_first() {
        Some((&("dump" | "info" | "check" | "initial-controllers"), rest)) => {
            positional_arguments(rest)
        }
        _ => log_directories(arguments),
    }
}

/// Returns the arguments of a command that are neither flags nor values of flags.
fn positional_arguments(arguments: &[&str]) -> Vec<String> {
    let mut paths = Vec::new();
    let mut arguments = arguments.iter();
    while let Some(argument) = arguments.next() {
        if DUMP_VALUE_FLAGS.contains(argument) {
            arguments.next();
        } else if !argument.starts_with('-') {
            paths.push((*argument).to_owned());
        }
    }
    paths
}

/// Returns the log directories that `arguments` name. Splits each value at its commas, as the
/// program does.
fn log_directories(arguments: &[OsString]) -> Vec<String> {
    let mut values: Vec<&str> = Vec::new();
    let mut arguments = arguments.iter().filter_map(|argument| argument.to_str());
    while let Some(argument) = arguments.next() {
        if LOG_DIRECTORY_FLAGS.contains(&argument) {
            values.extend(arguments.next());
        } else if let Some((flag, value)) = argument.split_once('=')
            && LOG_DIRECTORY_FLAGS.contains(&flag)
        {
            values.push(value);
        }
    }
    values
        .iter()
        .flat_map(|value| value.split(','))
        .map(|path| path.trim_matches([' ', '\t', '\n', '\x0b', '\x0c', '\r']))
        .filter(|path| !path.is_empty())
        .map(str::to_owned)
        .collect()
}

/// Returns the host path and the guest path of the nearest existing ancestor of `path`.
fn nearest_existing_ancestor(directory: &Path, path: &str) -> (PathBuf, String) {
    let mut guest = clean(path);
    loop {
        guest = clean(&join(&guest, ".."));
        let host = directory.join(&guest);
        if host.is_dir() || guest == "/" {
            return (host, guest);
        }
    }
}

/// A copy of the native binary that every user may run, wherever the original is.
struct BinaryCopy {
    program: PathBuf,
    /// Removed when the run is over.
    _directory: TempDir,
}

fn copy_binary() -> BinaryCopy {
    let directory = temporary_directory();
    let permissions = fs::Permissions::from_mode(0o755);
    fs::set_permissions(directory.path(), permissions.clone()).expect("chmod succeeds");
    let program = directory.path().join("krabka-format");
    fs::copy(programs::binary(), &program).expect("the binary is copied");
    fs::set_permissions(&program, permissions).expect("chmod succeeds");
    BinaryCopy {
        program,
        _directory: directory,
    }
}

/// Starts `command`. Retries on `ETXTBSY`: a child that another thread forks holds the copied
/// binary open for writing until it calls `exec`.
fn spawn(command: &mut Command) -> io::Result<Child> {
    let is_busy = |error: &io::Error| error.kind() == io::ErrorKind::ExecutableFileBusy;
    for _ in 0..100 {
        match command.spawn() {
            Err(error) if is_busy(&error) => std::thread::sleep(Duration::from_millis(10)),
            result => return result,
        }
    }
    command.spawn()
}

/// Returns whether this process runs as root.
pub(crate) fn is_root() -> bool {
    rustix::process::geteuid().is_root()
}
