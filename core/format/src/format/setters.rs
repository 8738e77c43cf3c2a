//! Methods that set one field each. A `#[non_exhaustive]` struct has no literal outside this crate,
//! so without them a caller needs a statement for each field.

use alloc::string::String;

use super::options::RunOptions;
use super::request::{QuorumSettings, Seed, Settings};
use crate::Code;
use crate::features::{Feature, KrabkaRelease, TargetKafka};
use crate::ids::{DirectoryId, GivenClusterId, NodeId};
use crate::records::MetadataRecord;
use crate::seed::{AclSpecification, ScramSpecification};
use crate::voters::ListenerName;

impl Settings {
    /// Sets [`kafka_version`](Self::kafka_version).
    #[must_use]
    pub const fn with_kafka_version(mut self, version: TargetKafka) -> Self {
        self.kafka_version = Some(version);
        self
    }

    /// Sets the lowest [krabka version](crate::features::FeatureSettings::krabka) that the nodes run.
    #[must_use]
    pub const fn with_krabka_version(mut self, version: KrabkaRelease) -> Self {
        self.features.krabka = Some(version);
        self
    }

    /// Sets [`metadata_log_directory`](Self::metadata_log_directory).
    #[must_use]
    pub fn with_metadata_log_directory(mut self, path: impl Into<String>) -> Self {
        self.metadata_log_directory = Some(path.into());
        self
    }

    /// Sets [`cluster_id`](Self::cluster_id).
    #[must_use]
    pub fn with_cluster_id(mut self, id: GivenClusterId) -> Self {
        self.cluster_id = Some(id);
        self
    }

    /// Sets [`directory_id`](Self::directory_id).
    #[must_use]
    pub const fn with_directory_id(mut self, id: DirectoryId) -> Self {
        self.directory_id = Some(id);
        self
    }

    /// Sets the initial `metadata.version`, such as `4.3` or `4.3-IV0`.
    #[must_use]
    pub fn with_release(mut self, release: impl Into<String>) -> Self {
        self.features.release = Some(release.into());
        self
    }

    /// Adds the level of a feature.
    #[must_use]
    pub fn with_feature(mut self, feature: Feature, level: i16) -> Self {
        self.features.features.push((feature.name().into(), level));
        self
    }

    /// Sets whether feature levels that are not stable yet may be used.
    #[must_use]
    pub const fn with_unstable_features(mut self, is_allowed: bool) -> Self {
        self.features.unstable = is_allowed;
        self
    }

    /// Sets [`quorum`](Self::quorum).
    #[must_use]
    pub fn with_quorum(mut self, quorum: QuorumSettings) -> Self {
        self.quorum = quorum;
        self
    }

    /// Sets [`controller_listener_name`](Self::controller_listener_name).
    #[must_use]
    pub fn with_controller_listener_name(mut self, name: ListenerName) -> Self {
        self.controller_listener_name = Some(name);
        self
    }

    /// Sets [`ignore_formatted`](Self::ignore_formatted).
    #[must_use]
    pub const fn with_ignore_formatted(mut self, ignore_formatted: bool) -> Self {
        self.ignore_formatted = ignore_formatted;
        self
    }
}

impl Seed {
    /// Adds a SCRAM credential.
    #[must_use]
    pub fn with_credential(mut self, credential: ScramSpecification) -> Self {
        self.credentials.push(credential);
        self
    }

    /// Adds an ACL.
    #[must_use]
    pub fn with_acl(mut self, acl: AclSpecification) -> Self {
        self.acls.push(acl);
        self
    }

    /// Sets [`records`](Self::records).
    #[must_use]
    pub fn with_records(mut self, records: impl IntoIterator<Item = MetadataRecord>) -> Self {
        self.records = records.into_iter().collect();
        self
    }
}

impl RunOptions {
    /// Sets [`dry_run`](Self::dry_run).
    #[must_use]
    pub const fn with_dry_run(mut self, dry_run: bool) -> Self {
        self.dry_run = dry_run;
        self
    }

    /// Sets [`strict`](Self::strict).
    #[must_use]
    pub const fn with_strict(mut self, strict: bool) -> Self {
        self.strict = strict;
        self
    }

    /// Sets [`ignored`](Self::ignored).
    #[must_use]
    pub fn with_ignored(mut self, codes: impl IntoIterator<Item = Code>) -> Self {
        self.ignored = codes.into_iter().collect();
        self
    }

    /// Sets [`source_date_ms`](Self::source_date_ms).
    #[must_use]
    pub const fn with_source_date_ms(mut self, time_ms: i64) -> Self {
        self.source_date_ms = Some(time_ms);
        self
    }

    /// Sets [`found_until_ms`](Self::found_until_ms).
    #[must_use]
    pub const fn with_found_until_ms(mut self, time_ms: i64) -> Self {
        self.found_until_ms = Some(time_ms);
        self
    }

    /// Sets [`replaced_nodes`](Self::replaced_nodes).
    #[must_use]
    pub fn with_replaced_nodes(mut self, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        self.replaced_nodes = Some(nodes.into_iter().collect());
        self
    }

    /// Sets [`inherit_owner`](Self::inherit_owner).
    #[must_use]
    pub const fn with_inherit_owner(mut self, inherit_owner: bool) -> Self {
        self.inherit_owner = inherit_owner;
        self
    }
}
