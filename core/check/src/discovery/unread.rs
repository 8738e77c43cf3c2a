//! The files that may describe a node, but that only another program can turn into its keys.

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use crate::cluster::Cluster;
use crate::container::yaml::template;
use crate::deployment::instance::needs_zookeeper;
use crate::deployment::judge::finish;
use crate::report::result::Checked;
use crate::rule::declare_rules;

declare_rules! {
    fn chart() {
        name: "deployment/chart",
        code: NotChecked,
        severity: Note,
        message: "not checked: this is a Helm chart.",
        help: "Run: helm template CHART | krabka-format check -",
    }

    fn script() {
        name: "deployment/script",
        code: NotChecked,
        severity: Note,
        message: "not checked: this is a script.",
        help: "Check the server.properties that it writes, or describe its container in a \
               compose file and check that.",
    }

    fn other_yaml() {
        name: "deployment/other-yaml",
        code: NotChecked,
        severity: Note,
        message: "not checked: this is neither a compose file nor a manifest.",
        help: "For a Helm values file, run: helm template CHART -f FILE | krabka-format check -",
    }

    fn too_large() {
        name: "deployment/too-large",
        code: NotChecked,
        severity: Note,
        message: "not checked: the file is longer than 64 MiB.",
        advice: "Split the file, or leave it out with --exclude.",
    }

    fn log() {
        name: "inputs/log",
        code: NotChecked,
        severity: Note,
        message: "not checked: this is a server log.",
        help: "Pass it to krabka-format doctor.",
    }
}

/// The kind of such a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unread {
    /// A template of Helm, Jinja or the like.
    Template,
    /// The directory of a chart of Helm.
    Chart,
    /// A script for a shell, or a Dockerfile.
    Script,
    /// YAML that is neither a compose file nor a manifest, such as the values of a chart.
    OtherYaml,
    /// A file beyond the limit, which the user has not named by itself.
    TooLarge,
    /// The file of a broker with `ZooKeeper`, which the user has not named by itself.
    ZooKeeper,
    /// The log of a node.
    Log,
}

impl Unread {
    /// Returns the result for such a file: one note with what to run instead.
    pub fn check(self, path: &str) -> Checked {
        alone(&self.gap(path))
    }

    pub(crate) fn gap(self, path: &str) -> ConfigFinding {
        let problem = match self {
            Self::Template => template(),
            Self::Chart => chart(),
            Self::Script => script(),
            Self::OtherYaml => other_yaml(),
            Self::TooLarge => too_large(),
            Self::Log => log(),
            Self::ZooKeeper => needs_zookeeper(),
        };
        ConfigFinding::new(&Place::file(path), problem)
    }
}

/// Returns the result that has only this finding.
pub(crate) fn alone(found: &ConfigFinding) -> Checked {
    let mut cluster = Cluster::default();
    cluster.add_found(found);
    finish(cluster)
}
