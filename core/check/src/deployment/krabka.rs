//! A broker of krabka, against the format before it. Each flag and variable is judged, listed as
//! harmless, or a gap.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::format::Quorum;
use krabka_format_formatter::ids::GivenClusterId;
use krabka_format_formatter::layout::Layout;
use krabka_format_formatter::voters::reach::is_loopback;

use super::format::{Format, Process, other_cluster_id};
use crate::container::text::{Text, Variables};
use crate::properties::address::Address;
use crate::rule::{Words, declare_rules};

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

    fn krabka_doubt(cause: Words) {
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
        help: "Remove --kafka-version and, if present, --kafka-layout.",
    }
}

/// The flags that are compared with the format, and whether a variable may give each.
const JUDGED: [(&str, bool); 10] = [
    ("--advertised-listener", true),
    ("--broker-id", false),
    ("--cluster-id", true),
    ("--controller-bootstrap-servers", true),
    ("--controller-listen-addr", true),
    ("--extra-log-dirs", true),
    ("--listen-addr", false),
    ("--log-dir", false),
    ("--metadata-log-dir", true),
    ("--process-roles", true),
];

/// The beginnings of the flags that decide neither whether the node starts, nor where its data is.
const HARMLESS: [&str; 7] = [
    "--controller-auto-join",
    "--health-listen-addr",
    "--krabka-otlp-",
    "--metrics-listen-addr",
    "--otel-",
    "--otlp-",
    "--readiness-max-metadata-lag",
];

/// The defaults of krabka's command line.
const BROKER_ID: &str = "1";
const LISTEN_ADDRESS: &str = "127.0.0.1:9092";
const CONTROLLER_PORT: u16 = 9093;

/// Returns whether an image is krabka's, by its name without registry, owner and tag.
pub(crate) fn is_krabka(image: &str) -> bool {
    matches!(image, "krabka" | "krabka-broker")
}

/// The judged flags of a broker, from its words and its variables.
struct Flags {
    values: BTreeMap<&'static str, Text>,
    /// The gaps of all others.
    gaps: Vec<Problem>,
}

impl Flags {
    fn of(words: &[Text], variables: &Variables) -> Self {
        let mut flags = Self {
            values: BTreeMap::new(),
            gaps: Vec::new(),
        };
        for (name, assigned) in variables {
            if let Some(rest) = name.strip_prefix("KRABKA_") {
                let flag = ["--", &rest.to_ascii_lowercase().replace('_', "-")].concat();
                flags.add(&flag, name, assigned.value.clone());
            }
        }
        let mut words = words.iter().peekable();
        words.next_if(|program| program.text.rsplit('/').next().is_some_and(is_krabka));
        while let Some(word) = words.next() {
            if !word.text.starts_with("--") {
                flags.gaps.push(krabka_word());
                break;
            }
            let (flag, value) = match word.text.split_once('=') {
                Some((flag, value)) => (flag, Some(word.part(value))),
                None => (
                    &**word.text,
                    words.next_if(|next| !next.text.starts_with("--")).cloned(),
                ),
            };
            flags.add(flag, flag, value.unwrap_or_default());
        }
        flags
    }

    /// `written` is the flag itself, or its variable.
    fn add(&mut self, flag: &str, written: &str, value: Text) {
        let is_taken = |has_variable: bool| has_variable || written == flag;
        match JUDGED.into_iter().find(|(name, _)| *name == flag) {
            Some((name, has_variable)) if is_taken(has_variable) => {
                // Only the platform knows the address of a pod.
                if value.lacks_input() {
                    self.gaps.push(krabka_value(written));
                }
                self.values.insert(name, value);
            }
            _ if HARMLESS.iter().any(|start| flag.starts_with(start)) => {}
            _ => self.gaps.push(krabka_flag(written)),
        }
    }

    fn known(&self, flag: &str) -> Option<&str> {
        self.values.get(flag)?.known()
    }

    /// Returns the value or else the default, unless something that was not read may set it.
    fn known_or<'a>(&'a self, flag: &str, default: &'a str) -> Option<&'a str> {
        match self.values.get(flag) {
            Some(value) => value.known(),
            None => self.gaps.is_empty().then_some(default),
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
            Address::<u16>::parse(self.known_or("--listen-addr", LISTEN_ADDRESS)?)?;
        Some(Address {
            host,
            port: CONTROLLER_PORT,
        })
    }
}

pub(crate) fn judge(
    format: &Format,
    broker: &Process,
    variables: &Variables,
) -> Vec<ConfigFinding> {
    let request = format.request();
    if request.layout() != Layout::Krabka {
        return format.findings([layout_of_kafka()]);
    }
    let (flags, mut problems) = (Flags::of(&broker.words, variables), Vec::new());
    match flags.known_or("--broker-id", BROKER_ID).map(str::parse) {
        Some(Ok(id)) => problems.extend(format.other_node_id(id)),
        Some(Err(_)) => problems.push(krabka_value("--broker-id")),
        None => {}
    }
    if let Some(paths) = flags.directories() {
        problems.extend(format.other_directories(&paths, &broker.mounts));
    }
    if let Some((given, other)) = request.cluster_id().zip(flags.known("--cluster-id"))
        && !GivenClusterId::parse(other).is_ok_and(|other| other.id == given.id)
    {
        problems.push(other_cluster_id(&given.text, other));
    }
    problems.extend(format.other_user(broker.user));
    let mut found = format.findings(problems);
    let doubts = doubts(format, &flags).into_iter().map(krabka_doubt);
    let gaps = flags.gaps.iter().cloned().chain(doubts);
    found.extend(gaps.map(|gap| ConfigFinding::new(&broker.place, gap)));
    found
}

/// Returns what krabka's source says against the addresses. No broker of krabka 1.x was started.
fn doubts(format: &Format, flags: &Flags) -> Vec<Words> {
    let (voters, mut doubts) = (format.first_voters().voters, Vec::new());
    let mut doubt = |applies: bool, text| doubts.extend(applies.then_some(Words(text)));
    let roles = flags.known_or("--process-roles", "controller,broker");
    let has_role = |role| roles.map(|roles| roles.to_ascii_lowercase().contains(role));
    if let Some(own) = voters.get(&format.request().node_id().get()) {
        doubt(
            has_role("controller") == Some(false),
            "it is an initial controller without the controller role",
        );
        if let Some(address) = flags.controller_address() {
            doubt(
                address.port != own.port,
                "its controller port differs from the voter port that it is formatted with",
            );
            let is_hidden = is_loopback(&address.host) && !is_loopback(&own.host);
            doubt(
                is_hidden,
                "its controller listens only on the loopback interface",
            );
        }
    }
    if has_role("broker") == Some(true) {
        let listens = flags.known_or("--listen-addr", LISTEN_ADDRESS);
        let listens = listens.and_then(Address::<u16>::parse);
        let is_hidden = listens.is_some_and(|address| is_loopback(&address.host));
        doubt(
            is_hidden,
            "it listens for clients only on the loopback interface",
        );
        let lacks_address = flags.known_or("--advertised-listener", "") == Some("");
        doubt(lacks_address, "it has no --advertised-listener");
    }
    let servers = flags.known_or("--controller-bootstrap-servers", "");
    let is_voter = |server: &str| {
        let server = Address::<u16>::parse(server);
        server.is_some_and(|server| voters.values().any(|voter| !voter.differs_from(&server)))
    };
    match (servers, format.request().quorum()) {
        (Some(""), Quorum::NoInitialControllers) => doubt(true, "it has no bootstrap server"),
        (Some("") | None, _) | (_, Quorum::Static | Quorum::NoInitialControllers) => {}
        (Some(list), _) => doubt(
            !list.split(',').all(is_voter),
            "a bootstrap server is not an initial controller",
        ),
    }
    doubts
}
