//! All steps of a boot in one call.

use super::apply::Node;
use super::check::check;
use super::findings::{BootSettings, observe};
use crate::Error;
use crate::format::Platform;
use crate::log_directories::Progress;

/// Checks the log directories of a broker, and makes them ready. `on_progress` is called before each
/// file is written.
///
/// # Errors
/// The node must not start. [`Error::code`] has the cause.
pub fn run(
    settings: &BootSettings,
    platform: &mut dyn Platform,
    on_progress: &mut dyn FnMut(&Progress),
) -> Result<Node, Error> {
    let findings = observe(platform.filesystem(), settings)?;
    let now_ms = platform.now_ms();
    Ok(check(settings, &findings, platform, now_ms)?.apply(&findings, on_progress)?)
}
