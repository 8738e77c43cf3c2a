//! The scripts that an image's start script consists of. A command may call them one by one.

use super::image::Image;

/// The file that Confluent's `configure` writes.
pub const CONFLUENT_CONFIG_FILE: &str = "/etc/kafka/kafka.properties";

/// A part of a start script.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// Turns on `set -eu`.
    ShellOptions,
    /// Exports the default cluster id.
    Defaults,
    /// Validates the variables. Except in Apache's image, also writes the configuration.
    Configure,
    /// Formats the log directories. Only Confluent's images have a separate step for that.
    Format,
    /// Starts Kafka.
    Launch,
}

impl Step {
    /// Returns the step that an image has at `path`.
    pub fn at(path: &str, image: Image) -> Option<Self> {
        match image {
            Image::Apache => match path.strip_prefix("/etc/kafka/docker/")? {
                "bash-config" => Some(Self::ShellOptions),
                "configureDefaults" => Some(Self::Defaults),
                "configure" => Some(Self::Configure),
                "launch" => Some(Self::Launch),
                _ => None,
            },
            Image::Confluent | Image::ConfluentServer => {
                match path.strip_prefix("/etc/confluent/docker/")? {
                    "bash-config" => Some(Self::ShellOptions),
                    "configure" => Some(Self::Configure),
                    "ensure" => Some(Self::Format),
                    "launch" => Some(Self::Launch),
                    _ => None,
                }
            }
            Image::Bitnami => match path {
                "/opt/bitnami/scripts/kafka/setup.sh" => Some(Self::Configure),
                "/opt/bitnami/scripts/kafka/run.sh" | "/run.sh" => Some(Self::Launch),
                _ => None,
            },
            Image::ConfluentLocal => None,
        }
    }
}
