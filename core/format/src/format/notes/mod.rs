//! The notes of a run, one for each cause. A note tells the user something to check or to
//! do. It changes neither the exit code nor the files that are written, unless its severity
//! refuses the run. Most runs print no notes.
//!
//! | module | owns |
//! |---|---|
//! | `declare`, `catalog` | how a note gets its code and severity, and the list of all notes |
//! | `on_request` | the notes that need only the request |
//! | `on_survey` | the notes about the stored `meta.properties` |
//! | `on_plan` | the notes that also need the survey and the plan |
//! | `on_refusal` | the facts that Kafka's refusals leave out |
//! | `arguments`, `cluster_id`, `voters`, `seed`, `logins`, `lists` | the checks of these values, and their texts |
//! | `directories` | the warnings about paths and mounts |
//! | `permissions` | who can use the new files |
//! | `differences` | the comparison of a request with a formatted directory |
//! | `name_list` | a list of names in a message |

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::fmt::Arguments;

use super::remark::{Remark, Severity};
use crate::features::KrabkaRelease;
use crate::layout::Layout;
use crate::log_directories::{EnclosingLogDirectory, MisplacedLog};
use crate::shown::{Shown, noun};
use crate::voters::{Endpoint, ListenerName};
use crate::{Code, Finding};

mod arguments;
mod catalog;
mod cluster_id;
mod declare;
mod differences;
mod directories;
mod lists;
mod logins;
mod name_list;
mod on_plan;
mod on_refusal;
mod on_request;
mod on_survey;
mod permissions;
mod seed;
mod voters;

#[doc(hidden)]
pub use arguments::{joined_argument, note_on_product};
#[doc(hidden)]
pub use catalog::{DeclaredWarning, declared_warnings};
pub use cluster_id::ClusterIdNote;
#[doc(hidden)]
pub use cluster_id::note_on_sample_id;
use declare::{NoteKind, note_enum};
pub use differences::Difference;
pub use lists::ListNote;
use name_list::NameList;
pub use on_plan::notes_on_plan;
pub(super) use on_plan::review_plan;
pub use on_refusal::{RefusedValue, note_on_refusal};
#[doc(hidden)]
pub use on_refusal::{note_on_later_krabka, note_on_refused_text, note_on_syntax};
pub(super) use on_request::limit_to_stored_values;
#[doc(hidden)]
pub use on_request::notes_on_first_format;
pub use on_request::notes_on_request;
pub(super) use on_survey::{note_on_id_mismatch, notes_on_newer_versions};
#[doc(hidden)]
pub use permissions::foreign_link;
pub(super) use permissions::{NewDirectory, Outcomes};
pub use seed::SeedNote;
pub use voters::VoterNote;

const REFORMAT_ADVICE: &str = " If the node has never started, empty the directory to reformat it.";

note_enum! {
    /// A note, with one variant for each cause. Its text is one line, without "Note: ".
    #[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
    #[non_exhaustive]
    pub enum Note {
        /// The quorum mode does not record the address of the controller listener.
        #[note(Note, ControllerListenerUnused)]
        #[display(
            "--controller-listener {endpoint} has no effect without --standalone. Omit it, or pass \
             --standalone if this node is the only voter."
        )]
        ControllerListenerUnused {
            /// The address.
            endpoint: Endpoint,
        },
        /// The quorum mode does not record the name of the controller listener.
        #[note(Note, ControllerListenerNameUnused)]
        #[display(
            "--controller-listener-name {} has no effect, since no voter is recorded. Omit it, or \
             pass --standalone or --initial-controllers.",
            Shown(name.as_str())
        )]
        ControllerListenerNameUnused {
            /// The name.
            name: ListenerName,
        },
        /// A data directory holds a metadata log, which stops the node.
        #[note(Warning, MetadataLogElsewhere)]
        MetadataLogElsewhere(MisplacedLog),
        /// Two paths lead to the same directory, which stops a Kafka broker.
        #[note(Warning, LogDirectorySpelledTwice)]
        #[display(
            "{} and {} are the same log directory. A Kafka broker does not start with both \
             spellings: use only one in log.dirs and metadata.log.dir.",
            Shown(first),
            Shown(second)
        )]
        LogDirectorySpelledTwice {
            /// The first spelling.
            first: String,
            /// The second spelling.
            second: String,
        },
        /// All readable directories are formatted already, but others cannot be read.
        #[note(Note, NotLookedAt)]
        #[display(
            "{} cannot be read, so it is not known whether {} formatted.",
            NameList(paths),
            noun(paths.len(), "it is", "they are")
        )]
        NotLookedAt {
            /// The directories that cannot be read.
            paths: Vec<String>,
        },
        /// The request has credentials, ACLs or records, but the metadata log directory is already
        /// formatted, and its bootstrap records are unknown.
        #[note(Note, SeedWithoutEffect)]
        #[display(
            "the metadata log directory is already formatted, so the given credentials, ACLs and \
             records have no effect."
        )]
        SeedWithoutEffect,
        /// The path is inside a log directory of the same node that is not part of this run. Inside
        /// another node's, this is a warning.
        #[note(Refusal, InsideLogDirectory)]
        #[display(
            "a directory to be formatted is inside {path}, {}. A Kafka broker on {path} does not \
             start if a subdirectory is not a partition. A node on the new directory starts empty: \
             to keep the existing data, use {path} itself.",
            outer.node_id
                .map_or("a node's log directory".into(), |id| format!("a log directory of node {id}")),
            path = Shown(&outer.path)
        )]
        InsideLogDirectory {
            /// The enclosing log directory.
            outer: EnclosingLogDirectory,
        },
        /// A directory was not synced. Either the platform cannot sync directories, or this user
        /// may not open the directory.
        #[note(Note, DirectoriesNotSynced)]
        #[display(
            "directories cannot be synced here. The files are synced, but a power failure can undo \
             recent renames."
        )]
        DirectoriesNotSynced,
        /// Every user of the machine can read the file of credentials.
        #[note(Note, ScramFileExposed)]
        #[display(
            "every user of this machine can read the credentials in {}. Run chmod 600 on it.",
            Shown(path)
        )]
        ScramFileExposed {
            /// The path, as it was given.
            path: String,
        },
        /// `--found-until` has passed, so the node is formatted to join an existing quorum.
        #[note(Note, FoundingOver)]
        #[display(
            "--found-until has passed, so this node joins the quorum with a new directory id and \
             cannot vote yet. If it replaces a lost disk and the other nodes are down, run \
             krabka-format quorum on their disks before it starts."
        )]
        FoundingOver,
        /// The run writes credentials, and the platform cannot set the mode of a file.
        #[note(Note, ModesNotSet)]
        #[display(
            "file modes cannot be set here, so other users may be able to read the credentials in the \
             metadata log directory. Start the runtime with umask 077. A pod cannot set a umask: mount \
             the volume only in containers that may read credentials, or format with the native image."
        )]
        ModesNotSet,
        /// A new node is formatted without `--kafka-version` or `--krabka-version`.
        /// It is printed only with `--strict`, or on a terminal.
        #[note(Warning, FormattedFor)]
        #[display("{}", formatted_for(*_0))]
        FormattedFor(Layout),
        /// A later krabka accepts the refused release or feature level.
        #[note(Note, StableInLaterKrabka)]
        #[display(
            "this format is for krabka: for Apache Kafka, pass --kafka-version. 4.4 is stable in \
             krabka {} and later. If all nodes run such a version, set --krabka-version or \
             KRABKA_VERSION.",
            KrabkaRelease::FIRST_WITH_4_4
        )]
        StableInLaterKrabka,
        /// A voter lacks its directory id.
        #[note(Note, RefusedValue)]
        #[display(
            "each voter needs a directory id, as in ID@HOST:PORT:DIRECTORY_ID. krabka-format \
             initial-controllers generates the list."
        )]
        VoterWithoutDirectoryId,
    }
    wrapping {
        /// About the id of the cluster.
        ClusterId(ClusterIdNote),
        Self::ClusterId(note) => note.kind();

        /// About the voters that are recorded.
        Voters(VoterNote),
        Self::Voters(note) => note.kind();

        /// About the credentials and the access control entries that are seeded.
        Seed(SeedNote),
        Self::Seed(note) => note.kind();

        /// The request differs from the content of a formatted metadata log directory.
        #[display(
            "{} was formatted {difference}{}",
            Shown(path),
            if difference.needs_reformat() { REFORMAT_ADVICE } else { "" }
        )]
        Difference {
            /// The directory.
            path: String,
            /// The difference.
            difference: Difference,
        },
        Self::Difference { difference, .. } => difference.kind();

        /// The value of the command line that was refused.
        Refused(RefusedValue),
        Self::Refused(value) => value.kind();

        /// A finding of the rules that a format shares with `info` and `doctor`.
        Finding(Finding),
        Self::Finding(finding) => NoteKind::from_finding(finding);

        /// A [`Difference`](Self::Difference) that only reformatting would resolve, in log
        /// directories that may hold data.
        #[non_exhaustive]
        #[display(
            "{} was formatted {difference} Keep it: the log directories may hold data.",
            Shown(path)
        )]
        DifferenceBesideData {
            /// The directory.
            path: String,
            /// The difference.
            difference: Difference,
        },
        Self::DifferenceBesideData { difference, .. } => difference.kind();

        /// About a value that looks like a list.
        List(ListNote),
        Self::List(note) => note.kind();

        /// A note or a warning that has only a code and a message.
        #[display("{}", _0.message)]
        Other(Remark),
        Self::Other(remark) => NoteKind::from_remark(remark);
    }
}

impl Note {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        self.kind().code
    }

    /// Returns whether this is a warning. Each one refuses a strict run that would write, and some
    /// refuse any such run.
    pub const fn is_warning(&self) -> bool {
        !matches!(self.severity(), Severity::Note)
    }

    /// Returns the effect on a run that would write.
    #[doc(hidden)]
    pub const fn severity(&self) -> Severity {
        self.kind().severity
    }

    /// Converts the note to its form in a report.
    #[doc(hidden)]
    pub fn remark(&self) -> Remark {
        Remark::new(self.code(), self.to_string()).with_severity(self.severity())
    }

    /// Returns a note with the same code and text, and at most this severity.
    #[doc(hidden)]
    #[must_use]
    pub fn at_most(self, limit: Severity) -> Self {
        if self.severity() <= limit {
            return self;
        }
        Self::Other(self.remark().with_severity(limit))
    }

    /// Lowers a refusal to a warning, unless `condition` holds.
    fn refusing_only_if(self, condition: bool) -> Self {
        if condition {
            self
        } else {
            self.at_most(Severity::Warning)
        }
    }

    fn from_kind(kind: NoteKind, message: Arguments<'_>) -> Self {
        let remark = Remark::new(kind.code, alloc::fmt::format(message));
        Self::Other(remark.with_severity(kind.severity))
    }

    /// Returns the note for a run that writes no generated id. The next run would generate another.
    #[must_use]
    pub(super) fn without_generated_id(self) -> Self {
        match self {
            Self::ClusterId(ClusterIdNote::Generated { .. }) => {
                Self::ClusterId(ClusterIdNote::Generated { id: None })
            }
            other => other,
        }
    }
}

const fn formatted_for(layout: Layout) -> &'static str {
    match layout {
        Layout::Krabka => {
            "this format is for krabka. Apache Kafka needs --kafka-version, or it may not start, or \
             start with other feature levels. For krabka, --krabka-version silences this warning."
        }
        Layout::Kafka => "this format is for Apache Kafka. For krabka, omit --kafka-version.",
    }
}
