//! Groups `server.properties` files into clusters.
//!
//! Files belong together if they refer to the same controller. Grouping starts in the deepest
//! folders and moves up. A group is *complete* once it has a file for each of its controllers, and
//! then takes no second controller with one of their ids. This keeps `dev` and `prod` apart, even
//! if both have their controller at `localhost`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::java::properties::load_with_lines;
use krabka_format_formatter::voters::reachability::is_own_machine;
use zeroize::Zeroizing;

use super::disjoint_sets::DisjointSets;
use crate::discovery::input::{Input, common_depth, folders};
use crate::properties::keys::{ADVERTISED, BOOTSTRAP_SERVERS, LISTENERS, NODE_ID, ROLES, VOTERS};

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Address {
    host: String,
    port: String,
}

/// A reference to a controller. A static voter gives both kinds, so that files still match if its
/// id or its port is mistyped.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum ControllerRef {
    Address(Address),
    Voter { id: String, host: String },
}

/// The settings that tie a file to its cluster. They are not validated, so that an invalid file is
/// grouped too.
#[derive(Default)]
struct Membership<'a> {
    folders: Vec<&'a str>,
    is_explicit: bool,
    id: Option<String>,
    is_controller: bool,
    voters: BTreeSet<String>,
    /// The bootstrap servers of a dynamic quorum.
    servers: BTreeSet<Address>,
    own_addresses: Vec<Address>,
    controller_refs: BTreeSet<ControllerRef>,
}

/// Returns the indexes of the files of each cluster.
pub(super) fn group_into_clusters(files: &[&Input]) -> Vec<Vec<usize>> {
    let memberships: Vec<Membership<'_>> =
        files.iter().map(|file| Membership::parse(file)).collect();
    let mut search = ClusterSearch {
        memberships: &memberships,
        partition: DisjointSets::new(files.len()),
        complete: BTreeSet::new(),
    };
    // A discovered file that has the only controller is a cluster by itself. Two such files in a
    // folder are alternatives.
    let found = memberships.iter().enumerate();
    for (index, _) in found.filter(|(_, membership)| !membership.is_explicit) {
        search.mark_if_complete(&[index]);
    }
    let deepest = memberships
        .iter()
        .map(|membership| membership.folders.len())
        .max();
    for depth in (0..=deepest.unwrap_or(0)).rev() {
        search.join_within(depth);
    }
    search.attach_single_files();
    search.partition.sets().into_values().collect()
}

impl<'a> Membership<'a> {
    fn parse(file: &'a Input) -> Self {
        let pairs = load_with_lines(&file.bytes).unwrap_or_default().into_iter();
        let keys: BTreeMap<String, Zeroizing<String>> = pairs
            .map(|(_, key, value)| (key, Zeroizing::new(value)))
            .collect();
        let items = |key: &str| {
            let list = keys.get(key).map_or("", |list| list.as_str());
            let items = list.split(',').map(str::trim);
            items.filter(|item| !item.is_empty())
        };
        let mut membership = Self {
            folders: folders(&file.path),
            is_explicit: file.is_explicit,
            id: items(NODE_ID).next().map(String::from),
            is_controller: items(ROLES).any(|role| role == "controller"),
            servers: items(BOOTSTRAP_SERVERS).map(Address::parse).collect(),
            ..Self::default()
        };
        for (id, address) in items(VOTERS).filter_map(|voter| voter.split_once('@')) {
            let id = String::from(id);
            let address = Address::parse(address);
            if !is_own_machine(&address.host) {
                let id = id.clone();
                let host = address.host.clone();
                membership
                    .controller_refs
                    .insert(ControllerRef::Voter { id, host });
            }
            membership
                .controller_refs
                .insert(ControllerRef::Address(address));
            membership.voters.insert(id);
        }
        let servers = membership.servers.iter().cloned();
        membership
            .controller_refs
            .extend(servers.map(ControllerRef::Address));
        if membership.is_controller {
            let listeners = items(LISTENERS).chain(items(ADVERTISED));
            let listeners = listeners.filter_map(|listener| listener.split_once("://"));
            membership.own_addresses = listeners
                .map(|(_, address)| Address::parse(address))
                .collect();
        }
        membership
    }

    fn listens_at(&self, server: &Address) -> bool {
        let has_host = |own: &Address| own.host == server.host || is_own_machine(&server.host);
        let mut addresses = self.own_addresses.iter();
        addresses.any(|own| own.port == server.port && has_host(own))
    }
}

impl Address {
    fn parse(text: &str) -> Self {
        let (host, port) = text.rsplit_once(':').unwrap_or((text, ""));
        let host = if is_own_machine(host) {
            "localhost".into()
        } else {
            host.to_lowercase()
        };
        let port = port.into();
        Self { host, port }
    }
}

struct ClusterSearch<'a> {
    memberships: &'a [Membership<'a>],
    partition: DisjointSets,
    /// The files of the clusters that have all their controllers.
    complete: BTreeSet<usize>,
}

impl<'a> ClusterSearch<'a> {
    fn members(&self, files: &[usize]) -> Vec<&'a Membership<'a>> {
        let memberships = self.memberships;
        files
            .iter()
            .filter_map(|file| memberships.get(*file))
            .collect()
    }

    fn controller_ids(&self, files: &[usize]) -> BTreeSet<&'a String> {
        let members = self.members(files).into_iter();
        let controllers = members.filter(|member| member.is_controller);
        controllers
            .filter_map(|member| member.id.as_ref())
            .collect()
    }

    fn mark_if_complete(&mut self, files: &[usize]) {
        let members = self.members(files);
        let ids = self.controller_ids(files);
        // A single bootstrap server may be a load balancer, so a member must listen at its address.
        let has_controllers = |member: &&Membership<'_>| match member.servers.first() {
            _ if !member.voters.is_empty() => member.voters.iter().all(|id| ids.contains(id)),
            Some(_) if ids.len() >= member.servers.len().max(2) => true,
            Some(only) if member.servers.len() == 1 => {
                members.iter().any(|other| other.listens_at(only))
            }
            _ => false,
        };
        if !ids.is_empty() && members.iter().all(has_controllers) {
            self.complete.extend(files);
        }
    }

    fn incomplete_groups(&mut self) -> Vec<Vec<usize>> {
        let mut sets = self.partition.sets();
        sets.retain(|first, _| !self.complete.contains(first));
        sets.into_values().collect()
    }

    /// Returns a file's controller references, each with the file's ancestor folder at `depth`.
    /// References match only within the same folder.
    fn controller_refs(
        &self,
        file: usize,
        depth: usize,
    ) -> Vec<(&'a [&'a str], &'a ControllerRef)> {
        let memberships = self.memberships;
        let within = |membership: &'a Membership<'a>| {
            let folder = membership.folders.get(..depth)?;
            Some(
                membership
                    .controller_refs
                    .iter()
                    .map(|reference| (folder, reference))
                    .collect(),
            )
        };
        memberships.get(file).and_then(within).unwrap_or_default()
    }

    /// Joins the files that share a controller and an ancestor folder at `depth`.
    fn join_within(&mut self, depth: usize) {
        self.join_incomplete_groups(depth);
        self.attach_to_complete_groups(depth);
    }

    fn join_incomplete_groups(&mut self, depth: usize) {
        let mut first_by_reference = BTreeMap::new();
        for file in self.incomplete_groups().into_iter().flatten() {
            for reference in self.controller_refs(file, depth) {
                let first = *first_by_reference.entry(reference).or_insert(file);
                self.partition.join(first, file);
            }
        }
        for files in self.incomplete_groups() {
            self.mark_if_complete(&files);
        }
    }

    /// Adds brokers, and controllers that join later, to a cluster that already has its voters.
    fn attach_to_complete_groups(&mut self, depth: usize) {
        let mut complete_by_reference = BTreeMap::new();
        for file in &self.complete {
            for reference in self.controller_refs(*file, depth) {
                complete_by_reference.entry(reference).or_insert(*file);
            }
        }
        let sets = self.partition.sets();
        for files in self.incomplete_groups() {
            let mut controller_refs = files
                .iter()
                .flat_map(|file| self.controller_refs(*file, depth));
            let Some(other) = controller_refs
                .find_map(|reference| complete_by_reference.get(&reference).copied())
            else {
                continue;
            };
            let others = sets.get(&self.partition.root(other));
            let taken_ids = self.controller_ids(others.map_or(&[], Vec::as_slice));
            if self.controller_ids(&files).is_disjoint(&taken_ids) {
                for file in files {
                    self.partition.join(other, file);
                    self.complete.insert(file);
                }
            }
        }
    }

    /// Attaches each leftover file to the nearest cluster, if the file is more likely a
    /// misconfigured member than a separate cluster.
    fn attach_single_files(&mut self) {
        let sets: Vec<Vec<usize>> = self.partition.sets().into_values().collect();
        let groups = sets.iter().filter_map(|files| {
            let first = *files.first()?;
            Some(Group {
                file: first,
                membership: self.memberships.get(first)?,
                is_single_file: files.len() == 1,
                is_complete: self.complete.contains(&first),
            })
        });
        let groups: Vec<Group<'_>> = groups.collect();
        for single in groups.iter().filter(|group| group.is_single_file) {
            let others = groups
                .iter()
                .rev()
                .filter(|other| other.file != single.file);
            let nearest = others
                .filter(|other| single.may_belong_to(other))
                .max_by_key(|other| {
                    let depth = common_depth(&single.membership.folders, &other.membership.folders);
                    (depth, !other.is_single_file)
                });
            if let Some(other) = nearest {
                self.partition.join(other.file, single.file);
            }
        }
    }
}

/// A group of files, represented by its first file.
struct Group<'a> {
    file: usize,
    membership: &'a Membership<'a>,
    is_single_file: bool,
    is_complete: bool,
}

impl Group<'_> {
    fn may_belong_to(&self, other: &Self) -> bool {
        let own = self.membership;
        let others = other.membership;
        // A file without quorum settings, such as an unreadable one, may belong to a missing voter.
        let is_known_non_voter = own
            .id
            .as_ref()
            .is_some_and(|id| id.parse::<i32>().is_ok() && !others.voters.contains(id));
        let may_be_voter = own.is_explicit || others.voters.is_empty() || !is_known_non_voter;
        if may_be_voter
            && own.controller_refs.is_empty()
            && !other.is_complete
            && !others.controller_refs.is_empty()
        {
            return true;
        }
        // A user who passes several files from one folder usually means one cluster.
        let is_same_folder = own.folders == others.folders;
        if !own.is_explicit || !others.is_explicit {
            false
        } else if self.is_complete {
            is_same_folder && other.is_single_file && own.id != others.id
        } else {
            let has_same_voters = !own.voters.is_empty() && own.voters == others.voters;
            is_same_folder || (has_same_voters && own.id != others.id)
        }
    }
}
