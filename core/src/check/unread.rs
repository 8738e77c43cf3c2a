//! The files that may describe a node, but that only another program can turn into its keys.

use crate::check::cluster::Cluster;
use crate::check::result::Checked;
use crate::containers::judge::finish;
use crate::problems::configuration::deployment as problem;
use crate::rules::configuration::{ConfigFinding, Place};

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
}

impl Unread {
    /// Returns the result for such a file: one note with what to run instead.
    pub fn check(self, path: &str) -> Checked {
        let mut cluster = Cluster::default();
        cluster.add_found(&note(path, self));
        finish(cluster)
    }
}

fn note(path: &str, kind: Unread) -> ConfigFinding {
    let problem = match kind {
        Unread::Template => problem::template(),
        Unread::Chart => problem::chart(),
        Unread::Script => problem::script(),
        Unread::OtherYaml => problem::other_yaml(),
        Unread::TooLarge => problem::too_large(),
    };
    ConfigFinding::new(&Place::file(path), problem)
}
