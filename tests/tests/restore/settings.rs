//! Tests the settings that a restore writes, and those that it hands to `finish.sh`.
//!
//! The expected values are those of `docs/reference/restore.md`, for the settings that
//! `tests/data/cold-clusters` has recorded.

use krabka_format_tests::golden::{self, node_state};
use krabka_format_tests::storage::KafkaHome;
use serde_json::{Value, json};

use crate::{Cluster, POWER_CUT};

const UNCLEAN: &str = "unclean.leader.election.enable";

#[test]
fn unclean_elections_are_suspended_at_every_level() {
    let cluster = Cluster::unpack("five-4.3.1");
    let before = cluster.state("n4")["configurations"].take();
    cluster.shell("collect 3 4; restore plan kit; apply 3");
    let after = cluster.state("n3")["configurations"].take();
    let mut enabled = 0;
    for (owner, settings) in before.as_object().unwrap() {
        let was_enabled = settings[UNCLEAN] == "true";
        let expected = match owner.as_str() {
            "broker defaults" => json!("FaLsE"),
            _ if was_enabled => Value::Null,
            _ => settings[UNCLEAN].clone(),
        };
        assert_eq!(after[owner][UNCLEAN], expected, "{owner}");
        enabled += usize::from(was_enabled);
    }
    assert!(enabled >= 3, "{before:#}");
    let facts = cluster.shell("cat kit/finish.facts");
    for row in ["unclean brokers default true", "unclean brokers 4 true"] {
        assert!(facts.lines().any(|line| line == row), "{facts}");
    }
    let epoch = facts.lines().find_map(|line| line.strip_prefix("epoch "));
    let quotas = cluster.state("n3")["quotas"].to_string();
    assert!(quotas.contains("krabka-format-restore"), "{quotas}");
    assert!(quotas.contains(epoch.unwrap()), "{quotas}");
    // Only the retention of users' topics is suspended.
    assert_eq!(
        after["topic __consumer_offsets"],
        before["topic __consumer_offsets"]
    );
    assert_ne!(after["topic day"], before["topic day"]);
}

#[test]
fn the_facts_list_the_throttles_and_the_cluster_id() {
    let cluster = Cluster::unpack("moves-4.3.1");
    cluster.shell("collect 3 4; restore plan kit");
    let facts = cluster.shell("cat kit/finish.facts");
    let id = cluster.shell("sed -n 's/^cluster.id=//p' n3/meta.properties");
    for row in [
        &format!("cluster {id}"),
        "throttle brokers 4 leader.replication.throttled.rate 100\n",
        "throttle topics moving3to4 follower.replication.throttled.replicas ",
    ] {
        assert!(facts.contains(row), "{row}: {facts}");
    }
}

#[test]
fn a_topic_that_only_the_disks_have_deletes_no_record() {
    let cluster = Cluster::unpack("settings-3.9.1");
    cluster.shell(
        r"add() {
            mkdir n3/$1-0; cp n3/control-0/*.log n3/$1-0
            printf 'version: 0\ntopic_id: Q%020dA' $2 >n3/$1-0/partition.metadata
        }
        add newer 1; add __transaction_state 2; collect 3; restore plan kit; apply 3",
    );
    let settings = &cluster.state("n3")["configurations"];
    assert_eq!(
        settings["topic newer"],
        json!({"cleanup.policy": "delete", "retention.bytes": "-1", "retention.ms": "-1"})
    );
    assert_eq!(
        settings["topic __transaction_state"],
        json!({"cleanup.policy": "compact"})
    );
    cluster.shell("grep -q '^topic newer ' kit/finish.facts");
}

/// The source has an earlier topic `u-true`, which allowed unclean elections.
#[test]
fn a_topic_that_was_created_again_inherits_no_setting() {
    let cluster = Cluster::unpack("five-4.3.1");
    let facts = cluster.shell(
        r"printf 'version: 0\ntopic_id: Q%020dA' 1 >n4/u-true-0/partition.metadata
        collect 3 4 >/dev/null; restore plan kit >/dev/null; cat kit/finish.facts",
    );
    assert!(facts.contains("topic u-true Q"), "{facts}");
    assert!(facts.contains("unclean topics u-mine "), "{facts}");
    assert!(!facts.contains("unclean topics u-true "), "{facts}");
}

#[test]
fn verify_says_what_to_do_before_the_start() {
    let addresses = "--new-addresses 1@a:9093,2@b:9093,3@c:9093";
    for (archive, survivors, key) in [
        ("settings-3.9.1", "3", "controller.quorum.voters"),
        ("txn-4.4.0", "3 4", "controller.quorum.bootstrap.servers"),
    ] {
        let cluster = Cluster::unpack(archive);
        cluster.shell(&format!(
            "collect {survivors}; restore plan kit {addresses}; apply 1 2 {survivors}"
        ));
        let next = cluster.restore_json("verify kit")["next"].to_string();
        for words in [key, "Stop all clients", "until it exits with 0"] {
            assert!(next.contains(words), "{words}: {next}");
        }
        assert!(!next.contains("absent"), "{next}");
        let asks_for_new_ids = cluster
            .shell("cat kit/forecast.txt")
            .contains("transaction state may be incomplete");
        assert_eq!(asks_for_new_ids, archive.starts_with("txn"));
    }
}

/// Each of these partitions has left the stale node 3, or has only a partial copy on node 4.
#[test]
fn a_replica_that_was_being_moved_is_no_sure_leader() {
    let cluster = Cluster::unpack("moves-4.3.1");
    cluster.shell("collect 3 4");
    let losses = cluster.restore_json("plan kit")["forecast"]["losses"].to_string();
    for topic in ["movedaway", "moving3to4", "onlypartial", "partialbeside"] {
        assert!(losses.contains(topic), "{topic}: {losses}");
    }
}

/// Node 0 has created the topic `e` in a part of its log that the source, node 1, does not continue.
#[test]
fn a_topic_that_the_source_has_never_seen_is_not_taken_for_deleted() {
    let cluster = Cluster::unpack(POWER_CUT);
    // The batch of `e` begins at byte 4359. Byte 3819 is the leader epoch of the batch before.
    cluster.shell(
        r"f=$(ls n1/__*/*.log); truncate -s 4359 $f; printf '\2' | dd of=$f bs=1 seek=3819 conv=notrunc
        rm -r n2 n1/e-? n1/__*/{*index,quorum-state,leader-epoch-checkpoint}; collect 0 1",
    );
    let forecast = &cluster.restore_json("plan kit")["forecast"];
    assert_eq!(forecast["source"], 1);
    assert_eq!(forecast["keptTopics"][0]["topic"], "e");
}

/// Returns a stopped node whose metadata log ends with one more record, which has this value.
fn sole_voter_with_record(value: &[u8]) -> Cluster {
    const END_OFFSET: i64 = 36;
    const LEADER_EPOCH: i32 = 1;
    let cluster = Cluster(KafkaHome::without_jars());
    node_state("clean", cluster.0.path());
    // Lengths are zigzag varints, which have one byte below 64.
    let length = |bytes: &[u8]| [u8::try_from(bytes.len() * 2).unwrap()];
    // Attributes, two deltas, a null key, the value, and no headers.
    let record = [&[0, 0, 0, 1], &length(value)[..], value, &[0]].concat();
    // Attributes, the last offset delta, two timestamps, no producer, and one record.
    let checked = [
        &[0; 22],
        &[0xff; 14][..],
        &[0, 0, 0, 1],
        &length(&record),
        &record,
    ]
    .concat();
    let size = u32::try_from(checked.len() + 9).unwrap();
    let batch = [
        &END_OFFSET.to_be_bytes()[..],
        &size.to_be_bytes(),
        &LEADER_EPOCH.to_be_bytes(),
        &[2],
        &crc32c::crc32c(&checked).to_be_bytes(),
        &checked,
    ]
    .concat();
    cluster.0.write("batch", batch);
    cluster.shell("cat batch >>$(ls d1/__cluster_metadata-0/*30.log); restore collect kit d1 d2");
    cluster
}

#[test]
fn the_facts_list_a_throttle_of_all_brokers() {
    // A ConfigRecord for the resource type BROKER, with an empty name.
    let record = b"\x01\x04\x00\x04\x01\x22leader.replication.throttled.rate\x027\x00";
    sole_voter_with_record(record).shell(
        "restore plan kit
        grep -x 'throttle brokers default leader.replication.throttled.rate 7' kit/finish.facts",
    );
}

#[test]
fn a_source_that_ends_in_an_open_metadata_transaction_is_refused() {
    let begin_transaction_record = b"\x01\x17\x00\x00";
    let cluster = sole_voter_with_record(begin_transaction_record);
    cluster.assert_refused("plan kit", "no-plan", "transaction");
}

/// Kafka reads a `VotersRecord` only at `kraft.version` 1 (KIP-853). A broker's snapshot can lack that
/// version, while its `quorum-state` shows that the quorum is dynamic.
#[test]
fn the_new_voters_come_with_their_kraft_version() {
    let cluster = Cluster::unpack("dedicated-4.4.0");
    let snapshot = golden::path("metadata-logs/3.7.2/00000000000000000020-0000000001.checkpoint");
    let dynamic_state = json!({
        "leaderId": 1,
        "leaderEpoch": 1,
        "votedId": -1,
        "votedDirectoryId": "AAAAAAAAAAAAAAAAAAAAAA",
        "data_version": 1,
    });
    // `apply` requires the directory id with which the snapshot registers node 1.
    let records = cluster.shell(&format!(
        "mkdir -p n1/__cluster_metadata-0; cp '{}' n1/__cluster_metadata-0
        echo '{dynamic_state}' >n1/__cluster_metadata-0/quorum-state
        sed 's/^node.id=.*/node.id=1/; s/^directory.id=.*/directory.id=cwQeRAugEvooua_UF5_izA/' \
            n4/meta.properties >n1/meta.properties
        collect 1 >/dev/null
        restore plan kit --new-addresses 1@a:9093 --controller-listener-name CONTROLLER >/dev/null
        apply 1 >/dev/null
        krabka-format dump n1",
        snapshot.display()
    ));
    let version = records.find(r#""kRaftVersion":1"#).expect(&records);
    let voters = records.find("KRaftVoters").expect(&records);
    assert!(version < voters, "{records}");
}
