//! The JSON output of `dump --verify`.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::format::SCHEMA;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::{Code, ExitCode, Note};
use serde::{Deserialize, Serialize};

use crate::metadata_log::verdict::{Contents, State, Verdict};

/// The verdicts on files and directories.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Verified {
    /// The version of the JSON schema.
    pub schema: u32,
    /// The exit code of the program.
    pub exit_code: ExitCode,
    /// The files and directories, in the order in which they were read.
    pub files: Vec<VerifiedFile>,
    /// The messages of standard error, with the codes and remedies that `info` has too.
    #[serde(default)]
    pub findings: Vec<Note>,
}

/// The result for a file or a directory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct VerifiedFile {
    /// The path, as it was named or found.
    pub path: String,
    /// The result.
    pub state: FileState,
    /// The code of the first error, or of the reason why the file was not read.
    pub code: Option<Code>,
    /// The line of the text form, without the path.
    pub message: String,
    /// The number of records, if it is a valid log.
    pub records: Option<u64>,
    /// The first and the last offset, if it is a valid log with batches.
    pub offsets: Option<(i64, i64)>,
    /// The number of errors.
    pub faults: u64,
}

/// The kind of result for a file or a directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum FileState {
    /// Valid: no error was found.
    Sound,
    /// At least one error was found.
    Damaged,
    /// It was not read, or only in part.
    NotRead,
    /// The file or directory could not be read, because the file system reported an error.
    Unreadable,
}

impl Verified {
    /// Creates a result without findings.
    pub const fn new(exit_code: ExitCode, files: Vec<VerifiedFile>) -> Self {
        Self {
            schema: SCHEMA,
            exit_code,
            files,
            findings: Vec::new(),
        }
    }

    /// Adds a message to the findings.
    pub fn add_finding(&mut self, diagnosis: &Note) {
        let code = diagnosis.code;
        let message = diagnosis.message.clone();
        self.findings.push(Note::new(code, message));
    }

    /// Returns the verdicts as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        encoded(self)
    }
}

impl From<&Verdict> for VerifiedFile {
    fn from(verdict: &Verdict) -> Self {
        let mut file = Self {
            path: verdict.path.clone(),
            state: FileState::Sound,
            code: None,
            message: verdict.outcome(),
            records: None,
            offsets: None,
            faults: 0,
        };
        match &verdict.state {
            State::Sound(Contents::Log {
                records, offsets, ..
            }) => {
                file.records = Some(*records);
                file.offsets = *offsets;
            }
            State::Sound(_) => {}
            State::Damaged(findings) => {
                file.state = FileState::Damaged;
                file.code = Some(findings.code);
                file.faults = findings.count;
            }
            State::NotRead(why) => {
                file.state = FileState::NotRead;
                file.code = Some(why.code());
            }
            State::Unreadable(fault) => {
                file.state = FileState::Unreadable;
                file.code = Some(fault.code());
            }
        }
        file
    }
}
