//! Compares both tools on random configurations: a valid one in varied properties syntax, often
//! with changed keys.

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::random::Random;

use crate::compare::{Case, EARLIER, assert_conform_to};

const CASES: usize = 200;

/// Keys, each with values that Kafka takes or refuses. `-` removes the key.
const CHANGES: [(&str, &[&str]); 16] = [
    (
        "process.roles",
        &[
            "-",
            "",
            "Broker",
            "broker,",
            "broker, broker",
            "controller ,broker",
            "controller",
        ],
    ),
    (
        "node.id",
        &["-", "", "-1", "+1", "01", "1.0", "2147483648", "7"],
    ),
    ("broker.id", &["1", "2", "-1", "x"]),
    (
        "log.dirs",
        &["", "~/a,", "~/b, ~/a ,~/b", "~/a/,~//b", r"~/\u0061 b"],
    ),
    ("log.dir", &["~/z", "~/y,~/z"]),
    ("metadata.log.dir", &["~/m", "~/b", " ~/a "]),
    (
        "controller.listener.names",
        &[
            "-",
            "",
            "controller",
            "OTHER",
            "CONTROLLER,OTHER",
            "PLAINTEXT",
        ],
    ),
    (
        "controller.quorum.voters",
        &[
            "-",
            "",
            "1@h",
            "h:1",
            "x@h:1",
            "2@h:1,3@h:2",
            "1@[::1]:1",
            "1@h:1,1@g:2",
            "1@h:99999",
        ],
    ),
    (
        "controller.quorum.bootstrap.servers",
        &["-", "", "h", "h:x", "a:1, b:2", "1@h:1"],
    ),
    (
        "listeners",
        &[
            "-",
            "",
            "CONTROLLER://:9093",
            "PLAINTEXT://:9092",
            "controller://h:1,plaintext://h:2",
            "h:9092",
            "CONTROLLER://:1,PLAINTEXT://:1",
            "CONTROLLER://:1,CONTROLLER://:2",
            "CONTROLLER://[::1]:1,SSL://:2",
            "CONTROLLER://0.0.0.0:1,PLAINTEXT://0.0.0.0:2",
            "CONTROLLER://:1,PLAINTEXT://:2,OTHER://:3",
        ],
    ),
    (
        "advertised.listeners",
        &[
            "",
            "PLAINTEXT://h:1",
            "CONTROLLER://c:7",
            "PLAINTEXT://h:1,CONTROLLER://c:1",
            "PLAINTEXT://0.0.0.0:1",
            "SSL://h:1",
            "PLAINTEXT://h",
        ],
    ),
    (
        "listener.security.protocol.map",
        &[
            "",
            "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
            "controller:plaintext , plaintext:ssl",
            "PLAINTEXT:PLAINTEXT",
            "CONTROLLER:TLS",
            "CONTROLLER:PLAINTEXT,OTHER:SSL,PLAINTEXT:PLAINTEXT",
        ],
    ),
    (
        "inter.broker.listener.name",
        &["PLAINTEXT", "plaintext", "CONTROLLER", "SSL", "OTHER"],
    ),
    ("security.inter.broker.protocol", &["PLAINTEXT", "SSL"]),
    (
        "unstable.feature.versions.enable",
        &["true", "TRUE", "false", "yes", ""],
    ),
    (
        "controller.quorum.auto.join.enable",
        &["true", "false", "1"],
    ),
];

fn random_case(random: &mut Random) -> Case {
    let (roles, voters, listeners) = [
        ("broker", "2@h:9093", "PLAINTEXT://:9092"),
        ("controller", "1@h:9093,2@g:9093", "CONTROLLER://h:9093"),
        (
            "broker,controller",
            "1@h:9093",
            "PLAINTEXT://h:9092,CONTROLLER://:9093",
        ),
    ][random.below(3)];
    let mut keys = vec![
        ("process.roles", roles),
        ("node.id", "1"),
        ("listeners", listeners),
        ("controller.listener.names", "CONTROLLER"),
        (
            "log.dirs",
            random.pick(&["~/a", "~/a,~/b", "~/d3,~/d1,~/d2,~/b"]),
        ),
    ];
    let mode = random.pick(&["", "", "-s", "-N", "-I 1@h:9093:K90IZ-0DRNazJ49kCZ1EMQ"]);
    keys.push(match mode {
        "" => ("controller.quorum.voters", voters),
        _ => ("controller.quorum.bootstrap.servers", "h:9093"),
    });
    for _ in 0..random.below(3) {
        let (key, values) = CHANGES[random.below(CHANGES.len() as u64)];
        keys.retain(|(other, _)| *other != key);
        keys.extend(Some((key, random.pick(values))).filter(|(_, value)| *value != "-"));
    }
    let mut properties = String::new();
    for (key, value) in keys {
        let before = random.pick(&["", "", "  ", "# a comment\n", "! node.id=9\n", "\n"]);
        let between = random.pick(&["=", "=", " = ", ":", "\t", "=\\\n   "]);
        properties.extend([
            before,
            key,
            between,
            value,
            random.pick(&["\n", "\n", " \n", "\r\n"]),
        ]);
    }
    let release = random.pick(&["", "", "-r 3.9", "-r=4.1-IV1", "-f share.version=0"]);
    let format = format!("format -c -t=my-cluster {mode} {release}");
    let lines = vec![
        format.clone(),
        "info -c".into(),
        format + random.pick(&["", " -g"]),
    ];
    Case { properties, lines }
}

#[test]
fn answers_as_kafka_on_random_configurations() {
    assert_conform_at_random(&Release::ALL);
}

#[test]
#[ignore = "make test-nodes SUITE=releases"]
fn answers_as_earlier_releases_on_random_configurations() {
    assert_conform_at_random(&EARLIER);
}

fn assert_conform_at_random(releases: &[Release]) {
    let seed = std::env::var("KRABKA_FORMAT_SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut random = Random::new(seed);
    let cases: Vec<Case> = (0..CASES).map(|_| random_case(&mut random)).collect();
    let formatted = assert_conform_to(releases, &cases);
    assert!(
        (CASES / 4..CASES * 3 / 4).contains(&formatted),
        "{formatted}"
    );
}
