//! The behaviours in which Kafka releases differ. `table.rs` has their values for each release.
#![expect(
    clippy::struct_excessive_bools,
    reason = "each field is a column of the table"
)]

/// The behaviour of `kafka-storage` (`StorageTool`, `Formatter`).
#[derive(Debug)]
pub struct ToolBehavior {
    /// The patch versions whose errors the tests compare with those of the drop-in replacement.
    pub compared_patches: &'static [u16],
    /// The cluster id is text, which is compared with the formatted directories. Otherwise it is a
    /// UUID, and `--ignore-formatted` does not read `meta.properties`.
    pub compares_ids: bool,
    /// The tool has `--add-scram`.
    pub has_add_scram: bool,
    /// The features that `--feature` accepts.
    pub feature_flag: FeatureFlag,
    /// With `unstable.feature.versions.enable`, the default metadata.version is the testing one.
    pub defaults_to_unstable: bool,
    /// Several log directories need a metadata.version with directory ids
    /// (`KafkaConfig.validateWithMetadataVersion`).
    pub checks_directory_count: bool,
    /// The quorum is dynamic if and only if `controller.quorum.voters` is empty. In other versions,
    /// the flags decide.
    pub takes_quorum_from_config: Patches,
    /// The progress lines say `metadata directory` or `data directory`.
    pub prints_directory_kind: bool,
    /// The output begins with `Bootstrap metadata:`.
    pub prints_bootstrap_metadata: bool,
}

/// The rules of `KafkaConfig` and the security code that the key definitions do not express.
#[derive(Debug)]
pub struct ConfigBehavior {
    /// A broker can run with `ZooKeeper`, and `inter.broker.protocol.version` has an effect.
    pub has_zookeeper_mode: bool,
    /// `unstable.feature.versions.enable` exists.
    pub has_unstable_versions: bool,
    /// Lists have `ConfigDef`'s type `LIST`, which drops repeated items and refuses empty ones.
    /// Otherwise they are text, whose empty items are dropped.
    pub has_typed_lists: bool,
    /// `controller.listener.names` is parsed as a list. Otherwise, it is split but not trimmed.
    pub trims_controller_names: bool,
    /// Any text may precede the host of a controller (`Utils.HOST_PORT_PATTERN`). Otherwise, only a
    /// protocol may.
    pub skips_anything_before_a_host: Patches,
    /// A controller may advertise its listener, and may listen on 0.0.0.0 without doing so.
    pub has_current_listener_rules: Patches,
    /// A controller's `inter.broker.listener.name` must not be a controller listener.
    pub checks_inter_broker_on_controller: bool,
    /// A group's heartbeat interval must be below its session timeout.
    pub checks_heartbeat_within_session: bool,
    /// The error for a `broker.id` that differs from `node.id` has the newer wording.
    pub rewords_id_conflict: bool,
    /// `org.apache.kafka.disallowed.login.modules` exists, and has the JNDI module by default.
    pub disallows_jndi_login: bool,
    /// The LDAP login module is also disallowed by default.
    pub disallows_ldap_login: Patches,
    /// `org.apache.kafka.allowed.login.modules` replaces the list of disallowed modules.
    pub has_allowed_login_modules: bool,
    /// `org.apache.kafka.sasl.oauthbearer.allowed.urls` exists.
    pub has_allowed_urls: Patches,
    /// No OAuth URL is allowed unless `org.apache.kafka.sasl.oauthbearer.allowed.urls` is set.
    pub allows_no_url_by_default: bool,
    /// The default validator of OAuth tokens requests its keys when the node starts.
    pub requests_keys_at_startup: Patches,
    /// The config providers for files and directories have `allowed.paths`.
    pub has_allowed_paths: bool,
    /// `allowed.paths` is compared after symbolic links are resolved.
    pub resolves_allowed_paths: Patches,
}

/// The behaviour of a node at startup and at run time.
#[derive(Debug)]
pub struct NodeBehavior {
    /// The metadata versions before 3.3-IV3 are supported.
    pub reads_levels_before_3_3_iv3: bool,
    /// Every start looks up the metadata.version of `bootstrap.checkpoint`. Since KAFKA-19192, only
    /// a new cluster does.
    pub checks_bootstrap_version: Patches,
    /// The handling of bootstrap records in a dynamic quorum's zero checkpoint.
    pub zero_checkpoint_records: ZeroCheckpointRecords,
    /// A broker starts even if an earlier repair left `__cluster_metadata-0.aside-stray` behind.
    pub ignores_old_repair_folder: Patches,
    /// The log cleaner dies if the cleaner checkpoints of two log directories list one partition.
    pub cleaner_dies_on_duplicate: bool,
    /// `min.insync.replicas` is capped at the number of replicas (`Partition.effectiveMinIsr`).
    pub lowers_min_isr: bool,
    /// A migration from `ZooKeeper` needs metadata transactions (3.6-IV1), and not only 3.4-IV0
    /// (`ActivationRecordsGenerator`).
    pub migration_needs_transactions: Patches,
    /// The host of an ACL may be an address range (KIP-1276).
    pub matches_address_ranges: bool,
    /// ACLs have the operation `TwoPhaseCommit` (KIP-939).
    pub has_two_phase_commit: bool,
}

/// The patch versions of a release that have a behaviour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Patches {
    /// No patch version.
    None,
    /// Every patch version.
    All,
    /// This patch version, and later ones.
    From(u16),
    /// The patch versions before this one.
    Before(u16),
}

impl Patches {
    /// Returns whether a patch version has the behaviour. Returns `None` if the answer depends on
    /// the patch number, and that is unknown.
    pub fn include(self, patch: Option<u16>) -> Option<bool> {
        match self {
            Self::None => Some(false),
            Self::All => Some(true),
            Self::From(first) => patch.map(|patch| patch >= first),
            Self::Before(end) => patch.map(|patch| patch < end),
        }
    }
}

/// The values of [`ToolBehavior::feature_flag`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FeatureFlag {
    /// The tool lacks the flag.
    Absent,
    /// Only metadata.version; other features are ignored. The flag conflicts with
    /// `--release-version`, and overrides `inter.broker.protocol.version`.
    OnlyMetadataVersion,
    /// Every feature of the release.
    AllFeatures,
}

/// The values of `NodeBehavior::zero_checkpoint_records`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ZeroCheckpointRecords {
    /// The node loads them like any snapshot, so they never reach the log.
    LoadedLocally,
    /// The cluster starts with the release's metadata.version alone.
    Ignored,
    /// The first leader writes them to the log (KIP-1170).
    Logged,
}
