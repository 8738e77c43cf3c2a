//! Checks two rows of the table in docs/reference/files.md: how Kafka 4.3.1 and 4.4.0 start from
//! the files of `--krabka-version`. Each starts with `--initial-controllers`, and as a static quorum. `doctor`
//! has to report what they lose, before and after the start.

use std::path::Path;

use krabka_format_kafka_tests::cluster::{Client, Node, Settings, dump, tool};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;
use serde_json::{Value, json};

const CLUSTER_ID: &str = "--cluster-id=5L6g3nShT-eMCtK--X86sw";
const DIRECTORY_ID: &str = "Rida5LSZTc6cU44xMaLsmQ";
const FOR_KRABKA: &str = "--krabka-version=1.0";
const SCRAM: &str = "--add-scram=SCRAM-SHA-256=[name=alice,salt=\"c2FsdA==\",password=secret]";

/// The metadata log begins with the same records as after Kafka's own formatter, in the same order.
/// `CONFIG_RECORD` comes after the bootstrap records.
#[test]
fn kafka_4_4_0_reads_a_zero_checkpoint_like_its_own() {
    let ours = Case::new(Release::V4_4_0);
    let voter = format!(
        "--initial-controllers=1@{}:{DIRECTORY_ID}",
        ours.settings.controller_address()
    );
    ours.format(&[FOR_KRABKA, &voter, SCRAM]);
    let our_records = ours.first_records();
    assert_eq!(our_records[0]["type"], "BEGIN_TRANSACTION_RECORD");

    let kafka = Case::new(Release::V4_4_0);
    let voter = format!(
        "--initial-controllers=1@{}:{DIRECTORY_ID}",
        kafka.settings.controller_address()
    );
    let properties = kafka.settings.write();
    let arguments = [
        "format",
        "--config",
        properties.to_str().unwrap(),
        CLUSTER_ID,
        "--release-version=4.1",
        &voter,
        SCRAM,
    ];
    tool::succeed(
        Release::V4_4_0,
        kafka.context.dir(),
        tool::STORAGE,
        &arguments,
    );
    assert_eq!(our_records, kafka.first_records());
    let names: Vec<&Value> = our_records.iter().map(|record| &record["type"]).collect();
    assert_eq!(
        names[names.len() - 3..],
        [
            "USER_SCRAM_CREDENTIAL_RECORD",
            "CONFIG_RECORD",
            "END_TRANSACTION_RECORD"
        ]
    );
}

/// 4.3 does not have KIP-1170: it reads the voters from the zero checkpoint,
/// but not the bootstrap records.
#[test]
fn kafka_4_3_1_reads_only_the_voters_of_a_zero_checkpoint() {
    let case = Case::new(Release::V4_3_1);
    let voter = format!(
        "--initial-controllers=1@{}:{DIRECTORY_ID}",
        case.settings.controller_address()
    );
    case.format(&[FOR_KRABKA, &voter, SCRAM]);
    assert_eq!(case.features(), [("metadata.version".to_owned(), 30)]);
    let text = dump::text(case.release, case.context.dir(), &case.log());
    assert!(
        text.contains(&format!("\"voterDirectoryId\":\"{DIRECTORY_ID}\"")),
        "{text}"
    );
    assert!(!text.contains("USER_SCRAM_CREDENTIAL_RECORD"), "{text}");
}

/// For a static quorum, a format for krabka writes neither a `bootstrap.checkpoint`
/// nor a zero checkpoint. So Kafka starts with its own defaults.
#[test]
fn a_static_quorum_starts_from_the_defaults_of_kafka() {
    for (release, level) in [(Release::V4_3_1, 30), (Release::V4_4_0, 33)] {
        let mut case = Case::new(release);
        let voters = format!("1@{}", case.settings.controller_address());
        case.settings.set("controller.quorum.voters", &voters);
        case.settings.unset("controller.quorum.bootstrap.servers");
        case.format(&[FOR_KRABKA, SCRAM]);
        assert_eq!(
            case.features(),
            [("metadata.version".to_owned(), level)],
            "{release}"
        );
        let text = dump::text(release, case.context.dir(), &case.log());
        assert!(!text.contains("USER_SCRAM_CREDENTIAL_RECORD"), "{text}");
        let loss = case.reported_loss(false).expect("doctor reports it");
        assert!(loss.contains("the user alice, group.version=1"), "{loss}");
    }
}

/// If no broker is named, Kafka gets the levels and the user from `bootstrap.checkpoint`, once.
#[test]
fn a_static_quorum_gets_what_a_format_without_a_version_was_given() {
    for release in [Release::V4_3_1, Release::V4_4_0] {
        let mut case = Case::new(release);
        let voters = format!("1@{}", case.settings.controller_address());
        case.settings.set("controller.quorum.voters", &voters);
        case.settings.unset("controller.quorum.bootstrap.servers");
        case.format(&[SCRAM]);
        assert_eq!(case.reported_loss(true), None, "{release}");
        assert_eq!(case.features()[0], ("metadata.version".to_owned(), 27));
        let text = dump::text(release, case.context.dir(), &case.log());
        assert_eq!(text.matches("USER_SCRAM_CREDENTIAL_RECORD").count(), 1);
        assert_eq!(case.reported_loss(false), None, "{release}");
    }
}

#[test]
fn doctor_reports_what_4_3_1_loses_until_it_is_added() {
    let case = Case::new(Release::V4_3_1);
    case.format_standalone("3.9");
    assert!(
        case.reported_loss(true)
            .is_some_and(|text| text.contains("alice"))
    );
    case.with_client(|client, config| {
        assert_eq!(
            client.succeed(config, "describeScram", json!({})),
            json!([])
        );
    });
    assert!(
        case.reported_loss(false)
            .is_some_and(|text| text.ends_with("was bootstrapped without the user alice"))
    );
    case.with_client(|client, config| {
        client.succeed(config, "upsertScram", alice());
    });
    assert_eq!(case.reported_loss(false), None);
}

#[test]
fn doctor_reports_no_user_that_4_4_0_took_and_somebody_removed() {
    let case = Case::new(Release::V4_4_0);
    case.format_standalone("4.1");
    assert_eq!(case.reported_loss(true), None);
    case.with_client(|client, config| {
        assert_eq!(
            client.succeed(config, "describeScram", json!({})),
            json!(["alice"])
        );
        client.succeed(config, "deleteScram", alice());
    });
    assert_eq!(case.reported_loss(false), None);
}

/// The node itself has the user, but the log has nothing for other nodes.
#[test]
fn doctor_reports_that_3_9_1_keeps_the_records_out_of_its_log() {
    let case = Case::new(Release::V3_9_1);
    case.format_standalone("3.9");
    assert!(
        case.reported_loss(true)
            .is_some_and(|text| text.contains("nodes that join"))
    );
    case.with_client(|client, config| {
        assert_eq!(
            client.succeed(config, "describeScram", json!({})),
            json!(["alice"])
        );
    });
    let text = dump::text(Release::V4_3_1, case.context.dir(), &case.log());
    assert!(text.contains("REGISTER_BROKER_RECORD"), "{text}");
    assert!(!text.contains("FEATURE_LEVEL_RECORD"), "{text}");
    assert!(!text.contains("USER_SCRAM_CREDENTIAL_RECORD"), "{text}");
    assert!(
        case.reported_loss(false)
            .is_some_and(|text| text.contains("nodes that join"))
    );
}

/// The failed start leaves an election in the log. The next start reads the file again.
#[test]
fn doctor_reports_a_refused_bootstrap_file_after_a_failed_start() {
    let case = Case::new(Release::V4_4_0);
    let data = case.context.path("data");
    let address = case.settings.controller_address();
    let format = format!(
        "{CLUSTER_ID} --node-id=1 --log-dir={data} --kafka-version=4.4.0 -r 4.5-IV0 \
         --unstable-feature-versions-enable --standalone --controller-listener={address}"
    );
    let words: Vec<&str> = format.split(' ').collect();
    case.context.run(&words).assert_code(0);
    for _ in 0..2 {
        let log = Node::start(case.release, &case.settings).failed();
        assert!(log.contains("only supports versions 7-33"), "{log}");
        // Without the configuration, it is not known whether the node allows unstable versions.
        case.context
            .run(&["doctor", "--kafka-version=4.4.0", &data])
            .assert_code(4)
            .assert_stdout_contains("bootstrap.checkpoint has metadata.version=34");
    }
}

fn alice() -> Value {
    json!({"user": "alice", "mechanism": "SCRAM-SHA-256", "password": "secret", "iterations": 4096})
}

/// One node that is both broker and controller, formatted with release 4.1. So
/// its feature levels differ from the defaults of the tested releases.
struct Case {
    context: Context,
    release: Release,
    settings: Settings,
}

impl Case {
    fn new(release: Release) -> Self {
        let context = Context::new(Form::Native);
        let mut settings = Settings::combined(1, context.dir());
        settings.log_directories(&[&context.path("data")]);
        Self {
            context,
            release,
            settings,
        }
    }

    fn format(&self, arguments: &[&str]) {
        let data = format!("--log-dir={}", self.context.path("data"));
        let common = [CLUSTER_ID, "--node-id=1", "--release-version=4.1", &data];
        self.context
            .invocation(&[&common, arguments].concat())
            .variable("KRABKA_VERSION", "")
            .run()
            .assert_code(0);
    }

    fn format_standalone(&self, release_version: &str) {
        let line = format!(
            "{CLUSTER_ID} {FOR_KRABKA} --node-id=1 -r {release_version} {SCRAM} --log-dir={} --standalone \
             --controller-listener={}",
            self.context.path("data"),
            self.settings.controller_address()
        );
        let words: Vec<&str> = line.split(' ').collect();
        self.context.run(&words).assert_code(0);
    }

    /// Starts the node, lets a client talk to it, and stops it.
    fn with_client(&self, action: impl FnOnce(&mut Client, &Value)) {
        let node = Node::start(self.release, &self.settings).ready_with_retries();
        let config = json!({"bootstrap.servers": self.settings.client_address()});
        action(
            &mut Client::start(Release::V4_4_0, self.context.dir()),
            &config,
        );
        node.stop();
    }

    /// Returns what `doctor` says is lost, or `None` if its verdict is `starts`.
    fn reported_loss(&self, names_release: bool) -> Option<String> {
        let mut words = vec!["doctor".into(), "--json".into(), self.context.path("data")];
        if names_release {
            words.push(format!("--kafka-version={}", self.release));
        }
        let answer: Value = serde_json::from_str(&self.context.run(&words).stdout).unwrap();
        assert_eq!(answer["assumed"]["broker"], "kafka", "{answer:#}");
        if answer["verdict"] == "starts" {
            return None;
        }
        assert_eq!(answer["verdict"], "degraded", "{answer:#}");
        let finding = &answer["findings"][0];
        assert_eq!(finding["code"], "seed-lost", "{answer:#}");
        finding["message"].as_str().map(Into::into)
    }

    /// Starts the node, and stops it once it is ready. Returns the metadata
    /// records up to the end of the first transaction.
    fn first_records(&self) -> Vec<Value> {
        Node::start(self.release, &self.settings)
            .ready_with_retries()
            .stop();
        let mut records = self.records();
        let end = records
            .iter()
            .position(|record| record["type"] == "END_TRANSACTION_RECORD");
        records.truncate(end.expect("a transaction ends") + 1);
        records
    }

    /// Returns the feature levels at the beginning of the metadata log.
    fn features(&self) -> Vec<(String, i64)> {
        let level = |record: &Value| {
            let data = &record["data"];
            let name = data["name"].as_str().unwrap().to_owned();
            (name, data["featureLevel"].as_i64().unwrap())
        };
        let levels = self.first_records().into_iter();
        levels
            .filter(|record| record["type"] == "FEATURE_LEVEL_RECORD")
            .map(|record| level(&record))
            .collect()
    }

    fn records(&self) -> Vec<Value> {
        dump::records(self.release, self.context.dir(), &self.log())
    }

    fn log(&self) -> String {
        let metadata = self.context.path("data/__cluster_metadata-0");
        let log = Path::new(&metadata).join("00000000000000000000.log");
        log.to_str().unwrap().to_owned()
    }
}
