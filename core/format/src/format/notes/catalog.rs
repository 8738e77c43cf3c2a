//! All declared notes, for the manual's table of warnings.

use alloc::vec::Vec;

use super::declare::Declaration;
use super::{
    ClusterIdNote, Difference, ListNote, Note, RefusedValue, SeedNote, VoterNote, arguments,
    cluster_id, differences, directories, logins, on_plan, on_refusal, on_survey, permissions,
    seed, voters,
};
use crate::Code;
use crate::format::remark::Severity;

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
    pub severity: Severity,
    pub meaning: &'static str,
}

/// Lists the warnings, in the order of their declarations.
#[doc(hidden)]
pub fn declared_warnings() -> Vec<DeclaredWarning> {
    let declarations = DECLARED.iter().copied().flatten();
    declarations
        .filter(|declaration| declaration.kind.severity > Severity::Note)
        .map(|declaration| DeclaredWarning {
            code: declaration.kind.code,
            severity: declaration.kind.severity,
            meaning: declaration.meaning.trim(),
        })
        .collect()
}
