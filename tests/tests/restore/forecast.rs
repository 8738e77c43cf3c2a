//! Tests the loss forecast of `restore plan`, and the note of `doctor` about suspended retention.

use serde_json::json;

use crate::{Cluster, POWER_CUT};

const SCREEN_LINES: usize = 30;

/// Adds empty replicas of a topic that the metadata lacks. Lower partitions count as lost.
const ADD_TOPIC: &str = r"add() {
    number=$1; shift
    for index; do
        mkdir n3/a$number-$index; : >n3/a$number-$index/00000000000000000000.log
        printf 'version: 0\ntopic_id: Q%020dA' $number >n3/a$number-$index/partition.metadata
    done
}";

#[test]
fn a_plan_for_3000_partitions_fits_one_screen() {
    let cluster = Cluster::unpack("clients-4.3.1");
    cluster.shell(&format!(
        "{ADD_TOPIC}; for n in $(seq 300); do add $n 9; done; add 999 $(seq 1 2 399); collect 3 4"
    ));
    let text = cluster.shell("restore plan kit");
    assert!(text.lines().count() <= SCREEN_LINES, "{text}");
    let expected = [
        "partitions,",
        "lost all records: gone, rdgone, txgone.",
        "note: topic gone",
        "kit/forecast.txt",
        "suspended",
    ];
    let positions = expected.map(|words| text.find(words).expect(&text));
    assert!(positions.is_sorted(), "{text}");
    assert_eq!(
        cluster.shell("grep -c 'topic a.* no replica is left' kit/forecast.txt"),
        "301\n"
    );
    let answer = cluster.restore_json("plan kit");
    assert_eq!(
        answer["forecast"]["lostTopics"],
        json!(["gone", "rdgone", "txgone"])
    );
    assert!(answer["notes"][3].to_string().contains("topic a999"));
    let notes = answer["notes"].to_string();
    assert_eq!(notes.matches("partitions 0 to 8: no replica").count(), 300);
}

#[test]
fn a_long_list_of_partitions_is_shortened_only_on_the_screen() {
    let cluster = Cluster::unpack("prod-4.3.1");
    let add_topic = ADD_TOPIC.replace("n3/", "n4/a/");
    cluster.shell(&format!(
        "{add_topic}; add 1 $(seq 1 2 599); restore collect kit n4/{{m,a,b}}"
    ));
    let text = cluster.shell("restore plan kit --lost-brokers 5,6");
    assert!(text.lines().count() <= SCREEN_LINES, "{text}");
    assert!(
        text.contains("topic a1, partitions 0, 2,") && !text.contains(" 300,"),
        "{text}"
    );
    cluster.shell("grep -q ' 298, 300, 302,' kit/forecast.txt");
}

/// Broker 4 has two of the four partitions of `single`, and the eight of the other topics.
#[test]
fn a_small_plan_is_complete_and_a_partly_lost_topic_is_not_called_lost() {
    let cluster = Cluster::unpack("prod-4.3.1");
    cluster.shell("collect 1; restore collect kit n4/{m,a,b}");
    let text = cluster.shell("restore plan kit --lost-brokers 5,6");
    assert!(
        text.contains("Of 12 partitions, 2 lost all records, and 0 "),
        "{text}"
    );
    assert!(text.contains("topic single, partitions 2, 3"), "{text}");
    assert!(
        !text.contains("all records:") && !text.contains("showing"),
        "{text}"
    );
}

#[test]
fn a_refused_plan_leaves_the_full_list_and_shows_what_needs_consent_first() {
    let cluster = Cluster::unpack("damage-4.3.1");
    cluster.shell("collect 3 4");
    let answer = cluster.restore_json("plan kit");
    assert_eq!(answer["error"]["code"], "loss-not-accepted");
    assert!(answer["notes"][0].to_string().contains("The leader lacks"));
    let list = cluster.shell("test ! -e kit/plan.json; cat kit/forecast.txt");
    for note in answer["notes"].as_array().unwrap() {
        assert!(list.contains(note["message"].as_str().unwrap()), "{note}");
    }
}

#[test]
fn a_plan_without_losses_states_its_limits_and_doctor_notes_suspended_retention() {
    for (flag, is_suspended) in [("", false), ("--from-backups", true)] {
        let cluster = Cluster::unpack(POWER_CUT);
        cluster.shell("collect 0 1 2");
        let plan = cluster
            .restore_json(&format!("plan kit {flag}"))
            .to_string();
        assert!(plan.contains("may have truncated records"), "{plan}");
        assert_eq!(plan.contains("Pause topic operators"), is_suspended);
        cluster.shell("apply 0");
        let answer = cluster.run_json("doctor", "n0");
        assert_eq!(answer["verdict"], "starts");
        assert_eq!(
            answer["findings"].to_string().contains("cleanup-held"),
            is_suspended
        );
    }
}
