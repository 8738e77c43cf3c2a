//! `--from-environment`: the keys that the start script of an image would write.
//!
//! This program takes the place of the script, so the script's own refusals do not hold.

use std::ffi::OsString;

use krabka_format_check::image_table::Image;
use krabka_format_check::images::{Container, Translation, Variable, run_script};
use krabka_format_check::properties::{Dialect, Refusal};
use krabka_format_disks::config_finding::Place;
use krabka_format_formatter::Code;
use krabka_format_formatter::shown::Refused;
use zeroize::Zeroizing;

use super::call::Call;

fn usage(text: impl std::fmt::Display) -> Refusal {
    Refusal::new(Code::Usage, text).only_ours()
}

fn image(call: &Call<'_>) -> Result<Image, Refusal> {
    let Some(name) = call.node.image.as_deref() else {
        return Ok(Image::Apache);
    };
    let found = Image::ALL.into_iter().find(|image| image.name() == name);
    found.ok_or_else(|| {
        let (name, known) = (Refused(name), Image::ALL.map(Image::name).join(", "));
        usage(format!("argument --image: '{name}' is not one of {known}"))
    })
}

fn variables(environment: &[(OsString, OsString)]) -> Vec<Variable> {
    let variable = |(position, (name, value)): (usize, &(OsString, OsString))| {
        let (name, value) = (name.to_string_lossy(), value.to_str());
        let place = Place::Variable {
            position,
            name: name.as_ref().into(),
        };
        Variable::at(
            place,
            name.into(),
            value.map(|text| Zeroizing::new(text.into())),
        )
    };
    environment.iter().enumerate().map(variable).collect()
}

/// Does what the script of the chosen image does with the variables of this process.
pub(crate) fn translation(call: &Call<'_>, dialect: Dialect) -> Result<Translation, Refusal> {
    let unlisted = || usage("--from-environment: this program was given no list of variables");
    let variables = variables(call.environment.ok_or_else(unlisted)?);
    let mut container = Container::at(&Place::Defaults, &variables);
    container.files = Some(call);
    let translation = run_script(image(call)?, dialect, &container)
        .map_err(|refused| Refusal::from(refused).only_ours())?;
    if !translation.is_complete {
        return Err(usage(
            "--from-environment: cannot tell how the image's startup script uses these \
             variables. Pass --config instead.",
        ));
    }
    Ok(translation)
}

/// The cluster id of a command.
pub(crate) struct ClusterId {
    pub(crate) text: String,
    /// True if nobody has given an id, and the image has one of its own.
    pub(crate) is_default: bool,
}

/// Returns the id of `--cluster-id`, or else that of the variables if they are asked for.
pub(crate) fn cluster_id(call: &Call<'_>, dialect: Dialect) -> Result<Option<ClusterId>, Refusal> {
    let given = call.node.cluster_id.as_deref();
    if given.is_some() || !call.node.is_from_environment {
        return Ok(given.map(|text| ClusterId {
            text: text.into(),
            is_default: false,
        }));
    }
    let Some(variable) = translation(call, dialect)?.cluster_id else {
        return Ok(None);
    };
    let not_text = || usage(format!("{} is not UTF-8", variable.name));
    Ok(Some(ClusterId {
        text: variable.value.as_deref().ok_or_else(not_text)?.clone(),
        is_default: variable.place == Place::Defaults,
    }))
}

/// Returns the cluster id of a format, which needs one.
pub(crate) fn required_cluster_id(call: &Call<'_>, dialect: Dialect) -> Result<String, Refusal> {
    if let Some(id) = cluster_id(call, dialect)? {
        return Ok(id.text);
    }
    let name = match image(call)? {
        Image::Bitnami => "KAFKA_CLUSTER_ID",
        _ => "CLUSTER_ID",
    };
    Err(usage(format!(
        "{name} is not set. Set it, or pass --cluster-id."
    )))
}
