//! Tests the guarantees of the library API that its doctests do not cover.
#![allow(
    clippy::disallowed_methods,
    reason = "the tests write the files that the library reads"
)]

mod broken_filesystem;
mod conformance;
mod errors;
mod memory;
mod mounts;
mod same_bytes;
mod typed_values;

use std::assert_matches;
use std::{env, fs};

use krabka_format::meta_properties::{Comparison, StoreError};
use krabka_format::{
    CheckOptions, Code, ExitCode, MetaProperties, StoredFile as _, check, run_from_args,
};
use krabka_format_tests::environment::temporary_directory;
use krabka_format_tests::golden;

const IDS: [&str; 2] = ["AQIDBAUGBwgJCgsMDQ4PEA", "ERITFBUWFxgZGhscHR4fIA"];

#[test]
fn reads_only_the_variables_that_the_caller_gives() {
    let temp_dir = temporary_directory();
    let path = temp_dir.path().to_str().unwrap();
    // The file takes a node id from `PATH`. This process's value would be refused if it were read.
    assert!(env::var("PATH").is_ok());
    let compose = golden::text("compose/compose.yaml").replace("SECOND", "PATH");
    fs::write(temp_dir.path().join("compose.yaml"), compose).unwrap();
    fs::write(
        temp_dir.path().join("kafka.env"),
        golden::text("compose/kafka.env"),
    )
    .unwrap();
    let outcome = run_from_args(["krabka-format", "check", path]);
    assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");
    let mut options = CheckOptions::default();
    assert_eq!(
        check([path], &options).unwrap().exit_code,
        ExitCode::Success
    );
    options.variables.insert("PATH".into(), "1".into());
    assert_eq!(
        check([path], &options).unwrap().exit_code,
        ExitCode::Directory
    );
    options.ignore.push("no-such-code".into());
    assert_eq!(check([path], &options).unwrap_err().code, Code::Usage);
    let absent = check([format!("{path}/absent")], &CheckOptions::default());
    assert_eq!(absent.unwrap_err().code, Code::NotFound);
}

#[test]
fn stores_a_directory_id_and_changes_no_other_id() {
    let [cluster, directory] = IDS;
    let old = format!("version=1\nnode.id=1\ncluster.id={cluster}==\n");
    let own = format!("version=1\nnode.id=1\ncluster.id={cluster}\ndirectory.id={directory}\n");
    let properties = MetaProperties::parse(own.as_bytes()).unwrap();
    let temp_dir = temporary_directory();
    let file = temp_dir.path().join("meta.properties");
    for (stored, comparison) in [
        (old.replace(cluster, directory), Comparison::OtherCluster),
        (old.replace("id=1", "id=2"), Comparison::OtherNode),
        (own.replace(directory, cluster), Comparison::OtherDirectory),
    ] {
        fs::write(&file, &stored).unwrap();
        assert_eq!(
            properties.store(temp_dir.path()),
            Err(StoreError::Conflict(comparison))
        );
        assert_eq!(fs::read_to_string(&file).unwrap(), stored);
    }
    fs::write(&file, "node.id=").unwrap();
    assert_matches!(properties.store(temp_dir.path()), Err(StoreError::Read(_)));

    // An earlier call has crashed.
    fs::write(&file, old).unwrap();
    fs::write(temp_dir.path().join("meta.properties.tmp"), "vers").unwrap();
    assert_eq!(
        properties.compare(temp_dir.path()),
        Ok(Comparison::LacksDirectoryId)
    );
    properties.store(temp_dir.path()).unwrap();
    let loaded = MetaProperties::load(temp_dir.path()).unwrap().unwrap();
    assert_eq!(loaded.directory_id(), properties.directory_id());
    assert_eq!(loaded.cluster_id_text(), format!("{cluster}=="));
    assert_eq!(fs::read_dir(temp_dir.path()).unwrap().count(), 1);

    assert_eq!(properties.compare(temp_dir.path()), Ok(Comparison::Same));

    // A format holds this lock while it writes the directory.
    fs::remove_file(&file).unwrap();
    let lock = fs::File::open(temp_dir.path()).unwrap();
    lock.lock().unwrap();
    assert_matches!(properties.store(temp_dir.path()), Err(StoreError::File(_)));
    lock.unlock().unwrap();
    properties.store(temp_dir.path()).unwrap();
    assert_eq!(properties.compare(temp_dir.path()), Ok(Comparison::Same));

    let absent = temp_dir.path().join("absent");
    assert_eq!(MetaProperties::load(&absent), Ok(None));
    assert_matches!(properties.store(&absent), Err(StoreError::File(_)));
}

#[test]
fn takes_the_initial_controllers_in_several_flags() {
    let temp_dir = temporary_directory();
    let [one, two] = [1, 2].map(|id| format!("{id}@c{id}:9093:{}", IDS[id - 1]));
    let voters = |flags: &[&str]| {
        let node = [
            "k",
            "--dry-run",
            "--node-id=1",
            "--log-dir",
            temp_dir.path().to_str().unwrap(),
        ];
        run_from_args([&node, flags].concat())
            .report
            .unwrap()
            .voters
    };
    let repeated = voters(&["-I", &one, "--initial-controllers", &two]);
    assert_eq!(repeated.len(), 2);
    assert_eq!(repeated, voters(&["-I", &format!("{one},{two}")]));
}
