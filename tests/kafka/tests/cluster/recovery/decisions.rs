//! Tests recorded disks on which `finish.sh` must not succeed until the operator has made a
//! decision (INV-15).

use std::ops::Range;

use krabka_format_kafka_tests::cluster::{Client, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::ScriptOutput;
use serde_json::{Value, json};

use super::audit;
use super::recorded::{setting, unpack_cluster};
use super::steps::{self, CLIENTS_MAY_RUN, FINISHED};
use crate::base::Baseline;
use crate::cluster::{Cluster, Quorum, Roles};
use crate::tools;

const UNCLEAN: &str = "unclean.leader.election.enable";
const ACCEPT: &str = "--accept-lost-offsets";
const ACCEPT_AND_RELEASE: &str = "--accept-lost-offsets --release-all";

/// Restores and starts these nodes, and runs the check.
fn trial(name: &str, cluster: Cluster, nodes: &[u32], check: impl FnOnce(&mut Baseline)) {
    tools::install_command_line_tools(&cluster.home);
    let mut base = Baseline::from_disks(cluster);
    base.trial(name, |base| {
        let flags = format!("--new-addresses {}", base.cluster.voters());
        steps::plan(&base.cluster, &flags);
        steps::apply(&base.cluster, nodes);
        base.cluster.start(nodes);
        check(base);
        "finished".into()
    });
    base.assert_passed();
}

fn share_trial(name: &str, check: impl FnOnce(&mut Baseline)) {
    let nodes = [1, 2, 3, 4];
    let mut cluster = unpack_cluster(
        name,
        Release::V4_3_1,
        Roles::Combined,
        Quorum::Dynamic,
        &nodes,
    );
    cluster.set_all("share.coordinator.state.topic.num.partitions", "1");
    trial(name, cluster, &nodes, check);
}

impl Baseline {
    fn run_script(&self, flags: &str) -> ScriptOutput {
        steps::run_script(&self.cluster, "sh", flags)
    }

    fn run_tool(&self, command: &str) {
        let servers = &self.cluster.client()["bootstrap.servers"];
        self.cluster
            .run(&format!("{command} --bootstrap-server {servers}"));
    }

    #[track_caller]
    fn await_unclean_elections(&mut self, topic: &str, expected: &str) {
        until(&format!("{UNCLEAN}={expected} in {topic}"), || {
            (setting(self, topic, UNCLEAN) == expected).then_some(())
        });
    }

    #[track_caller]
    fn assert_share_group_gets(&self, expected: Range<i64>) {
        let mut client =
            Client::start_program(Release::V4_4_0, self.cluster.home.path(), "Applications");
        let member = json!({"group": "s", "topic": "jobs", "end": expected.end});
        let offsets = client.succeed(&self.cluster.client(), "share", member);
        assert_eq!(offsets, expected.collect::<Value>());
    }
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn lost_offsets_need_consent_and_deletions_and_own_settings_stay() {
    let nodes = [1, 2, 3, 4, 5];
    let cluster = unpack_cluster(
        "five",
        Release::V4_3_1,
        Roles::AllVoters,
        Quorum::Dynamic,
        &nodes,
    );
    trial("five", cluster, &nodes, |base| {
        let output = base.run_script("");
        output
            .assert_output(3, ACCEPT)
            .assert_output(3, "__consumer_offsets-0")
            .assert_output(3, "Group stale102 may");
        assert!(!output.stdout.contains(CLIENTS_MAY_RUN), "{output:#?}");
        // The name `c` has the hash code 99, and so belongs to the lost partition.
        base.run_tool(
            "kafka-consumer-groups.sh --reset-offsets --group c --topic t --to-offset 10 --execute",
        );
        base.run_script(ACCEPT).assert_output(3, CLIENTS_MAY_RUN);
        assert_eq!(
            audit::consume_as(&base.cluster, "c", "t"),
            (10..30).collect::<Vec<_>>()
        );
        assert_eq!(setting(base, "u-true", UNCLEAN), "false");
        base.rebalance();
        let erased = audit::consume(&base.cluster, [&"erased".to_owned()], "-o beginning");
        assert!(erased.iter().map(|record| record.offset).eq(20..30));

        base.run_tool(&format!(
            "kafka-configs.sh --alter --topic u-mine --add-config {UNCLEAN}=false"
        ));
        base.run_script("--release-all").assert_output(0, FINISHED);
        base.await_unclean_elections("u-true", "true");
        for topic in ["u-mine", "u-false"] {
            assert_eq!(setting(base, topic, UNCLEAN), "false");
        }
    });
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn unclean_elections_of_a_stale_source_return_only_on_request() {
    let nodes = [1, 2, 3, 4, 5];
    let cluster = unpack_cluster(
        "stale",
        Release::V3_9_1,
        Roles::Dedicated,
        Quorum::Static,
        &nodes,
    );
    trial("stale", cluster, &nodes, |base| {
        base.run_script("")
            .assert_output(3, CLIENTS_MAY_RUN)
            .assert_output(3, "suspended for topic pay");
        assert_eq!(setting(base, "pay", UNCLEAN), "false");
        base.run_script("--release pay")
            .assert_output(3, "suspended for broker defaults");
        base.await_unclean_elections("pay", "true");
        base.run_tool(&format!(
            "kafka-configs.sh --alter --broker-defaults --add-config {UNCLEAN}=false"
        ));
        base.run_script("").assert_output(0, FINISHED);
    });
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn a_share_group_without_state_needs_a_reset() {
    share_trial("share-lost", |base| {
        base.run_script("").assert_output(3, ACCEPT);
        base.run_script(ACCEPT_AND_RELEASE)
            .assert_output(3, "Share group s has lost its state");
        let reset = "--release-all --reset-group s";
        base.run_script(reset).assert_output(0, FINISHED);
        base.assert_share_group_gets(0..40);
        // The same command must not rewind the group again.
        base.run_script(reset).assert_output(0, FINISHED);
        base.ledger.write(&base.cluster, "jobs", 10);
        base.assert_share_group_gets(40..50);
    });
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn a_share_group_whose_state_is_ahead_is_named_and_can_be_reset() {
    share_trial("share-ahead", |base| {
        let output = base.run_script(ACCEPT_AND_RELEASE);
        output
            .assert_output(3, "cannot reset group s")
            .assert_output(3, "--delete-offsets")
            .assert_output(3, "Released jobs");
        assert!(!output.stderr.contains("--bootstrap-server"), "{output:#?}");
        base.run_tool("kafka-share-groups.sh --describe --group s");
        base.run_tool("kafka-share-groups.sh --delete-offsets --group s --topic jobs");
        base.run_tool(
            "kafka-share-groups.sh --reset-offsets --group s --topic jobs --to-earliest --execute",
        );
        base.run_script("--release-all").assert_output(0, FINISHED);
        base.ledger.write(&base.cluster, "jobs", 40);
        base.assert_share_group_gets(0..60);
    });
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn a_voter_without_the_kit_keeps_the_restore_open() {
    let nodes = [1, 2, 3, 4, 5, 6];
    let mut cluster = unpack_cluster(
        "dedicated",
        Release::V4_4_0,
        Roles::Dedicated,
        Quorum::Dynamic,
        &nodes,
    );
    cluster.set_all("share.coordinator.state.topic.num.partitions", "1");
    trial("dedicated", cluster, &[1, 2, 4, 5, 6], |base| {
        let transcript = steps::finish(&base.cluster, "--absent-nodes 3");
        // The partition of `plain5` was in sync.
        assert!(transcript.contains("Group xoldstale0 may"), "{transcript}");
        assert!(!transcript.contains("Group plain5 may"), "{transcript}");
        assert!(transcript.contains("1 absent node (3)"), "{transcript}");
        base.run_script("--release-all --timeout 10")
            .assert_output(4, "1 voter (3)");
        steps::apply(&base.cluster, &[3]);
        base.cluster.start(&[3]);
        // The quorum overrules an outdated flag too.
        base.run_script("--release-all --absent-nodes 3")
            .assert_output(0, FINISHED);
    });
}
