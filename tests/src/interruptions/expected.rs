//! Records the result of an undisturbed format, and checks a disk against it after a crash or an
//! I/O error. docs/internals/durability.md defines the invariants (INV-n).

use std::collections::BTreeSet;

use krabka_format_cli::FormatInvocation;
use krabka_format_core::filesystem::join;
use krabka_format_core::meta_properties::MetaProperties;

use super::run::Run;
use crate::memory::{Content, Contents, SimulatedFilesystem};
use crate::platform::{SimulatedPlatform, invocation};

/// The purpose for which a run generated a random id.
#[derive(Debug, Clone, Copy)]
enum IdRole {
    Cluster,
    Directory(&'static str),
}

/// A run, with its steps and results when nothing disturbs it.
#[derive(Debug)]
pub struct Expected {
    /// The command line and the initial disk.
    pub run: Run,
    /// The parsed command line.
    pub invocation: FormatInvocation,
    /// The file system operations, in order.
    pub steps: Vec<String>,
    initial: Contents,
    draws: Vec<(IdRole, [u8; 16])>,
}

impl Expected {
    /// Executes the run without faults, and records its steps and results.
    pub fn record(run: Run) -> Self {
        let mut invocation = invocation(&run.arguments());
        invocation.settings.like_kafka_storage = run.name.starts_with("kafka-storage");
        let disk = (run.build)();
        let initial = disk.contents();
        let mut platform = SimulatedPlatform::new(&disk);
        let code = platform.execute(&invocation);
        assert_eq!(code, 0, "{}: {:?}", run.name, platform.stderr);
        let left = disk.contents();
        let draws = platform
            .drawn()
            .iter()
            .filter_map(|bytes| Some((id_role(&run, &left, bytes)?, *bytes)))
            .collect();
        Self {
            steps: disk.steps(),
            run,
            invocation,
            initial,
            draws,
        }
    }

    /// Checks the disk after a crash or a fault. Then runs the same command
    /// again, and checks that it finishes the job. The result must be correct,
    /// and must survive another crash.
    ///
    /// # Errors
    /// Describes the violated invariant.
    pub fn check(&self, disk: &SimulatedFilesystem, seed: u64) -> Result<(), String> {
        let left = disk.contents();
        self.check_foreign_unchanged(&left)?;
        self.check_formatted(&left)?;
        let mut platform = SimulatedPlatform::new(disk).seeded(seed);
        let code = platform.execute(&self.invocation);
        self.check_rerun_exit(&left, code, &platform)?;
        let done = disk.contents();
        self.check_foreign_unchanged(&done)?;
        compare(&self.undisturbed(&done), &done).map_err(|text| format!("INV-2: {text}"))?;
        self.check_ids(&done)?;
        check_durable(disk)
    }

    /// Returns the content after an undisturbed run that draws the ids of
    /// `contents`.
    fn undisturbed(&self, contents: &Contents) -> Contents {
        let draws = self.draws.iter().map(|(role, bytes)| {
            let found = match role {
                IdRole::Cluster => self.run.directories.iter().find_map(|path| {
                    let properties = read_meta_properties(contents, path)?;
                    Some(*properties.cluster_id().0.as_bytes())
                }),
                IdRole::Directory(path) => read_meta_properties(contents, path)
                    .and_then(|properties| properties.directory_id())
                    .map(|id| *id.0.as_bytes()),
            };
            found.unwrap_or(*bytes)
        });
        let disk = (self.run.build)();
        let code = SimulatedPlatform::new(&disk)
            .drawing(draws)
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

    /// Checks INV-1: a directory with `meta.properties` equals the result of an
    /// undisturbed run, to the byte.
    fn check_formatted(&self, contents: &Contents) -> Result<(), String> {
        if !self
            .run
            .directories
            .iter()
            .any(|path| is_formatted(contents, path))
        {
            return Ok(());
        }
        let expected = self.undisturbed(contents);
        for path in self.run.directories {
            if is_formatted(contents, path) {
                let mut found = below(contents, path);
                // Leftovers of another run may still be there.
                if is_formatted(&self.initial, path) {
                    found.retain(|path, _| !self.run.leftovers.contains(&path.as_str()));
                }
                compare(&below(&expected, path), &found)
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
        left: &Contents,
        code: u8,
        platform: &SimulatedPlatform,
    ) -> Result<(), String> {
        let first = self.run.directories.first().expect("a directory");
        let all = |path: &&str| is_formatted(left, path);
        let nothing_left = self.run.directories.iter().all(all);
        let refused = format!(
            "Log directory {first} is already formatted. Use --ignore-formatted to ignore this \
             directory and format the others."
        );
        let expected = if nothing_left && !self.invocation.settings.ignore_formatted {
            code == 3 && platform.stderr.last() == Some(&refused)
        } else {
            code == 0
        };
        if expected {
            Ok(())
        } else {
            Err(format!("INV-2: exit code {code}: {:?}", platform.stderr))
        }
    }
}

/// Returns the use of a drawn id, or `None` if the run rejected the id, such as
/// one that begins with `-`.
fn id_role(run: &Run, left: &Contents, bytes: &[u8; 16]) -> Option<IdRole> {
    // A version 4 id keeps the first six bytes that were drawn.
    let is_same_id = |id: &[u8; 16]| id[..6] == bytes[..6];
    for path in run.directories {
        let properties = read_meta_properties(left, path).expect("formatted");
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
fn read_meta_properties(contents: &Contents, path: &str) -> Option<MetaProperties> {
    match contents.get(&join(path, "meta.properties"))? {
        Content::File(bytes) => MetaProperties::parse(bytes).ok(),
        _ => None,
    }
}

fn below(contents: &Contents, path: &str) -> Contents {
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
    let done = disk.contents();
    for state in disk.crash_states_up_to(64) {
        compare(&done, &state.disk.contents())
            .map_err(|text| format!("the result is not durable: {text}"))?;
    }
    Ok(())
}

/// Compares two trees, and names the first path at which they differ.
fn compare(expected: &Contents, found: &Contents) -> Result<(), String> {
    let paths: BTreeSet<&String> = expected.keys().chain(found.keys()).collect();
    for path in paths {
        let expected = expected.get(path);
        let found = found.get(path);
        if expected != found {
            return Err(format!("{path} is {found:?}, not {expected:?}"));
        }
    }
    Ok(())
}
