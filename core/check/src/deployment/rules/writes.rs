//! Whether the container may write where its start script and its node do.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::diagnostics::{Detail, Problem};
use krabka_format_formatter::filesystem::{ErrorKind, components, is_below, join};

use super::subject::{KeySource, Subject};
use crate::container::files::resolve;
use crate::container::mounts::{Backing, MountSource, Mounted};
use crate::container::runtime::User;
use crate::image_table::image::Image;
use crate::image_table::traits::{ImageTraits, Writers};
use crate::properties::storage::{NamedPath, Storage};
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn named_user_refused(name: Words, uid: Detail<'_>) {
        name: "container/named-user-refused",
        code: UserRefused,
        severity: Error,
        message: "the image has the non-numeric user {name}, so Kubernetes cannot verify \
                  runAsNonRoot and does not start the container.",
        help: "Add runAsUser: {uid}.",
    }

    fn root_refused() {
        name: "container/root-refused",
        code: UserRefused,
        severity: Error,
        message: "Kubernetes does not start a container with runAsNonRoot and runAsUser: 0.",
        help: "Remove one of the two settings.",
    }

    fn user_not_known() {
        name: "container/user-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the image has a numeric user, as runAsNonRoot requires.",
        help: "Add runAsUser.",
    }

    fn root_read_only(purpose: Words, path: &str) {
        name: "container/root-read-only",
        code: NotWritable,
        severity: Error,
        message: "{purpose} in {path}, which this setting makes read-only.",
        help: "Remove the setting, or mount a writable volume there.",
    }

    fn mount_read_only(purpose: Words, path: &str) {
        name: "container/mount-read-only",
        code: NotWritable,
        severity: Error,
        message: "{purpose} in {path}, but this mount is read-only.",
        help: "Mount a writable volume there, and other files elsewhere.",
    }

    fn user_cannot_write(purpose: Words, path: &str, uid: Detail<'_>) {
        name: "container/user-cannot-write",
        code: NotWritable,
        severity: Error,
        message: "{purpose} in {path}, which this user cannot write to.",
        help: "Run the container as the image's user, {uid}.",
    }

    fn group_cannot_write(purpose: Words, path: &str) {
        name: "container/group-cannot-write",
        code: NotWritable,
        severity: Error,
        message: "{purpose} in {path}, which only group 0 can write to.",
        help: "Run the container with that group.",
    }

    fn path_of_root(purpose: Words, path: &str, data: Words) {
        name: "container/path-of-root",
        code: NotWritable,
        severity: Error,
        message: "{purpose} in {path}, which only root can create in this image.",
        help: "For a new node, choose a path in {data}.",
    }

    fn write_not_known(purpose: Words, path: &str) {
        name: "container/write-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: {purpose} in {path}, which may not be writable by the container's \
                  user.",
        advice: "Verify that the container's user can write to this path.",
    }

    fn path_relative(purpose: Words) {
        name: "container/path-relative",
        code: NotChecked,
        severity: Note,
        message: "not checked: {purpose} in a relative path.",
        help: "Use an absolute path.",
    }

    fn claim_of_root(uid: Detail<'_>) {
        name: "container/claim-of-root",
        code: VolumeOfRoot,
        severity: Note,
        message: "a new PVC belongs to root in most storage classes, so the node cannot write to \
                  it.",
        help: "Set fsGroup: {uid} in the pod's securityContext.",
    }

    fn host_path_of_root(uid: Detail<'_>) {
        name: "container/host-path-of-root",
        code: VolumeOfRoot,
        severity: Note,
        message: "a new hostPath belongs to root, regardless of fsGroup, so the node cannot \
                  write to it.",
        help: "Change the directory's owner to user {uid}.",
    }

    fn directory_of_root(uid: Detail<'_>) {
        name: "container/directory-of-root",
        code: VolumeOfRoot,
        severity: Note,
        message: "this directory is missing, and Docker on Linux creates it as root, so the node \
                  cannot write to it.",
        help: "Create the directory, owned by user {uid}.",
    }

    fn lost_and_found(path: &str) {
        name: "container/lost-and-found",
        code: LostAndFound,
        severity: Note,
        message: "the log directory {path} is the root of this PVC. On ext4 it contains \
                  lost+found, which keeps a broker from starting.",
        help: "For a new node, add a subPath.",
    }
}

/// A directory that has to be writable.
struct Write<'a> {
    /// What it is for, in words.
    purpose: Words,
    path: &'a str,
    /// The line that names it, or else that of the container.
    place: Place,
}

pub(super) fn review(subject: &Subject<'_>, into: &mut Vec<ConfigFinding>) {
    into.extend(refused_user(subject));
    // The first fault stops the node, and the others often have the same cause.
    let mut note = None;
    for write in writes(subject) {
        match judge(&write, subject) {
            Some(fault) if !fault.severity().is_note() => return into.push(fault),
            Some(found) if found.is_gap() => note = Some(found),
            found => note = note.or(found),
        }
    }
    into.extend(note);
    into.extend(root_of_file_system(subject));
}

/// The kubelet cannot tell whether the name of an image's user is that of root.
fn refused_user(subject: &Subject<'_>) -> Option<ConfigFinding> {
    let security = &subject.runtime.security;
    let place = security.refuses_root.as_ref()?;
    let problem = match (&security.user, subject.reference) {
        (Some(user), _) if user.value == User::Id(0) => root_refused(),
        (Some(_), _) => return None,
        (None, None) => user_not_known(),
        (None, Some(reference)) => {
            let user = reference.traits().user;
            let name = user.name?;
            // Some builds of Confluent's 8.x have the number in place of the name.
            if reference.image != Image::Apache && subject.review.dialect.is_at_least(4, 0) {
                user_not_known()
            } else {
                named_user_refused(Words(name), &user.uid)
            }
        }
    };
    Some(ConfigFinding::new(place, problem))
}

fn writes<'a>(subject: &'a Subject<'_>) -> Vec<Write<'a>> {
    let mut writes = Vec::new();
    if let Some(traits) = subject.traits() {
        // Bitnami's script leaves a file alone that is mounted in the place of its own.
        let own_file = join(traits.config.path, "server.properties");
        let is_given = subject
            .reference
            .is_some_and(|it| it.image == Image::Bitnami)
            && subject.mounts.targets().contains(&own_file);
        if subject.key_source == KeySource::Script && !is_given {
            writes.push(Write {
                purpose: Words("the start script writes the node's configuration"),
                path: traits.config.path,
                place: subject.place.clone(),
            });
        }
        // Java ends if it cannot open the log of its collector.
        let has_own_options = ["KAFKA_GC_LOG_OPTS", "EXTRA_ARGS"].map(|name| subject.value(name));
        if let Some(logs) = traits.logs.filter(|_| has_own_options == [None, None]) {
            writes.push(Write {
                purpose: Words("Java writes its own logs"),
                path: subject.value("LOG_DIR").unwrap_or(logs.path),
                place: subject.place_of("LOG_DIR"),
            });
        }
    }
    let storage = subject.review.storage.iter();
    for NamedPath { key, path } in storage.flat_map(Storage::named_paths) {
        let place = subject
            .entry(key)
            .map_or(subject.place, |entry| &entry.place);
        writes.push(Write {
            purpose: Words("the node stores its data"),
            path,
            place: place.clone(),
        });
    }
    writes
}

fn judge(write: &Write<'_>, subject: &Subject<'_>) -> Option<ConfigFinding> {
    let Write { purpose, path, .. } = *write;
    if !path.starts_with('/') {
        return Some(ConfigFinding::new(&write.place, path_relative(purpose)));
    }
    if subject.mounts.has_others {
        // That has a gap of its own.
        return None;
    }
    let image_volumes = subject.traits().map_or(&[][..], |traits| traits.volumes);
    let image_volume = image_volumes.iter().find(|volume| is_below(path, volume));
    let mounted = subject.mounts.find(path);
    let is_hidden =
        |found: &Mounted<'_>| image_volume.is_some_and(|it| !is_below(found.target, it));
    if let Some(found) = mounted.filter(|found| !is_hidden(found)) {
        return on_mount(write, &found, subject);
    }
    if let Some(place) = &subject.runtime.security.read_only_root
        && image_volume.is_none()
    {
        return Some(ConfigFinding::new(place, root_read_only(purpose, path)));
    }
    in_image(write, path, subject)
}

fn on_mount(
    write: &Write<'_>,
    found: &Mounted<'_>,
    subject: &Subject<'_>,
) -> Option<ConfigFinding> {
    let (mount, runtime) = (found.mount, subject.runtime);
    let at_mount = |problem: Problem| Some(ConfigFinding::new(&mount.place, problem));
    if mount.is_read_only {
        return at_mount(mount_read_only(write.purpose, write.path));
    }
    let traits = subject.traits()?;
    let is_given_away = runtime.security.may_be_root() || runtime.has_prepared_volumes;
    match (mount.backing, &mount.source) {
        // A new one gets the owner and the mode of the image's directory. One at a path that the image
        // lacks has a rule of its own.
        (Backing::DockerVolume, _) if traits.writers(found.target).is_some() => {
            in_image(write, found.target, subject)
        }
        (Backing::Claim, _) if !is_given_away && runtime.security.volume_group.is_none() => {
            at_mount(claim_of_root(&traits.user.uid))
        }
        (Backing::HostDirectory, MountSource::Path(source)) if !is_given_away => {
            let fault = subject.sources.file(&resolve(source, "")).err()?;
            if fault.kind != ErrorKind::NotFound {
                return None;
            }
            at_mount(directory_of_root(&traits.user.uid))
        }
        (Backing::HostDirectory, _) if !is_given_away && runtime.runner.has_pods() => {
            at_mount(host_path_of_root(&traits.user.uid))
        }
        _ => None,
    }
}

/// Judges a write by the directory of the image at `path`.
fn in_image(write: &Write<'_>, path: &str, subject: &Subject<'_>) -> Option<ConfigFinding> {
    let (traits, security) = (subject.traits()?, &subject.runtime.security);
    let writers = traits.writers(path);
    let may_write = security.may_write(traits.user, writers.unwrap_or(Writers::Root));
    if may_write == Some(true) {
        return None;
    }
    let user = security.user.as_ref().filter(|_| writers.is_some());
    let place = user.map_or(&write.place, |user| &user.place);
    let is_certain = may_write.is_some()
        && subject.has_known_files()
        && (writers.is_some() || is_known_to_be_closed(path, traits));
    let problem = match writers {
        _ if !is_certain => write_not_known(write.purpose, write.path),
        Some(Writers::RootGroup) => group_cannot_write(write.purpose, write.path),
        Some(_) => user_cannot_write(write.purpose, write.path, &traits.user.uid),
        None => path_of_root(write.purpose, write.path, Words(traits.data.path)),
    };
    Some(ConfigFinding::new(place, problem))
}

/// Returns whether a path would have to be created in a directory that belongs to root in each image.
fn is_known_to_be_closed(path: &str, traits: &ImageTraits) -> bool {
    match components(path)[..] {
        ["var", "lib", name, ..] | ["opt" | "mnt", name, ..] => {
            name.starts_with("kafka") || name.ends_with("data")
        }
        ["var", name, ..] => !["lib", "log", "run", "cache", "lock"].contains(&name),
        ["bitnami", ..] => !is_below(traits.data.path, "/bitnami"),
        [name, ..] => !["dev", "etc", "home", "mnt", "opt", "run", "usr", "var"].contains(&name),
        [] => false,
    }
}

/// ext4 has `lost+found` in its root. A broker takes each folder of a log directory for a partition,
/// and stops on that name (`LogManager.loadLogs`).
fn root_of_file_system(subject: &Subject<'_>) -> Option<ConfigFinding> {
    if !subject.is_broker() || subject.runtime.removes_lost_and_found {
        return None;
    }
    let mut paths = subject
        .review
        .storage
        .iter()
        .flat_map(|storage| &storage.log_dirs);
    paths.find_map(|path| {
        let found = subject.mounts.find(path)?;
        let mount = found.mount;
        let is_root = mount.backing == Backing::Claim && !mount.is_part && found.below.is_empty();
        // The command may remove it.
        let is_root = is_root && !(subject.words)().contains("found");
        is_root.then(|| ConfigFinding::new(&mount.place, lost_and_found(path)))
    })
}
