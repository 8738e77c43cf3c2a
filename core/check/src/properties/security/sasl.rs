//! The mechanisms and login entries of a listener with SASL (`ChannelBuilders`, `JaasContext`).

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, ScramLogin, Suspicion};
use krabka_format_formatter::diagnostics::{Detail, Problem};
use krabka_format_formatter::java::text::trim;
use krabka_format_formatter::mask::Secret;
use krabka_format_formatter::records::ScramMechanism;
use zeroize::Zeroizing;

use super::jaas::{self, LoginEntry};
use super::jaas_file::{JaasFile, SERVICE_NAME};
use super::plain::PlainLogin;
use super::settings::{ListenerSettings, Unknown, secret, settle, text};
use super::{allowed, classes, principals};
use crate::properties::findings::NodeFindings;
use crate::properties::known::Outline;
use crate::properties::quorum::QuorumConfig;
use crate::properties::server_properties::ServerProperties;
use crate::properties::surroundings::Surroundings;
use crate::rule::declare_rules;

declare_rules! {
    fn no_mechanism(listener: &str) {
        name: "security/no-mechanism",
        code: ListenerUnusable,
        severity: Warning,
        message: "the listener {listener} has no SASL mechanism, so nobody can log in.",
        help: "List one in sasl.enabled.mechanisms.",
    }

    fn inter_broker_mechanism_not_enabled() {
        name: "security/inter-broker-mechanism-not-enabled",
        code: ServerProperties,
        severity: Error,
        message: "requirement failed: sasl.mechanism.inter.broker.protocol must be included in \
            sasl.enabled.mechanisms when SASL is used for inter-broker communication. The default \
            of both is GSSAPI.",
        advice: "Set sasl.mechanism.inter.broker.protocol to one of sasl.enabled.mechanisms.",
    }

    /// Turns a refusal of the node's own login into an error, if the node cannot start without it.
    fn stops_the_broker(refusal: &Problem) {
        name: "security/stops-the-broker",
        code: LoginRefused,
        severity: Error,
        message: "{refusal}",
        meaning: "the broker's SASL login to the controllers fails, so the broker cannot start.",
        advice: "Give the broker a mechanism and credentials that the controller listener accepts.",
    }

    fn listener_lacks_own_mechanism(listener: &str, own: &str, enabled: &str) {
        name: "security/own-mechanism-not-enabled",
        code: ListenerUnusable,
        severity: Warning,
        message: "the listener {listener} lacks the mechanism {own}, which this node uses to log \
                  in to the controllers.",
        help: "Set sasl.mechanism.controller.protocol to one of {enabled}.",
    }

    fn own_login_incomplete(listener: &str) {
        name: "security/own-login-incomplete",
        code: ListenerUnusable,
        severity: Warning,
        message: "the listener {listener} is used between nodes, but its login entry lacks \
            username or password.",
        help: "Set both username and password.",
    }

    fn own_login_not_accepted(listener: &str) {
        name: "security/own-login-not-accepted",
        code: ListenerUnusable,
        severity: Warning,
        message: "the listener {listener} refuses this node's own login.",
        help: "Add user_NAME=\"PASSWORD\" to the login entry, with the values of its username and \
            password.",
    }

    /// Only `doctor` reports this, since the users are on the node's disks.
    fn scram_user_missing(listener: &str, mechanism: &str) {
        name: "security/scram-user-missing",
        code: ListenerUnusable,
        severity: Warning,
        message: "the listener {listener} refuses this node's own login, since the cluster has \
                  no {mechanism} credential for the username of its login entry.",
        help: "For a new cluster, format with --add-scram. Otherwise, use PLAIN on this listener \
               until you have added the credential with kafka-configs.",
    }

    /// Once the cluster has run, the other voters may have a leader that knows the users.
    fn scram_between_voters(listener: &str, mechanism: &str) {
        name: "security/scram-between-voters",
        code: ScramBetweenVoters,
        severity: ErrorAtFirstStart,
        message: "the voters log in to each other with {mechanism} on the listener {listener}, \
                  but a controller loads SCRAM users only after an election, even those from \
                  --add-scram. Voters that start together therefore elect no leader.",
        help: "Use PLAIN in sasl.mechanism.controller.protocol, or certificates.",
    }

    fn once_voters_are_added(fault: &Problem) {
        name: "security/once-voters-are-added",
        code: ListenerUnusable,
        severity: Note,
        message: "this quorum works only while it has one voter. With more, {fault}",
        advice: "Correct the controller listener's security settings before you add a voter.",
    }

    fn login_malformed(key: &str, why: Detail<'_>) {
        name: "security/login-malformed",
        code: LoginMalformed,
        severity: Error,
        message: "{key}: {why}",
        meaning: "a sasl.jaas.config value is not a valid login entry.",
        advice: "Write the login module, a flag such as required, the NAME=VALUE options, and a final \
                 semicolon.",
    }

    fn no_service_name(listener: &str) {
        name: "security/no-service-name",
        code: LoginMissing,
        severity: Error,
        message: "the listener {listener} uses GSSAPI, for which the node needs \
            sasl.kerberos.service.name or a serviceName in the login entry.",
        help: "If you do not use Kerberos, set sasl.enabled.mechanisms and \
               sasl.mechanism.controller.protocol: both default to GSSAPI.",
    }

    fn unless_in_jaas_file(missing: &Problem) {
        name: "security/unless-in-jaas-file",
        code: LoginNotSeen,
        severity: Note,
        message: "{missing}",
        meaning: "the Kerberos service name is missing, unless a JAAS file supplies it.",
        advice: "Set sasl.kerberos.service.name, or verify that the JAAS file has a serviceName.",
    }

    fn jaas_file_not_known(listener: &str, mechanism: &str, key: &str) {
        name: "security/jaas-file-not-known",
        code: LoginNotSeen,
        severity: Note,
        message: "the listener {listener} has no JAAS setting for {mechanism}. The node starts \
                  only if its Java options point to a JAAS file with a login entry. The missing \
                  key is {key}.",
        advice: "Set the named key, or verify that the node's Java options name a JAAS file.",
    }

    fn jaas_file_not_named(listener: &str, mechanism: &str, key: &str) {
        name: "security/jaas-file-not-named",
        code: LoginMissing,
        severity: Error,
        message: "the listener {listener} has no JAAS setting for {mechanism}. Neither \
                  KAFKA_OPTS nor other Java options here have \
                  -Djava.security.auth.login.config=FILE. The missing key is {key}.",
        advice: "Set the named key, or add -Djava.security.auth.login.config=FILE to KAFKA_OPTS.",
    }

    fn jaas_file_unreadable(listener: &str, mechanism: &str, key: &str, why: Detail<'_>) {
        name: "security/jaas-file-unreadable",
        code: NamedFileUnreadable,
        severity: Error,
        message: "the listener {listener} has no JAAS setting for {mechanism}. The JAAS file is \
                  unreadable: {why}. The missing key is {key}.",
        advice: "Correct the path or the permissions of the JAAS file, or set the named key.",
    }

    fn jaas_section_missing(listener: &str, mechanism: &str, key: &str, path: &str, section: &str) {
        name: "security/jaas-section-missing",
        code: LoginMissing,
        severity: Error,
        message: "the listener {listener} has no JAAS setting for {mechanism}. {path} has no \
                  section KafkaServer or {section}. The missing key is {key}.",
        advice: "Add a KafkaServer section to the JAAS file, or set the named key.",
    }
}

pub(super) const ENABLED: &str = "sasl.enabled.mechanisms";
const TO_QUORUM: &str = "sasl.mechanism.controller.protocol";
const TO_BROKERS: &str = "sasl.mechanism.inter.broker.protocol";
const SERVICE: &str = "sasl.kerberos.service.name";

/// The default of each key that names mechanisms.
const KERBEROS: &str = "GSSAPI";
const PLAIN: &str = "PLAIN";
const OAUTH: &str = "OAUTHBEARER";
const PLAIN_MODULE: &str = "org.apache.kafka.common.security.plain.PlainLoginModule";

/// The section of a JAAS file for all listeners.
const SECTION: &str = "KafkaServer";

pub(super) fn review(
    listener: &ListenerSettings<'_>,
    jaas_file: &JaasFile,
    surroundings: &Surroundings,
    into: &mut NodeFindings,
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
            into.add(listener.finding(ENABLED, no_mechanism(&listener.name)));
        }
    }
    let served = if listener.is_bound {
        enabled
    } else {
        Vec::new()
    };
    let mut without_entry = None;
    for mechanism in served.iter().chain(&own) {
        let key = login_key(listener, mechanism);
        match line(listener, &key) {
            Ok(None) => without_entry = without_entry.or(Some(mechanism)),
            Ok(Some(line)) => review_line(listener, &key, line, surroundings, into),
            Err(Unknown(key)) => into.leave_out(format!("the value of {key}")),
        }
    }
    if let Some(mechanism) = without_entry {
        let found = entry_in_file(listener, mechanism, jaas_file, into);
        into.extend(found);
    }
    if served.iter().any(|mechanism| mechanism == OAUTH) {
        settle(allowed::review_urls(listener, surroundings, into), into);
    }
    if served
        .iter()
        .chain(&own)
        .any(|mechanism| mechanism == KERBEROS)
    {
        settle(principals::review_kerberos(listener, into), into);
        into.extend(kerberos_without_service(listener, jaas_file)?);
    }
    if own.as_deref() == Some(PLAIN) {
        into.extend(own_plain_login_refused(listener)?);
    }
    Ok(())
}

/// Judges the login entries that are certainly read, although more keys may come from elsewhere.
pub(super) fn review_given(
    listener: &ListenerSettings<'_>,
    surroundings: &Surroundings,
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    let mut used = Vec::new();
    if listener.is_bound && listener.is_settled(ENABLED) {
        used = enabled_mechanisms(listener)?;
    }
    if own_mechanism_key(listener).is_some_and(|key| listener.file.has(key)) {
        used.extend(own_mechanism(listener)?);
    }
    for key in used.iter().map(|mechanism| login_key(listener, mechanism)) {
        if let Some(line) = line(listener, &key)? {
            review_line(listener, &key, line, surroundings, into);
        }
    }
    Ok(())
}

/// A controller takes the users of SCRAM from the metadata log (`ScramPublisher`). So the voters and
/// the users on its disks decide whether it can log in.
pub(super) fn review_scram(
    listener: &ListenerSettings<'_>,
    node: Outline<'_>,
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    if !listener.leads_to_quorum || !node.roles.is_controller || has_own_classes(listener) {
        return Ok(());
    }
    let own = own_mechanism(listener)?;
    let mut mechanisms = [ScramMechanism::Sha256, ScramMechanism::Sha512].into_iter();
    if let Some(mechanism) = mechanisms.find(|scram| Some(scram.name()) == own.as_deref()) {
        let between_voters = scram_between_voters(&listener.name, mechanism.name());
        let refusal = scram_user_missing(&listener.name, mechanism.name());
        // Without a broker, the node comes up, and other nodes may have other users.
        let user_missing = if node.roles.is_broker {
            stops_the_broker(&refusal)
        } else {
            refusal
        };
        into.suspicions.push(Suspicion::Scram(Box::new(ScramLogin {
            place: listener.file.places.of(TO_QUORUM),
            mechanism,
            user: own_user(listener),
            lists_several_voters: node.quorum.is_some_and(QuorumConfig::lists_several_voters),
            once_voters_are_added: once_voters_are_added(&between_voters),
            between_voters,
            user_missing,
        })));
    }
    Ok(())
}

/// `KafkaConfig.validateValues` demands this of each node, even of one that is only a controller.
pub(super) fn review_between_brokers(
    listener: &ListenerSettings<'_>,
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    let file = listener.file;
    let own = text(file, TO_BROKERS)?.unwrap_or_else(|| KERBEROS.into());
    let is_enabled = enabled_mechanisms(listener)?.contains(&own);
    let key = if file.has(TO_BROKERS) {
        TO_BROKERS.into()
    } else {
        listener.key(ENABLED)
    };
    into.keep(file.require(&key, is_enabled, inter_broker_mechanism_not_enabled));
    Ok(())
}

pub(super) fn enabled_mechanisms(listener: &ListenerSettings<'_>) -> Result<Vec<String>, Unknown> {
    let list = listener.text(ENABLED)?.unwrap_or_else(|| KERBEROS.into());
    let items = list.split(',').map(trim).filter(|item| !item.is_empty());
    Ok(items.map(Into::into).collect())
}

/// Returns the key of the mechanism with which the node logs in at this listener of other nodes.
fn own_mechanism_key(listener: &ListenerSettings<'_>) -> Option<&'static str> {
    let to_brokers = listener.leads_to_brokers.then_some(TO_BROKERS);
    listener.leads_to_quorum.then_some(TO_QUORUM).or(to_brokers)
}

pub(super) fn own_mechanism(listener: &ListenerSettings<'_>) -> Result<Option<String>, Unknown> {
    let read = |key| Ok(text(listener.file, key)?.unwrap_or_else(|| KERBEROS.into()));
    own_mechanism_key(listener).map(read).transpose()
}

/// Only a key with both prefixes counts on a server (`JaasContext.loadServerContext`).
pub(super) fn login_key(listener: &ListenerSettings<'_>, mechanism: &str) -> String {
    let mechanism = mechanism.to_lowercase();
    format!("{}{mechanism}.sasl.jaas.config", listener.prefix)
}

fn line<'a>(listener: &ListenerSettings<'a>, key: &str) -> Result<Option<&'a Secret>, Unknown> {
    match secret(listener.file, key)? {
        Some(line) if line.reveal().len() > jaas::MOST_BYTES => Err(Unknown(key.into())),
        line => Ok(line),
    }
}

fn review_line(
    listener: &ListenerSettings<'_>,
    key: &str,
    line: &Secret,
    surroundings: &Surroundings,
    into: &mut NodeFindings,
) {
    match LoginEntry::parse(trim(line.reveal())) {
        Ok(LoginEntry { module, .. }) => {
            classes::review_login_module(listener.file, key, &module, into);
            into.extend(allowed::review_module(
                listener.file,
                key,
                &module,
                surroundings,
            ));
        }
        Err(why) => into.add(listener.file.finding(key, login_malformed(key, &why))),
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

/// Returns that entry if the node logs in with Kafka's own implementation of PLAIN.
fn own_plain_entry(listener: &ListenerSettings<'_>) -> Result<Option<LoginEntry>, Unknown> {
    let is_plain = own_mechanism(listener)?.as_deref() == Some(PLAIN) && !has_own_classes(listener);
    Ok(own_entry(listener)?.filter(|entry| is_plain && *entry.module == PLAIN_MODULE))
}

/// Returns the PLAIN entries that the keys show in full, and that Kafka's own classes read.
pub(crate) fn plain_logins(file: &ServerProperties<'_>, node: Outline<'_>) -> Vec<PlainLogin> {
    if !file
        .keys()
        .any(|key| key.ends_with(".plain.sasl.jaas.config"))
    {
        return Vec::new();
    }
    let login = |listener: ListenerSettings<'_>| {
        Some(PlainLogin {
            entry: Arc::new(own_plain_entry(&listener).ok()??),
            key: login_key(&listener, PLAIN),
            is_server: listener.is_bound,
            listener: listener.name,
        })
    };
    let listeners = ListenerSettings::all(file, node).into_iter();
    listeners
        .filter(|listener| listener.protocol.has_sasl())
        .filter_map(login)
        .collect()
}

/// Returns the name with which the node logs in, if a key shows it.
pub(super) fn own_user(listener: &ListenerSettings<'_>) -> Option<Zeroizing<String>> {
    let mechanism = own_mechanism(listener).ok()??;
    let has_user = mechanism == PLAIN || mechanism.starts_with("SCRAM-");
    let entry = own_entry(listener).ok()??;
    // A delegation token stands for its owner.
    let is_sent = has_user && entry.option("tokenauth").is_none() && !has_own_classes(listener);
    if !is_sent {
        return None;
    }
    Some(Zeroizing::new(entry.option("username")?.into()))
}

/// Returns the password of that user, if a key shows it.
pub(super) fn own_password(listener: &ListenerSettings<'_>) -> Option<Zeroizing<String>> {
    let entry = own_entry(listener).ok()??;
    Some(Zeroizing::new(entry.option("password")?.into()))
}

/// Returns whether a class of the user's may find or check the credentials.
pub(super) fn has_own_classes(listener: &ListenerSettings<'_>) -> bool {
    listener.file.keys().any(|key| {
        let is_in_scope = key.starts_with(&listener.prefix) || key.starts_with("sasl.");
        is_in_scope && key.contains("sasl.") && key.rsplit('.').next() == Some("class")
    })
}

/// Returns the finding about a login of the node that cannot succeed. A broker has to reach a
/// controller, which may be its own. In other cases the node comes up, and its peers may have other
/// keys.
fn own_login_fails(listener: &ListenerSettings<'_>, key: &str, refusal: Problem) -> ConfigFinding {
    if listener.leads_to_quorum && listener.roles.is_broker {
        return listener.finding(key, stops_the_broker(&refusal));
    }
    listener.finding(key, refusal)
}

/// A controller refuses the handshake for a mechanism that it has not enabled.
fn own_mechanism_not_enabled(
    listener: &ListenerSettings<'_>,
    own: &str,
    enabled: &[String],
) -> Option<ConfigFinding> {
    if enabled.iter().any(|mechanism| mechanism == own) {
        return None;
    }
    let refusal = listener_lacks_own_mechanism(&listener.name, own, &listener.key(ENABLED));
    Some(own_login_fails(listener, TO_QUORUM, refusal))
}

/// The entry of PLAIN has both the node's own login, and the users that it accepts
/// (`PlainServerCallbackHandler`).
fn own_plain_login_refused(
    listener: &ListenerSettings<'_>,
) -> Result<Option<ConfigFinding>, Unknown> {
    let Some(entry) = own_plain_entry(listener)? else {
        return Ok(None);
    };
    let fails = |refusal| {
        Ok(Some(own_login_fails(
            listener,
            &login_key(listener, PLAIN),
            refusal,
        )))
    };
    let (Some(user), Some(password)) = (entry.option("username"), entry.option("password")) else {
        return fails(own_login_incomplete(&listener.name));
    };
    let accepted = entry.option(&Zeroizing::new(format!("user_{user}")));
    if listener.is_bound && accepted != Some(password) {
        return fails(own_login_not_accepted(&listener.name));
    }
    Ok(None)
}

/// A listener gets Kerberos if its mechanism is forgotten. An entry for another mechanism then lacks
/// the name of the service (`KerberosLogin.getServiceName`).
fn kerberos_without_service(
    listener: &ListenerSettings<'_>,
    jaas_file: &JaasFile,
) -> Result<Option<ConfigFinding>, Unknown> {
    if listener.has(SERVICE) || has_own_classes(listener) {
        return Ok(None);
    }
    let line = line(listener, &login_key(listener, KERBEROS))?;
    let missing = no_service_name(&listener.name);
    let problem = match (line, jaas_file) {
        (Some(line), _) if !line.reveal().contains(SERVICE_NAME) => missing,
        (
            None,
            JaasFile::Read {
                has_service_name: false,
                sections,
                ..
            },
        ) if has_section(listener, sections) => missing,
        (None, JaasFile::NotRead) => unless_in_jaas_file(&missing),
        _ => return Ok(None),
    };
    Ok(Some(listener.finding(ENABLED, problem)))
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
    into: &mut NodeFindings,
) -> Option<ConfigFinding> {
    let (name, key) = (&listener.name, login_key(listener, mechanism));
    let mechanism = match mechanism {
        KERBEROS => "GSSAPI (Kafka's default mechanism)",
        other => other,
    };
    let problem = match jaas_file {
        JaasFile::NotKnown => {
            into.leave_out("the JAAS file");
            jaas_file_not_known(name, mechanism, &key)
        }
        JaasFile::NotNamed => jaas_file_not_named(name, mechanism, &key),
        JaasFile::Unreadable(why) => {
            jaas_file_unreadable(name, mechanism, &key, &why.trim_end_matches('.'))
        }
        JaasFile::Read { path, sections, .. } if !has_section(listener, sections) => {
            jaas_section_missing(name, mechanism, &key, path, &own_section(listener))
        }
        JaasFile::Read { .. } | JaasFile::NotRead => {
            into.leave_out("the entries of the JAAS file");
            into.needed_files.has_jaas_file = true;
            return None;
        }
    };
    Some(listener.finding(ENABLED, problem))
}
