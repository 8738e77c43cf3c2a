//! Tests that each grant allows exactly the documented operations.

use krabka_format_disks::dump::OutputFormat;

use super::*;

const ALL: [Operation; 17] = [
    Operation::OwnerOnly,
    Operation::Inspect,
    Operation::List,
    Operation::Enter,
    Operation::Lock,
    Operation::Read,
    Operation::ReadPrefix,
    Operation::OpenIfEmpty,
    Operation::Sync,
    Operation::QuerySpace,
    Operation::Create,
    Operation::CreateDirectory,
    Operation::RenameFrom,
    Operation::RenameTo,
    Operation::Remove,
    Operation::RemoveDirectory,
    Operation::Seal,
];

/// Returns the operations that are allowed on a name.
fn allowed(grant: &Grant, name: &str) -> Vec<Operation> {
    let all = ALL.into_iter();
    all.filter(|operation| grant.allows(name, *operation))
        .collect()
}

/// Checks the table of docs/internals/sandbox.md, name by name.
#[test]
fn each_name_in_a_log_directory_has_its_own_operations() {
    use Operation::{
        Create, CreateDirectory, Enter, Inspect, List, Read, ReadPrefix, Remove, RemoveDirectory,
        RenameFrom, RenameTo, Seal, Sync,
    };
    let leftover = [Inspect, ReadPrefix, Create, Remove];
    let grant = log_directory(&[]);
    for (name, expected) in [
        (".", &[List, Sync][..]),
        ("meta.properties", &[Inspect, Read, Sync, RenameTo, Seal]),
        (
            "meta.properties.tmp",
            &[Inspect, ReadPrefix, Create, RenameFrom, Remove],
        ),
        ("bootstrap.records.bin", &leftover),
        ("bootstrap.json", &leftover),
        ("bootstrap.checkpoint", &leftover),
        (
            "__cluster_metadata-0",
            &[Inspect, Enter, CreateDirectory, RemoveDirectory],
        ),
        ("meta.properties.json", &[]),
        ("orders-0", &[]),
        ("..", &[Enter, Sync]),
    ] {
        assert_eq!(allowed(&grant, name), expected, "{name}");
    }
    assert_only_meta_properties_is_readable(&grant.below(".."));
    let partition = grant.below("__cluster_metadata-0");
    let checkpoint = "00000000000000000000-0000000000.checkpoint";
    assert_eq!(allowed(&partition, "."), [List, Sync]);
    assert_eq!(allowed(&partition, checkpoint), leftover);
    assert_eq!(partition.names.len(), 2);
    assert_eq!(grant.names.len(), 8);
    assert_eq!(grant.seal(), Some("meta.properties"));
    assert_eq!(partition.seal(), None);
}

#[test]
fn a_formatted_log_directory_may_lose_only_its_temporary_file_and_an_empty_log() {
    use Operation::{Enter, Inspect, List, Read, ReadPrefix, Remove, RemoveDirectory, Sync};
    let grant = formatted_log_directory();
    for (name, expected) in [
        (".", &[List, Sync][..]),
        ("..", &[]),
        ("meta.properties", &[Inspect, Read, Sync]),
        ("meta.properties.tmp", &[Inspect, ReadPrefix, Remove]),
        ("bootstrap.records.bin", &[Inspect, Read]),
        ("bootstrap.json", &[]),
        ("bootstrap.checkpoint", &[Inspect, Read]),
        ("__cluster_metadata-0", &[Inspect, Enter, RemoveDirectory]),
        ("orders-0", &[]),
    ] {
        assert_eq!(allowed(&grant, name), expected, "{name}");
    }
    assert_eq!(grant.names.len(), 6);
    let partition = grant.below("__cluster_metadata-0");
    let checkpoint = "00000000000000000000-0000000000.checkpoint";
    assert_eq!(allowed(&partition, "."), [List]);
    assert_eq!(allowed(&partition, checkpoint), [Inspect, Read]);
    let segment = allowed(&partition, "00000000000000000000.log");
    assert_eq!(segment, [Operation::OpenIfEmpty]);
    assert_eq!(partition.names.len(), 3);
}

/// Asserts that the guest may read only `meta.properties` above a log directory. This
/// file shows whether the log directory is inside another log directory.
fn assert_only_meta_properties_is_readable(above: &Grant) {
    let read = [Operation::Inspect, Operation::Read];
    assert_eq!(allowed(above, "meta.properties"), read);
    assert_eq!(above.names.len(), 1);
}

/// The guest can list the directory, and can check which files an unfinished run left there.
#[test]
fn a_directory_that_another_run_has_locked_is_only_read() {
    use Operation::{Enter, Inspect, List, Read, ReadPrefix, Sync};
    let grant = log_directory(&[]).when_locked_by_another_run();
    assert!(grant.is_locked_by_another_run());
    for (name, expected) in [
        (".", &[List, Sync][..]),
        ("..", &[Enter, Sync]),
        ("meta.properties", &[Inspect, Read, Sync]),
        ("meta.properties.tmp", &[Inspect, ReadPrefix]),
        ("bootstrap.records.bin", &[Inspect, ReadPrefix]),
        ("bootstrap.json", &[Inspect, ReadPrefix]),
        ("__cluster_metadata-0", &[Inspect, Enter]),
    ] {
        assert_eq!(allowed(&grant, name), expected, "{name}");
    }
    let partition = grant.below("__cluster_metadata-0");
    assert_eq!(allowed(&partition, "."), [List, Sync]);
    let checkpoint = "00000000000000000000-0000000000.checkpoint";
    assert_eq!(allowed(&partition, checkpoint), [Inspect, ReadPrefix]);
    // If a handle is for several log directories, another run's lock on one of them counts for
    // the whole handle.
    let mut merged = log_directory(&["d".to_owned()]);
    assert!(!merged.is_locked_by_another_run());
    merged.merge(&grant);
    assert!(merged.is_locked_by_another_run());
}

#[test]
fn missing_directories_may_be_created_in_an_ancestor() {
    let missing = ["a".to_owned(), "b".to_owned()];
    let grant = log_directory(&missing);
    let missing_ancestor = [
        Operation::Inspect,
        Operation::Enter,
        Operation::CreateDirectory,
        Operation::RemoveDirectory,
    ];
    assert_eq!(allowed(&grant, "."), [Operation::Sync]);
    assert_eq!(allowed(&grant, ".."), [Operation::Enter, Operation::Sync]);
    assert_only_meta_properties_is_readable(&grant.below(".."));
    assert_eq!(allowed(&grant, "a"), missing_ancestor);
    let read = [Operation::Inspect, Operation::Read];
    assert_eq!(allowed(&grant, "meta.properties"), read);
    assert_eq!(allowed(&grant.below("a"), "."), [Operation::Sync]);
    let to_be_created = [
        Operation::Inspect,
        Operation::Enter,
        Operation::Lock,
        Operation::CreateDirectory,
        Operation::RemoveDirectory,
    ];
    assert_eq!(allowed(&grant.below("a"), "b"), to_be_created);
    assert_eq!(*grant.below("a").below("b"), log_directory(&[]));
    // These are the ancestor, `a`, `b`, and the directory of the metadata log.
    assert_eq!(grant.directories(), 4);
}

#[test]
fn a_union_allows_the_operations_of_both_grants() {
    let first = log_directory(&["a".to_owned(), "b".to_owned()]);
    let another = log_directory(&["a".to_owned(), "c".to_owned()]);
    let mut both = first.clone();
    both.merge(&another);
    assert_eq!(*both.below("a").below("b"), log_directory(&[]));
    assert_eq!(*both.below("a").below("c"), log_directory(&[]));
    assert_eq!(both.names.len(), 4);
    assert_eq!(allowed(&both, "."), [Operation::Sync]);
    let before = both.clone();
    both.merge(&first);
    assert_eq!(both, before);
}

#[test]
fn a_dry_run_may_change_nothing() {
    use Operation::{Enter, Inspect, List, QuerySpace, Read, ReadPrefix};
    let grant = log_directory(&["a".to_owned()]).read_only();
    assert_eq!(allowed(&grant, "."), [QuerySpace]);
    assert_eq!(allowed(&grant, ".."), [Enter]);
    assert_eq!(allowed(&grant, "a"), [Inspect, Enter]);
    let log_directory = grant.below("a");
    assert_eq!(allowed(&log_directory, "."), [List, QuerySpace]);
    assert_eq!(allowed(&log_directory, "meta.properties"), [Inspect, Read]);
    let temporary = allowed(&log_directory, "meta.properties.tmp");
    assert_eq!(temporary, [Inspect, ReadPrefix]);
    let partition = log_directory.below("__cluster_metadata-0");
    assert_eq!(allowed(&partition, "."), [List, QuerySpace]);
    let formatted = formatted_log_directory().read_only();
    assert_eq!(allowed(&formatted, "."), [List, QuerySpace]);
}

#[test]
fn a_rule_selects_the_entries_that_a_dump_may_read() {
    use Operation::{Enter, Inspect, List, Read};
    const SEGMENT: &str = "00000000000000000000.log";
    let read = [Inspect, Read];
    for (form, partition) in [
        (OutputFormat::Text, &[][..]),
        (OutputFormat::Verdict, &[Inspect, Enter]),
    ] {
        let grant = Grant::from_rule(ReadRule::LogDirectory(form));
        for (name, expected) in [
            (".", &[List][..]),
            ("..", &[]),
            ("meta.properties", &read),
            ("bootstrap.json", &read),
            (SEGMENT, &read),
            ("__cluster_metadata-0", &[Inspect, Enter]),
            ("orders-0", partition),
            ("orders-0.0123-delete", partition),
            ("orders", &[]),
            ("00000000000000000000.index", &[]),
            (".lock", &[]),
            ("orders-0/00000000000000000000.log", &[]),
            ("../00000000000000000000.log", &[]),
        ] {
            assert_eq!(allowed(&grant, name), expected, "{form:?}: {name}");
        }
        assert_eq!(grant.read_only(), grant);
        let below = grant.below("__cluster_metadata-0");
        assert_eq!(allowed(&below, SEGMENT), read);
        assert_eq!(allowed(&below, "."), [List]);
        assert_eq!(allowed(&below, "orders-0"), []);
        assert_eq!(allowed(&grant.below("orders"), SEGMENT), []);
    }
}
