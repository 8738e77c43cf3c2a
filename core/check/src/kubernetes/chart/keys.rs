//! What the init script of the chart makes of the draft of a node's `server.properties`.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use zeroize::Zeroizing;

use super::script::{Script, ScriptStep};
use crate::container::mounts::Mounts;
use crate::container::text::{Text, Variables};
use crate::deployment::draft::chart_needs;
use crate::deployment::member::FirstVoters;
use crate::properties::address::UNKNOWN_HOST;
use crate::properties::entry::Entry;
use crate::properties::keys::{NODE_ID, ROLES};
use crate::rule::Words;

const ADVERTISED: &str = "advertised.listeners";
const ADDRESS: &str = "advertised-address-placeholder";

/// The placeholders of single passwords, and the variables with their values.
const PASSWORDS: [(ScriptStep, &str, &str); 4] = [
    (
        ScriptStep::BrokerPassword,
        "interbroker-password-placeholder",
        "KAFKA_INTER_BROKER_PASSWORD",
    ),
    (
        ScriptStep::BrokerSecret,
        "interbroker-client-secret-placeholder",
        "KAFKA_INTER_BROKER_CLIENT_SECRET",
    ),
    (
        ScriptStep::ControllerPassword,
        "controller-password-placeholder",
        "KAFKA_CONTROLLER_PASSWORD",
    ),
    (
        ScriptStep::ControllerSecret,
        "controller-client-secret-placeholder",
        "KAFKA_CONTROLLER_CLIENT_SECRET",
    ),
];

/// The keys with the passwords of the key stores, and their variables.
const STORE_PASSWORDS: [[&str; 2]; 3] = [
    ["ssl.keystore.password", "KAFKA_TLS_KEYSTORE_PASSWORD"],
    ["ssl.truststore.password", "KAFKA_TLS_TRUSTSTORE_PASSWORD"],
    ["ssl.key.password", "KAFKA_TLS_PEM_KEY_PASSWORD"],
];

/// Before chart 28, the placeholder of the second client also matches that of the eleventh.
const MOST_CLIENTS_OF_OLD_CHARTS: usize = 10;
const MOST_CLIENTS: usize = 1_000;

/// The init container of one pod while its script runs.
pub(super) struct Init<'a> {
    pub(super) place: &'a Place,
    pub(super) variables: &'a Variables,
    pub(super) mounts: &'a Mounts,
    pub(super) pod_name: &'a str,
    pub(super) entries: Vec<Entry>,
    pub(super) gaps: Vec<ConfigFinding>,
}

/// Returns whether `sed` and Java take each character of a value for itself.
fn is_literal(value: &str) -> bool {
    let is_plain = |next: char| next.is_ascii_graphic() && !"&\\/|\"".contains(next);
    !value.is_empty() && value.chars().all(is_plain)
}

/// The shell takes a number with a leading zero for an octal one.
fn number(text: &str) -> Option<u32> {
    text.parse()
        .ok()
        .filter(|number: &u32| number.to_string() == text)
}

fn items(list: &str) -> impl Iterator<Item = &str> {
    list.split([',', ';', ' ']).filter(|item| !item.is_empty())
}

impl<'a> Init<'a> {
    pub(super) fn gap(&mut self, what: &'static str) {
        self.gaps
            .push(ConfigFinding::new(self.place, chart_needs(Words(what))));
    }

    fn value(&self, name: &str) -> Option<&'a Text> {
        let value = self.variables.get(name).map(|assigned| &assigned.value);
        value.filter(|value| !value.text.is_empty())
    }

    pub(super) fn text(&self, name: &str) -> Option<&'a str> {
        self.value(name)?.known()
    }

    fn ordinal(&self) -> Option<u32> {
        number(self.pod_name.rsplit('-').next()?)
    }

    fn role(&self) -> &'a str {
        self.pod_name.rsplit('-').nth(1).unwrap_or_default()
    }

    fn set(&mut self, key: &str, value: Option<&str>) {
        self.entries.retain(|entry| entry.key != key);
        let value = value.map(|value| Zeroizing::new(value.into()));
        self.entries
            .push(Entry::at(self.place.clone(), key.into(), value));
    }

    /// Replaces a placeholder in the keys with this end.
    fn replace(&mut self, end: &str, placeholder: &str, with: &str) {
        let entries = self
            .entries
            .iter_mut()
            .filter(|entry| entry.key.ends_with(end));
        for value in entries.filter_map(|entry| entry.value.as_mut()) {
            *value = Zeroizing::new(value.replace(placeholder, with));
        }
    }

    fn set_node_id(&mut self, least: Option<u32>) {
        let id = least.and_then(|least| least.checked_add(self.ordinal()?));
        self.set(NODE_ID, id.map(|id| id.to_string()).as_deref());
    }

    /// Does what each version of the script does. The placeholders of passwords stand for them.
    pub(super) fn run_unknown(&mut self) {
        let is_controller = |entry: &Entry| {
            entry.key == ROLES
                && entry
                    .value
                    .as_ref()
                    .is_some_and(|roles| roles.contains("controller"))
        };
        let least = match self.value("KAFKA_MIN_ID") {
            Some(least) => least.known().and_then(number),
            None => self.entries.iter().any(is_controller).then_some(0),
        };
        self.set_node_id(least);
        self.replace(ADVERTISED, ADDRESS, UNKNOWN_HOST);
        self.forget_placeholders();
    }

    pub(super) fn run(&mut self, script: &Script) {
        // Each version of the chart writes this key, which Kafka ignores.
        self.entries.retain(|entry| entry.key != "logs.dir");
        self.set_node_id(self.text("KAFKA_MIN_ID").and_then(number));
        if script.has(ScriptStep::Advertise) {
            let host = self.own_host(script);
            if host.is_none() {
                self.gap("the names of the pod's Service");
            }
            self.replace(ADVERTISED, ADDRESS, host.as_deref().unwrap_or(UNKNOWN_HOST));
        }
        let is_enabled = script.controllers.is_some()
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
        if self.gaps.is_empty() && self.entries.iter().any(has_placeholder) {
            self.gap("a value for each placeholder");
        }
        self.forget_placeholders();
    }

    fn forget_placeholders(&mut self) {
        for entry in self
            .entries
            .iter_mut()
            .filter(|entry| !entry.key.ends_with("jaas.config"))
        {
            entry.value.take_if(|value| value.contains("-placeholder"));
        }
    }

    /// Returns the domain of the Services. A manifest without a namespace leaves it open.
    fn domain(&self) -> Option<String> {
        let (namespace, cluster) = (self.text("MY_POD_NAMESPACE")?, self.text("CLUSTER_DOMAIN")?);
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

    /// Returns the item of this pod in a variable with a list.
    fn own_item(&self, list: &str) -> Option<&'a str> {
        items(self.text(list)?).nth(self.ordinal()?.try_into().ok()?)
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
            Some(host) if host.lacks_input() => return None,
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
                number(port.known()?)?.checked_add(self.ordinal()?)?
            }
            Some(port) => number(port.known()?)?,
            None => number(self.own_item("EXTERNAL_ACCESS_PORTS_LIST")?)?,
        };
        (is_literal(name) && (host == UNKNOWN_HOST || is_literal(host)))
            .then(|| format!(",{name}://{host}:{port}"))
    }

    /// The script only adds to a list without blanks.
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

    /// The script makes key stores of the mounted certificates, and ends if one is missing.
    fn add_stores(&mut self, script: &Script) {
        let is_old = script.controllers.is_none();
        let own = format!(
            "kafka-{}-{}",
            self.role(),
            self.ordinal().unwrap_or_default()
        );
        let has = |name: &str| {
            self.mounts
                .text_of(&format!("/mounted-certs/{name}"))
                .is_some()
        };
        let has_pair = |name: &str| has(&format!("{name}.crt")) && has(&format!("{name}.key"));
        let has_files = match self.text("KAFKA_TLS_TYPE") {
            Some("PEM") => {
                (has_pair(&own) || has_pair("tls") || (is_old && has_pair("kafka")))
                    && (has("ca.crt") || (is_old && has("kafka-ca.crt")))
            }
            Some("JKS") => {
                (has(&format!("{own}.keystore.jks")) || has("kafka.keystore.jks"))
                    && has("kafka.truststore.jks")
            }
            _ => false,
        };
        if !has_files {
            self.gap("the certificates");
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
            .filter(|_| script.controllers.is_some())
        {
            Some(path) => Some(Zeroizing::new(
                self.mounts
                    .text_of(path.known()?)?
                    .text
                    .trim_end_matches('\n')
                    .into(),
            )),
            None => Some(Zeroizing::new(self.text(name)?.into())),
        }
    }

    fn add_passwords(&mut self, script: &Script) {
        const PASSWORD: &str = "passwords from Secrets among these files, without characters \
                                that are special to sed";
        for (_, placeholder, name) in PASSWORDS.into_iter().filter(|(step, ..)| script.has(*step)) {
            match self
                .password(name, script)
                .filter(|password| is_literal(password))
            {
                Some(password) => self.replace("jaas.config", placeholder, &password),
                None => self.gap(PASSWORD),
            }
        }
        if !script.has(ScriptStep::ClientPasswords) {
            return;
        }
        let Some(passwords) = self.password("KAFKA_CLIENT_PASSWORDS", script) else {
            return self.gap(PASSWORD);
        };
        let most = script
            .controllers
            .as_ref()
            .map_or(MOST_CLIENTS_OF_OLD_CHARTS, |_| MOST_CLIENTS);
        for (index, password) in items(&passwords).enumerate() {
            if !is_literal(password) || index >= most {
                return self.gap(PASSWORD);
            }
            let quoted = Zeroizing::new(format!("{password}\""));
            self.replace(
                "jaas.config",
                &format!("password-placeholder-{index}\""),
                &quoted,
            );
        }
    }

    /// Returns the voters that the script lists for the format of a controller.
    pub(super) fn first_voters(&mut self, script: &Script) -> Option<FirstVoters> {
        let count = script
            .controllers
            .as_deref()
            .filter(|_| self.role() == "controller")?;
        let voter = |id: u32| {
            let (release, service) = (
                self.text("KAFKA_FULLNAME")?,
                self.text("KAFKA_CONTROLLER_SVC_NAME")?,
            );
            let (domain, port) = (self.domain()?, self.text("KAFKA_CONTROLLER_PORT")?);
            let directory = self.text(&format!("KAFKA_CONTROLLER_{id}_DIR_ID"))?;
            Some(format!(
                "{id}@{release}-controller-{id}.{service}.{domain}:{port}:{directory}"
            ))
        };
        let list: Option<Vec<String>> = (0..number(count).unwrap_or(0)).map(voter).collect();
        let voters = list.and_then(|list| FirstVoters::parse(&list.join(","), self.place));
        if voters.is_none() {
            self.gap("the names and the directory ids of the controllers");
        }
        voters
    }
}
