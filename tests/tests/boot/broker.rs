//! The fixture of the boot tests: node 1 on an in-memory disk, with metadata in `/m` and data in
//! `/a` and `/b`.

use krabka_format_formatter::boot::{BootSettings, Node};
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::boot::{self, Boot, BootError, Findings};
use krabka_format_formatter::internal::log_directories::Progress;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::CountingEntropy;

/// Mon Nov 30 06:10:30 UTC 2026.
pub(crate) const NOW_MS: i64 = 1_796_019_030_000;

pub(crate) const CLUSTER: &str = "ksBi16-qQhy--YyweLVRbg";
pub(crate) const OTHER_CLUSTER: &str = "AQIDBAUGBwgJCgsMDQ4PEA";
/// The directory ids of `/m`, `/a` and `/b`.
pub(crate) const ID_M: &str = "mmmmmmmmTmmmmmmmmmmmmg";
pub(crate) const ID_A: &str = "aaaaaaaaTaaaaaaaaaaaag";
pub(crate) const ID_B: &str = "bbbbbbbbTbbbbbbbbbbbbg";
/// The ids that a boot generates from the first two draws of [`CountingEntropy`].
pub(crate) const NEW_ID_1: &str = "AQEBAQEBQQGBAQEBAQEBAQ";
pub(crate) const NEW_ID_2: &str = "AgICAgICQgKCAgICAgICAg";

/// Returns a `meta.properties` as Kafka writes it.
pub(crate) fn properties(cluster_id: &str, directory_id: &str, node_id: i32) -> String {
    format!(
        "#\n#Mon Nov 30 06:10:30 UTC 2026\ncluster.id={cluster_id}\ndirectory.id={directory_id}\n\
         node.id={node_id}\nversion=1\n"
    )
}

/// Returns a `meta.properties` without a directory id, as Kafka before 3.7 wrote it.
pub(crate) fn legacy_properties() -> Vec<u8> {
    krabka_format_tests::golden::bytes(
        "meta-properties/real-03-v1-no-directory-id-zone-ICT.properties",
    )
}

/// Creates a disk on which all three directories are formatted.
pub(crate) fn formatted_disk() -> SimulatedFilesystem {
    only_metadata()
        .file("/a/meta.properties", properties(CLUSTER, ID_A, 1))
        .file("/b/meta.properties", properties(CLUSTER, ID_B, 1))
}

/// Creates a disk that has only the metadata log directory.
pub(crate) fn only_metadata() -> SimulatedFilesystem {
    SimulatedFilesystem::new().file("/m/meta.properties", properties(CLUSTER, ID_M, 1))
}

pub(crate) fn settings() -> BootSettings {
    BootSettings::new("/m", ["/a", "/b"], NodeId::new(1).unwrap())
}

pub(crate) fn observe(disk: &SimulatedFilesystem) -> Findings {
    boot::observe(disk, &settings()).unwrap()
}

pub(crate) fn check(disk: &SimulatedFilesystem) -> Result<Boot, BootError> {
    boot::check(&settings(), &observe(disk), &mut CountingEntropy(0), NOW_MS)
}

/// Boots the node, and returns it with the lines that were logged.
pub(crate) fn boot(disk: &SimulatedFilesystem) -> Result<(Node, Vec<String>), BootError> {
    let findings = observe(disk);
    let boot = boot::check(&settings(), &findings, &mut CountingEntropy(0), NOW_MS)?;
    let mut lines = Vec::new();
    let mut log = |progress: &Progress| lines.push(progress.to_string());
    let node = boot::apply(&boot, &findings, &mut log)?;
    Ok((node, lines))
}

/// Returns the paths and ids of the directories of a node.
pub(crate) fn ids(node: &Node) -> Vec<(&str, String)> {
    node.directories
        .iter()
        .map(|directory| (directory.path.as_str(), directory.directory_id.to_string()))
        .collect()
}

/// Returns the paths of the directories that a node starts without, and the causes.
pub(crate) fn unusable_directories(node: &Node) -> Vec<(&str, String)> {
    node.unusable
        .iter()
        .map(|directory| (directory.path.as_str(), directory.cause.to_string()))
        .collect()
}

/// Returns the paths below the log directories, except each `meta.properties`.
pub(crate) fn extra_paths(disk: &SimulatedFilesystem) -> Vec<String> {
    let mut paths: Vec<String> = disk.contents().into_keys().collect();
    paths.retain(|path| path.matches('/').count() > 1 && !path.ends_with("/meta.properties"));
    paths
}
