//! Compares the warnings about `--add-acl` with Kafka's authorizer. An entry must get a warning if,
//! and only if, it decides no request.

use krabka_format_kafka_tests::oracle::ask;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;
use krabka_format_tests::random::Random;
use serde_json::{Value, json};

use crate::support::{Comparison, random_text};

const CASES: usize = 2000;

/// The clients that send requests. Each possible client in the two lists below is among them.
const USERS: [&str; 4] = ["alice", "ANONYMOUS", "CN=*.example.com", "a:b"];
const ADDRESSES: [&str; 4] = ["10.0.0.1", "127.0.0.1", "::1", "2001:db8::1"];

const PRINCIPALS: [&str; 13] = [
    "User:*",
    "User:ANONYMOUS",
    "User:CN=*.example.com",
    "User:a:b",
    "User:",
    "User:ali*",
    "user:alice",
    "USER:*",
    "*:*",
    "*:alice",
    ":alice",
    "alice",
    "*",
];

const HOSTS: [&str; 19] = [
    "10.0.0.1",
    "127.0.0.1",
    "0:0:0:0:0:0:0:1",
    "2001:db8:0:0:0:0:0:1",
    "10.0.0.0/8",
    "2001:db8::/32",
    "10.0.0.0/33",
    "::1",
    "[::1]",
    "2001:DB8:0:0:0:0:0:1",
    "0.0.0.0",
    "::",
    "0:0:0:0:0:0:0:0",
    "224.0.0.1",
    "255.255.255.255",
    "10.0.0.*",
    "10.1",
    "localhost",
    "",
];

const NAME_PIECES: [&str; 9] = ["orders", "kafka-", "cluster", "*", "*", ".", "_", "/", "+"];

#[derive(Debug)]
struct Entry {
    principal: &'static str,
    host: &'static str,
    permission: &'static str,
    resource_type: &'static str,
    name: String,
    pattern: &'static str,
}

impl Entry {
    /// Most fields are plain, so that a single unusual field decides most cases.
    fn generate(random: &mut Random) -> Self {
        let mut sometimes = |plain, unusual: &[&'static str]| match random.below(3) {
            0 => random.pick(unusual),
            _ => plain,
        };
        let principal = sometimes("User:alice", &PRINCIPALS);
        let host = sometimes("*", &HOSTS);
        let name = match random.below(10) {
            0 => "t".repeat(248 + random.below(3)),
            1 => "kafka-cluster".into(),
            _ => random.pick(&NAME_PIECES).to_owned() + &random_text(random, &NAME_PIECES, 1),
        };
        Self {
            principal,
            host,
            permission: random.pick(&["Allow", "Deny"]),
            resource_type: random.pick(&["Topic", "Group", "Cluster", "TransactionalId"]),
            name,
            pattern: random.pick(&["Literal", "Prefixed"]),
        }
    }

    /// An entry on which the authorizer throws an exception matches nobody.
    fn matches_any_request(&self, release: Release) -> bool {
        let question = json!({
            "question": "acl-matches",
            "principal": self.principal,
            "host": self.host,
            "permission": self.permission.to_uppercase(),
            "type": self.resource_type.replace("Id", "_Id").to_uppercase(),
            "name": self.name,
            "pattern": self.pattern.to_uppercase(),
            "users": USERS,
            "addresses": ADDRESSES,
        });
        ask(release, &question) == Ok(Value::Bool(true))
    }

    fn has_warning(&self, release: Release) -> bool {
        let line = format!(
            "--kafka-version {} --node-id 1 --log-dir /d --dry-run --add-acl principal={},host={},\
             operation=All,permission={},resource={}:{}:{}",
            release.version(),
            self.principal,
            self.host,
            self.permission,
            self.resource_type,
            self.name,
            self.pattern,
        );
        let mut platform = SimulatedPlatform::new(&SimulatedFilesystem::new());
        let exit_code = platform.run(&line.split(' ').collect::<Vec<_>>());
        let mut lines = platform.stderr.iter();
        let has_warning = lines.any(|line| line.starts_with("Warning: "));
        let expected = if has_warning { 3 } else { 0 };
        assert_eq!(exit_code, expected, "{line}: {:?}", platform.stderr);
        has_warning
    }
}

#[test]
fn an_acl_has_a_warning_exactly_if_it_matches_nobody() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let mut matching = 0;
    for number in 0..CASES {
        let release = Release::ALL[number % 2];
        let entry = Entry::generate(&mut random);
        let matches = entry.matches_any_request(release);
        matching += usize::from(matches);
        comparison.equal(
            format_args!("{release}: a warning about {entry:?}"),
            &!matches,
            &entry.has_warning(release),
        );
    }
    let balanced = CASES / 5..CASES * 4 / 5;
    assert!(balanced.contains(&matching), "{matching} entries match");
    comparison.end(CASES);
}
