//! Records the result of a fault-free format, and checks a disk against it after a crash or an
//! I/O error. docs/internals/invariants.md defines the invariants (INV-n).

use std::collections::BTreeSet;

use krabka_format_command::format::ParsedFormat;
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::meta_properties::MetaProperties;

use super::run::Run;
use crate::memory::{Content, Contents, SimulatedFilesystem};
use crate::platform::{SimulatedPlatform, invocation};

/// The purpose for which a run generated a random id.
#[derive(Debug, Clone, Copy)]
enum IdRole {
    Cluster,
    Directory(&'static str),
}

/// A run, with its steps and results when no fault is injected.
#[derive(Debug)]
pub struct Baseline {
    /// The command line and the initial disk.
    pub run: Run,
    /// The parsed command line.
    pub invocation: ParsedFormat,
    /// The file system operations, in order.
    pub steps: Vec<String>,
    initial: Contents,
    generated_ids: Vec<(IdRole, [u8; 16])>,
}

impl Baseline {
    /// Executes the run without faults, and records its steps and results.
    pub fn record(run: Run) -> Self {
        let mut invocation = invocation(&run.arguments());
        invocation.settings.like_kafka_storage = run.name.starts_with("kafka-storage");
        let disk = (run.build)();
        let initial = disk.contents();
        let mut platform = SimulatedPlatform::new(&disk);
        let code = platform.execute(&invocation);
        assert_eq!(code, 0, "{}: {:?}", run.name, platform.stderr);
        let contents = disk.contents();
        let generated_ids = platform
            .drawn()
            .iter()
            .filter_map(|bytes| Some((id_role(&run, &contents, bytes)?, *bytes)))
            .collect();
        Self {
            steps: disk.steps(),
            run,
            invocation,
            initial,
            generated_ids,
        }
    }

    /// Checks the disk after a crash or a fault. Then runs the same command again, and checks that
    /// it finishes the job. The result must be correct, and must survive another crash.
    ///
    /// # Errors
    /// Describes the violated invariant.
    pub fn check(&self, disk: &SimulatedFilesystem, seed: u64) -> Result<(), String> {
        let contents = disk.contents();
        self.check_foreign_unchanged(&contents)?;
        self.check_formatted(&contents)?;
        let mut platform = SimulatedPlatform::new(disk).seeded(seed);
        let code = platform.execute(&self.invocation);
        self.check_rerun_exit(&contents, code, &platform)?;
        let final_contents = disk.contents();
        self.check_foreign_unchanged(&final_contents)?;
        compare(&self.baseline(&final_contents), &final_contents)
            .map_err(|text| format!("INV-2: {text}"))?;
        self.check_ids(&final_contents)?;
        check_durable(disk)
    }

    /// Returns the content after a fault-free run that generates the ids of `contents`.
    fn baseline(&self, contents: &Contents) -> Contents {
        let generated_ids = self.generated_ids.iter().map(|(role, bytes)| {
            let actual = match role {
                IdRole::Cluster => self.run.directories.iter().find_map(|path| {
                    let properties = read_meta_properties(contents, path)?;
                    Some(*properties.cluster_id().0.as_bytes())
                }),
                IdRole::Directory(path) => read_meta_properties(contents, path)
                    .and_then(|properties| properties.directory_id())
                    .map(|id| *id.0.as_bytes()),
            };
            actual.unwrap_or(*bytes)
        });
        let disk = (self.run.build)();
        let code = SimulatedPlatform::new(&disk)
            .drawing(generated_ids)
            .execute(&self.invocation);
        assert_eq!(code, 0, "{}", self.run.name);
        disk.contents()
    }

    /// Checks INV-3: entries that the formatter didn't write are unchanged.
    fn check_foreign_unchanged(&self, contents: &Contents) -> Result<(), String> {
        for (path, content) in &self.initial {
            let is_leftover = self.run.leftovers.contains(&path.as_str());
            if !is_leftover && contents.get(path) != Some(content) {
                return Err(format!("INV-3: {path} is now {:?}", contents.get(path)));
            }
        }
        Ok(())
    }

    /// Checks INV-1: a directory with `meta.properties` equals the result of a
    /// fault-free run, to the byte.
    fn check_formatted(&self, contents: &Contents) -> Result<(), String> {
        let mut directories = self.run.directories.iter();
        if !directories.any(|path| is_formatted(contents, path)) {
            return Ok(());
        }
        let expected = self.baseline(contents);
        for path in self.run.directories {
            if is_formatted(contents, path) {
                let mut actual = subtree(contents, path);
                // Leftovers of another run may still be there.
                if is_formatted(&self.initial, path) {
                    actual.retain(|path, _| !self.run.leftovers.contains(&path.as_str()));
                }
                compare(&subtree(&expected, path), &actual)
                    .map_err(|text| format!("INV-1: {text}"))?;
            }
        }
        self.check_ids(contents)
    }

    /// Checks INV-6: one cluster id, one node id, and unique directory ids.
    fn check_ids(&self, contents: &Contents) -> Result<(), String> {
        let formatted: Vec<MetaProperties> = self
            .run
            .directories
            .iter()
            .filter_map(|path| read_meta_properties(contents, path))
            .collect();
        let clusters: BTreeSet<_> = formatted.iter().map(MetaProperties::cluster_id).collect();
        let nodes: BTreeSet<_> = formatted.iter().map(MetaProperties::node_id).collect();
        let ids: BTreeSet<_> = formatted.iter().map(MetaProperties::directory_id).collect();
        if clusters.len() > 1 || nodes.len() > 1 || ids.len() < formatted.len() {
            return Err(format!("INV-6: {formatted:?}"));
        }
        Ok(())
    }

    /// Checks INV-2: the same command exits with 0. Without `--ignore-formatted`, it exits with 3
    /// if nothing is left to do.
    fn check_rerun_exit(
        &self,
        contents: &Contents,
        code: u8,
        platform: &SimulatedPlatform,
    ) -> Result<(), String> {
        let first = self.run.directories.first().expect("a directory");
        let mut directories = self.run.directories.iter();
        let is_all_formatted = directories.all(|path| is_formatted(contents, path));
        let refusal = format!(
            "Log directory {first} is already formatted. Use --ignore-formatted to ignore this \
             directory and format the others."
        );
        let is_expected = if is_all_formatted && !self.invocation.settings.ignore_formatted {
            code == 3 && platform.stderr.last() == Some(&refusal)
        } else {
            code == 0
        };
        if is_expected {
            Ok(())
        } else {
            Err(format!("INV-2: exit code {code}: {:?}", platform.stderr))
        }
    }
}

/// Returns the role of a generated id, or `None` if the run rejected the id, such as
/// one that begins with `-`.
fn id_role(run: &Run, contents: &Contents, bytes: &[u8; 16]) -> Option<IdRole> {
    // A version 4 id keeps the first six random bytes.
    let is_same_id = |id: &[u8; 16]| id[..6] == bytes[..6];
    for path in run.directories {
        let properties = read_meta_properties(contents, path).expect("formatted");
        if is_same_id(properties.cluster_id().0.as_bytes()) {
            return Some(IdRole::Cluster);
        }
        if properties
            .directory_id()
            .is_some_and(|id| is_same_id(id.0.as_bytes()))
        {
            return Some(IdRole::Directory(path));
        }
    }
    None
}

/// Returns whether the directory `path` has a `meta.properties`.
pub fn is_formatted(contents: &Contents, path: &str) -> bool {
    contents.contains_key(&join(path, "meta.properties"))
}

/// Returns the `meta.properties` of a log directory, if it has a valid one.
pub(crate) fn read_meta_properties(contents: &Contents, path: &str) -> Option<MetaProperties> {
    match contents.get(&join(path, "meta.properties"))? {
        Content::File(bytes) => MetaProperties::parse(bytes).ok(),
        _ => None,
    }
}

fn subtree(contents: &Contents, path: &str) -> Contents {
    let prefix = format!("{path}/");
    contents
        .iter()
        .filter(|(path, _)| path.starts_with(&prefix))
        .map(|(path, content)| (path.clone(), content.clone()))
        .collect()
}

/// Checks that a crash now would lose nothing.
///
/// # Errors
/// Describes the violated invariant.
pub fn check_durable(disk: &SimulatedFilesystem) -> Result<(), String> {
    let final_contents = disk.contents();
    for state in disk.crash_states_up_to(64) {
        compare(&final_contents, &state.disk.contents())
            .map_err(|text| format!("the result is not durable: {text}"))?;
    }
    Ok(())
}

/// Compares two trees, and names the first path at which they differ.
fn compare(expected: &Contents, actual: &Contents) -> Result<(), String> {
    let paths: BTreeSet<&String> = expected.keys().chain(actual.keys()).collect();
    for path in paths {
        let expected = expected.get(path);
        let actual = actual.get(path);
        if expected != actual {
            return Err(format!("{path} is {actual:?}, not {expected:?}"));
        }
    }
    Ok(())
}
