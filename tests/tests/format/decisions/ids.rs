//! Tests how ids are written, generated and compared.

use std::collections::BTreeSet;

use krabka_format_formatter::format::run_in_turn;
use krabka_format_formatter::ids::{Entropy, EntropyError, Uuid};
use krabka_format_formatter::internal::format::plan;
use krabka_format_formatter::internal::log_directories::{Nesting, observe};
use krabka_format_tests::forms::Form;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::invocation;
use krabka_format_tests::suite::Suite;

use super::support::{
    CLUSTER, DIRECTORY, OTHER_CLUSTER, OTHER_DIRECTORY, assert_line_refused, assert_refused,
    error_lines, properties, run, write_marker,
};

/// The hyphenated form of [`CLUSTER`].
const HYPHENATED: &str = "01020304-0506-0708-090a-0b0c0d0e0f10";

/// Spellings of [`CLUSTER`] that are not canonical.
const SPELLINGS: [&str; 4] = [
    HYPHENATED,
    "01020304-0506-0708-090A-0B0C0D0E0F10",
    "AQIDBAUGBwgJCgsMDQ4PEA==",
    "AQIDBAUGBwgJCgsMDQ4PEB",
];

/// Some of the ids that Kafka's `DirectoryId.reserved` reserves. All ids below 100 are reserved.
/// Kafka compares signed numbers, so 2^63 and 2^64 - 1 are reserved too.
const RESERVED_IDS: [&str; 5] = [
    "AAAAAAAAAAAAAAAAAAAAAA",
    "AAAAAAAAAAAAAAAAAAAAAQ",
    "AAAAAAAAAAAAAAAAAAAAYw",
    "AAAAAAAAAACAAAAAAAAAAA",
    "AAAAAAAAAAD__________w",
];

pub(crate) fn cases(suite: Suite) -> Suite {
    cluster_id_cases(given_id_cases(generated_id_cases(suite)))
}

fn given_id_cases(suite: Suite) -> Suite {
    suite
        .case("another_spelling_of_a_cluster_id_is_written_canonically", |context| {
            for (number, spelling) in SPELLINGS.iter().enumerate() {
                let name = format!("d{number}");
                let run = run(context, &[&name], &["--cluster-id", spelling]);
                run.assert_code(0);
                assert_eq!(context.meta_properties(&name)["cluster.id"], CLUSTER, "{run}");
                run.assert_stdout_contains(CLUSTER);
            }
        })
        .case("a_note_says_how_a_cluster_id_is_written_and_why", |context| {
            for spelling in SPELLINGS {
                for extra in [&[][..], &["--dry-run"]] {
                    let extra = [&["-t", spelling, "--ignore-formatted"], extra].concat();
                    // The advice is for Kafka, so the run must not name krabka.
                    let flags = ["--node-id=1", "--log-dir", &context.path("d")];
                    let invocation = context.invocation(&[&flags[..], &extra].concat());
                    let run = invocation.variable("KRABKA_VERSION", "").run();
                    run.assert_code(0);
                    let mut notes: Vec<&str> = run.stderr.lines().collect();
                    notes.retain(|note| note.contains(spelling));
                    assert!(
                        matches!(notes[..], [note] if note.contains(&format!("written as {CLUSTER}"))
                            && note.contains("Kafka nodes")),
                        "{run}"
                    );
                }
            }
        })
        .case("a_canonical_cluster_id_needs_no_note", |context| {
            let run = run(context, &["d"], &["-t", CLUSTER]);
            run.assert_code(0);
            assert!(!run.stderr.contains(CLUSTER), "{run}");
        })
        .case("a_directory_id_is_written_canonically", |context| {
            for (number, spelling) in SPELLINGS.iter().enumerate() {
                let name = format!("d{number}");
                run(context, &[&name], &["--directory-id", spelling]).assert_code(0);
                assert_eq!(context.meta_properties(&name)["directory.id"], CLUSTER);
            }
        })
        .case("a_cluster_id_that_is_not_16_bytes_exits_2", |context| {
            for text in [
                "", "foo", "AQIDBAUGBwgJCgsMDQ4P", "AQIDBAUGBwgJCgsMDQ4PEBE",
                "0102030405060708090a0b0c0d0e0f10", "{01020304-0506-0708-090a-0b0c0d0e0f10}",
                "AQIDBAUGBwgJCgsMDQ4PE+", " AQIDBAUGBwgJCgsMDQ4PEA",
            ] {
                let flag = format!("--cluster-id={text}");
                assert_refused(context, &["d"], &[&flag], 2).assert_stderr_contains("--cluster-id");
            }
        })
        .case("a_reserved_cluster_id_is_accepted", |context| {
            for (number, id) in RESERVED_IDS.iter().enumerate() {
                let name = format!("d{number}");
                run(context, &[&name], &["-t", id]).assert_code(0);
                assert_eq!(&context.meta_properties(&name)["cluster.id"], id);
            }
        })
        .case("a_reserved_directory_id_is_refused", |context| {
            for id in RESERVED_IDS {
                let run = assert_refused(context, &["d"], &["--directory-id", id], 2);
                run.assert_stderr_contains("reserved");
                let name = format!("found-{id}");
                write_marker(context, &name, properties(CLUSTER, 1, id));
                let run = assert_refused(context, &[&name], &["-g"], 3);
                let path = context.path(&name);
                let expected = format!("Invalid reserved directory ID {id} found in {path}");
                assert_eq!(error_lines(&run), [expected]);
            }
        })
        .case("the_first_id_that_is_not_reserved_is_accepted", |context| {
            // 100, and the greatest signed number of 64 bits.
            for (name, id) in [("a", "AAAAAAAAAAAAAAAAAAAAZA"), ("b", "AAAAAAAAAAB__________w")] {
                run(context, &[name], &["--directory-id", id]).assert_code(0);
                assert_eq!(context.meta_properties(name)["directory.id"], id);
            }
        })
}

fn generated_id_cases(suite: Suite) -> Suite {
    suite
        .case("generated_ids_are_of_version_4_and_distinct", |context| {
            // One native run generates many ids. In the other forms, fewer ids
            // are enough to check the entropy.
            let count = if context.form() == Form::Native {
                400
            } else {
                40
            };
            let names: Vec<String> = (0..count).map(|number| format!("d/{number}")).collect();
            let names: Vec<&str> = names.iter().map(String::as_str).collect();
            run(context, &names, &[]).assert_code(0);
            let mut seen = BTreeSet::new();
            let mut clusters = BTreeSet::new();
            for name in &names {
                let properties = context.meta_properties(name);
                assert!(seen.insert(properties["directory.id"].clone()), "{name}");
                clusters.insert(properties["cluster.id"].clone());
            }
            assert_eq!(clusters.len(), 1, "one cluster: {clusters:?}");
            seen.extend(clusters);
            assert_eq!(seen.len(), names.len() + 1);
            for id in seen {
                assert_is_generated(&id);
            }
        })
        .case("two_runs_generate_different_ids", |context| {
            for name in ["a", "b"] {
                run(context, &[name], &[]).assert_code(0);
            }
            let a = context.meta_properties("a");
            let b = context.meta_properties("b");
            for key in ["cluster.id", "directory.id"] {
                assert_ne!(a[key], b[key], "{key}");
            }
        })
        .plain(
            "never_generates_an_id_that_is_in_use",
            never_generates_an_id_that_is_in_use,
        )
}

#[track_caller]
fn assert_is_generated(id: &str) {
    assert!(!id.starts_with('-'), "{id}");
    let uuid = Uuid::parse(id).expect("Kafka reads it");
    assert!(!uuid.is_reserved(), "{id}");
    assert_eq!(uuid.as_bytes()[6] >> 4, 4, "{id}: the version");
    assert_eq!(
        uuid.as_bytes()[8] >> 6,
        0b10,
        "{id}: the variant of RFC 9562"
    );
}

fn cluster_id_cases(suite: Suite) -> Suite {
    suite
        .case(
            "accepts_two_spellings_of_a_cluster_id_in_two_runs",
            |context| {
                for (number, spelling) in SPELLINGS.iter().enumerate() {
                    for order in [[CLUSTER, spelling], [spelling, CLUSTER]] {
                        let canonical_first = order[0] == CLUSTER;
                        let names = ["first", "second"]
                            .map(|name| format!("{number}{canonical_first}/{name}"));
                        let names = names.each_ref().map(String::as_str);
                        run(context, &names[..1], &["-t", order[0]]).assert_code(0);
                        run(context, &names, &["-g", "-t", order[1]]).assert_code(0);
                        for name in names {
                            assert_eq!(context.meta_properties(name)["cluster.id"], CLUSTER);
                        }
                    }
                }
            },
        )
        .case(
            "accepts_any_spelling_of_a_jvm_nodes_cluster_id",
            |context| {
                write_marker(
                    context,
                    "jvm",
                    properties("AQIDBAUGBwgJCgsMDQ4PEB", 1, DIRECTORY),
                );
                for spelling in [CLUSTER, HYPHENATED, "AQIDBAUGBwgJCgsMDQ4PEB"] {
                    run(context, &["jvm", spelling], &["-g", "-t", spelling]).assert_code(0);
                    assert_eq!(context.meta_properties(spelling)["cluster.id"], CLUSTER);
                }
                let kept = &context.meta_properties("jvm")["cluster.id"];
                assert_eq!(kept, "AQIDBAUGBwgJCgsMDQ4PEB", "the spelling changed");
            },
        )
        .case("keeps_the_cluster_id_if_none_is_given", |context| {
            write_marker(context, "d", properties(OTHER_CLUSTER, 1, DIRECTORY));
            run(context, &["d", "new"], &["-g"]).assert_code(0);
            assert_eq!(context.meta_properties("new")["cluster.id"], OTHER_CLUSTER);
        })
        .case("keeps_the_spelling_of_a_jvm_nodes_cluster_id", |context| {
            // A node of Apache Kafka does not start if the cluster id is spelled differently in its
            // directories.
            let spelling = "AQIDBAUGBwgJCgsMDQ4PEB";
            write_marker(context, "jvm", properties(spelling, 1, DIRECTORY));
            run(context, &["jvm", "new"], &["-g"]).assert_code(0);
            assert_eq!(context.meta_properties("new")["cluster.id"], spelling);
        })
        .case("refuses_another_cluster_with_kafkas_message", |context| {
            write_marker(context, "d", properties(OTHER_CLUSTER, 1, OTHER_DIRECTORY));
            let line = [
                "--node-id=1".to_owned(),
                format!("--log-dir={}", context.path("d")),
                format!("--cluster-id={CLUSTER}"),
            ];
            let run = assert_line_refused(context, &line, 3);
            let path = context.path("d/meta.properties");
            assert_eq!(
                error_lines(&run),
                [format!(
                    "Invalid cluster.id in: {path}. Expected {CLUSTER}, but read {OTHER_CLUSTER}"
                )]
            );
        })
}

/// Entropy whose ids consist of one repeated byte each. It takes the bytes from
/// the end of the list.
struct ScriptedEntropy(Vec<u8>);

impl Entropy for ScriptedEntropy {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        let end = || EntropyError::Unavailable("the end of the script".to_owned());
        self.0.pop().map(|byte| [byte; 16]).ok_or_else(end)
    }
}

/// Returns the id that is generated if the entropy repeats this byte 16 times.
/// The id is of version 4 (RFC 9562).
fn id_from_byte(byte: u8) -> String {
    let mut bytes = [byte; 16];
    bytes[6] = (byte & 0x0f) | 0x40;
    bytes[8] = (byte & 0x3f) | 0x80;
    Uuid::from_bytes(bytes).to_string()
}

/// Checks that a generated id is new. The entropy first draws three ids that are in use: those of a
/// formatted directory, of `--directory-id` and of another voter. Then it draws an id that begins
/// with `-`, and the same valid id twice.
fn never_generates_an_id_that_is_in_use() {
    let [formatted, own, other] = [1, 2, 3].map(id_from_byte);
    let disk = SimulatedFilesystem::new().file(
        "/formatted/meta.properties",
        properties(CLUSTER, 1, &formatted),
    );
    let command = invocation(&[
        "--node-id=1",
        "--log-dir=/m,/formatted,/a,/b",
        "--ignore-formatted",
        &format!("--directory-id={own}"),
        &format!("--initial-controllers=1@h:1:{own},2@h:1:{other}"),
    ]);
    let request = command.settings.check().expect("the settings are valid");
    let survey = observe(
        &disk,
        request.log_directories(),
        request.layout(),
        Nesting::default(),
    )
    .unwrap();
    let mut draws = vec![1, 2, 3, 0xf8, 4, 4, 5];
    draws.reverse();
    let plan = plan(
        &request,
        &survey,
        &mut ScriptedEntropy(draws),
        0,
        run_in_turn,
    )
    .unwrap();
    let ids: Vec<(&str, String)> = plan
        .directories
        .iter()
        .map(|directory| (directory.path.as_str(), directory.directory_id.to_string()))
        .collect();
    assert_eq!(
        ids,
        [
            ("/m", own),
            ("/a", id_from_byte(4)),
            ("/b", id_from_byte(5))
        ]
    );
}
