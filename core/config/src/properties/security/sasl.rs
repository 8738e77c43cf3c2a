//! Checks the mechanisms and JAAS login entries of a SASL listener (`ChannelBuilders`,
//! `JaasContext`).
//!
//! The *outbound* mechanism and login are those with which this node connects to the same listener
//! on other nodes.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::java::text::trim;
use krabka_format_formatter::records::ScramMechanism;
use zeroize::Zeroizing;

use super::jaas::{self, LoginEntry};
use super::jaas_file::{JaasFile, SERVICE_NAME};
use super::plain::PlainLogin;
use super::settings::{ListenerSettings, UnknownValue, report_if_unknown, secret, text};
use super::{allow_lists, classes, principals};
use crate::finding::{ScramLogin, Suspicion};
use crate::mask::Secret;
use crate::properties::findings::NodeFindings;
use crate::properties::node_environment::NodeEnvironment;
use crate::properties::partial::NodeView;
use crate::properties::quorum::QuorumConfig;
use crate::properties::server_properties::ServerProperties;

declare_rules! {
    fn no_mechanism(listener: &str) {
        name: "security/no-mechanism",
        code: ListenerUnusable,
        format: Warn,
        check: Defect,
        doctor: Note,
        message: "the listener {listener} has no SASL mechanism, so nobody can log in.",
        help: "List one in sasl.enabled.mechanisms.",
    }

    fn inter_broker_mechanism_not_enabled() {
        name: "security/inter-broker-mechanism-not-enabled",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: sasl.mechanism.inter.broker.protocol must be included in \
            sasl.enabled.mechanisms when SASL is used for inter-broker communication. The default \
            of both is GSSAPI.",
        advice: "Set sasl.mechanism.inter.broker.protocol to one of sasl.enabled.mechanisms.",
    }

    /// Turns a refusal of the node's own login into an error, if the node cannot start without it.
    fn stops_the_broker(refusal: &Diagnostic) {
        name: "security/stops-the-broker",
        code: LoginRefused,
        check: Error,
        message: "{refusal}",
        meaning: "the broker's SASL login to the controllers fails, so the broker cannot start.",
        advice: "Give the broker a mechanism and credentials that the controller listener accepts.",
    }

    fn listener_lacks_own_mechanism(listener: &str, own: &str, key: &str, list: &str) {
        name: "security/own-mechanism-not-enabled",
        code: ListenerUnusable,
        format: Warn,
        check: Defect,
        doctor: Note,
        message: "the listener {listener} lacks the mechanism {own}, which this node uses to log \
                  in to the controllers.",
        help: "Set {key}={list}, and add a login entry for {own}.",
    }

    fn own_mechanism_not_set(listener: &str) {
        name: "security/own-mechanism-not-set",
        code: ListenerUnusable,
        format: Warn,
        check: Defect,
        doctor: Note,
        message: "the listener {listener} lacks the mechanism GSSAPI, which this node uses to log \
                  in to the controllers by default.",
        help: "Set sasl.mechanism.controller.protocol, and enable that mechanism on the listener. \
               Between several voters, PLAIN works, and SCRAM does not.",
    }

    fn own_login_incomplete(listener: &str) {
        name: "security/own-login-incomplete",
        code: ListenerUnusable,
        format: Warn,
        check: Defect,
        doctor: Note,
        message: "the listener {listener} is used between nodes, but its login entry lacks \
            username or password.",
        help: "Set both username and password.",
    }

    fn own_login_not_accepted(listener: &str) {
        name: "security/own-login-not-accepted",
        code: ListenerUnusable,
        format: Warn,
        check: Defect,
        doctor: Note,
        message: "the listener {listener} refuses this node's own login.",
        help: "Add user_NAME=\"PASSWORD\" to the login entry, with the values of its username and \
            password.",
    }

    /// Only `doctor` reports this, since the users are on the node's disks.
    fn scram_user_missing(listener: &str, mechanism: &str) {
        name: "security/scram-user-missing",
        code: ListenerUnusable,
        format: Warn,
        check: Strict,
        doctor: Note,
        message: "the listener {listener} refuses this node's own login, since the cluster has \
                  no {mechanism} credential for the username of its login entry.",
        help: "For a new cluster, format with --add-scram. Otherwise, use PLAIN on this listener \
               until you have added the credential with kafka-configs.",
    }

    /// Once the cluster has run, the other voters may have a leader that knows the users.
    fn scram_between_voters(listener: &str, mechanism: &str, key: &str) {
        name: "security/scram-between-voters",
        code: ScramBetweenVoters,
        format: Warn,
        check: Error,
        doctor: ByState,
        message: "the voters log in to each other with {mechanism} on the listener {listener}, \
                  but a controller loads SCRAM users only after an election, even those from \
                  --add-scram. Voters that start together therefore elect no leader.",
        help: "Use certificates, or set sasl.mechanism.controller.protocol=PLAIN and \
               {key}=PLAIN, with a login entry for PLAIN.",
    }

    fn once_voters_are_added(fault: &Diagnostic) {
        name: "security/once-voters-are-added",
        code: ListenerUnusable,
        format: Note,
        check: Note,
        doctor: Note,
        message: "this quorum works only while it has one voter. With more, {fault}",
        advice: "Correct the controller listener's security settings before you add a voter.",
    }

    fn login_malformed(key: &str, why: Detail<'_>) {
        name: "security/login-malformed",
        code: LoginMalformed,
        check: Error,
        message: "{key}: {why}",
        meaning: "a sasl.jaas.config value is not a valid login entry.",
        advice: "Write the login module, a flag such as required, the NAME=VALUE options, and a final \
                 semicolon.",
    }

    fn no_service_name(listener: &str) {
        name: "security/no-service-name",
        code: LoginMissing,
        check: Error,
        message: "the listener {listener} uses GSSAPI, for which the node needs \
            sasl.kerberos.service.name or a serviceName in the login entry.",
        help: "If you do not use Kerberos, set sasl.enabled.mechanisms and \
               sasl.mechanism.controller.protocol: both default to GSSAPI.",
    }

    fn unless_in_jaas_file(missing: &Diagnostic) {
        name: "security/unless-in-jaas-file",
        code: LoginNotSeen,
        format: Note,
        check: Note,
        doctor: Note,
        message: "{missing}",
        meaning: "the Kerberos service name is missing, unless a JAAS file supplies it.",
        advice: "Set sasl.kerberos.service.name, or verify that the JAAS file has a serviceName.",
    }

    fn jaas_file_not_known(listener: &str, mechanism: &str, key: &str) {
        name: "security/jaas-file-not-known",
        code: LoginNotSeen,
        format: Note,
        check: Note,
        doctor: Note,
        message: "the listener {listener} has no JAAS setting for {mechanism}. The node starts \
                  only if its Java options point to a JAAS file with a login entry. The missing \
                  key is {key}.",
        advice: "Set the named key, or verify that the node's Java options name a JAAS file.",
    }

    fn jaas_file_not_named(listener: &str, mechanism: &str, key: &str) {
        name: "security/jaas-file-not-named",
        code: LoginMissing,
        check: Error,
        message: "the listener {listener} has no JAAS setting for {mechanism}. Neither \
                  KAFKA_OPTS nor other Java options here have \
                  -Djava.security.auth.login.config=FILE. The missing key is {key}.",
        advice: "Set the named key, or add -Djava.security.auth.login.config=FILE to KAFKA_OPTS.",
    }

    fn jaas_file_unreadable(listener: &str, mechanism: &str, key: &str, why: Detail<'_>) {
        name: "security/jaas-file-unreadable",
        code: NamedFileUnreadable,
        check: Error,
        message: "the listener {listener} has no JAAS setting for {mechanism}. The JAAS file is \
                  unreadable: {why}. The missing key is {key}.",
        advice: "Correct the path or the permissions of the JAAS file, or set the named key.",
    }

    fn jaas_section_missing(listener: &str, mechanism: &str, key: &str, path: &str, section: &str) {
        name: "security/jaas-section-missing",
        code: LoginMissing,
        check: Error,
        message: "the listener {listener} has no JAAS setting for {mechanism}. {path} has no \
                  section KafkaServer or {section}. The missing key is {key}.",
        advice: "Add a KafkaServer section to the JAAS file, or set the named key.",
    }
}

pub(super) const ENABLED_MECHANISMS: &str = "sasl.enabled.mechanisms";
const CONTROLLER_MECHANISM: &str = "sasl.mechanism.controller.protocol";
const INTER_BROKER_MECHANISM: &str = "sasl.mechanism.inter.broker.protocol";
const KERBEROS_SERVICE_KEY: &str = "sasl.kerberos.service.name";

/// The default of each key that names mechanisms.
const KERBEROS: &str = "GSSAPI";
pub(super) const PLAIN: &str = "PLAIN";
const OAUTH: &str = "OAUTHBEARER";
const PLAIN_MODULE: &str = "org.apache.kafka.common.security.plain.PlainLoginModule";

/// The section of a JAAS file for all listeners.
const DEFAULT_SECTION: &str = "KafkaServer";

/// Checks a SASL listener of a node whose configuration is complete.
pub(super) fn check(
    listener: &ListenerSettings<'_>,
    jaas_file: &JaasFile,
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    findings.mark_unchecked("whether logins succeed");
    let enabled = enabled_mechanisms(listener)?;
    let outbound = outbound_mechanism(listener)?;
    if listener.connects_to_brokers
        && outbound
            .as_ref()
            .is_some_and(|outbound| !enabled.contains(outbound))
    {
        // `check_inter_broker_mechanism` reports this. Further findings would be its consequences.
        return Ok(());
    }
    if listener.is_bound {
        if let Some(outbound) = &outbound {
            findings.extend(check_outbound_mechanism(listener, outbound, &enabled));
        } else if enabled.is_empty() {
            findings.add(listener.finding(ENABLED_MECHANISMS, no_mechanism(&listener.name)));
        }
    }
    let served = if listener.is_bound {
        enabled
    } else {
        Vec::new()
    };
    let mut without_entry = None;
    for mechanism in served.iter().chain(&outbound) {
        let key = jaas_config_key(listener, mechanism);
        match read_jaas_config(listener, &key) {
            Ok(None) => without_entry = without_entry.or(Some(mechanism)),
            Ok(Some(config)) => {
                check_jaas_config(listener, &key, config, node_environment, findings);
            }
            Err(UnknownValue(key)) => findings.mark_unchecked(format!("the value of {key}")),
        }
    }
    if let Some(mechanism) = without_entry {
        let finding = check_jaas_file_entry(listener, mechanism, jaas_file, findings);
        findings.extend(finding);
    }
    if served.iter().any(|mechanism| mechanism == OAUTH) {
        report_if_unknown(
            allow_lists::check_urls(listener, node_environment, findings),
            findings,
        );
    }
    if served
        .iter()
        .chain(&outbound)
        .any(|mechanism| mechanism == KERBEROS)
    {
        report_if_unknown(
            principals::check_kerberos_mapping(listener, findings),
            findings,
        );
        findings.extend(check_kerberos_service_name(listener, jaas_file)?);
    }
    if outbound.as_deref() == Some(PLAIN) {
        findings.extend(check_outbound_plain_login(listener)?);
    }
    Ok(())
}

/// Checks the login entries that Kafka certainly reads, even if more keys come from elsewhere.
pub(super) fn check_explicit_keys(
    listener: &ListenerSettings<'_>,
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    let mut used = Vec::new();
    if listener.is_bound && listener.is_final(ENABLED_MECHANISMS) {
        used = enabled_mechanisms(listener)?;
    }
    if outbound_mechanism_key(listener).is_some_and(|key| listener.file.has(key)) {
        used.extend(outbound_mechanism(listener)?);
    }
    for key in used
        .iter()
        .map(|mechanism| jaas_config_key(listener, mechanism))
    {
        if let Some(config) = read_jaas_config(listener, &key)? {
            check_jaas_config(listener, &key, config, node_environment, findings);
        }
    }
    Ok(())
}

/// Adds a conditional finding for a controller that logs in to the quorum with SCRAM. SCRAM users
/// are loaded from the metadata log (`ScramPublisher`), so the voters and users on disk decide
/// whether the login works.
pub(super) fn check_controller_scram(
    listener: &ListenerSettings<'_>,
    node: NodeView<'_>,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    if !listener.connects_to_quorum || !node.roles.is_controller || has_custom_classes(listener) {
        return Ok(());
    }
    let outbound = outbound_mechanism(listener)?;
    let mut mechanisms = [ScramMechanism::Sha256, ScramMechanism::Sha512].into_iter();
    if let Some(mechanism) = mechanisms.find(|scram| Some(scram.name()) == outbound.as_deref()) {
        let between_voters = scram_between_voters(
            &listener.name,
            mechanism.name(),
            &own_mechanisms_key(listener),
        );
        let refusal = scram_user_missing(&listener.name, mechanism.name());
        // A controller-only node still starts, and other nodes may log in as other users.
        let user_missing = if node.roles.is_broker {
            stops_the_broker(&refusal)
        } else {
            refusal
        };
        findings
            .suspicions
            .push(Suspicion::Scram(Box::new(ScramLogin {
                place: listener.file.places.for_key(CONTROLLER_MECHANISM),
                mechanism,
                user: outbound_user(listener),
                lists_several_voters: node.quorum.is_some_and(QuorumConfig::lists_several_voters),
                once_voters_are_added: once_voters_are_added(&between_voters),
                between_voters,
                user_missing,
            })));
    }
    Ok(())
}

/// Checks that the inter-broker mechanism is enabled. `KafkaConfig.validateValues` requires this
/// even on a controller-only node.
pub(super) fn check_inter_broker_mechanism(
    listener: &ListenerSettings<'_>,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    let file = listener.file;
    let outbound = text(file, INTER_BROKER_MECHANISM)?.unwrap_or_else(|| KERBEROS.into());
    let is_enabled = enabled_mechanisms(listener)?.contains(&outbound);
    let key = if file.has(INTER_BROKER_MECHANISM) {
        INTER_BROKER_MECHANISM.into()
    } else {
        listener.effective_key(ENABLED_MECHANISMS)
    };
    findings.ok_or_report(file.require(&key, is_enabled, inter_broker_mechanism_not_enabled));
    Ok(())
}

pub(super) fn enabled_mechanisms(
    listener: &ListenerSettings<'_>,
) -> Result<Vec<String>, UnknownValue> {
    let list = listener
        .text(ENABLED_MECHANISMS)?
        .unwrap_or_else(|| KERBEROS.into());
    let items = list.split(',').map(trim).filter(|item| !item.is_empty());
    Ok(items.map(Into::into).collect())
}

/// Returns the key that sets the outbound mechanism, if the node connects with this listener.
fn outbound_mechanism_key(listener: &ListenerSettings<'_>) -> Option<&'static str> {
    let to_brokers = listener
        .connects_to_brokers
        .then_some(INTER_BROKER_MECHANISM);
    listener
        .connects_to_quorum
        .then_some(CONTROLLER_MECHANISM)
        .or(to_brokers)
}

pub(super) fn outbound_mechanism(
    listener: &ListenerSettings<'_>,
) -> Result<Option<String>, UnknownValue> {
    let read = |key| Ok(text(listener.file, key)?.unwrap_or_else(|| KERBEROS.into()));
    outbound_mechanism_key(listener).map(read).transpose()
}

/// A server reads `sasl.jaas.config` only with both the listener prefix and the mechanism prefix
/// (`JaasContext.loadServerContext`).
pub(super) fn jaas_config_key(listener: &ListenerSettings<'_>, mechanism: &str) -> String {
    let mechanism = mechanism.to_lowercase();
    format!("{}{mechanism}.sasl.jaas.config", listener.prefix)
}

fn read_jaas_config<'a>(
    listener: &ListenerSettings<'a>,
    key: &str,
) -> Result<Option<&'a Secret>, UnknownValue> {
    match secret(listener.file, key)? {
        Some(config) if config.reveal().len() > jaas::MAX_BYTES => Err(UnknownValue(key.into())),
        config => Ok(config),
    }
}

fn check_jaas_config(
    listener: &ListenerSettings<'_>,
    key: &str,
    config: &Secret,
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) {
    match LoginEntry::parse(trim(config.reveal())) {
        Ok(LoginEntry { module, .. }) => {
            classes::check_login_module(listener.file, key, &module, findings);
            findings.extend(allow_lists::check_module(
                listener.file,
                key,
                &module,
                node_environment,
            ));
        }
        Err(why) => findings.add(listener.file.finding(key, login_malformed(key, &why))),
    }
}

/// Returns the outbound login entry, if a valid `sasl.jaas.config` has it.
fn outbound_entry(listener: &ListenerSettings<'_>) -> Result<Option<LoginEntry>, UnknownValue> {
    let Some(mechanism) = outbound_mechanism(listener)? else {
        return Ok(None);
    };
    let config = read_jaas_config(listener, &jaas_config_key(listener, &mechanism))?;
    Ok(config.and_then(|config| LoginEntry::parse(trim(config.reveal())).ok()))
}

/// Returns the outbound login entry if it uses Kafka's built-in PLAIN implementation.
fn outbound_plain_entry(
    listener: &ListenerSettings<'_>,
) -> Result<Option<LoginEntry>, UnknownValue> {
    let is_plain =
        outbound_mechanism(listener)?.as_deref() == Some(PLAIN) && !has_custom_classes(listener);
    Ok(outbound_entry(listener)?.filter(|entry| is_plain && *entry.module == PLAIN_MODULE))
}

/// Returns the node's outbound PLAIN logins, for comparison with other nodes. Skips those with
/// unknown values or custom classes.
pub(crate) fn plain_logins(file: &ServerProperties<'_>, node: NodeView<'_>) -> Vec<PlainLogin> {
    if !file
        .keys()
        .any(|key| key.ends_with(".plain.sasl.jaas.config"))
    {
        return Vec::new();
    }
    let login = |listener: ListenerSettings<'_>| {
        Some(PlainLogin {
            entry: Arc::new(outbound_plain_entry(&listener).ok()??),
            key: jaas_config_key(&listener, PLAIN),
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

/// Returns the outbound user name, if the configuration determines it.
pub(super) fn outbound_user(listener: &ListenerSettings<'_>) -> Option<Zeroizing<String>> {
    let mechanism = outbound_mechanism(listener).ok()??;
    let has_user = mechanism == PLAIN || mechanism.starts_with("SCRAM-");
    let entry = outbound_entry(listener).ok()??;
    // With a delegation token, the principal is the token's owner instead.
    let is_username_used =
        has_user && entry.option("tokenauth").is_none() && !has_custom_classes(listener);
    if !is_username_used {
        return None;
    }
    Some(Zeroizing::new(entry.option("username")?.into()))
}

/// Returns the outbound password, if the configuration has it.
pub(super) fn outbound_password(listener: &ListenerSettings<'_>) -> Option<Zeroizing<String>> {
    let entry = outbound_entry(listener).ok()??;
    Some(Zeroizing::new(entry.option("password")?.into()))
}

/// Returns whether a custom class may supply or verify the credentials.
pub(super) fn has_custom_classes(listener: &ListenerSettings<'_>) -> bool {
    listener.file.keys().any(|key| {
        let is_in_scope = key.starts_with(&listener.prefix) || key.starts_with("sasl.");
        is_in_scope && key.contains("sasl.") && key.rsplit('.').next() == Some("class")
    })
}

/// Reports an outbound login that cannot succeed. This is an error for a broker's login to the
/// quorum, whose leader may be this very node. Otherwise the node starts.
fn outbound_login_failure(
    listener: &ListenerSettings<'_>,
    key: &str,
    refusal: Diagnostic,
) -> Diagnostic {
    if listener.connects_to_quorum && listener.roles.is_broker {
        return listener.finding(key, stops_the_broker(&refusal));
    }
    listener.finding(key, refusal)
}

/// Returns the key that enables mechanisms on this listener alone.
fn own_mechanisms_key(listener: &ListenerSettings<'_>) -> String {
    format!("{}{ENABLED_MECHANISMS}", listener.prefix)
}

/// A controller refuses the handshake for a mechanism that it has not enabled.
fn check_outbound_mechanism(
    listener: &ListenerSettings<'_>,
    outbound: &str,
    enabled: &[String],
) -> Option<Diagnostic> {
    if enabled.iter().any(|mechanism| mechanism == outbound) {
        return None;
    }
    let key = own_mechanisms_key(listener);
    // Each enabled mechanism needs a login entry, so an inherited one is not repeated.
    let kept = if listener.file.has(&key) {
        enabled
    } else {
        &[]
    };
    let list: Vec<&str> = kept.iter().map(String::as_str).chain([outbound]).collect();
    let refusal = if listener.file.has(CONTROLLER_MECHANISM) {
        listener_lacks_own_mechanism(&listener.name, outbound, &key, &list.join(","))
    } else {
        own_mechanism_not_set(&listener.name)
    };
    Some(outbound_login_failure(
        listener,
        CONTROLLER_MECHANISM,
        refusal,
    ))
}

/// Checks that the node accepts its own PLAIN login. One entry holds both the outbound credentials
/// and the accepted users (`PlainServerCallbackHandler`).
fn check_outbound_plain_login(
    listener: &ListenerSettings<'_>,
) -> Result<Option<Diagnostic>, UnknownValue> {
    let Some(entry) = outbound_plain_entry(listener)? else {
        return Ok(None);
    };
    let fails = |refusal| {
        Ok(Some(outbound_login_failure(
            listener,
            &jaas_config_key(listener, PLAIN),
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

/// Checks that Kerberos has a service name (`KerberosLogin.getServiceName`). It is typically
/// missing because the user forgot to set a mechanism, and Kafka defaulted to GSSAPI.
fn check_kerberos_service_name(
    listener: &ListenerSettings<'_>,
    jaas_file: &JaasFile,
) -> Result<Option<Diagnostic>, UnknownValue> {
    if listener.has(KERBEROS_SERVICE_KEY) || has_custom_classes(listener) {
        return Ok(None);
    }
    let config = read_jaas_config(listener, &jaas_config_key(listener, KERBEROS))?;
    let missing = no_service_name(&listener.name);
    let problem = match (config, jaas_file) {
        (Some(config), _) if !config.reveal().contains(SERVICE_NAME) => missing,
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
    Ok(Some(listener.finding(ENABLED_MECHANISMS, problem)))
}

fn listener_section(listener: &ListenerSettings<'_>) -> String {
    format!("{}.{DEFAULT_SECTION}", listener.name.to_lowercase())
}

fn has_section(listener: &ListenerSettings<'_>, sections: &BTreeSet<String>) -> bool {
    sections.contains(DEFAULT_SECTION) || sections.contains(&listener_section(listener))
}

/// Checks a mechanism whose login entry must come from a JAAS file (`JaasContext.defaultContext`).
fn check_jaas_file_entry(
    listener: &ListenerSettings<'_>,
    mechanism: &str,
    jaas_file: &JaasFile,
    findings: &mut NodeFindings,
) -> Option<Diagnostic> {
    let name = &listener.name;
    let key = jaas_config_key(listener, mechanism);
    let mechanism = match mechanism {
        KERBEROS => "GSSAPI (Kafka's default mechanism)",
        other => other,
    };
    let problem = match jaas_file {
        JaasFile::Unknown => {
            findings.mark_unchecked("the JAAS file");
            jaas_file_not_known(name, mechanism, &key)
        }
        JaasFile::NotConfigured => jaas_file_not_named(name, mechanism, &key),
        JaasFile::Unreadable(why) => {
            jaas_file_unreadable(name, mechanism, &key, &why.trim_end_matches('.'))
        }
        JaasFile::Read { path, sections, .. } if !has_section(listener, sections) => {
            jaas_section_missing(name, mechanism, &key, path, &listener_section(listener))
        }
        JaasFile::Read { .. } | JaasFile::NotRead => {
            findings.mark_unchecked("the entries of the JAAS file");
            findings.needed_files.has_jaas_file = true;
            return None;
        }
    };
    Some(listener.finding(ENABLED_MECHANISMS, problem))
}
