//! Formats one node with `kafka-storage` and with krabka-format, in log directories at the same
//! paths.

use std::collections::BTreeMap;
use std::fmt::{self, Display};
use std::fs;
use std::path::{Path, PathBuf};

use krabka_format_formatter::internal::records::krabka::read_records_file;
use krabka_format_formatter::records::MetadataRecord;
use krabka_format_kafka_tests::node::Node;
use krabka_format_kafka_tests::oracle::{JavaException, ToolRun, ask, run_tool};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::command_line::all_codes;
use krabka_format_tests::forms::{Form, Invocation, Run};
use krabka_format_tests::tree::Tree;
use serde_json::json;
use tempfile::TempDir;

/// The time of krabka-format's runs.
pub(crate) const NOW_S: i64 = 1_796_021_602;

/// The path of the zero checkpoint below the metadata log directory.
pub(crate) const CHECKPOINT: &str =
    "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

/// A directory in which both programs run, in turn. The log directories are created anew for each
/// run, so both programs find the same paths and contents.
pub(crate) struct Fixture {
    root: PathBuf,
    /// Removes `root` when the fixture is dropped.
    _temporary: TempDir,
}

/// The results of both programs for one node.
pub(crate) struct BothRuns {
    pub(crate) kafka: ToolRun,
    pub(crate) kafka_tree: Tree,
    pub(crate) ours: Run,
    pub(crate) our_tree: Tree,
}

impl Fixture {
    pub(crate) fn new() -> Self {
        let temporary = tempfile::tempdir().expect("there is room for a directory");
        let root = fs::canonicalize(temporary.path()).expect("the directory was just created");
        Self {
            root,
            _temporary: temporary,
        }
    }

    /// Returns the path of the log directory `name`, as text.
    pub(crate) fn path(&self, name: &str) -> String {
        let path = self.log_root().join(name);
        path.to_str().expect("temporary paths are UTF-8").to_owned()
    }

    /// Returns the directory that contains the log directories.
    pub(crate) fn log_root(&self) -> PathBuf {
        self.root.join("set")
    }

    /// Replaces the log directories by those that `build` creates.
    pub(crate) fn prepare(&self, build: impl FnOnce(&Path)) {
        let set = self.log_root();
        if set.exists() {
            fs::remove_dir_all(&set).expect("the test can remove its directory");
        }
        fs::create_dir(&set).expect("its place is free");
        build(&set);
    }

    /// Writes the node's configuration, and returns its path.
    pub(crate) fn config(&self, node: &Node) -> String {
        let config = self.root.join("server.properties");
        fs::write(&config, node.server_properties()).expect("there is room for a file");
        config
            .to_str()
            .expect("temporary paths are UTF-8")
            .to_owned()
    }

    pub(crate) fn run_kafka(&self, release: Release, node: &Node) -> ToolRun {
        let config = &self.config(node);
        run_tool(
            release,
            "kafka.tools.StorageTool",
            &node.kafka_arguments(config),
        )
    }

    pub(crate) fn run_ours(&self, form: Form, node: &Node) -> Run {
        self.run_ours_at(form, node, NOW_S)
    }

    pub(crate) fn run_ours_at(&self, form: Form, node: &Node, seconds: i64) -> Run {
        // Listed: Kafka has no refusals for warnings. The comparison is about everything else.
        let invocation =
            Invocation::new(form, &self.root).variable("KRABKA_FORMAT_IGNORE", all_codes());
        invocation.arguments(node.arguments()).at(seconds).run()
    }

    /// Runs the checks that a node of `release` makes when it starts. Returns
    /// the properties that the node found.
    pub(crate) fn boot(&self, release: Release, node: &Node) -> Result<String, JavaException> {
        let config = self.config(node);
        let found = ask(release, &json!({"question": "boot", "config": config}))?;
        Ok(found.as_str().expect("a text").to_owned())
    }

    /// Formats a node with both programs. Before each run, `build` creates the log directories.
    pub(crate) fn both(&self, release: Release, node: &Node, build: impl Fn(&Path)) -> BothRuns {
        self.prepare(&build);
        let kafka = self.run_kafka(release, node);
        let kafka_tree = Tree::capture(&self.log_root());
        self.prepare(&build);
        let ours = self.run_ours(Form::Native, node);
        let our_tree = Tree::capture(&self.log_root());
        BothRuns {
            kafka,
            kafka_tree,
            ours,
            our_tree,
        }
    }
}

impl BothRuns {
    /// Returns the feature levels above 0 that Kafka bootstraps with. The
    /// levels come from the line in which Kafka prints its records.
    pub(crate) fn kafka_levels(&self) -> BTreeMap<String, i16> {
        let records = self.kafka.stdout.split("FeatureLevelRecord(name='").skip(1);
        records
            .map(|record| {
                let (name, rest) = record.split_once("', featureLevel=").expect("a level");
                let (level, _) = rest.split_once(')').expect("the end of a record");
                (name.to_owned(), level.parse().expect("a level"))
            })
            .collect()
    }

    /// Returns the feature levels that krabka-format wrote into the log directory `name`.
    pub(crate) fn our_levels(&self, name: &str) -> BTreeMap<String, i16> {
        let records = self
            .our_tree
            .bytes(&format!("{name}/bootstrap.records.bin"));
        let records = read_records_file(records.unwrap_or_default()).unwrap_or_default();
        records
            .into_iter()
            .filter_map(|record| match record {
                MetadataRecord::FeatureLevel(feature) => Some((feature.name, feature.level)),
                _ => None,
            })
            .collect()
    }

    /// Returns the line of standard error that says why krabka-format refused the node. Listed: a
    /// note before this line names the flag whose value was refused, and another gives the form of
    /// a voter. Lines after it say whether a later krabka takes the value, and whether a retry can
    /// help.
    pub(crate) fn our_message(&self) -> &str {
        let mut stderr = self.ours.stderr.trim_end_matches('\n');
        for addition in ["Note: ", "Note: each voter needs a directory id"] {
            if let Some((first, rest)) = stderr.split_once('\n')
                && first.starts_with(addition)
            {
                stderr = rest;
            }
        }
        let mut message = stderr;
        for addition in ["A retry ", "Note: this format is for krabka: "] {
            if let Some((before, last)) = message.rsplit_once('\n')
                && last.starts_with(addition)
            {
                message = before;
            }
        }
        message
    }
}

impl Display for BothRuns {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            kafka,
            kafka_tree,
            ours,
            our_tree,
        } = self;
        let uncaught = kafka.uncaught.as_ref().map(ToString::to_string);
        writeln!(f, "Kafka: exit {} {uncaught:?}", kafka.exit)?;
        writeln!(
            f,
            "{}{}{:?}",
            kafka.stdout,
            kafka.stderr,
            kafka_tree.paths()
        )?;
        writeln!(f, "ours: exit {}", ours.code)?;
        write!(f, "{}{}{:?}", ours.stdout, ours.stderr, our_tree.paths())
    }
}
