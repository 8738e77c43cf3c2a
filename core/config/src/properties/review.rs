//! Runs all rules on the configuration of one node, for `check` and `doctor`. A format needs only
//! the rules of [`NodeConfig`].

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use krabka_format_formatter::Code;
use krabka_format_formatter::format::RunOptions;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use krabka_format_formatter::internal::features::KafkaRelease;

use super::dialect::{Dialect, OLDEST_ASSUMED_RELEASE, refusing_since};
use super::findings::{NeededFiles, NodeFindings};
use super::node::NodeConfig;
use super::node_environment::NodeEnvironment;
use super::partial::{ComparableConfig, NodeView, PartialConfig};
use super::security::voter_access::VoterAccess;
use super::server_properties::ServerProperties;
use super::storage::Storage;
use super::{migration, own_addresses, persistence, security, values};
use crate::finding::{PlannedBootstrap, Suspicion};

const VOTER_PORT_RULE: &str = "formatter/voter-port-differs";

/// An entry for the "not checked" list. The format sets these controllers, not the configuration.
pub const UNCHECKED_INITIAL_CONTROLLERS: &str = "the initial controllers of a dynamic quorum";

/// The result of checking one node's configuration.
#[derive(Debug)]
pub struct Review {
    /// The roles, listeners, directories and quorum, if they are known and Kafka accepts them.
    pub config: Option<NodeConfig>,
    /// The known parts, if an unknown is the only reason why `config` is `None`.
    pub partial_config: Option<ComparableConfig>,
    /// The errors and notes, which are distinguished by their codes.
    pub findings: Vec<Diagnostic>,
    /// The findings that depend on the node's disks or on its format command.
    pub suspicions: Vec<Suspicion>,
    /// Descriptions of what was not checked and may still stop the node.
    pub not_checked: BTreeSet<String>,
    pub dialect: Dialect,
    /// The directories. They may be known even if `config` is `None`.
    pub storage: Option<Storage>,
    pub needed_files: NeededFiles,
}

impl Review {
    /// Applies every rule whose keys are known.
    pub fn of(mut file: ServerProperties<'_>, node_environment: &NodeEnvironment) -> Self {
        Self::from_borrowed(&mut file, node_environment)
    }

    /// Like [`Self::of`], but borrows the file. Moves the file's notes into the result.
    pub fn from_borrowed(
        file: &mut ServerProperties<'_>,
        node_environment: &NodeEnvironment,
    ) -> Self {
        let mut findings = NodeFindings::default();
        let dialect = file.dialect;
        findings.mark_unchecked("the network");
        file.is_complete = node_environment.is_complete;
        let mut config = None;
        let mut partial = None;
        match file
            .is_complete
            .then(|| read_for_any_version(file, &mut findings))
        {
            Some(Ok(complete)) => config = Some(complete),
            Some(Err(error)) if error.code() != Code::NotChecked => {
                findings.add(error);
                PartialConfig::report_unknown_values(file, &mut findings);
            }
            Some(Err(note)) => {
                findings.add(note);
                partial = Some(PartialConfig::read(file, &mut findings));
            }
            None => {
                findings.mark_unchecked("settings from sources that were not read");
                partial = Some(PartialConfig::read(file, &mut findings));
            }
        }
        let is_valid = findings.reported.iter().all(|finding| !finding.is_fatal());
        let view = config.as_ref().map(NodeConfig::view);
        let view = view.or_else(|| partial.as_ref().map(PartialConfig::view));
        values::review(file, view, node_environment, &mut findings);
        security::check(file, view, node_environment, &mut findings);
        let storage = view.and_then(|node| node.storage).cloned();
        if let Some(node) = view {
            check_runtime_requirements(file, node, node_environment, &mut findings);
        }
        if let Some(config) = &mut config {
            config.voter_access = VoterAccess::read(file, config.view());
            config.plain_logins = security::sasl::plain_logins(file, config.view());
            config.broker_login = security::broker_login::read(file, config.view());
            let login = config.broker_login.clone().map(Box::new);
            findings
                .suspicions
                .extend(login.map(Suspicion::BrokerLogin));
            findings.suspicions.extend(config.voter_expectations());
            findings.suspicions.extend(config.expect_no_acls());
            for finding in config.review_passwords(file, node_environment) {
                findings.add(finding);
            }
            // The rules about a deployment know which ports of a container are forwarded.
            if node_environment.container.is_none() {
                findings.extend(own_addresses::check_static_voters(file, config));
                findings.extend(own_addresses::check_advertised_port(file, config));
            }
        }
        for note in mem::take(&mut file.edit_notes) {
            findings.add(note);
        }
        for note in file.take_findings() {
            findings.add(note);
        }
        Self {
            config,
            partial_config: partial
                .filter(|_| is_valid)
                .and_then(|partial| partial.into_comparable(file)),
            findings: findings.reported,
            suspicions: findings.suspicions,
            not_checked: findings.not_checked,
            dialect,
            storage,
            needed_files: findings.needed_files,
        }
    }

    /// Checks the configuration against a planned format, whose command is at `command`. `joins` is
    /// true for `--no-initial-controllers`.
    pub fn judge_format(&mut self, bootstrap: &PlannedBootstrap, joins: bool, command: &Place) {
        let Some(config) = &self.config else {
            return;
        };
        let suspicions = mem::take(&mut self.suspicions);
        self.findings
            .extend(config.check_planned_format(suspicions, bootstrap, command));
        if joins {
            self.findings.extend(config.check_join_target(command));
        }
    }

    /// Like [`Self::judge_format`], for a `kafka-storage format` that runs in a container.
    pub fn check_container_format(
        &mut self,
        bootstrap: &PlannedBootstrap,
        joins: bool,
        options: &RunOptions,
        command: &Place,
    ) {
        self.judge_format(bootstrap, joins, command);
        // The deployment rules also compare the voters' ports, and know which ports are forwarded.
        // Keep this less precise finding only if `--strict` would fail on it.
        let is_about_port = |finding: &Diagnostic| finding.rule_name() == Some(VOTER_PORT_RULE);
        self.findings
            .retain(|finding| !is_about_port(finding) || refuses(options, finding));
    }
}

/// Reads the node as the latest Kafka does. If that refuses it and no version is given, an older
/// Kafka may accept it, and then the refusal is only a note.
fn read_for_any_version(
    file: &mut ServerProperties<'_>,
    findings: &mut NodeFindings,
) -> Result<NodeConfig, Diagnostic> {
    let dialect = file.dialect;
    let error = match NodeConfig::read(file) {
        Err(error) if !dialect.is_known && !error.is_not_checked() => error,
        read => return read,
    };
    let mut refusing = Vec::new();
    let mut lenient = None;
    for release in KafkaRelease::all().filter(|release| release.numbers() >= OLDEST_ASSUMED_RELEASE)
    {
        file.dialect.release = release;
        match NodeConfig::read(file) {
            // Versions may word the same refusal differently.
            Err(other) if other.place() == error.place() => refusing.push(release),
            read => lenient = lenient.filter(Result::is_ok).or(Some(read)),
        }
    }
    file.dialect = dialect;
    let Some(read) = lenient else {
        return Err(error);
    };
    let problem = dialect.uncertain_refusal(&refusing, &error.cause());
    let note = problem.at(error.place());
    findings.add(match refusing_since(&refusing) {
        Some(release) => note.with_error_since(release, error),
        None => note,
    });
    read
}

/// Returns whether a finding refuses the first format of a node.
fn refuses(options: &RunOptions, finding: &Diagnostic) -> bool {
    options.refuses(&finding.clone().in_format(true))
}

/// Applies the rules about listeners, directories and the quorum that do not stop a format.
fn check_runtime_requirements(
    file: &ServerProperties<'_>,
    node: NodeView<'_>,
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) {
    findings.ok_or_report(node.listeners.check_port_range(file, node.roles));
    findings.extend(node.listeners.check_older_version_rules(file, node.roles));
    if let Some(storage) = node.storage {
        persistence::review(file, storage, node_environment, findings);
    }
    findings.suspicions.extend(migration::check(file, node));
    let is_dynamic = node.quorum.is_some_and(|quorum| !quorum.is_static());
    if node.roles.is_controller && is_dynamic && !node_environment.reads_files {
        findings.mark_unchecked(UNCHECKED_INITIAL_CONTROLLERS);
    }
}
