//! Turns Kafka's flags into the options of the commands.

use krabka_format_check::cluster::OutsideName;
use krabka_format_check::discovery::{Program, Request};
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::shown::Shown;
use zeroize::Zeroizing;

use crate::commands::check::parse_selector;
use crate::commands::configuration::NodeOptions;
use crate::kafka_arguments::Arguments;

/// Returns the node's options, except for `--ignore`, whose parsing can fail.
pub(super) fn node(arguments: &Arguments) -> NodeOptions {
    let value = |flag| arguments.get(flag).map(String::from);
    let overrides = arguments.all(Flag::Override).map(String::from);
    NodeOptions {
        config: value(Flag::Config),
        is_from_environment: arguments.has(Flag::FromEnvironment),
        image: value(Flag::Image),
        overrides: overrides.map(Zeroizing::new).collect(),
        kafka_version: value(Flag::KafkaVersion),
        cluster_id: value(Flag::ClusterId),
        is_deep: arguments.has(Flag::Deep),
        ignored: Vec::new(),
        is_written: false,
    }
}

/// Builds the request of `check`.
pub(super) fn check(arguments: &Arguments) -> Result<Request, Diagnostic> {
    if arguments.has(Flag::Json) && arguments.has(Flag::GitHub) {
        let text = "--github cannot be used with --json";
        return Err(Diagnostic::new(Code::Usage, text));
    }
    let mut request = Request::default();
    request.paths.clone_from(&arguments.files);
    if request.paths.is_empty() && !arguments.has(Flag::ComposeFile) {
        request.paths.push(".".into());
    }
    request.compose_files = arguments.all(Flag::ComposeFile).map(String::from).collect();
    request.is_each_alone = arguments.has(Flag::Each);
    request.is_tracked_only = arguments.has(Flag::Tracked);
    request.is_strict = arguments.has(Flag::Strict);
    let outside = |name: &str| {
        let refusal = |why| format!("--outside-name {}: {why}", Shown(name));
        (name.parse::<OutsideName>()).map_err(|why| Diagnostic::new(Code::Usage, refusal(why)))
    };
    let names = arguments.all(Flag::OutsideName).map(outside);
    request.outside = names.collect::<Result<_, _>>()?;
    request.ignored = arguments.ignored(parse_selector)?;
    request.excluded = arguments.all(Flag::Exclude).map(String::from).collect();
    request.program = Program::KafkaStorage;
    Ok(request)
}
