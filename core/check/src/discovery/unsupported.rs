//! Reports the files that may describe a node, but that `check` cannot evaluate, such as templates.

use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::evidence::{Producer, defines_node};
use crate::cluster::Cluster;
use crate::container::yaml::template;
use crate::deployment::container_spec::needs_zookeeper;
use crate::deployment::cross_node::into_result;
use crate::report::result::Checked;

declare_rules! {
    fn chart() {
        name: "deployment/chart",
        code: NotChecked,
        check: Note,
        message: "not checked: this is a Helm chart.",
        help: "Run: helm template CHART | krabka-format check -",
    }

    fn script() {
        name: "deployment/script",
        code: NotChecked,
        check: Note,
        message: "not checked: this is a script.",
        help: "Check the server.properties that it writes, or describe its container in a \
               compose file and check that.",
    }

    fn other_yaml(next_step: StaticText) {
        name: "deployment/other-yaml",
        code: NotChecked,
        check: Note,
        message: "not checked: this is neither a compose file nor a manifest.",
        help: "{next_step}",
        advice: "Check the server.properties or the manifests that the file produces. For a Helm \
                 values file, run: helm template CHART -f FILE | krabka-format check -",
    }

    fn kind_unknown() {
        name: "inputs/kind-unknown",
        code: NotChecked,
        check: Note,
        message: "not checked: check does not read this kind of file.",
        help: "Pass a server.properties, a compose file, manifests, or a file of format flags.",
    }

    fn too_large() {
        name: "deployment/too-large",
        code: NotChecked,
        check: Note,
        message: "not checked: the file is longer than 64 MiB.",
        advice: "Split the file, or leave it out with --exclude.",
    }

    fn log() {
        name: "inputs/log",
        code: NotChecked,
        check: Note,
        message: "not checked: this is a server log.",
        help: "Pass it to krabka-format doctor.",
    }
}

/// The reason why a file cannot be evaluated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unsupported {
    /// A template of Helm, Jinja or the like.
    Template,
    /// The directory of a Helm chart.
    Chart,
    /// A shell script or a Dockerfile.
    Script,
    /// YAML that is neither a compose file nor a manifest, such as the values of a chart.
    OtherYaml,
    /// A file above the size limit, which was found by a search or passed by a hook.
    TooLarge,
    /// The configuration of a broker in `ZooKeeper` mode, which was found by a search.
    ZooKeeper,
    /// A server log.
    Log,
    /// Any other file, such as a systemd unit.
    Unknown,
}

impl Unsupported {
    /// Returns the result for such a file: one note with what to run instead.
    pub fn check(self, path: &str) -> Checked {
        single_finding_result(&self.note(path))
    }

    /// Returns the note for a file whose content is not at hand.
    pub(crate) fn note(self, path: &str) -> Diagnostic {
        self.note_for_content(path, &[])
    }

    /// Returns the note, whose advice depends on the tool that reads the file.
    pub(crate) fn note_for_content(self, path: &str, text: &[u8]) -> Diagnostic {
        let problem = match self {
            Self::Template => template(path),
            Self::Chart => chart(),
            Self::Script => script(),
            Self::OtherYaml => other_yaml(StaticText(next_step(Producer::guess(path, text)))),
            Self::TooLarge => too_large(),
            Self::Log => log(),
            Self::Unknown => kind_unknown(),
            Self::ZooKeeper => needs_zookeeper(),
        };
        let has_node = match self {
            Self::ZooKeeper => true,
            Self::Template | Self::OtherYaml => defines_node(path, text),
            Self::Chart | Self::Script | Self::TooLarge | Self::Log | Self::Unknown => false,
        };
        let note = problem.at(&Place::file(path));
        if has_node { note.omitting_node() } else { note }
    }
}

const fn next_step(producer: Producer) -> &'static str {
    match producer {
        Producer::Helm => {
            "For a Helm values file, run: helm template CHART -f FILE | krabka-format check -"
        }
        Producer::Pipeline => {
            "In a CI pipeline, add a step that runs krabka-format check on the server.properties, \
             before Kafka starts."
        }
        Producer::Ansible => {
            "For a playbook, check the server.properties that it writes, or describe its container \
             in a compose file and check that."
        }
        Producer::Unknown => "Check the server.properties or the manifests that it produces.",
    }
}

pub(crate) fn single_finding_result(found: &Diagnostic) -> Checked {
    let mut cluster = Cluster::default();
    cluster.add_finding(found);
    into_result(cluster)
}
