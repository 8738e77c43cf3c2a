//! Tests how `dump` distinguishes a metadata log from the log of a topic.

use std::fs;
use std::os::unix::fs::symlink;

use krabka_format_formatter::internal::records::kafka::batch::{Attributes, Batch, Record};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden};

use super::records::{batch_of, data_batch};
use super::support::{SEGMENT, batch_at};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            recognises_a_log_by_the_files_beside_it,
            recognises_a_copy_of_the_metadata_log_by_its_first_batch,
            a_barrier_marker_is_sound_in_the_log_of_a_topic
        ]
    )
}

/// Checks a log whose first batch does not show its kind: the record begins like metadata, but
/// cannot be decoded. The path `link` does not show the name of the directory either.
fn recognises_a_log_by_the_files_beside_it(context: &Context) {
    let segment = format!("orders-0/{SEGMENT}");
    context.write(&segment, batch_of(&[b"\x01order".to_vec()]));
    symlink("orders-0", context.path("link")).expect("a link is made");
    let check = |path: &str, code: i32| {
        for form in ["--verify", "--json"] {
            context.run(&["dump", form, path]).assert_code(code);
        }
    };
    check("orders-0/.", 0);
    context.write("orders-0/partition.metadata", "");
    check("link", 0);
    // Only a metadata log has this file, whatever the name of its directory is.
    context.write("orders-0/quorum-state", "");
    check("link", 3);
    check("orders-0", 3);
    fs::remove_file(context.path(&segment)).expect("it was written");
    let run = context.run(&["dump", "--verify", "link"]);
    run.assert_code(3).assert_stdout(
        "link: damaged: it is a partition directory, but has no log; left out: 2 files without \
         records\n",
    );
}

/// Checks a metadata log that was copied into a directory whose name could be that of a partition.
/// The log begins with the election of a KRaft leader, as no log of a topic does. A gap is damage
/// only in a metadata log.
fn recognises_a_copy_of_the_metadata_log_by_its_first_batch(context: &Context) {
    let segment = format!("node-1/{SEGMENT}");
    let log = golden::bytes("metadata-logs/4.2.0/00000000000000000000.log");
    context.write(&segment, [log, batch_at(1000)].concat());
    let run = context.run(&["dump", "--verify", "node-1"]);
    run.assert_code(3)
        .assert_stdout_contains(": the batch begins at offset 1000 instead of ");
}

/// Checks a barrier marker, which krabka writes to the logs of topics. Like the control batches of
/// KRaft, it has no producer id. Kafka's tool prints its type as unknown, and continues.
fn a_barrier_marker_is_sound_in_the_log_of_a_topic(context: &Context) {
    let data = data_batch(&[b"order".to_vec()]);
    let marker = Batch {
        attributes: Attributes::CONTROL,
        records: vec![Record {
            key: Some(vec![0, 0, 3, 232]), // version 0, type 1000
            value: Some(vec![0; 20]),
            ..Record::default()
        }],
        ..data.clone()
    };
    for (first, second) in [(&marker, &data), (&data, &marker)] {
        let second = Batch {
            base_offset: 1,
            ..second.clone()
        };
        let log = [first, &second].map(|batch| batch.encode().expect("it is a batch"));
        for name in [format!("orders-0/{SEGMENT}"), SEGMENT.to_owned()] {
            context.write(&name, log.concat());
            let run = context.run(&["dump", "--verify", &name]);
            run.assert_code(0).assert_stdout(&format!(
                "{name}: sound, 2 records in 2 batches, offsets 0 to 1\n"
            ));
            let run = context.run(&["dump", "--deep-iteration", &name]);
            run.assert_code(0)
                .assert_stdout_contains(" controlType: UNKNOWN(1000)\n")
                .assert_stderr("");
        }
        let name = format!("__cluster_metadata-0/{SEGMENT}");
        context.write(&name, log.concat());
        let run = context.run(&["dump", &name]);
        run.assert_code(3)
            .assert_stderr_contains(": unknown type of control record 1000\n");
    }
}
