//! The check of one compose file, from its bytes to the findings.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::files::{Files, split_path};
use super::groups::{Group, Member, groups};
use super::node::Reviewed;
use super::placement::Placement;
use super::project::Project;
use super::recognition::{self, Context};
use super::service::Service;
use crate::Code;
use crate::check::Checked;
use crate::config::cluster::Cluster;
use crate::config::dialect::Dialect;
use crate::config::providers::Sources;
use crate::mask::masked;
use crate::problems::configuration::cluster::cluster_ids_differ;
use crate::problems::configuration::compose as problem;
use crate::rules::configuration::ConfigFinding;

/// The length of a service's name in a finding, since each finding repeats it.
const MOST_NAME_CHARACTERS: usize = 128;

/// Returns whether a file is YAML by its name, or has a line that only a compose file has.
pub fn is_compose_file(path: &str, bytes: &[u8]) -> bool {
    let ending = path.rsplit_once('.').map_or("", |(_, ending)| ending);
    let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
    let mut lines = bytes.split(|byte| *byte == b'\n');
    matches!(&*ending.to_ascii_lowercase(), "yaml" | "yml")
        || lines.any(|line| matches!(line.trim_ascii_end(), b"services:" | b"  \"services\": {"))
}

/// Checks the Kafka services of a compose file. `dialect` is for images whose tag names no release.
pub fn check_compose_file(
    path: &str,
    bytes: &[u8],
    dialect: Dialect,
    sources: &dyn Sources,
) -> Checked {
    let mut cluster = Cluster::default();
    match read(path, bytes, dialect, &mut Files::new(sources)) {
        Ok(read) => judge(read, &mut cluster),
        Err(found) => cluster.add_found(&found),
    }
    let mut checked = cluster.check();
    let mut codes = checked.findings.iter().map(|finding| finding.code);
    if codes.any(|code| code == Code::NotChecked) {
        checked.not_checked.push("what the notes name".into());
    }
    checked
}

/// A service that runs a node, or may do so.
struct Candidate {
    name: Arc<str>,
    placement: Placement,
    reviewed: Result<Reviewed, ConfigFinding>,
}

/// What a compose file has.
struct Read {
    candidates: Vec<Candidate>,
    /// The notes on the file as a whole.
    notes: Vec<ConfigFinding>,
    has_external_network: bool,
    findings: Vec<ConfigFinding>,
}

fn read(
    path: &str,
    bytes: &[u8],
    dialect: Dialect,
    files: &mut Files<'_>,
) -> Result<Read, ConfigFinding> {
    let file = files.add(path, bytes)?;
    let project = Project::load(&file, files)?;
    if split_path(path).1.contains(".override.") {
        return Err(ConfigFinding::new(&file.whole(), problem::override_file()));
    }
    let mut services: Vec<&Service> = project.services.values().collect();
    services.sort_by_key(|service| (files.position(&service.place), &service.place));
    let is_fragment = services.iter().any(|service| !service.can_run());
    let context = Context {
        dialect,
        is_fragment,
    };
    let mut candidates = Vec::new();
    for service in services {
        let placement = Placement::of(service, files);
        let reviewed = recognition::review(service, &placement.machine, context, files);
        // A limit holds for the whole file, whichever service reaches it.
        files.expansion.add(0, &service.place)?;
        if let Some(reviewed) = reviewed.transpose()
            && placement.replicas != Some(0)
        {
            let name = masked(&service.name);
            let name: String = name.chars().take(MOST_NAME_CHARACTERS).collect();
            candidates.push(Candidate {
                name: name.into(),
                placement,
                reviewed,
            });
        }
    }
    let mut notes = project.notes;
    if candidates.is_empty() {
        notes.push(ConfigFinding::new(&file.whole(), problem::no_node()));
    }
    Ok(Read {
        candidates,
        notes,
        has_external_network: project.has_external_network,
        findings: project.findings,
    })
}

fn judge(read: Read, cluster: &mut Cluster) {
    // A service without a result may belong to each of the clusters.
    let mut has_all_nodes = read.notes.is_empty();
    for note in read.notes.into_iter().chain(read.findings) {
        cluster.add_found(&note);
    }
    let mut members = Vec::new();
    for candidate in read.candidates {
        match member(candidate, cluster) {
            Some(member) => members.push(member),
            None => has_all_nodes = false,
        }
    }
    for Group { members, is_whole } in groups(members, read.has_external_network) {
        compare_cluster_ids(&members, cluster);
        if !is_whole || !has_all_nodes {
            cluster.leave_out("whether a cluster has all its nodes");
        }
        let nodes: Vec<_> = members.into_iter().map(|member| member.node).collect();
        cluster.compare(&nodes, is_whole && has_all_nodes);
    }
}

/// Adds the findings about one service, and returns it if it can be compared with others.
fn member(candidate: Candidate, cluster: &mut Cluster) -> Option<Member> {
    let service = Some(candidate.name);
    let reviewed = match candidate.reviewed {
        Ok(reviewed) => reviewed,
        Err(found) => {
            cluster.add_found(&found.in_service(service.as_ref()));
            return None;
        }
    };
    Some(Member {
        node: cluster.add_review(service, reviewed.review, reviewed.surroundings)?,
        placement: candidate.placement,
        cluster_id: reviewed.cluster_id,
    })
}

/// A controller refuses the requests of a node with another cluster id (`KafkaRaftClient`).
fn compare_cluster_ids(members: &[Member], cluster: &mut Cluster) {
    let mut known = members.iter().filter_map(|member| {
        let place = member.cluster_id.as_ref()?.place.clone();
        Some((
            place.in_service(member.node.service.as_ref()),
            member.cluster_id()?,
        ))
    });
    let Some((first, expected)) = known.next() else {
        return;
    };
    for (place, id) in known.filter(|(_, id)| *id != expected) {
        let problem = cluster_ids_differ(id, &first, expected);
        cluster.add_found(&ConfigFinding::new(&place, problem).against(first.clone()));
    }
}
