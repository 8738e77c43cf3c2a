//! Tests that after a restore, no consumer, share or streams group silently skips a record, or
//! rereads one without the operator's decision.

use std::ops::Range;

use krabka_format_kafka_tests::release::{Release, repository};
use serde_json::{Value, json};

use super::single_node::{NEW, OLD_END, SingleNode, assert_stopped, extra_jars};
use crate::recovery::steps::FINISHED;

impl SingleNode {
    /// Lets a member read `orders` and commit. `call` is `consume` or `share`.
    #[track_caller]
    fn assert_member_gets(&mut self, call: &str, group: &str, expected: Range<i64>) {
        let member = json!({"group": group, "topic": "orders", "end": expected.end});
        assert_eq!(
            self.call(call, member),
            expected.collect::<Value>(),
            "group {group}"
        );
    }

    #[track_caller]
    fn assert_streams_application_gets(&self, expected: Range<i64>) {
        let output = self.cluster.home.bash(&format!(
            "CLASSPATH='{}' kafka-run-class.sh '{}/tests/kafka/java/StreamsApplication.java' {} pipeline orders {}",
            extra_jars(),
            repository().display(),
            self.cluster.client()["bootstrap.servers"],
            expected.end
        ));
        assert_eq!(
            output.json(),
            expected.collect::<Value>(),
            "{}",
            output.stderr
        );
    }

    fn fill_share_group(&mut self, group: &str) {
        self.configure(
            "GROUP",
            group,
            &json!({"share.auto.offset.reset": "earliest"}),
        );
        self.assert_member_gets("share", group, 0..OLD_END);
    }
}

fn producer_first(release: Release) {
    let mut node = SingleNode::start(release, |_| ());
    node.fill("orders");
    node.assert_member_gets("consume", "idle-with-epoch", 0..OLD_END);
    for group in ["idle", "rewound", "kept"] {
        node.commit(group, "orders", OLD_END);
    }
    node.commit("behind", "orders", 5);
    node.restore("");
    node.write("orders", NEW);
    // These two groups skip records, and commit: one with a leader epoch, and one without.
    node.assert_member_gets("consume", "rewound", OLD_END..NEW.end);
    node.commit("kept", "orders", 100);

    let undecided = node.finish("");
    for text in ["--reset-group", "--keep-group", "rewound", "kept"] {
        assert_stopped(&undecided, 3, text);
    }
    node.assert_group_gets("rewound", "orders", NEW.end..NEW.end);
    node.finish("--reset-group rewound --keep-group kept")
        .assert_output(0, FINISHED);
    for group in ["idle", "idle-with-epoch"] {
        node.assert_group_gets(group, "orders", NEW);
    }
    node.assert_group_gets("kept", "orders", 100..NEW.end);
    node.assert_group_gets("behind", "orders", 5..NEW.end);

    // The same command must not reset the group a second time.
    node.assert_member_gets("consume", "rewound", NEW);
    node.finish("--reset-group rewound --keep-group kept")
        .assert_output(0, FINISHED);
    node.assert_group_gets("rewound", "orders", NEW.end..NEW.end);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn resets_groups_after_an_early_write_on_3_5_2() {
    producer_first(Release::V3_5_2);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn resets_groups_after_an_early_write_on_4_4_0() {
    producer_first(Release::V4_4_0);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn resets_share_groups_after_an_early_write() {
    let mut node = SingleNode::start(Release::V4_3_1, |_| ());
    node.fill("orders");
    node.fill_share_group("idle");
    node.fill_share_group("rewound");
    node.restore("");
    node.write("orders", NEW);
    node.assert_member_gets("share", "rewound", OLD_END..NEW.end);
    assert_stopped(&node.finish(""), 3, "rewound");
    node.finish("--reset-group rewound")
        .assert_output(0, FINISHED);
    node.assert_member_gets("share", "idle", NEW);
    node.assert_member_gets("share", "rewound", NEW);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn every_kind_of_group_is_reset_once_after_its_dead_members_expire() {
    let mut node = SingleNode::start(Release::V4_4_0, |_| ());
    node.fill("orders");
    node.fill_share_group("queue");
    node.assert_streams_application_gets(0..OLD_END);
    node.commit("plain", "orders", OLD_END);
    for protocol in ["classic", "consumer"] {
        let member = json!({"group": protocol, "protocol": protocol, "topic": "orders", "end": OLD_END, "stays": true});
        node.call("consume", member);
    }
    node.kill_applications();
    node.restore("");

    // Without waiting, the script needs loaded coordinators.
    node.assert_member_gets("consume", "probe", 0..NEW.start);
    // A session lasts 45 seconds from the coordinator's start.
    let timed_out = node.finish("--timeout 0");
    assert_stopped(&timed_out, 4, "(classic, consumer)");
    // Java's consumers could hide a missing reset, since they detect some truncations.
    timed_out.assert_output(4, "Reset group pipeline from offset 80 to 20");
    node.finish("")
        .assert_output(0, "Reset group classic from offset 80 to 20");
    node.write("orders", NEW);
    for group in ["consumer", "plain"] {
        node.assert_group_gets(group, "orders", NEW);
    }
    node.assert_member_gets("share", "queue", NEW);
    node.assert_streams_application_gets(NEW);
    node.assert_member_gets("consume", "classic", NEW);
    node.assert_member_gets("consume", "newcomer", 0..NEW.end);
    // By chance, this group is at its old offset again.
    node.commit("plain", "orders", OLD_END);

    for rerun in [node.finish(""), node.finish_from_a_copy("")] {
        rerun.assert_output(0, FINISHED);
        assert!(!rerun.stdout.contains("skipped"), "{rerun:#?}");
    }
    let later = NEW.end..NEW.end + 10;
    node.write("orders", later.clone());
    node.assert_group_gets("plain", "orders", OLD_END..later.end);
    for group in ["classic", "newcomer", "pipeline"] {
        node.assert_group_gets(group, "orders", later.clone());
    }
    node.assert_member_gets("share", "queue", later);
}
