//! All steps of a boot in one call.

use super::apply::Node;
use super::check::check;
use super::error::BootError;
use super::findings::{BootSettings, observe};
use crate::format::Platform;
use crate::log_directories::Progress;

/// Checks the log directories of a broker, and makes them ready: [`observe`], [`check`] and
/// [`apply`](super::apply) in turn. `on_progress` is called before each file is written.
///
/// # Errors
/// The first [`BootError`].
pub fn run(
    settings: &BootSettings,
    platform: &mut dyn Platform,
    on_progress: &mut dyn FnMut(&Progress),
) -> Result<Node, BootError> {
    let findings = observe(platform.filesystem(), settings)?;
    let now_ms = platform.now_ms();
    check(settings, &findings, platform, now_ms)?.apply(&findings, on_progress)
}
