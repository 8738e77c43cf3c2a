//! Checks the rows of `docs/reference/kafka-compatibility.md` about ids, voters and credentials in
//! whole runs: exit codes, messages and written files.

use krabka_format_formatter::ids::Uuid;
use krabka_format_kafka_tests::node::{Node, Quorum};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::tree::Tree;

use crate::both::Fixture;
use crate::state::CLUSTER_ID;
use crate::support::Comparison;
use crate::{ids, scram, voters};

pub(crate) const ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

pub(crate) fn node(fixture: &Fixture, flags: &[&str]) -> Node {
    let mut node = Node::new(CLUSTER_ID, &[fixture.path("d")]);
    node.flags = flags.iter().map(|&flag| flag.to_owned()).collect();
    node
}

/// Both programs accept the same lists of voters. Listed: krabka-format exits with 4 if Kafka exits
/// with 1.
#[test]
fn command_lines_with_voters_end_as_in_kafka() {
    let mut comparison = Comparison::new();
    let fixture = Fixture::new();
    let lists = voters::lists(&mut comparison.random());
    for (number, list) in lists.into_iter().take(240).enumerate() {
        let release = Release::ALL[number % 2];
        let mut node = node(&fixture, &["--release-version=4.3"]);
        node.quorum = Quorum::InitialControllers(list);
        let both = fixture.both(release, &node, |_| ());
        let code = if both.kafka.exit == 0 { 0 } else { 4 };
        let case = format!("{release}: {:?}\n{both}", node.quorum);
        comparison.equal(&case, &code, &both.ours.code);
        if code == 4 {
            comparison.equal(&case, &both.kafka.message(), &both.our_message());
            let is_empty = both.our_tree.paths().is_empty();
            comparison.check(&case, is_empty, || "something was written".to_owned());
        }
    }
    comparison.end(300);
}

/// With each of these lists, the quorum may never form. Listed: Kafka formats the node without a
/// message, krabka-format with a note.
#[test]
fn command_lines_with_voters_that_cause_a_note_are_accepted_by_kafka() {
    let fixture = Fixture::new();
    for release in Release::ALL {
        for list in [
            "1@h1:9093:AQIDBAUGBwgJCgsMDQ4PEA,2@h2:9093:AQIDBAUGBwgJCgsMDQ4PEA",
            "1@h:9093:AQIDBAUGBwgJCgsMDQ4PEA,2@h:9093:ERITFBUWFxgZGhscHR4fIA",
            "2@h:9093:AQIDBAUGBwgJCgsMDQ4PEA",
            "1@localhost:9093:AQIDBAUGBwgJCgsMDQ4PEA,2@h:9093:ERITFBUWFxgZGhscHR4fIA",
            "1@[[x]:9093:AQIDBAUGBwgJCgsMDQ4PEA",
            "1@a b:9093:AQIDBAUGBwgJCgsMDQ4PEA",
            "1@a..b:9093:AQIDBAUGBwgJCgsMDQ4PEA",
            "1@h:0:AQIDBAUGBwgJCgsMDQ4PEA",
        ] {
            let mut node = node(&fixture, &["--release-version=4.3"]);
            node.cluster_id = ID.to_owned();
            node.quorum = Quorum::InitialControllers(list.to_owned());
            let both = fixture.both(release, &node, |_| ());
            assert_eq!((both.kafka.exit, both.ours.code), (0, 0), "{list}\n{both}");
            let notes = both.ours.stderr.lines().count();
            assert_eq!(notes, 1, "{release}: {list}\n{both}");
        }
    }
}

/// Both programs accept the same credentials. Listed: if Kafka exits with 1, krabka-format exits
/// with 2, or with 5 below metadata.version 3.5-IV2. krabka-format's message ends before the part
/// in which Kafka repeats the argument.
#[test]
fn command_lines_with_credentials_end_as_in_kafka() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let fixture = Fixture::new();
    for number in 0..120 {
        let release = Release::ALL[number % 2];
        let version = random.pick(&["4.3", "4.3", "3.5-IV2", "3.5-IV1", "3.3"]);
        let specification = scram::specification(&mut random);
        let node = node(
            &fixture,
            &[
                &format!("--release-version={version}"),
                &format!("--add-scram={specification}"),
            ],
        );
        let both = fixture.both(release, &node, |_| ());
        let case = format!("{release}: {:?}\n{both}", node.flags);
        let expected = if both.kafka.exit == 0 {
            Ok(())
        } else {
            Err(scram::expected_message(both.kafka.message().to_owned()))
        };
        let lacks_scram = matches!(version, "3.3" | "3.5-IV1");
        let code = match &expected {
            Ok(()) => 0,
            Err(_) if lacks_scram => 5,
            Err(_) => 2,
        };
        comparison.equal(&case, &code, &both.ours.code);
        // Listed: Kafka prints its records, with the keys of the credentials. krabka-format prints
        // only the number and the users.
        let keys = |stdout: &str| stdout.contains("storedKey=[");
        comparison.equal(&case, &(code == 0), &keys(&both.kafka.stdout));
        let ours = both.ours.stdout.contains("1 SCRAM credential: ");
        comparison.equal(&case, &(code == 0), &ours);
        if let Err(message) = expected {
            let has_message = both.ours.stderr.contains(&message);
            comparison.check(&case, has_message, || format!("no {message:?}"));
        }
    }
    comparison.end(180);
}

/// Listed: Kafka writes any cluster id as it is given. krabka-format writes an id in its canonical
/// form, and adds a note if the given text differs. It refuses any other text.
#[test]
fn command_lines_with_cluster_ids_write_what_the_table_says() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let fixture = Fixture::new();
    let texts = ids::texts(&mut random).into_iter().filter(|text| {
        // Other characters would need escapes on a command line or in a properties file.
        let plain = |c: char| c.is_ascii_graphic();
        text.chars().all(plain) && !text.starts_with('@')
    });
    for (number, text) in texts.enumerate().filter(|(number, _)| number % 3 == 0) {
        let release = Release::ALL[number % 2];
        let mut node = node(&fixture, &["--release-version=4.3"]);
        node.cluster_id = text.clone();
        let both = fixture.both(release, &node, |_| ());
        let case = format!("{release}: {text:?}\n{both}");
        let file = |tree: &Tree| {
            let bytes = tree.bytes("d/meta.properties")?;
            let text = String::from_utf8_lossy(bytes).replace("\\=", "=");
            let mut lines = text.lines();
            lines.find_map(|line| line.strip_prefix("cluster.id=").map(str::to_owned))
        };
        comparison.equal(&case, &Some(text.clone()), &file(&both.kafka_tree));
        let Ok(id) = Uuid::parse(&text) else {
            comparison.equal(&case, &2, &both.ours.code);
            continue;
        };
        comparison.equal(&case, &Some(id.to_string()), &file(&both.our_tree));
        let has_note = both.ours.stderr.contains(" is written as ");
        comparison.equal(&case, &(id.to_string() != text), &has_note);
        // Listed: only Kafka prints its records.
        let records = |stdout: &str| stdout.contains("Bootstrap metadata: ");
        comparison.equal(&case, &true, &records(&both.kafka.stdout));
        comparison.equal(&case, &false, &records(&both.ours.stdout));
    }
    comparison.end(600);
}

/// Both programs accept the same node ids. Kafka reads node ids from its configuration, so its
/// messages about invalid node ids differ from krabka-format's.
#[test]
fn command_lines_with_node_ids_end_as_in_kafka() {
    let fixture = Fixture::new();
    for release in Release::ALL {
        for (node_id, is_valid) in [
            ("0", true),
            ("1", true),
            ("2147483647", true),
            ("+1", true),
            ("007", true),
            ("2147483648", false),
            ("-1", false),
            ("x", false),
            ("1.0", false),
            ("", false),
        ] {
            let mut node = node(&fixture, &["--release-version=4.3"]);
            node.node_id = node_id.to_owned();
            let both = fixture.both(release, &node, |_| ());
            assert_eq!(
                both.kafka.exit == 0,
                is_valid,
                "{release}: {node_id:?}\n{both}"
            );
            assert_eq!(
                both.ours.code == 0,
                is_valid,
                "{release}: {node_id:?}\n{both}"
            );
            if is_valid {
                let file = |tree: &Tree| {
                    let file = tree.bytes("d/meta.properties").expect("it is written");
                    let text = String::from_utf8_lossy(file).into_owned();
                    text.lines()
                        .find(|line| line.starts_with("node.id="))
                        .map(str::to_owned)
                };
                assert_eq!(file(&both.our_tree), file(&both.kafka_tree), "{node_id:?}");
            }
        }
        let mut node = node(&fixture, &[]);
        node.node_id = "-1".to_owned();
        let both = fixture.both(release, &node, |_| ());
        let message = "Invalid value -1 for configuration node.id: Value must be at least 0";
        assert_eq!(both.kafka.message(), message, "{release}");
        let message = "You must specify a valid non-negative node ID.";
        assert!(both.ours.stderr.contains(message), "{both}");
    }
}
