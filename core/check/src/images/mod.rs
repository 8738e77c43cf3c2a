//! The `server.properties` that the start script of an image writes from environment variables.
//!
//! ```text
//! Container --> Shell --the image's script--> Translation --> ServerProperties::of_keys
//! ```

pub(crate) mod apache;
pub(crate) mod bitnami;
pub(crate) mod configure;
pub(crate) mod confluent;
mod container;
pub(crate) mod links;
pub(crate) mod misnamed;
pub(crate) mod shell;
mod shipped;
#[cfg(test)]
mod tests;
mod translation;

pub(crate) use apache::key_without_prefix;
pub use container::{Container, Variable};
pub use translation::Translation;

use krabka_format_disks::config_finding::ConfigFinding;

use crate::image_table::image::Image;
use crate::properties::dialect::Dialect;
use shell::Shell;

/// Does what the start script of an image does before it starts Kafka.
///
/// # Errors
/// If no file can result: Java refuses an escape in a value, or a file cannot be read.
pub fn run_script(
    image: Image,
    dialect: Dialect,
    container: &Container<'_>,
) -> Result<Translation, ConfigFinding> {
    let mut shell = Shell::new(container, dialect);
    match image {
        Image::Apache => apache::run(&mut shell)?,
        Image::Bitnami => bitnami::run(&mut shell)?,
        Image::Confluent | Image::ConfluentServer | Image::ConfluentLocal => {
            confluent::run(&mut shell, image)?;
        }
    }
    Ok(shell.finish())
}
