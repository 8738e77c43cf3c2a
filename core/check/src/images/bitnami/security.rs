//! The keys of TLS and SASL that Bitnami's script derives (`kafka_initialize`).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use zeroize::Zeroizing;

use super::names::{
    BROKER_PASSWORD, CLIENT_AUTH, CONFIG, CONTROLLER_NAMES, CONTROLLER_PASSWORD, LISTENERS,
    MECHANISMS, MOUNTED_CONFIG, PASSWORDS, PREFIX, PROTOCOL_MAP, STORE_PASSWORD, TLS_TYPE,
    TRUSTSTORE, USERS,
};
use super::passwords;
use crate::images::shell::{Shell, VariableValue, known};
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn lists_differ() {
        name: "images/lists-differ",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS \
                  differ in length.",
        advice: "List one password for each user.",
    }

    fn not_one_of(name: &str, allowed: Words) {
        name: "images/not-one-of",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: {name} must be one of: {allowed}.",
        advice: "Set the variable to one of the listed values.",
    }
}

const PLAIN: &str = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const SCRAM: &str = "org.apache.kafka.common.security.scram.ScramLoginModule required";

/// The most login entries that are derived. Each has all users, so more could exhaust the memory.
const MOST_ENTRIES: usize = 64;

/// An item of the map of protocols.
struct Mapped {
    listener: String,
    protocol: String,
}

/// The side that connects to a listener.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Peer {
    Broker,
    Controller,
    Client,
}

/// The variables with which a node logs in to other nodes.
#[derive(Clone, Copy)]
struct OwnLogin {
    user: &'static str,
    password: &'static str,
}

impl Peer {
    const fn own_login(self) -> Option<OwnLogin> {
        match self {
            Self::Broker => Some(OwnLogin {
                user: "KAFKA_INTER_BROKER_USER",
                password: BROKER_PASSWORD,
            }),
            Self::Controller => Some(OwnLogin {
                user: "KAFKA_CONTROLLER_USER",
                password: CONTROLLER_PASSWORD,
            }),
            Self::Client => None,
        }
    }
}

pub(super) fn configure(shell: &mut Shell<'_>) -> Result<(), ConfigFinding> {
    validate(shell);
    let Some(map) = shell.text(PROTOCOL_MAP) else {
        // Any listener may get a key or a login entry.
        shell.result.is_complete = false;
        return Ok(());
    };
    let map: Vec<Mapped> = words(map)
        .filter_map(|item| item.split_once(':'))
        .map(|(listener, protocol)| Mapped {
            listener: listener.into(),
            protocol: protocol.into(),
        })
        .collect();
    let mechanisms = shell.text(MECHANISMS).map_or(1, |text| words(text).count());
    if map.len().saturating_mul(mechanisms.max(1)) > MOST_ENTRIES {
        shell.result.is_complete = false;
        return Ok(());
    }
    let mut with_tls = map.iter().filter(|item| item.protocol.ends_with("SSL"));
    if let Some(listeners) = shell.text(LISTENERS) {
        let is_used = with_tls.any(|item| listeners.contains(&item.listener));
        if is_used || map.is_empty() && listeners.contains("SSL:") {
            tls(shell)?;
        }
    } else if map.is_empty() || with_tls.next().is_some() {
        // It is not known whether the script writes the keys of TLS.
        let before = shell.result.entries.len();
        tls(shell)?;
        for entry in shell.result.entries.iter_mut().skip(before) {
            entry.value = None;
        }
    }
    let has_login_file = has_login_file(shell)?;
    if has_login_file {
        // The script adds the file to the options of the JVM.
        shell.result.java_options = None;
    }
    for Mapped { listener, protocol } in &map {
        let own = format!("KAFKA_TLS_{}_CLIENT_AUTH", listener.to_ascii_uppercase());
        if protocol.ends_with("SSL") && shell.is_given(&own) {
            copy(shell, &of_listener(listener, "ssl.client.auth"), &own);
        }
        if protocol.starts_with("SASL_") {
            sasl(shell, listener, has_login_file);
        }
    }
    Ok(())
}

fn validate(shell: &mut Shell<'_>) {
    let count = |name| shell.text(name).map(|text| words(text).count());
    if let (Some(users), Some(passwords)) = (count(USERS), count(PASSWORDS))
        && users != passwords
    {
        shell.refuse(USERS, lists_differ());
    }
    for (name, allowed) in [
        (TLS_TYPE, "JKS PEM"),
        (CLIENT_AUTH, "none requested required"),
    ] {
        let is_allowed = |text: &str| words(allowed).any(|word| word == text);
        if !shell.text(name).is_none_or(is_allowed) {
            shell.refuse(name, not_one_of(name, Words(allowed)));
        }
    }
}

/// Splits a list as the script does.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split([',', ';', ' ']).filter(|word| !word.is_empty())
}

fn of_listener(listener: &str, key: &str) -> String {
    format!("listener.name.{listener}.{key}").to_ascii_lowercase()
}

/// Sets a key to the value of a variable.
fn copy(shell: &mut Shell<'_>, key: &str, name: &str) {
    shell.set(key, shell.text(name).and_then(known), name);
}

/// Points Kafka to the stores in the folder `certs` (`kafka_configure_ssl`).
fn tls(shell: &mut Shell<'_>) -> Result<(), ConfigFinding> {
    copy(shell, "ssl.client.auth", CLIENT_AUTH);
    copy(shell, "ssl.keystore.type", TLS_TYPE);
    copy(shell, "ssl.truststore.type", TLS_TYPE);
    if shell.is_given(STORE_PASSWORD) {
        copy(shell, "ssl.key.password", STORE_PASSWORD);
    }
    if shell.text(TLS_TYPE) == Some("PEM") {
        for (key, file) in [
            ("ssl.keystore.key", "kafka.keystore.key"),
            ("ssl.keystore.certificate.chain", "kafka.keystore.pem"),
        ] {
            let content = shell.content(&certificate(shell, file)?, TLS_TYPE)?;
            shell.set(key, content, TLS_TYPE);
        }
        let path = truststore(shell, "kafka.truststore.pem")?;
        let content = path
            .map(|path| shell.content(&path, TLS_TYPE))
            .transpose()?;
        shell.set("ssl.truststore.certificates", content.flatten(), TLS_TYPE);
        return Ok(());
    }
    let keystore = certificate(shell, "kafka.keystore.jks")?;
    shell.set("ssl.keystore.location", known(keystore), TLS_TYPE);
    let truststore = truststore(shell, "kafka.truststore.jks")?;
    shell.set(
        "ssl.truststore.location",
        truststore.and_then(known),
        TRUSTSTORE,
    );
    if shell.is_given(STORE_PASSWORD) {
        copy(shell, "ssl.keystore.password", STORE_PASSWORD);
        copy(shell, "ssl.truststore.password", STORE_PASSWORD);
    }
    Ok(())
}

/// Returns the path of a store. The script copies a mounted one, but this program only names it.
fn certificate(shell: &Shell<'_>, file: &str) -> Result<String, ConfigFinding> {
    let mounted = format!("{MOUNTED_CONFIG}/certs/{file}");
    Ok(match shell.file(&mounted)? {
        Some(_) => mounted,
        None => format!("{CONFIG}/certs/{file}"),
    })
}

fn truststore(shell: &Shell<'_>, default: &str) -> Result<Option<String>, ConfigFinding> {
    match shell.text(TRUSTSTORE) {
        Some("") => certificate(shell, default).map(Some),
        path => Ok(path.map(Into::into)),
    }
}

fn has_login_file(shell: &Shell<'_>) -> Result<bool, ConfigFinding> {
    for directory in [MOUNTED_CONFIG, CONFIG] {
        let path = format!("{directory}/kafka_jaas.conf");
        if shell.container.may_mount(&path) || shell.file(&path)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Gives a listener a login entry for each of its mechanisms (`kafka_configure_server_jaas`).
fn sasl(shell: &mut Shell<'_>, listener: &str, has_login_file: bool) {
    let Some(peer) = peer(shell, listener) else {
        shell.result.is_complete = false;
        return;
    };
    let mut mechanisms = MECHANISMS;
    if peer == Peer::Broker {
        let name = "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL";
        shell.ensure(name, " for SASL between brokers");
    } else if peer == Peer::Controller {
        mechanisms = "KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL";
        shell.ensure(mechanisms, " for SASL between controllers");
        if shell.is_given(mechanisms) {
            let key = of_listener(listener, "sasl.enabled.mechanisms");
            copy(shell, &key, mechanisms);
        }
    }
    passwords::require(
        shell,
        peer.own_login().map_or(PASSWORDS, |own| own.password),
    );
    let Some(names) = shell.text(mechanisms).map(String::from) else {
        shell.result.is_complete = false;
        return;
    };
    if has_login_file {
        return;
    }
    for mechanism in words(&names) {
        let key = of_listener(listener, &format!("{mechanism}.sasl.jaas.config"));
        if !is_replaced(shell, &key) {
            add_login_entry(shell, &key, peer, mechanism);
        }
    }
}

/// Returns whether a variable sets this key later.
fn is_replaced(shell: &Shell<'_>, key: &str) -> bool {
    let variables = shell.with_prefix(PREFIX);
    variables.iter().any(|one| super::key(&one.name) == key)
}

fn add_login_entry(shell: &mut Shell<'_>, key: &str, peer: Peer, mechanism: &str) {
    let is_plain = mechanism == "PLAIN";
    if !is_plain && !mechanism.contains("SCRAM") {
        return shell.set(key, known(""), PROTOCOL_MAP);
    }
    // Between brokers, the logins of clients are accepted too, but none is needed.
    if is_plain && (peer == Peer::Client || peer == Peer::Broker && shell.is_given(PASSWORDS)) {
        passwords::note(shell, PASSWORDS);
    }
    if let Some(own) = peer.own_login() {
        passwords::note(shell, own.password);
        if shell.is_empty(own.password) {
            // The image's script ends here. In its place, no login gets an empty password.
            if shell.runs_itself() {
                shell.set(key, None, PROTOCOL_MAP);
            }
            return;
        }
    }
    shell.set(key, login_entry(shell, peer, is_plain), PROTOCOL_MAP);
}

fn peer(shell: &Shell<'_>, listener: &str) -> Option<Peer> {
    let or = |name, default| {
        let text = shell.text(name);
        text.map(|text| if text.is_empty() { default } else { text })
    };
    Some(
        if listener == or("KAFKA_CFG_INTER_BROKER_LISTENER_NAME", "INTERNAL")? {
            Peer::Broker
        } else if or(CONTROLLER_NAMES, "CONTROLLER")?.contains(listener) {
            Peer::Controller
        } else {
            Peer::Client
        },
    )
}

fn login_entry(shell: &Shell<'_>, peer: Peer, is_plain: bool) -> VariableValue {
    let mut entry = Zeroizing::new(String::from(if is_plain { PLAIN } else { SCRAM }));
    let mut accepted = Vec::new();
    if is_plain && peer != Peer::Controller {
        accepted.extend(words(shell.text(USERS)?).zip(words(shell.text(PASSWORDS)?)));
    }
    if let Some(own) = peer.own_login() {
        let (user, password) = (shell.text(own.user)?, shell.text(own.password)?);
        entry.extend([" username=\"", user, "\" password=\"", password, "\""]);
        accepted.extend(is_plain.then_some((user, password)));
    }
    for (user, password) in accepted {
        entry.extend([" user_", user, "=\"", password, "\""]);
    }
    entry.push(';');
    Some(entry)
}
