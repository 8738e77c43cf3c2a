//! Checks the layering of the workspace's dependencies, and the package lists of a release.

use std::collections::BTreeSet;
use std::process::Command;

use super::packages::Packages;
use super::repository;

/// Packages that do I/O. The command line must not depend on them.
const CARRIERS: [&str; 6] = [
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

#[track_caller]
fn assert_without(packages: &Packages, name: &str, excluded: &[&str]) {
    let below = packages.below(name);
    let found: Vec<&&str> = excluded
        .iter()
        .filter(|name| below.contains(*name))
        .collect();
    assert!(found.is_empty(), "{name} depends on {found:?}");
}

/// Checks what the compiler and `scripts/no-std-check` leave open.
pub(crate) fn layers() {
    let packages = Packages::resolved(None);
    assert_without(&packages, "krabka-format-core", &["getrandom", "rustix"]);
    assert_without(&packages, "krabka-format-cli", &CARRIERS);
    assert_without(&packages, "krabka-format-native", &NOT_FOR_BROKERS);
    let host = packages.below("krabka-format");
    for expected in CARRIERS.iter().chain(&NOT_FOR_BROKERS) {
        assert!(
            host.contains(expected),
            "the names are wrong: no {expected}"
        );
    }
    for inner in ["krabka-format-core", "krabka-format-cli"] {
        let dependents = packages.dependents(inner);
        assert!(!dependents.contains("krabka-format-consumer"), "{inner}");
    }
    for package in packages.all() {
        let is_tests =
            ["krabka-format-tests", "krabka-format-kafka-tests"].contains(&package.name.as_str());
        assert!(
            !package.is_ours()
                || is_tests
                || !packages
                    .below(&package.name)
                    .contains("krabka-format-tests")
        );
    }
}

pub(crate) fn guest_layers() {
    let packages = Packages::resolved(Some("wasm32-wasip1"));
    assert_without(&packages, "krabka-format-cli", &CARRIERS);
    assert!(packages.below("krabka-format-cli").contains("wasip1"));
}

/// Checks the two lists of packages in a release: the SBOM and the licences. Each list has the
/// packages of the binary and those of the .wasm.
pub(crate) fn shipped() {
    let printed = |list: &str| {
        let script = repository().join("packaging/packages");
        let output = Command::new(script)
            .arg(list)
            .output()
            .expect("Python starts");
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{said}");
        String::from_utf8(output.stdout).expect("the files are UTF-8")
    };
    let sbom: serde_json::Value = serde_json::from_str(&printed("sbom")).expect("it is JSON");
    let components = sbom["components"].as_array().expect("an array").iter();
    let listed: BTreeSet<&str> = components.filter_map(|one| one["name"].as_str()).collect();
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
        ("tempfile", false),
        ("windows-sys", false),
    ] {
        assert_eq!(listed.contains(name), is_shipped, "{name}");
        let has_licence = licences.contains(&format!("\n{name} "));
        assert_eq!(has_licence, is_shipped, "{name}");
    }
}
