//! `kafka-storage version-mapping` and `feature-dependencies`, limited to the feature levels of the
//! detected Kafka version.

use krabka_format_formatter::ExitCode;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::flags::Flag;

use crate::commands::configuration::{CommandContext, kafka_version};
use crate::commands::features::{print_dependencies, print_levels};
use crate::kafka_arguments::Arguments;

pub(super) fn version_mapping(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> Result<ExitCode, Diagnostic> {
    let found = kafka_version::detect(context)?;
    let given = arguments.get(Flag::Release);
    if let (None, Some(refusal)) = (given, found.why_not_known) {
        return Err(refusal);
    }
    let kafka = Some(found.dialect.release);
    print_levels(kafka, given, context.is_json, context.console)
}

pub(super) fn dependencies(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> Result<ExitCode, Diagnostic> {
    let kafka = kafka_version::detect(context)?.dialect.release;
    let features = arguments.all(Flag::Feature);
    print_dependencies(Some(kafka), features, context.is_json, context.console)
}
