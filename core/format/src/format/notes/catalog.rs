//! All declared notes, for the manual's table of warnings.

use alloc::vec::Vec;

use super::declare::Declaration;
use super::{
    arguments, cluster_id, deadline, differences, directories, lists, logins, missing_disks,
    mounts, on_plan, on_refusal, on_request, on_survey, permissions, seed, voters,
};
use crate::note::Severity;

const DECLARED: &[&[Declaration]] = &[
    arguments::DECLARED,
    cluster_id::DECLARED,
    deadline::DECLARED,
    differences::DECLARED,
    differences::COMPARED,
    directories::DECLARED,
    lists::DECLARED,
    logins::DECLARED,
    missing_disks::DECLARED,
    mounts::DECLARED,
    on_plan::DECLARED,
    on_refusal::DECLARED,
    on_request::DECLARED,
    on_survey::DECLARED,
    permissions::DECLARED,
    seed::DECLARED,
    voters::DECLARED,
];

/// Lists the warnings that a format can print, in the order of their declarations.
pub fn declared_warnings() -> Vec<Declaration> {
    let declarations = DECLARED.iter().copied().flatten().copied();
    declarations
        .filter(|declaration| declaration.severity > Severity::Note)
        .collect()
}
