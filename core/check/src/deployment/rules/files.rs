//! Checks that the files a node opens at startup exist in its container: keystores, password files,
//! the JAAS file and Java agents.

use alloc::format;
use alloc::vec::Vec;

use krabka_format_config::image_table::image::Image;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::filesystem::components;
use zeroize::Zeroizing;

use super::jaas_sections::has_server_section;
use super::java::JvmOptions;
use super::node_container::{ConfigSource, NodeContainer};
use crate::container::files::resolve;
use crate::container::mounts::MountSource;

declare_rules! {
    fn file_not_mounted(what: StaticText) {
        name: "container/file-not-mounted",
        code: FileNotMounted,
        check: Error,
        message: "{what} in this line is neither in the image nor on a mount.",
        help: "Correct the path, or mount the file.",
    }

    fn file_not_among_keys(what: StaticText) {
        name: "container/file-not-among-keys",
        code: FileNotMounted,
        check: Error,
        message: "{what} in this line is not one of the keys that are mounted there.",
        help: "Correct the path, or add the key.",
    }

    fn no_server_section() {
        name: "container/no-server-section",
        code: FileNotMounted,
        check: Error,
        message: "the JAAS file in this line has no KafkaServer section.",
        help: "Add that section.",
    }

    fn file_not_beside(what: StaticText) {
        name: "container/file-not-beside",
        code: NotChecked,
        check: Note,
        message: "not checked: {what} in this line cannot be read in the mounted directory. \
                  Without it, the node does not start.",
        advice: "Correct the path. If the file is generated, create it before the check.",
    }

    fn file_not_known(what: StaticText) {
        name: "container/file-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: whether {what} in this line exists in the container.",
        advice: "Verify that the image or a mount provides the file, then accept the note.",
    }

    fn certificates_not_mounted() {
        name: "container/certificates-not-mounted",
        code: NotChecked,
        check: Note,
        message: "not checked: where the TLS keystore and truststore come from. Nothing is \
                  mounted at /opt/bitnami/kafka/config/certs.",
        advice: "Mount the keystore and the truststore in that directory.",
    }
}

/// The variables that name a file with a password in `/etc/kafka/secrets`.
const PASSWORD_FILE_VARIABLES: [&str; 2] = [
    "KAFKA_SSL_KEY_CREDENTIALS",
    "KAFKA_SSL_KEYSTORE_CREDENTIALS",
];

/// The status of a file in the container, as far as the input files show it.
enum Presence {
    /// The file exists. The flag is false if it is known to lack a JAAS `KafkaServer` section.
    Present { may_have_server_section: bool },
    /// Neither the image nor a mount has it.
    NotMounted,
    /// The `ConfigMap` or Secret that is mounted there has no such key.
    NotAmongKeys,
    /// The source of the bind mount cannot be read, but may be created before the start.
    UnreadableOnHost,
    /// The answer depends on the host, or on input that was not read.
    Unknown,
}

pub(super) fn check(
    container: &NodeContainer<'_>,
    jvm: &JvmOptions<'_>,
    findings: &mut Vec<Diagnostic>,
) {
    let mut require = |what: &'static str, path: &str, place: &Place| {
        let finding = check_file(StaticText(what), path, container)
            .map(|problem: Diagnostic| problem.at(place));
        if let Some(finding) = finding.filter(|finding| !findings.contains(finding)) {
            findings.push(finding);
        }
    };
    for file in &jvm.agent_files {
        require("a Java agent's file", file.value, &file.place);
    }
    let needed = &container.review.needed_files;
    if let Some(file) = jvm.jaas_file.as_ref().filter(|_| needed.has_jaas_file) {
        require(JAAS_FILE, file.value, &file.place);
    }
    // Bitnami's script copies the stores from its `certs` directory to the configured paths.
    let is_script = container.config_source == ConfigSource::Script;
    if is_script
        && container
            .reference
            .is_some_and(|image| image.image == Image::Bitnami)
    {
        if let Some(store) = needed.stores.first()
            && !container
                .mounts
                .targets()
                .iter()
                .any(|path| is_bitnami_certificate_path(path))
        {
            findings.push(certificates_not_mounted().at(&store.place));
        }
        return;
    }
    for store in &needed.stores {
        require("the keystore or truststore", &store.path, &store.place);
    }
    let advertised = container.variable("KAFKA_ADVERTISED_LISTENERS");
    if is_script && advertised.is_some_and(has_tls_name) {
        for name in PASSWORD_FILE_VARIABLES {
            if let Some(file) = container.variable(name) {
                let path = format!("/etc/kafka/secrets/{file}");
                require("the password file", &path, &container.place_of(name));
            }
        }
    }
}

fn is_bitnami_certificate_path(path: &str) -> bool {
    matches!(
        components(path)[..],
        ["opt", "bitnami", "kafka", "config" | "conf", "certs", ..]
            | ["bitnami", "kafka", "config", "certs", ..]
    )
}

/// Returns whether a listener's name ends with `SSL`, which is how the start scripts detect TLS.
fn has_tls_name(listeners: &str) -> bool {
    let mut entries = listeners
        .split(',')
        .filter_map(|entry| entry.split_once("://"));
    entries.any(|(name, _)| name.ends_with("SSL"))
}

const JAAS_FILE: &str = "the JAAS file";

/// Checks one file. Messages omit the path, since a user may have written a secret in its place.
fn check_file(what: StaticText, path: &str, container: &NodeContainer<'_>) -> Option<Diagnostic> {
    match presence(path, container) {
        Presence::Present {
            may_have_server_section: false,
        } if what == StaticText(JAAS_FILE) => Some(no_server_section()),
        Presence::Present { .. } => None,
        Presence::NotMounted => Some(file_not_mounted(what)),
        Presence::NotAmongKeys => Some(file_not_among_keys(what)),
        Presence::UnreadableOnHost => Some(file_not_beside(what)),
        Presence::Unknown => Some(file_not_known(what)),
    }
}

fn presence(path: &str, container: &NodeContainer<'_>) -> Presence {
    if !path.starts_with('/') || path.contains('$') {
        return Presence::Unknown;
    }
    let present = |bytes: &[u8]| Presence::Present {
        may_have_server_section: has_server_section(bytes),
    };
    let opaque = Presence::Present {
        may_have_server_section: true,
    };
    let Some(mounted) = container.mounts.find(path) else {
        // Java's own trust store and Confluent's agents are in the images.
        let may_be_in_image = matches!(
            components(path)[..],
            ["usr", "lib" | "share" | "local", _, _, ..]
                | ["opt", "java" | "bitnami", ..]
                | ["etc", "ssl" | "pki", ..]
        );
        if container.has_known_files() && !may_be_in_image {
            return Presence::NotMounted;
        }
        return Presence::Unknown;
    };
    match &mounted.mount.source {
        MountSource::Embedded(texts) => match texts.get(&mounted.relative_path) {
            // Binary content, such as a keystore, is stored as empty text.
            Some(file) if file.text.is_empty() => opaque,
            Some(file) => present(file.text.as_bytes()),
            None if container.mounts.may_be_incomplete => Presence::Unknown,
            None => Presence::NotAmongKeys,
        },
        MountSource::Path(source) => {
            let bytes = container
                .sources
                .file(&resolve(source, &mounted.relative_path));
            match bytes.map(Zeroizing::new) {
                Ok(bytes) => present(&bytes),
                Err(fault) if fault.kind == ErrorKind::FileTooLarge => opaque,
                Err(_) => Presence::UnreadableOnHost,
            }
        }
        MountSource::Unknown => Presence::Unknown,
    }
}
