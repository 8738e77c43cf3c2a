//! The flags that name the configuration of a node, in place of its log directories.

use clap::{ArgAction, ArgGroup, Args};

use crate::kafka_storage::{Arguments, Command, Flag};

// clap would print a doc comment.
#[derive(Clone, Args, derive_more::Debug)]
#[debug("ConfigurationArguments {{ .. }}")]
#[command(group(
    ArgGroup::new("configuration")
        .args(["config", "from_environment"])
        .conflicts_with_all(["directories", "log_dir", "metadata_log_dir"])
))]
pub(crate) struct ConfigurationArguments {
    /// The node's server.properties, in place of its log directories
    #[arg(short = 'c', long, value_name = "FILE")]
    config: Option<String>,

    /// Take the node's keys from the variables of its container
    #[arg(long)]
    from_environment: bool,

    /// The image whose variables they are: apache, cp-kafka, cp-server, confluent-local or bitnami
    /// [default: apache]
    #[arg(long, value_name = "NAME", conflicts_with_all = ["config", "directories", "log_dir"])]
    image: Option<String>,

    /// Set a key, whatever the file or the variables say; repeatable
    #[arg(long = "override", value_name = "KEY=VALUE", action = ArgAction::Append, conflicts_with_all = ["directories", "log_dir"])]
    overrides: Vec<String>,
}

impl ConfigurationArguments {
    /// Returns the command with these flags, if they name a configuration.
    pub(crate) fn for_command(&self, command: Command) -> Option<Arguments> {
        if self.config.is_none() && !self.from_environment {
            return None;
        }
        let mut arguments = Arguments::of(command);
        arguments.add(Flag::Config, &self.config);
        arguments.set(Flag::FromEnvironment, self.from_environment);
        arguments.add(Flag::Image, &self.image);
        arguments.add(Flag::Override, &self.overrides);
        Some(arguments)
    }
}
