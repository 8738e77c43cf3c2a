//! The rules about a node's container, as opposed to its Kafka configuration: write permissions,
//! required files, JVM options, ports, probes and unrecognised variables.

pub(crate) mod classes;
pub(crate) mod cluster_id;
pub(crate) mod files;
mod jaas_sections;
pub(crate) mod java;
mod java_option;
pub(crate) mod memory;
pub(crate) mod mounts;
pub(super) mod node_container;
pub(crate) mod ports;
pub(crate) mod probes;
pub(crate) mod variables;
pub(crate) mod writes;

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Diagnostic;
use node_container::NodeContainer;

/// Applies every rule.
pub(super) fn check_all(container: &NodeContainer<'_>) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    let jvm = java::check(container, &mut findings);
    memory::check(container, &jvm, &mut findings);
    ports::check(container, &jvm, &mut findings);
    files::check(container, &jvm, &mut findings);
    classes::check(container, &mut findings);
    writes::check(container, &mut findings);
    mounts::check(container, &mut findings);
    probes::check(container, &mut findings);
    findings.extend(cluster_id::check(container));
    variables::check(container, &mut findings);
    findings
}
