//! One version of the files: its nodes, with names that do not depend on where the files are.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::{iter, mem};

use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::filesystem::{components, is_below};

use crate::container::files::split_path;
use crate::container::volume::Volume;
use crate::deployed::{DeployedCluster, DeployedNode};
use crate::discovery::input::common_depth;
use crate::discovery::request::Request;
use crate::report::{Checked, Finding};

#[derive(derive_more::Deref)]
pub(super) struct Node {
    #[deref]
    deployed: DeployedNode,
    /// Its position among the nodes of its version.
    pub(super) index: usize,
    pub(super) cluster: usize,
    /// Its files, relative to the root of its version. Empty if each version has only one.
    pub(super) origin: String,
    /// The name of the folder of its first file, unless that is the root.
    pub(super) folder: Option<String>,
}

pub(super) struct Version {
    /// The nodes of one cluster are adjacent.
    pub(super) nodes: Vec<Node>,
}

/// The result for one version, and the request that has led to it.
pub(super) struct Side<'a> {
    pub(super) checked: &'a mut Checked,
    pub(super) request: &'a Request,
}

impl Version {
    /// Takes the nodes out of both results. Leaves out the old nodes that could never start.
    pub(super) fn of_both(old: &mut Side<'_>, new: &mut Side<'_>) -> (Self, Self) {
        let mut old_clusters = merge_by_file(mem::take(&mut old.checked.deployed.clusters));
        let new_clusters = merge_by_file(mem::take(&mut new.checked.deployed.clusters));
        remove_faulty(&mut old_clusters, old.checked);
        let has_one_origin = |clusters: &[DeployedCluster]| {
            let origins = clusters.iter().flatten().map(|node| &node.files);
            origins.collect::<BTreeSet<_>>().len() == 1
        };
        let has_roots = |clusters: &[DeployedCluster], request| {
            let mut nodes = clusters.iter().flatten();
            nodes.all(|node| root_of(node, request).is_some())
        };
        let naming = Naming {
            omits_origin: has_one_origin(&old_clusters) && has_one_origin(&new_clusters),
            uses_roots: has_roots(&old_clusters, old.request)
                && has_roots(&new_clusters, new.request),
        };
        (
            Self::new(old_clusters, old.request, naming),
            Self::new(new_clusters, new.request, naming),
        )
    }

    fn new(clusters: Vec<DeployedCluster>, request: &Request, naming: Naming) -> Self {
        let clusters = clusters.into_iter().enumerate();
        let nodes = clusters.flat_map(|(cluster, nodes)| iter::repeat(cluster).zip(nodes));
        let node = |(index, (cluster, mut deployed)): (usize, (usize, DeployedNode))| {
            let first = deployed.files.first().map_or("", String::as_str);
            let root = root_of(&deployed, request).filter(|_| naming.uses_roots);
            let root = String::from(root.unwrap_or(split_path(first).0));
            let folder = relative(split_path(first).0, &root);
            let folder = (!folder.is_empty()).then(|| split_path(&folder).1.into());
            let files = deployed.files.iter().filter(|_| !naming.omits_origin);
            let files: Vec<String> = files.map(|file| relative(file, &root)).collect();
            let locations = deployed
                .directories
                .iter_mut()
                .flat_map(|it| &mut it.location);
            for location in locations.filter(|it| it.volume == Volume::BesideFiles) {
                location.path = relative(&location.path, &root);
            }
            Node {
                deployed,
                index,
                cluster,
                origin: files.join(" + "),
                folder,
            }
        };
        Self {
            nodes: nodes.enumerate().map(node).collect(),
        }
    }

    pub(super) fn clusters(&self) -> impl Iterator<Item = &[Node]> {
        self.nodes.chunk_by(|one, next| one.cluster == next.cluster)
    }
}

#[derive(Clone, Copy)]
struct Naming {
    omits_origin: bool,
    /// False if either version has a file that was passed by itself. Paths are then relative to the
    /// folder of each node's file.
    uses_roots: bool,
}

/// Returns the searched directory in which a node's file was found.
fn root_of<'a>(node: &DeployedNode, request: &'a Request) -> Option<&'a str> {
    let file = node.files.first()?;
    let is_root = |path: &&String| {
        *path != "-" && is_below(file, path) && components(file) != components(path)
    };
    request.paths.iter().find(is_root).map(String::as_str)
}

fn relative(path: &str, root: &str) -> String {
    let (path, root) = (components(path), components(root));
    let depth = common_depth(&path, &root);
    let up = root.iter().skip(depth).map(|_| "..");
    let down = path.iter().skip(depth).copied();
    up.chain(down).collect::<Vec<_>>().join("/")
}

/// A configuration is checked by itself, and again with the command that formats its node. Keeps the
/// node that has the command, and joins the two clusters.
fn merge_by_file(clusters: Vec<DeployedCluster>) -> Vec<DeployedCluster> {
    let file_of = |node: &DeployedNode| {
        let file = node
            .files
            .first()
            .filter(|_| node.name.is_none() && node.config.is_some())?;
        Some(components(file).join("/"))
    };
    let has_command = |cluster: &DeployedCluster| cluster.iter().any(|it| it.format.is_some());
    let (mut merged, without_command): (Vec<_>, Vec<_>) =
        clusters.into_iter().partition(has_command);
    let mut cluster_by_file = BTreeMap::new();
    for (index, cluster) in merged.iter().enumerate() {
        cluster_by_file.extend(cluster.iter().filter_map(file_of).zip(iter::repeat(index)));
    }
    let mut separate = Vec::new();
    for mut cluster in without_command {
        let target_of = |node: &DeployedNode| cluster_by_file.get(&file_of(node)?).copied();
        let targets: BTreeSet<usize> = cluster.iter().filter_map(target_of).collect();
        cluster.retain(|node| target_of(node).is_none());
        let Some(first) = targets.first().copied() else {
            separate.push(cluster);
            continue;
        };
        for target in targets {
            cluster.extend(merged.get_mut(target).map_or_default(mem::take));
        }
        for target in cluster_by_file.values_mut() {
            if merged.get(*target).is_some_and(Vec::is_empty) {
                *target = first;
            }
        }
        cluster.sort_by_key(|node| node.id);
        if let Some(slot) = merged.get_mut(first) {
            *slot = cluster;
        }
    }
    merged.append(&mut separate);
    merged.retain(|cluster| !cluster.is_empty());
    merged
}

/// Removes each node that cannot start, and each cluster in which too few controllers can.
fn remove_faulty(clusters: &mut Vec<DeployedCluster>, checked: &Checked) {
    let errors = checked
        .findings
        .iter()
        .filter(|it| it.counts() && it.is_fatal);
    let errors: Vec<&Finding> = errors.collect();
    clusters.retain_mut(|cluster| {
        let controllers = |nodes: &[DeployedNode]| {
            nodes
                .iter()
                .filter(|node| node.role.is_controller())
                .count()
        };
        let before = controllers(cluster);
        cluster.retain(|node| !errors.iter().any(|error| stops(error, node)));
        let after = controllers(cluster);
        !cluster.is_empty() && (after == before || after > before / 2)
    });
}

fn stops(error: &Finding, node: &DeployedNode) -> bool {
    // The findings about a lone flag file name no file.
    let is_file = |path: &str| error.file.as_deref().is_none_or(|file| file == path);
    let is_at = |place: &Place| {
        (place.in_file()).is_some_and(|line| is_file(&line.path) && line.number == error.line)
    };
    let is_in_own_file = || {
        let config = node
            .config
            .iter()
            .filter_map(|it| it.places.whole.in_file());
        config.map(|line| &*line.path).any(is_file) || node.files.iter().any(|it| is_file(it))
    };
    let is_about_node = match &node.name {
        Some(name) => {
            (error.services.is_empty() || error.services.contains(name)) && is_in_own_file()
        }
        None => node.config.is_some() && error.file.is_some() && is_in_own_file(),
    };
    is_about_node
        || node
            .format
            .as_ref()
            .is_some_and(|format| is_at(&format.place))
}
