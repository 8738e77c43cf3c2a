//! Groups `server.properties` files into clusters.
//!
//! The rule: **files belong together if they refer to the same controller, and the nearest files
//! are grouped first, until their group has a file for each of its controllers.** Such a group is
//! *complete*. It still takes brokers and further controllers, but no second controller with one of
//! its ids. So `dev` and `prod` stay apart, even if both have their controller at `localhost`.
//!
//! The exception: a mistake may break the reference that ties a file to its cluster. So a file that
//! is left alone joins the nearest group of which it is probably a member.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::disjoint_sets::DisjointSets;
use super::membership::{ControllerRef, Membership};
use super::versions::{FileCluster, separate_versions};
use crate::discovery::input::{Input, common_depth};

pub(crate) fn group_into_clusters(files: &[&Input]) -> Vec<FileCluster> {
    let memberships: Vec<Membership<'_>> =
        files.iter().map(|file| Membership::parse(file)).collect();
    let mut groups = Groups::of_single_files(&memberships);
    let depths = memberships.iter().map(|member| member.folders.len());
    // Each round widens the search from a folder to its parent.
    for depth in (0..=depths.max().unwrap_or(0)).rev() {
        groups.join_incomplete_groups(depth);
        groups.extend_complete_groups(depth);
    }
    groups.attach_lone_files();
    let sets = groups.partition.sets().into_values();
    let is_complete = |files: &[usize]| files.iter().all(|file| groups.complete.contains(file));
    sets.flat_map(|files| separate_versions(&files, is_complete(&files), &memberships))
        .collect()
}

/// A reference to a controller, as far as it reaches in one round: two files match only if they
/// are below the same folder.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ScopedRef<'a> {
    folder: &'a [&'a str],
    controller: &'a ControllerRef,
}

/// The groups so far. A file is an index into `memberships`.
struct Groups<'a> {
    memberships: &'a [Membership<'a>],
    partition: DisjointSets,
    /// The files of the complete groups.
    complete: BTreeSet<usize>,
}

impl<'a> Groups<'a> {
    /// Puts each file into a group of its own.
    fn of_single_files(memberships: &'a [Membership<'a>]) -> Self {
        let mut groups = Self {
            memberships,
            partition: DisjointSets::new(memberships.len()),
            complete: BTreeSet::new(),
        };
        // Two discovered files that each have the only controller are alternatives. If the user
        // passes them together, they are meant as one cluster, so neither is complete yet.
        for (file, membership) in memberships.iter().enumerate() {
            if !membership.is_explicit {
                groups.mark_if_complete(&[file]);
            }
        }
        groups
    }

    /// Joins the incomplete groups that refer to the same controller.
    fn join_incomplete_groups(&mut self, depth: usize) {
        let mut first_by_reference = BTreeMap::new();
        for file in self.incomplete_groups().into_iter().flatten() {
            for reference in self.references(file, depth) {
                let first = *first_by_reference.entry(reference).or_insert(file);
                self.partition.join(first, file);
            }
        }
        for files in self.incomplete_groups() {
            self.mark_if_complete(&files);
        }
    }

    /// Adds each incomplete group to the complete group whose controller it refers to, unless both
    /// have a controller with the same id.
    fn extend_complete_groups(&mut self, depth: usize) {
        let mut complete_by_reference = BTreeMap::new();
        for file in &self.complete {
            for reference in self.references(*file, depth) {
                complete_by_reference.entry(reference).or_insert(*file);
            }
        }
        let sets = self.partition.sets();
        for files in self.incomplete_groups() {
            let mut references = files.iter().flat_map(|file| self.references(*file, depth));
            let Some(target) =
                references.find_map(|reference| complete_by_reference.get(&reference).copied())
            else {
                continue;
            };
            let target_files = sets.get(&self.partition.root(target));
            let taken_ids = self.controller_ids(target_files.map_or(&[], Vec::as_slice));
            if self.controller_ids(&files).is_disjoint(&taken_ids) {
                for file in files {
                    self.partition.join(target, file);
                    self.complete.insert(file);
                }
            }
        }
    }

    /// Adds each file that is still alone to the nearest group of which it is probably a member.
    fn attach_lone_files(&mut self) {
        let sets: Vec<Vec<usize>> = self.partition.sets().into_values().collect();
        let groups = sets.iter().filter_map(|files| {
            let first = *files.first()?;
            Some(Group {
                first_file: first,
                first: self.memberships.get(first)?,
                is_lone_file: files.len() == 1,
                is_complete: self.complete.contains(&first),
            })
        });
        let groups: Vec<Group<'_>> = groups.collect();
        for lone in groups.iter().filter(|group| group.is_lone_file) {
            // Of equally near groups, one with several files wins, and then the earliest.
            let rank = |group: &&Group<'_>| {
                let nearness = common_depth(&lone.first.folders, &group.first.folders);
                (nearness, !group.is_lone_file)
            };
            let others = groups.iter().rev();
            let nearest = others
                .filter(|group| group.first_file != lone.first_file)
                .filter(|group| lone.may_be_missing_voter_of(group) || lone.is_passed_with(group))
                .max_by_key(rank);
            if let Some(group) = nearest {
                self.partition.join(group.first_file, lone.first_file);
            }
        }
    }

    fn mark_if_complete(&mut self, files: &[usize]) {
        let members = self.members(files);
        let ids = self.controller_ids(files);
        let is_satisfied = |member: &&Membership<'_>| member.finds_controllers_in(&members, &ids);
        if !ids.is_empty() && members.iter().all(is_satisfied) {
            self.complete.extend(files);
        }
    }

    fn incomplete_groups(&mut self) -> Vec<Vec<usize>> {
        let mut sets = self.partition.sets();
        sets.retain(|first, _| !self.complete.contains(first));
        sets.into_values().collect()
    }

    /// Returns a file's references within its ancestor folder at `depth`, if it has that ancestor.
    fn references(&self, file: usize, depth: usize) -> Vec<ScopedRef<'a>> {
        let scoped = |membership: &'a Membership<'a>| {
            let folder = membership.folders.get(..depth)?;
            let controllers = membership.controller_refs.iter();
            let references = controllers.map(|controller| ScopedRef { folder, controller });
            Some(references.collect())
        };
        let memberships = self.memberships;
        memberships.get(file).and_then(scoped).unwrap_or_default()
    }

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
}

/// A group after the last round, represented by its first file.
struct Group<'a> {
    first_file: usize,
    first: &'a Membership<'a>,
    is_lone_file: bool,
    is_complete: bool,
}

impl Group<'_> {
    /// Returns whether this lone file refers to no controller, as an unreadable file does, while
    /// `group` lacks a voter that the file may configure.
    fn may_be_missing_voter_of(&self, group: &Self) -> bool {
        let own = self.first;
        let voters = &group.first.voters;
        let lacks_voter = !group.is_complete && !group.first.controller_refs.is_empty();
        let is_other_id = |id: &String| id.parse::<i32>().is_ok() && !voters.contains(id);
        let is_ruled_out =
            !own.is_explicit && !voters.is_empty() && own.id.as_ref().is_some_and(is_other_id);
        own.controller_refs.is_empty() && lacks_voter && !is_ruled_out
    }

    /// Returns whether the user has passed this lone file and `group` as one cluster.
    fn is_passed_with(&self, group: &Self) -> bool {
        let own = self.first;
        let other = group.first;
        if !own.is_explicit || !other.is_explicit {
            return false;
        }
        let is_same_folder = own.folders == other.folders;
        let is_other_node = own.id != other.id;
        if self.is_complete {
            // A file that is a cluster by itself may be a voter that lists only itself.
            return is_same_folder && group.is_lone_file && is_other_node;
        }
        let has_same_voters = !own.voters.is_empty() && own.voters == other.voters;
        is_same_folder || (has_same_voters && is_other_node)
    }
}
