//! The file and the line that the number of a line in a node's keys stands for. The keys of a service
//! may come from several files.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::string::String;
use core::fmt;

use super::properties::FIRST_LINE;
use crate::shown::Shown;

/// A line of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Place {
    pub(super) path: String,
    pub(super) line: usize,
    /// The service of a compose file. Several services may share a line.
    pub(super) service: Option<String>,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", Shown(&self.path), self.line)?;
        match &self.service {
            Some(service) => write!(f, " ({})", Shown(service)),
            None => Ok(()),
        }
    }
}

/// Files whose lines are numbered through. The numbers begin behind [`FIRST_LINE`].
#[derive(Debug, Default)]
pub(super) struct Sheets {
    /// The path of each file, by the number before that of its first line.
    paths: BTreeMap<usize, String>,
    last_line: usize,
}

impl Sheets {
    /// Adds a file, and returns the number before that of its first line.
    pub(super) fn add(&mut self, path: &str, lines: usize) -> usize {
        let lines_before = self.last_line.max(FIRST_LINE);
        self.paths.insert(lines_before, path.into());
        self.last_line = lines_before.saturating_add(lines);
        lines_before
    }

    /// Returns the place of a number. One before all files stands for the first line of the first.
    pub(super) fn place(&self, number: usize) -> Place {
        let sheet = self.paths.range(..number).next_back();
        let sheet = sheet.or_else(|| self.paths.first_key_value());
        let line = sheet.map_or(0, |(before, _)| number.saturating_sub(*before));
        Place {
            path: sheet.map(|(_, path)| path.clone()).unwrap_or_default(),
            line: line.max(FIRST_LINE),
            service: None,
        }
    }
}

/// The place where the keys of a node are written.
#[derive(Debug, Clone)]
pub(super) enum Origin {
    /// A `server.properties`, by its path.
    File(String),
    /// A service of a compose file.
    Service {
        name: String,
        /// The line of the name. It stands for the whole service, and for a key that it lacks.
        line: usize,
        sheets: Rc<Sheets>,
    },
}

impl Origin {
    pub(super) fn place(&self, number: usize) -> Place {
        match self {
            Self::File(path) => Place {
                path: path.clone(),
                line: number,
                service: None,
            },
            Self::Service { name, line, sheets } => Place {
                service: Some(name.clone()),
                ..sheets.place(if number > FIRST_LINE { number } else { *line })
            },
        }
    }
}
