//! Simulates how Bitnami's script derives the TLS and SASL settings (`kafka_initialize`).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use zeroize::Zeroizing;

use super::names::{
    BROKER_PASSWORD, CLIENT_AUTH, CONFIG, CONTROLLER_NAMES, CONTROLLER_PASSWORD, LISTENERS,
    MECHANISMS, MOUNTED_CONFIG, PASSWORDS, PREFIX, PROTOCOL_MAP, STORE_PASSWORD, TLS_TYPE,
    TRUSTSTORE, USERS,
};
use super::passwords;
use crate::images::shell::{ScriptState, VariableValue, known_value};
use crate::rule::StaticText;

declare_rules! {
    fn lists_differ() {
        name: "images/lists-differ",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS \
                  differ in length.",
        advice: "List one password for each user.",
    }

    fn not_one_of(name: &str, allowed: StaticText) {
        name: "images/not-one-of",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: {name} must be one of: {allowed}.",
        advice: "Set the variable to one of the listed values.",
    }
}

const PLAIN_MODULE: &str = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const SCRAM_MODULE: &str = "org.apache.kafka.common.security.scram.ScramLoginModule required";

/// The maximum number of derived login entries. Each repeats all users, so this bounds memory use.
const MAX_LOGIN_ENTRIES: usize = 64;

/// An entry of `listener.security.protocol.map`.
struct ListenerProtocol {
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
struct LoginVariables {
    user: &'static str,
    password: &'static str,
}

impl Peer {
    const fn login_variables(self) -> Option<LoginVariables> {
        match self {
            Self::Broker => Some(LoginVariables {
                user: "KAFKA_INTER_BROKER_USER",
                password: BROKER_PASSWORD,
            }),
            Self::Controller => Some(LoginVariables {
                user: "KAFKA_CONTROLLER_USER",
                password: CONTROLLER_PASSWORD,
            }),
            Self::Client => None,
        }
    }
}

pub(super) fn configure(shell: &mut ScriptState<'_>) -> Result<(), Diagnostic> {
    validate(shell);
    let Some(map) = shell.text(PROTOCOL_MAP) else {
        // With an unknown protocol map, any listener may get TLS or SASL settings.
        shell.result.is_complete = false;
        return Ok(());
    };
    let map: Vec<ListenerProtocol> = words(map)
        .filter_map(|item| item.split_once(':'))
        .map(|(listener, protocol)| ListenerProtocol {
            listener: listener.into(),
            protocol: protocol.into(),
        })
        .collect();
    let mechanisms = shell.text(MECHANISMS).map_or(1, |text| words(text).count());
    if map.len().saturating_mul(mechanisms.max(1)) > MAX_LOGIN_ENTRIES {
        shell.result.is_complete = false;
        return Ok(());
    }
    let mut with_tls = map.iter().filter(|item| item.protocol.ends_with("SSL"));
    if let Some(listeners) = shell.text(LISTENERS) {
        let is_used = with_tls.any(|item| listeners.contains(&item.listener));
        if is_used || map.is_empty() && listeners.contains("SSL:") {
            configure_tls(shell)?;
        }
    } else if map.is_empty() || with_tls.next().is_some() {
        // The listeners are unknown, so the script may or may not write the TLS settings.
        let before = shell.result.entries.len();
        configure_tls(shell)?;
        for entry in shell.result.entries.iter_mut().skip(before) {
            entry.value = None;
        }
    }
    let has_jaas_file = has_jaas_file(shell)?;
    if has_jaas_file {
        // The script adds the file to the options of the JVM.
        shell.result.java_options = None;
    }
    for ListenerProtocol { listener, protocol } in &map {
        let client_auth = format!("KAFKA_TLS_{}_CLIENT_AUTH", listener.to_ascii_uppercase());
        if protocol.ends_with("SSL") && shell.may_have_value(&client_auth) {
            set_from_variable(
                shell,
                &listener_key(listener, "ssl.client.auth"),
                &client_auth,
            );
        }
        if protocol.starts_with("SASL_") {
            configure_sasl(shell, listener, has_jaas_file);
        }
    }
    Ok(())
}

fn validate(shell: &mut ScriptState<'_>) {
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
            shell.refuse(name, not_one_of(name, StaticText(allowed)));
        }
    }
}

/// Splits a list as the script does.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split([',', ';', ' ']).filter(|word| !word.is_empty())
}

fn listener_key(listener: &str, key: &str) -> String {
    format!("listener.name.{listener}.{key}").to_ascii_lowercase()
}

/// Sets a key to the value of a variable.
fn set_from_variable(shell: &mut ScriptState<'_>, key: &str, name: &str) {
    shell.set_property(key, shell.text(name).and_then(known_value), name);
}

/// Points Kafka to the stores in the folder `certs` (`kafka_configure_ssl`).
fn configure_tls(shell: &mut ScriptState<'_>) -> Result<(), Diagnostic> {
    set_from_variable(shell, "ssl.client.auth", CLIENT_AUTH);
    set_from_variable(shell, "ssl.keystore.type", TLS_TYPE);
    set_from_variable(shell, "ssl.truststore.type", TLS_TYPE);
    if shell.may_have_value(STORE_PASSWORD) {
        set_from_variable(shell, "ssl.key.password", STORE_PASSWORD);
    }
    if shell.text(TLS_TYPE) == Some("PEM") {
        for (key, file) in [
            ("ssl.keystore.key", "kafka.keystore.key"),
            ("ssl.keystore.certificate.chain", "kafka.keystore.pem"),
        ] {
            let content = shell.read_text(&certificate_path(shell, file)?, TLS_TYPE)?;
            shell.set_property(key, content, TLS_TYPE);
        }
        let path = truststore_path(shell, "kafka.truststore.pem")?;
        let content = path
            .map(|path| shell.read_text(&path, TLS_TYPE))
            .transpose()?;
        shell.set_property("ssl.truststore.certificates", content.flatten(), TLS_TYPE);
        return Ok(());
    }
    let keystore = certificate_path(shell, "kafka.keystore.jks")?;
    shell.set_property("ssl.keystore.location", known_value(keystore), TLS_TYPE);
    let truststore = truststore_path(shell, "kafka.truststore.jks")?;
    shell.set_property(
        "ssl.truststore.location",
        truststore.and_then(known_value),
        TRUSTSTORE,
    );
    if shell.may_have_value(STORE_PASSWORD) {
        set_from_variable(shell, "ssl.keystore.password", STORE_PASSWORD);
        set_from_variable(shell, "ssl.truststore.password", STORE_PASSWORD);
    }
    Ok(())
}

/// Returns the path of a file in `certs`. The script copies a mounted file, but this program refers
/// to it where it is.
fn certificate_path(shell: &ScriptState<'_>, file: &str) -> Result<String, Diagnostic> {
    let mounted = format!("{MOUNTED_CONFIG}/certs/{file}");
    Ok(match shell.file(&mounted)? {
        Some(_) => mounted,
        None => format!("{CONFIG}/certs/{file}"),
    })
}

fn truststore_path(shell: &ScriptState<'_>, default: &str) -> Result<Option<String>, Diagnostic> {
    match shell.text(TRUSTSTORE) {
        Some("") => certificate_path(shell, default).map(Some),
        path => Ok(path.map(Into::into)),
    }
}

fn has_jaas_file(shell: &ScriptState<'_>) -> Result<bool, Diagnostic> {
    for directory in [MOUNTED_CONFIG, CONFIG] {
        let path = format!("{directory}/kafka_jaas.conf");
        if shell.container.may_mount(&path) || shell.file(&path)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Gives a listener a login entry for each of its mechanisms (`kafka_configure_server_jaas`).
fn configure_sasl(shell: &mut ScriptState<'_>, listener: &str, has_jaas_file: bool) {
    let Some(peer) = classify_listener(shell, listener) else {
        shell.result.is_complete = false;
        return;
    };
    let mut mechanisms = MECHANISMS;
    if peer == Peer::Broker {
        let name = "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL";
        shell.require(name, " for SASL between brokers");
    } else if peer == Peer::Controller {
        mechanisms = "KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL";
        shell.require(mechanisms, " for SASL between controllers");
        if shell.may_have_value(mechanisms) {
            let key = listener_key(listener, "sasl.enabled.mechanisms");
            set_from_variable(shell, &key, mechanisms);
        }
    }
    passwords::require(
        shell,
        peer.login_variables()
            .map_or(PASSWORDS, |login| login.password),
    );
    let Some(names) = shell.text(mechanisms).map(String::from) else {
        shell.result.is_complete = false;
        return;
    };
    if has_jaas_file {
        return;
    }
    for mechanism in words(&names) {
        let key = listener_key(listener, &format!("{mechanism}.sasl.jaas.config"));
        if !is_overridden(shell, &key) {
            add_login_entry(shell, &key, peer, mechanism);
        }
    }
}

/// Returns whether a variable sets this key later.
fn is_overridden(shell: &ScriptState<'_>, key: &str) -> bool {
    let variables = shell.with_prefix(PREFIX);
    variables
        .iter()
        .any(|variable| super::to_property_key(&variable.name) == key)
}

fn add_login_entry(shell: &mut ScriptState<'_>, key: &str, peer: Peer, mechanism: &str) {
    let is_plain = mechanism == "PLAIN";
    if !is_plain && !mechanism.contains("SCRAM") {
        return shell.set_property(key, known_value(""), PROTOCOL_MAP);
    }
    // The inter-broker listener also accepts the client logins, but does not need any.
    if is_plain && (peer == Peer::Client || peer == Peer::Broker && shell.may_have_value(PASSWORDS))
    {
        passwords::note(shell, PASSWORDS);
    }
    if let Some(login) = peer.login_variables() {
        passwords::note(shell, login.password);
        if shell.is_empty(login.password) {
            // The image's script would exit here. If this program replaces the script, it omits the
            // entry rather than write an empty password.
            if shell.uses_image_script() {
                shell.set_property(key, None, PROTOCOL_MAP);
            }
            return;
        }
    }
    shell.set_property(key, login_entry(shell, peer, is_plain), PROTOCOL_MAP);
}

fn classify_listener(shell: &ScriptState<'_>, listener: &str) -> Option<Peer> {
    let value_or = |name, default| {
        let text = shell.text(name);
        text.map(|text| if text.is_empty() { default } else { text })
    };
    Some(
        if listener == value_or("KAFKA_CFG_INTER_BROKER_LISTENER_NAME", "INTERNAL")? {
            Peer::Broker
        } else if value_or(CONTROLLER_NAMES, "CONTROLLER")?.contains(listener) {
            Peer::Controller
        } else {
            Peer::Client
        },
    )
}

fn login_entry(shell: &ScriptState<'_>, peer: Peer, is_plain: bool) -> VariableValue {
    let mut entry = Zeroizing::new(String::from(if is_plain {
        PLAIN_MODULE
    } else {
        SCRAM_MODULE
    }));
    let mut accepted = Vec::new();
    if is_plain && peer != Peer::Controller {
        accepted.extend(words(shell.text(USERS)?).zip(words(shell.text(PASSWORDS)?)));
    }
    if let Some(login) = peer.login_variables() {
        let user = shell.text(login.user)?;
        let password = shell.text(login.password)?;
        entry.extend([" username=\"", user, "\" password=\"", password, "\""]);
        accepted.extend(is_plain.then_some((user, password)));
    }
    for (user, password) in accepted {
        entry.extend([" user_", user, "=\"", password, "\""]);
    }
    entry.push(';');
    Some(entry)
}
