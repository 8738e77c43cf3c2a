//! Whether the container has the files that its node opens at the start.

use alloc::format;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::filesystem::{ErrorKind, components};
use zeroize::Zeroizing;

use super::java::Jvm;
use super::subject::{KeySource, Subject};
use crate::container::files::resolve;
use crate::container::mounts::MountSource;
use crate::image_table::image::Image;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn file_not_mounted(what: Words) {
        name: "container/file-not-mounted",
        code: FileNotMounted,
        severity: Error,
        message: "{what} in this line is neither in the image nor on a mount.",
        help: "Correct the path, or mount the file.",
    }

    fn file_not_among_keys(what: Words) {
        name: "container/file-not-among-keys",
        code: FileNotMounted,
        severity: Error,
        message: "{what} in this line is not one of the keys that are mounted there.",
        help: "Correct the path, or add the key.",
    }

    fn no_server_section() {
        name: "container/no-server-section",
        code: FileNotMounted,
        severity: Error,
        message: "the JAAS file in this line has no KafkaServer section.",
        help: "Add that section.",
    }

    fn file_not_beside(what: Words) {
        name: "container/file-not-beside",
        code: NotChecked,
        severity: Note,
        message: "not checked: {what} in this line cannot be read in the mounted directory. \
                  Without it, the node does not start.",
        advice: "Correct the path. If the file is generated, create it before the check.",
    }

    fn file_not_known(what: Words) {
        name: "container/file-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether {what} in this line exists in the container.",
        advice: "Verify that the image or a mount provides the file, then accept the note.",
    }

    fn certificates_not_mounted() {
        name: "container/certificates-not-mounted",
        code: NotChecked,
        severity: Note,
        message: "not checked: where the TLS keystore and truststore come from. Nothing is \
                  mounted at /opt/bitnami/kafka/config/certs.",
        advice: "Mount the keystore and the truststore in that directory.",
    }
}

/// The variables that name a file with a password in `/etc/kafka/secrets`.
const CREDENTIALS: [&str; 2] = [
    "KAFKA_SSL_KEY_CREDENTIALS",
    "KAFKA_SSL_KEYSTORE_CREDENTIALS",
];

/// What the files show of a path in the container.
enum Presence {
    /// It is there. The flag is false for a text that lacks the section of a server.
    Present { may_have_section: bool },
    /// Neither the image nor a mount has it.
    NotMounted,
    /// The objects that are mounted there lack it.
    NotAmongKeys,
    /// It is missing beside the compose file, but may be created before the start.
    NotBeside,
    /// The machine of the container decides, or something that was not read.
    NotKnown,
}

pub(super) fn review(subject: &Subject<'_>, jvm: &Jvm<'_>, into: &mut Vec<ConfigFinding>) {
    let mut need = |what: &'static str, path: &str, place: &Place| {
        let found = missing(Words(what), path, subject).map(|why| ConfigFinding::new(place, why));
        if let Some(found) = found.filter(|found| !into.contains(found)) {
            into.push(found);
        }
    };
    for file in &jvm.agent_files {
        need("a Java agent's file", file.value, &file.place);
    }
    let needed = &subject.review.needed_files;
    if let Some(file) = jvm.jaas_file.as_ref().filter(|_| needed.has_jaas_file) {
        need(JAAS_FILE, file.value, &file.place);
    }
    // Bitnami's script copies the stores to where its keys name them.
    let is_script = subject.key_source == KeySource::Script;
    if is_script
        && subject
            .reference
            .is_some_and(|image| image.image == Image::Bitnami)
    {
        if let Some(store) = needed.stores.first()
            && !subject
                .mounts
                .targets()
                .iter()
                .any(|path| path.contains("/certs"))
        {
            into.push(ConfigFinding::new(&store.place, certificates_not_mounted()));
        }
        return;
    }
    for store in &needed.stores {
        need("the keystore or truststore", &store.path, &store.place);
    }
    let advertised = subject.value("KAFKA_ADVERTISED_LISTENERS");
    if is_script && advertised.is_some_and(|listeners| listeners.contains("SSL://")) {
        for name in CREDENTIALS {
            if let Some(file) = subject.value(name) {
                let path = format!("/etc/kafka/secrets/{file}");
                need("the password file", &path, &subject.place_of(name));
            }
        }
    }
}

const JAAS_FILE: &str = "the JAAS file";

/// No message has the path, since a user may have written the secret in its place.
fn missing(what: Words, path: &str, subject: &Subject<'_>) -> Option<Problem> {
    match presence(path, subject) {
        Presence::Present {
            may_have_section: false,
        } if what == Words(JAAS_FILE) => Some(no_server_section()),
        Presence::Present { .. } => None,
        Presence::NotMounted => Some(file_not_mounted(what)),
        Presence::NotAmongKeys => Some(file_not_among_keys(what)),
        Presence::NotBeside => Some(file_not_beside(what)),
        Presence::NotKnown => Some(file_not_known(what)),
    }
}

fn presence(path: &str, subject: &Subject<'_>) -> Presence {
    if !path.starts_with('/') || path.contains('$') {
        return Presence::NotKnown;
    }
    let present = |bytes: &[u8]| Presence::Present {
        may_have_section: bytes.windows(11).any(|word| word == b"KafkaServer"),
    };
    let Some(found) = subject.mounts.find(path) else {
        // Java's own trust store and Confluent's agents are in the images.
        let may_be_in_image = matches!(
            components(path)[..],
            ["usr", "lib" | "share" | "local", _, _, ..]
                | ["opt", "java" | "bitnami", ..]
                | ["etc", "ssl" | "pki", ..]
        );
        if subject.has_known_files() && !may_be_in_image {
            return Presence::NotMounted;
        }
        return Presence::NotKnown;
    };
    match &found.mount.source {
        MountSource::Texts(texts) => match texts.get(&found.below) {
            // A key store has no text.
            Some(file) if file.text.is_empty() => present(b"KafkaServer"),
            Some(file) => present(file.text.as_bytes()),
            None if subject.mounts.has_others => Presence::NotKnown,
            None => Presence::NotAmongKeys,
        },
        MountSource::Path(source) => {
            let bytes = subject.sources.file(&resolve(source, &found.below));
            match bytes.map(Zeroizing::new) {
                Ok(bytes) => present(&bytes),
                Err(fault) if fault.kind == ErrorKind::FileTooLarge => present(b"KafkaServer"),
                Err(_) => Presence::NotBeside,
            }
        }
        MountSource::NotKnown => Presence::NotKnown,
    }
}
