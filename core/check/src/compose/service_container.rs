//! Decides whether a Compose service may run a Kafka node, and builds its [`ContainerSpec`].

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::image_table::traits::SHARED_CONFIG;
use krabka_format_config::images::bitnami::names::MOUNTED_CONFIG;
use krabka_format_config::mask::is_name_of_secret;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::dockerfile::{self, Builders, BuiltImage};
use super::service::{ScopedValue, Service};
use super::variables::Environment;
use super::{fields, mounts, runtime};
use crate::container::files::FileCache;
use crate::container::mounts::{Mount, Mounts};
use crate::container::reference::KafkaImage;
use crate::container::text::{PartialText, Variables, is_set};
use crate::container::yaml::Yaml;
use crate::deployment::command::Argument;
use crate::deployment::container_spec::{ContainerSpec, has_node_variables, image_unknown};
use crate::deployment::env_references::EnvReferences;
use crate::deployment::influence::Influence;
use crate::shell::HostNames;

declare_rules! {
    fn dollar_in_secret(name: &str) {
        name: "compose/dollar-in-secret",
        code: ValueAsTyped,
        check: Note,
        message: "{name} contains a $, so Compose reads the text after it as a variable, which \
                  is not set.",
        help: "Set that variable. If the $ is part of the secret, write $$.",
    }

    fn service_incomplete() {
        name: "compose/only-a-part",
        code: NotChecked,
        check: Note,
        message: "not checked: the service looks incomplete, as if another file or service adds \
                  settings to it.",
        advice: "Pass all files of the project with -f, in the same order as for Compose.",
    }

    fn no_image() {
        name: "compose/no-image",
        code: NotChecked,
        check: Note,
        message: "not checked: the service has no image.",
        help: "Check the output of `docker compose config` for all files of the project.",
    }

    fn image_needs(variable: &str) {
        name: "compose/image-needs",
        code: NotChecked,
        check: Note,
        message: "not checked: its image needs the variable {variable}.",
        advice: "Set the variable in the environment or in .env, or give it a default.",
    }
}

/// The facts about a service that depend on the rest of its project.
pub(super) struct ProjectContext<'a> {
    pub(super) host: &'a HostNames,
    /// True if the service's file is valid only together with another, which may set more
    /// variables.
    pub(super) is_fragment: bool,
    /// True if another service starts only once this one is healthy.
    pub(super) is_awaited: bool,
    /// The definitions of the project's volumes.
    pub(super) volumes: &'a BTreeMap<&'a str, Vec<ScopedValue>>,
    /// The volumes that the project creates, and that only one service mounts.
    pub(super) unshared_volumes: &'a BTreeSet<String>,
    pub(super) builders: &'a Builders<'a>,
}

/// Returns the container of a service, or `None` if it runs no node. Fails if the service may run a
/// node but cannot be analysed.
pub(super) fn read_container(
    service: &Service,
    project: &ProjectContext<'_>,
    files: &mut FileCache<'_>,
) -> Result<Option<ContainerSpec>, Diagnostic> {
    let image = service.last("image").map(|image| image.text(files));
    let image = image.transpose()?;
    let builder = project.builders.of(service, image.as_ref());
    let built = builder.and_then(|it| dockerfile::read(it, files));
    let built = built.unwrap_or_default();
    // With `build`, `image` only names the result.
    let reference = match &image {
        Some(image) if builder.is_none() => KafkaImage::parse(&image.text),
        _ => built.base,
    };
    let command = read_command(service, &built, files);
    if reference.is_none() && !command.as_ref().is_ok_and(ServiceCommand::starts_kafka) {
        return unknown_image_note(service, files).map_or(Ok(None), Err);
    }
    let command = command?;
    let mut environment = Environment::read(service, files)?;
    let mut not_checked_notes = environment.unread.clone();
    not_checked_notes.extend(service.unread_definition.clone());
    let is_incomplete = project.is_fragment || is_template(service, &environment);
    let influence =
        if is_incomplete || service.unread_definition.is_some() || built.may_change_script {
            Influence::Anything
        } else if environment.unread.is_empty() {
            Influence::Nothing
        } else {
            Influence::AddsKeys
        };
    if is_incomplete {
        not_checked_notes.push(service_incomplete().at(&service.place));
    }
    let mut findings = field_and_secret_notes(service, project, &environment, files);
    if let Some(name) = image.and_then(|image| image.missing_variable("image"))
        && let Some(field) = service.last("image")
    {
        findings.push(image_needs(&name).at(&field.yaml.place));
    }
    let mut runtime = runtime::read(service, project.is_awaited, files, &mut findings);
    let mounts = all_mounts(service, built.copies, project, files, &mut findings)?;
    for (name, assignment) in built.variables {
        environment.variables.entry(name).or_insert(assignment);
    }
    if runtime.security.user.is_none() {
        runtime.security.user = built.security.user;
        runtime.security.group = built.security.group;
    }
    runtime.has_changed_image = !built.not_checked_notes.is_empty();
    if built.may_change_script {
        not_checked_notes.extend(built.not_checked_notes);
    } else {
        findings.extend(built.not_checked_notes);
    }
    Ok(Some(ContainerSpec {
        place: service.place.clone(),
        image: image_name(service),
        reference,
        command: command.arguments,
        command_place: command.place,
        variables: environment.variables,
        host: project.host.clone(),
        mounts,
        looks_like_server: reference.is_some() && service.last("ports").is_some(),
        runtime,
        service_variables: Variables::new(),
        references: EnvReferences::default(),
        chart: None,
        influence,
        not_checked_notes,
        findings,
    }))
}

/// Returns the mounts of a service, on top of the files that its Dockerfile copies.
fn all_mounts(
    service: &Service,
    copies: Vec<(String, Mount)>,
    project: &ProjectContext<'_>,
    files: &FileCache<'_>,
    findings: &mut Vec<Diagnostic>,
) -> Result<Mounts, Diagnostic> {
    let mut mounts = Mounts::default();
    for (target, copy) in copies {
        mounts.add(&target, copy);
    }
    mounts::add_all(service, files, &mut mounts, findings)?;
    for directory in [SHARED_CONFIG, MOUNTED_CONFIG] {
        if let Some(name) = mounts::volume_at(service, directory, files)
            && project.unshared_volumes.contains(&name)
        {
            // No other service can write a `server.properties` to this volume.
            mounts.mark_empty(directory);
        }
    }
    // A hook may run as root, and a driver may choose the owner.
    let has_hook = service
        .last("pre_start")
        .or(service.last("post_start"))
        .is_some();
    let has_no_options = |name: &str| {
        let mut definitions = project.volumes.get(name).into_iter().flatten();
        definitions.all(|definition| definition.yaml.pairs().next().is_none())
    };
    for target in mounts.targets().iter().filter(|_| !has_hook) {
        if let Some(name) = mounts::volume_at(service, target, files)
            && project.unshared_volumes.contains(&name)
            && has_no_options(&name)
        {
            mounts.mark_untouched(target);
        }
    }
    Ok(mounts)
}

/// Returns the notes about unchecked fields, and about secrets that an unescaped `$` truncates.
fn field_and_secret_notes(
    service: &Service,
    project: &ProjectContext<'_>,
    environment: &Environment,
    files: &FileCache<'_>,
) -> Vec<Diagnostic> {
    let names = mounts::volume_names(service, files);
    let volumes = names
        .iter()
        .filter_map(|name| project.volumes.get(name.as_str()));
    let volumes: Vec<&Yaml> = volumes
        .flatten()
        .map(|definition| &definition.yaml)
        .collect();
    let mut findings = fields::report_unchecked(service, &volumes);
    for (name, assignment) in &environment.variables {
        if assignment.value.has_stray_dollar() && is_name_of_secret(name) {
            findings.push(dollar_in_secret(name).at(&assignment.place));
        }
    }
    findings
}

fn image_name(service: &Service) -> String {
    match service.last("image") {
        Some(image) if service.last("build").is_none() => {
            image.yaml.text().unwrap_or_default().into()
        }
        _ => "from build".into(),
    }
}

/// The entrypoint and the command of a service.
pub(super) struct ServiceCommand {
    pub(super) arguments: Vec<Argument>,
    pub(super) place: Place,
}

impl ServiceCommand {
    fn starts_kafka(&self) -> bool {
        let mut arguments = self.arguments.iter();
        arguments.any(|argument| argument.value.text.contains("kafka-server-start"))
    }
}

pub(super) fn read_command(
    service: &Service,
    built: &BuiltImage,
    files: &FileCache<'_>,
) -> Result<ServiceCommand, Diagnostic> {
    let mut arguments = Vec::new();
    let mut place = service.place.clone();
    // An entrypoint of the service discards the command of the image.
    let image_default = built
        .command
        .as_ref()
        .filter(|_| service.last("entrypoint").is_none());
    for (key, image_default) in [
        ("entrypoint", built.entrypoint.as_ref()),
        ("command", image_default),
    ] {
        let is_entrypoint = key == "entrypoint";
        let Some(part) = service.last(key) else {
            if let Some(words) = image_default {
                place = words.place.clone();
                arguments.extend(words.value.iter().map(|word| Argument {
                    value: PartialText::new(word.as_str()),
                    first_line: None,
                    is_entrypoint,
                }));
            }
            continue;
        };
        place = part.yaml.place.clone();
        for word in part.one_or_more() {
            let value = word.text(files)?;
            let first_line = word.yaml.first_line;
            if part.yaml.text().is_none() {
                arguments.push(Argument {
                    value,
                    first_line,
                    is_entrypoint,
                });
                continue;
            }
            // Compose splits a string as a shell would, except that `#` does not start a comment.
            let words = shlex::split(&value.text.replace('#', "\u{1}"));
            let words = words.unwrap_or_else(|| Vec::from([value.text.as_str().into()]));
            arguments.extend(words.iter().map(|word| Argument {
                value: value.derive(&word.replace('\u{1}', "#")),
                first_line: None,
                is_entrypoint,
            }));
        }
    }
    Ok(ServiceCommand { arguments, place })
}

/// Returns whether a service seems to be only there for `extends`, perhaps in another file.
fn is_template(service: &Service, environment: &Environment) -> bool {
    let mut words = service.name.split(['-', '_', '.']);
    words.any(|word| matches!(word, "base" | "common" | "template"))
        && !is_set(&environment.variables, "KAFKA_NODE_ID")
        && !is_set(&environment.variables, "KAFKA_CFG_NODE_ID")
}

/// Variables with which the images of other vendors configure a broker.
const BROKER_VARIABLES: [&str; 4] = [
    "KAFKA_ADVERTISED_HOST_NAME",
    "KAFKA_BROKER_ID",
    "KAFKA_CFG_LISTENERS",
    "KAFKA_LISTENERS",
];

/// The words that a broker's image name may consist of. Tools have others, as in `kafka-ui`.
const BROKER_IMAGE_WORDS: [&str; 7] = [
    "apache", "broker", "docker", "kafka", "kraft", "native", "server",
];

/// Returns whether the image is named like Kafka itself, and the service does not look like a
/// client.
fn runs_kafka_image(service: &Service, files: &FileCache<'_>) -> bool {
    let Some(image) = service
        .last("image")
        .and_then(|image| image.text(files).ok())
    else {
        return false;
    };
    let name = image.text.rsplit('/').next().unwrap_or_default();
    let name = name.split([':', '@']).next().unwrap_or_default();
    let has_key = |key| service.last(key).is_some();
    name.contains("kafka")
        && name
            .split(['-', '_'])
            .all(|word| BROKER_IMAGE_WORDS.contains(&word))
        && (has_key("ports") || !(has_key("command") || has_key("entrypoint")))
}

/// Returns the note on a service that may run a node, although its image is not known.
fn unknown_image_note(service: &Service, files: &mut FileCache<'_>) -> Option<Diagnostic> {
    let has_image = service.last("image").or(service.last("build")).is_some();
    if !has_image && service.unread_definition.is_some() {
        return service.unread_definition.clone();
    }
    let image = service.last("image").map(|image| image.text(files));
    let problem = match image.and_then(|image| image.ok()?.missing_variable("image")) {
        Some(name) => image_needs(&name),
        None if has_image => image_unknown(&image_name(service)),
        None => no_image(),
    };
    let mut mounts = Mounts::default();
    let has_mounts = mounts::add_all(service, files, &mut mounts, &mut Vec::new()).is_ok();
    let is_node = Environment::read(service, files).is_ok_and(|environment| {
        has_node_variables(&environment.variables)
            || BROKER_VARIABLES
                .iter()
                .any(|name| is_set(&environment.variables, name))
    }) || runs_kafka_image(service, files)
        || (has_mounts && mounts.has_server_properties());
    is_node.then(|| problem.at(&service.place))
}
