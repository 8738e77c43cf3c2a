//! Starts nodes of each release on log directories that `--kafka-version` formatted. The metadata
//! log must begin with the same records as after Kafka's own formatter. The nodes must enforce the
//! seeded credentials and access control entries.
//!
//! `make test-nodes SUITE=releases` runs the ignored cases:
//! every release in every quorum mode.

mod cluster;
mod fixture;
mod node;

use krabka_format_kafka_tests::release::Release;

use node::Quorum;

/// The upgrade has the same order as in production: first the process, then the feature level.
#[test]
fn a_node_of_4_3_1_starts_as_after_kafkas_formatter_and_is_upgraded_to_4_4_0() {
    node::assert_starts(Release::V4_3_1, "4.3", Quorum::Standalone).assert_is_upgraded();
}

#[test]
fn a_node_of_4_4_0_starts_as_after_kafkas_formatter() {
    node::assert_starts(Release::V4_4_0, "3.9", Quorum::Static);
}

#[test]
fn a_cluster_of_4_3_1_replaces_its_leader_and_lets_nodes_join() {
    cluster::assert_fails_over_and_grows(Release::V4_3_1, "3.9");
}

#[test]
#[ignore = "make test-nodes SUITE=releases runs it"]
fn nodes_of_3_9_1_start_in_every_quorum_mode() {
    assert_every_mode(Release::V3_9_1, &["3.9"]);
}

#[test]
#[ignore = "make test-nodes SUITE=releases runs it"]
fn nodes_of_4_1_1_start_in_every_quorum_mode() {
    assert_every_mode(Release::V4_1_1, &["3.9", "4.1"]);
}

#[test]
#[ignore = "make test-nodes SUITE=releases runs it"]
fn nodes_of_4_3_1_start_in_every_quorum_mode() {
    assert_every_mode(Release::V4_3_1, &["3.9", "4.3"]);
}

#[test]
#[ignore = "make test-nodes SUITE=releases runs it"]
fn nodes_of_4_4_0_start_in_every_quorum_mode() {
    assert_every_mode(Release::V4_4_0, &["3.9", "4.4"]);
}

fn assert_every_mode(release: Release, release_versions: &[&'static str]) {
    for release_version in release_versions {
        for quorum in [Quorum::Static, Quorum::Standalone] {
            node::assert_starts(release, release_version, quorum);
        }
        cluster::assert_fails_over_and_grows(release, release_version);
    }
}
