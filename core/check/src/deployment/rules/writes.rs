//! Checks that the container's user can write the configuration, the JVM logs and the log
//! directories. Also checks `runAsNonRoot`, and `lost+found` in a log directory.

use alloc::vec::Vec;

use krabka_format_config::image_table::image::Image;
use krabka_format_config::image_table::traits::{ImageTraits, Writers};
use krabka_format_config::properties::storage::{NamedPath, Storage};
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::filesystem::{components, is_below, join};

use super::node_container::{ConfigSource, NodeContainer};
use crate::container::files::resolve;
use crate::container::mounts::{MountSource, MountedPath, VolumeKind};
use crate::container::runtime::User;

declare_rules! {
    fn named_user_refused(name: StaticText, uid: Detail<'_>) {
        name: "container/named-user-refused",
        code: UserRefused,
        check: Error,
        message: "the image has the non-numeric user {name}, so Kubernetes cannot verify \
                  runAsNonRoot and does not start the container.",
        help: "Add runAsUser: {uid}.",
    }

    fn root_refused() {
        name: "container/root-refused",
        code: UserRefused,
        check: Error,
        message: "Kubernetes does not start a container with runAsNonRoot and runAsUser: 0.",
        help: "Remove one of the two settings.",
    }

    fn user_not_known() {
        name: "container/user-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the image has a numeric user, as runAsNonRoot requires.",
        help: "Add runAsUser.",
    }

    fn root_read_only(purpose: StaticText, path: &str) {
        name: "container/root-read-only",
        code: NotWritable,
        check: Error,
        message: "{purpose} in {path}, which this setting makes read-only.",
        help: "Remove the setting, or mount a writable volume there.",
    }

    fn mount_read_only(purpose: StaticText, path: &str) {
        name: "container/mount-read-only",
        code: NotWritable,
        check: Error,
        message: "{purpose} in {path}, but this mount is read-only.",
        help: "Mount a writable volume there, and other files elsewhere.",
    }

    fn user_cannot_write(purpose: StaticText, path: &str, uid: Detail<'_>) {
        name: "container/user-cannot-write",
        code: NotWritable,
        check: Error,
        message: "{purpose} in {path}, which this user cannot write to.",
        help: "Run the container as the image's user, {uid}.",
    }

    fn group_cannot_write(purpose: StaticText, path: &str) {
        name: "container/group-cannot-write",
        code: NotWritable,
        check: Error,
        message: "{purpose} in {path}, which only group 0 can write to.",
        help: "Run the container with that group.",
    }

    fn path_of_root(purpose: StaticText, path: &str, data: StaticText) {
        name: "container/path-of-root",
        code: NotWritable,
        check: Error,
        message: "{purpose} in {path}, which only root can create in this image.",
        help: "For a new node, choose a path in {data}.",
    }

    fn write_not_known(purpose: StaticText, path: &str) {
        name: "container/write-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: {purpose} in {path}, which may not be writable by the container's \
                  user.",
        advice: "Verify that the container's user can write to this path.",
    }

    fn path_relative(purpose: StaticText) {
        name: "container/path-relative",
        code: NotChecked,
        check: Note,
        message: "not checked: {purpose} in a relative path.",
        help: "Use an absolute path.",
    }

    fn claim_of_root(uid: Detail<'_>) {
        name: "container/claim-of-root",
        code: VolumeOfRoot,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "a new PVC belongs to root in most storage classes, so the node cannot write to \
                  it.",
        help: "Set fsGroup: {uid} in the pod's securityContext.",
    }

    fn host_path_of_root(uid: Detail<'_>) {
        name: "container/host-path-of-root",
        code: VolumeOfRoot,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "a new hostPath belongs to root, regardless of fsGroup, so the node cannot \
                  write to it.",
        help: "Change the directory's owner to user {uid}.",
    }

    fn directory_of_root(uid: Detail<'_>) {
        name: "container/directory-of-root",
        code: VolumeOfRoot,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "this directory is missing, and Docker on Linux creates it as root, so the node \
                  cannot write to it.",
        help: "Create the directory, owned by user {uid}.",
    }

    fn lost_and_found(path: &str) {
        name: "container/lost-and-found",
        code: LostAndFound,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the log directory {path} is the root of this PVC. On ext4 it contains \
                  lost+found, which keeps a broker from starting.",
        help: "For a new node, add a subPath.",
    }
}

/// The variables that replace the options for the JVM's GC log.
const GC_LOG_VARIABLES: [&str; 2] = ["KAFKA_GC_LOG_OPTS", "EXTRA_ARGS"];

/// A directory that has to be writable.
struct RequiredWrite<'a> {
    /// The reason for the write, as it appears in a message.
    purpose: StaticText,
    path: &'a str,
    /// The line that sets the path, or else the line of the container.
    place: Place,
    /// True if the path is a default that an unknown variable may replace.
    is_assumed: bool,
}

pub(super) fn check(container: &NodeContainer<'_>, findings: &mut Vec<Diagnostic>) {
    findings.extend(check_run_as_non_root(container));
    // Report only the first error: it stops the node, and later ones often have the same cause.
    let mut note = None;
    for write in required_writes(container) {
        match check_write(&write, container) {
            Some(error) if error.is_fatal() && write.is_assumed => {
                let problem = write_not_known(write.purpose, write.path);
                note = Some(problem.at(error.place()));
            }
            Some(error) if error.is_fatal() => return findings.push(error),
            Some(finding) if finding.is_not_checked() => note = Some(finding),
            finding => note = note.or(finding),
        }
    }
    findings.extend(note);
    findings.extend(check_lost_and_found(container));
}

/// Checks `runAsNonRoot`, which the kubelet can verify only for a numeric user.
fn check_run_as_non_root(container: &NodeContainer<'_>) -> Option<Diagnostic> {
    let security = &container.runtime.security;
    let place = security.run_as_non_root.as_ref()?;
    let problem = match (&security.user, container.reference) {
        (Some(user), _) if user.value == User::Id(0) => root_refused(),
        (Some(_), _) => return None,
        (None, None) => user_not_known(),
        (None, Some(reference)) => {
            let user = reference.traits().user;
            let name = user.name?;
            // Some builds of Confluent's 8.x have the number in place of the name.
            if reference.image != Image::Apache && container.review.dialect.is_at_least(4, 0) {
                user_not_known()
            } else {
                named_user_refused(StaticText(name), &user.uid)
            }
        }
    };
    Some(problem.at(place))
}

fn required_writes<'a>(container: &'a NodeContainer<'_>) -> Vec<RequiredWrite<'a>> {
    let mut writes = Vec::new();
    if let Some(traits) = container.traits() {
        // Bitnami's script does not write its configuration file if one is mounted at that path.
        let own_file = join(traits.config.path, "server.properties");
        let is_config_mounted = container
            .reference
            .is_some_and(|it| it.image == Image::Bitnami)
            && container.mounts.targets().contains(&own_file);
        if container.config_source == ConfigSource::Script && !is_config_mounted {
            writes.push(RequiredWrite {
                purpose: StaticText("the start script writes the node's configuration"),
                path: traits.config.path,
                place: container.place.clone(),
                is_assumed: false,
            });
        }
        // The JVM exits if it cannot open its GC log.
        let has_own_options = GC_LOG_VARIABLES.map(|name| container.variable(name));
        let mut deciding = GC_LOG_VARIABLES.into_iter().chain(["LOG_DIR"]);
        let is_assumed = container.variable("LOG_DIR").is_none()
            && !deciding.all(|name| container.lacks_variable(name));
        if let Some(logs) = traits.logs.filter(|_| has_own_options == [None, None]) {
            writes.push(RequiredWrite {
                purpose: StaticText("Java writes its own logs"),
                path: container.variable("LOG_DIR").unwrap_or(logs.path),
                place: container.place_of("LOG_DIR"),
                is_assumed,
            });
        }
    }
    let storage = container.review.storage.iter();
    for NamedPath { key, path } in storage.flat_map(Storage::named_paths) {
        let place = container
            .entry(key)
            .map_or(container.place, |entry| &entry.place);
        writes.push(RequiredWrite {
            purpose: StaticText("the node stores its data"),
            path,
            place: place.clone(),
            is_assumed: false,
        });
    }
    writes
}

fn check_write(write: &RequiredWrite<'_>, container: &NodeContainer<'_>) -> Option<Diagnostic> {
    let RequiredWrite { purpose, path, .. } = *write;
    if !path.starts_with('/') {
        return Some(path_relative(purpose).at(&write.place));
    }
    if container.mounts.may_be_incomplete {
        // The unknown mounts are already reported.
        return None;
    }
    let image_volumes = container.traits().map_or(&[][..], |traits| traits.volumes);
    let image_volume = image_volumes.iter().find(|volume| is_below(path, volume));
    let mounted = container.mounts.find(path);
    let is_shadowed =
        |mounted: &MountedPath<'_>| image_volume.is_some_and(|it| !is_below(mounted.target, it));
    if let Some(mounted) = mounted.filter(|mounted| !is_shadowed(mounted)) {
        return check_write_on_mount(write, &mounted, container);
    }
    if let Some(place) = &container.runtime.security.read_only_root
        && image_volume.is_none()
    {
        return Some(root_read_only(purpose, path).at(place));
    }
    check_write_in_image(write, path, container)
}

fn check_write_on_mount(
    write: &RequiredWrite<'_>,
    mounted: &MountedPath<'_>,
    container: &NodeContainer<'_>,
) -> Option<Diagnostic> {
    let mount = mounted.mount;
    let runtime = container.runtime;
    let at_mount = |problem: Diagnostic| Some(problem.at(&mount.place));
    if mount.is_read_only {
        return at_mount(mount_read_only(write.purpose, write.path));
    }
    let traits = container.traits()?;
    let may_have_access = runtime.security.may_be_root() || runtime.has_prepared_volumes;
    match (mount.kind, &mount.source) {
        // A new volume inherits the owner and mode of the image's directory. Another rule covers a
        // volume at a path that the image lacks.
        (VolumeKind::DockerVolume, _) if traits.writers(mounted.target).is_some() => {
            check_write_in_image(write, mounted.target, container)
        }
        (VolumeKind::Pvc, _) if !may_have_access && runtime.security.fs_group.is_none() => {
            at_mount(claim_of_root(&traits.user.uid))
        }
        (VolumeKind::HostDirectory, MountSource::Path(source)) if !may_have_access => {
            let error = container.sources.file(&resolve(source, "")).err()?;
            if error.kind != ErrorKind::NotFound {
                return None;
            }
            at_mount(directory_of_root(&traits.user.uid))
        }
        (VolumeKind::HostDirectory, _) if !may_have_access && runtime.runner.has_pods() => {
            at_mount(host_path_of_root(&traits.user.uid))
        }
        _ => None,
    }
}

/// Checks a write against the permissions that the image has at `path`.
fn check_write_in_image(
    write: &RequiredWrite<'_>,
    path: &str,
    container: &NodeContainer<'_>,
) -> Option<Diagnostic> {
    let traits = container.traits()?;
    let security = &container.runtime.security;
    let writers = traits.writers(path);
    let may_write = security.may_write(traits.user, writers.unwrap_or(Writers::Root));
    if may_write == Some(true) {
        return None;
    }
    let user = security.user.as_ref().filter(|_| writers.is_some());
    let place = user.map_or(&write.place, |user| &user.place);
    let is_certain = may_write.is_some()
        && container.has_known_files()
        && (writers.is_some() || needs_root_to_create(path, traits));
    let problem = match writers {
        _ if !is_certain => write_not_known(write.purpose, write.path),
        Some(Writers::RootGroup) => group_cannot_write(write.purpose, write.path),
        Some(_) => user_cannot_write(write.purpose, write.path, &traits.user.uid),
        None => path_of_root(write.purpose, write.path, StaticText(traits.data.path)),
    };
    Some(problem.at(place))
}

/// Returns whether a path would have to be created in a directory that belongs to root in each
/// image.
fn needs_root_to_create(path: &str, traits: &ImageTraits) -> bool {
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

/// Reports a log directory at the root of a PVC, where ext4 has `lost+found`. A broker parses each
/// subdirectory name as a partition, and fails on that one (`LogManager.loadLogs`).
fn check_lost_and_found(container: &NodeContainer<'_>) -> Option<Diagnostic> {
    if !container.is_broker() || container.runtime.removes_lost_and_found {
        return None;
    }
    let mut paths = container
        .review
        .storage
        .iter()
        .flat_map(|storage| &storage.log_dirs);
    paths.find_map(|path| {
        let mounted = container.mounts.find(path)?;
        let finding = || lost_and_found(path).at(&mounted.mount.place);
        mounted.is_root_of_pvc().then(finding)
    })
}
