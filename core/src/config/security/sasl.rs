//! The mechanisms and login entries of a listener with SASL (`ChannelBuilders`, `JaasContext`).

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use super::classes;
use super::jaas::{self, LoginEntry};
use super::jaas_file::{JaasFile, OPTION, SERVICE_NAME};
use super::settings::{ListenerSettings, Unknown, secret, text};
use crate::Code;
use crate::config::findings::Findings;
use crate::config::mask::Secret;
use crate::config::refusal::RefusedLine;
use crate::java::text::trim;
use crate::shown::Shown;

const ENABLED: &str = "sasl.enabled.mechanisms";
const TO_QUORUM: &str = "sasl.mechanism.controller.protocol";
const TO_BROKERS: &str = "sasl.mechanism.inter.broker.protocol";
const SERVICE: &str = "sasl.kerberos.service.name";

/// The default of each key that names mechanisms.
const KERBEROS: &str = "GSSAPI";
const PLAIN: &str = "PLAIN";
const PLAIN_MODULE: &str = "org.apache.kafka.common.security.plain.PlainLoginModule";

/// The section of a JAAS file for all listeners.
const SECTION: &str = "KafkaServer";

pub(super) fn review(
    listener: &ListenerSettings<'_>,
    jaas_file: &JaasFile,
    into: &mut Findings,
) -> Result<(), Unknown> {
    into.leave_out("whether logins succeed");
    let enabled = enabled_mechanisms(listener)?;
    let own = own_mechanism(listener)?;
    if listener.leads_to_brokers && own.as_ref().is_some_and(|own| !enabled.contains(own)) {
        // `review_between_brokers` has the cause, and the entries follow from it.
        return Ok(());
    }
    if listener.is_bound {
        if let Some(own) = &own {
            into.extend(own_mechanism_not_enabled(listener, own, &enabled));
        } else if enabled.is_empty() {
            let text = format!("has no mechanism, so nobody can log in. Name one in {ENABLED}.");
            into.add(listener.finding(Code::ListenerUnusable, ENABLED, text));
        }
    }
    let served = enabled.iter().filter(|_| listener.is_bound);
    let mut without_entry = None;
    for mechanism in served.clone().chain(&own) {
        let key = login_key(listener, mechanism);
        match line(listener, &key) {
            Ok(None) => without_entry = without_entry.or(Some(mechanism)),
            Ok(Some(line)) => review_line(listener, &key, line, into),
            Err(Unknown(key)) => into.leave_out(format!("the value of {key}")),
        }
    }
    if let Some(mechanism) = without_entry {
        let found = entry_in_file(listener, mechanism, jaas_file, into);
        into.extend(found);
    }
    if served.chain(&own).any(|mechanism| mechanism == KERBEROS) {
        into.extend(kerberos_without_service(listener, jaas_file)?);
    }
    if own.as_deref() == Some(PLAIN) {
        into.extend(own_plain_login_refused(listener)?);
    }
    Ok(())
}

/// `KafkaConfig.validateValues` demands this of each node, even of one that is only a controller.
pub(super) fn review_between_brokers(
    listener: &ListenerSettings<'_>,
    into: &mut Findings,
) -> Result<(), Unknown> {
    let file = listener.file;
    let own = text(file, TO_BROKERS)?.unwrap_or_else(|| KERBEROS.into());
    let is_enabled = enabled_mechanisms(listener)?.contains(&own);
    let key = if file.has(TO_BROKERS) {
        TO_BROKERS.into()
    } else {
        listener.key(ENABLED)
    };
    let text = format!(
        "{TO_BROKERS} must be included in {ENABLED} when SASL is used for inter-broker \
         communication. The default of both is {KERBEROS}."
    );
    into.keep(file.require(&key, is_enabled, &text));
    Ok(())
}

fn enabled_mechanisms(listener: &ListenerSettings<'_>) -> Result<Vec<String>, Unknown> {
    let list = listener.text(ENABLED)?.unwrap_or_else(|| KERBEROS.into());
    let items = list.split(',').map(trim).filter(|item| !item.is_empty());
    Ok(items.map(Into::into).collect())
}

/// Returns the key of the mechanism with which the node logs in at this listener of other nodes.
fn own_mechanism_key(listener: &ListenerSettings<'_>) -> Option<&'static str> {
    let to_brokers = listener.leads_to_brokers.then_some(TO_BROKERS);
    listener.leads_to_quorum.then_some(TO_QUORUM).or(to_brokers)
}

fn own_mechanism(listener: &ListenerSettings<'_>) -> Result<Option<String>, Unknown> {
    let read = |key| Ok(text(listener.file, key)?.unwrap_or_else(|| KERBEROS.into()));
    own_mechanism_key(listener).map(read).transpose()
}

/// Only a key with both prefixes counts on a server (`JaasContext.loadServerContext`).
fn login_key(listener: &ListenerSettings<'_>, mechanism: &str) -> String {
    let mechanism = mechanism.to_lowercase();
    format!("{}{mechanism}.sasl.jaas.config", listener.prefix)
}

fn line<'a>(listener: &ListenerSettings<'a>, key: &str) -> Result<Option<&'a Secret>, Unknown> {
    match secret(listener.file, key)? {
        Some(line) if line.reveal().len() > jaas::MOST_BYTES => Err(Unknown(key.into())),
        line => Ok(line),
    }
}

fn review_line(listener: &ListenerSettings<'_>, key: &str, line: &Secret, into: &mut Findings) {
    match LoginEntry::parse(trim(line.reveal())) {
        Ok(entry) => classes::review_login_module(listener.file, key, &entry.module, into),
        Err(why) => {
            let text = format!("{}: {why}", Shown(key));
            into.add(listener.file.finding(Code::LoginMalformed, key, text));
        }
    }
}

/// Returns the entry with which the node logs in, if a key has it.
fn own_entry(listener: &ListenerSettings<'_>) -> Result<Option<LoginEntry>, Unknown> {
    let Some(mechanism) = own_mechanism(listener)? else {
        return Ok(None);
    };
    let line = line(listener, &login_key(listener, &mechanism))?;
    Ok(line.and_then(|line| LoginEntry::parse(trim(line.reveal())).ok()))
}

/// Returns the name with which the node logs in, if a key shows it.
pub(super) fn own_user(listener: &ListenerSettings<'_>) -> Option<Zeroizing<String>> {
    let mechanism = own_mechanism(listener).ok()??;
    let has_user = mechanism == PLAIN || mechanism.starts_with("SCRAM-");
    let entry = own_entry(listener).ok()??;
    // A delegation token stands for its owner.
    let is_sent = has_user && entry.option("tokenauth").is_none() && !has_own_classes(listener);
    let user = entry.option("username").filter(|_| is_sent)?;
    Some(Zeroizing::new(user.into()))
}

/// Returns whether a class of the user's may find or check the credentials.
fn has_own_classes(listener: &ListenerSettings<'_>) -> bool {
    listener.file.keys().any(|key| {
        let is_in_scope = key.starts_with(&listener.prefix) || key.starts_with("sasl.");
        is_in_scope && key.contains("sasl.") && key.rsplit('.').next() == Some("class")
    })
}

/// Returns the code of a login of the node that cannot succeed. A broker has to reach a controller,
/// which may be its own. In other cases the node comes up, and its peers may have other keys.
const fn code_of_own_refusal(listener: &ListenerSettings<'_>) -> Code {
    if listener.leads_to_quorum && listener.roles.is_broker {
        Code::LoginRefused
    } else {
        Code::ListenerUnusable
    }
}

/// A controller refuses the handshake for a mechanism that it has not enabled.
fn own_mechanism_not_enabled(
    listener: &ListenerSettings<'_>,
    own: &str,
    enabled: &[String],
) -> Option<RefusedLine> {
    if enabled.iter().any(|mechanism| mechanism == own) {
        return None;
    }
    let text = format!(
        "lacks the mechanism {own}, with which this node logs in at the controllers. Set \
         {TO_QUORUM} to one of {}.",
        listener.key(ENABLED)
    );
    Some(listener.finding(code_of_own_refusal(listener), TO_QUORUM, text))
}

/// The entry of PLAIN has both the node's own login, and the users that it accepts
/// (`PlainServerCallbackHandler`).
fn own_plain_login_refused(
    listener: &ListenerSettings<'_>,
) -> Result<Option<RefusedLine>, Unknown> {
    let entry = own_entry(listener)?.filter(|entry| *entry.module == PLAIN_MODULE);
    let Some(entry) = entry.filter(|_| !has_own_classes(listener)) else {
        return Ok(None);
    };
    let key = login_key(listener, PLAIN);
    let (Some(user), Some(password)) = (entry.option("username"), entry.option("password")) else {
        let code = code_of_own_refusal(listener);
        let text =
            "is used between nodes, but its login entry lacks username or password. Add both.";
        return Ok(Some(listener.finding(code, &key, text)));
    };
    let accepted = entry.option(&Zeroizing::new(format!("user_{user}")));
    let text = "refuses the login of this node itself. Add user_NAME=\"PASSWORD\" to the login \
                entry, with the values of its username and password.";
    let is_refused = listener.is_bound && accepted != Some(password);
    Ok(is_refused.then(|| listener.finding(code_of_own_refusal(listener), &key, text)))
}

/// A listener gets Kerberos if its mechanism is forgotten. An entry for another mechanism then lacks
/// the name of the service (`KerberosLogin.getServiceName`).
fn kerberos_without_service(
    listener: &ListenerSettings<'_>,
    jaas_file: &JaasFile,
) -> Result<Option<RefusedLine>, Unknown> {
    if listener.has(SERVICE) || has_own_classes(listener) {
        return Ok(None);
    }
    let line = line(listener, &login_key(listener, KERBEROS))?;
    let code = match (line, jaas_file) {
        (Some(line), _) if !line.reveal().contains(SERVICE_NAME) => Code::LoginMissing,
        (
            None,
            JaasFile::Read {
                has_service_name: false,
                sections,
                ..
            },
        ) if has_section(listener, sections) => Code::LoginMissing,
        (None, JaasFile::NotRead) => Code::LoginNotSeen,
        _ => return Ok(None),
    };
    let text = format!(
        "uses {KERBEROS}, for which the node needs {SERVICE} or a {SERVICE_NAME} in the login entry. \
         If Kerberos is not meant, name the mechanisms: {KERBEROS} is the default of {ENABLED} and \
         {TO_QUORUM}."
    );
    Ok(Some(listener.finding(code, ENABLED, text)))
}

fn own_section(listener: &ListenerSettings<'_>) -> String {
    format!("{}.{SECTION}", listener.name.to_lowercase())
}

fn has_section(listener: &ListenerSettings<'_>, sections: &BTreeSet<String>) -> bool {
    sections.contains(SECTION) || sections.contains(&own_section(listener))
}

/// Judges a mechanism whose entry has to come from a JAAS file (`JaasContext.defaultContext`).
fn entry_in_file(
    listener: &ListenerSettings<'_>,
    mechanism: &str,
    jaas_file: &JaasFile,
    into: &mut Findings,
) -> Option<RefusedLine> {
    let (code, why) = match jaas_file {
        JaasFile::NotKnown => {
            into.leave_out("the JAAS file");
            let why = "The node starts only if its Java options name a JAAS file with one";
            (Code::LoginNotSeen, why.into())
        }
        JaasFile::NotNamed => {
            let why = format!("Neither KAFKA_OPTS nor other Java options here have {OPTION}FILE");
            (Code::LoginMissing, why)
        }
        JaasFile::Unreadable(why) => {
            let why = format!("The JAAS file is unreadable: {}", why.trim_end_matches('.'));
            (Code::NamedFileUnreadable, why)
        }
        JaasFile::Read { path, sections, .. } if !has_section(listener, sections) => {
            let why = format!(
                "{path} has no section {SECTION} or {}",
                own_section(listener)
            );
            (Code::LoginMissing, why)
        }
        JaasFile::Read { .. } | JaasFile::NotRead => {
            into.leave_out("the entries of the JAAS file");
            return None;
        }
    };
    let default = if mechanism == KERBEROS {
        " (Kafka's default mechanism)"
    } else {
        ""
    };
    let text = format!(
        "has no key with a login entry for {mechanism}{default}. {why}. The key would be {}.",
        login_key(listener, mechanism)
    );
    Some(listener.finding(code, ENABLED, text))
}
