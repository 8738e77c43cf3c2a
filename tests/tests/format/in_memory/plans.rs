//! The order of the steps of each kind of run. In each log directory, `meta.properties.tmp` is
//! written last. Only a run that finishes the job of another run may write it first. Every
//! directory is synced before the first rename. The metadata log directory is published last.
//! Nothing is synced twice in a row.

use krabka_format_tests::interruptions::{Baseline, Run};
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;

use crate::runs;

/// Returns the operations of a run, without the sizes of files.
fn operations(run: &Run) -> Vec<String> {
    let disk: SimulatedFilesystem = (run.build)();
    let code = SimulatedPlatform::new(&disk).run(&run.arguments());
    assert_eq!(code, 0, "{}", run.name);
    disk.operations()
        .iter()
        .map(|line| without_size(line))
        .collect()
}

fn without_size(line: &str) -> String {
    match line.strip_prefix("create_file ") {
        Some(rest) => format!("create_file {}", rest.split(' ').next().unwrap()),
        None => line.to_owned(),
    }
}

/// Returns the operations that `table` lists, one per line. The table
/// abbreviates the checkpoint as `ZERO`, and its directory as `LOG`.
fn parse_operations(table: &str) -> Vec<String> {
    table
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .map(|line| {
            line.replace(
                "/ZERO",
                "/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
            )
            .replace("/LOG", "/__cluster_metadata-0")
        })
        .collect()
}

fn assert_operations(name: &str, table: &str) {
    let run = runs::all().into_iter().find(|run| run.name == name);
    let run = run.unwrap_or_else(|| panic!("no run is called {name}"));
    assert_eq!(operations(&run), parse_operations(table), "{name}");
}

#[test]
fn writes_no_zero_checkpoint_for_a_static_quorum() {
    assert_operations(
        "static, three directories",
        "sync_parent /d1
         create_file /d1/bootstrap.records.bin
         create_file /d1/bootstrap.json
         create_file /d1/meta.properties.tmp
         create_file /d2/meta.properties.tmp
         create_file /d3/meta.properties.tmp
         sync /d1
         sync /d2
         sync /d3
         rename /d2/meta.properties.tmp /d2/meta.properties
         rename /d3/meta.properties.tmp /d3/meta.properties
         sync /d2
         sync /d3
         rename /d1/meta.properties.tmp /d1/meta.properties
         sync /d1",
    );
}

#[test]
fn writes_the_zero_checkpoint_of_a_dynamic_quorum_first() {
    let table = "sync_parent /d1
         create_directory /d1/LOG
         create_file /d1/ZERO
         create_file /d1/bootstrap.records.bin
         create_file /d1/bootstrap.json
         create_file /d1/meta.properties.tmp
         create_file /d2/meta.properties.tmp
         sync /d1
         sync /d1/LOG
         sync /d2
         rename /d2/meta.properties.tmp /d2/meta.properties
         sync /d2
         rename /d1/meta.properties.tmp /d1/meta.properties
         sync /d1";
    assert_operations("standalone, two directories", table);
    assert_operations("standalone, ids given", table);
    assert_operations("no initial controllers", table);
    // The metadata log directory is /d2 here.
    let swapped = table
        .replace("/d1", "/d0")
        .replace("/d2", "/d1")
        .replace("/d0", "/d2");
    assert_operations(
        "initial controllers, a voter, a separate metadata log directory",
        &swapped,
    );
    assert_operations(
        "initial controllers, no voter",
        "sync_parent /d1
         create_directory /d1/LOG
         create_file /d1/ZERO
         create_file /d1/bootstrap.records.bin
         create_file /d1/bootstrap.json
         create_file /d1/meta.properties.tmp
         sync /d1
         sync /d1/LOG
         rename /d1/meta.properties.tmp /d1/meta.properties
         sync /d1",
    );
}

#[test]
fn creates_missing_parents_by_level_and_syncs_each_once() {
    assert_operations(
        "absent directories with shared missing parents",
        "create_directory /x
         sync /
         create_directory /x/y
         create_directory /x/z
         sync /x
         create_directory /x/y/d1
         create_directory /x/y/d2
         create_directory /x/z/d3
         sync /x/y
         sync /x/z
         create_directory /x/y/d1/LOG
         create_file /x/y/d1/ZERO
         create_file /x/y/d1/bootstrap.records.bin
         create_file /x/y/d1/bootstrap.json
         create_file /x/y/d1/meta.properties.tmp
         create_file /x/y/d2/meta.properties.tmp
         create_file /x/z/d3/meta.properties.tmp
         sync /x/y/d1
         sync /x/y/d1/LOG
         sync /x/y/d2
         sync /x/z/d3
         rename /x/y/d2/meta.properties.tmp /x/y/d2/meta.properties
         rename /x/z/d3/meta.properties.tmp /x/z/d3/meta.properties
         sync /x/y/d2
         sync /x/z/d3
         rename /x/y/d1/meta.properties.tmp /x/y/d1/meta.properties
         sync /x/y/d1",
    );
}

#[test]
fn removes_the_files_of_an_unfinished_run_by_name() {
    assert_operations(
        "interrupted when a data directory was the metadata log directory",
        "sync_parent /d2
         create_file /d2/bootstrap.records.bin
         create_file /d2/bootstrap.json
         create_file /d2/meta.properties.tmp
         remove_file /d1/bootstrap.json
         remove_file /d1/bootstrap.records.bin
         remove_file /d1/ZERO
         remove_directory /d1/LOG
         remove_file /d1/meta.properties.tmp
         create_file /d1/meta.properties.tmp
         sync /d2
         sync /d1
         rename /d1/meta.properties.tmp /d1/meta.properties
         sync /d1
         rename /d2/meta.properties.tmp /d2/meta.properties
         sync /d2",
    );
}

#[test]
fn syncs_formatted_directories_first_and_keeps_them() {
    assert_operations(
        "mixed, a data directory is formatted",
        "sync_file /d2/meta.properties
         sync /d2
         create_directory /d3
         sync /
         create_directory /d1/LOG
         create_file /d1/ZERO
         create_file /d1/bootstrap.records.bin
         create_file /d1/bootstrap.json
         create_file /d1/meta.properties.tmp
         create_file /d3/meta.properties.tmp
         sync /d1
         sync /d1/LOG
         sync /d3
         rename /d3/meta.properties.tmp /d3/meta.properties
         sync /d3
         rename /d1/meta.properties.tmp /d1/meta.properties
         sync /d1",
    );
}

/// An interrupted run may have published only data directories. The next run recognises this by the
/// staged files in the metadata log directory. So some of these files must exist at any time. An
/// existing temporary marker is replaced after the new bootstrap files are on stable storage. A
/// missing temporary marker is written before the old bootstrap files are removed.
#[test]
fn replaces_the_marker_of_the_metadata_log_directory_last() {
    assert_operations(
        "interrupted while publishing",
        "sync_file /d2/meta.properties
         sync /d2
         sync_parent /d1
         remove_file /d1/bootstrap.json
         remove_file /d1/bootstrap.records.bin
         remove_file /d1/ZERO
         create_file /d1/ZERO
         create_file /d1/bootstrap.records.bin
         create_file /d1/bootstrap.json
         sync /d1
         remove_file /d1/meta.properties.tmp
         create_file /d1/meta.properties.tmp
         remove_file /d3/meta.properties.tmp
         create_file /d3/meta.properties.tmp
         sync /d1/LOG
         sync /d1
         sync /d3
         rename /d3/meta.properties.tmp /d3/meta.properties
         sync /d3
         rename /d1/meta.properties.tmp /d1/meta.properties
         sync /d1",
    );
    assert_operations(
        "interrupted while resuming",
        "sync_file /d2/meta.properties
         sync /d2
         sync_parent /d1
         create_file /d1/meta.properties.tmp
         sync /d1
         remove_file /d1/bootstrap.json
         remove_file /d1/bootstrap.records.bin
         create_file /d1/bootstrap.records.bin
         create_file /d1/bootstrap.json
         sync /d1
         rename /d1/meta.properties.tmp /d1/meta.properties
         sync /d1",
    );
}

#[test]
fn syncs_each_change_once_before_it_publishes() {
    for run in runs::all() {
        let name = run.name;
        let expected = Baseline::record(run);
        let metadata = expected.run.directories[0];
        let steps = &expected.steps;
        let is_rename = |step: &String| step.starts_with("rename ");
        let first = steps.iter().position(is_rename).unwrap_or(steps.len());
        let (staged, published) = steps.split_at(first);
        for (index, step) in staged.iter().enumerate() {
            let (verb, path) = step.split_once(' ').unwrap();
            let is_change = matches!(
                verb,
                "create" | "create_directory" | "remove_file" | "remove_directory"
            );
            let parent = path.rsplit_once('/').map_or("", |(parent, _)| parent);
            let sync = format!("sync {}", if parent.is_empty() { "/" } else { parent });
            let removed = format!("remove_directory {parent}");
            let is_durable = staged[index..]
                .iter()
                .any(|later| *later == sync || *later == removed);
            assert!(!is_change || is_durable, "{name}: {step} is not synced");
        }
        let mut renamed = published.iter().filter(|step| is_rename(step));
        if let Some(last) = renamed.next_back() {
            let formatted = steps[0] == format!("sync_file {metadata}/meta.properties");
            let is_metadata = last.starts_with(&format!("rename {metadata}/"));
            assert!(is_metadata || formatted, "{name}: {last} comes last");
        }
        for pair in steps.windows(2) {
            assert_ne!(pair[0], pair[1], "{name}: done twice in a row");
        }
    }
}
