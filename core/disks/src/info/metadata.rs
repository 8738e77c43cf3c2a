//! The settings that a metadata log directory was formatted with.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{DirectoryFacts, MetadataLogState};
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::voters::Voter;
use krabka_format_formatter::records::MetadataRecord;
use serde::{Deserialize, Serialize};

/// The settings in the files that the formatter wrote into a metadata log directory. A node that
/// has run since then may have changed the features, voters, users and access control entries.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MetadataInfo {
    /// The layout of the directory, if the files show it.
    pub layout: Option<Layout>,
    /// True if the files show that a node has run on the directory since it was formatted.
    pub started: bool,
    /// True if the quorum is dynamic (KIP-853). `None` if the files do not show it.
    pub dynamic: Option<bool>,
    /// The first voters of a dynamic quorum, in ascending order of their node ids.
    pub voters: Vec<Voter>,
    /// The level of each feature that has a record, by name. `None` if no file has the levels, or
    /// if the file that has them is not read.
    pub features: Option<BTreeMap<String, i16>>,
    /// The users that have a SCRAM credential, each with its mechanism.
    pub users: Vec<String>,
    /// The number of access control entries.
    pub access_control_entries: usize,
}

impl MetadataInfo {
    pub(super) fn from_facts(directory: &DirectoryFacts) -> Self {
        let bootstrap = &directory.bootstrap;
        let checkpoint = bootstrap.zero_checkpoint.as_ref().ok();
        let kraft_version = checkpoint.and_then(|checkpoint| checkpoint.kraft_version);
        let mut info = Self {
            layout: directory.layout,
            started: bootstrap.log == Ok(MetadataLogState::Written),
            dynamic: match kraft_version {
                Some(level) => Some(level > 0),
                None => directory.is_static().then_some(false),
            },
            voters: checkpoint
                .and_then(|checkpoint| checkpoint.voters.clone())
                .unwrap_or_default(),
            features: bootstrap.records().is_ok().then(BTreeMap::new),
            users: Vec::new(),
            access_control_entries: 0,
        };
        for record in bootstrap.records().unwrap_or_default() {
            info.add(record);
        }
        if let (Some(features), Some(level)) = (&mut info.features, kraft_version) {
            features.insert("kraft.version".into(), level);
        }
        info
    }

    fn add(&mut self, record: &MetadataRecord) {
        match record {
            MetadataRecord::FeatureLevel(feature) => {
                if let Some(features) = &mut self.features {
                    features.insert(feature.name.clone(), feature.level);
                }
            }
            MetadataRecord::ScramCredential(credential) => {
                let user = format!("{} ({})", credential.user, credential.mechanism.name());
                if !self.users.contains(&user) {
                    self.users.push(user);
                }
            }
            MetadataRecord::AccessControlEntry(_) => {
                self.access_control_entries = self.access_control_entries.saturating_add(1);
            }
            _ => {}
        }
    }
}
