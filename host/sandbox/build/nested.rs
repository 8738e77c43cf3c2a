//! Builds the guest with a nested run of cargo.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::{Result, variable};

const GUEST_PACKAGE: &str = "krabka-format-cli";
const GUEST_PROGRAM: &str = "krabka-format-guest";
const GUEST_TARGET: &str = "wasm32-wasip1";

/// The files of the workspace that determine the guest, in addition to those of its packages.
const WORKSPACE_FILES: [&str; 3] = ["Cargo.lock", "Cargo.toml", "rust-toolchain.toml"];

/// Builds the guest, tells cargo which files the guest depends on, and returns the guest's path.
pub(crate) fn build_guest(out: &Path) -> Result<PathBuf> {
    let workspace = Path::new(&variable("CARGO_MANIFEST_DIR")?).join("../..");
    if !workspace.join("wasi-cli").exists() {
        return Err("this package has no guest.wasm: packaging/check-packages adds it".into());
    }
    require_target()?;
    let target = guest_target_directory(out)?;
    let profile = guest_profile()?;

    let mut cargo = Command::new(variable("CARGO")?);
    cargo
        .current_dir(&workspace)
        .args(["build", "--locked", "--package", GUEST_PACKAGE])
        .args(["--bin", GUEST_PROGRAM, "--target", GUEST_TARGET])
        .args(["--profile", profile]);
    scrub_environment(&mut cargo);
    cargo.env("CARGO_ENCODED_RUSTFLAGS", flags(&workspace)?);
    cargo
        .env("CARGO_TARGET_DIR", &target)
        .env("CARGO_BUILD_BUILD_DIR", &target);
    if !cargo.status()?.success() {
        return Err("the guest failed to build: see cargo's messages above".into());
    }

    let program = target.join(GUEST_TARGET).join(profile).join(GUEST_PROGRAM);
    rebuild_when_changed(&workspace, &program.with_extension("d"))?;
    Ok(program.with_extension("wasm"))
}

/// Returns the profile of the guest. A debug build gets a guest that is quicker to build.
fn guest_profile() -> Result<&'static str> {
    Ok(match variable("PROFILE")?.as_str() {
        "debug" => "wasm-dev",
        _ => "wasm",
    })
}

/// Returns the compiler's flags. They replace the folders that panic messages contain, so that the same
/// sources give the same bytes in any folder.
fn flags(workspace: &Path) -> Result<String> {
    let mut flags = vec![remap(&workspace.canonicalize()?, "/krabka-format")];
    let crates = cargo_home()?.join("registry/src");
    // Each registry has one folder, which is named after the address of the registry.
    for registry in fs::read_dir(&crates).into_iter().flatten() {
        flags.push(remap(&registry?.path(), "/crates"));
    }
    flags.sort();
    Ok(flags.join("\x1f"))
}

fn remap(folder: &Path, shown: &str) -> String {
    format!("--remap-path-prefix={}={shown}", folder.display())
}

fn cargo_home() -> Result<PathBuf> {
    if let Some(home) = env::var_os("CARGO_HOME") {
        return Ok(PathBuf::from(home));
    }
    let home = env::home_dir().ok_or("neither CARGO_HOME nor a home directory is known")?;
    Ok(home.join(".cargo"))
}

/// Checks that the target's standard library is installed. If not, the error says how to install
/// it.
fn require_target() -> Result<()> {
    let libraries = Command::new(variable("RUSTC")?)
        .args(["--print", "target-libdir", "--target", GUEST_TARGET])
        .output()?;
    let libraries = String::from_utf8(libraries.stdout)?;
    if Path::new(libraries.trim()).exists() {
        return Ok(());
    }
    Err(format!(
        "the standard library for {GUEST_TARGET} is not installed, and the sandboxed form is built with it\n\
         install it with: scripts/rust-target wasm32-wasip1\n\
         or set KRABKA_FORMAT_GUEST to a guest that was built before"
    )
    .into())
}

/// Returns the target directory of the guest's build. That build cannot use the outer target
/// directory, because the outer cargo holds a lock on it. The guest's target directory is a
/// folder beside the outer profiles, so all profiles share one guest.
fn guest_target_directory(out: &Path) -> Result<PathBuf> {
    // Cargo tags a target directory that it creates. A target directory that existed
    // before, such as a mounted volume, has no tag. It is found by its layout:
    // target[/triple]/profile/build/package/hash/out.
    let tagged = out
        .ancestors()
        .find(|ancestor| ancestor.join("CACHEDIR.TAG").exists());
    let above_the_profile = out.ancestors().nth(5).unwrap_or(out);
    let by_layout = match above_the_profile.parent() {
        Some(parent) if above_the_profile.ends_with(variable("TARGET")?) => parent,
        _ => above_the_profile,
    };
    Ok(tagged.unwrap_or(by_layout).join("guest"))
}

/// Removes the variables that are meant only for the outer build. The outer cargo, its wrappers
/// (clippy, a coverage tool) or the user set them. `RUSTC` stays: it is the compiler that
/// [`require_target`] checked.
fn scrub_environment(cargo: &mut Command) {
    for (name, _) in env::vars_os() {
        if name.to_str().is_some_and(is_about_the_outer_build) {
            cargo.env_remove(name);
        }
    }
}

fn is_about_the_outer_build(name: &str) -> bool {
    const NETWORK_AND_TERMINAL: [&str; 7] = [
        "CARGO_HOME",
        "CARGO_HTTP_",
        "CARGO_MAKEFLAGS",
        "CARGO_NET_",
        "CARGO_REGISTR",
        "CARGO_SOURCE_",
        "CARGO_TERM_COLOR",
    ];
    const PREFIXES: [&str; 5] = ["CARGO", "CLIPPY_ARGS", "DEP_", "RUSTDOC", "RUSTFLAGS"];
    const NAMES: [&str; 9] = [
        "DEBUG",
        "HOST",
        "NUM_JOBS",
        "OPT_LEVEL",
        "OUT_DIR",
        "PROFILE",
        "RUSTC_WORKSPACE_WRAPPER",
        "RUSTC_WRAPPER",
        "TARGET",
    ];
    let begins_with = |prefixes: &[&str]| prefixes.iter().any(|prefix| name.starts_with(prefix));
    !begins_with(&NETWORK_AND_TERMINAL) && (begins_with(&PREFIXES) || NAMES.contains(&name))
}

/// Tells cargo to run the build script again when a source or a manifest of
/// the guest has changed.
fn rebuild_when_changed(workspace: &Path, dependencies: &Path) -> Result<()> {
    let mut files = BTreeSet::from(WORKSPACE_FILES.map(|name| workspace.join(name)));
    let rule = fs::read_to_string(dependencies)?;
    let (_, sources) = rule.split_once(": ").ok_or("a rule without sources")?;
    // The file is a make rule: blanks separate the names, and a blank in a name is escaped.
    let sources = sources.trim().replace("\\ ", "\0");
    for source in sources.split_whitespace() {
        let source = workspace.join(source.replace('\0', " "));
        files.extend(manifest_of(&source));
        files.insert(source);
    }
    for file in files {
        println!("cargo::rerun-if-changed={}", file.display());
    }
    Ok(())
}

/// Returns the manifest of the package that a source file belongs to.
fn manifest_of(source: &Path) -> Option<PathBuf> {
    let mut candidates = source.ancestors().map(|folder| folder.join("Cargo.toml"));
    candidates.find(|manifest| manifest.is_file())
}
