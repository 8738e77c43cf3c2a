//! Checks the repository itself: crate layering, the imports of the .wasm, and that the documents
//! agree with the program and with each other.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite reads the repository's own files"
)]

mod cycles;
mod dependencies;
mod documents;
#[path = "../../examples/flags/flag_reference.rs"]
mod flag_reference;
mod packages;
mod tree;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use krabka_format_tests::forms::guest;
use krabka_format_tests::suite::Suite;
use wasmparser::{Parser, Payload};

/// Creates a suite in which each function is a case with the function's name.
macro_rules! suite_of {
    ($($module:ident::$case:ident),+) => {
        Suite::new()$(.plain(stringify!($case), $module::$case))+
    };
}

fn main() -> ExitCode {
    suite_of![
        cycles::the_core_and_the_cli_have_no_import_cycle,
        dependencies::a_release_lists_the_packages_that_it_contains,
        dependencies::the_guest_depends_on_no_host_package,
        dependencies::the_init_program_depends_on_no_other_command,
        dependencies::the_workspace_is_layered,
        documents::documents_that_any_file_names_exist,
        documents::every_code_is_explained,
        documents::links_have_existing_targets,
        documents::no_machine_is_named,
        documents::the_flag_reference_is_current,
        documents::the_index_has_every_page,
        documents::the_manual_names_the_known_kafka_versions,
        tree::only_the_renderers_create_lines
    ]
    .plain(
        "the_wasm_imports_only_allowed_functions",
        the_wasm_imports_only_allowed_functions,
    )
    .run()
}

/// Returns the directory of the repository.
fn repository() -> PathBuf {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    tests.parent().unwrap().to_owned()
}

fn the_wasm_imports_only_allowed_functions() {
    let list = tree::text(Path::new("tests/wasm-imports.allow"));
    let module = std::fs::read(guest()).expect("the guest is built");
    let mut found = Vec::new();
    for payload in Parser::new(0).parse_all(&module) {
        if let Payload::ImportSection(section) = payload.unwrap() {
            for import in section.into_imports() {
                let import = import.unwrap();
                found.push(format!("{} {}", import.module, import.name));
            }
        }
    }
    assert!(
        found.contains(&"wasi_snapshot_preview1 path_open".into()),
        "{found:?}"
    );
    found.retain(|import| !list.lines().any(|line| line == import));
    assert!(found.is_empty(), "not allowed: {found:?}");
}
