//! Compares runs with several flags at once, valid and invalid. See the row "the order of checks"
//! in `docs/reference/kafka-compatibility.md`.

use krabka_format_kafka_tests::node::{Node, Quorum};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::random::Random;

use crate::both::{BothRuns, Fixture};
use crate::commands::{ID, node};
use crate::features::expected_message;
use crate::scram;
use crate::support::Comparison;

/// Returns random flags and a random quorum mode, valid or not.
fn random_flags(random: &mut Random) -> (Vec<String>, Quorum) {
    const RELEASES: [&str; 8] = ["4.3", "4.3.1", "4.0", "3.3", "3.5", "4.4", "4.4-IV1", "9"];
    const FEATURES: [&str; 22] = [
        "metadata.version=7",
        "metadata.version=6",
        "metadata.version=30",
        "metadata.version=32",
        "kraft.version=0",
        "kraft.version=1",
        "kraft.version=2",
        "transaction.version=0",
        "transaction.version=1",
        "transaction.version=3",
        "group.version=0",
        "group.version=1",
        "group.version=2",
        "eligible.leader.replicas.version=0",
        "eligible.leader.replicas.version=1",
        "eligible.leader.replicas.version=1",
        "share.version=1",
        "share.version=2",
        "share.version=3",
        "streams.version=1",
        "unknown.version=1",
        "streams.version=x",
    ];
    let mut flags = Vec::new();
    if random.below(2) == 0 {
        flags.push(format!("--release-version={}", random.pick(&RELEASES)));
    }
    for _ in 0..random.below(4) {
        let feature = random.pick(&FEATURES);
        let name = feature.split('=').next().unwrap_or(feature);
        // Repeated features have their own test.
        if !flags
            .iter()
            .any(|flag| flag.starts_with(&format!("--feature={name}=")))
        {
            flags.push(format!("--feature={feature}"));
        }
    }
    if random.below(6) == 0 {
        let scram = random.pick(&[
            "SCRAM-SHA-256=[name=a,password=p]",
            "SCRAM-SHA-256=[password=p]",
        ]);
        flags.push(format!("--add-scram={scram}"));
    }
    let quorum = match random.below(6) {
        0 => Quorum::Standalone,
        1 => Quorum::NoInitialControllers,
        2 => Quorum::InitialControllers(format!("1@localhost:9093:{ID}")),
        3 => Quorum::InitialControllers("1@localhost:x:y".to_owned()),
        _ => Quorum::Static,
    };
    (flags, quorum)
}

/// Returns whether krabka-format has Kafka's message. In a usage error, the message may have other
/// text around it.
fn has_kafka_message(both: &BothRuns, node: &Node) -> bool {
    let message = scram::expected_message(expected_message(both.kafka.message(), node));
    let line = both.our_message();
    let has_credential = node
        .flags
        .iter()
        .any(|flag| flag.starts_with("--add-scram="));
    match both.ours.code {
        // Listed: if there is a credential, the message repeats no argument.
        2 if has_credential && message.starts_with("Can't parse feature=level") => {
            line.contains("(not shown, since it may be a secret)' for '--feature")
        }
        2 => line.contains(&message),
        _ => line == message,
    }
}

/// Returns variants of the node, with only the flags that krabka-format's message can be about.
/// Listed: if there are several faults, Kafka may report a different fault first.
fn reduced_nodes(fixture: &Fixture, node: &Node, both: &BothRuns) -> Vec<Node> {
    let keep = |quorum: &Quorum, keeps_flag: &dyn Fn(&str) -> bool| {
        let mut reduced = node.clone();
        reduced.quorum = quorum.clone();
        reduced.flags.retain(|flag| keeps_flag(flag));
        reduced.log_dirs = vec![fixture.path("d")];
        reduced
    };
    let voters = &node.quorum;
    let valid_quorum = match voters {
        Quorum::InitialControllers(_) => &Quorum::NoInitialControllers,
        other => other,
    };
    match both.ours.code {
        2 => vec![
            keep(valid_quorum, &|flag| {
                flag.starts_with("--feature=") && flag.ends_with("=x")
            }),
            keep(valid_quorum, &|flag| flag.starts_with("--add-scram=")),
        ],
        4 => vec![keep(voters, &|_| false)],
        _ => {
            let named = |flag: &str| {
                let text = flag.strip_prefix("--feature=");
                text.and_then(|text| text.split_once('='))
                    .is_some_and(|(name, level)| {
                        let message = format!("No feature:{name} with feature level {level}");
                        both.our_message() == message
                    })
            };
            let is_well_formed =
                |flag: &str| !flag.ends_with("=x") && !flag.starts_with("--add-scram=");
            vec![
                keep(valid_quorum, &is_well_formed),
                keep(&Quorum::Static, &named),
                keep(valid_quorum, &named),
            ]
        }
    }
}

/// Both programs accept the same combinations of flags. If Kafka reports a different fault than
/// krabka-format, the test removes this fault. Kafka must then report the same fault as
/// krabka-format.
#[test]
fn command_lines_with_many_faults_are_refused_as_by_kafka() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let fixture = Fixture::new();
    let mut accepted = 0;
    let mut same = 0;
    let mut others = 0;
    for _ in 0..260 {
        let (flags, quorum) = random_flags(&mut random);
        let mut node = node(&fixture, &[]);
        node.flags = flags;
        node.quorum = quorum;
        node.unstable = random.below(2) == 0;
        let release = if node.unstable {
            Release::V4_4_0
        } else {
            Release::V4_3_1
        };
        let both = fixture.both(release, &node, |_| ());
        let case = format!(
            "{release}: {:?} {:?} unstable={}\n{both}",
            node.quorum, node.flags, node.unstable
        );
        comparison.equal(&case, &(both.kafka.exit == 0), &(both.ours.code == 0));
        if both.kafka.exit == 0 {
            comparison.equal(&case, &both.kafka_levels(), &both.our_levels("d"));
            accepted += 1;
        } else if has_kafka_message(&both, &node) {
            same += 1;
        } else {
            others += 1;
            let is_reproduced = reduced_nodes(&fixture, &node, &both).iter().any(|node| {
                let alone = fixture.both(release, node, |_| ());
                alone.kafka.exit != 0
                    && has_kafka_message(&alone, node)
                    && alone.our_message() == both.our_message()
            });
            comparison.check(&case, is_reproduced, || {
                "Kafka has no such message".to_owned()
            });
        }
    }
    let counts = format!("{accepted} formatted, {same} same messages, {others} different messages");
    assert!(accepted > 40 && same > 60 && others > 5, "{counts}");
    comparison.end(260);
}
