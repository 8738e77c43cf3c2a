//! Lists all flags that a first `kafka-storage format` lacks. Kafka's tool reports only one per
//! attempt.

use krabka_format_config::properties::{FormatCommand, NodeConfig};
use krabka_format_formatter::internal::flags::Flag;

use crate::commands::configuration::CommandContext;
use crate::kafka_arguments::Arguments;
use crate::render;

const CONFIG: &str = "--config FILE, with the node's server.properties";
const CLUSTER_ID: &str = "--cluster-id ID, the same on all nodes. random-uuid prints a new one";
const RELEASE: &str = "--kafka-version VERSION, with the lowest version that the nodes run";
const QUORUM: &str = "--standalone, --initial-controllers or --no-initial-controllers, on a controller \
                      without controller.quorum.voters";

/// Returns the missing flags if there are several. The error message already names a single one.
pub(super) fn list(
    arguments: &Arguments,
    command: &FormatCommand<'_>,
    config: Option<&NodeConfig>,
) -> Vec<&'static str> {
    let lacks = |flag| !arguments.has(flag) && !arguments.has(Flag::FromEnvironment);
    let is_sole_voter = config.is_some_and(|config| command.is_sole_voter(config));
    let needs_cluster_id = !(is_sole_voter && arguments.has(Flag::KafkaVersion));
    let all = [
        lacks(Flag::Config).then_some(CONFIG),
        (lacks(Flag::ClusterId) && needs_cluster_id).then_some(CLUSTER_ID),
        command.lacks_release(config).then_some(RELEASE),
        command.lacks_quorum_flag(config).then_some(QUORUM),
    ];
    let missing: Vec<&str> = all.into_iter().flatten().collect();
    if missing.len() > 1 {
        missing
    } else {
        Vec::new()
    }
}

pub(super) fn print(missing: &[&str], context: &mut CommandContext<'_>) {
    context.console.print_all(&render::missing_flags(missing));
}
