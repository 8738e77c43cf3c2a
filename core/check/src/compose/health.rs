//! Checks that the `healthcheck` of a node can pass, and exists if another service waits for it.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::mask::InService as _;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::networks::Networks;
use super::service::{ScopedValue, Service};
use crate::container::files::FileCache;
use crate::container::reference::KafkaImage;
use crate::deployment::member::Member;
use crate::deployment::probes::ProbeConnection;

declare_rules! {
    fn never_healthy(cause: &Diagnostic, waiting: &str) {
        name: "deployment/never-healthy",
        code: ProbeFails,
        check: Error,
        message: "the healthcheck {cause}, so {waiting} never starts.",
        help: "Point the healthcheck at a broker listener.",
    }

    fn no_healthcheck(waiting: &str) {
        name: "deployment/no-healthcheck",
        code: ProbeFails,
        check: Error,
        message: "{waiting} waits for service_healthy, but the node has no healthcheck, so it \
            never starts.",
        help: "Add or enable a healthcheck, or wait for service_started.",
    }

    fn may_be_unhealthy(cause: &Diagnostic) {
        name: "deployment/may-be-unhealthy",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the healthcheck passes. It {cause}.",
        help: "Point the healthcheck at a broker listener.",
    }
}

/// For each service, the first service that starts only once it is healthy.
pub(super) struct HealthDependents<'a>(BTreeMap<String, &'a Service>);

impl<'a> HealthDependents<'a> {
    pub(super) fn collect(services: &[&'a Service], files: &FileCache<'_>) -> Self {
        let mut waiting = BTreeMap::new();
        for service in services {
            for (name, dependency) in service.dependencies(files) {
                let needs_health = dependency.condition.as_deref() == Some("service_healthy");
                if needs_health && !dependency.is_optional {
                    waiting.entry(name).or_insert(*service);
                }
            }
        }
        Self(waiting)
    }

    pub(super) fn is_awaited(&self, service: &Service) -> bool {
        self.0.contains_key(&service.name)
    }
}

/// The merged `healthcheck` of a service.
pub(super) enum HealthCheck {
    /// The files set no test, so the image decides.
    ImageDefault,
    Disabled,
    /// `disable` needs a variable that is not set.
    Unknown,
    Test(ScopedValue),
}

impl HealthCheck {
    pub(super) fn from_service(service: &Service, files: &FileCache<'_>) -> Self {
        let disable = service.last_at(&["healthcheck", "disable"]);
        match disable.map_or(Some(false), |disable| disable.boolean(files)) {
            None => return Self::Unknown,
            Some(true) => return Self::Disabled,
            Some(false) => {}
        }
        let Some(test) = service.last_at(&["healthcheck", "test"]) else {
            return Self::ImageDefault;
        };
        match test.yaml.items() {
            [first, ..] if first.text() == Some("NONE") => Self::Disabled,
            _ => Self::Test(test),
        }
    }
}

/// Returns the finding about the health check of `service`, which runs `member`.
pub(super) fn check(
    service: &Service,
    member: &Member,
    waiting: &HealthDependents<'_>,
    networks: &Networks,
    files: &FileCache<'_>,
) -> Option<Diagnostic> {
    let waiting = waiting.0.get(service.name.as_str());
    let test = match HealthCheck::from_service(service, files) {
        HealthCheck::Test(test) => test,
        HealthCheck::Unknown => return None,
        // The known images have no health check, but a Dockerfile or another file may add one.
        HealthCheck::ImageDefault
            if networks.may_have_unknown_names || !has_known_image(service, files) =>
        {
            return None;
        }
        HealthCheck::ImageDefault | HealthCheck::Disabled => {
            let place = service
                .place
                .clone()
                .in_service(member.node.service.as_ref());
            return Some(no_healthcheck(&waiting?.name).at(&place));
        }
    };
    let words = test.one_or_more().map(|word| word.known(files));
    let words: Vec<String> = words.collect::<Option<_>>()?;
    let probe = ProbeConnection::from_command(&words.join(" "))?;
    let failure = probe.failure(member, networks.is_alone(&member.placement), networks)?;
    let problem = match waiting {
        Some(waiting) if failure.is_certain => never_healthy(&failure.cause, &waiting.name),
        _ => may_be_unhealthy(&failure.cause),
    };
    let place = test.yaml.place.in_service(member.node.service.as_ref());
    Some(problem.at(&place))
}

fn has_known_image(service: &Service, files: &FileCache<'_>) -> bool {
    let image = service.last("image").and_then(|image| image.known(files));
    service.last("build").is_none() && image.is_some_and(|name| KafkaImage::parse(&name).is_some())
}
