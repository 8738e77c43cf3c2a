//! Real clusters judge `check --against`. Each trial edits the files of a cluster that has acknowledged
//! records, asks `check`, and restarts the cluster on its disks.
//!
//! - An edit that passes `--strict` stops no node and loses no record.
//! - An edit that is an error fails in some order of starts.
//! - After the step that a finding names, the edit works.
//!
//! `make test-nodes SUITE=changes` runs the trials of Kafka, and `SUITE=krabka` those of krabka.
//! `KRABKA_FORMAT_SEED` selects the edited nodes, and the harmless edit that accompanies each edit.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    reason = "the tests copy disks, and print their table"
)]

#[path = "../krabka/broker.rs"]
#[allow(dead_code, reason = "the suite for krabka uses the rest")]
mod broker;
mod deployment;
mod edits;
mod running;
mod trial;

use deployment::{Deployment, Quorum, Software};
use edits as e;
use krabka_format_kafka_tests::release::Release;

const KAFKA: Software = Software::Kafka(Release::V4_3_1);

#[test]
#[ignore = "takes minutes: make test-nodes SUITE=changes"]
fn kafka_with_one_static_voter() {
    let edits = [
        e::TUNE,
        e::CLUSTER_ID,
        e::NODE_ID,
        e::MOVE_LOG,
        e::ADD_DIRECTORY,
        e::SWAP_DIRECTORIES,
        e::DROP_DIRECTORY,
        e::DROP_METADATA_DIRECTORY,
        e::NAME_METADATA_DIRECTORY,
        e::NEW_METADATA_DIRECTORY,
        e::ONE_PORT,
        e::RENAME_LISTENER,
        e::ADD_BROKER,
        e::ADD_TWO_VOTERS,
        e::MAKE_DYNAMIC,
        e::UPGRADE,
    ];
    trial::run(
        Deployment::new(KAFKA, Quorum::Static, 1).with_second_directory(),
        &edits,
    );
}

#[test]
#[ignore = "takes minutes: make test-nodes SUITE=changes"]
fn kafka_with_three_static_voters_and_a_login() {
    let edits = [
        e::CLUSTER_ID,
        e::ALL_PORTS,
        e::RENAME_LISTENER,
        e::MOVE_ALL_LOGS,
        e::ADD_DIRECTORY,
        e::ROTATE_PASSWORD,
        e::ADD_BROKER,
    ];
    trial::run(
        Deployment::new(KAFKA, Quorum::Static, 3).with_login(),
        &edits,
    );
}

#[test]
#[ignore = "takes minutes: make test-nodes SUITE=changes"]
fn kafka_with_three_dynamic_voters() {
    let edits = [
        e::ONE_PORT,
        e::TWO_PORTS,
        e::ALL_PORTS,
        e::RENAME_LISTENER,
        e::ADD_LISTENER,
        e::MOVE_ALL_LOGS,
        e::ADD_BROKER,
        e::MAKE_STATIC,
        e::DIRECTORY_IDS,
        e::UPGRADE,
    ];
    trial::run(Deployment::new(KAFKA, Quorum::Initial, 3), &edits);
}

#[test]
#[ignore = "takes minutes: make test-nodes SUITE=changes"]
fn kafka_with_a_standalone_controller_and_a_broker() {
    let edits = [
        e::ONE_PORT,
        e::RENAME_LISTENER,
        e::ADD_BROKER_ROLE,
        e::MOVE_LOG,
        e::ADD_TWO_VOTERS,
        e::REMOVE_LAST_NODE,
    ];
    trial::run(
        Deployment::new(KAFKA, Quorum::Standalone, 1).with_separate_broker(),
        &edits,
    );
}

#[test]
#[ignore = "takes minutes: make test-nodes SUITE=changes"]
fn kafka_downgrades() {
    for level in ["4.4", "3.9"] {
        let mut old = Deployment::new(Software::Kafka(Release::V4_4_0), Quorum::Static, 1);
        old.level = Some(level);
        trial::run(old, &[e::DOWNGRADE]);
    }
}

#[test]
#[ignore = "needs krabka: make test-nodes SUITE=krabka"]
fn krabka_standalone() {
    let edits = [
        e::CLUSTER_ID,
        e::MOVE_LOG,
        e::ADD_DIRECTORY,
        e::ADD_DIRECTORY_WITH_CONSENT,
        e::SWAP_DIRECTORIES,
        e::ONE_PORT,
        e::RENAME_LISTENER,
    ];
    let old = Deployment::new(Software::Krabka, Quorum::Standalone, 1);
    trial::run(old.with_second_directory(), &edits);
}

#[test]
#[ignore = "needs krabka: make test-nodes SUITE=krabka"]
fn krabka_with_three_voters() {
    let edits = [
        e::CLUSTER_ID,
        e::MOVE_ALL_LOGS,
        e::ONE_PORT,
        e::TWO_PORTS,
        e::ALL_PORTS,
        e::RENAME_LISTENER,
        e::ADD_DIRECTORY_WITH_CONSENT,
    ];
    trial::run(
        Deployment::new(Software::Krabka, Quorum::Initial, 3),
        &edits,
    );
}
