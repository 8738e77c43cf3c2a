//! Tests that after a restore, every surviving record is on each replica that may lead, or is
//! listed in the plan's forecast (INV-11).

use std::collections::BTreeSet;
use std::env;

use krabka_format_tests::golden::node_state;
use krabka_format_tests::random::Random;
use krabka_format_tests::segment_damage;
use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::stored_records::{StoredRecord, records_below};
use serde_json::{Value, json};

use crate::{Cluster, POWER_CUT};

impl Cluster {
    fn records(&self, directory: &str) -> BTreeSet<StoredRecord> {
        records_below(&self.0.path().join(directory))
    }

    /// Restores the cluster, and checks INV-11 against `original`, the records before the damage.
    /// Returns the forecast, and the number of surviving records that it reports as lost.
    fn restore_and_count(&self, original: &BTreeSet<StoredRecord>) -> (Value, usize) {
        let surviving = &self.records("") & original;
        self.shell("for n in n?; do restore collect kit $n; done");
        let mut answer = self.restore_json("plan kit");
        let needs_consent = answer["exitCode"] == 3;
        if needs_consent {
            self.assert_refused(
                "plan kit --accept-loss 0",
                "loss-not-accepted",
                "--accept-loss=",
            );
            answer = self.restore_json(&format!(
                "plan kit --accept-loss {}",
                answer["forecast"]["lossId"]
            ));
        }
        let nodes = answer["awaitedNodes"].as_array().unwrap();
        let mut aside = BTreeSet::new();
        for id in nodes {
            self.shell(&format!("apply {id}"));
            aside.extend(self.records(&format!("n{id}/__cluster_metadata-999")));
        }
        let state = self.state("n1");
        let mut forecast_losses = BTreeSet::new();
        for id in nodes {
            let replica = self.records(&format!("n{id}"));
            assert!(
                replica.is_subset(original),
                "node {id} has a record at a wrong offset"
            );
            for record in surviving.difference(&replica) {
                let (topic, index) = record.partition.rsplit_once('-').unwrap();
                let isr = state["topics"][topic]["partitions"][index]["isr"]
                    .as_array()
                    .unwrap();
                assert!(!isr.is_empty(), "no replica is in sync");
                // A follower fetches only from its end on.
                let has_later = replica
                    .range(record..)
                    .next()
                    .is_some_and(|it| it.partition == record.partition);
                // Retention has emptied the topic `e`.
                if (isr.contains(id) || has_later) && topic != "e" {
                    let is_forecast = record.is_set_aside_in(&answer["forecast"], false);
                    assert!(
                        is_forecast && needs_consent && aside.contains(record),
                        "node {id} lacks {} of {}",
                        record.offset,
                        record.partition
                    );
                    forecast_losses.insert(record.clone());
                }
            }
        }
        (answer["forecast"].take(), forecast_losses.len())
    }
}

#[test]
fn slow_random_damage_loses_only_forecast_records() {
    let seeds = env::var("SEEDS").map_or(30, |count| count.parse().unwrap());
    let mut forecast_losses = 0;
    for seed in 0..seeds {
        println!("seed {seed}");
        let random = &mut Random::new(seed);
        let cluster =
            Cluster::unpack(random.pick(&[POWER_CUT, "behind-4.3.1", "twice-4.3.1", "txn-4.4.0"]));
        let original = cluster.records("");
        for node in cluster.shell("ls -d n?").lines() {
            for accident in [
                segment_damage::damage,
                segment_damage::truncate_tails,
                segment_damage::damage,
            ] {
                if random.below(3) > 0 {
                    accident(&cluster.0.path().join(node), random);
                }
            }
        }
        forecast_losses += cluster.restore_and_count(&original).1;
    }
    assert!(forecast_losses > 0, "no seed has needed a choice");
}

#[test]
fn each_damaged_replica_beside_an_intact_one_is_set_aside() {
    let cluster = Cluster::unpack("damage-4.3.1");
    cluster.shell("restore collect --quick quick n3; restore collect quick n4");
    let quick = cluster.0.bash("krabka-format restore plan quick");
    quick.assert_output(3, "--quick skipped the older batches of node 3");
    let mut lines = quick.stdout.lines().chain(quick.stderr.lines());
    assert!(lines.all(|line| line.len() <= 80));
    let (_, forecast_losses) = cluster.restore_and_count(&cluster.records(""));
    assert_eq!(forecast_losses, 2);
    assert_eq!(cluster.shell("ls -d n3/[a-z]*-0"), "n3/control-0\n");
}

/// Bytes 6 and 14 of a batch are in its offset and leader epoch. No checksum covers them, but they
/// decide which replica is the latest.
#[test]
fn a_changed_offset_or_epoch_does_not_lead() {
    for position in [6, 14] {
        let cluster = Cluster::unpack(POWER_CUT);
        let original = cluster.records("");
        cluster.shell(&format!(
            "f=$(ls n2/t-0/*.log); truncate -s $((12 + $(od -An -j8 -N4 --endian=big -tu4 $f))) $f
             printf x | dd of=$f bs=1 seek={position} conv=notrunc; rm n?/replication-*"
        ));
        let (forecast, forecast_losses) = cluster.restore_and_count(&original);
        assert_eq!((forecast_losses, &forecast["losses"]), (0, &json!([])));
    }
}

#[test]
fn a_damaged_metadata_log_needs_consent_unless_a_majority_is_intact() {
    let cluster = Cluster::unpack(POWER_CUT);
    let damage = |id| {
        format!("printf x | dd of=$(ls n{id}/__*/*.log) bs=1 seek=2000 conv=notrunc; collect 0 1 2")
    };
    cluster.shell(&damage(0));
    let answer = cluster.restore_json("plan kit");
    assert_eq!(answer["forecast"]["cleanupHeld"], false);
    let answer = cluster.restore_json("plan kit --from-backups");
    assert_eq!(answer["forecast"]["cleanupHeld"], true);
    cluster.shell(&damage(1));
    cluster.assert_refused("plan kit", "loss-not-accepted", "");
    cluster.shell(&damage(2));
    cluster.assert_refused(
        "plan kit",
        "no-plan",
        "No survivor has a valid metadata log",
    );
}

/// Only an index shows that the sole voter had later settings, and the kit has no index.
#[test]
fn a_metadata_log_without_its_last_segment_is_stale() {
    let cluster = Cluster(KafkaHome::without_jars());
    node_state("clean", cluster.0.path());
    for (change, is_suspended) in [
        ("true", false),
        ("rm $(ls d1/__cl*/*.log | tail -n 1)", true),
    ] {
        cluster.shell(&format!("{change}; restore collect kit d1 d2"));
        let answer = cluster.restore_json("plan kit");
        assert_eq!(answer["forecast"]["cleanupHeld"], is_suspended);
    }
}

/// Kafka 3.9.1 elects no replica whose directory is gone, and does not look again when it has a new one.
#[test]
fn a_partition_without_a_replica_waits_for_no_lost_directory() {
    let cluster = Cluster::unpack("clients-4.3.1");
    cluster.shell("collect 3 4; restore plan kit; apply 1");
    let state = cluster.state("n1");
    let partition = &state["topics"]["gone"]["partitions"]["0"];
    for id in partition["directories"].as_array().unwrap() {
        assert_eq!(id, "AAAAAAAAAAAAAAAAAAAAAQ");
    }
}

/// The real cluster in `recovery::new_addresses` shows why Kafka 3.9.1 must elect every leader.
#[test]
fn without_eligible_leaders_every_partition_awaits_an_election() {
    let cluster = Cluster::unpack("settings-3.9.1");
    cluster.shell("collect 3; restore plan kit; apply 3");
    let state = cluster.state("n3");
    assert_eq!(state["brokers"]["3"]["fenced"], true);
    let topics = state["topics"].as_object().unwrap();
    assert!(!topics.is_empty());
    for topic in topics.values() {
        for partition in topic["partitions"].as_object().unwrap().values() {
            assert_eq!(partition["leader"], -1);
            assert_eq!(partition["isr"], json!([3]));
        }
    }
}

#[test]
fn no_json_report_contains_the_keys_of_a_credential() {
    let cluster = Cluster::unpack("settings-3.9.1");
    let records = cluster.shell("krabka-format dump --json n3 | grep storedKey");
    let mut keys = Vec::new();
    for line in records.lines() {
        let record: Value = serde_json::from_str(line).unwrap();
        let key = |name| record["data"][name].as_str().unwrap().to_owned();
        keys.extend(["salt", "storedKey", "serverKey"].map(key));
    }
    let printed = cluster.shell(
        "for command in 'info n3' 'doctor --deep n3' 'quorum --log-dir n3' 'dump --verify n3' \
            'dump --state n3' 'restore collect kit n3' 'restore plan kit'; do
            krabka-format $command --json >answer || true
            grep -q '\"schema\"' answer; cat answer
        done",
    );
    assert!(printed.contains("leaver"), "{printed}");
    keys.retain(|key| printed.contains(key));
    assert_eq!(keys, [""; 0]);
}
