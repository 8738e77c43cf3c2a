//! Tells the clusters among files of `server.properties` apart.
//!
//! Files belong together if they name the same controller. The search begins in the deepest folders,
//! and a cluster that has all its voters takes no more of them. So `dev` and `prod` stay apart, even
//! if both have their controller at `localhost`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::java::properties::load_with_lines;
use krabka_format_formatter::voters::reach::is_own_machine;
use zeroize::Zeroizing;

use super::partition::DisjointSets;
use crate::discovery::input::{Input, common_depth, folders};
use crate::properties::keys::{ADVERTISED, BOOTSTRAP_SERVERS, LISTENERS, NODE_ID, ROLES, VOTERS};

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Address {
    host: String,
    port: String,
}

/// What the files of one cluster have in common. One mistake leaves one of the two.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Link {
    Address(Address),
    Voter { id: String, host: String },
}

/// What a file says about its cluster. It comes from the bare keys, so a refused file has it too.
#[derive(Default)]
struct Membership<'a> {
    folders: Vec<&'a str>,
    is_named: bool,
    id: Option<String>,
    is_controller: bool,
    voters: BTreeSet<String>,
    /// The bootstrap servers of a dynamic quorum.
    servers: BTreeSet<Address>,
    own_addresses: Vec<Address>,
    links: BTreeSet<Link>,
}

/// Returns the positions of the files of each cluster.
pub(super) fn clusters(files: &[&Input]) -> Vec<Vec<usize>> {
    let memberships: Vec<Membership<'_>> = files.iter().map(|file| Membership::of(file)).collect();
    let mut search = ClusterSearch {
        memberships: &memberships,
        partition: DisjointSets::new(files.len()),
        complete: BTreeSet::new(),
    };
    // In a folder, two files that each have the only controller are alternatives.
    let found = memberships.iter().enumerate();
    for (number, _) in found.filter(|(_, membership)| !membership.is_named) {
        search.close_if_complete(&[number]);
    }
    let deepest = memberships
        .iter()
        .map(|membership| membership.folders.len())
        .max();
    for depth in (0..=deepest.unwrap_or(0)).rev() {
        search.join_within(depth);
    }
    search.join_strays();
    search.partition.sets().into_values().collect()
}

impl<'a> Membership<'a> {
    fn of(file: &'a Input) -> Self {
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
            is_named: file.is_named,
            id: items(NODE_ID).next().map(String::from),
            is_controller: items(ROLES).any(|role| role == "controller"),
            servers: items(BOOTSTRAP_SERVERS).map(Address::of).collect(),
            ..Self::default()
        };
        for (id, address) in items(VOTERS).filter_map(|voter| voter.split_once('@')) {
            let (id, address) = (String::from(id), Address::of(address));
            if !is_own_machine(&address.host) {
                let (id, host) = (id.clone(), address.host.clone());
                membership.links.insert(Link::Voter { id, host });
            }
            membership.links.insert(Link::Address(address));
            membership.voters.insert(id);
        }
        let servers = membership.servers.iter().cloned();
        membership.links.extend(servers.map(Link::Address));
        if membership.is_controller {
            let listeners = items(LISTENERS).chain(items(ADVERTISED));
            let listeners = listeners.filter_map(|listener| listener.split_once("://"));
            membership.own_addresses = listeners.map(|(_, address)| Address::of(address)).collect();
        }
        membership
    }

    fn is_at(&self, server: &Address) -> bool {
        let has_host = |own: &Address| own.host == server.host || is_own_machine(&server.host);
        let mut addresses = self.own_addresses.iter();
        addresses.any(|own| own.port == server.port && has_host(own))
    }
}

impl Address {
    fn of(text: &str) -> Self {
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

    fn close_if_complete(&mut self, files: &[usize]) {
        let (members, ids) = (self.members(files), self.controller_ids(files));
        let has_controllers = |member: &&Membership<'_>| match member.servers.first() {
            _ if !member.voters.is_empty() => member.voters.iter().all(|id| ids.contains(id)),
            Some(_) if ids.len() >= member.servers.len().max(2) => true,
            Some(only) if member.servers.len() == 1 => {
                members.iter().any(|other| other.is_at(only))
            }
            _ => false,
        };
        if !ids.is_empty() && members.iter().all(has_controllers) {
            self.complete.extend(files);
        }
    }

    fn open_sets(&mut self) -> Vec<Vec<usize>> {
        let mut sets = self.partition.sets();
        sets.retain(|first, _| !self.complete.contains(first));
        sets.into_values().collect()
    }

    /// Returns the links of a file, each with the folder at this depth within which it counts.
    fn links(&self, file: usize, depth: usize) -> Vec<(&'a [&'a str], &'a Link)> {
        let memberships = self.memberships;
        let within = |membership: &'a Membership<'a>| {
            let folder = membership.folders.get(..depth)?;
            Some(membership.links.iter().map(|link| (folder, link)).collect())
        };
        memberships.get(file).and_then(within).unwrap_or_default()
    }

    /// Joins the files that lie below the same folder of this depth.
    fn join_within(&mut self, depth: usize) {
        let mut first_with = BTreeMap::new();
        for file in self.open_sets().into_iter().flatten() {
            for link in self.links(file, depth) {
                let first = *first_with.entry(link).or_insert(file);
                self.partition.join(first, file);
            }
        }
        for files in self.open_sets() {
            self.close_if_complete(&files);
        }
        let mut complete_with = BTreeMap::new();
        for file in &self.complete {
            for link in self.links(*file, depth) {
                complete_with.entry(link).or_insert(*file);
            }
        }
        let sets = self.partition.sets();
        // Brokers, and controllers that join later, belong to a cluster that has its voters.
        for files in self.open_sets() {
            let mut links = files.iter().flat_map(|file| self.links(*file, depth));
            let Some(other) = links.find_map(|link| complete_with.get(&link).copied()) else {
                continue;
            };
            let others = sets.get(&self.partition.first(other));
            let taken = self.controller_ids(others.map_or(&[], Vec::as_slice));
            if self.controller_ids(&files).is_disjoint(&taken) {
                for file in files {
                    self.partition.join(other, file);
                    self.complete.insert(file);
                }
            }
        }
    }

    /// Finds a cluster for each file that is alone, if it is more likely wrong than apart.
    fn join_strays(&mut self) {
        let sets: Vec<Vec<usize>> = self.partition.sets().into_values().collect();
        let firsts = sets.iter().filter_map(|files| {
            let first = *files.first()?;
            Some(First {
                file: first,
                membership: self.memberships.get(first)?,
                is_alone: files.len() == 1,
                is_complete: self.complete.contains(&first),
            })
        });
        let firsts: Vec<First<'_>> = firsts.collect();
        for stray in firsts.iter().filter(|first| first.is_alone) {
            let others = firsts.iter().rev().filter(|other| other.file != stray.file);
            let nearest = others
                .filter(|other| stray.may_belong_to(other))
                .max_by_key(|other| {
                    let depth = common_depth(&stray.membership.folders, &other.membership.folders);
                    (depth, !other.is_alone)
                });
            if let Some(other) = nearest {
                self.partition.join(other.file, stray.file);
            }
        }
    }
}

/// The first file of a cluster.
struct First<'a> {
    file: usize,
    membership: &'a Membership<'a>,
    is_alone: bool,
    is_complete: bool,
}

impl First<'_> {
    fn may_belong_to(&self, other: &Self) -> bool {
        let (own, others) = (self.membership, other.membership);
        // A file that cannot be read may be that of a missing voter.
        let has_other_id = own
            .id
            .as_ref()
            .is_some_and(|id| id.parse::<i32>().is_ok() && !others.voters.contains(id));
        let may_be_voter = own.is_named || others.voters.is_empty() || !has_other_id;
        if may_be_voter && own.links.is_empty() && !other.is_complete && !others.links.is_empty() {
            return true;
        }
        // Who names the files of one folder most often means one cluster.
        let is_beside = own.folders == others.folders;
        if !own.is_named || !others.is_named {
            false
        } else if self.is_complete {
            is_beside && other.is_alone && own.id != others.id
        } else {
            let has_same_voters = !own.voters.is_empty() && own.voters == others.voters;
            is_beside || (has_same_voters && own.id != others.id)
        }
    }
}
