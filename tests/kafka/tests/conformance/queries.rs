//! The commands `info`, `version-mapping` and `feature-dependencies`, compared
//! with `kafka-storage`.

use krabka_format_formatter::features::{Feature, MetadataVersion};
use krabka_format_kafka_tests::node::Node;
use krabka_format_kafka_tests::oracle::run_tool;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::{Form, Invocation, Run};

use crate::both::Fixture;

const TOOL: &str = "kafka.tools.StorageTool";

fn run_ours(fixture: &Fixture, arguments: &[String]) -> Run {
    fixture.prepare(|_| ());
    Invocation::new(Form::Native, fixture.log_root())
        .arguments(arguments.iter().cloned())
        .run()
}

/// Asserts that both programs print the same. Listed: krabka-format exits with 5 if Kafka exits
/// with 1.
#[track_caller]
fn assert_same(release: Release, fixture: &Fixture, arguments: &[&str]) {
    let arguments: Vec<String> = arguments.iter().map(|&word| word.to_owned()).collect();
    let kafka = run_tool(release, TOOL, &arguments);
    let ours = run_ours(fixture, &arguments);
    assert_eq!(
        ours.stdout, kafka.stdout,
        "{arguments:?}\n{ours}\n{kafka:?}"
    );
    assert_eq!(ours.code == 0, kafka.exit == 0, "{arguments:?}");
    if kafka.exit != 0 {
        assert_eq!(ours.stderr.trim_end(), kafka.message(), "{arguments:?}");
    }
}

#[test]
fn answers_about_releases_match_kafka() {
    let fixture = Fixture::new();
    // Listed: the default release is that of 4.3.1.
    assert_same(Release::V4_3_1, &fixture, &["version-mapping"]);
    let versions = MetadataVersion::LATEST_TESTING.up_to();
    // Listed: only krabka-format accepts `4.5`, so this list leaves it out.
    let releases = ["3.3", "3.9", "3.9.1", "4.0", "4.3", "4.4", "x", ""];
    for release in versions.map(MetadataVersion::name).chain(releases) {
        assert_same(
            Release::V4_4_0,
            &fixture,
            &["version-mapping", "-r", release],
        );
    }
}

#[test]
fn answers_about_features_match_kafka() {
    let fixture = Fixture::new();
    let check = |text: &str| {
        let arguments = ["feature-dependencies", "-f", text];
        assert_same(Release::V4_4_0, &fixture, &arguments);
    };
    for feature in Feature::ALL {
        for level in ["0", "1", "2", "3", "7", "34", "35", "-1", "x", "99999"] {
            check(&format!("{feature}={level}"));
        }
    }
    for text in [
        "none=1",
        " group.version = 1 ",
        "group.version",
        "group.version=",
    ] {
        check(text);
    }
}

type Change = fn(&std::path::Path);

/// `info` prints every line that Kafka prints about log directories, in the same order.
#[test]
fn answers_about_log_directories_include_kafkas_lines() {
    let fixture = Fixture::new();
    let node = Node::new(
        "4L6g3nShT-eMCtK--X86sw",
        &[fixture.path("d1"), fixture.path("d2")],
    );
    let config = fixture.config(&node);
    let states: [Change; 5] = [
        |set| std::fs::remove_dir_all(set.join("d2")).expect("it is there"),
        |set| std::fs::remove_file(set.join("d2/meta.properties")).expect("it is there"),
        |_| (),
        |set| replace(set, "node.id=1", "node.id=2"),
        |set| replace(set, "4L6g3nShT-eMCtK--X86sw", "AQIDBAUGBwgJCgsMDQ4PEA"),
    ];
    for (number, change) in states.into_iter().enumerate() {
        fixture.prepare(|_| ());
        fixture.run_ours(Form::Native, &node).assert_code(0);
        change(&fixture.log_root());
        let arguments = ["info", "--config", &config].map(str::to_owned);
        let kafka = run_tool(Release::V4_3_1, TOOL, &arguments);
        let ours = Invocation::new(Form::Native, fixture.log_root())
            .arguments(["info".to_owned(), fixture.path("d1"), fixture.path("d2")])
            .run();
        assert_eq!(
            ours.code == 0,
            kafka.exit == 0,
            "{number}: {ours}\n{kafka:?}"
        );
        let mut lines = ours.stdout.lines();
        for line in kafka.stdout.lines().filter(|line| !line.is_empty()) {
            assert!(lines.any(|found| found == line), "{number}: {line}\n{ours}");
        }
    }
}

fn replace(set: &std::path::Path, from: &str, to: &str) {
    let path = set.join("d2/meta.properties");
    let text = std::fs::read_to_string(&path).expect("it was written");
    std::fs::write(&path, text.replace(from, to)).expect("it is written");
}
