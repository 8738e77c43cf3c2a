//! Tests the rows of docs/reference/kafka-compatibility.md about cluster ids.

use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    ALL_FORMATTED, CLUSTER, ID, ID_HYPHENATED, TABLE_FORMS, TABLE_REASON, assert_random,
    assert_refused, assert_succeeds, assert_succeeds_with_stderr, assert_usage_error, node_1,
    progress_line, summary_line,
};

/// Other spellings of [`ID`]: with padding, with unused bits set, with padding
/// and unused bits, and hyphenated in lower and in upper case. The last
/// character has 4 unused bits, which give 16 spellings of each id.
const OTHER_SPELLINGS: [&str; 6] = [
    "AQIDBAUGBwgJCgsMDQ4PEA==",
    "AQIDBAUGBwgJCgsMDQ4PEB",
    "AQIDBAUGBwgJCgsMDQ4PEP",
    "AQIDBAUGBwgJCgsMDQ4PEB==",
    ID_HYPHENATED,
    "01020304-0506-0708-090A-0B0C0D0E0F10",
];

/// Invalid ids, with the errors of Kafka's `Uuid.fromString` on Java 17.
pub(crate) const INVALID_IDS: [(&str, &str); 13] = [
    (
        "",
        "Input string `` decoded as 0 bytes, which is not equal to the expected 16 bytes of a base64-encoded UUID",
    ),
    (
        "foo",
        "Input string `foo` decoded as 2 bytes, which is not equal to the expected 16 bytes of a base64-encoded UUID",
    ),
    (
        "AQIDBAUGBwgJCgsMDQ4PE",
        "Last unit does not have enough valid bits",
    ),
    (
        "AQIDBAUGBwgJCgsMDQ4PEA=",
        "Input byte array has wrong 4-byte ending unit",
    ),
    (
        "AQIDBAUGBwgJCgsMDQ4PEAAA",
        "Input string `AQIDBAUGBwgJCgsMDQ4PEAAA` decoded as 18 bytes, which is not equal to the expected 16 bytes of a base64-encoded UUID",
    ),
    (
        "AQIDBAUGBwgJCgsMDQ4PEA===",
        "Input string with prefix `AQIDBAUGBwgJCgsMDQ4PEA==` is too long to be decoded as a base64 UUID",
    ),
    ("AQIDBAUGBwgJCgsMDQ4P+A", "Illegal base64 character 2b"),
    ("AQIDBAUGBwgJCgsMDQ4PE/", "Illegal base64 character 2f"),
    (" AQIDBAUGBwgJCgsMDQ4PEA", "Illegal base64 character 20"),
    (
        "0102030405060708090a0b0c0d0e0f10",
        "Input string with prefix `0102030405060708090a0b0c` is too long to be decoded as a base64 UUID",
    ),
    (
        "{01020304-0506-0708-090a-0b0c0d0e0f10}",
        "Input string with prefix `{01020304-0506-0708-090a` is too long to be decoded as a base64 UUID",
    ),
    (
        "01020304-0506-0708-090a-0b0c0d0e0f1g",
        "Input string with prefix `01020304-0506-0708-090a-` is too long to be decoded as a base64 UUID",
    ),
    (
        "010203040506-0708-090a-0b0c-0d0e0f10",
        "Input string with prefix `010203040506-0708-090a-0` is too long to be decoded as a base64 UUID",
    ),
];

/// Advice for those invalid ids that show a typical mistake.
const ADVICE: [(&str, &str); 8] = [
    (
        "AQIDBAUGBwgJCgsMDQ4PE",
        "1 character is missing: copy the whole id, and put it in single quotes",
    ),
    ("AQIDBAUGBwgJCgsMDQ4PEA=", "use AQIDBAUGBwgJCgsMDQ4PEA"),
    ("AQIDBAUGBwgJCgsMDQ4PEA===", "use AQIDBAUGBwgJCgsMDQ4PEA"),
    ("AQIDBAUGBwgJCgsMDQ4P+A", "use AQIDBAUGBwgJCgsMDQ4P-A"),
    ("AQIDBAUGBwgJCgsMDQ4PE/", "use AQIDBAUGBwgJCgsMDQ4PEw"),
    (" AQIDBAUGBwgJCgsMDQ4PEA", "use AQIDBAUGBwgJCgsMDQ4PEA"),
    (
        "0102030405060708090a0b0c0d0e0f10",
        "use AQIDBAUGBwgJCgsMDQ4PEA",
    ),
    (
        "{01020304-0506-0708-090a-0b0c0d0e0f10}",
        "use AQIDBAUGBwgJCgsMDQ4PEA",
    ),
];

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("cluster_id_form_of_kafka_is_written_as_given", |context| {
            assert_formats(context, "d", ID, ID);
            assert_eq!(context.meta_properties("d")["cluster.id"], ID);
        })
        .case(
            "cluster_id_form_in_other_spellings_is_normalised",
            cluster_id_form_in_other_spellings_is_normalised,
        )
        .case(
            "cluster_id_form_in_another_spelling_is_the_same_cluster",
            cluster_id_form_in_another_spelling_is_the_same_cluster,
        )
        .case_in(
            &TABLE_FORMS,
            TABLE_REASON,
            "cluster_id_form_that_is_invalid_is_refused",
            |context| {
                for (text, cause) in INVALID_IDS {
                    let arguments = node_1("d", &["--cluster-id", text]);
                    assert_usage_error(
                        context,
                        &arguments,
                        &invalid_id_message("cluster", text, cause),
                    );
                }
            },
        )
        .case(
            "cluster_id_form_that_is_printed_is_accepted",
            cluster_id_form_that_is_printed_is_accepted,
        )
        .case(
            "cluster_id_form_with_a_leading_hyphen_needs_no_equals_sign",
            cluster_id_form_with_a_leading_hyphen_needs_no_equals_sign,
        )
        .case(
            "cluster_id_form_hyphenated_is_not_read_from_disk",
            |context| {
                let text = format!("node.id=1\nversion=1\ncluster.id={ID_HYPHENATED}\n");
                context.write("d/meta.properties", text);
                let cause = "cannot read d/meta.properties: cluster.id \
                `01020304-0506-0708-090a-0b0c0d0e0f10` is not a 22-character base64url id, as \
                krabka requires: Input string with prefix `01020304-0506-0708-090a-` is too long \
                to be decoded as a base64 UUID";
                let end = "Encountered I/O error in metadata log directory d. Cannot continue.";
                assert_refused(context, &node_1("d", &["-g"]), 3, &[cause, end]);
            },
        )
        .case("reserved_cluster_ids_are_accepted", |context| {
            for (name, id) in [
                ("zero", "AAAAAAAAAAAAAAAAAAAAAA"),
                ("one", "AAAAAAAAAAAAAAAAAAAAAQ"),
                ("high", "AAAAAAAAAACAAAAAAAAAAA"),
            ] {
                assert_formats(context, name, id, id);
                assert_eq!(context.meta_properties(name)["cluster.id"], id);
            }
        })
        .case("cluster_id_is_optional_and_generated", |context| {
            let run = context.run(&node_1("d1,d2", &[]));
            run.assert_code(0);
            let id = &context.meta_properties("d1")["cluster.id"];
            assert_random(id);
            assert_eq!(context.meta_properties("d2")["cluster.id"], *id);
            run.assert_stdout_contains(&summary_line(2, id));
        })
        .case("cluster_id_is_optional_and_kept", |context| {
            assert_formats(context, "d2", CLUSTER, CLUSTER);
            assert_succeeds(
                context,
                &node_1("d1,d2,d3", &["--ignore-formatted"]),
                &[
                    "Log directory d2 is already formatted. Leaving it as it is.",
                    &progress_line("metadata directory", "d1"),
                    &progress_line("data directory", "d3"),
                    &summary_line(2, CLUSTER),
                ],
            );
            for name in ["d1", "d2", "d3"] {
                assert_eq!(context.meta_properties(name)["cluster.id"], CLUSTER);
            }
        })
}

/// Returns the message about a text that is not a `kind` id.
pub(crate) fn invalid_id_message(kind: &str, text: &str, cause: &str) -> String {
    if text.is_empty() {
        return format!(
            "invalid value '' for '--{kind}-id <ID>': invalid {kind} id: the value is empty. Is the \
             variable set? Generate a new id with krabka-format random-uuid"
        );
    }
    let advice = ADVICE.iter().find(|(input, _)| *input == text);
    let advice = advice.map_or(String::new(), |(_, advice)| format!(": {advice}"));
    format!(
        "invalid value '{text}' for '--{kind}-id <ID>': invalid {kind} id: `{text}` is neither a \
         22-character base64url id ({cause}) nor a hyphenated UUID{advice}"
    )
}

#[track_caller]
fn assert_formats(context: &Context, name: &str, given: &str, written: &str) {
    assert_succeeds(
        context,
        &node_1(name, &["--cluster-id", given]),
        &[
            progress_line("metadata directory", name),
            summary_line(1, written),
        ],
    );
}

fn respelling_note(given: &str) -> String {
    format!("Note: cluster id {given} is written as {ID}.")
}

fn cluster_id_form_in_other_spellings_is_normalised(context: &Context) {
    for given in OTHER_SPELLINGS {
        assert_succeeds_with_stderr(
            context,
            &node_1(given, &["--cluster-id", given]),
            &[
                progress_line("metadata directory", given),
                summary_line(1, ID),
            ],
            &[respelling_note(given)],
        );
        assert_eq!(context.meta_properties(given)["cluster.id"], ID, "{given}");
    }
}

fn cluster_id_form_in_another_spelling_is_the_same_cluster(context: &Context) {
    // A Kafka node keeps the spelling with which it was formatted.
    let text = "node.id=1\nversion=1\ncluster.id=AQIDBAUGBwgJCgsMDQ4PEB\n";
    context.write("d/meta.properties", text);
    let before = context.tree();
    for given in OTHER_SPELLINGS {
        assert_succeeds_with_stderr(
            context,
            &node_1("d", &["-g", "-t", given]),
            &[
                "Log directory d is already formatted. Leaving it as it is.",
                ALL_FORMATTED,
            ],
            &[respelling_note(given)],
        );
    }
    context.assert_unchanged(&before);
}

fn cluster_id_form_that_is_printed_is_accepted(context: &Context) {
    let run = context.run(&node_1("one", &[]));
    run.assert_code(0);
    let printed = run
        .stdout
        .split_once("with cluster id ")
        .and_then(|(_, rest)| rest.split_once(' '))
        .map_or_else(|| panic!("no cluster id\n{run}"), |(id, _)| id);
    assert_formats(context, "two", printed, printed);
    let directory_id = &context.meta_properties("one")["directory.id"];
    let arguments = node_1("three", &["-t", printed, "--directory-id", directory_id]);
    context.run(&arguments).assert_code(0);
    let expected = context.meta_properties("one");
    assert_eq!(context.meta_properties("three"), expected);
}

fn cluster_id_form_with_a_leading_hyphen_needs_no_equals_sign(context: &Context) {
    let id = "-QIDBAUGBwgJCgsMDQ4PEA";
    let joined = format!("--cluster-id={id}");
    let short = format!("-t{id}");
    for (name, spelling) in [
        ("apart", &["--cluster-id", id] as &[&str]),
        ("joined", &[&joined]),
        ("short", &["-t", id]),
        ("short-joined", &[&short]),
    ] {
        let arguments = node_1(name, spelling);
        context.run(&arguments).assert_code(0);
        assert_eq!(context.meta_properties(name)["cluster.id"], id, "{name}");
    }
}
