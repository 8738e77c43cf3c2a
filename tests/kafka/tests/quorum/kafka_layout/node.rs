//! A node that is both broker and controller, with three log directories.

use std::collections::BTreeMap;

use krabka_format_kafka_tests::cluster::{Node, Settings};
use krabka_format_kafka_tests::release::Release;
use serde_json::json;

use super::fixture::{Fixture, admin};
use crate::login;

const LOG_DIRECTORIES: [&str; 3] = ["first", "second", "third"];

/// The source from which the node knows that it is the only voter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Quorum {
    /// `controller.quorum.voters`.
    Static,
    /// The zero checkpoint that `--standalone` writes.
    Standalone,
}

/// A node that has been stopped after its first run.
pub(super) struct StoppedNode {
    fixture: Fixture,
    settings: Settings,
}

/// Starts a node that Kafka formatted, and then the same node formatted by krabka-format. Asserts
/// that both metadata logs begin with the same records, except for the access control entry.
#[track_caller]
pub(super) fn assert_starts(
    release: Release,
    release_version: &'static str,
    quorum: Quorum,
) -> StoppedNode {
    let mut fixture = Fixture::new(release, release_version);
    let mut settings = Settings::combined(1, fixture.context.dir());
    login::require(&mut settings);
    let address = settings.controller_address();
    let mut mode = Vec::new();
    match quorum {
        Quorum::Static => {
            settings.set("controller.quorum.voters", &format!("1@{address}"));
            settings.unset("controller.quorum.bootstrap.servers");
        }
        Quorum::Standalone => mode.push("--standalone"),
    }
    fixture.format_by_kafka(&mut settings, &["kafkas"], &mode);
    fixture.start(&settings).stop();

    // In a dynamic quorum, the records have the directory id, so both runs need the same id.
    let directory_id = format!("--directory-id={}", fixture.directory_id("kafkas"));
    let listener = format!("--controller-listener={address}");
    mode.push(&directory_id);
    if quorum == Quorum::Standalone {
        mode.push(&listener);
    }
    fixture.format(&mut settings, &LOG_DIRECTORIES, &mode);
    let node = fixture.start(&settings);
    fixture.create_topics(&settings);
    fixture.assert_enforced(&settings);
    assert_all_used(&mut fixture, &settings);
    node.stop();
    fixture.assert_same_first_records(LOG_DIRECTORIES[0], "kafkas");
    StoppedNode { fixture, settings }
}

/// Asserts that each log directory has partitions. Kafka creates a partition in
/// the directory with the fewest partitions.
#[track_caller]
fn assert_all_used(fixture: &mut Fixture, settings: &Settings) {
    let broker = json!({"broker": 1});
    let used = fixture
        .client
        .succeed(&admin(settings), "describeLogDirs", broker);
    let used: BTreeMap<String, Vec<String>> = serde_json::from_value(used).unwrap();
    for name in LOG_DIRECTORIES {
        let partitions = &used[&fixture.context.path(name)];
        assert!(!partitions.is_empty(), "{name} is not used: {used:?}");
    }
}

impl StoppedNode {
    /// Starts the node with 4.4.0, and raises metadata.version to the level of that release.
    #[track_caller]
    pub(super) fn assert_is_upgraded(mut self) {
        let node = Node::start(Release::V4_4_0, &self.settings).ready_with_retries();
        let upgrade = json!({"feature": "metadata.version", "level": 33, "type": "UPGRADE"});
        let admin = admin(&self.settings);
        self.fixture
            .client
            .succeed(&admin, "updateFeature", upgrade);
        self.fixture.assert_enforced(&self.settings);
        node.stop();
    }
}
