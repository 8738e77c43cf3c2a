//! The macros that declare notes. The severity and the code stand directly above the message:
//!
//! ```text
//! /// What the note means. For a warning, this sentence is its row in the manual.
//! #[note(Warning, VoterWithoutPort)]
//! ```
//!
//! | severity | cause |
//! |---|---|
//! | `Refusal` | Lost records, other access than was typed, or a stored path, user, password or voter that is plainly not the intended one (INV-17) |
//! | `Warning` | A failure that is loud, and needs no new format to cure (INV-14) |
//! | `Note` | Anything else |
//!
//! A declaration without a severity does not compile. If a cause is harmless on some nodes, its check
//! lowers the severity there with `Note::at_most`.

use crate::diagnostics::Consequence;
use crate::format::remark::{Remark, Severity};
use crate::{Code, Finding};

/// The code and the severity of a note.
#[derive(Debug, Clone, Copy)]
pub(super) struct NoteKind {
    pub(super) code: Code,
    pub(super) severity: Severity,
}

impl NoteKind {
    /// Derives the severity from the finding's consequence for the node.
    pub(super) const fn from_finding(finding: &Finding) -> Self {
        let severity = match finding.consequence() {
            Consequence::Degraded | Consequence::MayNotStart | Consequence::Fails => {
                Severity::Warning
            }
            Consequence::Note | Consequence::NeedsFormat | Consequence::Unknown => Severity::Note,
        };
        let code = finding.code();
        Self { code, severity }
    }

    pub(super) const fn from_remark(remark: &Remark) -> Self {
        let severity = remark.severity();
        let code = remark.code;
        Self { code, severity }
    }
}

/// A declared note, without its values.
#[derive(Debug, Clone, Copy)]
pub(super) struct Declaration {
    pub(super) kind: NoteKind,
    pub(super) meaning: &'static str,
}

macro_rules! note_kind {
    ($severity:ident, $code:ident) => {
        $crate::format::notes::declare::NoteKind {
            code: $crate::Code::$code,
            severity: $crate::format::remark::Severity::$severity,
        }
    };
}

/// Declares a public enum with one note for each variant. Each variant after `wrapping` holds
/// another note, and is followed by the match arm that yields its `NoteKind`.
macro_rules! note_enum {
    (
        $(#[$attribute:meta])*
        pub enum $name:ident {
            $(
                $(#[doc = $meaning:literal])+
                #[note($severity:ident, $code:ident)]
                $(#[$variant_attribute:meta])*
                $variant:ident $({ $($fields:tt)* })? $(($field:ty))?,
            )+
        }
        $(wrapping {
            $(
                $(#[$wrapper_attribute:meta])*
                $wrapper:ident $wrapped:tt, $pattern:pat => $kind:expr;
            )+
        })?
    ) => {
        $(#[$attribute])*
        pub enum $name {
            $(
                $(#[doc = $meaning])+
                $(#[$variant_attribute])*
                $variant $({ $($fields)* })? $(($field))?,
            )+
            $($($(#[$wrapper_attribute])* $wrapper $wrapped,)+)?
        }

        impl $name {
            pub(in crate::format::notes) const DECLARED: &[$crate::format::notes::declare::Declaration] = &[$(
                $crate::format::notes::declare::Declaration {
                    kind: $crate::format::notes::declare::note_kind!($severity, $code),
                    meaning: concat!($($meaning),+),
                },
            )+];

            pub(in crate::format::notes) const fn kind(&self) -> $crate::format::notes::declare::NoteKind {
                match self {
                    $(Self::$variant { .. } => {
                        $crate::format::notes::declare::note_kind!($severity, $code)
                    })+
                    $($($pattern => $kind,)+)?
                }
            }
        }
    };
}

/// Declares the notes of a file that need no public variant. Each becomes a function that returns a
/// `Note::Other`. List the file's `DECLARED` in `catalog.rs`.
macro_rules! declare_notes {
    ($(
        $(#[doc = $meaning:literal])+
        #[note($severity:ident, $code:ident)]
        $visibility:vis fn $function:ident($($parameter:ident: $kind:ty),* $(,)?) = $message:literal;
    )+) => {
        $(
            $(#[doc = $meaning])+
            $visibility fn $function($($parameter: $kind),*) -> $crate::format::notes::Note {
                let kind = $crate::format::notes::declare::note_kind!($severity, $code);
                $crate::format::notes::Note::from_kind(kind, format_args!($message))
            }
        )+

        pub(in crate::format::notes) const DECLARED: &[$crate::format::notes::declare::Declaration] = &[$(
            $crate::format::notes::declare::Declaration {
                kind: $crate::format::notes::declare::note_kind!($severity, $code),
                meaning: concat!($($meaning),+),
            },
        )+];
    };
}

pub(super) use {declare_notes, note_enum, note_kind};
