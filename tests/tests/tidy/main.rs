//! Rules for the repository: layers, the imports of the
//! .wasm, and documents that agree with the program and with each other.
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

fn main() -> ExitCode {
    Suite::new()
        .plain(
            "a_release_lists_the_packages_that_it_contains",
            dependencies::shipped,
        )
        .plain("the_workspace_is_layered", dependencies::layers)
        .plain("the_core_has_no_import_cycle", cycles::none)
        .plain(
            "the_guest_depends_on_no_host_package",
            dependencies::guest_layers,
        )
        .plain("the_wasm_imports_only_allowed_functions", imports)
        .plain(
            "the_flag_reference_is_current",
            documents::flag_reference_is_current,
        )
        .plain(
            "the_manual_names_the_known_kafka_versions",
            documents::known_versions,
        )
        .plain("every_code_is_explained", documents::codes)
        .plain("only_the_renderers_create_lines", tree::lines)
        .plain("links_have_existing_targets", documents::links)
        .plain("the_index_has_every_page", documents::index)
        .plain(
            "documents_that_any_file_names_exist",
            documents::named_documents,
        )
        .plain("no_machine_is_named", documents::machines)
        .run()
}

/// Returns the folder of the repository.
fn repository() -> PathBuf {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    tests.parent().expect("tests lies in it").to_owned()
}

fn imports() {
    let list = tree::text(Path::new("tests/wasm-imports.allow"));
    let module = std::fs::read(guest()).expect("the guest is built");
    let mut found = Vec::new();
    for payload in Parser::new(0).parse_all(&module) {
        if let Payload::ImportSection(section) = payload.expect("it is a module") {
            for import in section {
                let import = import.expect("it is an import");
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
