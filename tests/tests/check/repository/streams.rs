//! Tests input from pipes and standard input.

use krabka_format_tests::storage::KafkaHome;
use serde_json::json;

use super::{INVALID_LINE, check, compose, manifests, verdicts};

#[test]
fn does_not_hang_on_a_fifo_without_a_writer() {
    let home = KafkaHome::without_jars();
    home.write("r/compose.yaml", compose(""));
    home.bash("cd r; mkfifo pipe.yaml .gitignore; ln -s pipe.yaml link.yaml");
    assert_eq!(verdicts(&home, "r"), ["r/compose.yaml sound 1"]);
    home.bash("timeout 100 krabka-format check r/pipe.yaml")
        .assert_output(4, "timed out");
    assert_eq!(check(&home, "<(sleep 3; cat r/compose.yaml)")["nodes"], 1);
    home.bash("mkfifo r/.env");
    assert_eq!(verdicts(&home, "r"), ["r/compose.yaml incomplete 0"]);
}

#[test]
fn slow_reads_a_long_stream() {
    let home = KafkaHome::without_jars();
    let other = |number| {
        let data = "x".repeat(100_000);
        format!(
            "apiVersion: v1\nkind: Secret\nmetadata: {{name: s{number}}}\ndata: {{a: {data}}}\n---\n"
        )
    };
    let others: String = (0..400).map(other).collect();
    home.write(
        "long",
        others + &manifests("bus", 2, INVALID_LINE).join("---\n"),
    );
    let text = std::fs::read_to_string(home.path().join("long")).unwrap();
    let line = text.lines().position(|line| line.contains("many")).unwrap() + 1;
    let findings = &check(&home, "- <long")["findings"];
    assert_eq!(findings.as_array().unwrap().len(), 1, "{findings}");
    assert_eq!(findings[0]["line"], line);
}

#[test]
fn limits_a_stream_and_reads_concatenated_json() {
    let home = KafkaHome::without_jars();
    home.bash("head -c 67108865 /dev/zero | krabka-format check -")
        .assert_output(2, "longer than 64 MiB");
    let map = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "bus-id"},
        "data": {"CLUSTER_ID": "4L6g3nShT-eMCtK--X86sw"}});
    let other = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "}{\""}});
    let [service, _, pods] = manifests("bus", 2, "");
    home.write("k.yaml", [pods, service].join("---\n"));
    for stream in [format!("{other}{map}"), format!("{other:#}\n{map:#}\n")] {
        home.write("a.json", stream);
        assert_eq!(verdicts(&home, "k.yaml a.json"), ["k.yaml sound 2"]);
    }
}
