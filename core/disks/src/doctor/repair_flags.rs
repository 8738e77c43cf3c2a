//! Builds the `repair` command lines that `doctor` prints.
//!
//! `repair` diagnoses the node again, so it needs the flags that `doctor` was given. To keep the
//! line short, a flag is omitted if the same value would be inferred from the disks.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use krabka_format_formatter::internal::features::KafkaVersion;
use krabka_format_formatter::internal::layout::{BOOTSTRAP_CHECKPOINT, Layout, OLD_ASIDE};
use krabka_format_formatter::internal::log_directories::AllowedParents;

use super::group::Group;
use super::{DoctorOptions, assumptions, nesting};
use crate::node::NodeOnDisk;
use crate::remedy::{Flag, Offer, RepairCommand, Work};
use crate::startup::{GivenConfig, Roles, Startup};

/// The options of `doctor` that `repair` cannot infer.
pub(super) struct RepairFlags<'a> {
    options: &'a DoctorOptions,
    given: GivenConfig<'a>,
    broker: Option<Layout>,
    /// True if a repair folder has its 0.3.0 name. Whether it is renamed depends on the Kafka
    /// version.
    has_old_repair_folder: bool,
}

impl<'a> RepairFlags<'a> {
    /// Drops each option that makes no difference. `inferred` is the broker that the files suggest.
    pub(super) fn new(options: &'a DoctorOptions, node: &NodeOnDisk, inferred: Layout) -> Self {
        let mut given = assumptions::given(options);
        let assumed = Startup::infer(node, given);
        let mut omit_if_redundant = |clear: fn(&mut GivenConfig<'a>)| {
            let mut reduced = given;
            clear(&mut reduced);
            if Startup::infer(node, reduced).has_same_config(&assumed) {
                given = reduced;
            }
        };
        omit_if_redundant(|given| given.voters = &[]);
        omit_if_redundant(|given| given.node_id = None);
        // These two options also decide which directories may be nested, and that happens before
        // anything is inferred.
        let outer = nesting(options).outer;
        if outer != AllowedParents::All {
            omit_if_redundant(|given| given.roles = None);
        }
        if outer != AllowedParents::Metadata || options.paths.len() == 1 {
            omit_if_redundant(|given| given.metadata_holds_partitions = None);
        }
        // If the directories disagree on the cluster id, only the given id says which one is right.
        let mut stored = node.facts.formatted().peekable();
        if stored.peek().is_some()
            && stored.all(|(_, properties)| Some(properties.cluster_id_text()) == given.cluster_id)
        {
            given.cluster_id = None;
        }
        Self {
            options,
            given,
            has_old_repair_folder: assumed
                .log_dirs()
                .any(|directory| directory.disk.listing.has(OLD_ASIDE)),
            broker: options.broker.filter(|named| *named != inferred),
        }
    }

    /// Returns the command line for one repair. `ignored` has the codes for `--ignore`.
    pub(super) fn line(&self, offer: &Offer, ignored: &[String]) -> Option<String> {
        let work = &offer.work;
        let paths = self.options.paths.as_slice();
        let first = paths.first().map(String::as_str);
        let (metadata_directory, directories) = match self.given.metadata_holds_partitions {
            None => (None, paths),
            Some(true) => (first, paths),
            Some(false) => (first, paths.get(1..)?),
        };
        let line = RepairCommand {
            program: self.options.program.as_deref().unwrap_or("krabka-format"),
            id: offer.id,
            consent: offer.consent,
            flags: &self.flags(work, ignored),
            needs_mount: work.needs_mount,
            metadata_directory,
            directories,
        };
        line.render()
    }

    fn flags(&self, work: &Work, ignored: &[String]) -> Vec<Flag> {
        let given = self.given;
        let mut flags = Vec::new();
        if self.options.is_deep {
            flags.push(Flag {
                long: "deep",
                short: 'd',
                value: None,
            });
        }
        let mut add = |long, short, value: Option<String>| {
            if value.is_some() {
                flags.push(Flag { long, short, value });
            }
        };
        add("broker", 'b', self.broker.map(broker_name));
        // Only these two repairs depend on the Kafka version.
        if self.has_old_repair_folder
            || work
                .entry_paths()
                .any(|entry_path| entry_path.name() == BOOTSTRAP_CHECKPOINT)
        {
            add("kafka-version", 'k', given.kafka.map(KafkaVersion::name));
        }
        add("roles", 'r', given.roles.and_then(role_names));
        add("node-id", 'n', given.node_id.map(|id| id.to_string()));
        add("cluster-id", 't', given.cluster_id.map(String::from));
        add("voters", 'v', comma_separated(given.voters));
        add("ignore", 'i', comma_separated(ignored));
        flags
    }
}

/// Lists the `--ignore` codes that occur in the result. `repair` needs them, because ignoring a
/// finding can reveal further ones.
pub(super) fn ignored_codes_found(options: &DoctorOptions, groups: &[Group]) -> Vec<String> {
    let codes = options.ignored.iter();
    let found = codes.filter(|code| groups.iter().any(|group| group.entry.code == **code));
    found.map(|code| code.name().into()).collect()
}

fn broker_name(broker: Layout) -> String {
    match broker {
        Layout::Kafka => "kafka".into(),
        Layout::Krabka => "krabka".into(),
    }
}

fn role_names(roles: Roles) -> Option<String> {
    match (roles.is_broker, roles.is_controller) {
        (true, true) => Some("broker,controller".into()),
        (true, false) => Some("broker".into()),
        (false, true) => Some("controller".into()),
        (false, false) => None,
    }
}

fn comma_separated(items: &[impl ToString]) -> Option<String> {
    let texts: Vec<String> = items.iter().map(ToString::to_string).collect();
    (!texts.is_empty()).then(|| texts.join(","))
}
