//! Checks whether a mount hides or replaces files that the image needs to start.
//!
//! A mount that only adds files is harmless, unless the node or its start script loads them.

use alloc::vec::Vec;

use krabka_format_config::image_table::Image;
use krabka_format_config::image_table::traits::ImageTraits;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::filesystem::components;

use super::node_container::{ConfigSource, NodeContainer};
use crate::container::mounts::{Mount, VolumeKind};

declare_rules! {
    fn mount_not_checked(target: &str) {
        name: "container/mount-not-judged",
        code: NotChecked,
        check: Note,
        message: "not checked: how the files mounted at {target} affect startup.",
        advice: "Verify that the mount hides no file that the image needs, then accept the note.",
    }

    fn image_hidden(target: &str, hidden: StaticText) {
        name: "container/image-hidden",
        code: ImageHidden,
        check: Error,
        message: "the mount at {target} hides {hidden}, without which the container does not \
            start.",
        help: "Use a different mount path.",
    }
}

/// The system paths that are read at startup.
const SYSTEM_PATHS: [&str; 8] = [
    "/docker-entrypoint-initdb.d",
    "/etc/group",
    "/etc/hosts",
    "/etc/passwd",
    "/etc/resolv.conf",
    "/lib",
    "/opt/java",
    "/usr/lib",
];

/// Returns the only paths at which an image's start script reads a `server.properties`.
const fn script_config_paths(image: Image) -> &'static [&'static str] {
    match image {
        Image::Apache => &["/mnt/shared/config/server.properties"],
        Image::Bitnami => &[
            "/bitnami/kafka/config/server.properties",
            "/opt/bitnami/kafka/config/server.properties",
        ],
        Image::Confluent | Image::ConfluentServer | Image::ConfluentLocal => &[],
    }
}

pub(super) fn check(container: &NodeContainer<'_>, findings: &mut Vec<Diagnostic>) {
    let Some(traits) = container.traits() else {
        return;
    };
    for (target, mount) in container.mounts.all() {
        let problem = check_hidden_files(target, mount, traits, container).or_else(|| {
            may_affect_startup(target, traits, container).then(|| mount_not_checked(target))
        });
        findings.extend(problem.map(|problem: Diagnostic| problem.at(&mount.place)));
    }
}

/// Reports a mount on a parent directory of the Kafka installation or the start scripts.
fn check_hidden_files(
    target: &str,
    mount: &Mount,
    traits: &ImageTraits,
    container: &NodeContainer<'_>,
) -> Option<Diagnostic> {
    // Docker fills a new volume with the image's files.
    if mount.kind == VolumeKind::DockerVolume {
        return None;
    }
    let mount_point = components(target);
    let scripts = (container.config_source == ConfigSource::Script).then_some(&traits.scripts);
    let mut needed = scripts.into_iter().chain(traits.installation);
    let hidden = needed.find(|path| {
        let path = components(path);
        path.starts_with(&mount_point) && path != mount_point
    })?;
    let may_supply_files = matches!(mount.kind, VolumeKind::HostDirectory | VolumeKind::Unknown)
        || container.runtime.has_prepared_volumes;
    Some(if may_supply_files {
        mount_not_checked(target)
    } else {
        image_hidden(target, StaticText(hidden))
    })
}

/// Returns whether the mount may have an unchecked effect on startup, or is a configuration file at
/// a path that the start script ignores.
fn may_affect_startup(target: &str, traits: &ImageTraits, container: &NodeContainer<'_>) -> bool {
    let names = components(target);
    let is_in = |directory: &&str| names.starts_with(&components(directory));
    let is_configuration = matches!(
        names.last(),
        Some(&("server.properties" | "kafka.properties"))
    );
    if is_configuration && container.config_source == ConfigSource::Script {
        let is_read_by_script = container
            .reference
            .is_some_and(|reference| script_config_paths(reference.image).contains(&target));
        return !is_read_by_script;
    }
    // An additional program in `bin` replaces nothing.
    let is_program = names.iter().rev().nth(1) == Some(&"bin");
    if is_program && traits.has_program(target) != Some(true) {
        return false;
    }
    SYSTEM_PATHS.iter().chain(traits.installation).any(is_in)
}
