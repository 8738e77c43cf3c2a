//! `doctor --kafka-version`: a node runs on one release, and then starts on another one. If it
//! fails, the printed commands run on the first release, and the node has to start with all its
//! records.

use std::fs;
use std::thread::sleep;
use std::time::{Duration, Instant};

use krabka_format_kafka_tests::cluster::{Client, Host, Phase, Settings, tool, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::KafkaHome;
use serde_json::{Value, json};

/// A change of a setting or a feature level on the running node.
#[derive(Debug, Clone, Copy)]
enum Change {
    Topic(&'static str, &'static str),
    Broker(&'static str, &'static str),
    Level(&'static str, i16, &'static str),
}

#[derive(Debug, Clone, Copy)]
struct Trial {
    from: Release,
    to: Release,
    /// The flags of the format, with Kafka's own tool.
    flags: &'static str,
    /// The log directories.
    disks: &'static [&'static str],
    changes: &'static [Change],
    /// The code that `doctor` has to give. The real node decides the verdict.
    code: Option<&'static str>,
    /// True if the advice has to lead to a start.
    is_repairable: bool,
}

const fn trial(from: Release, to: Release, flags: &'static str) -> Trial {
    Trial {
        from,
        to,
        flags,
        disks: &["d1"],
        changes: &[],
        code: None,
        is_repairable: false,
    }
}

impl Trial {
    const fn after(mut self, changes: &'static [Change]) -> Self {
        self.changes = changes;
        self
    }

    const fn reports(mut self, code: &'static str) -> Self {
        self.code = Some(code);
        self
    }

    const fn repairable(mut self) -> Self {
        self.is_repairable = true;
        self
    }
}

const LEVEL: &str = "level-not-supported";
const RECORD: &str = "record-not-supported";
const SETTING: &str = "setting-refused";
const VERSION: &str = "metadata.version";
const SMALL_SEGMENTS: &[Change] = &[Change::Topic("segment.bytes", "4000")];
const RECORDS: usize = 20;

struct Fixture {
    home: KafkaHome,
    settings: Settings,
    client: Client,
}

impl Fixture {
    fn new(trial: &Trial) -> Self {
        let home = KafkaHome::with_version(trial.to.version());
        let mut settings = Settings::combined(1, home.path());
        let disk = |name: &&str| format!("{}/{name}", home.path().display());
        let disks: Vec<String> = trial.disks.iter().map(disk).collect();
        settings.set("log.dirs", &disks.join(","));
        // 3.9.1 accepts this key beside `--standalone`.
        let voter = format!("1@{}", settings.controller_address());
        settings.unset("controller.quorum.bootstrap.servers");
        settings.set("controller.quorum.voters", &voter);
        let advertised = format!("PLAINTEXT://{}", settings.client_address());
        settings.set("advertised.listeners", &advertised);
        settings.set("initial.broker.registration.timeout.ms", "30000");
        settings.write();
        let mut arguments = vec!["format", "-t", "gTBb85_WRXu6oQgq-brTQw"];
        arguments.extend(["-c", "node-1.properties"]);
        arguments.extend(trial.flags.split_whitespace());
        tool::succeed(trial.from, home.path(), tool::STORAGE, &arguments);
        let client = Client::start(Release::V4_3_1, home.path());
        Self {
            home,
            settings,
            client,
        }
    }

    /// Returns the node if it serves, or else its log.
    fn start(&self, release: Release) -> Result<Host, String> {
        let log = self.home.path().join("node.log");
        fs::write(&log, "").unwrap();
        let mut host = Host::new(release, &log);
        host.start(self.settings.properties());
        let deadline = Instant::now() + Duration::from_mins(2);
        while host.phase() == Phase::Starting && Instant::now() < deadline {
            sleep(Duration::from_millis(100));
        }
        if host.phase() == Phase::Ready {
            Ok(host)
        } else {
            Err(host.log())
        }
    }

    fn call(&mut self, call: &str, members: Value) -> Value {
        let config = json!({"bootstrap.servers": self.settings.client_address()});
        self.client.succeed(&config, call, members)
    }

    fn fill(&mut self, changes: &[Change]) {
        let topic = json!({"topic": "t", "partitions": 1});
        self.call("createTopic", topic);
        let values: Vec<String> = (0..RECORDS).map(|number| number.to_string()).collect();
        self.call("produce", json!({"topic": "t", "values": values}));
        for change in changes {
            match *change {
                Change::Topic(key, value) => self.call(
                    "alterConfig",
                    json!({"type": "TOPIC", "name": "t", "key": key, "value": value}),
                ),
                Change::Broker(key, value) => self.call(
                    "alterConfig",
                    json!({"type": "BROKER", "name": "", "key": key, "value": value}),
                ),
                Change::Level(feature, level, kind) => self.call(
                    "updateFeature",
                    json!({"feature": feature, "level": level, "type": kind}),
                ),
            };
        }
    }

    /// Runs `doctor` through both programs, which have to agree.
    fn run_doctor(&self, trial: &Trial) -> Value {
        let version = trial.to;
        let disks = trial.disks.join(" ");
        let plain = format!("krabka-format doctor --json --kafka-version {version} {disks}");
        let plain = self.home.bash(&plain).json();
        let drop_in = "kafka-storage doctor --json -c node-1.properties";
        let answer = self.home.bash(drop_in).json();
        assert_eq!(answer["assumed"]["kafkaVersion"], version.version());
        // Only the configuration says whether unstable levels are allowed.
        let is_undecided =
            plain["verdict"] == "unknown" && plain.to_string().contains("only with unstable.");
        assert!(
            is_undecided || plain["verdict"] == answer["verdict"],
            "{plain:#}{answer:#}"
        );
        answer
    }

    /// Starts the second release on the disks, and puts them back. Returns the verdict.
    fn check_verdict(&mut self, trial: &Trial) -> &'static str {
        let answer = self.run_doctor(trial);
        self.home
            .bash("mkdir kept && cp -a d? kept")
            .assert_output(0, "");
        let verdict = match self.start(trial.to) {
            Ok(_node) => {
                let read = self.call("consume", json!({"topic": "t", "count": RECORDS}));
                assert_eq!(read.as_array().unwrap().len(), RECORDS, "{trial:?}");
                "starts"
            }
            Err(log) => {
                let lines = findings(&answer).filter_map(|found| found["kafkaLogs"].as_str());
                for line in lines {
                    assert!(log.contains(line), "{line} is not in:\n{log}");
                }
                "fails"
            }
        };
        assert_eq!(answer["verdict"], verdict, "{trial:?}: {answer:#}");
        let put_back = "rm -r d? && mv kept/* . && rmdir kept";
        self.home.bash(put_back).assert_output(0, "");
        verdict
    }

    /// Follows the remedies, with Kafka's own tools.
    fn apply_remedies(&mut self, trial: &Trial) {
        let answer = self.run_doctor(trial);
        let text = |member| findings(&answer).filter_map(move |found| found[member].as_str());
        let (online, offline): (Vec<&str>, Vec<&str>) =
            text("command").partition(|command| command.contains("--bootstrap-server"));
        for command in offline {
            self.home.bash(command).assert_output(0, "");
        }
        let needs_snapshot = text("remedy").any(|remedy| remedy.contains("written a snapshot"));
        if needs_snapshot {
            (self.settings).set("metadata.log.max.snapshot.interval.ms", "1000");
        }
        let mut node = self.start(trial.from).unwrap();
        for command in online {
            self.run_tool(trial.from, command);
        }
        until("doctor to have no objection", || {
            let doctor = "kafka-storage doctor -c node-1.properties --kafka-version";
            let output = self.home.bash(&format!("{doctor} {}", trial.to));
            (output.exit == 0).then_some(())
        });
        node.stop();
    }

    fn run_tool(&self, release: Release, command: &str) {
        let (name, arguments) = command.split_once(' ').unwrap();
        let main = match name {
            "kafka-configs.sh" => "kafka.admin.ConfigCommand",
            "kafka-features.sh" => "org.apache.kafka.tools.FeatureCommand",
            _ => panic!("no such tool: {command}"),
        };
        let broker = self.settings.client_address();
        let script = format!("BROKER={broker}; printf '%s\\n' {arguments}");
        let words = self.home.bash(&script).stdout;
        let words: Vec<&str> = words.lines().collect();
        tool::succeed(release, self.home.path(), main, &words);
    }
}

fn findings(answer: &Value) -> impl Iterator<Item = &Value> {
    answer["findings"].as_array().unwrap().iter()
}

fn run(trial: &Trial) {
    let mut fixture = Fixture::new(trial);
    let mut node = fixture.start(trial.from).unwrap();
    fixture.fill(trial.changes);
    node.stop();
    drop(node);
    let answer = fixture.run_doctor(trial);
    let mut codes = findings(&answer).filter_map(|found| found["code"].as_str());
    let code = codes.find(|code| [LEVEL, RECORD, SETTING].contains(code));
    let verdict = fixture.check_verdict(trial);
    println!(
        "{} to {}, {:?}: {verdict}",
        trial.from, trial.to, trial.flags
    );
    assert_eq!(code, trial.code, "{trial:?}: {answer:#}");
    if trial.is_repairable {
        assert_eq!(verdict, "fails");
        fixture.apply_remedies(trial);
        assert_eq!(fixture.check_verdict(trial), "starts");
    }
}

#[test]
fn a_small_segment_stops_the_upgrade_until_it_is_raised() {
    let upgrade = trial(Release::V3_9_1, Release::V4_4_0, "").after(SMALL_SEGMENTS);
    run(&upgrade.reports(SETTING).repairable());
}

macro_rules! trials {
    ($($name:ident: $trial:expr;)+) => {$(
        #[test]
        #[ignore = "needs many releases of Kafka: make test-nodes SUITE=upgrades"]
        fn $name() {
            run(&const { $trial });
        }
    )+};
}

trials! {
    a_plain_upgrade_starts: trial(Release::V3_9_1, Release::V4_3_1, "");
    accepts_small_segments_on_4_0: trial(Release::V3_9_1, Release::V4_0_0, "").after(SMALL_SEGMENTS);
    reports_small_segments_on_4_1: trial(Release::V3_9_1, Release::V4_1_1, "").after(SMALL_SEGMENTS).reports(SETTING);
    reports_small_default_segments: trial(Release::V3_9_1, Release::V4_3_1, "")
        .after(&[Change::Broker("log.segment.bytes", "4000")]).reports(SETTING);
    accepts_a_removed_setting: trial(Release::V3_9_1, Release::V4_3_1, "")
        .after(&[Change::Topic("message.downconversion.enable", "false")]);
    repairs_an_obsolete_level: trial(Release::V3_9_1, Release::V4_3_1, "-r 3.3-IV0").reports(LEVEL).repairable();
    repairs_an_obsolete_level_record: trial(Release::V3_9_1, Release::V4_4_0, "-r 3.3-IV0")
        .after(&[Change::Level(VERSION, 21, "UPGRADE")]).reports(RECORD).repairable();
    repairs_an_old_bootstrap_file_on_4_0: trial(Release::V3_9_1, Release::V4_0_0, "-r 3.3-IV0")
        .after(&[Change::Level(VERSION, 21, "UPGRADE")]).reports(RECORD).repairable();
    accepts_two_disks_of_3_6: Trial { disks: &["d1", "d2"], ..trial(Release::V3_6_2, Release::V3_9_1, "") };
    reports_a_downgrade_at_the_new_level: trial(Release::V4_3_1, Release::V4_1_1, "").reports(LEVEL);
    accepts_a_downgrade_at_the_old_level: trial(Release::V4_3_1, Release::V3_9_1, "-r 3.9");
    accepts_a_4_4_downgrade_at_the_old_level: trial(Release::V4_4_0, Release::V4_1_1, "-r 4.1");
    reports_a_4_4_downgrade_at_the_new_level: trial(Release::V4_4_0, Release::V4_3_1, "").reports(LEVEL);
    reports_a_downgrade_with_a_later_feature: trial(Release::V4_3_1, Release::V4_0_0, "-r 4.0 -f streams.version=1").reports(LEVEL);
    repairs_a_downgrade_with_a_disabled_feature: trial(Release::V4_3_1, Release::V4_0_0, "-r 4.0")
        .after(&[
            Change::Level("streams.version", 1, "UPGRADE"),
            Change::Level("streams.version", 0, "SAFE_DOWNGRADE"),
        ])
        .reports(RECORD).repairable();
    repairs_a_downgrade_by_lowering_the_level: trial(Release::V4_2_0, Release::V4_1_1, "-r 4.1")
        .after(&[Change::Level(VERSION, 29, "UPGRADE")]).reports(LEVEL).repairable();
    repairs_a_downgrade_with_a_new_bootstrap_file: trial(Release::V4_1_1, Release::V4_0_0, "").reports(LEVEL).repairable();
    reports_a_downgrade_with_a_dynamic_quorum: trial(Release::V3_9_1, Release::V3_8_1, "--standalone").reports(LEVEL);
}
