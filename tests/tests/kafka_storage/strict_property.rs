//! INV-14 on random configurations, flags and disks: if `--strict` writes and exits with 0, then
//! neither the format, nor `doctor` or `check`, predicts a failure. `KRABKA_FORMAT_SEED` sets the
//! seed.

use std::{env, fs};

use krabka_format_formatter::Code;
use krabka_format_tests::format_cases::{Case, Cluster, Disks, Member};
use krabka_format_tests::memory::SEED_VARIABLE;
use krabka_format_tests::random::Random;
use krabka_format_tests::storage::ScriptOutput;
use krabka_format_tests::tree::Tree;
use serde_json::Value;

const ROUNDS: usize = 200;
const VERSIONS: [&str; 4] = ["3.9.1", "4.1.1", "4.3.1", "4.4.0"];

/// Lines that are appended to a configuration. Some are harmless.
const SETTINGS: [&str; 12] = [
    "num.partitions=3",
    "num.partitions=three",
    "num.io.threads=0",
    "log.retention.hours=168 # one week",
    "\u{a0}log.retention.ms=-1",
    "auto.create.topics.enable=\"false\"",
    "advertised.listeners=CLIENT://0.0.0.0:9092",
    "inter.broker.listener.name=INTERNAL",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "listener.security.protocol.map=CLIENT:SSL,CONTROLLER:SSL",
    "sasl.enabled.mechanisms=PLAIN",
    "zookeeper.session.timeout.ms=18000",
];

/// Words of the notes that predict a failure, whatever severity the format gives them.
const FAILURE_PHRASES: [&str; 5] = [
    "Do not start",
    "stray",
    "does not start",
    "cannot log in",
    "Warning: ",
];

fn draw<T: Copy>(random: &mut Random, from: &[T]) -> T {
    from[random.below(from.len().try_into().unwrap())]
}

/// Leaves the files of a first run. Returns false if Kafka's tool refuses the format too.
fn simulate_first_run(cluster: &Cluster, member: &Member) -> bool {
    let format = cluster.home.bash(&cluster.format_command(member, false));
    if format.exit != 0 {
        assert_eq!(format.exit, 1, "{format:#?}");
        return false;
    }
    for name in ["a", "b"].into_iter().filter(|_| member.is_broker) {
        let directory = cluster.directory(member, name);
        let partition = directory.join(format!("topic-{name}-0"));
        fs::create_dir(&partition).unwrap();
        fs::write(partition.join("00000000000000000000.log"), "").unwrap();
        fs::write(directory.join("recovery-point-offset-checkpoint"), "0\n0\n").unwrap();
    }
    true
}

/// Returns what the format, `doctor` and `check` predict for a node that the format has written.
fn predictions(cluster: &Cluster, member: &Member, format: &ScriptOutput) -> Vec<String> {
    let mut predictions = Vec::new();
    let is_prediction = |line: &&str| FAILURE_PHRASES.iter().any(|words| line.contains(words));
    predictions.extend(
        format
            .stderr
            .lines()
            .filter(is_prediction)
            .map(|line| format!("format: {line}")),
    );

    let file = member.file();
    let version = format!("--kafka-version {}", cluster.case.kafka);
    let doctor = cluster
        .home
        .bash(&format!("krabka-format doctor -c {file} {version} --json"))
        .json();
    if doctor["verdict"] == "fails" || doctor["verdict"] == "degraded" {
        predictions.push(format!("doctor: {}", doctor["findings"]));
    }

    cluster
        .home
        .write("one.nodes", cluster.format_command(member, true));
    // `check` reads a line as a first format, which the format of an added disk is not.
    let line_file = (cluster.case.disks != Disks::AddedDisk).then_some("one.nodes");
    for path in [file.as_str()].into_iter().chain(line_file) {
        let check = cluster
            .home
            .bash(&format!("krabka-format check {path} {version} --json"))
            .json();
        let findings = check["findings"].as_array().unwrap().iter();
        // One node's line cannot show the rest of its cluster.
        let is_error = |finding: &&Value| {
            let code = Code::from_name(finding["code"].as_str().unwrap()).unwrap();
            let needs_other_lines = matches!(code, Code::NoFirstVoter | Code::VoterWithoutNode);
            !code.is_note() && !needs_other_lines
        };
        predictions.extend(
            findings
                .filter(is_error)
                .map(|finding| format!("check: {finding}")),
        );
    }
    predictions
}

#[test]
fn a_strict_format_that_writes_has_no_predicted_failure() {
    let seed = env::var(SEED_VARIABLE).map_or(1, |seed| seed.parse().unwrap());
    let mut random = Random::new(seed);
    let all = Case::all(&VERSIONS);
    let mut written = 0;
    let mut violations = Vec::new();
    for _ in 0..ROUNDS {
        // Most combinations have several mistakes, and any one of them would refuse the format.
        let candidates = (0..12).map(|_| draw(&mut random, &all));
        let case = candidates.min_by_key(Case::mistakes).unwrap();
        let mut ports = 19_000..;
        let mut cluster = Cluster::new(case, || ports.next().unwrap());
        let member = draw(&mut random, &cluster.members);
        cluster
            .members
            .retain(|other| other.is_controller || other.id == member.id);
        let has_history = |member| simulate_first_run(&cluster, member);
        if case.disks.have_history() && !cluster.members.iter().all(has_history) {
            continue;
        }
        cluster.change_disks();
        let setting = if random.below(3) == 0 {
            random.pick(&SETTINGS)
        } else {
            ""
        };
        cluster
            .home
            .write(&member.file(), cluster.configuration(&member) + setting);

        let before = Tree::capture(cluster.home.path());
        let format = cluster.home.bash(&cluster.format_command(&member, true));
        let has_written = !before
            .differences(&Tree::capture(cluster.home.path()))
            .is_empty();
        let description = format!("node {} of {case:?} with {setting:?}", member.id);
        if format.exit != 0 {
            assert_eq!(format.exit, 1, "{description}: {format:#?}");
            assert!(!has_written, "a refusal has written: {description}");
            // The simulated run leaves partitions that no metadata log lists.
            let is_valid = case.mistakes() == 0 && setting.is_empty() && !case.disks.have_history();
            assert!(
                !is_valid,
                "a valid format is refused: {description}: {format:#?}"
            );
        } else if has_written {
            written += 1;
            let found = predictions(&cluster, &member, &format);
            violations.extend(found.first().map(|first| format!("{description}: {first}")));
        }
    }
    assert!(
        written >= ROUNDS / 10,
        "only {written} formats have written"
    );
    let count = violations.len();
    assert!(
        violations.is_empty(),
        "seed {seed}: {count} of {written} formats break INV-14:\n{}",
        violations.join("\n")
    );
}
