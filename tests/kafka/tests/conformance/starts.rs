//! `KafkaMetaProperties::check_start`, compared with the checks of a starting node.

use std::fs;

use krabka_format_formatter::internal::meta_properties::KafkaMetaProperties;
use krabka_format_kafka_tests::node::Node;
use krabka_format_kafka_tests::release::Release;

use crate::both::Fixture;
use crate::state::{CLUSTER_ID, name};
use crate::support::{Comparison, random_text};

/// Lines of random files, in which keys may be missing, repeated or invalid. The starting node has
/// the id 1, so each node id in these lines is either 1 or invalid.
const LINES: [&str; 22] = [
    "version=0\n",
    "version=1\n",
    "version=1\n",
    "version=1\n",
    "version=2\n",
    "version=\n",
    "node.id=1\n",
    "node.id=1\n",
    "node.id=1\n",
    "node.id=-3\n",
    "node.id=x\n",
    "broker.id=1\n",
    "broker.id=1\n",
    "broker.id=-1\n",
    "cluster.id=4L6g3nShT-eMCtK--X86sw\n",
    "cluster.id=4L6g3nShT-eMCtK--X86sw\n",
    "cluster.id=my-cluster\n",
    "cluster.id=\n",
    "directory.id=AQIDBAUGBwgJCgsMDQ4PEA\n",
    "directory.id=AAAAAAAAAAAAAAAAAAAAAg\n",
    "directory.id=AQIDBA\n",
    "\0\0\0\0",
];

/// Checks a file with krabka-format. If krabka-format refuses the file, returns the part of its
/// message that Kafka's message also has.
fn our_check(bytes: &[u8]) -> Result<(), String> {
    // Kafka ignores a file that it cannot read. There is no other file here, so Kafka has this
    // message.
    let unread = |_| "No readable meta.properties files found.".to_owned();
    let read = KafkaMetaProperties::parse(bytes).map_err(unread)?;
    match read.check_start() {
        Ok(_) => Ok(()),
        Err(error) => {
            let text = error.to_string();
            let common = text.split(':').next().unwrap_or_default();
            Err(common.trim_end_matches(" any node").to_owned())
        }
    }
}

#[test]
fn accepts_a_file_exactly_if_kafka_boots_with_it() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let fixture = Fixture::new();
    let node = Node::new(CLUSTER_ID, &[fixture.path(&name(0))]);
    let mut started = 0;
    for _ in 0..400 {
        let content = random_text(&mut random, &LINES, 6);
        for release in Release::ALL {
            fixture.prepare(|set| {
                let directory = set.join(name(0));
                fs::create_dir(&directory).expect("its place is free");
                fs::write(directory.join("meta.properties"), &content).expect("there is room");
            });
            let kafka = fixture.boot(release, &node).map_err(|error| error.message);
            let ours = our_check(content.as_bytes());
            let agree = match (&kafka, &ours) {
                (Ok(_), Ok(())) => true,
                (Err(kafka), Err(ours)) => kafka.contains(ours.as_str()),
                _ => false,
            };
            started += usize::from(kafka.is_ok());
            let details = || format!("Kafka: {kafka:?}\nours:  {ours:?}");
            comparison.check(format!("{release}: {content:?}"), agree, details);
        }
    }
    assert!(started > 20, "only {started} nodes of Kafka started");
    comparison.end(800);
}
