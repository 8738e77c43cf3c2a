//! Reads from a node's disks what the rules about its configuration need to know about the cluster.

use alloc::vec::Vec;
use krabka_format_config::finding::{ClusterFacts, LoggedUsers, ScramUsers};
use krabka_format_formatter::features::Feature;
use krabka_format_formatter::records::ScramCredential;
use krabka_format_formatter::records::{MetadataRecord, ScramMechanism};

use crate::metadata_log::image::Metadata;
use crate::node::LoadedLog;
use crate::startup::{Startup, migration};

pub(super) fn from_disks<'a>(start: &Startup<'a>) -> ClusterFacts<'a> {
    let has_run = start.log.is_some_and(LoadedLog::has_had_records);
    let is_bootstrapped = start.log.is_some_and(LoadedLog::has_had_metadata_records);
    let metadata = start.image().map(|image| &image.metadata);
    let bootstrap = start
        .node
        .directories
        .first()
        .map(|directory| &directory.bootstrap);
    let bootstrap_records = bootstrap.and_then(|files| files.records().ok());
    let initial_voters = bootstrap.and_then(|files| files.voters_before_first_record());
    ClusterFacts {
        has_run,
        migration: migration::state(start),
        is_bootstrapped,
        bootstrap_level: bootstrap_records.and_then(metadata_level),
        has_other_voters: start.voters.len() > 1,
        has_other_brokers: metadata.is_some_and(|metadata| metadata.brokers.len() > 1),
        has_access_control_entries: if has_run {
            metadata.is_some_and(|metadata| !metadata.access_control.is_empty())
        } else {
            let mut records = bootstrap_records.into_iter().flatten();
            records.any(|record| matches!(record, MetadataRecord::AccessControlEntry(_)))
        },
        is_voter: start.node_id.is_some_and(|id| start.voters.contains(&id)),
        is_sole_voter: start.node_id.is_some_and(|id| start.voters == [id]),
        initial_voter_ports: initial_voters
            .into_iter()
            .flatten()
            .map(|voter| (voter.node_id, voter.endpoint.port))
            .collect(),
        users: if is_bootstrapped {
            metadata.map(|metadata| ScramUsers::InLog(metadata))
        } else {
            bootstrap_records.map(ScramUsers::InBootstrapFiles)
        },
    }
}

fn metadata_level(records: &[MetadataRecord]) -> Option<i16> {
    records.iter().find_map(|record| match record {
        MetadataRecord::FeatureLevel(set) if set.name == Feature::MetadataVersion.name() => {
            Some(set.level)
        }
        _ => None,
    })
}

impl LoggedUsers for Metadata {
    fn has(&self, user: &str, mechanism: ScramMechanism) -> bool {
        let credentials = self.users.get(user);
        credentials.is_some_and(|credentials| credentials.contains_key(mechanism.name()))
    }

    fn accepts(&self, user: &str, mechanism: ScramMechanism, password: &str) -> Option<bool> {
        let stored = self.users.get(user)?.get(mechanism.name())?;
        let credential = ScramCredential {
            user: user.into(),
            mechanism,
            salt: stored.salt.clone(),
            stored_key: Some(stored.stored_key.clone()).filter(|key| !key.is_empty())?,
            server_key: Vec::new(),
            iterations: stored.iterations.try_into().ok()?,
        };
        credential.accepts_password(password)
    }
}
