//! The states of a log directory, without their details.

use serde::{Deserialize, Serialize};

use super::State;

/// The six states of a log directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum DirectoryState {
    /// It does not exist.
    Absent,
    /// It exists, and is empty or has only the `meta.properties.json` of krabka 0.x.
    Empty,
    /// It has only files that an unfinished run left.
    Interrupted,
    /// It has a `meta.properties` that can be read.
    Formatted,
    /// The directory or its `meta.properties` cannot be read.
    Unreadable,
    /// It has entries that no unfinished run left, or its `meta.properties` is a symbolic link.
    Foreign,
}

impl DirectoryState {
    /// Drops the details of a state.
    pub fn of(state: &State) -> Self {
        match state {
            State::Absent => Self::Absent,
            State::Empty => Self::Empty,
            State::Interrupted(_) => Self::Interrupted,
            State::Formatted(_) => Self::Formatted,
            State::Unreadable(_) => Self::Unreadable,
            State::Foreign { .. } => Self::Foreign,
        }
    }
}
