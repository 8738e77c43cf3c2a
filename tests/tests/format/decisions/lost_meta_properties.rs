//! A broker's log directory that lost only its `meta.properties`. The message must not tell the
//! user to empty the directory, because the partitions would be lost.

use krabka_format_tests::suite::Suite;

use super::support::{assert_refused, error_lines, write_file};

const SEGMENT: &str = "00000000000000000000.log";

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("explains_how_to_restore_a_data_directory", |context| {
            for name in [
                ".kafka_cleanshutdown",
                "cleaner-offset-checkpoint",
                "recovery-point-offset-checkpoint",
            ] {
                write_file(context, "d", name, "0\n");
            }
            for partition in [
                "orders-0",
                "orders-1",
                "orders-2.0123456789abcdef0123456789abcdef-delete",
                "__consumer_offsets-7",
            ] {
                write_file(context, "d", &format!("{partition}/{SEGMENT}"), "");
            }
            let run = assert_refused(context, &["d"], &[], 3);
            let expected = format!(
                "Log directory {} is not empty, and has no meta.properties: it holds \
                 .kafka_cleanshutdown, __consumer_offsets-7, cleaner-offset-checkpoint, orders-0, \
                 orders-1 and more, which krabka-format did not write. It looks like a broker's \
                 log directory with 4 partitions of __consumer_offsets, orders. Check the path. \
                 If only meta.properties was lost, restore it and keep the rest: copy it from \
                 another log directory of the same node, and set directory.id to this directory's \
                 old id. krabka-format dump of the metadata log directory shows that id in the \
                 broker's registration or the voter set.",
                context.path("d")
            );
            assert_eq!(error_lines(&run), [expected]);
        })
        .case(
            "recognises_a_metadata_log_directory_of_a_broker",
            |context| {
                write_file(context, "d", &format!("__cluster_metadata-0/{SEGMENT}"), "");
                write_file(context, "d", "__cluster_metadata-0/quorum-state", "{}");
                write_file(context, "d", &format!("orders-0/{SEGMENT}"), "");
                assert_refused(context, &["d"], &[], 3).assert_stderr_contains(
                " It looks like a broker's log directory with the metadata log and 1 partition of \
                 orders. Check the path. If only meta.properties was lost, ",
            );
            },
        )
        // At most 128 entries of a directory are read. If a node takes a snapshot each hour, all of
        // these entries may be snapshots after a week.
        .case("recognises_a_metadata_log_by_its_snapshots", |context| {
            for offset in 1..=200 {
                let name = format!("__cluster_metadata-0/{offset:020}-0000000001.checkpoint");
                write_file(context, "d", &name, "");
            }
            assert_refused(context, &["d"], &[], 3).assert_stderr_contains(
                " It looks like a broker's log directory with the metadata log. Check the path. If \
                 only meta.properties was lost, ",
            );
        })
        .case(
            "recognises_a_brokers_directory_without_partitions",
            |context| {
                write_file(context, "d", "recovery-point-offset-checkpoint", "0\n0\n");
                assert_refused(context, &["d"], &[], 3).assert_stderr_contains(
                    "It looks like a broker's log directory. Check the path.",
                );
            },
        )
        .case("reports_a_lower_bound_for_many_partitions", |context| {
            for number in 0..300 {
                context.create(&format!("d/orders-{number}"));
            }
            let run = assert_refused(context, &["d"], &[], 3);
            run.assert_stderr_contains(" with at least 128 partitions of orders and more. ");
        })
        .case("ignores_a_file_named_like_a_partition", |context| {
            write_file(context, "d", "report-2026", "");
            assert_refused(context, &["d"], &[], 3)
                .assert_stderr_contains("Check the path. A new node needs an empty directory.");
        })
}
