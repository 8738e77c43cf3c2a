//! Checks the key store and trust store settings of a TLS listener (`DefaultSslEngineFactory`).

use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::shown::NOT_SHOWN;
use zeroize::Zeroizing;

use super::settings::{ListenerSettings, UnknownValue, read};
use crate::properties::findings::{NeededStore, NodeFindings};
use crate::properties::node_environment::NodeEnvironment;
use crate::rule::StaticText;

declare_rules! {
    fn stores_clash(listener: &str, key: &str, why: StaticText) {
        name: "security/stores-clash",
        code: TlsStore,
        check: Error,
        message: "the listener {listener} cannot use {key}: {why}.",
        advice: "Configure the store either as a file or as PEM values, with the matching store type.",
    }

    fn store_without_path(listener: &str, key: &str) {
        name: "security/store-without-path",
        code: TlsStore,
        check: Error,
        message: "the listener {listener} has an empty {key}.",
        help: "Set a path, or remove the key.",
    }

    fn store_not_granted(key: &str) {
        name: "security/store-not-granted",
        code: NotChecked,
        format: Note,
        check: Note,
        doctor: Note,
        message: "not checked: the file in {key}, which is not accessible in the sandbox or the \
                  WASI runtime.",
        advice: "Grant the file's directory to the runtime, or run the native program without \
                 --sandbox.",
    }

    fn store_unreadable(listener: &str, key: &str, error: Detail<'_>) {
        name: "security/store-unreadable",
        code: NamedFileUnreadable,
        check: Error,
        message: "the listener {listener} needs the file in {key}: {error}",
        advice: "Correct the path of the store, and let the node's user read it.",
    }

    fn store_directory_absent(key: &str, path: &str) {
        name: "security/store-directory-absent",
        code: StoreNotSeen,
        format: Note,
        check: Note,
        doctor: Note,
        message: "{key} is {path}, whose directory does not exist here. The node does not start \
                  without that file.",
        advice: "Nothing, if the directory is mounted only for the node. Otherwise, correct the path.",
    }

    fn no_key_for_nodes(listener: &str) {
        name: "security/no-key-for-nodes",
        code: TlsKeyMissing,
        check: Error,
        message: "the listener {listener} uses TLS but has no private key, so no node can \
                  connect to it.",
        help: "Set ssl.keystore.location and ssl.keystore.password, or ssl.keystore.key for PEM.",
    }

    fn no_key_for_clients(listener: &str) {
        name: "security/no-key-for-clients",
        code: ListenerUnusable,
        format: Warn,
        check: Defect,
        doctor: Note,
        message: "the listener {listener} uses TLS but has no private key, so no client can \
                  connect to it.",
        help: "Set ssl.keystore.location and ssl.keystore.password, or ssl.keystore.key for PEM.",
    }
}

/// Kafka's messages for store settings that conflict (`DefaultSslEngineFactory`).
mod conflicts {
    use crate::rule::StaticText;

    pub(super) const KEY_WITHOUT_PEM: StaticText =
        StaticText("SSL private key can be specified only for PEM. Set ssl.keystore.type=PEM");
    pub(super) const KEY_WITHOUT_CHAIN: StaticText =
        StaticText("SSL private key is specified, but certificate chain is not specified");
    pub(super) const KEY_AND_FILE: StaticText =
        StaticText("Both SSL key store location and separate private key are specified");
    pub(super) const CHAIN_WITHOUT_KEY: StaticText =
        StaticText("SSL certificate chain is specified, but private key is not specified");
    pub(super) const KEY_PASSWORD_WITH_PEM: StaticText = StaticText(
        "SSL key store password cannot be specified with PEM format, only key password may be \
         specified",
    );
    pub(super) const KEY_PASSWORD_WITHOUT_FILE: StaticText =
        StaticText("SSL key store is not specified, but key store password is specified");
    pub(super) const KEY_FILE_WITHOUT_PASSWORD: StaticText =
        StaticText("SSL key store is specified, but key store password is not specified");
    pub(super) const TRUSTED_WITHOUT_PEM: StaticText = StaticText(
        "SSL trust store certs can be specified only for PEM. Set ssl.truststore.type=PEM",
    );
    pub(super) const TRUSTED_AND_FILE: StaticText =
        StaticText("Both SSL trust store location and separate trust certificates are specified");
    pub(super) const TRUST_PASSWORD_WITH_PEM: StaticText =
        StaticText("SSL trust store password cannot be specified for PEM format");
    pub(super) const TRUST_PASSWORD_WITHOUT_FILE: StaticText =
        StaticText("SSL trust store is not specified, but trust store password is specified");
}

const KEY_STORE: &str = "ssl.keystore.location";
const KEY_STORE_TYPE: &str = "ssl.keystore.type";
const KEY_STORE_PASSWORD: &str = "ssl.keystore.password";
const PRIVATE_KEY: &str = "ssl.keystore.key";
const CHAIN: &str = "ssl.keystore.certificate.chain";

const TRUST_STORE: &str = "ssl.truststore.location";
const TRUST_STORE_TYPE: &str = "ssl.truststore.type";
const TRUST_STORE_PASSWORD: &str = "ssl.truststore.password";
const TRUSTED_CERTIFICATES: &str = "ssl.truststore.certificates";

/// A class that may read the keys above in its own way, or not at all.
const ENGINE_FACTORY: &str = "ssl.engine.factory.class";

/// The keys with which a plugin can supply the private key.
const KEY_PLUGINS: [&str; 3] = [
    "security.providers",
    "ssl.provider",
    "ssl.keymanager.algorithm",
];

/// A combination of keys that Kafka refuses.
struct Conflict {
    /// The key to change.
    key: &'static str,
    why: StaticText,
}

#[expect(clippy::unnecessary_wraps, reason = "it is the answer of a rule")]
const fn conflict(key: &'static str, why: StaticText) -> Option<Conflict> {
    Some(Conflict { key, why })
}

pub(super) fn check(
    listener: &ListenerSettings<'_>,
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    findings.mark_unchecked("certificates, keys and their passwords");
    if listener.has(ENGINE_FACTORY) {
        return Ok(());
    }
    let key_conflict = key_store_conflict(listener)?;
    if key_conflict.is_none() {
        findings.extend(check_has_private_key(listener));
    }
    for Conflict { key, why } in key_conflict
        .into_iter()
        .chain(trust_store_conflict(listener)?)
    {
        let problem = stores_clash(&listener.name, &listener.effective_key(key), why);
        findings.add(listener.finding(key, problem));
    }
    for key in [KEY_STORE, TRUST_STORE] {
        match listener.text(key)?.as_deref() {
            None => {}
            Some("") => {
                let problem = store_without_path(&listener.name, &listener.effective_key(key));
                findings.add(listener.finding(key, problem));
            }
            Some(path) if node_environment.reads_files => {
                findings.extend(check_readable(listener, key, path, node_environment));
            }
            Some(path) => {
                findings.mark_unchecked("whether the named files exist");
                findings.needed_files.stores.push(NeededStore {
                    place: listener.file.places.for_key(&listener.effective_key(key)),
                    path: path.into(),
                });
            }
        }
    }
    Ok(())
}

fn is_pem(listener: &ListenerSettings<'_>, key: &str) -> Result<bool, UnknownValue> {
    Ok(listener.text(key)?.as_deref() == Some("PEM"))
}

/// Mirrors `DefaultSslEngineFactory.createKeystore`.
fn key_store_conflict(listener: &ListenerSettings<'_>) -> Result<Option<Conflict>, UnknownValue> {
    let is_pem = is_pem(listener, KEY_STORE_TYPE)?;
    let [has_file, has_password, has_key, has_chain] =
        [KEY_STORE, KEY_STORE_PASSWORD, PRIVATE_KEY, CHAIN].map(|key| listener.has(key));
    Ok(if has_key && !is_pem {
        conflict(PRIVATE_KEY, conflicts::KEY_WITHOUT_PEM)
    } else if has_key && !has_chain {
        conflict(PRIVATE_KEY, conflicts::KEY_WITHOUT_CHAIN)
    } else if has_key && has_file {
        conflict(KEY_STORE, conflicts::KEY_AND_FILE)
    } else if has_chain && !has_key {
        conflict(CHAIN, conflicts::CHAIN_WITHOUT_KEY)
    } else if is_pem && has_password && (has_key || has_file) {
        conflict(KEY_STORE_PASSWORD, conflicts::KEY_PASSWORD_WITH_PEM)
    } else if has_password && !has_file {
        conflict(KEY_STORE_PASSWORD, conflicts::KEY_PASSWORD_WITHOUT_FILE)
    } else if has_file && !has_password && !is_pem {
        conflict(KEY_STORE, conflicts::KEY_FILE_WITHOUT_PASSWORD)
    } else {
        None
    })
}

/// Mirrors `DefaultSslEngineFactory.createTruststore`.
fn trust_store_conflict(listener: &ListenerSettings<'_>) -> Result<Option<Conflict>, UnknownValue> {
    let is_pem = is_pem(listener, TRUST_STORE_TYPE)?;
    let [has_file, has_password, has_certificates] =
        [TRUST_STORE, TRUST_STORE_PASSWORD, TRUSTED_CERTIFICATES].map(|key| listener.has(key));
    Ok(if has_certificates && !is_pem {
        conflict(TRUSTED_CERTIFICATES, conflicts::TRUSTED_WITHOUT_PEM)
    } else if has_certificates && has_file {
        conflict(TRUST_STORE, conflicts::TRUSTED_AND_FILE)
    } else if is_pem && has_password && (has_certificates || has_file) {
        conflict(TRUST_STORE_PASSWORD, conflicts::TRUST_PASSWORD_WITH_PEM)
    } else if has_password && !has_file {
        conflict(TRUST_STORE_PASSWORD, conflicts::TRUST_PASSWORD_WITHOUT_FILE)
    } else {
        None
    })
}

/// Without a private key, every handshake fails. `SslFactory` tests a handshake at startup, but
/// only on the inter-broker listener.
fn check_has_private_key(listener: &ListenerSettings<'_>) -> Option<Diagnostic> {
    let mut sources = [KEY_STORE, PRIVATE_KEY].into_iter().chain(KEY_PLUGINS);
    if !listener.is_bound || sources.any(|key| listener.has(key)) {
        return None;
    }
    let problem = if listener.connects_to_quorum || listener.connects_to_brokers {
        no_key_for_nodes(&listener.name)
    } else {
        no_key_for_clients(&listener.name)
    };
    Some(listener.finding(KEY_STORE, problem))
}

fn is_directory_absent(listener: &ListenerSettings<'_>, path: &str) -> bool {
    let directory = path.rsplit_once('/').map(|(directory, _)| directory);
    let directory = directory.filter(|directory| !directory.is_empty());
    let result = directory.map(|directory| read(listener.file, directory));
    matches!(result, Some(Err(fault)) if fault.kind == ErrorKind::NotFound)
}

fn check_readable(
    listener: &ListenerSettings<'_>,
    key: &str,
    path: &str,
    node_environment: &NodeEnvironment,
) -> Option<Diagnostic> {
    let fault = read(listener.file, path).map(Zeroizing::new).err()?;
    if fault.kind == ErrorKind::FileTooLarge {
        return None;
    }
    if matches!(fault.kind, ErrorKind::NotPreopened { .. }) {
        return Some(listener.finding(key, store_not_granted(&listener.effective_key(key))));
    }
    // A private key that was pasted instead of a path must not be printed.
    let is_pasted_key = path.contains("-----BEGIN");
    if node_environment.may_lack_mounts && !is_pasted_key && is_directory_absent(listener, path) {
        let problem = store_directory_absent(&listener.effective_key(key), path);
        return Some(listener.finding(key, problem));
    }
    let path = if is_pasted_key { NOT_SHOWN } else { path };
    let problem = store_unreadable(
        &listener.name,
        &listener.effective_key(key),
        &fault.at(path),
    );
    Some(listener.finding(key, problem))
}
