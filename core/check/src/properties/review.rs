//! All rules about the configuration of one node, for `check` and `doctor`. A format needs fewer:
//! see [`NodeConfig`].

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use krabka_format_disks::config_finding::{ConfigFinding, Place, PlannedBootstrap, Suspicion};
use krabka_format_formatter::Code;
use krabka_format_formatter::format::RunOptions;

use super::dialect::Dialect;
use super::findings::{NeededFiles, NodeFindings};
use super::known::{KnownParts, Outline};
use super::node::NodeConfig;
use super::numbered::{self, RefusedLine};
use super::server_properties::ServerProperties;
use super::storage::Storage;
use super::surroundings::Surroundings;
use super::{persistence, security, values};
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn strict_refusal(code: Words) {
        name: "formatter/strict-refusal",
        code: StrictRefusal,
        severity: Error,
        message: "the format command uses --strict, and fails on the warning {code}.",
        help: "Fix the note with that code, or add --ignore {code} to the format command.",
    }
}

const VOTER_PORT_RULE: &str = "formatter/voter-port-differs";

/// What the keys of a controller do not show.
pub(crate) const FIRST_VOTERS: &str = "the initial controllers of a dynamic quorum";

/// What the rules say about one node.
#[derive(Debug)]
#[non_exhaustive]
pub struct Review {
    /// The roles, listeners, directories and quorum, if they are known and Kafka accepts them.
    pub config: Option<NodeConfig>,
    /// The faults and the notes. The code tells them apart.
    pub findings: Vec<ConfigFinding>,
    /// For programs of commit e6c78285: the same, with the numbers of their lines.
    pub found: Vec<RefusedLine>,
    /// What the disks of the node may decide otherwise than a first start.
    pub(crate) suspicions: Vec<Suspicion>,
    /// What may still stop the node, but was not looked at.
    pub not_checked: BTreeSet<String>,
    pub(crate) dialect: Dialect,
    /// The directories, also if other keys are not known.
    pub(crate) storage: Option<Storage>,
    pub(crate) needed_files: NeededFiles,
}

impl Review {
    /// Applies every rule whose keys are known.
    pub fn of(mut file: ServerProperties<'_>, surroundings: &Surroundings) -> Self {
        Self::of_borrowed(&mut file, surroundings)
    }

    /// Does the same, and takes the notes out of the file.
    pub(super) fn of_borrowed(
        file: &mut ServerProperties<'_>,
        surroundings: &Surroundings,
    ) -> Self {
        let (mut findings, dialect) = (NodeFindings::default(), file.dialect);
        findings.leave_out("the network");
        file.is_complete = surroundings.is_complete;
        let (mut config, mut parts) = (None, None);
        match file.is_complete.then(|| NodeConfig::read(file)) {
            Some(Ok(whole)) => config = Some(whole),
            Some(Err(fault)) if fault.code() != Code::NotChecked => {
                findings.add(fault);
                KnownParts::note_unknown(file, &mut findings);
            }
            Some(Err(note)) => {
                findings.add(note);
                parts = Some(KnownParts::read(file, &mut findings));
            }
            None => {
                findings.leave_out("settings from sources that were not read");
                parts = Some(KnownParts::read(file, &mut findings));
            }
        }
        let outline = config.as_ref().map(NodeConfig::outline);
        let outline = outline.or_else(|| parts.as_ref().map(KnownParts::outline));
        values::review(file, outline, surroundings, &mut findings);
        security::review(file, outline, surroundings, &mut findings);
        let storage = outline.and_then(|node| node.storage).cloned();
        if let Some(node) = outline {
            review_beyond_a_format(file, node, surroundings, &mut findings);
        }
        if let Some(config) = &mut config {
            config.plain_logins = security::sasl::plain_logins(file, config.outline());
            findings.suspicions.extend(config.expected_voters());
        }
        for note in mem::take(&mut file.slips) {
            findings.add(note);
        }
        for note in file.take_findings() {
            findings.add(note);
        }
        Self {
            config,
            found: numbered::lines_of(&findings.found, &findings.suspicions),
            findings: findings.found,
            suspicions: findings.suspicions,
            not_checked: findings.not_checked,
            dialect,
            storage,
            needed_files: findings.needed_files,
        }
    }

    /// Decides the rules that depend on the format, for a command that has not run. `joins` is true
    /// for `--no-initial-controllers`.
    pub fn judge_format(&mut self, bootstrap: &PlannedBootstrap, joins: bool, command: &Place) {
        let Some(config) = &self.config else {
            return;
        };
        let suspicions = mem::take(&mut self.suspicions);
        self.findings
            .extend(config.judge_format(suspicions, bootstrap, command));
        if joins {
            self.findings.extend(config.judge_joining(command));
        }
    }

    /// Does the same for a format in a container. `options` are those of `kafka-storage format`.
    pub(crate) fn judge_deployed_format(
        &mut self,
        bootstrap: &PlannedBootstrap,
        joins: bool,
        options: &RunOptions,
        command: &Place,
    ) {
        self.judge_format(bootstrap, joins, command);
        // The rules of a deployment compare the voters' ports too, and know which ports are forwarded.
        let is_about_port = |found: &ConfigFinding| {
            found
                .rule()
                .is_some_and(|rule| rule.name == VOTER_PORT_RULE)
        };
        self.findings
            .retain(|found| !is_about_port(found) || options.refuses_warning(found.code()));
        self.add_strict_refusals(options, command);
    }

    /// Adds an error for each note on which this `kafka-storage format --strict` fails.
    pub fn add_strict_refusals(&mut self, options: &RunOptions, command: &Place) {
        let is_refused = |found: &&ConfigFinding| {
            found.severity().is_note()
                && found.is_format_warning()
                && options.refuses_warning(found.code())
        };
        let refused = self.findings.iter().filter(is_refused);
        let codes: BTreeSet<Code> = refused.map(ConfigFinding::code).collect();
        for code in codes {
            let problem = strict_refusal(Words(code.name()));
            self.findings.push(ConfigFinding::new(command, problem));
        }
    }
}

/// Applies the rules about listeners, directories and the quorum that do not stop a format.
fn review_beyond_a_format(
    file: &ServerProperties<'_>,
    node: Outline<'_>,
    surroundings: &Surroundings,
    into: &mut NodeFindings,
) {
    into.keep(node.listeners.check_port_range(file, node.roles));
    into.extend(node.listeners.refusal_of_earlier_release(file, node.roles));
    if let Some(storage) = node.storage {
        persistence::review(file, storage, surroundings, into);
    }
    let is_dynamic = node.quorum.is_some_and(|quorum| !quorum.is_static());
    if node.roles.is_controller && is_dynamic && !surroundings.reads_files {
        into.leave_out(FIRST_VOTERS);
    }
}
