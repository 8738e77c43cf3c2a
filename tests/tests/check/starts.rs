//! Compares `check` and `doctor` with the recorded results of starting real nodes.
//! `tests/kafka/tests/starts` repeats those starts.

use std::fs;

use krabka_format_tests::combined_node::{FORMAT, STATIC, node};
use krabka_format_tests::golden::unpack;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::starts::{CaseDirectory, Outcome, SECRET, VERSIONS, cases};
use krabka_format_tests::storage::Home;
use serde_json::json;

#[test]
fn slow_finds_what_is_recorded_for_each_case() {
    assert_recorded_answers(1);
}

#[test]
fn finds_what_is_recorded_for_every_eighth_case() {
    assert_recorded_answers(8);
}

fn assert_recorded_answers(stride: usize) {
    let mut wrong = Vec::new();
    for case in cases().into_iter().step_by(stride) {
        for version in VERSIONS {
            let site = CaseDirectory::new(&case, version, Vec::new());
            site.home.write("key.p12", "");
            site.home.write("key.pem", "");
            site.write(&case.nodes);
            wrong.extend(site.check_mismatch());
            // The disk of an earlier start needs a real node.
            if case.earlier.is_none() {
                wrong.extend(site.doctor_mismatch());
                wrong.extend(contradiction(&site, case.name, case.outcome(version)));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Compares the exit codes with what the nodes did.
fn contradiction(site: &CaseDirectory<'_>, name: &str, outcome: Outcome) -> Option<String> {
    let (check, doctor) = (site.home.bash("kafka-storage check n?"), site.doctor());
    let is_alarm = check.exit != 0 || doctor.exit != 0;
    let said = format!("{check:?}");
    let says_something = is_alarm || said.contains("the listener") || said.contains("do not work");
    let agrees = match outcome {
        Outcome::Starts => !is_alarm,
        Outcome::StartsBut(_) => says_something,
        Outcome::Fails(_) => {
            is_alarm || said.contains("the class ") || said.contains("is not in super.users")
        }
    };
    (!agrees).then(|| format!("{name}: {outcome:?}: {check:?} {doctor:?}"))
}

/// The samples that only the node's machine can judge, and the words of the verdict for them.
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

/// Returns a folder with small configurations, and two tables of what Kafka did with them.
fn samples() -> Home {
    let samples = Home::bare();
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
fn each_refused_sample_is_a_fault_or_listed_as_not_checked() {
    let (samples, mut wrong) = (samples(), Vec::new());
    for [name, version, accepts, ..] in rows("cases.tsv") {
        let home = Home::with_version(&version);
        let text = fs::read(samples.path().join(format!("{name}.properties"))).unwrap();
        home.write("server.properties", text);
        let check = home.bash("kafka-storage check server.properties");
        home.bash(FORMAT);
        let doctor = home.bash("kafka-storage doctor -c server.properties");
        let left_out = NOT_CHECKED.iter().find(|(sample, _)| *sample == name);
        let agrees = match left_out {
            _ if accepts == "yes" => check.exit == 0 && doctor.exit == 0,
            None => check.exit != 0 && doctor.exit != 0,
            Some((_, words)) => {
                check.exit == 0
                    && check.stdout.contains(words)
                    && (doctor.exit != 0
                        || name.starts_with("class") && doctor.stdout.contains(words))
            }
        };
        wrong.extend((!agrees).then(|| format!("{name} {version}: {check:?} {doctor:?}")));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn doctor_judges_each_changed_configuration_of_a_used_disk() {
    for [name, version, command, node, _] in rows("on-a-disk.tsv") {
        // That row changes the release, and no key.
        if name != "downgrade" {
            let home = Home::with_version(&version);
            unpack("node-states/base.tar.gz", home.path());
            home.bash(&command).assert_output(0, "");
            let doctor = home.bash("kafka-storage doctor -c server.properties");
            assert_eq!(doctor.exit == 0, node == "starts", "{name}: {doctor:?}");
        }
    }
}

#[test]
fn doctor_names_the_line_of_a_fault_and_what_it_has_not_checked() {
    let home = node(&[
        STATIC,
        "authorizer.class.name=kafka.security.authorizer.AclAuthorizer\n",
    ]);
    home.bash("echo metric.reporters=org.example.Reporter >> server.properties");
    home.bash(FORMAT).assert_output(0, "");
    let doctor = "kafka-storage doctor -c server.properties";
    home.bash(doctor)
        .assert_output(3, "fails: server.properties:7: authorizer.class.name names");
    let answer = home.bash(&format!("{doctor} --json")).json();
    assert_valid("doctor", &answer);
    assert_eq!(answer["verdict"], "fails");
    let not_read = answer["notRead"].as_array().unwrap();
    for what in ["the network", "the class org.example.Reporter"] {
        assert!(not_read.contains(&json!(what)), "{answer}");
    }
}

#[test]
fn doctor_sees_a_static_disk_whose_voters_are_no_longer_configured() {
    let home = Home::with_version("3.9.1");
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
            let ran = home.bash(&format!(
                "{options} kafka-storage {command} server.properties"
            ));
            assert!(matches!(ran.exit, 2 | 3), "{line}: {ran:?}");
            assert!(!format!("{ran:?}").contains(SECRET), "{line}: {ran:?}");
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
    home.bash("kafka-storage check server.properties")
        .assert_output(0, "the value of listener.name.c.plain.sasl.jaas.config");
}

#[test]
fn a_seeded_entry_may_let_the_node_in() {
    let authorizer =
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    let home = node(&[STATIC, authorizer]);
    let entry = "principal=User:ANONYMOUS,host=*,operation=All,permission=Allow,resource=Cluster:kafka-cluster";
    home.bash(&format!(
        "krabka-format --kafka-layout -r 4.3 --log-dir d1 --node-id 1 --add-acl '{entry}'"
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
    for (servers, voters, of_check, of_doctor) in [
        ("localhost:9093", pair, 0, 3),
        ("localhost:9093,b:9093", "--standalone", 2, 0),
    ] {
        let servers = format!("controller.quorum.bootstrap.servers={servers}\n");
        let home = node(&[&servers, &keys]);
        let user = "--add-scram 'SCRAM-SHA-512=[name=a,password=b]'";
        home.bash(&format!("{FORMAT} {voters} {user}"))
            .assert_output(0, "");
        home.bash("kafka-storage check server.properties")
            .assert_output(of_check, "");
        home.bash("kafka-storage doctor --json -c server.properties")
            .assert_output(of_doctor, "elect no leader");
    }
}
