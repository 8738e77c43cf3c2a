//! The facts about a cluster that a node's configuration does not show. They come from the node's
//! disks, or from a format command that has not run yet.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_formatter::internal::format::{CheckedRequest, Quorum};
use krabka_format_formatter::records::{MetadataRecord, ScramCredential, ScramMechanism};
use krabka_format_formatter::seed::ScramSpecification;

/// The bootstrap values of a format command that has not run.
#[derive(Debug, Clone, Default)]
pub struct PlannedBootstrap {
    /// The port of each initial controller, by node id. Empty without `--standalone` or
    /// `--initial-controllers`.
    pub voter_ports: BTreeMap<i32, u16>,
    /// `None` if the command reads credentials that are not known.
    pub credentials: Option<Vec<ScramSpecification>>,
    pub has_access_control_entries: bool,
    /// The level of `metadata.version`, if it is known.
    pub metadata_level: Option<i16>,
}

impl PlannedBootstrap {
    pub fn from_request(request: &CheckedRequest) -> Self {
        let voter_ports = match request.quorum() {
            Quorum::Standalone(own) => [(request.node_id().get(), own.port)].into(),
            Quorum::InitialControllers(voters) => voters
                .iter()
                .map(|voter| (voter.node_id, voter.endpoint.port))
                .collect(),
            Quorum::Static | Quorum::NoInitialControllers => BTreeMap::new(),
        };
        Self {
            voter_ports,
            credentials: Some(request.seed().credentials.clone()),
            has_access_control_entries: !request.seed().acls.is_empty(),
            metadata_level: Some(request.features().metadata_version().feature_level()),
        }
    }
}

/// The progress of a migration from `ZooKeeper` (`ZkMigrationState`).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum MigrationState {
    /// The cluster was created without a migration.
    #[default]
    None,
    /// The controllers wait for the metadata of `ZooKeeper`.
    Waiting,
    /// The controllers have copied that metadata.
    Copied,
    /// The record has a number that Kafka does not define.
    Undefined(i8),
}

/// The known facts about a node's cluster. The default is a first start after an unknown format.
#[derive(Debug, Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct ClusterFacts<'a> {
    /// True if the metadata log has ever had a record.
    pub has_run: bool,
    /// The state of the migration from `ZooKeeper`. `None` until the cluster is bootstrapped, and if
    /// the log does not show the state.
    pub migration: Option<MigrationState>,
    /// True if the metadata log has ever had a metadata record. An election alone writes none.
    pub is_bootstrapped: bool,
    /// The level of `metadata.version` in the bootstrap records, if it is known.
    pub bootstrap_level: Option<i16>,
    pub has_other_voters: bool,
    pub has_other_brokers: bool,
    pub has_access_control_entries: bool,
    pub is_voter: bool,
    pub is_sole_voter: bool,
    /// The port of each initial controller, until the metadata log has its first record.
    pub initial_voter_ports: BTreeMap<i32, u16>,
    pub users: Option<ScramUsers<'a>>,
}

impl<'a> ClusterFacts<'a> {
    /// Describes the first start after a format. `static_voters` are those of the configuration.
    pub fn planned(
        bootstrap: &'a PlannedBootstrap,
        node_id: i32,
        static_voters: &BTreeSet<i32>,
    ) -> Self {
        // The voters in the zero checkpoint take precedence over those in the configuration.
        let recorded: BTreeSet<i32> = bootstrap.voter_ports.keys().copied().collect();
        let voters = if recorded.is_empty() {
            static_voters
        } else {
            &recorded
        };
        let is_voter = voters.contains(&node_id);
        Self {
            has_run: false,
            migration: None,
            is_bootstrapped: false,
            bootstrap_level: bootstrap.metadata_level,
            has_other_voters: voters.len() > 1,
            has_other_brokers: false,
            has_access_control_entries: bootstrap.has_access_control_entries,
            is_voter,
            is_sole_voter: is_voter && voters.len() == 1,
            initial_voter_ports: bootstrap.voter_ports.clone(),
            users: bootstrap.credentials.as_deref().map(ScramUsers::Requested),
        }
    }

    /// Returns the users with which this node would bootstrap its cluster. Any other node gets the
    /// users from the leader.
    pub(super) fn bootstrap_users(&self) -> Option<ScramUsers<'a>> {
        let is_bootstrap = |users: &ScramUsers<'_>| !matches!(users, ScramUsers::InLog(_));
        self.users
            .filter(is_bootstrap)
            .filter(|_| self.is_voter && !self.has_run)
    }
}

/// The SCRAM users in a metadata log.
pub trait LoggedUsers: core::fmt::Debug {
    /// Returns whether the user has a credential for this mechanism.
    fn has(&self, user: &str, mechanism: ScramMechanism) -> bool;

    /// Returns whether the user can log in with this password, if it has a readable credential.
    fn accepts(&self, user: &str, mechanism: ScramMechanism, password: &str) -> Option<bool>;
}

/// The SCRAM users of a cluster, from the most current source.
#[derive(Debug, Clone, Copy)]
pub enum ScramUsers<'a> {
    InLog(&'a dyn LoggedUsers),
    InBootstrapFiles(&'a [MetadataRecord]),
    /// The `--add-scram` values of a format that has not run.
    Requested(&'a [ScramSpecification]),
}

/// A user's credential for one mechanism.
#[derive(Debug, Clone, Copy)]
pub(super) struct UserMechanism<'a> {
    pub(super) user: &'a str,
    pub(super) mechanism: ScramMechanism,
}

impl<'a> ScramUsers<'a> {
    pub(super) fn has(self, user: &str, mechanism: ScramMechanism) -> bool {
        match self {
            Self::InLog(users) => users.has(user, mechanism),
            Self::InBootstrapFiles(_) | Self::Requested(_) => {
                let is_match =
                    |entry: &UserMechanism<'_>| entry.user == user && entry.mechanism == mechanism;
                self.bootstrap_credentials().iter().any(is_match)
            }
        }
    }

    /// Lists the credentials of bootstrap records.
    pub(super) fn bootstrap_credentials(self) -> Vec<UserMechanism<'a>> {
        match self {
            Self::InLog(_) => Vec::new(),
            Self::InBootstrapFiles(records) => scram_credentials(records)
                .map(|credential| UserMechanism {
                    user: &credential.user,
                    mechanism: credential.mechanism,
                })
                .collect(),
            Self::Requested(specifications) => specifications
                .iter()
                .map(ScramSpecification::whose)
                .map(|(user, mechanism)| UserMechanism { user, mechanism })
                .collect(),
        }
    }

    /// Returns true only if the user's credential is known to have another password. If
    /// there are several credentials, the last one applies.
    pub(super) fn rejects(self, user: &str, mechanism: ScramMechanism, password: &str) -> bool {
        let is_accepted = match self {
            Self::InLog(users) => users.accepts(user, mechanism, password),
            Self::InBootstrapFiles(records) => scram_credentials(records)
                .rfind(|credential| credential.user == user && credential.mechanism == mechanism)
                .and_then(|credential| credential.accepts_password(password)),
            Self::Requested(specifications) => specifications
                .iter()
                .rfind(|specification| specification.whose() == (user, mechanism))
                .map(|specification| specification.accepts_password(password)),
        };
        is_accepted == Some(false)
    }
}

fn scram_credentials(
    records: &[MetadataRecord],
) -> impl DoubleEndedIterator<Item = &ScramCredential> {
    records.iter().filter_map(|record| match record {
        MetadataRecord::ScramCredential(credential) => Some(credential),
        _ => None,
    })
}
