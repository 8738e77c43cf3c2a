//! Tests the rows of docs/reference/kafka-compatibility.md about directory ids.

use std::collections::BTreeSet;

use krabka_format_tests::suite::{Context, Suite};

use super::cluster_id::{INVALID_IDS, invalid_id_message};
use super::support::{
    CLUSTER, ID, ID_HYPHENATED, TABLE_FORMS, TABLE_REASON, assert_random, assert_refused,
    assert_succeeds, assert_succeeds_with_stderr, assert_usage_error, node_1, progress_line,
    summary_line,
};

const OTHER_ID: &str = "Rida5LSZTc6cU44xMaLsmQ";

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case(
            "directory_ids_are_generated_for_each_directory",
            |context| {
                context.run(&node_1("d1,d2,d3", &[])).assert_code(0);
                let ids = ["d1", "d2", "d3"].map(|name| directory_id(context, name));
                for id in &ids {
                    assert_random(id);
                }
                assert_eq!(ids.iter().collect::<BTreeSet<_>>().len(), 3, "{ids:?}");
            },
        )
        .case(
            "directory_ids_of_a_voter_come_from_initial_controllers",
            directory_ids_of_a_voter_come_from_initial_controllers,
        )
        .case(
            "directory_ids_of_another_voter_are_not_used",
            directory_ids_of_another_voter_are_not_used,
        )
        .case_in(
            &TABLE_FORMS,
            TABLE_REASON,
            "directory_ids_that_are_invalid_have_kafkas_message",
            |context| {
                for (text, _) in INVALID_IDS {
                    let voters = format!("1@h:9093:{text}");
                    let arguments = node_1("d", &["-I", &voters]);
                    let message = "Failed to parse directory ID in dynamic voter string.";
                    assert_refused(context, &arguments, 4, &[message]);
                }
            },
        )
        .case("directory_ids_in_kafkas_files_are_kept", |context| {
            let text = format!("node.id=1\nversion=1\ncluster.id={CLUSTER}\n");
            context.write("without/meta.properties", &text);
            context.write("with/meta.properties", text + "directory.id=" + ID + "\n");
            let before = context.tree();
            let arguments = node_1("without,with", &["-g"]);
            context.run(&arguments).assert_code(0);
            context.assert_unchanged(&before);
        })
        .case(
            "directory_id_flag_sets_the_metadata_log_directory",
            directory_id_flag_sets_the_metadata_log_directory,
        )
        .case_in(
            &TABLE_FORMS,
            TABLE_REASON,
            "directory_id_flag_refuses_an_invalid_id",
            |context| {
                for (text, cause) in INVALID_IDS {
                    let arguments = node_1("d", &["--directory-id", text]);
                    assert_usage_error(
                        context,
                        &arguments,
                        &invalid_id_message("directory", text, cause),
                    );
                }
            },
        )
        .case("directory_id_flag_refuses_a_reserved_id", |context| {
            // Kafka reserves the ids below 100, compared as signed numbers: here 0, 99 and 2^63.
            for (given, id) in [
                ("AAAAAAAAAAAAAAAAAAAAAA", "AAAAAAAAAAAAAAAAAAAAAA"),
                ("AAAAAAAAAAAAAAAAAAAAYw", "AAAAAAAAAAAAAAAAAAAAYw"),
                (
                    "00000000-0000-0000-8000-000000000000",
                    "AAAAAAAAAACAAAAAAAAAAA",
                ),
            ] {
                let arguments = node_1("d", &["--directory-id", given]);
                let message = format!(
                    "invalid value '{given}' for '--directory-id <ID>': directory id {id} is \
                     reserved: no broker starts with it. Pass another id, or omit the flag to \
                     generate one"
                );
                assert_usage_error(context, &arguments, &message);
            }
            // The first id that is not reserved is accepted.
            let arguments = node_1("d", &["--directory-id"]);
            let arguments = [&arguments[..], &["AAAAAAAAAAAAAAAAAAAAZA"]].concat();
            context.run(&arguments).assert_code(0);
        })
        .case(
            "directory_id_flag_that_contradicts_another_id_is_refused",
            directory_id_flag_that_contradicts_another_id_is_refused,
        )
        .case(
            "directory_id_flag_of_another_directory_is_refused",
            |context| {
                let text =
                    format!("node.id=1\nversion=1\ncluster.id={CLUSTER}\ndirectory.id={ID}\n");
                context.write("d2/meta.properties", text);
                let arguments = node_1("d1,d2", &["-g", "--directory-id", ID]);
                let message = format!(
                    "Directory ID {ID} is already used by d2. Give the metadata log directory \
                 another ID."
                );
                assert_refused(context, &arguments, 3, &[message]);
            },
        )
        .case(
            "reserved_directory_ids_in_initial_controllers_are_refused",
            |context| {
                let voters = "1@h:9093:AAAAAAAAAAAAAAAAAAAAYw";
                let arguments = node_1("d", &["-I", voters]);
                let message = "Voter 1 has the reserved directory ID AAAAAAAAAAAAAAAAAAAAYw, with \
                which no node can start. Generate one with krabka-format random-uuid.";
                assert_refused(context, &arguments, 4, &[message]);
            },
        )
        .case(
            "reserved_and_duplicate_directory_ids_on_disk_have_kafkas_messages",
            reserved_and_duplicate_directory_ids_on_disk_have_kafkas_messages,
        )
}

fn directory_id(context: &Context, name: &str) -> String {
    context.meta_properties(name)["directory.id"].clone()
}

/// Checks that each accepted spelling is written in Kafka's form.
fn directory_ids_of_a_voter_come_from_initial_controllers(context: &Context) {
    for (name, text) in [
        ("canonical", ID),
        ("padded", "AQIDBAUGBwgJCgsMDQ4PEA=="),
        ("unused-bits", "AQIDBAUGBwgJCgsMDQ4PEP"),
        ("hyphenated", ID_HYPHENATED),
    ] {
        let voters = format!("1@h1:9093:{text},2@h2:9093:{OTHER_ID}");
        let data = format!("{name}-data");
        let log_dirs = format!("{name},{data}");
        assert_succeeds(
            context,
            &node_1(&log_dirs, &["-t", CLUSTER, "-I", &voters]),
            &[
                progress_line("dynamic metadata voter directory", name),
                progress_line("data directory", &data),
                summary_line(2, CLUSTER),
            ],
        );
        assert_eq!(directory_id(context, name), ID, "{text}");
        assert_random(&directory_id(context, &data));
    }
}

fn directory_ids_of_another_voter_are_not_used(context: &Context) {
    let voters = format!("2@h:9093:{ID}");
    assert_succeeds_with_stderr(
        context,
        &node_1("d", &["-t", CLUSTER, "-I", &voters]),
        &[
            progress_line("dynamic metadata directory", "d"),
            summary_line(1, CLUSTER),
        ],
        &[
            "Note: node 1 is not in --initial-controllers, so it joins a quorum that the \
             listed nodes start. Leave the list unchanged once the cluster has run.",
        ],
    );
    let id = directory_id(context, "d");
    assert_random(&id);
    assert_ne!(id, ID);
}

fn directory_id_flag_sets_the_metadata_log_directory(context: &Context) {
    let hyphen = "-QIDBAUGBwgJCgsMDQ4PEA";
    let joined = format!("--directory-id={hyphen}");
    for (name, flag, id) in [
        ("apart", &["--directory-id", ID] as &[&str], ID),
        ("hyphenated", &["--directory-id", ID_HYPHENATED], ID),
        ("leading-hyphen", &["--directory-id", hyphen], hyphen),
        ("leading-hyphen-joined", &[&joined], hyphen),
    ] {
        let data = format!("{name}-data");
        let arguments = [
            "--log-dir",
            &data,
            "--metadata-log-dir",
            name,
            "--node-id",
            "1",
        ];
        context.run(&[&arguments, flag].concat()).assert_code(0);
        assert_eq!(directory_id(context, name), id, "{name}");
        assert_random(&directory_id(context, &data));
    }
}

fn directory_id_flag_that_contradicts_another_id_is_refused(context: &Context) {
    let voters = format!("1@h:9093:{ID}");
    let arguments = node_1("d", &["-I", &voters, "--directory-id", OTHER_ID]);
    let message = format!(
        "--directory-id is {OTHER_ID}, but --initial-controllers has {ID} for node 1. Use the \
         same id in both."
    );
    assert_refused(context, &arguments, 4, &[message]);

    let text = format!("node.id=1\nversion=1\ncluster.id={CLUSTER}\n");
    context.write("old/meta.properties", &text);
    context.write("d/meta.properties", text + "directory.id=" + ID + "\n");
    for (name, found) in [
        ("d", format!("read {ID}")),
        ("old", "found none".to_owned()),
    ] {
        let arguments = node_1(name, &["-g", "--directory-id", OTHER_ID]);
        let message = format!(
            "Invalid directory.id in: {name}/meta.properties. Expected {OTHER_ID} \
             (--directory-id), but {found}"
        );
        assert_refused(context, &arguments, 3, &[message]);
    }
}

fn reserved_and_duplicate_directory_ids_on_disk_have_kafkas_messages(context: &Context) {
    let text = |id| format!("node.id=1\nversion=1\ncluster.id={CLUSTER}\ndirectory.id={id}\n");
    context.write("reserved/meta.properties", text("AAAAAAAAAAAAAAAAAAAAYw"));
    context.write("d1/meta.properties", text(ID));
    context.write("d2/meta.properties", text(ID));
    for (log_dirs, message) in [
        (
            "reserved",
            "Invalid reserved directory ID AAAAAAAAAAAAAAAAAAAAYw found in reserved",
        ),
        (
            "d2,d1",
            "Duplicate directory ID Optional[AQIDBAUGBwgJCgsMDQ4PEA] found. It was the ID of d1, \
             but also of d2",
        ),
    ] {
        assert_refused(context, &node_1(log_dirs, &["-g"]), 3, &[message]);
    }
}
