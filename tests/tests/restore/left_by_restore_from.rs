//! The disks that `--restore-from` and `repair --old-log` of 0.9.0 have left must still open.
//! `tests/data/cold-clusters/README.md` describes them.

use serde_json::{Value, json};

use crate::Cluster;

const ARCHIVE: &str = "restore-from-4.3.1";

fn codes(answer: &Value) -> Vec<&str> {
    let findings = answer["findings"].as_array().unwrap().iter();
    findings.map(|it| it["code"].as_str().unwrap()).collect()
}

#[test]
fn a_finished_run_opens_whole() {
    let cluster = Cluster::unpack(ARCHIVE);
    let before = cluster.files();
    let doctor = cluster.run_json("doctor", "n1");
    assert_eq!(doctor["verdict"], "starts");
    assert_eq!(codes(&doctor), ["restored-empty"]);
    cluster.shell("krabka-format dump --verify n1; krabka-format info n1");
    let (source, restored) = (cluster.state("n0"), cluster.state("n1"));
    for topic in ["e", "t", "u"] {
        let id = &source["topics"][topic]["id"];
        assert!(id.is_string() && *id == restored["topics"][topic]["id"]);
    }
    for survivor in ["n0", "report.json"] {
        let quorum = cluster.run_json("quorum", &format!("{survivor} n1"));
        assert_eq!(quorum["canElect"], true, "{quorum:#}");
    }
    assert_eq!(cluster.files(), before);
}

#[test]
fn no_command_puts_an_interrupted_run_into_service() {
    let cluster = Cluster::unpack(ARCHIVE);
    let before = cluster.files();
    assert_eq!(
        codes(&cluster.run_json("doctor", "n2")),
        ["restore-unfinished"]
    );
    let ids = "--kafka-version 4.3.1 -t gTBb85_WRXu6oQgq-brTQw --node-id 2";
    let format = format!("krabka-format {ids} -N --ignore-formatted --log-dir n2");
    let refused = cluster.0.bash(&format);
    refused.assert_output(3, "run krabka-format doctor");
    cluster.shell("collect 0 1; restore plan kit");
    let apply = cluster.restore_json("apply kit --node-id 2 n2");
    assert_eq!(apply["exitCode"], 3, "{apply:#}");
    assert_eq!(cluster.files(), before);
}

#[test]
fn the_remedy_for_an_interrupted_run_restores_the_cluster() {
    let cluster = Cluster::unpack(ARCHIVE);
    let remedy = cluster.run_json("doctor", "n2")["findings"][0]["remedy"].to_string();
    assert!(remedy.contains("move its contents out"), "{remedy}");
    assert!(remedy.contains("with krabka-format restore."), "{remedy}");
    cluster.shell("mkdir partial-copy; mv n2/* partial-copy; collect 0 1");
    let plan = cluster.restore_json("plan kit");
    assert_eq!(plan["forecast"]["losses"], json!([]), "{plan:#}");
    cluster.shell("apply 0 1 2; restore verify kit");
    let quorum = cluster.run_json("quorum", "n0 n1 n2");
    assert_eq!(quorum["canElect"], true, "{quorum:#}");
}

#[test]
fn a_killed_move_of_the_old_log_loses_nothing() {
    for (state, exit, log) in [
        ("begun", 3, "n0"),
        ("moved", 0, "n0/__cluster_metadata-999/4151999a/moved"),
    ] {
        let cluster = Cluster::unpack(ARCHIVE);
        cluster.shell(&format!("mv n0 original; mv old-log/{state} n0"));
        let repair = cluster.run_json("repair", "--finding 4151999a n0");
        assert_eq!(repair["exitCode"], exit, "{repair:#}");
        cluster.shell(&format!(
            "diff -r {{original,{log}}}/__cluster_metadata-0
             rm -r n2; restore collect kit --metadata-log-dir n0 n0; collect 1"
        ));
        let plan = cluster.restore_json("plan kit");
        assert_eq!(plan["forecast"]["losses"], json!([]), "{plan:#}");
    }
}
