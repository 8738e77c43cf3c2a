//! The flags that name the configuration of a node, in place of its log directories.

use clap::{ArgAction, ArgGroup, Args};
use krabka_format_formatter::Code;
use zeroize::Zeroizing;

/// The flags of `krabka-format` or `kafka-storage` that describe a node by its configuration.
#[derive(Clone, Default)]
pub(crate) struct NodeOptions {
    /// The path of `server.properties`. If `None`, the configuration comes from the environment.
    pub(crate) config: Option<String>,
    pub(crate) is_from_environment: bool,
    pub(crate) image: Option<String>,
    /// Each is `KEY=VALUE`, and may hold a secret.
    pub(crate) overrides: Vec<Zeroizing<String>>,
    pub(crate) kafka_version: Option<String>,
    pub(crate) cluster_id: Option<String>,
    pub(crate) is_deep: bool,
    pub(crate) ignored: Vec<Code>,
    /// True if the command writes the configuration, instead of examining what an image would write.
    pub(crate) is_written: bool,
}

// Not a doc comment, because clap would print it in the help.
#[derive(Clone, Args, derive_more::Debug)]
#[debug("ConfigurationArguments {{ .. }}")]
#[command(group(
    ArgGroup::new("configuration")
        .args(["config", "from_environment"])
        .conflicts_with_all(["directories", "log_dir", "metadata_log_dir"])
))]
#[command(mut_arg("directories", |operand| operand.required_unless_present("configuration")))]
pub(crate) struct ConfigurationArguments {
    /// Read the log directories and other settings from this server.properties
    #[arg(short = 'c', long, value_name = "FILE")]
    config: Option<String>,

    /// Read the configuration from the container's environment variables
    #[arg(long)]
    from_environment: bool,

    /// The container image that defines the variables: apache, cp-kafka, cp-server, confluent-local
    /// or bitnami [default: apache]
    #[arg(long, value_name = "NAME", conflicts_with_all = ["config", "directories", "log_dir"])]
    image: Option<String>,

    /// Override a configuration key; repeatable
    #[arg(long = "override", value_name = "KEY=VALUE", action = ArgAction::Append, conflicts_with_all = ["directories", "log_dir"])]
    overrides: Vec<String>,
}

impl ConfigurationArguments {
    /// Returns the node, if these flags name a configuration.
    pub(crate) fn node(&self) -> Option<NodeOptions> {
        (self.config.is_some() || self.from_environment).then(|| NodeOptions {
            config: self.config.clone(),
            is_from_environment: self.from_environment,
            image: self.image.clone(),
            overrides: self.overrides.iter().cloned().map(Zeroizing::new).collect(),
            ..NodeOptions::default()
        })
    }
}
