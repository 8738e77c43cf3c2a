//! Compares `check` with real nodes on values that `KafkaConfig` accepts, but that prevent a start.

use krabka_format_kafka_tests::cluster::{Host, Phase, Settings, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::kept_logs::{HEALTHY, SavedLogs};
use krabka_format_tests::storage::KafkaHome;

/// The settings of a trial, with blanks between them. The first one starts.
const TRIALS: [&str; 8] = [
    "metrics.recording.level=debug log.flush.interval.ms=0 metadata.log.segment.bytes=8388608 \
     listener.name.other.ssl.client.auth=yes log.local.retention.ms=-1",
    "metrics.recording.level=WARN",
    "metadata.log.segment.bytes=8388607",
    "log.flush.interval.ms=-1",
    "log.cleaner.min.compaction.lag.ms=6 log.cleaner.max.compaction.lag.ms=5",
    "listener.name.plaintext.ssl.client.auth=yes",
    "listener.name.controller.plain.connections.max.reauth.ms=1h",
    "remote.log.storage.system.enable=true",
];

/// Returns the exit code of `check`, and the phase that the node reaches.
fn try_node(release: Release, trial: &str, host: &mut Host) -> (i64, Phase) {
    let home = KafkaHome::with_version(release.version());
    let mut settings = Settings::combined(1, home.path());
    settings.log_directories(&[home.path().join("data").to_str().unwrap()]);
    for setting in trial.split(' ') {
        let (key, value) = setting.split_once('=').unwrap();
        settings.set(key, value);
    }
    let path = settings.write();
    let path = path.display();
    let format = format!("kafka-storage format -t 4L6g3nShT-eMCtK--X86sw --standalone -c {path}");
    home.bash(&format).assert_output(0, "Formatting");
    let checked = home.bash(&format!("kafka-storage check {path}"));
    host.start(settings.properties());
    let phase = until("the end of the start", || {
        Some(host.phase()).filter(|phase| *phase != Phase::Starting)
    });
    let cause = if phase == Phase::Ready {
        HEALTHY
    } else {
        "server-properties"
    };
    let name = trial.split('=').next().unwrap();
    SavedLogs::open(&format!("keys-{release}")).keep(name, &[cause], &host.log());
    host.stop();
    (checked.exit, phase)
}

#[test]
#[ignore = "starts sixteen nodes: make test-nodes SUITE=keys"]
fn check_refuses_exactly_what_stops_a_node() {
    let directory = tempfile::tempdir().unwrap();
    for release in [Release::V3_9_1, Release::V4_4_0] {
        let mut host = Host::new(release, &directory.path().join("log"));
        for trial in TRIALS {
            let (exit, phase) = try_node(release, trial, &mut host);
            assert_eq!(
                phase == Phase::Ready,
                trial == TRIALS[0],
                "{release}: {trial}"
            );
            assert_eq!(exit == 0, phase == Phase::Ready, "{release}: {trial}");
        }
    }
}
