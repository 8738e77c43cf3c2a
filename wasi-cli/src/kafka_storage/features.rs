//! `version-mapping` and `feature-dependencies`, which know only the levels of one Kafka.

use krabka_format_check::properties::Refusal;
use krabka_format_formatter::ExitCode;

use super::arguments::{Arguments, Flag};
use crate::commands::configuration::{Call, release};
use crate::commands::features::{print_dependencies, print_levels};

pub(super) fn version_mapping(
    arguments: &Arguments,
    call: &mut Call<'_>,
) -> Result<ExitCode, Refusal> {
    let found = release::find(call)?;
    let given = arguments.get(Flag::Release);
    if let (None, Some(refusal)) = (given, found.why_not_known) {
        return Err(refusal);
    }
    let kafka = Some(found.dialect.release);
    print_levels(kafka, given, call.is_json, call.console)
}

pub(super) fn dependencies(
    arguments: &Arguments,
    call: &mut Call<'_>,
) -> Result<ExitCode, Refusal> {
    let kafka = release::find(call)?.dialect.release;
    let features = arguments.all(Flag::Feature);
    print_dependencies(Some(kafka), features, call.is_json, call.console)
}
