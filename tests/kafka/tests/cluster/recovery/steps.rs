//! Runs the four commands, with a kit for each machine, and then the script.

use std::collections::BTreeSet;
use std::mem;
use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::until;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::Ran;
use serde_json::Value;

use super::Disaster;
use crate::cluster::Cluster;

/// The result of the commands.
#[derive(Debug)]
pub(crate) struct Restored {
    /// The nodes that had no disk.
    pub(crate) empty: Vec<u32>,
    pub(crate) forecast: Value,
}

/// Moves the lost disks to `aside/lost`.
pub(super) fn lose(cluster: &Cluster, disaster: Disaster) {
    cluster.run("rm -rf aside/lost; mkdir aside/lost");
    for id in disaster.lost_nodes() {
        cluster.run(&format!("mv n{id} aside/lost"));
    }
}

/// Lets the disaster happen, and restores.
pub(super) fn follow(cluster: &mut Cluster, disaster: Disaster) -> Restored {
    lose(cluster, disaster);
    if disaster != Disaster::AddressesChanged {
        return restore(cluster, "");
    }
    cluster.change_addresses();
    restore(cluster, &format!("--new-addresses {}", cluster.voters()))
}

pub(super) fn ask(cluster: &Cluster, arguments: &str) -> Value {
    let answer = cluster
        .home
        .bash(&format!("krabka-format restore {arguments} --json"))
        .json();
    assert_valid("restore", &answer);
    answer
}

#[track_caller]
fn succeed(cluster: &Cluster, arguments: &str) -> Value {
    let answer = ask(cluster, arguments);
    assert_eq!(answer["exitCode"], 0, "{arguments}: {answer:#}");
    answer
}

/// Restores from the disks that are there, and accepts what the plan names. The backups are then in
/// `aside/kept`, and the kit in `aside/kit`.
pub(crate) fn restore(cluster: &Cluster, flags: &str) -> Restored {
    cluster.run("cd aside; rm -rf kept kit*; mkdir kept kit");
    let (mut empty, mut plan) = (Vec::new(), vec![format!("plan aside/kit {flags}")]);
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
    let first = ask(cluster, &plan.join(" "));
    plan.extend(
        first["forecast"]["lossId"]
            .as_str()
            .map(|id| format!("--accept-loss {id}")),
    );
    let forecast = succeed(cluster, &plan.join(" "))["forecast"].take();
    let mut logs = BTreeSet::new();
    for id in cluster.nodes() {
        assert_eq!(ask(cluster, "verify aside/kit")["exitCode"], 3);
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
    succeed(cluster, "verify aside/kit");
    Restored { empty, forecast }
}

pub(super) fn run_script(cluster: &Cluster, shell: &str, flags: &str) -> Ran {
    let servers = &cluster.client()["bootstrap.servers"];
    cluster.home.bash(&format!(
        "{shell} aside/kit/finish.sh --bootstrap-server {servers} {flags}"
    ))
}

/// Runs the script until it exits with 0, and lets it abort what it has named. Returns all its lines.
pub(crate) fn finish(cluster: &Cluster, flags: &str) -> String {
    finish_in(cluster, "sh", flags)
}

pub(super) fn finish_in(cluster: &Cluster, shell: &str, flags: &str) -> String {
    let (mut said, mut flags) = (String::new(), flags.to_owned());
    let mut has_retried = false;
    until("the script to finish", || {
        let ran = run_script(cluster, shell, &flags);
        said += &ran.stdout.replace('\n', " ").replace("  ", " ");
        match ran.exit {
            0 => return Some(()),
            1 => println!("  (finish.sh: {})", ran.stderr.trim_end()),
            // A busy machine can run into the consumer's timeout, and damage can take a record.
            3 if ran.stderr.contains("not saved") => {
                println!("  (finish.sh: {})", ran.stdout.trim_end());
                if mem::replace(&mut has_retried, true) {
                    flags += " --accept-unsaved";
                }
            }
            3 => flags += " --abort",
            4 => cluster.home.write("waiting", &ran.stderr),
            _ => panic!("{ran:?}"),
        }
        sleep(Duration::from_secs(1));
        None
    });
    said
}
