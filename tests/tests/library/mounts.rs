//! Tests that the library writes nothing below a declared volume that is not mounted.

use std::process::Command;
use std::{env, fs};

use krabka_format::{Code, NodeId, RunOptions, Settings, format};
use krabka_format_formatter::boot::{self, BootSettings};
use krabka_format_native::{NativeFilesystem, ThisProcess};
use krabka_format_tests::environment::temporary_directory;
use krabka_format_tests::tools::{require_mount_namespace, skip_unless};

/// Holds the test's directory, once the test runs with an fstab of its own.
const DIRECTORY: &str = "KRABKA_FORMAT_TEST_DIRECTORY";

#[test]
fn a_format_and_a_boot_refuse_an_unmounted_volume() {
    let Ok(root) = env::var(DIRECTORY) else {
        return rerun_with_fstab("mounts::a_format_and_a_boot_refuse_an_unmounted_volume");
    };
    let [metadata, data] = ["metadata", "m/data"].map(|name| format!("{root}/{name}"));
    let node_id = NodeId::new(1).unwrap();
    let run = |paths: &[&String]| {
        let request = Settings::new(paths.iter().copied(), node_id)
            .check()
            .unwrap();
        format(&request, &RunOptions::default())
    };
    let refused = run(&[&metadata, &data]).unwrap_err();
    assert!(
        refused
            .report
            .notes
            .iter()
            .any(|note| note.refusal && note.code == Code::VolumeNotMounted)
    );

    run(&[&metadata]).unwrap();
    let settings = BootSettings::new(metadata, [data], node_id);
    let refused = boot::run(
        &settings,
        &mut ThisProcess::new(NativeFilesystem),
        &mut |_| {},
    );
    assert_eq!(refused.unwrap_err().code(), Some(Code::VolumeNotMounted));
}

fn rerun_with_fstab(test: &str) {
    if skip_unless(require_mount_namespace()) {
        return;
    }
    let directory = temporary_directory();
    let root = directory.path();
    fs::write(
        root.join("fstab"),
        format!("/dev/sdb {}/m xfs nofail\n", root.display()),
    )
    .unwrap();
    let output = Command::new("unshare")
        .args(["-rm", "sh", "-c", r#"mount --bind "$0" /etc && exec "$@""#])
        .arg(root)
        .arg(env::current_exe().unwrap())
        .args(["--exact", test])
        .env(DIRECTORY, root)
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    assert!(root.join("metadata").exists() && !root.join("m").exists());
}
