//! `--from-environment`: derives the configuration that a container image's startup script would
//! write.
//!
//! This program replaces that script, so checks that only the script makes do not apply.

use std::ffi::OsString;

use krabka_format_config::image_table::Image;
use krabka_format_config::images::{Container, Translation, Variable, run_script};
use krabka_format_config::mask::input_name;
use krabka_format_config::properties::Dialect;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use krabka_format_formatter::internal::shown::Refused;
use zeroize::Zeroizing;

use super::context::CommandContext;

fn usage_error(text: impl std::fmt::Display) -> Diagnostic {
    Diagnostic::new(Code::Usage, text).stricter_than_kafka()
}

fn image(context: &CommandContext<'_>) -> Result<Image, Diagnostic> {
    let Some(name) = context.node.image.as_deref() else {
        return Ok(Image::Apache);
    };
    let found = Image::ALL.into_iter().find(|image| image.name() == name);
    found.ok_or_else(|| {
        let name = Refused(name);
        let known = Image::ALL.map(Image::name).join(", ");
        usage_error(format!("argument --image: '{name}' is not one of {known}"))
    })
}

fn variables(environment: &[(OsString, OsString)]) -> Vec<Variable> {
    let variable = |(position, (name, value)): (usize, &(OsString, OsString))| {
        let name = name.to_string_lossy();
        let value = value.to_str();
        let place = Place::Variable {
            position,
            name: input_name(name.as_ref().into()),
        };
        Variable::at(
            place,
            name.into(),
            value.map(|text| Zeroizing::new(text.into())),
        )
    };
    environment.iter().enumerate().map(variable).collect()
}

/// Translates the environment to configuration keys, as the chosen image's script does.
pub(crate) fn translation(
    context: &CommandContext<'_>,
    dialect: Dialect,
) -> Result<Translation, Diagnostic> {
    let no_environment =
        || usage_error("--from-environment: this program was given no list of variables");
    let variables = variables(context.environment.ok_or_else(no_environment)?);
    let mut container = Container::at(&Place::Defaults, &variables);
    container.files = Some(context);
    container.omits_default_passwords = context.node.is_written;
    let translation = run_script(image(context)?, dialect, &container)
        .map_err(Diagnostic::stricter_than_kafka)?;
    if !translation.is_complete {
        return Err(usage_error(
            "--from-environment: cannot tell how the image's startup script uses these \
             variables. Pass --config instead.",
        ));
    }
    Ok(translation)
}

/// The cluster id of a command.
pub(crate) struct ClusterId {
    pub(crate) text: String,
    /// True if the user gave no id, and this is the image's built-in default.
    pub(crate) is_default: bool,
}

/// Returns the value of `--cluster-id`, or else the id in the environment with
/// `--from-environment`.
pub(crate) fn cluster_id(
    context: &CommandContext<'_>,
    dialect: Dialect,
) -> Result<Option<ClusterId>, Diagnostic> {
    let given = context.node.cluster_id.as_deref();
    if given.is_some() || !context.node.is_from_environment {
        return Ok(given.map(|text| ClusterId {
            text: text.into(),
            is_default: false,
        }));
    }
    let Some(variable) = translation(context, dialect)?.cluster_id else {
        return Ok(None);
    };
    let not_utf8 = || usage_error(format!("{} is not UTF-8", variable.name));
    Ok(Some(ClusterId {
        text: variable.value.as_deref().ok_or_else(not_utf8)?.clone(),
        is_default: variable.place == Place::Defaults,
    }))
}

/// Returns the error for a format that needs a cluster id, but finds none in the environment.
pub(crate) fn cluster_id_not_set(context: &CommandContext<'_>) -> Diagnostic {
    let name = match image(context) {
        Ok(Image::Bitnami) => "KAFKA_CLUSTER_ID",
        _ => "CLUSTER_ID",
    };
    usage_error(format!("{name} is not set. Set it, or pass --cluster-id."))
}
