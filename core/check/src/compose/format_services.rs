//! Checks the *format services* of a compose file: the services that run `krabka-format`, and that
//! a node waits for with `depends_on`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_config::mask::InService as _;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::dockerfile::BuiltImage;
use super::service::Service;
use super::variables::Environment;
use super::volume_names::VolumeNames;
use super::{fields, mounts, runtime, service_container};
use crate::container::files::FileCache;
use crate::container::mounts::Mounts;
use crate::deployment::cross_node::{Deployment, display_name};
use crate::deployment::format::{
    self, ContainerProcess, FORMATTER_UID, FormatContainer, FormatterImage, image_name,
    runtime_unknown,
};
use crate::deployment::krabka;
use crate::deployment::versioned::Host;
use crate::format_command::{FormatVariables, Formatter, program_name};

declare_rules! {
    fn not_awaited(name: &str) {
        name: "formatter/not-awaited",
        code: NotChecked,
        check: Note,
        message: "not checked: whether formatting finishes before a node starts.",
        help: "Add {name} to the node's depends_on, with condition: \
               service_completed_successfully.",
    }

    fn restarted() {
        name: "formatter/restarted",
        code: NotChecked,
        check: Note,
        message: "not checked: this format service, which Docker restarts whenever it exits.",
        help: "Remove its restart policy.",
    }

    fn krabka_names() {
        name: "formatter/krabka-names",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the hosts of the initial controllers resolve to the \
                  krabka brokers.",
        advice: "Verify that each host in --initial-controllers resolves to its broker.",
    }
}

struct FormatService<'a> {
    service: &'a Service,
    format: FormatContainer,
}

/// The format services of a project.
#[derive(Default)]
pub(super) struct FormatServices<'a> {
    by_service: BTreeMap<&'a str, FormatService<'a>>,
    /// The names of the format services that a node waits for.
    awaited: BTreeSet<&'a str>,
}

fn service_image(service: &Service, files: &FileCache<'_>) -> Option<String> {
    Some(String::clone(
        &service.last("image")?.text(files).ok()?.text,
    ))
}

fn service_image_name(service: &Service, files: &FileCache<'_>) -> Option<String> {
    Some(image_name(&service_image(service, files)?).into())
}

/// Returns whether a service runs krabka's own formatter.
fn runs_formatter_of_krabka(service: &Service, files: &FileCache<'_>) -> bool {
    let program = || {
        let command =
            service_container::read_command(service, &BuiltImage::default(), files).ok()?;
        command
            .arguments
            .into_iter()
            .next()
            .filter(|word| word.is_entrypoint)
    };
    service_image_name(service, files).is_some_and(|name| format::is_krabka(&name))
        && program().is_some_and(|word| program_name(&word.value.text) == "krabka-format")
}

fn formatter_image(service: &Service, files: &FileCache<'_>) -> Option<FormatterImage> {
    FormatterImage::from_image_name(&service_image_name(service, files)?)
}

/// Reads the command, mounts and user of a service, and reports its unchecked fields.
fn read_process(
    service: &Service,
    image_uid: Option<u32>,
    files: &FileCache<'_>,
    findings: &mut Vec<Diagnostic>,
) -> Result<ContainerProcess, Diagnostic> {
    let command = service_container::read_command(service, &BuiltImage::default(), files)?;
    let mut mounts = Mounts::default();
    mounts::add_all(service, files, &mut mounts, findings)?;
    findings.extend(fields::report_unchecked(service, &[]));
    let security = runtime::read(service, false, files, findings).security;
    Ok(ContainerProcess {
        words: (command.arguments.into_iter().map(|argument| argument.value)).collect(),
        overrides_entrypoint: service.last("entrypoint").is_some(),
        place: command.place,
        mounts,
        user: format::effective_uid(&security, image_uid),
        variables: FormatVariables::NONE,
        image: service_image(service, files).unwrap_or_default(),
    })
}

fn report(findings: Vec<Diagnostic>, service: &Service, deployment: &mut Deployment) {
    let name = display_name(&service.name);
    for finding in findings {
        deployment
            .cluster
            .add_finding(&finding.in_service(Some(&name)));
    }
}

/// Parses and checks one format service. Returns `None` if it runs `doctor`.
fn read_format(
    service: &Service,
    formatter: &dyn Formatter,
    files: &mut FileCache<'_>,
    findings: &mut Vec<Diagnostic>,
) -> Result<Option<FormatContainer>, Diagnostic> {
    let mut process = read_process(service, Some(FORMATTER_UID), files, findings)?;
    process.variables = FormatVariables::of(&Environment::readable_variables(service, files));
    let at_service = |problem: Diagnostic| problem.at(&service.place);
    let image = formatter_image(service, files);
    if image.is_some_and(|image| image != FormatterImage::Native) {
        findings.push(at_service(runtime_unknown()));
    }
    if let Some(problem) = image.and_then(|image| image.check_entrypoint(&process)) {
        return Err(at_service(problem));
    }
    let restart = service
        .last("restart")
        .and_then(|policy| policy.known(files));
    if matches!(restart.as_deref(), Some("always" | "unless-stopped")) {
        findings.push(at_service(restarted()));
    }
    FormatContainer::read(process, &display_name(&service.name), formatter, findings)
}

impl<'a> FormatServices<'a> {
    pub(super) fn read(
        services: &[&'a Service],
        formatter: &dyn Formatter,
        files: &mut FileCache<'_>,
        deployment: &mut Deployment,
    ) -> Self {
        let mut formats = Self::default();
        for service in services {
            if formatter_image(service, files).is_none()
                && !runs_formatter_of_krabka(service, files)
            {
                continue;
            }
            let mut findings = Vec::new();
            match read_format(service, formatter, files, &mut findings) {
                Ok(Some(format)) => {
                    formats
                        .by_service
                        .insert(&service.name, FormatService { service, format });
                }
                Ok(None) => {}
                Err(error) => findings.push(error),
            }
            report(findings, service, deployment);
        }
        formats
    }

    /// Returns the format service that must complete before `node` starts, and marks it as awaited.
    pub(super) fn awaited_by(
        &mut self,
        node: &Service,
        files: &FileCache<'_>,
    ) -> Option<&FormatContainer> {
        if self.by_service.is_empty() {
            return None;
        }
        let mut dependencies = node.dependencies(files).into_iter();
        let (name, FormatService { format, .. }) =
            dependencies.find_map(|(name, dependency)| {
                let condition = dependency.condition.as_deref();
                let format = self.by_service.get_key_value(name.as_str());
                format.filter(|_| condition == Some("service_completed_successfully"))
            })?;
        self.awaited.insert(name);
        Some(format)
    }

    /// Checks a krabka broker that waits for a format service. Returns whether `service` is one.
    pub(super) fn add_krabka(
        &mut self,
        service: &Service,
        volume_names: Option<&VolumeNames>,
        files: &mut FileCache<'_>,
        deployment: &mut Deployment,
    ) -> bool {
        if self.by_service.is_empty()
            || !service_image_name(service, files).is_some_and(|name| format::is_krabka(&name))
        {
            return false;
        }
        let Some(format) = self.awaited_by(service, files) else {
            return false;
        };
        let mut findings = Vec::new();
        let broker = read_process(service, None, files, &mut findings);
        match broker.and_then(|broker| Ok((broker, Environment::read(service, files)?))) {
            Ok((broker, environment)) => {
                let broker = krabka::Broker {
                    process: &broker,
                    variables: &environment.variables,
                    own_name: Some(&service.name),
                };
                findings.extend(krabka::check(format, &broker, files));
                findings.extend(environment.unread);
                if format.initial_voters().voters.len() > 1 {
                    findings.extend(format.findings([krabka_names()]));
                }
                deployment.add_krabka(volume_names.and_then(|names| {
                    let settings = broker.settings(files);
                    let describe = |host: &Host<'_>| host.krabka(broker.process, &settings, format);
                    names.with_host(service, broker.process.user, files, describe)
                }));
            }
            Err(error) => findings.push(error),
        }
        report(findings, service, deployment);
        true
    }

    /// Reports the format services that no node waits for, and compares those of each cluster.
    pub(super) fn finish(self, files: &FileCache<'_>, deployment: &mut Deployment) {
        let mut clusters = BTreeMap::<_, Vec<FormatContainer>>::new();
        for (name, FormatService { service, format }) in self.by_service {
            if !self.awaited.contains(name) {
                let not_checked = not_awaited(name).at(&service.place);
                report(Vec::from([not_checked]), service, deployment);
            }
            let id = format
                .request()
                .cluster_id()
                .map(|given| given.id.to_string());
            let profiles: Vec<_> = service.names("profiles", files).into_keys().collect();
            clusters.entry((id, profiles)).or_default().push(format);
        }
        for formats in clusters.into_values() {
            for finding in format::check_cluster(formats.into_iter(), false) {
                deployment.cluster.add_finding(&finding);
            }
        }
    }
}
