//! Compares our reading and writing of properties files with `java.util.Properties` and Kafka's
//! `MetaProperties`.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use krabka_format_formatter::ids::ClusterId;
use krabka_format_formatter::internal::java::properties::{LAST_SECOND, java_date, load, store};
use krabka_format_formatter::internal::meta_properties::{
    KafkaMetaProperties, MetaPropertiesError,
};
use krabka_format_formatter::meta_properties::MetaProperties;
use krabka_format_kafka_tests::oracle::ask;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::random::Random;
use serde_json::{Value, json};

use crate::support::{Comparison, random_text};

/// Pieces of a properties file, with and without a special meaning.
const SYNTAX: [&str; 40] = [
    "a", "b", "key", "value", "=", ":", " ", "\t", "\x0c", "\n", "\r", "\r\n", "#", "!", "\\",
    "\\\\", "\\\n", "\\\r\n", "\\\r", "\\\n  ", "\\n", "\\t", "\\r", "\\f", "\\=", "\\:", "\\ ",
    "\\#", "\\u0041", "\\u00e9", "\\ud83d", "\\ude00", "\\u12", "\\uzzzz", "\\q", "\0", "\x0b",
    "\u{e9}", "=b\n", "a=",
];

/// Lines of a `meta.properties`, valid and invalid.
const LINES: [&str; 44] = [
    "version=1",
    "version=1",
    "version=1",
    "version=0",
    "version=2",
    "version=-1",
    "version= 1 ",
    "version:1",
    "version 1",
    "version=\\u0031",
    "version=x",
    "version=",
    "version=2147483648",
    "version=+1",
    "# version=1",
    "node.id=1",
    "node.id=1",
    "node.id=1",
    "node.id=0",
    "node.id=-3",
    "node.id=+7",
    "node.id=007",
    "node.id=1 ",
    "node.id=x",
    "node.id=",
    "node.id=2147483647",
    "node.id=2147483648",
    "broker.id=4",
    "broker.id=x",
    "cluster.id=AQIDBAUGBwgJCgsMDQ4PEA",
    "cluster.id=AQIDBAUGBwgJCgsMDQ4PEA",
    "cluster.id=AQIDBAUGBwgJCgsMDQ4PEA==",
    "cluster.id=AQIDBAUGBwgJCgsMDQ4PEB",
    "cluster.id=foo",
    "cluster.id=",
    "cluster.id=01020304-0506-0708-090a-0b0c0d0e0f10",
    "cluster.id = AQIDBAUG\\\n   BwgJCgsMDQ4PEA",
    "directory.id=4L6g3nShT-eMCtK--X86sw",
    "directory.id=AAAAAAAAAAAAAAAAAAAAAA",
    "directory.id=4L6g3nShT-eMCtK--X86sw ",
    "directory.id=zz",
    "directory.id=01020304-0506-0708-090a-0b0c0d0e0f10",
    "other=1",
    "cut=\\u12",
];

fn bytes_of(text: &str) -> Vec<u8> {
    // A character is a byte, as in ISO-8859-1.
    text.chars()
        .map(|c| u8::try_from(c).expect("ISO-8859-1"))
        .collect()
}

fn question(name: &str, bytes: &[u8]) -> Value {
    json!({"question": name, "bytes": STANDARD.encode(bytes)})
}

/// krabka-format reads any bytes as Java does, with the same pairs or the same message. Listed: an
/// unpaired surrogate becomes U+FFFD. The oracle also replaces unpaired surrogates in Java's
/// answer.
#[test]
fn properties_are_read_as_java_reads_them() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    for _ in 0..3000 {
        let file = bytes_of(&random_text(&mut random, &SYNTAX, 14));
        let expected = ask(Release::V4_4_0, &question("properties", &file));
        let expected: Result<BTreeMap<String, String>, String> = expected
            .map(|pairs| serde_json::from_value(pairs).expect("pairs"))
            .map_err(|error| error.message);
        let ours = load(&file).map_err(|error| error.to_string());
        comparison.equal(
            format_args!("{:?}", file.escape_ascii().to_string()),
            &expected,
            &ours,
        );
    }
    comparison.end(3000);
}

/// Returns the properties in the form of the oracle's answer.
fn to_json(properties: &KafkaMetaProperties) -> Value {
    let (version, node_id, directory_id, cluster_id) = match properties {
        KafkaMetaProperties::V0 {
            broker_id,
            directory_id,
            cluster_id,
        } => ("V0", *broker_id, directory_id, cluster_id.as_ref()),
        KafkaMetaProperties::V1 {
            node_id,
            directory_id,
            cluster_id,
        } => ("V1", Some(*node_id), directory_id, Some(cluster_id)),
    };
    let mut object = json!({"version": version});
    if let Some(id) = cluster_id {
        object["cluster.id"] = json!(id);
    }
    if let Some(id) = node_id {
        object["node.id"] = json!(id);
    }
    if let Some(id) = directory_id {
        object["directory.id"] = json!(id.to_string());
    }
    object
}

fn files(random: &mut Random) -> Vec<String> {
    let mut files: Vec<String> = LINES.iter().map(|&line| line.to_owned()).collect();
    for _ in 0..1500 {
        let count = 2 + random.below(4);
        let lines: Vec<&str> = (0..count).map(|_| random.pick(&LINES)).collect();
        files.push(lines.join(random.pick(&["\n", "\r\n", "\r"])));
        // A valid file with one more line, valid or not.
        let valid = [
            "version=1",
            "node.id=1",
            "cluster.id=AQIDBAUGBwgJCgsMDQ4PEA",
        ];
        files.push(format!("{}\n{}\n", valid.join("\n"), random.pick(&LINES)));
    }
    files
}

/// krabka-format reads every file that Kafka reads, with the same content. Other files get Kafka's
/// message. Listed: krabka-format refuses version 0, and a cluster id that is not an id.
#[test]
fn meta_properties_are_read_as_kafka_reads_them() {
    let mut comparison = Comparison::new();
    for (number, file) in files(&mut comparison.random()).iter().enumerate() {
        let bytes = bytes_of(file);
        let release = Release::ALL[number % 2];
        let expected = ask(release, &question("meta-properties", &bytes));
        let expected = expected.map_err(|error| error.message);
        let ours = KafkaMetaProperties::parse(&bytes);
        let ours = ours
            .map(|read| to_json(&read))
            .map_err(|error| error.to_string());
        comparison.equal(format_args!("{release}: {file:?}"), &expected, &ours);

        let parsed = MetaProperties::parse(&bytes);
        let agrees = match (&expected, &parsed) {
            (Err(message), Err(MetaPropertiesError::Kafka(error))) => *message == error.to_string(),
            (Ok(read), Err(MetaPropertiesError::Version0)) => read["version"] == "V0",
            (Ok(read), Err(MetaPropertiesError::ClusterId { .. })) => {
                let id = read["cluster.id"].as_str().expect("version 1 has one");
                let known = ask(release, &json!({"question": "uuid", "text": id}));
                read["version"] == "V1" && known.is_err()
            }
            (Ok(read), Ok(parsed)) => {
                read["version"] == "V1"
                    && read["node.id"] == parsed.node_id()
                    && read["cluster.id"] == parsed.cluster_id_text()
                    && read.get("directory.id").and_then(Value::as_str)
                        == parsed.directory_id().map(|id| id.to_string()).as_deref()
            }
            _ => false,
        };
        comparison.check(format_args!("{release}: {file:?}"), agrees, || {
            format!("Kafka: {expected:?}\nours:  {parsed:?}")
        });
    }
    comparison.end(6000);
}

/// krabka-format writes a pair as Java does for Kafka's `PropertiesUtils`.
#[test]
fn properties_are_stored_as_java_stores_them() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let pieces = [
        "a",
        "b",
        " ",
        "  ",
        "\t",
        "\n",
        "\r",
        "\x0c",
        "=",
        ":",
        "#",
        "!",
        "\\",
        "\u{e9}",
        "\u{20ac}",
        "\u{1f600}",
        "\u{1}",
        "~",
    ];
    for _ in 0..800 {
        let key = random_text(&mut random, &pieces, 5);
        let value = random_text(&mut random, &pieces, 7);
        let question = json!({"question": "store", "key": key, "value": value});
        let expected = ask(Release::V4_4_0, &question).expect("Java stores any text");
        let ours = store(&[(&key, &value)], "");
        // The comment and the date are the first two lines.
        let ours = ours.splitn(3, '\n').nth(2).map(str::to_owned);
        let expected = expected.as_str().map(str::to_owned);
        comparison.equal(format_args!("{key:?}, {value:?}"), &expected, &ours);
    }
    comparison.end(800);
}

/// krabka-format writes the date in the head of the file as Java does.
#[test]
fn meta_properties_have_javas_date() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let mut seconds = vec![
        0,
        1,
        59,
        60,
        951_782_399,
        951_782_400,
        4_107_542_400,
        LAST_SECOND,
    ];
    seconds.extend((0..400).map(|_| {
        let value = u128::from_be_bytes(random.bytes()) % u128::from(LAST_SECOND.unsigned_abs());
        i64::try_from(value).expect("a second of 64 bits")
    }));
    for second in seconds {
        let expected = ask(
            Release::V4_4_0,
            &json!({"question": "date", "seconds": second}),
        );
        let expected = expected.expect("a date").as_str().map(str::to_owned);
        comparison.equal(second, &expected, &Some(java_date(second)));
        let back = json!({"question": "seconds", "date": expected});
        let back = ask(Release::V4_4_0, &back).expect("a second").as_i64();
        comparison.equal(second, &Some(second), &back);
    }
    comparison.end(800);
}

/// Kafka accepts any text as a cluster id, but krabka does not. [`LINES`] has
/// cluster ids that krabka accepts, and cluster ids that krabka refuses.
#[test]
fn meta_properties_cases_have_valid_and_invalid_cluster_ids() {
    let is_accepted = |line: &&str| {
        let id = line.strip_prefix("cluster.id=");
        id.is_some_and(|id| ClusterId::parse_given(id).is_ok())
    };
    assert!(LINES.iter().any(is_accepted));
    assert!(LINES.contains(&"cluster.id=foo"));
}
