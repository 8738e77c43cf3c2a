//! Compares the parsing of cluster, directory and node ids, including reserved ones, with Kafka's.

use krabka_format_formatter::ids::{ClusterId, DirectoryId, Uuid};
use krabka_format_kafka_tests::oracle::ask;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::random::Random;
use serde_json::json;

use crate::support::{Comparison, random_text};

/// Edge cases, valid and invalid.
const EDGE_CASES: [&str; 22] = [
    "",
    "foo",
    "AAAAAAAAAAAAAAAAAAAAAA",
    "AAAAAAAAAAAAAAAAAAAAAQ",
    "AAAAAAAAAAAAAAAAAAAAYw",
    "AAAAAAAAAAAAAAAAAAAAZA",
    "AAAAAAAAAACAAAAAAAAAAA",
    "AQIDBAUGBwgJCgsMDQ4PEA",
    "AQIDBAUGBwgJCgsMDQ4PEA=",
    "AQIDBAUGBwgJCgsMDQ4PEA==",
    "AQIDBAUGBwgJCgsMDQ4PEA===",
    "AQIDBAUGBwgJCgsMDQ4PEB",
    "AQIDBAUGBwgJCgsMDQ4PEP==",
    "AQIDBAUGBwgJCgsMDQ4PE",
    "-QIDBAUGBwgJCgsMDQ4PEA",
    "A+IDBAUGBwgJCgsMDQ4PEA",
    "A/IDBAUGBwgJCgsMDQ4PEA",
    " AQIDBAUGBwgJCgsMDQ4PEA",
    "AQIDBAUGBwgJCgsMDQ4PEA\n",
    "AQIDBAUGBwgJCgsMDQ4PE\u{c4}",
    "Some(AQIDBAUGBwgJCgsMDQ4PEA)",
    "=QIDBAUGBwgJCgsMDQ4PEA",
];

/// The characters of random texts. Some of them cannot be in an id.
const ALPHABETS: [&[&str]; 5] = [
    &["A", "Q", "g", "w", "z", "0", "9", "-", "_"],
    &["A", "b", "7", "+", "/", "="],
    &["0", "9", "a", "f", "F", "-"],
    &["A", "A", "A", "A", "A", "Q", "=", "=="],
    &["A", "\u{e9}", "\u{20ac}", "\u{1f600}", " ", "\t", "\\", "%"],
];

/// Returns what Kafka reads from a text: the canonical form of the id and
/// whether it is reserved, or the message.
fn kafka_parse(release: Release, text: &str) -> Result<(String, bool), String> {
    match ask(release, &json!({"question": "uuid", "text": text})) {
        Ok(id) => Ok((
            id["text"].as_str().expect("a text").to_owned(),
            id["reserved"].as_bool().expect("a boolean"),
        )),
        Err(error) => Err(error.message),
    }
}

fn our_parse(text: &str) -> Result<(String, bool), String> {
    Uuid::parse(text)
        .map(|id| (id.to_string(), id.is_reserved()))
        .map_err(|error| error.to_string())
}

/// Returns the texts to compare: edge cases, every length in every alphabet,
/// valid ids, and ids with a small change.
pub(crate) fn texts(random: &mut Random) -> Vec<String> {
    let mut texts: Vec<String> = EDGE_CASES.iter().map(|&text| text.to_owned()).collect();
    for length in 0..=40 {
        for alphabet in ALPHABETS {
            let value = (0..length).map(|_| random.pick(alphabet)).collect();
            texts.push(value);
        }
    }
    for _ in 0..200 {
        let id = Uuid::from_bytes(random.bytes()).to_string();
        let mut one_off: Vec<char> = id.chars().collect();
        one_off[random.below(22)] = ['-', '_', '+', '=', 'A', '\u{e9}'][random.below(6)];
        texts.push(one_off.into_iter().collect());
        texts.push(id.clone() + &random_text(random, &["=", "A"], 3));
        texts.push(id);
    }
    texts
}

/// Both programs accept the same texts as ids, and read the same bytes. Other
/// texts get Kafka's message.
#[test]
fn ids_are_read_as_kafka_reads_them() {
    let mut comparison = Comparison::new();
    for text in texts(&mut comparison.random()) {
        for release in Release::ALL {
            let mut expected = kafka_parse(release, &text);
            // Listed: messages escape control characters.
            if let Err(message) = &mut expected {
                *message = message.replace('\t', "\\t").replace('\n', "\\n");
            }
            comparison.equal(
                format_args!("{release}: {text:?}"),
                &expected,
                &our_parse(&text),
            );
        }
    }
    comparison.end(1600);
}

/// Both programs reserve the same ids. The cases are around both ends of the reserved range.
#[test]
fn ids_that_are_reserved_match_kafka() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let mut ids: Vec<u128> = (0..=130).collect();
    for half in [u128::from(u64::MAX), 1 << 63, (1 << 63) - 1, 1 << 64] {
        ids.extend([half - 1, half, half + 1]);
    }
    ids.extend((0..50).map(|_| {
        let value = u128::from_be_bytes(random.bytes());
        // The high half is zero. The low half is random, and may be negative in Java.
        value & u128::from(u64::MAX)
    }));
    for number in ids {
        let text = Uuid::from_bytes(number.to_be_bytes()).to_string();
        for release in Release::ALL {
            comparison.equal(
                format_args!("{release}: {number:#x} {text}"),
                &kafka_parse(release, &text),
                &our_parse(&text),
            );
            // Like Kafka, krabka-format accepts a reserved id for a cluster. Listed: krabka-format
            // refuses a reserved id in `--directory-id`.
            let reserved = kafka_parse(release, &text).is_ok_and(|(_, reserved)| reserved);
            let refused = DirectoryId::parse_given(&text).is_err();
            comparison.equal(format_args!("{text} for a directory"), &reserved, &refused);
            let accepted = ClusterId::parse_given(&text).is_ok();
            comparison.equal(format_args!("{text} for a cluster"), &true, &accepted);
        }
    }
    comparison.end(1000);
}

/// krabka-format accepts every id that Kafka generates, and writes it unchanged.
#[test]
fn ids_that_kafka_generates_are_kept() {
    let mut comparison = Comparison::new();
    for release in Release::ALL {
        let question = json!({"question": "random-uuids", "count": 300});
        let ids = ask(release, &question).expect("ids");
        for id in ids.as_array().expect("a list") {
            let text = id.as_str().expect("a text").to_owned();
            let read = ClusterId::parse_given(&text).map(|id| id.to_string());
            comparison.equal(format_args!("{release}"), &Ok(text), &read);
        }
    }
    comparison.end(600);
}

/// Listed: krabka-format also accepts the hyphenated form. It reads the same 16 bytes from such an
/// id as Java does.
#[test]
fn ids_in_the_hyphenated_form_have_javas_bytes() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    for _ in 0..200 {
        let number = u128::from_be_bytes(random.bytes());
        let digits = format!("{number:032x}");
        let parts = [(0, 8), (8, 12), (12, 16), (16, 20), (20, 32)];
        let mut text = parts.map(|(from, to)| &digits[from..to]).join("-");
        if random.below(2) == 0 {
            text = text.to_uppercase();
        }
        let question = json!({"question": "hyphenated", "text": text});
        let expected = ask(Release::V4_3_1, &question).expect("an id");
        let expected = expected.as_str().map(str::to_owned);
        let ours = ClusterId::parse_given(&text).ok().map(|id| id.to_string());
        comparison.equal(&text, &expected, &ours);
        // Kafka refuses this form.
        comparison.check(
            &text,
            kafka_parse(Release::V4_3_1, &text).is_err(),
            String::new,
        );
    }
    comparison.end(400);
}

/// A negative node id gets the message of Kafka's formatter. Kafka's own tool
/// never prints this message, since it refuses the configuration first.
#[test]
fn node_ids_that_are_negative_have_the_formatters_message() {
    let mut comparison = Comparison::new();
    for release in Release::ALL {
        for node_id in [-1, -2, i32::MIN] {
            let question = json!({"question": "negative-node-id", "node_id": node_id});
            let error = ask(release, &question).expect_err("it is refused");
            let ours = krabka_format_formatter::ids::NodeId::new(node_id);
            let ours = ours.expect_err("it is refused").to_string();
            comparison.equal(format_args!("{release}: {node_id}"), &error.message, &ours);
        }
    }
    comparison.end(6);
}
