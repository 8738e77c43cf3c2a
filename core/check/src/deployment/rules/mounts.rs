//! What a mount does to the files of the image. One that only adds files changes nothing, unless the
//! node or its script loads them.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::filesystem::components;

use super::subject::{KeySource, Subject};
use crate::container::mounts::{Backing, Mount};
use crate::image_table::traits::ImageTraits;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn mount_not_judged(target: &str) {
        name: "container/mount-not-judged",
        code: NotChecked,
        severity: Note,
        message: "not checked: how the files mounted at {target} affect startup.",
        advice: "Verify that the mount hides no file that the image needs, then accept the note.",
    }

    fn image_hidden(target: &str, hidden: Words) {
        name: "container/image-hidden",
        code: ImageHidden,
        severity: Error,
        message: "the mount at {target} hides {hidden}, without which the container does not \
            start.",
        help: "Use a different mount path.",
    }
}

/// What each start reads, beside Kafka's own files.
const OF_SYSTEM: [&str; 8] = [
    "/docker-entrypoint-initdb.d",
    "/etc/group",
    "/etc/hosts",
    "/etc/passwd",
    "/etc/resolv.conf",
    "/lib",
    "/opt/java",
    "/usr/lib",
];

/// The only `server.properties` that the start scripts read.
const READ_BY_SCRIPTS: [&str; 3] = [
    "/mnt/shared/config/server.properties",
    "/bitnami/kafka/config/server.properties",
    "/opt/bitnami/kafka/config/server.properties",
];

pub(super) fn review(subject: &Subject<'_>, into: &mut Vec<ConfigFinding>) {
    let Some(traits) = subject.traits() else {
        return;
    };
    for (target, mount) in subject.mounts.all() {
        let problem = hides(target, mount, traits, subject)
            .or_else(|| is_loaded(target, traits, subject).then(|| mount_not_judged(target)));
        into.extend(problem.map(|problem| ConfigFinding::new(&mount.place, problem)));
    }
}

/// Judges a mount above what the container starts with.
fn hides(
    target: &str,
    mount: &Mount,
    traits: &ImageTraits,
    subject: &Subject<'_>,
) -> Option<Problem> {
    // Docker fills a new volume with the image's files.
    if mount.backing == Backing::DockerVolume {
        return None;
    }
    let above = components(target);
    let scripts = Some(&traits.scripts).filter(|_| subject.key_source == KeySource::Script);
    let mut needed = scripts.into_iter().chain(traits.installation);
    let hidden = needed.find(|path| {
        let path = components(path);
        path.starts_with(&above) && path != above
    })?;
    let may_have_it = matches!(mount.backing, Backing::HostDirectory | Backing::NotKnown)
        || subject.runtime.has_prepared_volumes;
    Some(if may_have_it {
        mount_not_judged(target)
    } else {
        image_hidden(target, Words(hidden))
    })
}

/// Returns whether the start may load what is mounted, or whether its author seems to expect that.
fn is_loaded(target: &str, traits: &ImageTraits, subject: &Subject<'_>) -> bool {
    let names = components(target);
    let is_in = |directory: &&str| names.starts_with(&components(directory));
    let is_configuration = matches!(
        names.last(),
        Some(&("server.properties" | "kafka.properties"))
    );
    if is_configuration && subject.key_source == KeySource::Script {
        let reads_it = READ_BY_SCRIPTS.contains(&target)
            && target.contains("bitnami") == traits.scripts.contains("bitnami")
            && !traits.scripts.contains("confluent");
        return !reads_it;
    }
    // A further program replaces none.
    let is_program = names.iter().rev().nth(1) == Some(&"bin");
    if is_program && traits.has_program(target) != Some(true) {
        return false;
    }
    OF_SYSTEM.iter().chain(traits.installation).any(is_in)
}
