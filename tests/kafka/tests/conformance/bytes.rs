//! Compares the files of both formatters, byte for byte. The tests belong to the rows about written
//! files in `docs/reference/kafka-compatibility.md`.
//!
//! Kafka's files have random ids and several different times: Kafka reads the clock for each batch
//! of the zero checkpoint, and once for its header. So krabka-format gets Kafka's directory id, and
//! the time in Kafka's `meta.properties`. [`set_timestamps`] writes this time into every time stamp
//! of Kafka's checkpoint.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use krabka_format_formatter::features::MetadataVersion;
use krabka_format_formatter::internal::records::ControlRecord;
use krabka_format_formatter::internal::records::kafka::snapshot::{Snapshot, SnapshotRecords};
use krabka_format_kafka_tests::node::{Node, Quorum};
use krabka_format_kafka_tests::oracle::{ask, run_tool};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::random::Random;
use krabka_format_tests::tree::Tree;
use serde_json::json;

use crate::both::{CHECKPOINT, Fixture};
use crate::state::CLUSTER_ID;
use crate::support::{Comparison, random_text};

const ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

/// Directory ids, one for each voter.
const IDS: [&str; 5] = [
    ID,
    "07R5amHmR32VDA6jHkGbTA",
    "4znU-ou9Taa06bmEJxsjnw",
    "MvDxzVmcRsaTz33bUuRU6A",
    "Rida5LSZTc6cU44xMaLsmQ",
];

/// Returns voters with these node ids, each with a different kind of host.
fn voters(node_ids: &[i32]) -> Quorum {
    let hosts = [
        "localhost",
        "127.0.0.1",
        "[::1]",
        "10.0.0.4",
        "[2001:db8::5]",
    ];
    let voters = node_ids.iter().zip(hosts).zip(IDS).enumerate();
    let voters: Vec<String> = voters
        .map(|(at, ((node_id, host), id))| format!("{node_id}@{host}:{}:{id}", 9093 + at))
        .collect();
    Quorum::InitialControllers(voters.join(","))
}

/// Returns the quorum modes in which Kafka writes the voters in ascending order. Kafka writes them
/// in the order of a hash map. For these node ids, this order is ascending, even in the smaller
/// hash maps that Java 19 and later can have.
fn modes() -> Vec<Quorum> {
    vec![
        Quorum::Standalone,
        voters(&[1]),
        voters(&[3, 1, 2]),
        voters(&[1, 2, 3, 4, 5]),
        // This node is not a voter.
        voters(&[0, 2, 3]),
        Quorum::NoInitialControllers,
    ]
}

/// Flags that both programs accept: releases, features, credentials.
const FLAGS: [&[&str]; 7] = [
    &["--release-version=4.4"],
    &["--release-version=4.3"],
    &["--release-version=3.3"],
    &["--feature=metadata.version=34", "--feature=share.version=1"],
    &[
        "--release-version=4.0",
        "--feature=group.version=0",
        "--feature=streams.version=1",
    ],
    &[
        "--release-version=4.4",
        "--add-scram=SCRAM-SHA-256=[name=alice,password=alice-secret,salt=MTIz]",
    ],
    &[
        "--release-version=3.5",
        "--add-scram=SCRAM-SHA-512=[name=b,password=p\u{e2}ss,salt=MTIzNA==,iterations=8192]",
        "--add-scram=SCRAM-SHA-256=[name=a,saltedpassword=mT0yyUUxnlJaC99HXgRTSYlbuqa4FSGtJCJfTMvjYCE=,salt=MTIz]",
        "--add-scram=SCRAM-SHA-512=[name=b,password=p,salt=MTIz]",
    ],
];

/// Creates a node that may use unstable feature versions. With them, krabka-format knows the same
/// versions as Kafka 4.4.0.
fn node(fixture: &Fixture, quorum: Quorum, flags: &[&str]) -> Node {
    let mut node = Node::new(CLUSTER_ID, &[fixture.path("d1"), fixture.path("d2")]);
    node.quorum = quorum;
    node.unstable = true;
    node.flags = flags.iter().map(|&flag| flag.to_owned()).collect();
    node
}

/// Returns the value of a key in a `meta.properties`.
fn value(file: &str, key: &str) -> String {
    let mut lines = file.lines();
    let value = lines.find_map(|line| line.strip_prefix(key)?.strip_prefix('='));
    value
        .unwrap_or_else(|| panic!("no {key} in {file}"))
        .to_owned()
}

fn text(tree: &Tree, path: &str) -> String {
    let bytes = tree
        .bytes(path)
        .unwrap_or_else(|| panic!("no {path} in\n{tree}"));
    String::from_utf8(bytes.to_vec()).expect("it is text")
}

/// Returns the time at which a `meta.properties` was written, in seconds since the epoch.
fn write_time(file: &str) -> i64 {
    let date = file.lines().nth(1).and_then(|line| line.strip_prefix('#'));
    let question = json!({"question": "seconds", "date": date.expect("a date")});
    let second = ask(Release::V4_4_0, &question).expect("it is Java's");
    second.as_i64().expect("a number")
}

/// Reads `bytes`, at most eight, as a big-endian number.
fn big_endian(bytes: &[u8]) -> usize {
    bytes
        .iter()
        .fold(0, |number, byte| number << 8 | usize::from(*byte))
}

/// Replaces every time stamp in a snapshot: two in each batch, and one in the `SnapshotHeader`, the
/// first record. Checks each checksum first, and corrects it afterwards.
///
/// A batch header has these fields, with their sizes in bytes: `baseOffset` 8, `batchLength` 4,
/// `partitionLeaderEpoch` 4, `magic` 1, `crc` 4, `attributes` 2, `lastOffsetDelta` 4, two time
/// stamps of 8, `producerId` 8, `producerEpoch` 2, `baseSequence` 4, `count` 4. The checksum covers
/// everything after `crc`.
///
/// The first record follows the header. Its time stamp comes after 12 other bytes: five bytes, a
/// key of four bytes, one byte with the length of the value, and two bytes for `version`.
fn set_timestamps(file: &[u8], now_ms: i64) -> Vec<u8> {
    let mut file = file.to_vec();
    let now = now_ms.to_be_bytes();
    let mut start = 0;
    while start < file.len() {
        let end = start + 12 + big_endian(&file[start + 8..start + 12]);
        let batch = &mut file[start..end];
        let crc = |batch: &[u8]| crc32c::crc32c(&batch[21..]).to_be_bytes();
        assert_eq!(
            batch[17..21],
            crc(batch),
            "the checksum of the batch at {start}"
        );
        batch[27..35].copy_from_slice(&now);
        batch[35..43].copy_from_slice(&now);
        if start == 0 {
            // The record has 21 bytes. Its key has the version 0 and the type 3.
            assert_eq!(
                batch[61..72],
                [42, 0, 0, 0, 8, 0, 0, 0, 3, 22, 0],
                "a SnapshotHeader"
            );
            batch[73..81].copy_from_slice(&now);
        }
        let crc = crc(batch);
        batch[17..21].copy_from_slice(&crc);
        start = end;
    }
    file
}

/// Returns what `kafka-dump-log` prints for a file, and asserts that the tool finds no error.
fn assert_kafka_dumps(release: Release, path: &str) -> String {
    let arguments = ["--cluster-metadata-decoder", "--files", path].map(str::to_owned);
    let dump = run_tool(
        release,
        "org.apache.kafka.tools.DumpLogSegments",
        &arguments,
    );
    assert_eq!(
        (dump.exit, dump.stderr.as_str()),
        (0, ""),
        "{release}: {dump:?}"
    );
    let batches = dump.stdout.matches("baseOffset: ").count();
    assert_eq!(
        dump.stdout.matches("isvalid: true").count(),
        batches,
        "{}",
        dump.stdout
    );
    for bad in ["Error at", "invalid bytes", "isvalid: false"] {
        assert!(
            !dump.stdout.contains(bad),
            "{release}: {bad} in {}",
            dump.stdout
        );
    }
    dump.stdout
}

/// Kafka's files for a node. `second` is the time at which they were written,
/// in seconds since the epoch.
struct KafkaFiles {
    tree: Tree,
    second: i64,
    directory_ids: Vec<String>,
}

fn format_with_kafka(fixture: &Fixture, release: Release, node: &Node) -> KafkaFiles {
    fixture.prepare(|_| ());
    let run = fixture.run_kafka(release, node);
    assert_eq!(run.exit, 0, "{release}: {node:?}: {run:?}");
    let tree = Tree::capture(&fixture.log_root());
    let files = ["d1", "d2"].map(|name| text(&tree, &format!("{name}/meta.properties")));
    KafkaFiles {
        second: write_time(&files[0]),
        directory_ids: files
            .iter()
            .map(|file| value(file, "directory.id"))
            .collect(),
        tree,
    }
}

/// Formats the same node with krabka-format, and returns its files. The metadata log directory gets
/// the directory id that Kafka generated.
fn format_with_ours(fixture: &Fixture, form: Form, node: &Node, kafka: &KafkaFiles) -> Tree {
    fixture.prepare(|_| ());
    let mut node = node.clone();
    node.flags
        .push(format!("--directory-id={}", kafka.directory_ids[0]));
    fixture
        .run_ours_at(form, &node, kafka.second)
        .assert_code(0);
    Tree::capture(&fixture.log_root())
}

/// The zero checkpoint has the same bytes as that of Kafka 4.4.0 in every dynamic quorum mode.
/// Kafka's own tool can read the file. The sandboxed form writes the same file.
#[test]
fn bytes_of_the_zero_checkpoint_match_kafka() {
    let fixture = Fixture::new();
    let path = format!("d1/{CHECKPOINT}");
    for (number, quorum) in modes().into_iter().enumerate() {
        for (at, flags) in FLAGS.into_iter().enumerate() {
            let node = node(&fixture, quorum.clone(), flags);
            let kafka = format_with_kafka(&fixture, Release::V4_4_0, &node);
            let kafka_file = kafka.tree.bytes(&path).expect("Kafka writes it");
            let mut expected = set_timestamps(kafka_file, kafka.second * 1000);
            if quorum == Quorum::NoInitialControllers {
                // Listed: Kafka leaves this record out.
                expected = krabka_format_tests::golden::with_empty_voters(&expected);
            }
            let forms: &[Form] = if (number + at) % 3 == 0 {
                &[Form::Native, Form::Sandboxed]
            } else {
                &[Form::Native]
            };
            for form in forms {
                let ours = format_with_ours(&fixture, *form, &node, &kafka);
                let ours = ours.bytes(&path).expect("it is written");
                assert!(
                    expected == ours,
                    "{form}: {node:?}\nright: {}\nours:  {}",
                    expected.escape_ascii(),
                    ours.escape_ascii()
                );
                for release in Release::ALL {
                    assert_kafka_dumps(release, &fixture.path(&path));
                }
            }
        }
    }
}

/// `meta.properties` has the same bytes as Kafka's file if Java sorts the keys, as it does since
/// Java 18. With an older Java, only the order of the keys differs.
#[test]
fn bytes_of_meta_properties_match_kafka() {
    let fixture = Fixture::new();
    for release in Release::ALL {
        let java = ask(release, &json!({"question": "java"})).expect("a version");
        let java: u32 = java
            .as_str()
            .and_then(|java| java.parse().ok())
            .expect("a number");
        for quorum in modes().into_iter().chain([Quorum::Static]) {
            let node = node(&fixture, quorum, &["--release-version=4.3"]);
            let kafka = format_with_kafka(&fixture, release, &node);
            let ours = format_with_ours(&fixture, Form::Native, &node, &kafka);
            let expected = text(&kafka.tree, "d1/meta.properties");
            let ours = text(&ours, "d1/meta.properties");
            if java >= 18 {
                assert_eq!(expected, ours, "{release}: {node:?}");
            }
            let mut lines: Vec<&str> = expected.lines().collect();
            lines[2..].sort_unstable();
            assert_eq!(lines.join("\n") + "\n", ours, "{release}: {node:?}");
        }
    }
}

/// Listed: Kafka writes the voters in the order of a hash map. Once they are
/// sorted, the bytes are the same.
#[test]
fn bytes_of_voters_match_kafka_once_the_voters_are_sorted() {
    let fixture = Fixture::new();
    let path = format!("d1/{CHECKPOINT}");
    let mut unsorted = 0;
    for node_ids in [
        &[100, 200, 300][..],
        &[3, 4],
        &[4, 5, 16, 32, 48],
        &[70000, 2, 3],
        &[2_147_483_647, 0, 17],
    ] {
        let node = node(&fixture, voters(node_ids), &["--release-version=4.4"]);
        let kafka = format_with_kafka(&fixture, Release::V4_4_0, &node);
        let expected = set_timestamps(
            kafka.tree.bytes(&path).expect("Kafka writes it"),
            kafka.second * 1000,
        );
        let mut snapshot = Snapshot::decode(&expected).expect("it is a snapshot");
        // Decoding and encoding change nothing by themselves.
        assert!(
            snapshot.encode().expect("it was decoded") == expected,
            "{node_ids:?}"
        );
        for batch in &mut snapshot.batches {
            let SnapshotRecords::Control(records) = &mut batch.records else {
                continue;
            };
            for record in records {
                if let ControlRecord::KRaftVoters { voters } = record {
                    unsorted += usize::from(!voters.is_sorted_by_key(|voter| voter.voter_id));
                    voters.sort_by_key(|voter| voter.voter_id);
                }
            }
        }
        let ours = format_with_ours(&fixture, Form::Native, &node, &kafka);
        let ours = ours.bytes(&path).expect("it is written");
        let sorted = snapshot.encode().expect("it was decoded");
        assert!(
            sorted == ours,
            "{node_ids:?}\nright: {}\nours:  {}",
            sorted.escape_ascii(),
            ours.escape_ascii()
        );
    }
    assert!(unsorted > 0, "every hash map had ascending node ids");
}

/// In each quorum mode, both programs write the files that the table in
/// `docs/reference/kafka-compatibility.md` names for each release. The mode bits of Kafka's zero
/// checkpoint also match the table.
#[test]
fn bytes_are_in_the_files_that_the_table_says() {
    let fixture = Fixture::new();
    let checkpoint = format!("d1/{CHECKPOINT}");
    let at_4_3 = [
        "d1/bootstrap.checkpoint",
        "d1/meta.properties",
        "d2/bootstrap.checkpoint",
        "d2/meta.properties",
    ];
    let at_4_4 = [&checkpoint, "d1/meta.properties", "d2/meta.properties"];
    for quorum in modes().into_iter().chain([Quorum::Static]) {
        let node = node(&fixture, quorum.clone(), &["--release-version=4.3"]);
        let mut expected: Vec<&str> = at_4_3.to_vec();
        if matches!(quorum, Quorum::Standalone | Quorum::InitialControllers(_)) {
            expected.insert(0, &checkpoint);
        }
        let kafka_4_3 = format_with_kafka(&fixture, Release::V4_3_1, &node);
        assert_eq!(files(&kafka_4_3.tree), expected, "4.3.1: {quorum:?}");
        let kafka_4_4 = format_with_kafka(&fixture, Release::V4_4_0, &node);
        assert_eq!(files(&kafka_4_4.tree), at_4_4, "4.4.0: {quorum:?}");
        assert_eq!(kafka_4_4.tree.mode(&checkpoint), Some(0o400));

        // Listed: krabka-format has files of its own, and no checkpoint for a static quorum.
        let ours = format_with_ours(&fixture, Form::Native, &node, &kafka_4_4);
        let mut expected = vec![
            "d1/bootstrap.json",
            "d1/bootstrap.records.bin",
            "d1/meta.properties",
            "d2/meta.properties",
        ];
        if quorum != Quorum::Static {
            expected.insert(0, &checkpoint);
        }
        assert_eq!(files(&ours), expected, "{quorum:?}");
    }
}

fn files(tree: &Tree) -> Vec<&str> {
    let paths = tree.paths().into_iter();
    paths.filter(|path| tree.bytes(path).is_some()).collect()
}

/// krabka-format's zero checkpoint has the records of two files of Kafka 4.3.1. Kafka writes the
/// voters into its zero checkpoint, and the other records into `bootstrap.checkpoint`.
#[test]
fn bytes_of_the_records_are_those_of_4_3() {
    let fixture = Fixture::new();
    let path = format!("d1/{CHECKPOINT}");
    for flags in [&["--release-version=4.3"][..], FLAGS[6]] {
        let node = node(&fixture, voters(&[1, 2, 3]), flags);
        let kafka = format_with_kafka(&fixture, Release::V4_3_1, &node);
        let decoded = |tree: &Tree, path: &str| {
            let file = set_timestamps(
                tree.bytes(path).expect("it is written"),
                kafka.second * 1000,
            );
            Snapshot::decode(&file).expect("it is a snapshot").batches
        };
        let checkpoint = decoded(&kafka.tree, &path);
        let bootstrap = decoded(&kafka.tree, "d1/bootstrap.checkpoint");
        let ours = format_with_ours(&fixture, Form::Native, &node, &kafka);
        let ours = decoded(&ours, &path);
        assert_eq!(ours[0].records, checkpoint[0].records, "{node:?}");
        assert_eq!(ours[1].records, bootstrap[1].records, "{node:?}");
    }
}

/// `--kafka-version` writes the same files as 4.3.1 into the metadata log directory. Listed: it
/// writes no copy of `bootstrap.checkpoint` into the data directories.
#[test]
fn bytes_in_the_layout_of_kafka_are_those_of_4_3() {
    let fixture = Fixture::new();
    let paths = [format!("d1/{CHECKPOINT}"), "d1/bootstrap.checkpoint".into()];
    for quorum in modes().into_iter().chain([Quorum::Static]) {
        for flags in [FLAGS[1], FLAGS[2], FLAGS[4], FLAGS[6]] {
            let mut node = node(&fixture, quorum.clone(), flags);
            let kafka = format_with_kafka(&fixture, Release::V4_3_1, &node);
            node.flags.push("--kafka-version=4.4.0".to_owned());
            let ours = format_with_ours(&fixture, Form::Native, &node, &kafka);
            let read = |tree: &Tree, path: &str| {
                let file = tree.bytes(path)?;
                Some(set_timestamps(file, kafka.second * 1000))
            };
            for path in &paths {
                let expected = read(&kafka.tree, path);
                let ours = read(&ours, path);
                assert!(expected == ours, "{path}: {node:?}\n{expected:?}\n{ours:?}");
            }
            let contained = &ours.bytes(&paths[1]).expect("it is written")[73..81];
            assert_eq!(contained, [0; 8], "the last contained log time is not 0");
            assert!(ours.bytes("d2/bootstrap.checkpoint").is_none());
        }
    }
}

/// `bootstrap.checkpoint` has Kafka's bytes at every level, with random
/// credentials. 4.4.0 has the same records in its zero checkpoint.
#[test]
fn bytes_of_bootstrap_checkpoint_match_kafka_at_every_level() {
    let fixture = Fixture::new();
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    for level in 7..=34 {
        let version = MetadataVersion::from_feature_level(level).expect("it is in the table");
        let mut flags = vec![format!("--release-version={}", version.name())];
        // 3.5-IV2 is the first version with credentials.
        let count = if level < 11 { 0 } else { random.below(4) };
        flags.extend((0..count).map(|_| credential(&mut random)));
        let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
        for release in Release::ALL {
            // Listed: 4.3.1 has another share.version for 4.4-IV0, and does not
            // know the later versions.
            if release == Release::V4_3_1 && level > 30 {
                continue;
            }
            let mut node = node(&fixture, Quorum::Static, &flags);
            let kafka = format_with_kafka(&fixture, release, &node);
            node.flags.push("--kafka-version=4.4.0".to_owned());
            let ours = format_with_ours(&fixture, Form::Native, &node, &kafka);
            let read = |tree: &Tree, path: &str| {
                let file = tree.bytes(path).expect("it is written");
                set_timestamps(file, kafka.second * 1000)
            };
            let ours = read(&ours, "d1/bootstrap.checkpoint");
            let is_equal = if release == Release::V4_3_1 {
                ours == read(&kafka.tree, "d1/bootstrap.checkpoint")
            } else {
                data_records(&ours) == data_records(&read(&kafka.tree, &format!("d1/{CHECKPOINT}")))
            };
            let details = || format!("ours: {}", ours.escape_ascii());
            comparison.check(format_args!("{release}: {node:?}"), is_equal, details);
        }
    }
    comparison.end(52);
}

/// Returns a random credential that both programs read in the same way.
fn credential(random: &mut Random) -> String {
    let mechanism = random.pick(&["SCRAM-SHA-256", "SCRAM-SHA-512"]);
    let name = random_text(random, &["a", "b", "\u{e9}", "-", "7"], 6);
    let password = random_text(random, &["p", "\u{e2}", "=", "]", "$", "0"], 12);
    let salt = STANDARD.encode(random.bytes());
    let iterations = 4096 + random.below(4096);
    format!(
        "--add-scram={mechanism}=[name=u{name},password={password}s,salt={salt},\
         iterations={iterations}]"
    )
}

/// Returns the records of the only data batch in a snapshot, without the header of the batch.
fn data_records(file: &[u8]) -> &[u8] {
    let mut rest = file;
    loop {
        let (batch, next) = rest.split_at(12 + big_endian(&rest[8..12]));
        let is_control = batch[22] & 0x20 != 0;
        if !is_control {
            return &batch[61..];
        }
        rest = next;
    }
}

/// Neither formatter changes log directories that the other formatter formatted.
#[test]
fn bytes_stay_when_the_other_formatter_runs_again() {
    let fixture = Fixture::new();
    let modes = modes().into_iter().chain([Quorum::Static]);
    for (quorum, release) in modes.flat_map(|quorum| Release::ALL.map(|one| (quorum.clone(), one)))
    {
        let mut node = node(&fixture, quorum, &["--release-version=4.3"]);
        node.flags.push("--ignore-formatted".to_owned());
        let kafka = format_with_kafka(&fixture, release, &node);
        let mut ours = node.clone();
        ours.flags.push("--kafka-version=4.4.0".to_owned());
        fixture.run_ours(Form::Native, &ours).assert_code(0);
        let after = Tree::capture(&fixture.log_root());
        assert!(kafka.tree.differences(&after).is_empty(), "{release}");

        fixture.prepare(|_| ());
        fixture.run_ours(Form::Native, &ours).assert_code(0);
        let before = Tree::capture(&fixture.log_root());
        assert_eq!(fixture.run_kafka(release, &node).exit, 0, "{release}");
        let after = Tree::capture(&fixture.log_root());
        assert!(before.differences(&after).is_empty(), "{release}");
    }
}
