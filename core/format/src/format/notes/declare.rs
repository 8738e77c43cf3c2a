//! The macro that declares notes. The severity and the code stand directly above the message:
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

use crate::Code;
use crate::note::Severity;

/// A declared note, without its values.
#[derive(Debug, Clone, Copy)]
pub struct Declaration {
    /// The code of the cause.
    pub code: Code,
    /// The highest severity that the note can have.
    pub severity: Severity,
    /// The doc comment of the declaration.
    pub meaning: &'static str,
}

/// Declares the notes of a file. Each becomes a function that returns a `Note`. The arguments of
/// `format!` follow the equals sign. List the file's `DECLARED` in `catalog.rs`.
macro_rules! declare_notes {
    ($(
        $(#[doc = $meaning:literal])+
        #[note($severity:ident, $code:ident)]
        $visibility:vis fn $function:ident($($parameter:ident: $kind:ty),* $(,)?) =
            $message:literal $(, $argument:expr)*;
    )+) => {
        $(
            $(#[doc = $meaning])+
            $visibility fn $function($($parameter: $kind),*) -> $crate::Note {
                let message = alloc::fmt::format(format_args!($message $(, $argument)*));
                $crate::Note::new($crate::Code::$code, message)
                    .with_severity($crate::note::Severity::$severity)
            }
        )+

        pub(in crate::format::notes) const DECLARED: &[$crate::format::notes::declare::Declaration] = &[$(
            $crate::format::notes::declare::Declaration {
                code: $crate::Code::$code,
                severity: $crate::note::Severity::$severity,
                meaning: concat!($($meaning),+).trim_ascii(),
            },
        )+];
    };
}

pub(super) use declare_notes;
