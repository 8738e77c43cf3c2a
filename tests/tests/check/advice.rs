//! Tests that the advice of `check` about volumes and renaming is safe to follow.

use krabka_format_tests::golden;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

const DATA: &str = "/var/lib/kafka/data";

/// Each image, its `VOLUME` for data, and the paths at which its user can write to a new volume. They
/// are from the Dockerfiles.
const IMAGES: [(&str, Option<&str>, &[&str]); 3] = [
    (
        "apache/kafka:4.3.1",
        Some(DATA),
        &[DATA, "/var/lib/kafka", "/tmp"],
    ),
    (
        "confluentinc/cp-kafka:8.0.0",
        Some(DATA),
        &[DATA, "/var/lib/kafka", "/tmp"],
    ),
    ("apache/kafka-native:4.3.1", None, &["/tmp"]),
];

fn check(file: &str, text: &str) -> ScriptOutput {
    let home = KafkaHome::without_jars();
    home.write(file, text);
    home.bash(&format!("krabka-format check --strict {file}"))
}

fn check_service(image: &str, volume: &str, log_dirs: &str) -> ScriptOutput {
    let text = golden::text("deployments/compose-image-volume-advice-followed/compose.yaml")
        .replace("apache/kafka:4.3.1", image)
        .replace(DATA, log_dirs)
        .replace("data:/var/lib/kafka", &format!("data:{volume}"));
    check("compose.yaml", &text)
}

/// Returns the path that follows the last occurrence of `prefix`.
fn path_after<'a>(text: &'a str, prefix: &str) -> Option<&'a str> {
    text.rsplit_once(prefix)?.1.split([',', '.', ' ']).next()
}

#[test]
fn advises_only_a_volume_that_the_node_reaches_and_can_write() {
    for (image, image_volume, writable) in IMAGES {
        for volume in [
            DATA,
            "/var/lib/kafka",
            "/data",
            "/bitnami/kafka",
            "/srv/other",
        ] {
            for path in [
                DATA,
                "/var/lib/kafka/data/a",
                "/var/lib/kafka",
                "/data/a",
                "/tmp/a",
            ] {
                let advice = check_service(image, volume, path).stderr;
                let volume = path_after(&advice, "a new volume at ")
                    .or_else(|| path_after(&advice, "mount the volume at "))
                    .or_else(|| path_after(&advice, "a volume at "))
                    .unwrap_or(volume);
                let path = path_after(&advice, "KAFKA_LOG_DIRS=").unwrap_or(path);
                let overlaps = |inner: &str| path.starts_with(inner) || inner.starts_with(path);
                let is_hidden =
                    image_volume.is_some_and(|inner| overlaps(inner) && inner != volume);
                assert!(
                    path.starts_with(volume) && writable.contains(&volume) && !is_hidden,
                    "{image} {volume} {path}: {advice}"
                );
                assert_eq!(check_service(image, volume, path).stderr, "");
            }
        }
    }
}

#[test]
fn finds_each_hidden_directory_and_no_other() {
    for (volume, log_dirs, exit) in [
        ("/var/lib", DATA, 3),
        ("/var/lib/kafka/", "/tmp/a,/var/lib/kafka/data/b", 3),
        ("/var/lib/kafka", "/var/lib/kafka/data-1", 0),
        ("/var/lib/kafka/data/", DATA, 0),
    ] {
        let output = check_service("apache/kafka:4.3.1", volume, log_dirs);
        assert_eq!(output.exit, exit, "{volume} {log_dirs}: {output:?}");
    }
}

#[test]
fn warns_if_renaming_a_variable_would_orphan_existing_data() {
    let text = golden::text("deployments/advice-2-log-dirs/compose.yaml");
    for name in [
        "CFG_LOG_DIR",
        "CFG_METADATA_LOG_DIR",
        "CFG_BROKER_ID",
        "LOGS_DIRS",
    ] {
        check("compose.yaml", &text.replace("CFG_LOG_DIRS", name)).assert_output(0, "that has run");
    }
}
