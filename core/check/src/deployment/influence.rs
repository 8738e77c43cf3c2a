//! How far the input that `check` cannot read or analyse may change a node's settings.

/// The most that an unknown may do, from least to most. An unknown withholds only the rules that
/// depend on the settings within its influence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Influence {
    /// The node gets the visible settings and files.
    Nothing,
    /// Files may change, but every key has its visible value, or its default.
    WritesFiles,
    /// Keys may be added, but the visible values win, as they do over a missing env file.
    AddsKeys,
    /// Even the visible values may change, as they may in a replaced start script.
    Anything,
}
