//! Checks a krabka broker against the format container that runs before it.
//!
//! Each flag and `KRABKA_*` variable is checked, listed as harmless, or reported as not checked.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::finding::{ConfigFinding, ConfigProblem};
use krabka_format_config::properties::address::Address;
use krabka_format_config::rule::{StaticText, declare_rules};
use krabka_format_formatter::ids::GivenClusterId;
use krabka_format_formatter::internal::format::Quorum;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::voters::reachability::is_loopback;

use super::format::{ContainerProcess, FormatContainer, other_cluster_id};
use crate::container::text::{PartialText, Variables};

declare_rules! {
    fn krabka_flag(name: &str) {
        name: "formatter/krabka-flag",
        code: NotChecked,
        severity: Note,
        message: "not checked: the effect of {name} on krabka.",
        advice: "Compare the option with krabka's documentation, then accept the note.",
    }

    fn krabka_value(name: &str) {
        name: "formatter/krabka-value",
        code: NotChecked,
        severity: Note,
        message: "not checked: the value of {name} for krabka.",
        advice: "Write the value literally, or verify it by starting the broker.",
    }

    fn krabka_word() {
        name: "formatter/krabka-word",
        code: NotChecked,
        severity: Note,
        message: "not checked: the krabka command, which has arguments other than flags.",
        advice: "Pass only flags to krabka, or verify the command by starting the broker.",
    }

    fn krabka_doubt(cause: StaticText) {
        name: "formatter/krabka-doubt",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether this krabka broker is reachable, since {cause}.",
        advice: "Compare the broker's advertised address with its listener and its service.",
    }

    fn layout_of_kafka() {
        name: "formatter/layout-of-kafka",
        code: FormatMismatch,
        severity: Error,
        message: "the init container formats for Apache Kafka, but the node is krabka.",
        help: "Remove --kafka-version.",
    }
}

/// The flags that are compared with the format, and whether each can be set by a variable.
const CHECKED_FLAGS: [(&str, bool); 11] = [
    ("--advertised-listener", true),
    ("--broker-id", false),
    ("--cluster-id", true),
    ("--controller-bootstrap-servers", true),
    ("--controller-listen-addr", true),
    ("--controller-quorum-voters", true),
    ("--extra-log-dirs", true),
    ("--listen-addr", false),
    ("--log-dir", false),
    ("--metadata-log-dir", true),
    ("--process-roles", true),
];

/// The prefixes of the flags that affect neither whether the node starts, nor where its data is.
const HARMLESS_FLAG_PREFIXES: [&str; 7] = [
    "--controller-auto-join",
    "--health-listen-addr",
    "--krabka-otlp-",
    "--metrics-listen-addr",
    "--otel-",
    "--otlp-",
    "--readiness-max-metadata-lag",
];

/// The defaults of krabka's command line.
const DEFAULT_BROKER_ID: &str = "1";
const DEFAULT_LISTEN_ADDRESS: &str = "127.0.0.1:9092";
const DEFAULT_CONTROLLER_PORT: u16 = 9093;

/// Returns whether an image is krabka's, by its name without registry, owner and tag.
pub(crate) fn is_krabka(image: &str) -> bool {
    matches!(image, "krabka" | "krabka-broker")
}

/// The checked flags of a broker, from its command line and its environment.
struct BrokerFlags {
    values: BTreeMap<&'static str, PartialText>,
    /// The notes for the flags and values that cannot be checked.
    not_checked_notes: Vec<ConfigProblem>,
}

impl BrokerFlags {
    fn parse(words: &[PartialText], variables: &Variables) -> Self {
        let mut flags = Self {
            values: BTreeMap::new(),
            not_checked_notes: Vec::new(),
        };
        for (name, assignment) in variables {
            if let Some(rest) = name.strip_prefix("KRABKA_") {
                let flag = ["--", &rest.to_ascii_lowercase().replace('_', "-")].concat();
                flags.add(&flag, name, assignment.value.clone());
            }
        }
        let mut words = words.iter().peekable();
        words.next_if(|program| program.text.rsplit('/').next().is_some_and(is_krabka));
        while let Some(word) = words.next() {
            if !word.text.starts_with("--") {
                flags.not_checked_notes.push(krabka_word());
                break;
            }
            let (flag, value) = match word.text.split_once('=') {
                Some((flag, value)) => (flag, Some(word.derive(value))),
                None => (
                    &**word.text,
                    words.next_if(|next| !next.text.starts_with("--")).cloned(),
                ),
            };
            flags.add(flag, flag, value.unwrap_or_default());
        }
        flags
    }

    /// Records a flag. `spelling` is the flag itself, or the name of the variable that sets it.
    fn add(&mut self, flag: &str, spelling: &str, value: PartialText) {
        let is_accepted = |has_variable: bool| has_variable || spelling == flag;
        match CHECKED_FLAGS.into_iter().find(|(name, _)| *name == flag) {
            Some((name, has_variable)) if is_accepted(has_variable) => {
                // A run-time value, such as the pod's address, needs no note.
                if value.needs_user_input() {
                    self.not_checked_notes.push(krabka_value(spelling));
                }
                self.values.insert(name, value);
            }
            _ if HARMLESS_FLAG_PREFIXES
                .iter()
                .any(|prefix| flag.starts_with(prefix)) => {}
            _ => self.not_checked_notes.push(krabka_flag(spelling)),
        }
    }

    fn known(&self, flag: &str) -> Option<&str> {
        self.values.get(flag)?.known()
    }

    /// Returns a flag's value or its default. Returns `None` if an unchecked option may set it.
    fn known_or<'a>(&'a self, flag: &str, default: &'a str) -> Option<&'a str> {
        match self.values.get(flag) {
            Some(value) => value.known(),
            None => self.not_checked_notes.is_empty().then_some(default),
        }
    }

    /// Returns the log directories, that of the metadata log first.
    fn directories(&self) -> Option<Vec<String>> {
        let first = self.known_or("--log-dir", "./krabka-data")?;
        let metadata = self.known_or("--metadata-log-dir", first)?;
        let extra = self.known("--extra-log-dirs").into_iter();
        let extra = extra.flat_map(|list| list.split(','));
        Some(
            [metadata, first]
                .into_iter()
                .chain(extra)
                .map(String::from)
                .collect(),
        )
    }

    fn controller_address(&self) -> Option<Address> {
        if self.values.contains_key("--controller-listen-addr") {
            return Address::parse(self.known("--controller-listen-addr")?);
        }
        let Address { host, .. } =
            Address::<u16>::parse(self.known_or("--listen-addr", DEFAULT_LISTEN_ADDRESS)?)?;
        Some(Address {
            host,
            port: DEFAULT_CONTROLLER_PORT,
        })
    }
}

pub(crate) fn check(
    format: &FormatContainer,
    broker: &ContainerProcess,
    variables: &Variables,
) -> Vec<ConfigFinding> {
    let request = format.request();
    if request.layout() != Layout::Krabka {
        return format.findings([layout_of_kafka()]);
    }
    let flags = BrokerFlags::parse(&broker.words, variables);
    let mut problems = Vec::new();
    match flags
        .known_or("--broker-id", DEFAULT_BROKER_ID)
        .map(str::parse)
    {
        Some(Ok(id)) => problems.extend(format.check_node_id(id)),
        Some(Err(_)) => problems.push(krabka_value("--broker-id")),
        None => {}
    }
    if let Some(paths) = flags.directories() {
        problems.extend(format.check_directories(&paths, &broker.mounts));
    }
    if let Some((given, other)) = request.cluster_id().zip(flags.known("--cluster-id"))
        && !GivenClusterId::parse(other).is_ok_and(|other| other.id == given.id)
    {
        problems.push(other_cluster_id(&given.text, other));
    }
    problems.extend(format.check_user(broker.user));
    let mut findings = format.findings(problems);
    let reasons = unreachability_reasons(format, &flags)
        .into_iter()
        .map(krabka_doubt);
    let not_checked_notes = flags.not_checked_notes.iter().cloned().chain(reasons);
    findings.extend(
        not_checked_notes.map(|not_checked| ConfigFinding::new(&broker.place, not_checked)),
    );
    findings
}

/// Returns the reasons why the broker may be unreachable. They are only notes, because they are
/// derived from krabka's source and not confirmed with a running broker.
fn unreachability_reasons(format: &FormatContainer, flags: &BrokerFlags) -> Vec<StaticText> {
    let voters = format.initial_voters().voters;
    let mut reasons = Vec::new();
    let mut add_if = |applies: bool, text| reasons.extend(applies.then_some(StaticText(text)));
    let roles = flags.known_or("--process-roles", "controller,broker");
    let has_role = |role| roles.map(|roles| roles.to_ascii_lowercase().contains(role));
    if let Some(own) = voters.get(&format.request().node_id().get()) {
        add_if(
            has_role("controller") == Some(false),
            "it is an initial controller without the controller role",
        );
        if let Some(address) = flags.controller_address() {
            add_if(
                address.port != own.port,
                "its controller port differs from the voter port that it is formatted with",
            );
            let is_loopback_only = is_loopback(&address.host) && !is_loopback(&own.host);
            add_if(
                is_loopback_only,
                "its controller listens only on the loopback interface",
            );
        }
    }
    if has_role("broker") == Some(true) {
        let listen_address = flags.known_or("--listen-addr", DEFAULT_LISTEN_ADDRESS);
        let listen_address = listen_address.and_then(Address::<u16>::parse);
        let is_loopback_only = listen_address.is_some_and(|address| is_loopback(&address.host));
        add_if(
            is_loopback_only,
            "it listens for clients only on the loopback interface",
        );
        let lacks_address = flags.known_or("--advertised-listener", "") == Some("");
        add_if(lacks_address, "it has no --advertised-listener");
    }
    if let Some(list) = flags.values.get("--controller-quorum-voters") {
        let voter_id = |entry: &str| {
            let (id, address) = entry.split_once('@')?;
            let (id, address) = (id.parse().ok()?, Address::<u16>::parse(address)?);
            (!voters.get(&id)?.differs_from(&address)).then_some(id)
        };
        let ids: Option<BTreeSet<i32>> =
            (list.known()).and_then(|list| list.split(',').map(voter_id).collect());
        add_if(
            ids.is_none_or(|ids| ids.len() < voters.len()),
            "its --controller-quorum-voters may differ from the initial controllers",
        );
    }
    let servers = flags.known_or("--controller-bootstrap-servers", "");
    let is_voter = |server: &str| {
        let server = Address::<u16>::parse(server);
        server.is_some_and(|server| voters.values().any(|voter| !voter.differs_from(&server)))
    };
    match (servers, format.request().quorum()) {
        (Some(""), Quorum::NoInitialControllers) => add_if(true, "it has no bootstrap server"),
        (Some("") | None, _) | (_, Quorum::Static | Quorum::NoInitialControllers) => {}
        (Some(list), _) => add_if(
            !list.split(',').all(is_voter),
            "a bootstrap server is not an initial controller",
        ),
    }
    reasons
}
