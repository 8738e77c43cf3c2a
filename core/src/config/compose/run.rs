//! The check of one compose file, from its bytes to the findings.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use super::files::{Files, split_path};
use super::groups::{Group, Member, groups};
use super::limits::not_checked;
use super::node::Reviewed;
use super::placement::Placement;
use super::project::Project;
use super::recognition::{self, Context};
use super::service::Service;
use crate::Code;
use crate::check::Checked;
use crate::config::cluster::Cluster;
use crate::config::dialect::Dialect;
use crate::config::mask::{Masked, masked};
use crate::config::origin::{Origin, Sheets};
use crate::config::properties::FIRST_LINE;
use crate::config::providers::Sources;
use crate::config::refusal::{Refusal, RefusedLine};

/// The length of a service's name in a finding, since each finding repeats it.
const MOST_NAME_CHARACTERS: usize = 128;

/// Returns whether a file is YAML by its name, or has a line that only a compose file has.
pub fn is_compose_file(path: &str, bytes: &[u8]) -> bool {
    let ending = path.rsplit_once('.').map_or("", |(_, ending)| ending);
    let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
    let mut lines = bytes.split(|byte| *byte == b'\n');
    matches!(&*ending.to_ascii_lowercase(), "yaml" | "yml")
        || lines.any(|line| line.trim_ascii_end() == b"services:")
}

/// Checks the Kafka services of a compose file. `dialect` is for images whose tag names no release.
pub fn check_compose_file(
    path: &str,
    bytes: &[u8],
    dialect: Dialect,
    sources: &dyn Sources,
) -> Checked {
    let mut files = Files::new(sources);
    let read = read(path, bytes, dialect, &mut files);
    let sheets = Rc::new(mem::take(&mut files.sheets));
    let mut cluster = Cluster::default();
    match read {
        Ok(read) => judge(read, &sheets, &mut cluster),
        Err(found) => add_to_file(found, &sheets, &mut cluster),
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
    name: String,
    line: usize,
    placement: Placement,
    reviewed: Result<Reviewed, RefusedLine>,
}

/// What a compose file has.
struct Read {
    candidates: Vec<Candidate>,
    /// The notes on the file as a whole.
    notes: Vec<RefusedLine>,
    has_external_network: bool,
}

fn read(
    path: &str,
    bytes: &[u8],
    dialect: Dialect,
    files: &mut Files<'_>,
) -> Result<Read, RefusedLine> {
    let file = files.add(path, bytes)?;
    let project = Project::load(&file, files)?;
    if split_path(path).1.contains(".override.") {
        let why = "an override file is only a part. Check the file that it changes.";
        return Err(not_checked(FIRST_LINE, why));
    }
    let mut services: Vec<&Service> = project.services.values().collect();
    services.sort_by_key(|service| service.line);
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
        files.expansion.add(0, service.line)?;
        if let Some(reviewed) = reviewed.transpose()
            && placement.replicas != Some(0)
        {
            candidates.push(Candidate {
                name: masked(&service.name)
                    .chars()
                    .take(MOST_NAME_CHARACTERS)
                    .collect(),
                line: service.line,
                placement,
                reviewed,
            });
        }
    }
    let mut notes = project.notes;
    if candidates.is_empty() {
        let why = "the file has no service that runs a node with a known image of Kafka.";
        notes.push(not_checked(FIRST_LINE, why));
    }
    Ok(Read {
        candidates,
        notes,
        has_external_network: project.has_external_network,
    })
}

/// Adds a finding that belongs to no service.
fn add_to_file(found: RefusedLine, sheets: &Sheets, cluster: &mut Cluster) {
    let place = sheets.place(found.line);
    cluster.add_found(&Origin::File(place.path), found.refusal.in_line(place.line));
}

fn judge(read: Read, sheets: &Rc<Sheets>, cluster: &mut Cluster) {
    // A service without a result may belong to each of the clusters.
    let mut has_all_nodes = read.notes.is_empty();
    for note in read.notes {
        add_to_file(note, sheets, cluster);
    }
    let mut members = Vec::new();
    for candidate in read.candidates {
        match member(candidate, sheets, cluster) {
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
fn member(candidate: Candidate, sheets: &Rc<Sheets>, cluster: &mut Cluster) -> Option<Member> {
    let origin = Origin::Service {
        name: candidate.name,
        line: candidate.line,
        sheets: Rc::clone(sheets),
    };
    let reviewed = candidate.reviewed;
    let reviewed = reviewed
        .map_err(|found| cluster.add_found(&origin, found))
        .ok()?;
    Some(Member {
        node: cluster.add_review(origin, reviewed.review, reviewed.surroundings)?,
        placement: candidate.placement,
        cluster_id: reviewed.cluster_id,
    })
}

/// A controller refuses the requests of a node with another cluster id (`KafkaRaftClient`).
fn compare_cluster_ids(members: &[Member], cluster: &mut Cluster) {
    let mut known = members.iter().filter_map(|member| {
        let line = member.cluster_id.as_ref()?.line;
        Some((&member.node.origin, line, member.cluster_id()?))
    });
    let Some((first, first_line, expected)) = known.next() else {
        return;
    };
    for (origin, line, id) in known.filter(|(.., id)| *id != expected) {
        let (id, other, expected) = (Masked(id), first.place(first_line), Masked(expected));
        let text = format!(
            "the cluster id is {id}, but {other} has {expected}. Give all nodes of a quorum the \
             same id."
        );
        cluster.add_found(
            origin,
            Refusal::new(Code::ClusterIdMismatch, text).in_line(line),
        );
    }
}
