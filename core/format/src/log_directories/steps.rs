//! The file system operations of a plan, and the builder that orders them for crash safety.
//!
//! A step refers to a directory by a [`Place`], because the directory may not exist yet, and so has
//! no handle. To *publish* a log directory is to rename its `meta.properties.tmp` into place.
//! *Leftovers* are the files of an interrupted run.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::progress::Progress;
use super::survey::{Leftovers, Survey};
use crate::filesystem::{Identity, Opened, Readers, join};
use crate::layout::{METADATA_PARTITION, ZERO_CHECKPOINT};
use crate::meta_properties;

/// A directory of a plan: an index into `Plan::places`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place(pub(crate) usize);

impl Place {
    pub(crate) fn path(self, places: &[PlaceOrigin]) -> &str {
        places.get(self.0).map_or("", |origin| &origin.path)
    }
}

/// The path of a place, and the source of its handle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlaceOrigin {
    /// The path of the directory, as it is shown in messages.
    pub path: String,
    pub(crate) handle: HandleSource,
    pub(crate) role: Role,
}

/// The purpose of a place.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// An ancestor of a log directory that the run creates.
    Ancestor,
    /// A log directory.
    LogDirectory,
    /// The `__cluster_metadata-0` of the given log directory.
    MetadataLog(Place),
}

/// The source of a place's handle when the plan is carried out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum HandleSource {
    /// The survey opened the handle, for the log directory with this index.
    Surveyed(usize),
    /// The place is the directory `name` in the place `parent`. It is opened when a step first uses
    /// it. By then, the directory exists.
    Child { parent: Place, name: String },
}

/// One step of a plan. A crash can happen between any two steps. Each step changes or syncs the
/// file system, except [`Announce`](Self::Announce) and [`Lock`](Self::Lock).
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// Reports that a change begins.
    Announce(Progress),
    /// Creates a directory.
    CreateDirectory {
        /// The parent directory.
        parent: Place,
        /// The name of the new directory.
        name: String,
    },
    /// Closes the empty `__cluster_metadata-0` to all who may not write its log directory.
    RestrictMetadataLog {
        /// The log directory.
        parent: Place,
    },
    /// Creates a file exclusively, and writes it. It is synced before the next step that syncs,
    /// renames or removes anything.
    WriteFile {
        /// The directory.
        directory: Place,
        /// The name of the new file.
        name: String,
        /// The content of the file.
        bytes: Vec<u8>,
        /// The users who may read the file.
        readers: Readers,
    },
    /// Renames a file. If another file has the new name, that file is replaced.
    Rename {
        /// The directory.
        directory: Place,
        /// The old name of the file.
        from: String,
        /// The new name of the file.
        to: String,
    },
    /// Renames a file to its final name, which must not exist yet.
    ///
    /// The step first verifies the files that this run wrote in the directory, since a concurrent
    /// run may have removed them as leftovers. It also fails if another run has created a metadata
    /// log in the directory.
    Publish {
        /// The directory.
        directory: Place,
        /// The old name of the file.
        from: String,
        /// The new name of the file.
        to: String,
    },
    /// Removes a file.
    RemoveFile {
        /// The directory.
        directory: Place,
        /// The name of the file.
        name: String,
    },
    /// Removes a file that an unfinished run left in a formatted directory, and syncs the
    /// directory. The file does no harm, so it stays if this user may not change the directory.
    RemoveLeftover {
        /// The directory.
        directory: Place,
        /// The name of the file.
        name: String,
    },
    /// Removes an empty directory.
    RemoveDirectory {
        /// The parent directory.
        parent: Place,
        /// The name of the empty directory.
        name: String,
    },
    /// Syncs a directory. If the platform cannot sync directories, the file `witness` is synced
    /// instead. In practice, this makes the directory entry of the file durable too.
    SyncDirectory {
        /// The directory.
        directory: Place,
        /// A file that was renamed in the directory.
        witness: Option<String>,
    },
    /// Syncs the parent of an existing directory: the run that created the directory may have been
    /// interrupted before it synced the parent.
    SyncParent {
        /// The existing directory.
        directory: Place,
    },
    /// Locks a log directory. A new directory is locked right after it is created. The boot of a
    /// broker also locks an existing directory before it changes the directory.
    Lock {
        /// The log directory.
        directory: Place,
    },
}

/// The chain of directories from the nearest existing ancestor down to a log directory.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Route<'a> {
    /// The deepest directory of the route that exists once the steps so far have run. After
    /// [`Steps::create_missing`], it is the log directory.
    pub(crate) place: Place,
    /// The identity of the nearest existing directory.
    identity: Identity,
    opened: &'a Opened,
}

/// The same key for every spelling of a directory, which need not exist yet.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct DirectoryKey {
    nearest_existing: Identity,
    missing_components: Vec<String>,
}

/// Collects the steps of a plan.
#[derive(Debug, Default)]
pub(crate) struct Steps {
    planned: Vec<Step>,
    places: Vec<PlaceOrigin>,
    /// The places of the directories on all routes. Several routes may share an ancestor.
    route_places: BTreeMap<DirectoryKey, Place>,
    /// The existing directories that a planned step already syncs. They need no further
    /// [`Step::SyncParent`].
    synced_parents: BTreeSet<Identity>,
    /// The changed directories that are still to be synced, in the order of their first
    /// change.
    dirty: Vec<Place>,
}

impl Steps {
    /// Starts the route to the log directory with this survey index.
    pub(crate) fn route_to<'a>(
        &mut self,
        index: usize,
        identity: Identity,
        opened: &'a Opened,
    ) -> Route<'a> {
        let key = DirectoryKey {
            nearest_existing: identity,
            missing_components: Vec::new(),
        };
        let place = self.get_or_add_place(key, |steps| steps.add_surveyed_place(index, opened));
        // The route to a nested log directory may already have added this place as an ancestor.
        if opened.missing.is_empty()
            && let Some(origin) = self.places.get_mut(place.0)
        {
            origin.role = Role::LogDirectory;
            origin.handle = HandleSource::Surveyed(index);
        }
        Route {
            place,
            identity,
            opened,
        }
    }

    /// Creates the missing directories of all routes, level by level.
    ///
    /// The parent of a new directory is synced before anything is created in the new directory. So
    /// after an interrupted run, only the deepest existing directory of a route may not be durable
    /// yet. The next run starts from that directory, and syncs its parent first.
    pub(crate) fn create_missing(&mut self, routes: &mut [Route<'_>]) {
        let has_missing = |route: &&Route<'_>| !route.opened.missing.is_empty();
        // These existing directories get new entries, and are synced after that.
        let extended = routes
            .iter()
            .filter(has_missing)
            .map(|route| route.identity);
        self.synced_parents.extend(extended);
        for route in routes.iter() {
            self.sync_parent(route);
        }
        let levels = routes.iter().map(|route| route.opened.missing.len());
        for level in 0..levels.max().unwrap_or(0) {
            for route in routes.iter_mut() {
                self.create_level(route, level);
            }
            self.sync_dirty();
        }
    }

    /// Creates the missing directory at depth `level` of a route, where 0 is the outermost. Does
    /// nothing if the route is shorter.
    fn create_level(&mut self, route: &mut Route<'_>, level: usize) {
        let missing = &route.opened.missing;
        let (Some(name), Some(components)) = (missing.get(level), missing.get(..=level)) else {
            return;
        };
        let key = DirectoryKey {
            nearest_existing: route.identity,
            missing_components: components.to_vec(),
        };
        route.place = self.get_or_add_place(key, |steps| {
            steps.create_directory(route.place, name);
            steps.add_child_place(route.place, name, Role::Ancestor)
        });
        // Set the role here, since the route to a nested log directory may have added the place.
        if components == missing
            && let Some(origin) = self.places.get_mut(route.place.0)
        {
            origin.role = Role::LogDirectory;
            self.lock(route.place);
        }
    }

    /// Syncs the parent of the route's first directory, if both are on the same file system. Above
    /// a mount point, the formatter has nothing to sync.
    fn sync_parent(&mut self, route: &Route<'_>) {
        if let Some(parent) = route.opened.above.first()
            && parent.device == route.identity.device
            && self.synced_parents.insert(*parent)
        {
            self.planned.push(Step::SyncParent {
                directory: route.place,
            });
        }
    }

    fn get_or_add_place(
        &mut self,
        key: DirectoryKey,
        add: impl FnOnce(&mut Self) -> Place,
    ) -> Place {
        if let Some(known) = self.route_places.get(&key) {
            return *known;
        }
        let place = add(self);
        self.route_places.insert(key, place);
        place
    }

    /// Creates the directory of the metadata log in a log directory, and returns
    /// its place.
    pub(crate) fn create_metadata_log(&mut self, log_directory: Place) -> Place {
        self.create_directory(log_directory, METADATA_PARTITION);
        self.add_metadata_log_place(log_directory)
    }

    /// Makes the empty metadata log `log` private. Only a sync of that directory makes its mode durable.
    pub(crate) fn restrict_metadata_log(&mut self, log_directory: Place, log: Place) {
        self.planned.push(Step::RestrictMetadataLog {
            parent: log_directory,
        });
        self.mark_dirty(log);
    }

    fn add_metadata_log_place(&mut self, log_directory: Place) -> Place {
        let role = Role::MetadataLog(log_directory);
        self.add_child_place(log_directory, METADATA_PARTITION, role)
    }

    fn create_directory(&mut self, parent: Place, name: &str) {
        self.planned.push(Step::CreateDirectory {
            parent,
            name: name.into(),
        });
        self.mark_dirty(parent);
    }

    fn add_child_place(&mut self, parent: Place, name: &str, role: Role) -> Place {
        self.add_place(PlaceOrigin {
            path: join(parent.path(&self.places), name),
            handle: HandleSource::Child {
                parent,
                name: name.into(),
            },
            role,
        })
    }

    /// Locks a log directory.
    pub(crate) fn lock(&mut self, directory: Place) {
        self.planned.push(Step::Lock { directory });
    }

    pub(crate) fn announce(&mut self, progress: Progress) {
        self.planned.push(Step::Announce(progress));
    }

    pub(crate) fn write_file(&mut self, directory: Place, name: &str, bytes: Vec<u8>) {
        self.write_file_for(Readers::Everybody, directory, name, bytes);
    }

    pub(crate) fn write_file_for(
        &mut self,
        readers: Readers,
        directory: Place,
        name: &str,
        bytes: Vec<u8>,
    ) {
        self.planned.push(Step::WriteFile {
            directory,
            name: name.into(),
            bytes,
            readers,
        });
        self.mark_dirty(directory);
    }

    /// Removes the leftovers in `__cluster_metadata-0`, and returns the place of that directory.
    pub(crate) fn empty_metadata_log(&mut self, directory: Place, leftovers: &Leftovers) -> Place {
        let log = self.add_metadata_log_place(directory);
        let checkpoint = (leftovers.metadata_partition == Some(true)).then_some(ZERO_CHECKPOINT);
        let others = leftovers.in_metadata_partition.iter().map(String::as_str);
        for name in checkpoint.into_iter().chain(others) {
            self.remove_file(log, name);
        }
        log
    }

    pub(crate) fn remove_file(&mut self, directory: Place, name: &str) {
        self.planned.push(Step::RemoveFile {
            directory,
            name: name.into(),
        });
    }

    pub(crate) fn remove_directory(&mut self, parent: Place, name: &str) {
        self.planned.push(Step::RemoveDirectory {
            parent,
            name: name.into(),
        });
    }

    /// Removes all leftovers by name. Nothing is removed recursively.
    pub(crate) fn remove_leftovers(&mut self, directory: Place, leftovers: &Leftovers) {
        self.remove_leftover_bootstrap_files(directory, leftovers);
        self.remove_leftover_temporary_file(directory, leftovers);
    }

    /// Removes the leftovers other than `meta.properties.tmp`.
    pub(crate) fn remove_leftover_bootstrap_files(
        &mut self,
        directory: Place,
        leftovers: &Leftovers,
    ) {
        if self.remove_leftover_files(directory, leftovers).is_some() {
            self.remove_directory(directory, METADATA_PARTITION);
        }
    }

    /// Removes the leftover files other than `meta.properties.tmp`. Returns the place of the emptied
    /// `__cluster_metadata-0`, if that exists.
    pub(crate) fn remove_leftover_files(
        &mut self,
        directory: Place,
        leftovers: &Leftovers,
    ) -> Option<Place> {
        for name in &leftovers.files {
            if name != meta_properties::TEMPORARY_FILE_NAME {
                self.remove_file(directory, name);
            }
        }
        let has_log = leftovers.metadata_partition.is_some();
        has_log.then(|| self.empty_metadata_log(directory, leftovers))
    }

    /// Removes a leftover `meta.properties.tmp`.
    pub(crate) fn remove_leftover_temporary_file(
        &mut self,
        directory: Place,
        leftovers: &Leftovers,
    ) {
        if leftovers.has_temporary_file() {
            self.remove_file(directory, meta_properties::TEMPORARY_FILE_NAME);
        }
    }

    /// Removes a leftover `meta.properties.tmp` from each formatted directory that has one.
    pub(crate) fn remove_leftovers_from_formatted(&mut self, survey: &Survey) {
        for (index, directory) in survey.directories.iter().enumerate() {
            if let (true, Some((_, opened))) = (directory.has_leftover, &directory.opened) {
                let directory = self.add_surveyed_place(index, opened);
                self.planned.push(Step::RemoveLeftover {
                    directory,
                    name: meta_properties::TEMPORARY_FILE_NAME.into(),
                });
            }
        }
    }

    /// Removes the empty `__cluster_metadata-0` that an earlier format has left in a data directory.
    pub(crate) fn remove_obsolete_logs(&mut self, survey: &Survey) {
        for (index, directory) in survey.directories.iter().enumerate() {
            if let (true, Some((_, opened))) = (directory.has_obsolete_log(), &directory.opened) {
                let directory = self.add_surveyed_place(index, opened);
                self.remove_directory(directory, METADATA_PARTITION);
                self.sync(directory);
            }
        }
    }

    /// Syncs the directories that are still to be synced, each once.
    pub(crate) fn sync_dirty(&mut self) {
        for directory in core::mem::take(&mut self.dirty) {
            self.sync(directory);
        }
    }

    /// Syncs a directory.
    pub(crate) fn sync(&mut self, directory: Place) {
        self.dirty.retain(|dirty| *dirty != directory);
        self.planned.push(Step::SyncDirectory {
            directory,
            witness: None,
        });
    }

    /// Renames a file in each directory to its final name, which must not exist yet, and then syncs
    /// the directories. One commit of a journal can hold all the renames.
    pub(crate) fn publish(&mut self, directories: &[Place], from: &str, to: &str) {
        for directory in directories {
            self.planned.push(Step::Publish {
                directory: *directory,
                from: from.into(),
                to: to.into(),
            });
        }
        for directory in directories {
            self.sync_renamed(*directory, to);
        }
    }

    /// Renames a file. If another file has the new name, that file is replaced.
    pub(crate) fn replace(&mut self, directory: Place, from: &str, to: &str) {
        self.planned.push(Step::Rename {
            directory,
            from: from.into(),
            to: to.into(),
        });
        self.sync_renamed(directory, to);
    }

    fn sync_renamed(&mut self, directory: Place, to: &str) {
        self.planned.push(Step::SyncDirectory {
            directory,
            witness: Some(to.into()),
        });
    }

    /// Returns the steps added since the last call, as a batch that may fail on its own.
    ///
    /// Places stay valid. A later batch syncs existing parents again, but does not create a
    /// directory again. If it needs a directory that an earlier batch failed to create or sync, it
    /// fails too ([`Executor::execute`](super::apply::Executor::execute)).
    pub(crate) fn drain(&mut self) -> Vec<Step> {
        self.synced_parents.clear();
        core::mem::take(&mut self.planned)
    }

    /// Returns the steps, and the directories that they refer to.
    pub(crate) fn into_parts(self) -> (Vec<Step>, Vec<PlaceOrigin>) {
        (self.planned, self.places)
    }

    /// Adds the directory that the survey opened for the log directory with this index, and
    /// returns its place.
    pub(crate) fn add_surveyed_place(&mut self, index: usize, opened: &Opened) -> Place {
        self.add_place(PlaceOrigin {
            path: opened.path.clone(),
            handle: HandleSource::Surveyed(index),
            role: if opened.missing.is_empty() {
                Role::LogDirectory
            } else {
                Role::Ancestor
            },
        })
    }

    fn add_place(&mut self, origin: PlaceOrigin) -> Place {
        let place = Place(self.places.len());
        self.places.push(origin);
        place
    }

    fn mark_dirty(&mut self, directory: Place) {
        if !self.dirty.contains(&directory) {
            self.dirty.push(directory);
        }
    }
}
