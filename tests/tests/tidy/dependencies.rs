//! Checks the layering of the workspace's dependencies, and the package lists of a release.

use std::collections::BTreeSet;
use std::process::Command;

use super::packages::Packages;
use super::repository;

/// Packages that do I/O. The command line must not depend on them.
const IO_PACKAGES: [&str; 6] = [
    "cap-fs-ext",
    "cap-primitives",
    "cap-std",
    "wasi-common",
    "wasmtime",
    "wiggle",
];

/// Packages that a broker must not get with the formatter and the native file system.
const NOT_FOR_BROKERS: [&str; 5] = [
    "clap",
    "granit-parser",
    "krabka-format-check",
    "krabka-format-disks",
    "wasmtime",
];

/// Packages that only the other commands need.
const NOT_FOR_INIT_CONTAINERS: [&str; 6] = [
    "annotate-snippets",
    "brush-parser",
    "granit-parser",
    "krabka-format-check",
    "krabka-format-disks",
    "regex-automata",
];

#[track_caller]
fn assert_independent_of(packages: &Packages, name: &str, excluded: &[&str]) {
    let dependencies = packages.dependency_tree(name);
    let found: Vec<&&str> = excluded
        .iter()
        .filter(|name| dependencies.contains(*name))
        .collect();
    assert!(found.is_empty(), "{name} depends on {found:?}");
}

/// Checks the layering rules that neither the compiler nor `scripts/no-std-check` enforces.
pub(crate) fn the_workspace_is_layered() {
    // For browsers, which are no target, the shell parser turns on the generator of `uuid`.
    for platform in ["x86_64-unknown-linux-gnu", "wasm32-wasip1"] {
        let packages = Packages::resolved(Some(platform));
        for core in ["krabka-format-check", "krabka-format-disks"] {
            assert_independent_of(&packages, core, &["getrandom", "rustix"]);
        }
    }
    let packages = Packages::resolved(None);
    assert_independent_of(&packages, "krabka-format-check", &["krabka-format-disks"]);
    assert_independent_of(&packages, "krabka-format-disks", &["krabka-format-check"]);
    assert_independent_of(&packages, "krabka-format-cli", &IO_PACKAGES);
    assert_independent_of(&packages, "krabka-format-native", &NOT_FOR_BROKERS);
    let host = packages.dependency_tree("krabka-format");
    for expected in IO_PACKAGES.iter().chain(&NOT_FOR_BROKERS) {
        assert!(
            host.contains(expected),
            "the names are wrong: no {expected}"
        );
    }
    for inner in ["krabka-format-formatter", "krabka-format-cli"] {
        let dependents = packages.dependents(inner);
        assert!(!dependents.contains("krabka-format-consumer"), "{inner}");
    }
    for package in packages.all() {
        let is_tests =
            ["krabka-format-tests", "krabka-format-kafka-tests"].contains(&package.name.as_str());
        assert!(
            !package.is_in_workspace()
                || is_tests
                || !packages
                    .dependency_tree(&package.name)
                    .contains("krabka-format-tests")
        );
    }
}

pub(crate) fn the_guest_depends_on_no_host_package() {
    let packages = Packages::resolved(Some("wasm32-wasip1"));
    assert_independent_of(&packages, "krabka-format-cli", &IO_PACKAGES);
    assert!(
        packages
            .dependency_tree("krabka-format-cli")
            .contains("wasip1")
    );
}

pub(crate) fn the_init_program_depends_on_no_other_command() {
    for target in ["wasm32-wasip1", "wasm32-wasip2"] {
        let packages = Packages::resolved(Some(target));
        assert_independent_of(&packages, "krabka-format-command", &NOT_FOR_INIT_CONTAINERS);
        let full_program = packages.dependency_tree("krabka-format-cli");
        for expected in NOT_FOR_INIT_CONTAINERS {
            assert!(
                full_program.contains(expected),
                "the names are wrong: no {expected}"
            );
        }
    }
}

/// Checks the two lists of packages in a release: the SBOM and the licences. Each list has the
/// packages of the binary and those of the .wasm.
pub(crate) fn a_release_lists_the_packages_that_it_contains() {
    let printed = |list: &str| {
        let script = repository().join("packaging/packages");
        let output = Command::new(script)
            .arg(list)
            .output()
            .expect("Python starts");
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{stderr}");
        String::from_utf8(output.stdout).expect("the files are UTF-8")
    };
    let sbom: serde_json::Value = serde_json::from_str(&printed("sbom")).unwrap();
    let components = sbom["components"].as_array().expect("an array").iter();
    let listed: BTreeSet<&str> = components
        .filter_map(|entry| entry["name"].as_str())
        .collect();
    let licences = printed("licences");
    assert!(
        licences.contains("apt-get source glibc")
            && licences.contains("To link with another glibc")
    );
    for (name, is_shipped) in [
        ("clap", true),
        ("wasip1", true),
        ("wasmtime", true),
        // The compilers add these.
        ("glibc", true),
        ("rust-std", true),
        ("wasi-libc", true),
        // Only a build script, tests, and other systems need these.
        ("cranelift-codegen", false),
        ("insta", false),
        ("windows-sys", false),
    ] {
        assert_eq!(listed.contains(name), is_shipped, "{name}");
        let has_licence = licences.contains(&format!("\n{name} "));
        assert_eq!(has_licence, is_shipped, "{name}");
    }
}
