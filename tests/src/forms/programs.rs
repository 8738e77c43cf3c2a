//! Locates the native binary, the `.wasm` guest and the WASI runtimes that the tests run.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{self, Command};
use std::sync::OnceLock;
use std::{env, fs};

use super::{Form, Unavailable};

/// The variable that holds the path of the native binary.
pub const BINARY_VARIABLE: &str = "KRABKA_FORMAT_BIN";

/// The variable that holds the path of the guest, a `.wasm`.
pub const GUEST_VARIABLE: &str = "KRABKA_FORMAT_WASM";

/// The oldest supported major version of Node.js.
const MIN_NODE_MAJOR: u32 = 26;

/// Returns the path of the native binary. [`BINARY_VARIABLE`] can set this path. The
/// default is the binary that was built beside the test.
pub fn binary() -> PathBuf {
    path_from_variable(BINARY_VARIABLE).unwrap_or_else(|| profile_directory().join("krabka-format"))
}

/// Returns the path of the guest. [`GUEST_VARIABLE`] can set this path. The default is the guest
/// that the build script of `krabka-format-sandbox` built for the test's profile.
pub fn guest() -> PathBuf {
    path_from_variable(GUEST_VARIABLE).unwrap_or_else(|| {
        let is_debug = profile_directory().ends_with("debug");
        let profile = if is_debug { "wasm-dev" } else { "wasm" };
        let guests = target_directory().join("guest/wasm32-wasip1");
        guests.join(profile).join("krabka-format-guest.wasm")
    })
}

/// Returns whether the guest is a component of WASI 0.2, which only wasmtime runs.
pub(super) fn is_component() -> bool {
    /// The magic number, the version and the layer of a component.
    const PREAMBLE: &[u8] = b"\0asm\x0d\0\x01\0";
    static IS_COMPONENT: OnceLock<bool> = OnceLock::new();
    *IS_COMPONENT.get_or_init(|| fs::read(guest()).is_ok_and(|wasm| wasm.starts_with(PREAMBLE)))
}

/// Returns the command that runs the guest in a third-party runtime, with these options of the
/// runtime. The caller adds the guest's arguments.
pub(super) fn runner(form: Form, options: &[OsString]) -> Command {
    match form {
        Form::Node => {
            let mut command = Command::new("node");
            // Without this option, Node.js can crash when the guest's memory has grown.
            command.arg("--no-turbo-fast-api-calls");
            // A run calls few of the guest's functions. This saves a fifth of its time.
            command.arg("--wasm-lazy-validation");
            command.arg(runners_directory().join("node_run.mjs"));
            command.args(options).arg(guest());
            command
        }
        Form::Wasmtime => {
            let mut command = wasmtime_command("run");
            command.args(["--allow-precompiled", "--argv0"]);
            command.arg(guest().file_name().expect("the guest is a file"));
            command.args(options).arg(precompiled_guest());
            command
        }
        Form::Native | Form::Sandboxed => panic!("the {form} form has no runner"),
    }
}

/// Returns the command that runs the conformance check of the guest's file system in a third-party
/// runtime. `make test-programs` builds that module.
pub fn wasi_conformance(form: Form, scratch: &str) -> Command {
    let module = target_directory().join("wasm32-wasip1/debug/wasi-conformance.wasm");
    assert!(
        module.exists(),
        "run `make test-programs` to build {}",
        module.display()
    );
    let mut command = match form {
        Form::Node => {
            let mut node = Command::new("node");
            node.arg("--no-turbo-fast-api-calls");
            node.arg(runners_directory().join("node_run.mjs"));
            node
        }
        Form::Wasmtime => wasmtime_command("run"),
        Form::Native | Form::Sandboxed => panic!("the {form} form has no runner"),
    };
    command.arg("--dir").arg(format!("{scratch}::/scratch"));
    command.arg(module);
    command
}

/// Returns the guest, compiled for wasmtime. Compiling is slow, so all suites share the file. Its
/// name has the checksum of the guest, and `scripts/test-tools` removes it with an older wasmtime.
fn precompiled_guest() -> &'static Path {
    static COMPILED: OnceLock<PathBuf> = OnceLock::new();
    COMPILED.get_or_init(|| {
        let checksum = crc32c::crc32c(&fs::read(guest()).expect("the guest reads"));
        let path = wasmtime().with_file_name(format!("guest-{checksum:08x}.cwasm"));
        if !path.exists() {
            let partial = path.with_extension(process::id().to_string());
            let mut compile = wasmtime_command("compile");
            compile.arg(guest()).arg("-o").arg(&partial);
            assert!(compile.status().expect("wasmtime starts").success());
            fs::rename(partial, &path).expect("target can be written to");
        }
        path
    })
}

/// Returns a command of wasmtime without its cache, since the user may be unable to write its home.
fn wasmtime_command(subcommand: &str) -> Command {
    let mut command = Command::new(wasmtime());
    command.args([subcommand, "-C", "cache=n"]);
    if profile_directory().ends_with("debug") {
        // The runs are short, and the optimising compiler takes far longer for this large guest.
        command.args(["-C", "compiler=winch"]);
    }
    command
}

/// Checks that `form` can run here.
pub(super) fn check(form: Form) -> Result<(), Unavailable> {
    match form {
        Form::Native | Form::Sandboxed => {
            require_file("no native binary", &binary(), BINARY_VARIABLE)
        }
        Form::Node => require_guest().and_then(|()| require_node()),
        Form::Wasmtime => require_guest().and_then(|()| require_wasmtime()),
    }
}

fn require_guest() -> Result<(), Unavailable> {
    require_file("no guest", &guest(), GUEST_VARIABLE)
}

fn require_file(missing: &'static str, path: &Path, variable: &str) -> Result<(), Unavailable> {
    if path.exists() {
        return Ok(());
    }
    let path = path.display();
    let remedy = format!("{path} is not there: build krabka-format, or set {variable}");
    Err(Unavailable { missing, remedy })
}

fn require_wasmtime() -> Result<(), Unavailable> {
    let program = wasmtime();
    if program.exists() {
        return Ok(());
    }
    Err(Unavailable {
        missing: "no wasmtime",
        remedy: format!("{} is not there: run scripts/test-tools", program.display()),
    })
}

fn require_node() -> Result<(), Unavailable> {
    if node_major_version().is_some_and(|major| major >= MIN_NODE_MAJOR) {
        return Ok(());
    }
    Err(Unavailable {
        missing: "no node",
        remedy: format!("PATH has no Node.js {MIN_NODE_MAJOR} or newer; `make test` fetches it"),
    })
}

fn node_major_version() -> Option<u32> {
    let output = Command::new("node").arg("--version").output().ok()?;
    let version = String::from_utf8(output.stdout).ok()?;
    let (major, _) = version.strip_prefix('v')?.split_once('.')?;
    major.parse().ok()
}

fn path_from_variable(variable: &str) -> Option<PathBuf> {
    env::var_os(variable)
        .filter(|value| !value.is_empty())
        .map(|value| std::path::absolute(value).expect("a path is not empty"))
}

/// Returns the program that `scripts/test-tools` installs.
fn wasmtime() -> PathBuf {
    repository().join("target/runtimes/wasmtime/wasmtime")
}

fn runners_directory() -> PathBuf {
    repository().join("tests/runners")
}

fn repository() -> PathBuf {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    tests.parent().expect("a parent directory").to_owned()
}

/// Returns the directory of the profile that the test was built with.
fn profile_directory() -> PathBuf {
    let test = env::current_exe().expect("a test has a path");
    // target/<profile>/build/<package>/<hash>/out/<test>
    let profile = test.ancestors().nth(5).expect("a profile directory");
    profile.to_owned()
}

/// Returns Cargo's target directory, recognised by its `CACHEDIR.TAG`.
fn target_directory() -> PathBuf {
    let test = env::current_exe().expect("a test has a path");
    let has_cache_tag = |directory: &&Path| directory.join("CACHEDIR.TAG").exists();
    test.ancestors()
        .find(has_cache_tag)
        .map_or_else(|| repository().join("target"), Path::to_owned)
}
