//! Which services run a node, and whether their keys can be known.

use super::command::{Command, Runs};
use super::files::Files;
use super::mounts::Mounts;
use super::node::{Node, Reviewed};
use super::reference::{Reference, Release};
use super::service::Service;
use super::variables::Environment;
use crate::config::dialect::Dialect;
use crate::problems::configuration::compose as problem;
use crate::rules::configuration::ConfigFinding;

/// The variables that only a node has, whatever its image is.
const OF_A_NODE: [&str; 6] = [
    "KAFKA_PROCESS_ROLES",
    "KAFKA_CFG_PROCESS_ROLES",
    "KAFKA_ADVERTISED_LISTENERS",
    "KAFKA_CFG_ADVERTISED_LISTENERS",
    "KAFKA_NODE_ID",
    "KAFKA_CFG_NODE_ID",
];

/// What is known about all services of a file.
#[derive(Clone, Copy)]
pub(super) struct Context {
    /// The rules for an image whose tag names no release.
    pub(super) dialect: Dialect,
    /// True if Compose takes the file only together with another, which may set more variables.
    pub(super) is_fragment: bool,
}

/// Reviews a service. Returns `None` if it runs no node, and fails if its keys are not known.
pub(super) fn review(
    service: &Service,
    machine: &str,
    context: Context,
    files: &mut Files<'_>,
) -> Result<Option<Reviewed>, ConfigFinding> {
    let image = service.last("image").map(|image| image.text(files));
    let reference = image
        .transpose()?
        .and_then(|image| Reference::parse(&image.text));
    // What `build` makes only has the name of the image.
    let reference = match reference {
        Some(reference) if service.last("build").is_none() => reference,
        _ => return of_other_image(service, files).map_or(Ok(None), Err),
    };
    let (command, environment) = (
        Command::of(service, files)?,
        Environment::of(service, files)?,
    );
    // A client needs no published port.
    if command.runs == Runs::Other && !is_of_node(&environment) && service.last("ports").is_none() {
        return Ok(None);
    }
    let dialect = match reference.release {
        Release::Known(dialect) => dialect,
        Release::NotNamed => context.dialect,
        Release::Other => {
            return Err(ConfigFinding::new(
                &service.place,
                problem::release_unknown(),
            ));
        }
    };
    let mut gaps = environment.unread.clone();
    gaps.extend(service.unread_base.clone());
    if context.is_fragment || is_template(service, &environment) {
        gaps.push(ConfigFinding::new(&service.place, problem::only_a_part()));
    }
    let node = Node {
        place: service.place.clone(),
        image: reference.image,
        dialect,
        mounts: Mounts::of(service, files)?,
        command,
        environment,
        gaps,
    };
    node.review(machine, files).map(Some)
}

fn is_of_node(environment: &Environment) -> bool {
    OF_A_NODE.iter().any(|name| environment.has(name))
}

/// Returns whether a service seems to be only there for `extends`, perhaps in another file.
fn is_template(service: &Service, environment: &Environment) -> bool {
    let mut words = service.name.split(['-', '_', '.']);
    words.any(|word| matches!(word, "base" | "common" | "template"))
        && !environment.has("KAFKA_NODE_ID")
        && !environment.has("KAFKA_CFG_NODE_ID")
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
        None if has_image => problem::image_unknown(),
        None => problem::no_image(),
    };
    let is_node = Environment::of(service, files).is_ok_and(|found| is_of_node(&found));
    is_node.then(|| ConfigFinding::new(&service.place, why))
}
