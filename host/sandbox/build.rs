//! Builds the guest for WebAssembly and compiles it ahead of time, so that
//! `--sandbox` needs no compiler at run time and no file beside the program.
//! A published package contains the guest itself, because it does not contain the guest's
//! sources.
//!
//! Two environment variables change which guest is embedded:
//! - `KRABKA_FORMAT_GUEST=path` embeds a guest that was built before;
//! - `KRABKA_FORMAT_SKIP_GUEST=1` embeds no guest, for `cargo check`, clippy and
//!   documentation. `--sandbox` then ends with an error.
#![expect(
    clippy::disallowed_methods,
    reason = "a build script reads and writes files"
)]

#[path = "src/runtime/config.rs"]
mod config;
#[path = "build/nested.rs"]
mod nested;

use std::error::Error;
use std::path::{Path, PathBuf};
use std::{env, fs};

use sha2::{Digest as _, Sha256};
use wasmtime::Engine;

/// The file of the guest in a published package.
const PACKAGED_GUEST: &str = "guest.wasm";

/// The folder of the hostile guests, for the tests of the sandbox.
const HOSTILE_GUESTS: &str = "src/hostile";

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() {
    if let Err(error) = build() {
        for line in error.to_string().lines() {
            println!("cargo::error={line}");
        }
    }
}

fn build() -> Result<()> {
    let out = PathBuf::from(variable("OUT_DIR")?);
    let mut config = config::config();
    // The target is set even if it is this machine: otherwise the compiler would use
    // every feature of this machine's processor.
    // A type check for another architecture skips the guest, and lacks that compiler backend.
    let target = if skips_guest() { "HOST" } else { "TARGET" };
    config.target(&variable(target)?)?;
    let engine = Engine::new(&config)?;

    let (compiled, digest) = match guest(&out)? {
        Some(guest) => {
            let guest = fs::read(&guest)?;
            (engine.precompile_module(&guest)?, sha256(&guest))
        }
        None => (Vec::new(), String::new()),
    };
    fs::write(out.join("guest.cwasm"), compiled)?;
    fs::write(out.join("guest.sha256"), digest)?;
    // Only tests include them. A feature for this would compile the real guest a second time.
    compile_hostile_guests(&engine, &out)
}

fn skips_guest() -> bool {
    env::var_os("KRABKA_FORMAT_GUEST").is_none()
        && env::var_os("KRABKA_FORMAT_SKIP_GUEST").is_some_and(|skip| skip == "1")
}

/// Finds or builds the guest.
fn guest(out: &Path) -> Result<Option<PathBuf>> {
    println!("cargo::rerun-if-env-changed=KRABKA_FORMAT_GUEST");
    println!("cargo::rerun-if-env-changed=KRABKA_FORMAT_SKIP_GUEST");
    if let Some(ready) = env::var_os("KRABKA_FORMAT_GUEST") {
        let ready = PathBuf::from(ready);
        if !ready.is_absolute() {
            return Err("KRABKA_FORMAT_GUEST must be an absolute path".into());
        }
        println!("cargo::rerun-if-changed={}", ready.display());
        return Ok(Some(ready));
    }
    if skips_guest() {
        println!("cargo::rerun-if-changed=build.rs");
        return Ok(None);
    }
    let packaged = PathBuf::from(PACKAGED_GUEST);
    if packaged.exists() {
        println!("cargo::rerun-if-changed={PACKAGED_GUEST}");
        return Ok(Some(packaged));
    }
    nested::build_guest(out).map(Some)
}

/// Returns the SHA-256 of a guest, as `sha256sum` prints it.
fn sha256(bytes: &[u8]) -> String {
    hex::encode(Sha256::digest(bytes))
}

fn compile_hostile_guests(engine: &Engine, out: &Path) -> Result<()> {
    println!("cargo::rerun-if-changed={HOSTILE_GUESTS}");
    for entry in fs::read_dir(HOSTILE_GUESTS)? {
        let text = entry?.path();
        let compiled = engine.precompile_module(&fs::read(&text)?)?;
        let name = text.file_stem().ok_or("a file without a name")?;
        fs::write(out.join(name).with_extension("cwasm"), compiled)?;
    }
    Ok(())
}

fn variable(name: &str) -> Result<String> {
    env::var(name).map_err(|error| format!("{name}: {error}").into())
}
