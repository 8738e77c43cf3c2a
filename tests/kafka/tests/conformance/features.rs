//! Compares release versions and feature levels with Kafka's: their tables, and whole formats with
//! every release and level.
//!
//! Without unstable versions, krabka-format is compared with 4.3.1, which has the same production
//! versions. With unstable versions, krabka-format is compared with 4.4.0, whose table ends at the
//! same version.

use std::collections::BTreeMap;

use krabka_format_formatter::features::{Feature, MetadataVersion};
use krabka_format_formatter::internal::features::{FeatureSettings, QuorumKind, resolve};
use krabka_format_kafka_tests::node::{Node, Quorum};
use krabka_format_kafka_tests::oracle::ask;
use krabka_format_kafka_tests::release::Release;
use serde_json::json;

use crate::both::{BothRuns, Fixture};
use crate::state::CLUSTER_ID;
use crate::support::Comparison;

const NAMES: [&str; 7] = [
    "metadata.version",
    "kraft.version",
    "transaction.version",
    "group.version",
    "eligible.leader.replicas.version",
    "share.version",
    "streams.version",
];

/// Returns the release with which krabka-format is compared.
const fn reference_release(unstable: bool) -> Release {
    if unstable {
        Release::V4_4_0
    } else {
        Release::V4_3_1
    }
}

/// Each metadata.version of a release is the same in krabka-format: its name, whether the records
/// changed with it, and the defaults of every feature.
#[test]
fn release_tables_match_kafka() {
    let mut comparison = Comparison::new();
    for release in Release::ALL {
        let rows = ask(release, &json!({"question": "versions"})).expect("a table");
        let rows = rows.as_array().expect("a list");
        let last = rows.last().expect("a row")["level"].as_i64();
        for row in rows {
            let level = i16::try_from(row["level"].as_i64().expect("a level")).expect("a level");
            let version = MetadataVersion::from_feature_level(level);
            let version = version.unwrap_or_else(|| panic!("{release}: {level} is unknown"));
            let mut defaults = row["defaults"].clone();
            // In both formatters, the quorum mode decides the level of kraft.version.
            let kraft_default = defaults
                .as_object_mut()
                .and_then(|all| all.remove("kraft.version"));
            assert!(kraft_default.is_some(), "{release}: {level}");
            if release == Release::V4_3_1 && level == 31 {
                // Listed: share.version 2 is unknown to 4.3.1.
                assert_eq!(defaults["share.version"], 1);
                defaults["share.version"] = json!(2);
            }
            let ours = NAMES[2..].iter().map(|&name| {
                let feature = Feature::from_name(name).expect("a feature");
                (name.to_owned(), json!(feature.default_level(version)))
            });
            comparison.equal(
                format_args!("{release}: {level}"),
                &json!({"name": row["name"], "changed": row["changed"], "defaults": defaults}),
                &json!({
                    "name": version.name(),
                    "changed": version.did_metadata_change(),
                    "defaults": ours.collect::<serde_json::Map<_, _>>(),
                }),
            );
            // Listed: the latest stable version of krabka-format is 4.3-IV0, as in 4.3.1.
            let stable = version <= MetadataVersion::LATEST_PRODUCTION;
            let kafka_stable = row["stable"].as_bool();
            let is_stable = stable || release == Release::V4_4_0 && level <= 33;
            comparison.equal(
                format_args!("{release}: {level} stable"),
                &kafka_stable,
                &Some(is_stable),
            );
        }
        let end = if release == Release::V4_4_0 { 34 } else { 31 };
        assert_eq!(last, Some(end), "{release}");
    }
    assert_eq!(MetadataVersion::LATEST_TESTING.feature_level(), 34);
    comparison.end(2 * (25 + 28));
}

fn releases() -> Vec<String> {
    let mut all: Vec<String> = [
        "",
        " ",
        ".",
        "..",
        "...",
        "4",
        "4.",
        "v4.3",
        "-4.3",
        "30",
        "\u{664}.3",
        "3.3-IV2",
    ]
    .map(str::to_owned)
    .to_vec();
    for (major, minors) in [(2, 7..=9), (3, 0..=10), (4, 0..=7)] {
        for minor in minors {
            let release = format!("{major}.{minor}");
            for end in [
                "", ".", "..", ".0", ".1", ".x", ".1.2", "-IV", "-iv0", " ", "\t", "-IV0.5",
                "-IV0.",
            ] {
                all.push(format!("{release}{end}"));
            }
            all.extend((0..=6).map(|version| format!("{release}-IV{version}")));
            all.push(format!(" {release}"));
        }
    }
    all
}

/// Both programs accept the same texts as releases. The cases are every
/// release, every `-IVn`, and texts that are neither.
#[test]
fn release_texts_are_looked_up_as_kafka_does() {
    let mut comparison = Comparison::new();
    for text in releases() {
        for unstable in [false, true] {
            let release = reference_release(unstable);
            let question = json!({"question": "release", "text": text, "unstable": unstable});
            let expected = ask(release, &question)
                .map(|level| level.as_i64().expect("a level"))
                // Listed: messages escape control characters.
                .map_err(|error| error.message.replace('\t', "\\t"));
            let settings = settings(Some(&text), &[], unstable);
            let ours = resolve(&settings, QuorumKind::Static)
                .map(|levels| i64::from(levels.level(Feature::MetadataVersion)))
                .map_err(|error| error.to_string());
            // Listed: with unstable versions, krabka-format accepts `4.5`, which means the newest
            // version of that release.
            if unstable
                && matches!(
                    text.split('.').collect::<Vec<_>>()[..],
                    ["4", "5"] | ["4", "5", _, ..]
                )
                && !text.ends_with('.')
                && !text.contains('-')
                && expected.is_err()
            {
                comparison.equal(format_args!("{release}: {text:?}"), &Ok(34), &ours);
                continue;
            }
            comparison.equal(
                format_args!("{release} {unstable}: {text:?}"),
                &expected,
                &ours,
            );
        }
    }
    comparison.end(900);
}

fn settings(release: Option<&str>, features: &[(String, i16)], unstable: bool) -> FeatureSettings {
    FeatureSettings {
        release: release.map(str::to_owned),
        features: features.to_vec(),
        unstable,
        ..FeatureSettings::default()
    }
}

/// Returns the expected outcome, and krabka-format's outcome. The expected outcome has Kafka's
/// levels, or exit code 5 and Kafka's message as [`expected_message`] changes it.
fn outcomes(both: &BothRuns, node: &Node) -> (Outcome, Outcome) {
    let expected = if both.kafka.exit == 0 {
        Outcome::Levels(both.kafka_levels())
    } else {
        Outcome::Refused(expected_message(both.kafka.message(), node))
    };
    let ours = match both.ours.code {
        0 => Outcome::Levels(both.our_levels("d")),
        5 => Outcome::Refused(both.our_message().to_owned()),
        _ => Outcome::Other(both.ours.to_string()),
    };
    (expected, ours)
}

#[derive(Debug, PartialEq)]
enum Outcome {
    Levels(BTreeMap<String, i16>),
    Refused(String),
    Other(String),
}

/// Returns the message that krabka-format has instead of Kafka's. Listed: if kraft.version
/// contradicts the quorum mode, the message names the quorum flags instead of
/// `controller.quorum.voters`. The supported features include krabka's own.
pub(crate) fn expected_message(message: &str, node: &Node) -> String {
    if message.starts_with("Unsupported feature: ") {
        return message.replace(", kraft.version", ", krabka.version, kraft.version");
    }
    let Some(rest) = message.strip_prefix("Cannot set kraft.version to ") else {
        return message.to_owned();
    };
    let (level, rest) = rest.split_once(' ').expect("a level");
    if node.quorum == Quorum::Static {
        assert!(
            rest.starts_with("unless controller.quorum.voters is empty"),
            "{message}"
        );
        format!(
            "kraft.version={level} requires --standalone, --initial-controllers, or --no-initial-controllers"
        )
    } else {
        assert!(
            rest.starts_with("if controller.quorum.voters is empty"),
            "{message}"
        );
        "--standalone, --initial-controllers, and --no-initial-controllers require kraft.version=1"
            .to_owned()
    }
}

fn node(fixture: &Fixture, quorum: Quorum, unstable: bool, flags: Vec<String>) -> Node {
    let mut node = Node::new(CLUSTER_ID, &[fixture.path("d")]);
    node.quorum = quorum;
    node.unstable = unstable;
    node.flags = flags;
    node
}

/// Both programs accept the same levels of each feature. The cases have static
/// and dynamic quorums, with and without unstable versions.
#[test]
fn accepts_the_same_feature_levels_as_kafka() {
    let mut comparison = Comparison::new();
    let fixture = Fixture::new();
    for name in NAMES
        .into_iter()
        .chain(["foo.version", "test.feature.version", ""])
    {
        let levels: Vec<i16> = match name {
            "metadata.version" => (-1..=36).chain([i16::MIN, i16::MAX]).collect(),
            _ => (-1..=3).collect(),
        };
        for level in levels {
            for unstable in [false, true] {
                for quorum in [Quorum::Static, Quorum::NoInitialControllers] {
                    let node = node(
                        &fixture,
                        quorum,
                        unstable,
                        vec![format!("--feature={name}={level}")],
                    );
                    let both = fixture.both(reference_release(unstable), &node, |_| ());
                    let (expected, ours) = outcomes(&both, &node);
                    let case = format!(
                        "{} unstable={unstable}: {:?} {:?}\n{both}",
                        reference_release(unstable),
                        node.quorum,
                        node.flags
                    );
                    comparison.equal(case, &expected, &ours);
                }
            }
        }
    }
    comparison.end(300);
}

/// Each release leads to the same feature levels in both programs, if no other flag sets a level.
#[test]
fn release_defaults_match_kafka() {
    let mut comparison = Comparison::new();
    let fixture = Fixture::new();
    let names = MetadataVersion::LATEST_TESTING
        .up_to()
        .map(MetadataVersion::name);
    for name in names
        .map(str::to_owned)
        .chain((3..=9).map(|minor| format!("3.{minor}")))
        .chain((0..=4).map(|minor| format!("4.{minor}")))
    {
        for unstable in [false, true] {
            for quorum in [Quorum::Static, Quorum::NoInitialControllers] {
                let node = node(
                    &fixture,
                    quorum,
                    unstable,
                    vec![format!("--release-version={name}")],
                );
                let both = fixture.both(reference_release(unstable), &node, |_| ());
                let (expected, ours) = outcomes(&both, &node);
                let case = format!(
                    "{} unstable={unstable}: {:?} {:?}\n{both}",
                    reference_release(unstable),
                    node.quorum,
                    node.flags
                );
                comparison.equal(case, &expected, &ours);
            }
        }
    }
    // The defaults, without a release or a feature.
    for unstable in [false, true] {
        let node = node(&fixture, Quorum::Static, unstable, Vec::new());
        let both = fixture.both(reference_release(unstable), &node, |_| ());
        let (expected, ours) = outcomes(&both, &node);
        comparison.equal(format_args!("unstable={unstable}"), &expected, &ours);
    }
    comparison.end(150);
}

/// Listed: if a feature is repeated, Kafka uses the last level, and krabka-format refuses the
/// command line.
#[test]
fn feature_levels_that_are_repeated_differ_as_listed() {
    let fixture = Fixture::new();
    for release in Release::ALL {
        for levels in [[0, 1], [1, 0], [1, 1]] {
            let mut flags = vec!["--release-version=4.3".to_owned()];
            flags.extend(levels.map(|level| format!("--feature=group.version={level}")));
            let node = node(&fixture, Quorum::Static, false, flags);
            let both = fixture.both(release, &node, |_| ());
            let kafka_level = both.kafka_levels().get("group.version").copied();
            assert_eq!(kafka_level.unwrap_or(0), levels[1], "{release}: {both}");
            let message = "feature group.version specified more than once";
            assert_eq!(
                (both.ours.code, both.our_message()),
                (5, message),
                "{release}: {both}"
            );
        }
    }
}
