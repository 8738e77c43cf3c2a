//! All declared notes, for the manual's table of warnings.

use alloc::vec::Vec;

use super::declare::{Declaration, Severity};
use super::{
    ClusterIdNote, Difference, ListNote, Note, RefusedValue, SeedNote, VoterNote, arguments,
    cluster_id, differences, directories, logins, on_plan, on_refusal, on_survey, permissions,
    seed, voters,
};
use crate::Code;

const DECLARED: &[&[Declaration]] = &[
    Note::DECLARED,
    ClusterIdNote::DECLARED,
    Difference::DECLARED,
    ListNote::DECLARED,
    RefusedValue::DECLARED,
    SeedNote::DECLARED,
    VoterNote::DECLARED,
    arguments::DECLARED,
    cluster_id::DECLARED,
    differences::DECLARED,
    directories::DECLARED,
    logins::DECLARED,
    on_plan::DECLARED,
    on_refusal::DECLARED,
    on_survey::DECLARED,
    permissions::DECLARED,
    seed::DECLARED,
    voters::DECLARED,
];

/// A warning that a format can print.
#[derive(Debug, Clone, Copy)]
#[doc(hidden)]
pub struct DeclaredWarning {
    pub code: Code,
    pub meaning: &'static str,
}

/// Lists the warnings, in the order of their declarations.
#[doc(hidden)]
pub fn declared_warnings() -> Vec<DeclaredWarning> {
    let declarations = DECLARED.iter().copied().flatten();
    declarations
        .filter(|declaration| declaration.kind.severity == Severity::Warning)
        .map(|declaration| DeclaredWarning {
            code: declaration.kind.code,
            meaning: declaration.meaning.trim(),
        })
        .collect()
}

impl Code {
    /// Returns whether a format declares a warning with this code.
    #[deprecated(
        since = "0.6.0",
        note = "one code can belong to notes and to warnings: use `Note::is_warning` or `Remark::warning`"
    )]
    #[expect(clippy::as_conversions, reason = "`==` on enums is not const")]
    pub const fn is_warning(self) -> bool {
        let mut files = DECLARED;
        while let [file, later_files @ ..] = files {
            let mut declarations = *file;
            while let [Declaration { kind, .. }, later @ ..] = declarations {
                if kind.code as usize == self as usize && matches!(kind.severity, Severity::Warning)
                {
                    return true;
                }
                declarations = later;
            }
            files = later_files;
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[expect(deprecated, reason = "the function is released")]
    fn a_code_knows_whether_it_has_a_warning() {
        assert!(Code::UnexpandedVariable.is_warning());
        assert!(!Code::RefusedValue.is_warning());
    }
}
