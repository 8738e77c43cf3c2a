//! Tests that code written for the `config` module of 0.2.0, which locates findings by line number,
//! still works.
#![expect(deprecated, reason = "the test calls the API of 0.2.0")]

use krabka_format_core::Code;
use krabka_format_core::config::environment::{Container, Image, Variable, translate};
use krabka_format_core::config::{
    Cluster, Entry, Refusal, Review, ServerProperties, Sources, Surroundings, parse_version,
};
use krabka_format_core::filesystem::{ErrorKind, Fault, Operation};

struct NoSources;

impl Sources for NoSources {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn file(&self, _: &str) -> Result<Vec<u8>, Fault> {
        Err(Fault::new(Operation::Open, ErrorKind::NotFound))
    }
}

#[test]
fn findings_keep_the_line_numbers_of_the_caller() {
    let dialect = parse_version("4.3.1", "test").unwrap();
    let variables = [
        ("KAFKA_PROCESS_ROLES", "controller"),
        ("KAFKA_NODE_ID", "1"),
        ("KAFKA_LISTENERS", "C://:9093"),
        ("KAFKA_CONTROLLER_LISTENER_NAMES", "C"),
        ("KAFKA_CONTROLLER_QUORUM_VOTERS", "1@a:9093"),
    ];
    let variable = |(line, (name, value)): (usize, (&str, &str))| {
        Variable::new(line, name.into(), Some(String::from(value).into()))
    };
    let variables: Vec<Variable> = (10..).zip(variables).map(variable).collect();
    let keys = || {
        let translation = translate(Image::Apache, dialect, &Container::new(7, &variables));
        let mut entries = translation.unwrap().entries;
        let id = entries.iter().rfind(|entry| entry.key == "node.id");
        assert_eq!(id.unwrap().line, 11);
        let value = Some(String::from("x").into());
        entries.push(Entry::new(42, "num.io.threads".into(), value));
        ServerProperties::of_entries(entries, dialect, &NoSources)
    };
    let review = Review::of(keys(), &Surroundings::default());
    let mut errors = review.found.iter();
    let error = errors.find(|finding| !finding.refusal.code.is_note());
    assert_eq!(error.unwrap().line, 42);

    let mut cluster = Cluster::default();
    cluster.add("a", Ok(keys()));
    cluster.add("b", Err(Refusal::new(Code::Usage, "unread").in_line(3)));
    let findings = cluster.check().findings;
    let errors = findings.iter().filter(|finding| finding.counts());
    let places = errors.map(|error| (error.file.as_deref().unwrap(), error.line));
    assert_eq!(places.collect::<Vec<_>>(), [("a", 42), ("b", 3)]);

    let result = ServerProperties::parse("c", b"a=1\nb=\\uX".into(), dialect, &NoSources);
    assert_eq!(result.unwrap_err().line, 2);
}
