//! Whether the `healthcheck` of a node can pass.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Problem;

use super::placement::Networks;
use super::service::Service;
use crate::container::files::FileCache;
use crate::container::reference::Reference;
use crate::deployment::member::Member;
use crate::deployment::probes::Probe;
use crate::rule::declare_rules;

declare_rules! {
    fn never_healthy(cause: &Problem, waiting: &str) {
        name: "deployment/never-healthy",
        code: ProbeFails,
        severity: Error,
        message: "the healthcheck {cause}, so {waiting} never starts.",
        help: "Point the healthcheck at a broker listener.",
    }

    fn no_healthcheck(waiting: &str) {
        name: "deployment/no-healthcheck",
        code: ProbeFails,
        severity: Error,
        message: "{waiting} waits for service_healthy, but the node has no healthcheck, so it \
            never starts.",
        help: "Add a healthcheck, or wait for service_started.",
    }

    fn may_be_unhealthy(cause: &Problem) {
        name: "deployment/may-be-unhealthy",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the healthcheck passes. It {cause}.",
        help: "Point the healthcheck at a broker listener.",
    }
}

/// For each node, the first service that waits for its health.
pub(super) struct Waiting<'a>(BTreeMap<&'a str, &'a Service>);

impl<'a> Waiting<'a> {
    pub(super) fn of(
        services: &[&'a Service],
        nodes: &'a BTreeSet<String>,
        files: &FileCache<'_>,
    ) -> Self {
        let mut waiting = BTreeMap::new();
        for service in services {
            for list in service.merged("depends_on") {
                for node in list.yaml.pairs().filter_map(|(name, _)| nodes.get(name)) {
                    if waits_for_health(service, node, files) {
                        waiting.entry(node.as_str()).or_insert(*service);
                    }
                }
            }
        }
        Self(waiting)
    }
}

/// Returns the finding about the health check of `service`, which runs `member`.
pub(super) fn judge(
    service: &Service,
    member: &Member,
    waiting: &Waiting<'_>,
    networks: &Networks,
    files: &FileCache<'_>,
) -> Option<ConfigFinding> {
    let checks = service.merged("healthcheck");
    let last = |key| checks.iter().rev().find_map(|check| check.get(key));
    let waiting = waiting.0.get(service.name.as_str());
    // The known images have no health check, but a Dockerfile or another file may add one.
    if checks.is_empty() && service.last("build").is_none() && !networks.has_other_names {
        let place = (service.place.clone()).in_service(member.node.service.as_ref());
        Reference::parse(&service.last("image")?.known(files)?)?;
        let problem = no_healthcheck(&waiting?.name);
        return Some(ConfigFinding::new(&place, problem));
    }
    if last("disable").is_some_and(|disable| disable.switch(files) != Some(false)) {
        return None;
    }
    let test = last("test")?;
    let words = test.one_or_more().map(|word| word.known(files));
    let words: Vec<String> = words.collect::<Option<_>>()?;
    let probe = Probe::of_command(&words.join(" "))?;
    let failure = probe.failure(member, networks.is_alone(&member.placement), networks)?;
    let problem = match waiting {
        Some(waiting) if failure.is_certain => never_healthy(&failure.cause, &waiting.name),
        _ => may_be_unhealthy(&failure.cause),
    };
    let place = test.yaml.place.in_service(member.node.service.as_ref());
    Some(ConfigFinding::new(&place, problem))
}

fn waits_for_health(service: &Service, name: &str, files: &FileCache<'_>) -> bool {
    let mut lists = service.merged("depends_on").into_iter().rev();
    let condition = lists.find_map(|list| list.get(name)?.get("condition")?.known(files));
    condition.as_deref() == Some("service_healthy")
}
