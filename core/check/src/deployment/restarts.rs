//! What the start script of each image does with the format when its container starts again.

use alloc::collections::BTreeMap;

use krabka_format_config::image_table::Image;
use krabka_format_config::properties::NodeConfig;
use krabka_format_config::properties::address::Address;
use krabka_format_formatter::internal::diagnostics::Place;

use super::command::{Launch, StartMethod};
use super::member::InitialVoters;
use super::storage_commands::StorageCommands;
use crate::container::reference::KafkaImage;
use crate::container::text::Variables;
use crate::deployed::Rerun;

/// Apache's and Confluent's scripts omit `--ignore-formatted`, and accept "already formatted".
/// Bitnami's takes the cluster id from the disk. `of_command` applies to a format in the command.
pub(super) fn rerun(
    image: Option<KafkaImage>,
    launch: &Launch,
    commands: &StorageCommands<'_>,
    of_command: Option<Rerun>,
) -> Rerun {
    if commands.format.is_some() {
        return of_command.unwrap_or(Rerun::Unknown);
    }
    if commands.unknown_format.is_some() {
        return Rerun::Unknown;
    }
    if !matches!(launch.start, StartMethod::Script) || launch.trace.steps.skips_format {
        return Rerun::ByHand;
    }
    match image.map(|image| image.image) {
        Some(Image::Bitnami) => Rerun::WithStoredClusterId,
        Some(Image::Apache | Image::Confluent | Image::ConfluentLocal | Image::ConfluentServer) => {
            Rerun::Required
        }
        None => Rerun::Unknown,
    }
}

/// The initial controllers with which an image's script formats a controller of a dynamic quorum.
pub(super) enum ScriptVoters {
    None,
    Standalone,
    Listed(BTreeMap<i32, Address>),
}

impl ScriptVoters {
    pub(super) fn of_node(&self, config: &NodeConfig) -> BTreeMap<i32, Address> {
        if !config.roles.is_controller || config.quorum.is_static() {
            return BTreeMap::new();
        }
        match self {
            Self::None => BTreeMap::new(),
            Self::Standalone => {
                let own = config.configured_quorum().own.into_iter();
                let address = own.map(|own| Address {
                    host: own.host,
                    port: own.port,
                });
                address.map(|it| (config.node_id.get(), it)).collect()
            }
            Self::Listed(voters) => voters.clone(),
        }
    }
}

pub(super) fn bitnami_voters(image: Option<KafkaImage>, variables: &Variables) -> ScriptVoters {
    if image.is_none_or(|image| image.image != Image::Bitnami) {
        return ScriptVoters::None;
    }
    match variables
        .get("KAFKA_INITIAL_CONTROLLERS")
        .map(|it| it.value.known())
    {
        None | Some(Some("")) => ScriptVoters::Standalone,
        Some(list) => {
            let initial = list.and_then(|list| InitialVoters::parse(list, &Place::Defaults));
            initial.map_or(ScriptVoters::None, |it| ScriptVoters::Listed(it.voters))
        }
    }
}
