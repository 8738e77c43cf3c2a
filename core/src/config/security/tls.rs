//! The key store and the trust store of a listener with TLS (`DefaultSslEngineFactory`).

use alloc::format;

use zeroize::Zeroizing;

use super::settings::{ListenerSettings, Unknown, read};
use crate::Code;
use crate::config::findings::Findings;
use crate::config::refusal::RefusedLine;
use crate::config::surroundings::Surroundings;
use crate::filesystem::ErrorKind;
use crate::shown::NOT_SHOWN;

const KEY_STORE: &str = "ssl.keystore.location";
const KEY_STORE_TYPE: &str = "ssl.keystore.type";
const KEY_STORE_PASSWORD: &str = "ssl.keystore.password";
const KEY: &str = "ssl.keystore.key";
const CHAIN: &str = "ssl.keystore.certificate.chain";

const TRUST_STORE: &str = "ssl.truststore.location";
const TRUST_STORE_TYPE: &str = "ssl.truststore.type";
const TRUST_STORE_PASSWORD: &str = "ssl.truststore.password";
const TRUSTED: &str = "ssl.truststore.certificates";

/// A class that may read the keys above in its own way, or not at all.
const ENGINE: &str = "ssl.engine.factory.class";

/// The keys with which a plugin can supply the private key.
const KEY_PLUGINS: [&str; 3] = [
    "security.providers",
    "ssl.provider",
    "ssl.keymanager.algorithm",
];

/// A combination of keys that Kafka refuses: the key to change, and the words of the refusal.
struct Clash(&'static str, &'static str);

pub(super) fn review(
    listener: &ListenerSettings<'_>,
    surroundings: &Surroundings,
    into: &mut Findings,
) -> Result<(), Unknown> {
    into.leave_out("certificates, keys and their passwords");
    if listener.has(ENGINE) {
        return Ok(());
    }
    let of_key = key_store_clash(listener)?;
    if of_key.is_none() {
        into.extend(missing_key(listener));
    }
    for Clash(key, why) in of_key.into_iter().chain(trust_store_clash(listener)?) {
        let text = format!("cannot use {}: {why}.", listener.key(key));
        into.add(listener.finding(Code::TlsStore, key, text));
    }
    for key in [KEY_STORE, TRUST_STORE] {
        match listener.text(key)?.as_deref() {
            None => {}
            Some("") => {
                let text = format!(
                    "has an empty {}. Give it a path, or remove it.",
                    listener.key(key)
                );
                into.add(listener.finding(Code::TlsStore, key, text));
            }
            Some(path) if surroundings.reads_files => into.extend(unreadable(listener, key, path)),
            Some(_) => into.leave_out("whether the named files exist"),
        }
    }
    Ok(())
}

fn is_pem(listener: &ListenerSettings<'_>, key: &str) -> Result<bool, Unknown> {
    Ok(listener.text(key)?.as_deref() == Some("PEM"))
}

/// Follows `createKeystore`.
fn key_store_clash(listener: &ListenerSettings<'_>) -> Result<Option<Clash>, Unknown> {
    let is_pem = is_pem(listener, KEY_STORE_TYPE)?;
    let [has_file, has_password, has_key, has_chain] =
        [KEY_STORE, KEY_STORE_PASSWORD, KEY, CHAIN].map(|key| listener.has(key));
    Ok(Some(if has_key && !is_pem {
        Clash(
            KEY,
            "SSL private key can be specified only for PEM. Set ssl.keystore.type=PEM",
        )
    } else if has_key && !has_chain {
        Clash(
            KEY,
            "SSL private key is specified, but certificate chain is not specified",
        )
    } else if has_key && has_file {
        Clash(
            KEY_STORE,
            "Both SSL key store location and separate private key are specified",
        )
    } else if has_chain && !has_key {
        Clash(
            CHAIN,
            "SSL certificate chain is specified, but private key is not specified",
        )
    } else if is_pem && has_password && (has_key || has_file) {
        let why = "SSL key store password cannot be specified with PEM format, only key password \
                   may be specified";
        Clash(KEY_STORE_PASSWORD, why)
    } else if has_password && !has_file {
        let why = "SSL key store is not specified, but key store password is specified";
        Clash(KEY_STORE_PASSWORD, why)
    } else if has_file && !has_password && !is_pem {
        Clash(
            KEY_STORE,
            "SSL key store is specified, but key store password is not specified",
        )
    } else {
        return Ok(None);
    }))
}

/// Follows `createTruststore`.
fn trust_store_clash(listener: &ListenerSettings<'_>) -> Result<Option<Clash>, Unknown> {
    let is_pem = is_pem(listener, TRUST_STORE_TYPE)?;
    let [has_file, has_password, has_certificates] =
        [TRUST_STORE, TRUST_STORE_PASSWORD, TRUSTED].map(|key| listener.has(key));
    Ok(Some(if has_certificates && !is_pem {
        let why =
            "SSL trust store certs can be specified only for PEM. Set ssl.truststore.type=PEM";
        Clash(TRUSTED, why)
    } else if has_certificates && has_file {
        let why = "Both SSL trust store location and separate trust certificates are specified";
        Clash(TRUST_STORE, why)
    } else if is_pem && has_password && (has_certificates || has_file) {
        let why = "SSL trust store password cannot be specified for PEM format";
        Clash(TRUST_STORE_PASSWORD, why)
    } else if has_password && !has_file {
        let why = "SSL trust store is not specified, but trust store password is specified";
        Clash(TRUST_STORE_PASSWORD, why)
    } else {
        return Ok(None);
    }))
}

/// A server without a key fails each handshake. `SslFactory` tries one at the start, but only on the
/// listener between brokers.
fn missing_key(listener: &ListenerSettings<'_>) -> Option<RefusedLine> {
    let mut sources = [KEY_STORE, KEY].into_iter().chain(KEY_PLUGINS);
    if !listener.is_bound || sources.any(|key| listener.has(key)) {
        return None;
    }
    let (code, who) = if listener.leads_to_quorum || listener.leads_to_brokers {
        (Code::TlsKeyMissing, "node")
    } else {
        (Code::ListenerUnusable, "client")
    };
    let text = format!(
        "has TLS, but no key, so no {who} can connect to it. Set {KEY_STORE} and \
         {KEY_STORE_PASSWORD}, or {KEY} for PEM."
    );
    Some(listener.finding(code, KEY_STORE, text))
}

fn unreadable(listener: &ListenerSettings<'_>, key: &str, path: &str) -> Option<RefusedLine> {
    let fault = read(listener.file, path).map(Zeroizing::new).err()?;
    let is_only_too_large = fault.kind == ErrorKind::FileTooLarge;
    // A key that is pasted in place of its path must not be printed.
    let path = if path.contains("-----BEGIN") {
        NOT_SHOWN
    } else {
        path
    };
    let text = format!(
        "needs the file of {}: {}",
        listener.key(key),
        fault.at(path)
    );
    (!is_only_too_large).then(|| listener.finding(Code::NamedFileUnreadable, key, text))
}
