//! Tests that after a restore, every surviving record is on each replica that may lead, or is
//! listed in the plan's forecast (INV-11).

use std::collections::BTreeSet;
use std::env;

use krabka_format_tests::golden::node_state;
use krabka_format_tests::random::Random;
use krabka_format_tests::segment_damage;
use krabka_format_tests::storage::Home;
use krabka_format_tests::stored_records::{StoredRecord, records_below};
use serde_json::{Value, json};

use crate::{POWER_CUT, Site};

impl Site {
    fn records(&self, folder: &str) -> BTreeSet<StoredRecord> {
        records_below(&self.0.path().join(folder))
    }

    /// Returns the forecast, and the number of records that it names.
    fn restore_and_count(&self, ever: &BTreeSet<StoredRecord>) -> (Value, usize) {
        let had = &self.records("") & ever;
        self.shell("for n in n?; do restore collect kit $n; done");
        let mut answer = self.ask("restore", "plan kit");
        let is_asked = answer["exitCode"] == 3;
        if is_asked {
            self.refuses(
                "plan kit --accept-loss 0",
                "loss-not-accepted",
                "--accept-loss=",
            );
            answer = self.ask(
                "restore",
                &format!("plan kit --accept-loss {}", answer["forecast"]["lossId"]),
            );
        }
        let (nodes, mut aside) = (answer["awaitedNodes"].as_array().unwrap(), BTreeSet::new());
        for id in nodes {
            self.shell(&format!("apply {id}"));
            aside.extend(self.records(&format!("n{id}/__cluster_metadata-999")));
        }
        let state = self.0.bash("krabka-format dump --state --json n1").json();
        let mut named = BTreeSet::new();
        for id in nodes {
            let own = self.records(&format!("n{id}"));
            assert!(
                own.is_subset(ever),
                "node {id} has a record at a wrong offset"
            );
            for record in had.difference(&own) {
                let (topic, index) = record.partition.rsplit_once('-').unwrap();
                let isr = state["topics"][topic]["partitions"][index]["isr"]
                    .as_array()
                    .unwrap();
                assert!(!isr.is_empty());
                // A follower fetches only from its end on.
                let has_later = own
                    .range(record..)
                    .next()
                    .is_some_and(|it| it.partition == record.partition);
                // Retention has emptied that topic.
                if (isr.contains(id) || has_later) && topic != "e" {
                    let is_named = record.is_named_in(&answer["forecast"], false);
                    assert!(
                        is_named && is_asked && aside.contains(record),
                        "node {id} lacks {} of {}",
                        record.offset,
                        record.partition
                    );
                    named.insert(record.clone());
                }
            }
        }
        (answer["forecast"].take(), named.len())
    }
}

#[test]
fn slow_drawn_damage_loses_no_record_unnamed() {
    let seeds = env::var("SEEDS").map_or(30, |count| count.parse().unwrap());
    let mut named = 0;
    for seed in 0..seeds {
        println!("seed {seed}");
        let random = &mut Random::new(seed);
        let site = Site::of(random.pick(&[POWER_CUT, "behind-4.3.1", "twice-4.3.1", "txn-4.4.0"]));
        let ever = site.records("");
        for node in site.shell("ls -d n?").lines() {
            for accident in [
                segment_damage::damage,
                segment_damage::truncate_tails,
                segment_damage::damage,
            ] {
                if random.below(3) > 0 {
                    accident(&site.0.path().join(node), random);
                }
            }
        }
        named += site.restore_and_count(&ever).1;
    }
    assert!(named > 0, "no seed has needed a choice");
}

#[test]
fn each_damaged_replica_beside_a_sound_one_is_set_aside() {
    let site = Site::of("damage-4.3.1");
    site.shell("restore collect --quick quick n3; restore collect quick n4");
    let quick = site.0.bash("krabka-format restore plan quick");
    quick.assert_output(3, "--quick skipped the older batches of node 3");
    assert!(
        quick
            .stdout
            .lines()
            .chain(quick.stderr.lines())
            .all(|line| line.len() <= 80)
    );
    let (_, named) = site.restore_and_count(&site.records(""));
    assert_eq!(named, 2);
    assert_eq!(site.shell("ls -d n3/[a-z]*-0"), "n3/control-0\n");
}

/// No checksum covers these bytes, and they decide which replica is the latest.
#[test]
fn a_changed_offset_or_epoch_does_not_lead() {
    for position in [6, 14] {
        let site = Site::of(POWER_CUT);
        let ever = site.records("");
        site.shell(&format!(
            "f=$(ls n2/t-0/*.log); truncate -s $((12 + $(od -An -j8 -N4 --endian=big -tu4 $f))) $f
             printf x | dd of=$f bs=1 seek={position} conv=notrunc; rm n?/replication-*"
        ));
        let (forecast, named) = site.restore_and_count(&ever);
        assert_eq!((named, &forecast["losses"]), (0, &json!([])));
    }
}

#[test]
fn a_damaged_metadata_log_needs_consent_unless_a_majority_is_sound() {
    let site = Site::of(POWER_CUT);
    let damage = |id| {
        format!("printf x | dd of=$(ls n{id}/__*/*.log) bs=1 seek=2000 conv=notrunc; collect 0 1 2")
    };
    site.shell(&damage(0));
    assert_eq!(
        site.ask("restore", "plan kit")["forecast"]["cleanupHeld"],
        false
    );
    assert_eq!(
        site.ask("restore", "plan kit --from-backups")["forecast"]["cleanupHeld"],
        true
    );
    site.shell(&damage(1));
    site.refuses("plan kit", "loss-not-accepted", "");
    site.shell(&damage(2));
    site.refuses(
        "plan kit",
        "no-plan",
        "No survivor has a valid metadata log",
    );
}

/// Only an index shows that the sole voter had later settings, and the kit has no index.
#[test]
fn a_metadata_log_without_its_last_segment_is_stale() {
    let site = Site(Home::bare());
    node_state("clean", site.0.path());
    for (change, is_held) in [
        ("true", false),
        ("rm $(ls d1/__cl*/*.log | tail -n 1)", true),
    ] {
        site.shell(&format!("{change}; restore collect kit d1 d2"));
        assert_eq!(
            site.ask("restore", "plan kit")["forecast"]["cleanupHeld"],
            is_held
        );
    }
}

/// Kafka 3.9.1 elects no replica whose directory is gone, and does not look again when it has a new one.
#[test]
fn a_partition_without_a_replica_waits_for_no_lost_directory() {
    let site = Site::of("clients-4.3.1");
    site.shell("collect 3 4; restore plan kit; apply 1");
    let state = site.0.bash("krabka-format dump --state --json n1").json();
    for id in state["topics"]["gone"]["partitions"]["0"]["directories"]
        .as_array()
        .unwrap()
    {
        assert_eq!(id, "AAAAAAAAAAAAAAAAAAAAAQ");
    }
}

/// The real cluster in `recovery::new_addresses` shows why Kafka 3.9.1 must elect every leader.
#[test]
fn without_eligible_leaders_every_partition_awaits_an_election() {
    let site = Site::of("settings-3.9.1");
    site.shell("collect 3; restore plan kit; apply 3");
    let state = site.0.bash("krabka-format dump --state --json n3").json();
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
fn no_object_has_the_keys_of_a_credential() {
    let site = Site::of("settings-3.9.1");
    let records = site.shell("krabka-format dump --json n3 | grep storedKey");
    let mut keys = Vec::new();
    for line in records.lines() {
        let record: Value = serde_json::from_str(line).unwrap();
        let key = |name| record["data"][name].as_str().unwrap().to_owned();
        keys.extend(["salt", "storedKey", "serverKey"].map(key));
    }
    let printed = site.shell(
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
