//! Runs the conformance check on the guest's file system, in the preopened directory `/scratch`,
//! and prints the report. The suite `cli` starts this program in each WASI runtime.

/// The guest's own files. The rest of the guest would take minutes to compile.
#[cfg(target_os = "wasi")]
#[path = "../../../wasi-cli/format/src/guest"]
mod guest {
    mod directory;
    pub(crate) mod filesystem;
    mod owners;
    mod preopen_index;
    mod preopens;
    mod windows_path;
}

#[cfg(target_os = "wasi")]
fn main() -> Result<(), Box<dyn std::error::Error>> {
    use krabka_format_formatter::conformance::check_with_links;
    use krabka_format_formatter::filesystem::Operation;

    let filesystem = guest::filesystem::PreopenedFilesystem::new();
    let create_link = |target: &str, path: &str| {
        rustix::fs::symlink(target, path)
            .map_err(|errno| krabka_format_os::fault(Operation::Create, &errno.into()))
    };
    println!(
        "{}",
        check_with_links(&filesystem, "/scratch", &create_link)?
    );
    Ok(())
}

#[cfg(not(target_os = "wasi"))]
fn main() -> Result<(), &'static str> {
    Err("this program runs only under WASI")
}
