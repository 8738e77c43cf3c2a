//! Emulates the init script of Bitnami's chart, which turns a template with placeholders into the
//! `server.properties` of one node.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_config::properties::address::UNKNOWN_HOST;
use krabka_format_config::properties::entry::Entry;
use krabka_format_config::properties::keys::{NODE_ID, ROLES};
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use zeroize::Zeroizing;

use super::script::{Script, ScriptStep};
use crate::container::mounts::Mounts;
use crate::container::text::{PartialText, Variables};
use crate::deployment::chart_config::chart_needs;
use crate::deployment::member::InitialVoters;

const ADVERTISED: &str = "advertised.listeners";
const ADDRESS_PLACEHOLDER: &str = "advertised-address-placeholder";

/// A step that replaces one placeholder with the password in a variable.
struct PasswordStep {
    step: ScriptStep,
    placeholder: &'static str,
    variable: &'static str,
}

const PASSWORD_STEPS: [PasswordStep; 4] = [
    PasswordStep {
        step: ScriptStep::BrokerPassword,
        placeholder: "interbroker-password-placeholder",
        variable: "KAFKA_INTER_BROKER_PASSWORD",
    },
    PasswordStep {
        step: ScriptStep::BrokerSecret,
        placeholder: "interbroker-client-secret-placeholder",
        variable: "KAFKA_INTER_BROKER_CLIENT_SECRET",
    },
    PasswordStep {
        step: ScriptStep::ControllerPassword,
        placeholder: "controller-password-placeholder",
        variable: "KAFKA_CONTROLLER_PASSWORD",
    },
    PasswordStep {
        step: ScriptStep::ControllerSecret,
        placeholder: "controller-client-secret-placeholder",
        variable: "KAFKA_CONTROLLER_CLIENT_SECRET",
    },
];

/// The keys with the passwords of the key stores, and their variables.
const STORE_PASSWORDS: [[&str; 2]; 3] = [
    ["ssl.keystore.password", "KAFKA_TLS_KEYSTORE_PASSWORD"],
    ["ssl.truststore.password", "KAFKA_TLS_TRUSTSTORE_PASSWORD"],
    ["ssl.key.password", "KAFKA_TLS_PEM_KEY_PASSWORD"],
];

/// Before chart 28, the placeholder of the second client also matches that of the eleventh.
const MAX_CLIENTS_OF_OLD_CHARTS: usize = 10;
const MAX_CLIENTS: usize = 1_000;

/// The state of the emulated init script for one pod.
pub(super) struct InitEmulator<'a> {
    pub(super) place: &'a Place,
    pub(super) variables: &'a Variables,
    pub(super) mounts: &'a Mounts,
    pub(super) pod_name: &'a str,
    pub(super) entries: Vec<Entry>,
    pub(super) not_checked_notes: Vec<Diagnostic>,
}

/// Returns whether a value has no character that is special to `sed` or to Java.
fn is_literal(value: &str) -> bool {
    let is_plain = |next: char| next.is_ascii_graphic() && !"&\\/|\"".contains(next);
    !value.is_empty() && value.chars().all(is_plain)
}

/// Parses a decimal number. A leading zero is rejected, because the shell reads it as octal.
fn parse_decimal(text: &str) -> Option<u32> {
    text.parse()
        .ok()
        .filter(|number: &u32| number.to_string() == text)
}

fn split_list(list: &str) -> impl Iterator<Item = &str> {
    list.split([',', ';', ' ']).filter(|item| !item.is_empty())
}

impl<'a> InitEmulator<'a> {
    /// Adds a "not checked" note that names the missing input.
    pub(super) fn note_missing(&mut self, what: &'static str) {
        self.not_checked_notes
            .push(chart_needs(StaticText(what)).at(self.place));
    }

    fn value(&self, name: &str) -> Option<&'a PartialText> {
        let value = self.variables.get(name).map(|assignment| &assignment.value);
        value.filter(|value| !value.text.is_empty())
    }

    pub(super) fn text(&self, name: &str) -> Option<&'a str> {
        self.value(name)?.known()
    }

    fn ordinal(&self) -> Option<u32> {
        parse_decimal(self.pod_name.rsplit('-').next()?)
    }

    /// Returns the role in the pod name `RELEASE-ROLE-ORDINAL`.
    fn role(&self) -> &'a str {
        self.pod_name.rsplit('-').nth(1).unwrap_or_default()
    }

    fn set(&mut self, key: &str, value: Option<&str>) {
        self.entries.retain(|entry| entry.key != key);
        let value = value.map(|value| Zeroizing::new(value.into()));
        self.entries
            .push(Entry::at(self.place.clone(), key.into(), value));
    }

    /// Replaces a placeholder in the values of the keys that end with `key_suffix`.
    fn replace(&mut self, key_suffix: &str, placeholder: &str, replacement: &str) {
        let entries = self
            .entries
            .iter_mut()
            .filter(|entry| entry.key.ends_with(key_suffix));
        for value in entries.filter_map(|entry| entry.value.as_mut()) {
            *value = Zeroizing::new(value.replace(placeholder, replacement));
        }
    }

    fn set_node_id(&mut self, min_id: Option<u32>) {
        let id = min_id.and_then(|min_id| min_id.checked_add(self.ordinal()?));
        self.set(NODE_ID, id.map(|id| id.to_string()).as_deref());
    }

    /// Applies the steps common to all versions, for an unrecognised script. Password placeholders
    /// stay in the JAAS entries as dummy values.
    pub(super) fn run_unknown(&mut self) {
        let is_controller = |entry: &Entry| {
            entry.key == ROLES
                && entry
                    .value
                    .as_ref()
                    .is_some_and(|roles| roles.contains("controller"))
        };
        let min_id = match self.value("KAFKA_MIN_ID") {
            Some(min_id) => min_id.known().and_then(parse_decimal),
            None => self.entries.iter().any(is_controller).then_some(0),
        };
        self.set_node_id(min_id);
        self.replace(ADVERTISED, ADDRESS_PLACEHOLDER, UNKNOWN_HOST);
        self.forget_placeholders();
    }

    /// Applies the steps of a recognised script.
    pub(super) fn run(&mut self, script: &Script) {
        // Each version of the chart writes this key, which Kafka ignores.
        self.entries.retain(|entry| entry.key != "logs.dir");
        self.set_node_id(self.text("KAFKA_MIN_ID").and_then(parse_decimal));
        if script.has(ScriptStep::Advertise) {
            let host = self.own_host(script);
            if host.is_none() {
                self.note_missing("the names of the pod's Service");
            }
            self.replace(
                ADVERTISED,
                ADDRESS_PLACEHOLDER,
                host.as_deref().unwrap_or(UNKNOWN_HOST),
            );
        }
        let is_enabled = script.is_chart_32()
            || matches!(self.text("EXTERNAL_ACCESS_ENABLED"), Some("yes" | "true"));
        if script.has(ScriptStep::External) && is_enabled {
            self.add_external(script);
        }
        if script.has(ScriptStep::Tls) {
            self.add_stores(script);
        }
        self.add_passwords(script);
        let has_placeholder = |entry: &Entry| {
            entry
                .value
                .as_ref()
                .is_some_and(|value| value.contains("-placeholder"))
        };
        if self.not_checked_notes.is_empty() && self.entries.iter().any(has_placeholder) {
            self.note_missing("a value for each placeholder");
        }
        self.forget_placeholders();
    }

    /// Marks the values that still have a placeholder as unknown, except for JAAS entries.
    fn forget_placeholders(&mut self) {
        for entry in self
            .entries
            .iter_mut()
            .filter(|entry| !entry.key.ends_with("jaas.config"))
        {
            entry.value.take_if(|value| value.contains("-placeholder"));
        }
    }

    /// Returns the DNS domain of the Services, if the namespace and the cluster domain are known.
    fn domain(&self) -> Option<String> {
        let namespace = self.text("MY_POD_NAMESPACE")?;
        let cluster = self.text("CLUSTER_DOMAIN")?;
        Some(format!("{namespace}.svc.{cluster}"))
    }

    fn own_host(&self, script: &Script) -> Option<String> {
        let release = script.release.as_deref().or(self.text("KAFKA_FULLNAME"))?;
        let domain = script.domain.clone().or(self.domain())?;
        let host = format!(
            "{}.{release}-{}-headless.{domain}",
            self.pod_name,
            self.role()
        );
        is_literal(&host).then_some(host)
    }

    /// Returns the item at this pod's ordinal in a list variable.
    fn own_item(&self, list: &str) -> Option<&'a str> {
        split_list(self.text(list)?).nth(self.ordinal()?.try_into().ok()?)
    }

    fn is_yes(&self, name: &str) -> bool {
        matches!(self.text(name), Some("yes" | "true"))
    }

    fn external_listener(&self, script: &Script) -> Option<String> {
        let name = script
            .external_listener
            .as_deref()
            .or(self.text("EXTERNAL_ACCESS_LISTENER_NAME"))?;
        let host = match self.value("EXTERNAL_ACCESS_HOST") {
            Some(host) if host.needs_user_input() => return None,
            Some(host) => host.known().unwrap_or(UNKNOWN_HOST),
            None if self.value("EXTERNAL_ACCESS_HOSTS_LIST").is_some() => {
                self.own_item("EXTERNAL_ACCESS_HOSTS_LIST")?
            }
            None => self
                .is_yes("EXTERNAL_ACCESS_HOST_USE_PUBLIC_IP")
                .then_some(UNKNOWN_HOST)?,
        };
        let port = match self.value("EXTERNAL_ACCESS_PORT") {
            Some(port) if self.is_yes("EXTERNAL_ACCESS_PORT_AUTOINCREMENT") => {
                parse_decimal(port.known()?)?.checked_add(self.ordinal()?)?
            }
            Some(port) => parse_decimal(port.known()?)?,
            None => parse_decimal(self.own_item("EXTERNAL_ACCESS_PORTS_LIST")?)?,
        };
        (is_literal(name) && (host == UNKNOWN_HOST || is_literal(host)))
            .then(|| format!(",{name}://{host}:{port}"))
    }

    /// Appends the external listener to `advertised.listeners`. The script handles only a list
    /// without spaces, so any other list becomes unknown.
    fn add_external(&mut self, script: &Script) {
        let added = self.external_listener(script);
        for entry in self
            .entries
            .iter_mut()
            .filter(|entry| entry.key == ADVERTISED)
        {
            let list = entry.value.take().filter(|list| !list.contains(' '));
            entry.value = list
                .zip(added.as_ref())
                .map(|(list, added)| Zeroizing::new([list.as_str(), added].concat()));
        }
    }

    /// Emulates the TLS step, which builds keystores from the mounted certificates and exits if one
    /// is missing.
    fn add_stores(&mut self, script: &Script) {
        let is_before_chart_32 = !script.is_chart_32();
        let pod_prefix = format!(
            "kafka-{}-{}",
            self.role(),
            self.ordinal().unwrap_or_default()
        );
        let has = |name: &str| {
            self.mounts
                .embedded_file(&format!("/mounted-certs/{name}"))
                .is_some()
        };
        let has_pair = |name: &str| has(&format!("{name}.crt")) && has(&format!("{name}.key"));
        let has_files = match self.text("KAFKA_TLS_TYPE") {
            Some("PEM") => {
                (has_pair(&pod_prefix)
                    || has_pair("tls")
                    || (is_before_chart_32 && has_pair("kafka")))
                    && (has("ca.crt") || (is_before_chart_32 && has("kafka-ca.crt")))
            }
            Some("JKS") => {
                (has(&format!("{pod_prefix}.keystore.jks")) || has("kafka.keystore.jks"))
                    && has("kafka.truststore.jks")
            }
            _ => false,
        };
        if !has_files {
            self.note_missing("the certificates");
        }
        for [key, name] in STORE_PASSWORDS {
            if let Some(password) = self.value(name) {
                self.set(
                    key,
                    password.known().filter(|password| is_literal(password)),
                );
            }
        }
    }

    /// From chart 32 on, a variable may name a file with the password.
    fn password(&self, name: &str, script: &Script) -> Option<Zeroizing<String>> {
        match self
            .value(&format!("{name}_FILE"))
            .filter(|_| script.is_chart_32())
        {
            Some(path) => Some(Zeroizing::new(
                self.mounts
                    .embedded_file(path.known()?)?
                    .text
                    .trim_end_matches('\n')
                    .into(),
            )),
            None => Some(Zeroizing::new(self.text(name)?.into())),
        }
    }

    fn add_passwords(&mut self, script: &Script) {
        const USABLE_PASSWORDS: &str = "passwords from Secrets among these files, without characters \
                                that are special to sed";
        for PasswordStep {
            step,
            placeholder,
            variable,
        } in PASSWORD_STEPS
        {
            if !script.has(step) {
                continue;
            }
            match self
                .password(variable, script)
                .filter(|password| is_literal(password))
            {
                Some(password) => self.replace("jaas.config", placeholder, &password),
                None => self.note_missing(USABLE_PASSWORDS),
            }
        }
        if !script.has(ScriptStep::ClientPasswords) {
            return;
        }
        let Some(passwords) = self.password("KAFKA_CLIENT_PASSWORDS", script) else {
            return self.note_missing(USABLE_PASSWORDS);
        };
        let max_clients = if script.is_chart_32() {
            MAX_CLIENTS
        } else {
            MAX_CLIENTS_OF_OLD_CHARTS
        };
        for (index, password) in split_list(&passwords).enumerate() {
            if !is_literal(password) || index >= max_clients {
                return self.note_missing(USABLE_PASSWORDS);
            }
            let quoted = Zeroizing::new(format!("{password}\""));
            self.replace(
                "jaas.config",
                &format!("password-placeholder-{index}\""),
                &quoted,
            );
        }
    }

    /// Returns the initial controllers that the script writes for a controller pod.
    pub(super) fn initial_voters(&mut self, script: &Script) -> Option<InitialVoters> {
        let count = script
            .controllers
            .as_deref()
            .filter(|_| self.role() == "controller")?;
        let voter = |id: u32| {
            let release = self.text("KAFKA_FULLNAME")?;
            let service = self.text("KAFKA_CONTROLLER_SVC_NAME")?;
            let domain = self.domain()?;
            let port = self.text("KAFKA_CONTROLLER_PORT")?;
            let directory = self.text(&format!("KAFKA_CONTROLLER_{id}_DIR_ID"))?;
            Some(format!(
                "{id}@{release}-controller-{id}.{service}.{domain}:{port}:{directory}"
            ))
        };
        let list: Option<Vec<String>> = (0..parse_decimal(count).unwrap_or(0)).map(voter).collect();
        let voters = list.and_then(|list| InitialVoters::parse(&list.join(","), self.place));
        if voters.is_none() {
            self.note_missing("the names and the directory ids of the controllers");
        }
        voters
    }
}
