//! Simulates the start scripts of Kafka images, which turn environment variables into a
//! `server.properties`.
//!
//! ```text
//! Container --> ScriptState --the image's script--> Translation --> ServerProperties::of_keys
//! ```

pub(crate) mod apache;
pub mod bitnami;
pub mod configure;
pub(crate) mod confluent;
mod container;
pub(crate) mod misnamed;
pub(crate) mod service_links;
pub(crate) mod shell;
mod stock_config;
#[cfg(test)]
mod tests;
mod translation;

pub use apache::key_without_prefix;
pub use container::{Container, Variable};
pub use translation::Translation;

use crate::image_table::image::Image;
use crate::properties::dialect::Dialect;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use shell::ScriptState;

/// Simulates an image's start script, up to the point where it starts Kafka.
///
/// # Errors
/// No configuration results: a value has an escape that Java refuses, or a file cannot be read.
pub fn run_script(
    image: Image,
    dialect: Dialect,
    container: &Container<'_>,
) -> Result<Translation, Diagnostic> {
    let mut shell = ScriptState::new(container, dialect);
    match image {
        Image::Apache => apache::run(&mut shell)?,
        Image::Bitnami => bitnami::run(&mut shell)?,
        Image::Confluent | Image::ConfluentServer | Image::ConfluentLocal => {
            confluent::run(&mut shell, image)?;
        }
    }
    Ok(shell.finish())
}
