//! The rules about one container beside the keys of its node: what it may write, the files that it
//! needs, its JVM, its ports, and the variables that nothing has judged.

pub(crate) mod classes;
pub(crate) mod cluster_id;
pub(crate) mod files;
pub(crate) mod java;
mod java_option;
pub(crate) mod memory;
pub(crate) mod mounts;
pub(crate) mod ports;
pub(crate) mod probes;
pub(super) mod subject;
pub(crate) mod variables;
pub(crate) mod writes;

use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use subject::Subject;

/// Applies every rule.
pub(super) fn all(subject: &Subject<'_>) -> Vec<ConfigFinding> {
    let mut found = Vec::new();
    let jvm = java::review(subject, &mut found);
    memory::review(subject, &jvm, &mut found);
    ports::review(subject, &jvm, &mut found);
    files::review(subject, &jvm, &mut found);
    classes::review(subject, &mut found);
    writes::review(subject, &mut found);
    mounts::review(subject, &mut found);
    probes::review(subject, &mut found);
    found.extend(cluster_id::review(subject));
    variables::review(subject, &mut found);
    found
}
