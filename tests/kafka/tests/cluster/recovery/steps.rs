//! Runs `restore collect`, `plan`, `apply` and `verify`, with a kit for each machine, and then
//! `finish.sh`.

use std::collections::BTreeSet;
use std::fs;
use std::thread::sleep;
use std::time::{Duration, Instant};

use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::ScriptOutput;
use serde_json::Value;

use super::Disaster;
use crate::cluster::Cluster;

pub(super) const CLIENTS_MAY_RUN: &str = "Clients may run";
pub(super) const FINISHED: &str = "The restore is finished";
pub(super) const STILL_OPEN: &str = "transactions are still open";

/// Longer than the transaction timeout of the producers that a disaster leaves behind.
const TRANSACTION_EXPIRY: Duration = Duration::from_mins(5);

/// The result of the commands.
#[derive(Debug)]
pub(crate) struct RestoreResult {
    /// The nodes that had no disk.
    pub(crate) empty: Vec<u32>,
    pub(crate) forecast: Value,
}

/// Moves the lost disks to `aside/lost`.
pub(super) fn lose_disks(cluster: &Cluster, disaster: Disaster) {
    cluster.run("rm -rf aside/lost; mkdir aside/lost");
    for id in disaster.lost_nodes() {
        cluster.run(&format!("mv n{id} aside/lost"));
    }
}

/// Applies the disaster, and restores the cluster.
pub(super) fn restore_after(cluster: &mut Cluster, disaster: Disaster) -> RestoreResult {
    lose_disks(cluster, disaster);
    if disaster != Disaster::AddressesChanged {
        return restore(cluster, "");
    }
    cluster.change_addresses();
    restore(cluster, &format!("--new-addresses {}", cluster.voters()))
}

pub(super) fn run_json(cluster: &Cluster, arguments: &str) -> Value {
    let answer = cluster
        .home
        .bash(&format!("krabka-format restore {arguments} --json"))
        .json();
    assert_valid("restore", &answer);
    answer
}

#[track_caller]
pub(super) fn succeed(cluster: &Cluster, arguments: &str) -> Value {
    let answer = run_json(cluster, arguments);
    assert_eq!(answer["exitCode"], 0, "{arguments}: {answer:#}");
    answer
}

/// Restores from the remaining disks, and accepts the forecast losses. The backups are then in
/// `aside/kept`, and the kit in `aside/kit`.
pub(crate) fn restore(cluster: &Cluster, flags: &str) -> RestoreResult {
    let restored = plan(cluster, flags);
    apply(cluster, &cluster.nodes());
    succeed(cluster, "verify aside/kit");
    restored
}

pub(super) fn plan(cluster: &Cluster, flags: &str) -> RestoreResult {
    cluster.run("cd aside; rm -rf kept kit*; mkdir kept kit");
    let mut empty = Vec::new();
    let mut plan = vec![format!("plan aside/kit {flags}")];
    for id in cluster.nodes() {
        if cluster
            .home
            .bash(&format!("ls n{id}/d?/meta.properties"))
            .exit
            == 0
        {
            succeed(
                cluster,
                &format!("collect aside/kit{id} -c node-{id}.properties"),
            );
            cluster.run(&format!(
                "cp -a n{id} aside/kept; cp -r aside/kit{id}/. aside/kit"
            ));
        } else {
            empty.push(id);
            plan.extend((!cluster.voters.contains(&id)).then(|| format!("--lost-brokers {id}")));
        }
    }
    let first = run_json(cluster, &plan.join(" "));
    plan.extend(
        first["forecast"]["lossId"]
            .as_str()
            .map(|id| format!("--accept-loss {id}")),
    );
    let old_records = first["forecast"]["oldRecordsId"].as_str();
    plan.extend(old_records.map(|id| format!("--accept-old-records {id}")));
    let forecast = succeed(cluster, &plan.join(" "))["forecast"].take();
    RestoreResult { empty, forecast }
}

pub(super) fn apply(cluster: &Cluster, nodes: &[u32]) {
    let mut logs = BTreeSet::new();
    for id in nodes {
        assert_eq!(run_json(cluster, "verify aside/kit")["exitCode"], 3);
        cluster.run(&format!("cp -r aside/kit/. aside/kit{id}"));
        succeed(
            cluster,
            &format!("apply aside/kit{id} -c node-{id}.properties"),
        );
        logs.insert(cluster.run(&format!(
            "cp -r aside/kit{id}/. aside/kit; cd n{id}/d1/__cluster_metadata-0; sha256sum *"
        )));
    }
    assert_eq!(logs.len(), 1, "{logs:#?}");
}

pub(super) fn run_script(cluster: &Cluster, shell: &str, flags: &str) -> ScriptOutput {
    let servers = &cluster.client()["bootstrap.servers"];
    cluster.home.bash(&format!(
        "{shell} aside/kit/finish.sh --bootstrap-server {servers} {flags}"
    ))
}

/// Runs the script, and agrees to the losses that it asks for. The restore must then be finished, or
/// wait only for topics that `flags` does not release. Returns the output as one line.
pub(crate) fn finish(cluster: &Cluster, flags: &str) -> String {
    finish_in(cluster, "sh", flags)
}

pub(super) fn finish_in(cluster: &Cluster, shell: &str, flags: &str) -> String {
    let mut transcript = String::new();
    let mut flags = flags.to_owned();
    let start_time = Instant::now();
    loop {
        let output = run_script(cluster, shell, &flags);
        for word in output
            .stdout
            .split_whitespace()
            .chain(output.stderr.split_whitespace())
        {
            transcript.extend([word, " "]);
        }
        assert_eq!(
            output.exit == 0,
            output.stdout.contains(FINISHED),
            "{output:#?}"
        );
        assert_closing_lines(cluster, &output);
        if output.exit == 0 {
            return transcript;
        }
        // The script does its own waiting, so neither a failed call nor a timeout is retried.
        assert_eq!(output.exit, 3, "{output:#?}");
        let asks_for = |flag: &&str| output.stderr.contains(flag) && !flags.contains(flag);
        // Damage can destroy a record of a transaction.
        let decisions = ["--accept-unsaved", "--abort", "--accept-lost-offsets"];
        if let Some(decision) = decisions.into_iter().find(asks_for) {
            flags.extend([" ", decision]);
            continue;
        }
        assert!(output.stdout.contains(CLIENTS_MAY_RUN), "{output:#?}");
        if !output.stderr.contains(STILL_OPEN) {
            assert!(asks_for(&"--release-all"), "{output:#?}");
            return transcript;
        }
        assert!(start_time.elapsed() < TRANSACTION_EXPIRY, "{output:#?}");
        sleep(Duration::from_secs(5));
    }
}

/// Asserts that a run ends by repeating the warnings that still apply.
fn assert_closing_lines(cluster: &Cluster, output: &ScriptOutput) {
    let jar = fs::read(cluster.home.path().join("aside/kit/finish.jar")).unwrap();
    // The kit of an earlier release keeps its own script.
    if jar != include_bytes!("../../../../../host/native/finish/finish.jar") {
        return;
    }
    let may_be_stale = cluster
        .home
        .bash("grep -x stale aside/kit/finish.facts")
        .exit
        == 0;
    let mut last_lines = output.stdout.lines().rev().take(2);
    let warns = last_lines.any(|line| line.contains("groups and commits have vanished"));
    assert_eq!(warns, may_be_stale, "{output:#?}");
    if output.exit == 0 {
        let has_saved = cluster.home.bash("ls aside/kit/finish-*/*.jsonl*").exit == 0;
        let last_line = output.stdout.lines().last().unwrap();
        assert_eq!(last_line.contains(".jsonl"), has_saved, "{output:#?}");
    }
}

/// Returns the records that the script has saved for the transaction `TOPIC-PARTITION-START`.
pub(super) fn saved_records(cluster: &Cluster, transaction: &str) -> Vec<Value> {
    let lines = cluster.run(&format!("cat aside/kit/finish-*/{transaction}.jsonl"));
    lines
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}
