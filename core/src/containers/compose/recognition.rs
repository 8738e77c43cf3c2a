//! The container that a service runs, and whether its keys can be known.

use alloc::string::String;
use alloc::vec::Vec;

use super::interpolation::Text;
use super::mounts;
use super::service::Service;
use super::variables::Environment;
use crate::config::surroundings::Runner;
use crate::containers::command::Argument;
use crate::containers::files::Files;
use crate::containers::instance::{Instance, are_of_a_node};
use crate::containers::reference::Reference;
use crate::containers::shell::Host;
use crate::containers::text::{Variables, has};
use crate::mask::is_name_of_secret;
use crate::problems::configuration::compose as problem;
use crate::rules::configuration::{ConfigFinding, Place};

/// Returns the container of a service, unless it runs no node. `is_fragment` is true if Compose takes
/// the file only together with another, which may set more variables.
pub(super) fn instance(
    service: &Service,
    host: &Host,
    is_fragment: bool,
    files: &mut Files<'_>,
) -> Result<Option<Instance>, ConfigFinding> {
    let image = service.last("image").map(|image| image.text(files));
    let reference = image
        .transpose()?
        .and_then(|image| Reference::parse(&image.text));
    // What `build` makes only has the name of the image.
    let reference = reference.filter(|_| service.last("build").is_none());
    let command = command(service, files);
    if reference.is_none() && !command.as_ref().is_ok_and(Command::starts_kafka) {
        return of_other_image(service, files).map_or(Ok(None), Err);
    }
    let (command, environment) = (command?, Environment::of(service, files)?);
    let mut gaps = environment.unread.clone();
    gaps.extend(service.unread_base.clone());
    if is_fragment || is_template(service, &environment) {
        gaps.push(ConfigFinding::new(&service.place, problem::only_a_part()));
    }
    let with_dollar = environment
        .variables
        .iter()
        .filter(|(name, assigned)| assigned.value.has_stray_dollar() && is_name_of_secret(name));
    let findings = with_dollar
        .map(|(name, it)| ConfigFinding::new(&it.place, problem::dollar_in_secret(name)))
        .collect();
    let user = service.last("user").map(|user| user.text(files));
    let user = user.transpose()?;
    Ok(Some(Instance {
        place: service.place.clone(),
        image: image_name(service),
        reference,
        command: command.arguments,
        command_place: command.place,
        variables: environment.variables,
        host: host.clone(),
        mounts: mounts::of(service, files)?,
        seems_a_server: reference.is_some() && service.last("ports").is_some(),
        runs_as_root: user.is_some_and(|user| is_root(&user)),
        runner: Runner::Compose,
        service_variables: Variables::new(),
        draft: None,
        gaps,
        findings,
    }))
}

fn image_name(service: &Service) -> String {
    match service.last("image") {
        Some(image) if service.last("build").is_none() => {
            image.yaml.text().unwrap_or_default().into()
        }
        _ => "from build".into(),
    }
}

fn is_root(user: &Text) -> bool {
    let name = user.known().and_then(|user| user.split(':').next());
    matches!(name, None | Some("0" | "root"))
}

/// The entrypoint and the command of a service.
struct Command {
    arguments: Vec<Argument>,
    place: Place,
}

impl Command {
    fn starts_kafka(&self) -> bool {
        let mut arguments = self.arguments.iter();
        arguments.any(|argument| argument.value.text.contains("kafka-server-start"))
    }
}

fn command(service: &Service, files: &Files<'_>) -> Result<Command, ConfigFinding> {
    let (mut arguments, mut place) = (Vec::new(), service.place.clone());
    for (key, is_entrypoint) in [("entrypoint", true), ("command", false)] {
        let Some(part) = service.last(key) else {
            continue;
        };
        place = part.yaml.place.clone();
        for word in part.one_or_more() {
            let (value, first_line) = (word.text(files)?, word.yaml.first_line);
            if part.yaml.text().is_none() {
                arguments.push(Argument {
                    value,
                    first_line,
                    is_entrypoint,
                });
                continue;
            }
            // Compose splits a text as a shell would, but takes `#` for a letter.
            let words = shlex::split(&value.text.replace('#', "\u{1}"));
            let words = words.unwrap_or_else(|| Vec::from([value.text.as_str().into()]));
            arguments.extend(words.iter().map(|word| Argument {
                value: value.part(&word.replace('\u{1}', "#")),
                first_line: None,
                is_entrypoint,
            }));
        }
    }
    Ok(Command { arguments, place })
}

/// Returns whether a service seems to be only there for `extends`, perhaps in another file.
fn is_template(service: &Service, environment: &Environment) -> bool {
    let mut words = service.name.split(['-', '_', '.']);
    words.any(|word| matches!(word, "base" | "common" | "template"))
        && !has(&environment.variables, "KAFKA_NODE_ID")
        && !has(&environment.variables, "KAFKA_CFG_NODE_ID")
}

/// Returns the note on a service that may run a node, although its image is not known.
fn of_other_image(service: &Service, files: &mut Files<'_>) -> Option<ConfigFinding> {
    let has_image = service.last("image").or(service.last("build")).is_some();
    if !has_image && service.unread_base.is_some() {
        return service.unread_base.clone();
    }
    let image = service.last("image").map(|image| image.text(files));
    let why = match image.and_then(|image| image.ok()?.needed_variable("image")) {
        Some(name) => problem::image_needs(&name),
        None if has_image => problem::image_unknown(&image_name(service)),
        None => problem::no_image(),
    };
    let is_node = Environment::of(service, files)
        .is_ok_and(|found| are_of_a_node(&found.variables))
        || mounts::of(service, files).is_ok_and(|mounts| mounts.has_server_properties());
    is_node.then(|| ConfigFinding::new(&service.place, why))
}
