//! The steps of a plan, and the directories that they refer to.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::progress::Progress;
use super::survey::{Leftovers, Survey};
use crate::filesystem::{Identity, Opened, Readers, join};
use crate::layout::{METADATA_PARTITION, ZERO_CHECKPOINT};
use crate::meta_properties;

/// A directory of a plan: an index into [`Plan::places`](crate::format::Plan::places).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place(pub(crate) usize);

impl Place {
    pub(crate) fn path(self, places: &[PlaceOrigin]) -> &str {
        places.get(self.0).map_or("", |origin| &origin.path)
    }
}

/// The path of a place, and the source of its handle.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct PlaceOrigin {
    /// The path of the directory, as it is shown in messages.
    pub path: String,
    pub(crate) handle: Handle,
    pub(crate) role: Role,
}

/// The purpose of a place.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// The place is above a log directory that the run creates.
    Above,
    /// The place is a log directory.
    LogDirectory,
    /// The place is the directory of the metadata log in this log directory.
    MetadataLog(Place),
}

/// The source of a place's handle when the plan is carried out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Handle {
    /// The survey opened the handle, for the log directory with this index.
    Surveyed(usize),
    /// The place is the directory `name` in the place `parent`. It is opened when a step first uses
    /// it. By then, the directory exists.
    Below { parent: Place, name: String },
}

/// One step of a plan. A crash can happen between any two steps. Each step changes or syncs the
/// file system, except [`Announce`](Self::Announce) and [`Lock`](Self::Lock).
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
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
    /// Creates a file exclusively, writes it and syncs it.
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
    /// Gives a file its final name, which no entry may have yet. Before that, the files that this
    /// run wrote in the directory are checked. Another run may have removed them, because it took
    /// them for the files of an interrupted run. The step also fails if another run has created a
    /// metadata log in the directory.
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
    /// Creates a file as [`WriteFile`](Self::WriteFile) does, with the first bytes of the file of
    /// this name in the source of a restore.
    #[non_exhaustive]
    CopyFile {
        /// The directory.
        directory: Place,
        /// The name of both files.
        name: String,
        /// The number of bytes.
        size: u64,
        /// The users who may read the new file.
        readers: Readers,
    },
}

/// The way to a log directory.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Way<'a> {
    /// The deepest directory on the way that exists, or that one of the listed steps creates. After
    /// [`Steps::create_missing`], it is the log directory.
    pub(crate) place: Place,
    identity: Identity,
    opened: &'a Opened,
}

/// Collects the steps of a plan.
#[derive(Debug, Default)]
#[doc(hidden)]
pub struct Steps {
    listed: Vec<Step>,
    places: Vec<PlaceOrigin>,
    /// The places on the ways to the log directories. The key is the nearest existing
    /// directory and the names below it. Several log directories may share a place.
    on_the_way: BTreeMap<(Identity, Vec<String>), Place>,
    /// The existing directories that a listed step already syncs. They need no further
    /// [`Step::SyncParent`].
    parents: BTreeSet<Identity>,
    /// The changed directories that are still to be synced, in the order of their first
    /// change.
    touched: Vec<Place>,
}

impl Steps {
    /// Begins the way to the log directory with this index, at its nearest existing
    /// directory.
    pub(crate) fn way<'a>(
        &mut self,
        index: usize,
        identity: Identity,
        opened: &'a Opened,
    ) -> Way<'a> {
        let place = self.once((identity, Vec::new()), |steps| {
            steps.surveyed(index, opened)
        });
        // The way to a log directory inside this one may have begun here too.
        if opened.missing.is_empty()
            && let Some(origin) = self.places.get_mut(place.0)
        {
            (origin.role, origin.handle) = (Role::LogDirectory, Handle::Surveyed(index));
        }
        Way {
            place,
            identity,
            opened,
        }
    }

    /// Creates the missing directories on the ways to log directories, level by level.
    ///
    /// The parent of a new directory is synced before anything is created in the new directory. So
    /// after an interrupted run, all directories on a way are on stable storage, except perhaps the
    /// last one. The next run finds the last one, and syncs its parent first.
    pub(crate) fn create_missing(&mut self, ways: &mut [Way<'_>]) {
        let is_extended = |way: &&Way<'_>| !way.opened.missing.is_empty();
        // These existing directories get new entries, and are synced after that.
        let extended = ways.iter().filter(is_extended).map(|way| way.identity);
        self.parents.extend(extended);
        for way in ways.iter() {
            self.sync_parent(way);
        }
        let levels = ways.iter().map(|way| way.opened.missing.len());
        for level in 0..levels.max().unwrap_or(0) {
            for way in ways.iter_mut() {
                self.create_level(way, level);
            }
            self.sync_touched();
        }
    }

    /// Creates one missing directory on a way: the outermost for level 0, the next one for level 1,
    /// and so on. Does nothing if the way is shorter.
    fn create_level(&mut self, way: &mut Way<'_>, level: usize) {
        let missing = &way.opened.missing;
        let (Some(name), Some(below)) = (missing.get(level), missing.get(..=level)) else {
            return;
        };
        way.place = self.once((way.identity, below.to_vec()), |steps| {
            steps.create_directory(way.place, name);
            steps.below(way.place, name, Role::Above)
        });
        // The way to a log directory inside this one may have created the place.
        if below == missing
            && let Some(origin) = self.places.get_mut(way.place.0)
        {
            origin.role = Role::LogDirectory;
            self.lock(way.place);
        }
    }

    /// Syncs the parent of the first directory on the way, if both are on the same file system.
    /// Above a mount point, the formatter has nothing to sync.
    fn sync_parent(&mut self, way: &Way<'_>) {
        if let Some(parent) = way.opened.above.first()
            && parent.device == way.identity.device
            && self.parents.insert(*parent)
        {
            self.listed.push(Step::SyncParent {
                directory: way.place,
            });
        }
    }

    /// Returns the place of a directory on the way. If the directory has no place yet, `make`
    /// creates the place.
    fn once(
        &mut self,
        directory: (Identity, Vec<String>),
        make: impl FnOnce(&mut Self) -> Place,
    ) -> Place {
        if let Some(known) = self.on_the_way.get(&directory) {
            return *known;
        }
        let place = make(self);
        self.on_the_way.insert(directory, place);
        place
    }

    /// Creates the directory of the metadata log in a log directory, and returns
    /// its place.
    pub fn create_metadata_log(&mut self, log_directory: Place) -> Place {
        self.create_directory(log_directory, METADATA_PARTITION);
        self.metadata_log(log_directory)
    }

    /// Returns the place of the directory of the metadata log.
    fn metadata_log(&mut self, log_directory: Place) -> Place {
        let role = Role::MetadataLog(log_directory);
        self.below(log_directory, METADATA_PARTITION, role)
    }

    fn create_directory(&mut self, parent: Place, name: &str) {
        self.listed.push(Step::CreateDirectory {
            parent,
            name: name.into(),
        });
        self.touch(parent);
    }

    fn below(&mut self, parent: Place, name: &str, role: Role) -> Place {
        self.place(PlaceOrigin {
            path: join(parent.path(&self.places), name),
            handle: Handle::Below {
                parent,
                name: name.into(),
            },
            role,
        })
    }

    /// Locks a log directory.
    pub(crate) fn lock(&mut self, directory: Place) {
        self.listed.push(Step::Lock { directory });
    }

    pub(crate) fn announce(&mut self, progress: Progress) {
        self.listed.push(Step::Announce(progress));
    }

    pub fn write_file(&mut self, directory: Place, name: &str, bytes: Vec<u8>) {
        self.write_file_for(Readers::Everybody, directory, name, bytes);
    }

    pub(crate) fn write_file_for(
        &mut self,
        readers: Readers,
        directory: Place,
        name: &str,
        bytes: Vec<u8>,
    ) {
        self.listed.push(Step::WriteFile {
            directory,
            name: name.into(),
            bytes,
            readers,
        });
        self.touch(directory);
    }

    pub fn copy_file(&mut self, readers: Readers, directory: Place, name: &str, size: u64) {
        self.listed.push(Step::CopyFile {
            directory,
            name: name.into(),
            size,
            readers,
        });
        self.touch(directory);
    }

    /// Removes the files that an unfinished run left in the directory of the metadata log, and
    /// returns its place.
    pub fn empty_metadata_log(&mut self, directory: Place, leftovers: &Leftovers) -> Place {
        let log = self.metadata_log(directory);
        let checkpoint = (leftovers.metadata_partition == Some(true)).then_some(ZERO_CHECKPOINT);
        let others = leftovers.in_metadata_partition.iter().map(String::as_str);
        for name in checkpoint.into_iter().chain(others) {
            self.remove_file(log, name);
        }
        log
    }

    pub fn remove_file(&mut self, directory: Place, name: &str) {
        self.listed.push(Step::RemoveFile {
            directory,
            name: name.into(),
        });
    }

    pub(crate) fn remove_directory(&mut self, parent: Place, name: &str) {
        self.listed.push(Step::RemoveDirectory {
            parent,
            name: name.into(),
        });
    }

    /// Removes each file that an unfinished run left. Each step names one entry.
    pub(crate) fn clear(&mut self, directory: Place, leftovers: &Leftovers) {
        self.clear_bootstrap_files(directory, leftovers);
        self.clear_marker(directory, leftovers);
    }

    /// Removes the files that an unfinished run left, except `meta.properties.tmp`.
    pub(crate) fn clear_bootstrap_files(&mut self, directory: Place, leftovers: &Leftovers) {
        for name in &leftovers.files {
            if name != meta_properties::TEMPORARY_FILE_NAME {
                self.remove_file(directory, name);
            }
        }
        if leftovers.metadata_partition.is_some() {
            self.empty_metadata_log(directory, leftovers);
            self.remove_directory(directory, METADATA_PARTITION);
        }
    }

    /// Removes the marker that an unfinished run left.
    pub(crate) fn clear_marker(&mut self, directory: Place, leftovers: &Leftovers) {
        if leftovers.has_marker() {
            self.remove_file(directory, meta_properties::TEMPORARY_FILE_NAME);
        }
    }

    /// Removes the temporary markers that unfinished runs left in formatted directories.
    pub(crate) fn clear_formatted(&mut self, survey: &Survey) {
        for (index, directory) in survey.directories.iter().enumerate() {
            if let (true, Some((_, opened))) = (directory.has_leftover, &directory.opened) {
                let directory = self.surveyed(index, opened);
                self.listed.push(Step::RemoveLeftover {
                    directory,
                    name: meta_properties::TEMPORARY_FILE_NAME.into(),
                });
            }
        }
    }

    /// Syncs the directories that are still to be synced, each once.
    pub(crate) fn sync_touched(&mut self) {
        for directory in core::mem::take(&mut self.touched) {
            self.sync(directory);
        }
    }

    /// Syncs a directory.
    pub fn sync(&mut self, directory: Place) {
        self.touched.retain(|touched| *touched != directory);
        self.listed.push(Step::SyncDirectory {
            directory,
            witness: None,
        });
    }

    /// Gives a file its final name, which no entry may have yet.
    pub(crate) fn publish(&mut self, directory: Place, from: &str, to: &str) {
        self.listed.push(Step::Publish {
            directory,
            from: from.into(),
            to: to.into(),
        });
        self.sync_renamed(directory, to);
    }

    /// Renames a file. If another file has the new name, that file is replaced.
    pub(crate) fn replace(&mut self, directory: Place, from: &str, to: &str) {
        self.listed.push(Step::Rename {
            directory,
            from: from.into(),
            to: to.into(),
        });
        self.sync_renamed(directory, to);
    }

    fn sync_renamed(&mut self, directory: Place, to: &str) {
        self.listed.push(Step::SyncDirectory {
            directory,
            witness: Some(to.into()),
        });
    }

    /// Returns the steps that were added since the last call. Places stay valid, and later steps do
    /// not create a directory again. The caller may carry out later steps even if the returned
    /// steps fail: they fail too if they need a directory that was not created or synced
    /// ([`Run::take`](super::apply::Run::take)). They repeat the syncs of existing parents.
    pub(crate) fn take(&mut self) -> Vec<Step> {
        self.parents.clear();
        core::mem::take(&mut self.listed)
    }

    /// Returns the steps, and the directories that they refer to.
    pub(crate) fn into_parts(self) -> (Vec<Step>, Vec<PlaceOrigin>) {
        (self.listed, self.places)
    }

    /// Adds the directory that the survey opened for the log directory with this index, and
    /// returns its place.
    pub(crate) fn surveyed(&mut self, index: usize, opened: &Opened) -> Place {
        self.place(PlaceOrigin {
            path: opened.path.clone(),
            handle: Handle::Surveyed(index),
            role: if opened.missing.is_empty() {
                Role::LogDirectory
            } else {
                Role::Above
            },
        })
    }

    fn place(&mut self, origin: PlaceOrigin) -> Place {
        let place = Place(self.places.len());
        self.places.push(origin);
        place
    }

    fn touch(&mut self, directory: Place) {
        if !self.touched.contains(&directory) {
            self.touched.push(directory);
        }
    }
}
