//! The sentences of advice for a server log, and their wording for one node.

use alloc::format;
use alloc::string::String;

/// One or more sentences of advice.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Advice {
    /// `{version}` is the slot for `--kafka-version`.
    Text(&'static str),
    /// Advice that the reader can follow only with a name from the quoted line.
    AboutLine(&'static str),
    RunCheck,
    RunCheckAndDoctor,
}

/// A log cannot show that changing a disk is safe, so the advice is to inspect the disks.
pub(super) const RUN_DOCTOR: Advice = Advice::Text(
    "Stop the node, and run krabka-format doctor{version} -c server.properties on its disks.",
);
pub(super) const RUN_QUORUM: Advice =
    Advice::Text("Stop the nodes, and run krabka-format quorum on their log directories.");
pub(super) const RUN_CHECK: Advice = Advice::RunCheck;

// These warn against the popular fixes, which lose data.
pub(super) const KEEP_IDENTITY: Advice = Advice::Text(
    "Do not delete meta.properties or the data, and do not format: the node would lose its \
     records, and can then erase other replicas.",
);
pub(super) const KEEP_FILES: Advice =
    Advice::Text("Do not delete files or the data: they may be the only copy.");

impl Advice {
    /// Words the advice. `version` is the flag for the log's Kafka version, or empty. `check` is
    /// not advised for the node of a Kubernetes `operator`, whose resources it cannot read.
    pub(crate) fn render(self, version: &str, operator: Option<&str>) -> String {
        let review = operator.map(|name| {
            format!("Review the {name} resources from which the configuration is generated.")
        });
        match (self, review) {
            (Self::Text(template) | Self::AboutLine(template), _) => {
                template.replace("{version}", version)
            }
            (Self::RunCheck, Some(review)) => review,
            (Self::RunCheck, None) => format!(
                "Run krabka-format check{version} on the server.properties, compose file or \
                 manifests."
            ),
            (Self::RunCheckAndDoctor, Some(review)) => format!(
                "{review} Run krabka-format doctor{version} on the disks of the stopped node."
            ),
            (Self::RunCheckAndDoctor, None) => format!(
                "Run krabka-format check{version} on the configuration, and krabka-format \
                 doctor{version} on the disks of the stopped node. Delete nothing before that."
            ),
        }
    }
}
