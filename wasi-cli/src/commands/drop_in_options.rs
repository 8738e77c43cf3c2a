//! Turns the arguments of `kafka-storage format` into the invocation of a format.

use krabka_format_command::format::{ParsedFormat, found_until};
use krabka_format_command::system::Inputs;
use krabka_format_command::usage::Usage;
use krabka_format_config::properties::{FormatCommand, FormatFlags, NodeConfig, QuorumFlag};
use krabka_format_formatter::Code;
use krabka_format_formatter::format::RunOptions;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::format::{NeededFor, RawSettings, note_on_product};

use crate::kafka_arguments::Arguments;

/// Returns the flags that Kafka's own tool has.
pub(crate) fn flags<'a>(arguments: &'a Arguments, cluster_id: Option<&'a str>) -> FormatFlags<'a> {
    FormatFlags {
        cluster_id: cluster_id.unwrap_or_default(),
        omits_cluster_id: cluster_id.is_none(),
        release: arguments.get(Flag::Release),
        features: arguments.all(Flag::Feature).collect(),
        ignore_formatted: arguments.has(Flag::IgnoreFormatted),
        adds_scram: arguments.has(Flag::AddScram),
        quorum: match arguments.get(Flag::InitialControllers) {
            Some(voters) => QuorumFlag::InitialControllers(voters),
            None if arguments.has(Flag::Standalone) => QuorumFlag::Standalone,
            None if arguments.has(Flag::NoInitialControllers) => QuorumFlag::NoInitialControllers,
            None => QuorumFlag::Absent,
        },
    }
}

/// Returns whether a format needs no cluster id, because no other node has to agree on it. An invalid
/// configuration has its own error.
pub(crate) fn may_omit_cluster_id(
    arguments: &Arguments,
    command: &FormatCommand<'_>,
    config: Option<&NodeConfig>,
) -> bool {
    arguments.has(Flag::KafkaVersion) && config.is_none_or(|config| command.is_sole_voter(config))
}

/// Returns the invocation with these settings, and with the credentials, ACLs and options of the
/// arguments.
pub(crate) fn invocation(
    mut settings: RawSettings,
    arguments: &Arguments,
    inputs: &Inputs,
) -> Result<ParsedFormat, Diagnostic> {
    settings.earlier_voter_lists = arguments
        .all(Flag::InitialControllers)
        .map(Into::into)
        .collect();
    settings.earlier_voter_lists.pop();
    let mut invocation = without_bootstrap(settings, arguments, inputs)?;
    invocation.set_credentials(
        arguments.all(Flag::AddScram),
        arguments.get(Flag::AddScramFile),
    );
    invocation.acls = arguments.all(Flag::AddAcl).map(Into::into).collect();
    Ok(invocation)
}

/// Returns the invocation of a rerun, which needs no credentials.
pub(crate) fn without_bootstrap(
    settings: RawSettings,
    arguments: &Arguments,
    inputs: &Inputs,
) -> Result<ParsedFormat, Diagnostic> {
    let mut invocation = ParsedFormat::from_settings(settings, inputs).map_err(refusal)?;
    invocation.options.dry_run = arguments.has(Flag::DryRun);
    invocation.options.strict = arguments.has(Flag::Strict);
    for mistake in arguments.mistakes() {
        invocation
            .add_swallowed(Some(mistake), Usage::bare)
            .map_err(refusal)?;
    }
    let version = arguments.get(Flag::KafkaVersion);
    invocation
        .options
        .argument_notes
        .extend(version.and_then(note_on_product));
    for set_option in [set_deadline, set_replaced_nodes, set_ignored] {
        let set = set_option(arguments, &mut invocation.options);
        invocation
            .defer(set, NeededFor::AnyDirectory)
            .map_err(refusal)?;
    }
    invocation
        .apply_deadline_variables(inputs, &|flag| arguments.has(flag))
        .map_err(refusal)?;
    Ok(invocation)
}

fn set_deadline(arguments: &Arguments, options: &mut RunOptions) -> Result<(), Usage> {
    let parsed = arguments.get(Flag::FoundUntil).map(found_until::parse);
    let refused = |why| Usage::bare(format!("argument --found-until: {why}"));
    options.found_until_ms = parsed.transpose().map_err(refused)?;
    Ok(())
}

fn set_replaced_nodes(arguments: &Arguments, options: &mut RunOptions) -> Result<(), Usage> {
    let parsed = arguments
        .get(Flag::ReplacedNodes)
        .map(found_until::parse_replaced);
    let refused = |why| Usage::bare(format!("argument --replaced-nodes: {why}"));
    if let Some(nodes) = parsed.transpose().map_err(refused)? {
        nodes.apply(options);
    }
    Ok(())
}

/// Accepts any code, because the warnings include the findings of `doctor`.
fn set_ignored(arguments: &Arguments, options: &mut RunOptions) -> Result<(), Usage> {
    let parse = |name: &str| {
        Code::from_name(name).ok_or("it must be the code of a warning, which --codes shows")
    };
    let codes = arguments
        .ignored(parse)
        .map_err(|refused| Usage::bare(arguments.hide_secrets(refused.text())))?;
    options.ignored.extend(codes);
    Ok(())
}

fn refusal(usage: Usage) -> Diagnostic {
    Diagnostic::new(Code::Usage, usage.text).stricter_than_kafka()
}
