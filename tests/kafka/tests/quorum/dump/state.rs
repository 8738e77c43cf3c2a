//! `--state`, compared with `kafka-metadata-shell` on the same snapshot.

use std::collections::BTreeSet;
use std::path::Path;

use krabka_format_kafka_tests::cluster::tool;
use krabka_format_kafka_tests::history::shared;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use serde_json::Value;

use super::kafka_dump::DumpFiles;

/// The directories of the shell's tree that are compared.
const DIRECTORIES: [&str; 6] = [
    "topics/byName/",
    "cluster/brokers/",
    "cluster/controllers/",
    "scram/",
    "acls/byId/",
    "features/finalized_",
];

/// Returns the paths that the shell finds below `image`.
fn shell_paths(snapshot: &str) -> BTreeSet<String> {
    let directory = Path::new(snapshot)
        .parent()
        .expect("the snapshot lies in a folder");
    // The shell's `find` fails on some quotas, so the directory of quotas is left out.
    let directories = ["topics", "cluster", "scram", "acls", "features"];
    let directories = directories.map(|directory| format!("/image/{directory}"));
    let arguments: Vec<String> = [snapshot.to_owned(), "find".to_owned()]
        .into_iter()
        .chain(directories)
        .collect();
    let answer = tool::program(Release::V4_4_0, directory, "Shell", &arguments);
    let paths = answer.lines();
    let paths = paths.filter_map(|path| Some(path.split_once("image/")?.1));
    paths.map(str::to_owned).collect()
}

fn keys(value: &Value) -> impl Iterator<Item = &String> {
    value.as_object().expect("an object").keys()
}

/// Returns the paths that the shell should find, derived from the JSON of `dump --state`.
fn paths(state: &Value) -> BTreeSet<String> {
    let mut paths = BTreeSet::new();
    for (name, topic) in state["topics"].as_object().expect("an object") {
        let partitions = keys(&topic["partitions"]);
        paths.extend(partitions.map(|index| format!("topics/byName/{name}/{index}")));
    }
    for (user, credentials) in state["users"].as_object().expect("an object") {
        paths.extend(keys(credentials).map(|mechanism| format!("scram/{mechanism}/{user}")));
    }
    for (member, directory) in [
        ("brokers", "cluster/brokers/"),
        ("controllers", "cluster/controllers/"),
        ("accessControlEntries", "acls/byId/"),
        ("features", "features/finalized_"),
    ] {
        paths.extend(keys(&state[member]).map(|key| format!("{directory}{key}")));
    }
    // In the shell's tree, the file of this feature has a different name.
    paths.remove("features/finalized_metadata.version");
    paths
}

#[test]
fn the_state_has_the_same_entries_as_the_metadata_shell() {
    let snapshot = shared().snapshots.last().expect("a snapshot");
    let files = DumpFiles::new([snapshot]);
    let path = files.paths()[0].as_str();
    let run = files.dump(Form::Native, &["--state", "--json", path]);
    run.assert_code(0);
    let ours = paths(&serde_json::from_str(&run.stdout).expect("it is JSON"));

    let is_compared = |path: &String| {
        let directory = DIRECTORIES
            .iter()
            .find_map(|directory| path.strip_prefix(directory));
        let is_deep = path.starts_with("topics/") || path.starts_with("scram/");
        let is_leaf = |rest: &str| !is_deep || rest.contains('/');
        directory.is_some_and(is_leaf) && !path.ends_with("/id") && !path.ends_with("/name")
    };
    let kafka: BTreeSet<String> = shell_paths(path).into_iter().filter(is_compared).collect();
    assert!(kafka.len() > 10, "{kafka:?}");
    assert_eq!(ours, kafka);
}
