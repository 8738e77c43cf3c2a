//! Compares `check` and `doctor` with the recorded results of starting real nodes.
//! `tests/kafka/tests/starts` repeats those starts.

use std::fs;

use krabka_format_tests::combined_node::{FORMAT, STATIC, node};
use krabka_format_tests::golden::unpack;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::starts::{CaseDirectory, Outcome, SECRET, VERSIONS, cases};
use krabka_format_tests::storage::KafkaHome;
use serde_json::json;

#[test]
fn slow_agrees_with_each_recorded_start() {
    assert_recorded_results(1);
}

#[test]
fn agrees_with_every_eighth_recorded_start() {
    assert_recorded_results(8);
}

fn assert_recorded_results(stride: usize) {
    let mut failures = Vec::new();
    for case in cases().into_iter().step_by(stride) {
        for version in VERSIONS {
            let directory = CaseDirectory::new(&case, version, Vec::new());
            directory.home.write("key.p12", "");
            directory.home.write("key.pem", "");
            directory.write(&case.nodes);
            failures.extend(directory.check_mismatch());
            // The disk of an earlier start needs a real node.
            if case.earlier.is_none() {
                failures.extend(directory.doctor_mismatch());
                failures.extend(contradiction(&directory, case.name, case.outcome(version)));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Compares the exit codes with what the nodes did.
fn contradiction(directory: &CaseDirectory<'_>, name: &str, outcome: Outcome) -> Option<String> {
    let check = directory.home.bash("kafka-storage check --verbose n?");
    let doctor = directory.doctor();
    let has_error = check.exit != 0 || doctor.exit != 0;
    let printed = format!("{check:?}");
    let has_finding =
        has_error || printed.contains("the listener") || printed.contains("do not work");
    let agrees = match outcome {
        Outcome::Starts => !has_error,
        Outcome::StartsBut(_) => has_finding,
        Outcome::Fails(_) => {
            has_error || printed.contains("the class ") || printed.contains("is not in super.users")
        }
    };
    (!agrees).then(|| format!("{name}: {outcome:?}: {check:?} {doctor:?}"))
}

/// The samples that can be checked only on the node's machine, with the text that says so.
const NOT_CHECKED: [(&str, &str); 7] = [
    ("class-authorizer-missing", "the class org.example.Missing"),
    ("class-principal-missing", "the class org.example.Missing"),
    ("class-provider-missing", "the class org.example.Missing"),
    ("class-reporter-missing", "the class io.confluent.metrics"),
    (
        "dynamic-without-flag",
        "initial controllers of a dynamic quorum",
    ),
    ("sasl-no-jaas", "the JAAS file"),
    ("ssl-keystore-missing", "whether the named files exist"),
];

/// Returns a directory with small configurations, and two tables of what Kafka did with them.
fn samples() -> KafkaHome {
    let samples = KafkaHome::without_jars();
    unpack("starts/samples.tar.gz", samples.path());
    samples
}

fn rows(table: &str) -> Vec<[String; 5]> {
    let table = fs::read_to_string(samples().path().join(table)).unwrap();
    let row = |line: &str| {
        let fields: Vec<String> = line.split('\t').map(Into::into).collect();
        fields.try_into().expect(line)
    };
    table.lines().skip(1).map(row).collect()
}

#[test]
fn each_refused_sample_is_an_error_or_listed_as_not_checked() {
    let samples = samples();
    let mut failures = Vec::new();
    for [name, version, accepts, ..] in rows("cases.tsv") {
        let home = KafkaHome::with_version(&version);
        let text = fs::read(samples.path().join(format!("{name}.properties"))).unwrap();
        home.write("server.properties", text);
        let check = home.bash("kafka-storage check --verbose server.properties");
        home.bash(FORMAT);
        let doctor = home.bash("kafka-storage doctor -c server.properties");
        let unchecked = NOT_CHECKED.iter().find(|(sample, _)| *sample == name);
        let agrees = match unchecked {
            _ if accepts == "yes" => check.exit == 0 && doctor.exit == 0,
            None => matches!(check.exit, 2 | 3) && matches!(doctor.exit, 2 | 3),
            Some((_, message)) => {
                check.exit == 0
                    && check.stdout.contains(message)
                    && (matches!(doctor.exit, 1..=3)
                        || name.starts_with("class") && doctor.stdout.contains(message))
            }
        };
        failures.extend((!agrees).then(|| format!("{name} {version}: {check:?} {doctor:?}")));
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn doctor_predicts_a_restart_with_a_changed_configuration() {
    for [name, version, command, node, _] in rows("on-a-disk.tsv") {
        // That row changes the release, and no key.
        if name != "downgrade" {
            let home = KafkaHome::with_version(&version);
            unpack("node-states/base.tar.gz", home.path());
            home.bash(&command).assert_output(0, "");
            let doctor = home.bash("kafka-storage doctor -c server.properties");
            assert_eq!(doctor.exit == 0, node == "starts", "{name}: {doctor:?}");
        }
    }
}

#[test]
fn doctor_reports_the_line_of_an_error_and_the_unchecked_items() {
    let home = node(&[
        STATIC,
        "authorizer.class.name=kafka.security.authorizer.AclAuthorizer\n",
    ]);
    home.bash("echo metric.reporters=org.example.Reporter >> server.properties");
    home.bash(FORMAT).assert_output(0, "");
    let doctor = "kafka-storage doctor -c server.properties";
    home.bash(doctor)
        .assert_output(3, "fails: server.properties:7: authorizer.class.name names");
    let report = home.bash(&format!("{doctor} --json")).json();
    assert_valid("doctor", &report);
    assert_eq!(report["verdict"], "fails");
    let not_read = report["notRead"].as_array().unwrap();
    for what in ["the network", "the class org.example.Reporter"] {
        assert!(not_read.contains(&json!(what)), "{report}");
    }
}

#[test]
fn doctor_sees_a_static_disk_whose_voters_are_no_longer_configured() {
    let home = KafkaHome::with_version("3.9.1");
    unpack("quorums/grown-voters.tar.gz", home.path());
    let change = "sed -i 's/quorum.voters=.*/quorum.bootstrap.servers=a:1/' n1.properties";
    home.bash(&format!(
        "cd before && {change} && kafka-storage doctor -c n1.properties"
    ))
    .assert_output(3, "is the log of a static quorum");
}

#[test]
fn prints_no_secret_of_a_broken_line() {
    let module = "org.apache.kafka.common.security.plain.PlainLoginModule";
    let login = "listener.name.c.plain.sasl.jaas.config";
    for line in [
        format!("{login}=S"),
        format!("{login}=S required;"),
        format!("{login}=a.S required;"),
        format!("{login}={module} S;"),
        format!("{login}={module} required password=a S b;"),
        format!("{login}={module} required password=\"a\"S\";"),
        format!("{login}={module} required password=\"S #é\" username=S;"),
        format!("{login}={module} required; S required;"),
        format!("{login}={module} required\n  password=\"S\"\n  S=\"S\";"),
        "ssl.keystore.password=\"S\"\nssl.truststore.password=S\nssl.key.password=S".into(),
        "ssl.keystore.key=S\nssl.keystore.certificate.chain=S\nssl.truststore.certificates=S"
            .into(),
        "ssl.keystore.location=-----BEGIN PRIVATE KEY----- S".into(),
    ] {
        let line = line.replace('S', SECRET);
        let home = node(&[
            STATIC,
            "listeners=PLAINTEXT://:9092,C://:9093\ncontroller.listener.names=C\n",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,C:SASL_SSL\n",
            "sasl.enabled.mechanisms=PLAIN\nsasl.mechanism.controller.protocol=PLAIN\n",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n",
            &line,
        ]);
        for command in ["check", "check --json", "doctor -c", "doctor --json -c"] {
            let options = format!("KAFKA_OPTS=-Djavax.net.ssl.keyStorePassword={SECRET}");
            let output = home.bash(&format!(
                "{options} kafka-storage {command} server.properties"
            ));
            assert!(matches!(output.exit, 2 | 3), "{line}: {output:?}");
            assert!(
                !format!("{output:?}").contains(SECRET),
                "{line}: {output:?}"
            );
        }
    }
}

#[test]
fn check_reads_no_file_that_has_a_secret() {
    let home = node(&[
        STATIC,
        "listeners=PLAINTEXT://:9092,CONTROLLER://:9093,C://:9094\n",
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,C:SASL_SSL\n",
        "config.providers=f\nconfig.providers.f.class=",
        "org.apache.kafka.common.config.provider.FileConfigProvider\n",
        "sasl.enabled.mechanisms=PLAIN\nlistener.name.c.plain.sasl.jaas.config=${f:absent:line}\n",
        "ssl.keystore.location=absent.jks\nssl.keystore.password=${f:absent:password}\n",
    ]);
    home.bash("kafka-storage check --verbose server.properties")
        .assert_output(0, "the value of listener.name.c.plain.sasl.jaas.config");
}

#[test]
fn a_bootstrap_acl_may_replace_a_super_user() {
    let authorizer =
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    let home = node(&[STATIC, authorizer]);
    let entry = "principal=User:ANONYMOUS,host=*,operation=All,permission=Allow,resource=Cluster:kafka-cluster";
    home.bash(&format!(
        "krabka-format --kafka-version=4.3.1 -r 4.3 --log-dir d1 --node-id 1 --add-acl '{entry}'"
    ))
    .assert_output(0, "");
    home.bash("kafka-storage doctor --json -c server.properties")
        .assert_output(0, "super-user-missing");
}

#[test]
fn doctor_cannot_see_whether_the_port_of_one_of_several_voters_is_forwarded() {
    let home = node(&["controller.quorum.voters=1@a:19093,2@b:19093\n"]);
    home.bash(FORMAT).assert_output(0, "");
    home.bash("kafka-storage doctor -c server.properties")
        .assert_output(
            4,
            "unknown: server.properties:3: the listener CONTROLLER has port 9093",
        );
}

#[test]
fn the_voters_on_the_disk_decide_about_scram() {
    let keys = [
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT\n",
        "sasl.enabled.mechanisms=SCRAM-SHA-512\nsasl.mechanism.controller.protocol=SCRAM-SHA-512\n",
        "listener.name.controller.scram-sha-512.sasl.jaas.config=",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=a password=b;\n",
    ]
    .concat();
    let pair = "-I 1@localhost:9093:K90IZ-0DRNazJ49kCZ1EMQ,2@b:9093:aUARLskQTCW4qCZDtS_cwA";
    for (servers, voters, check_exit, doctor_exit) in [
        ("localhost:9093", pair, 0, 3),
        ("localhost:9093,b:9093", "--standalone", 2, 0),
    ] {
        let servers = format!("controller.quorum.bootstrap.servers={servers}\n");
        let home = node(&[&servers, &keys]);
        let user = "--add-scram 'SCRAM-SHA-512=[name=a,password=b]'";
        home.bash(&format!("{FORMAT} {voters} {user}"))
            .assert_output(0, "");
        home.bash("kafka-storage check --verbose server.properties")
            .assert_output(check_exit, "");
        home.bash("kafka-storage doctor --json -c server.properties")
            .assert_output(doctor_exit, "elect no leader");
    }
}
