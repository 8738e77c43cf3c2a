//! Determines whether and how the command of a container starts a Kafka node.
//!
//! The command is interpreted for the first start and for a restart. If the interpreter does not
//! reach a node, a scan of the command's words decides whether the container is a node or a client.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::image_table::Image;
use krabka_format_config::image_table::steps::Step;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::command_influence::Scripts;
use super::influence::Influence;
use super::word_scan::WordScan;
use crate::container::files::FileCache;
use crate::container::limits::MAX_DEPTH;
use crate::container::mounted;
use crate::container::mounts::MountedText;
use crate::container::programs::{BITNAMI_ENTRYPOINT, file_name, is_bitnami};
use crate::container::text::{Assignment, PartialText, Variables};
use crate::deployed::Rerun;
use crate::shell::syntax::ShellParser;
use crate::shell::{self, Interpretation, Invocation, ShellContext, Stop, Trace};

declare_rules! {
    fn command_replaces_script() {
        name: "compose/command-replaces-script",
        code: NotChecked,
        check: Note,
        message: "not checked: the command replaces the start script.",
        advice: "Use the image's own command, or check the server.properties that your command \
                 starts.",
    }

    pub(super) fn command_unsupported(what: StaticText) {
        name: "deployment/command-not-followed",
        code: NotChecked,
        check: Note,
        message: "not checked: the command replaces the start script and uses {what}, which \
                  check cannot analyse.",
        advice: "Check the server.properties that the command generates.",
    }

    fn command_before_script(what: StaticText) {
        name: "deployment/command-before-script",
        code: NotChecked,
        check: Note,
        message: "not checked: the command uses {what}, which check cannot analyse and which may \
                  change settings.",
        advice: "Move the step out of the command, or verify that it changes no Kafka setting.",
    }

    fn needs_earlier_format() {
        name: "deployment/needs-earlier-format",
        code: NotChecked,
        check: Note,
        message: "not checked: how the log directory gets formatted. Without meta.properties, \
                  the command exits here.",
        help: "Verify that an init container or another service formats the volume first.",
    }

    pub(super) fn guard_not_known() {
        name: "deployment/guard-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the command gets past this test, whose result these files \
                  do not show.",
        advice: "Verify that the tested file, variable or service exists at startup, then accept \
                 the note.",
    }

    fn command_ends() {
        name: "deployment/command-ends",
        code: CommandFails,
        check: Error,
        message: "the command exits here, before it starts the node.",
        help: "Correct the exit, exec or && in this line, or the command that fails under set -e.",
    }
}

/// A word of the command of a container.
#[derive(Clone)]
pub(crate) struct Argument {
    pub(crate) value: PartialText,
    /// The line at which the word begins, if its lines map one to one to those of the input file.
    pub(crate) first_line: Option<usize>,
    /// True if it replaces the entrypoint of the image.
    pub(crate) is_entrypoint: bool,
}

/// How a container starts its node.
pub(super) enum StartMethod {
    /// With the start script of its image.
    Script,
    /// With `kafka-server-start`.
    Server(Invocation),
    /// Not at all, or in a way that cannot be analysed. `reason` is reported if the container turns
    /// out to be a node.
    Unrecognized {
        reason: Diagnostic,
        purpose: Purpose,
    },
}

/// What a command seems to be for, if the analysis reaches no node.
#[derive(Clone, Copy)]
pub(super) enum Purpose {
    MayStartNode,
    /// The command runs Kafka's tools, or idles.
    Client,
    /// The command runs a server with ports of its own, such as Kafka Connect.
    OtherServer,
}

/// The result of analysing a command.
pub(super) struct Launch {
    pub(super) start: StartMethod,
    /// The variables that the node gets, if the command changes them.
    pub(super) variables: Option<Variables>,
    /// The note for an unsupported step before the start script.
    pub(super) not_checked: Option<Diagnostic>,
    /// The influence of that step.
    pub(super) influence: Influence,
    pub(super) trace: Trace,
    /// True if the command exits before starting the node once the log directories are formatted.
    pub(super) starts_only_once: bool,
    /// The note for a command that starts the node only on an already formatted volume.
    pub(super) unformatted_note: Option<Diagnostic>,
}

impl Launch {
    fn new(start: StartMethod) -> Self {
        Self {
            start,
            variables: None,
            not_checked: None,
            influence: Influence::Nothing,
            trace: Trace::default(),
            starts_only_once: false,
            unformatted_note: None,
        }
    }
}

/// Analyses a command for the first start of its container, and for a restart. Fails if the image
/// lacks a program, or if a size limit is exceeded.
pub(super) fn analyze(
    command: &[Argument],
    context: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> Result<Launch, Diagnostic> {
    if command.is_empty() {
        return Ok(Launch::new(StartMethod::Script));
    }
    let mut first = interpret(command, context, files);
    let formatted = ShellContext {
        is_formatted: true,
        ..context
    };
    let mut unformatted_note = None;
    // Another container may have written the `meta.properties` that this command requires.
    if matches!(first.stop, Stop::Exited(_)) && !first.trace.tested_directories.is_empty() {
        let restart = interpret(command, formatted, files);
        if !matches!(restart.stop, Stop::Exited(_))
            && restart.trace.storage_calls.is_empty()
            && first.trace.storage_calls.is_empty()
        {
            let place = first.trace.last_place.as_ref().unwrap_or(context.place);
            unformatted_note = Some(needs_earlier_format().at(place));
            first = restart;
        }
    }
    // The node starts, but the effects of the failed step are unknown.
    if let (Stop::StartScript(_) | Stop::Server(_), Some(failure)) =
        (&first.stop, &first.trace.failure)
    {
        first.place = failure.place().clone();
        first.stop = Stop::Unsupported("a script that fails");
    }
    let mut starts_only_once = false;
    let depends_on_disk =
        !first.trace.storage_calls.is_empty() || !first.trace.tested_directories.is_empty();
    if depends_on_disk && let Some(texts) = first.stop.start_parameters() {
        let restart = interpret(command, formatted, files);
        let formats = !first.trace.storage_calls.is_empty();
        starts_only_once = formats && matches!(restart.stop, Stop::Exited(_));
        if !starts_only_once && restart.stop.start_parameters() != Some(texts) {
            first.place = restart.place;
            first.stop = Stop::Unsupported("different steps after a restart");
        }
    }
    let (start, variables) = match first.stop {
        Stop::StartScript(variables) => (StartMethod::Script, variables),
        Stop::Server(ref call) => (
            StartMethod::Server(Invocation::clone(call)),
            call.variables.clone(),
        ),
        Stop::Error(ref error) => {
            return unless_client(error, classify_by_words(command, &first, context, files));
        }
        _ => return Ok(classify_by_words(command, &first, context, files)),
    };
    Ok(Launch {
        start,
        variables: Some(variables),
        not_checked: None,
        influence: Influence::Nothing,
        trace: first.trace,
        starts_only_once,
        unformatted_note,
    })
}

/// Finds out how a command treats its format at a restart, by letting that format fail.
pub(super) fn format_rerun(
    command: &[Argument],
    context: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> Rerun {
    let context = ShellContext {
        is_formatted: true,
        has_foreign_disks: true,
        ..context
    };
    let restart = interpret(command, context, files);
    let calls = restart.trace.storage_calls.iter();
    let mut subcommands = calls.filter_map(|call| call.arguments.first()?.known());
    if !subcommands.any(|name| name == "format") {
        Rerun::Skipped
    } else if matches!(restart.stop, Stop::Exited(_)) {
        Rerun::Required
    } else {
        Rerun::Optional
    }
}

/// Fails with an error of the command. But a program that a client lacks keeps no node from starting.
fn unless_client(error: &Diagnostic, launch: Launch) -> Result<Launch, Diagnostic> {
    match launch.start {
        StartMethod::Unrecognized {
            purpose: Purpose::Client | Purpose::OtherServer,
            ..
        } if error.code() == Code::CommandFails => Ok(launch),
        _ => Err(error.clone()),
    }
}

fn interpret(
    command: &[Argument],
    context: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> Interpretation {
    let keeps_entrypoint = !command.iter().any(|word| word.is_entrypoint);
    let entrypoint = (keeps_entrypoint && is_bitnami(context.reference))
        .then(|| PartialText::new(BITNAMI_ENTRYPOINT));
    let words = command.iter().map(|word| word.value.clone());
    let words: Vec<PartialText> = entrypoint.into_iter().chain(words).collect();
    let first_line = command.last().and_then(|word| word.first_line);
    shell::interpret(
        &words,
        first_line
            .map(|line| mounted::with_line_number(context.place, line))
            .as_ref(),
        context,
        files,
    )
}

/// Classifies a command by the words in it, after the interpreter has failed to reach a node.
fn classify_by_words(
    command: &[Argument],
    interpretation: &Interpretation,
    context: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> Launch {
    let mut scan = WordScan::default();
    for word in command {
        scan.add(&word.value.text, context.parser);
    }
    interpretation
        .trace
        .scripts
        .iter()
        .for_each(|script| scan.add(&script.text, context.parser));
    let scripts = scan_scripts(&mut scan, context, files);
    let unrecognized = |reason, is_client: bool| {
        let purpose = if !is_client {
            Purpose::MayStartNode
        } else if scan.mentions_other_server() {
            Purpose::OtherServer
        } else {
            Purpose::Client
        };
        Launch::new(StartMethod::Unrecognized { reason, purpose })
    };
    let to_finding = |problem: Diagnostic| problem.at(&interpretation.place);
    let Stop::Unsupported(what) = interpretation.stop else {
        let is_client = !scan.may_start_node();
        let error = match &interpretation.stop {
            Stop::Error(error) => Some(error),
            _ => interpretation.trace.failure.as_ref(),
        };
        let reason = match error {
            Some(failure) => failure.clone(),
            None if is_client => command_replaces_script().at(context.place),
            None => {
                let place = interpretation
                    .trace
                    .last_place
                    .as_ref()
                    .unwrap_or(context.place);
                command_ends().at(place)
            }
        };
        return unrecognized(reason, is_client);
    };
    let influence = match context.reference {
        Some(reference) if starts_from_variables(command, &scan, reference.image) => {
            command_influence(command, &scripts, reference.image, context.parser)
        }
        Some(_) | None => Influence::Anything,
    };
    if influence == Influence::Anything && !scan.mentions_start_script() {
        let is_client = !scan.may_start_node() && !scripts.has_unread && scan.is_client_or_idle();
        return unrecognized(to_finding(command_unsupported(StaticText(what))), is_client);
    }
    let mut launch = Launch {
        variables: (influence >= Influence::AddsKeys)
            .then(|| unchanged_variables(context.variables, &scan)),
        not_checked: Some(to_finding(command_before_script(StaticText(what)))),
        influence,
        ..Launch::new(StartMethod::Script)
    };
    launch.trace.removes_lost_and_found = scan.mentions_file_name("lost+found");
    launch
}

/// Returns whether a command names the image's scripts that write the configuration and start Kafka.
fn starts_from_variables(command: &[Argument], scan: &WordScan, image: Image) -> bool {
    let configures = scan.mentions_step(Step::Configure, image);
    let launches = scan.mentions_step(Step::Launch, image);
    match image {
        Image::Apache => scan.mentions_start_script() || launches,
        Image::Confluent | Image::ConfluentServer | Image::ConfluentLocal => {
            scan.mentions_start_script() || (configures && launches)
        }
        Image::Bitnami => {
            // The entrypoint configures the node only if its own arguments name the start script.
            let is_configured_first = !command.iter().any(|word| word.is_entrypoint)
                && command
                    .iter()
                    .any(|word| word.value.text.contains("/run.sh"));
            launches
                && (configures || is_configured_first || scan.mentions_file_name("entrypoint.sh"))
        }
    }
}

fn command_influence(
    command: &[Argument],
    mounted: &MountedScripts,
    image: Image,
    parser: &dyn ShellParser,
) -> Influence {
    let scripts = Scripts {
        parser,
        image,
        examined: &mounted.paths,
    };
    let words: Vec<&str> = command
        .iter()
        .map(|word| word.value.text.as_str())
        .collect();
    let own = match words[..] {
        [shell, .., flags, text]
            if matches!(file_name(shell), "sh" | "bash") && flags.starts_with('-') =>
        {
            scripts.influence(text)
        }
        _ => scripts.command_influence(&words),
    };
    let influences = mounted
        .texts
        .iter()
        .map(|script| scripts.influence(&script.text));
    influences.fold(own, Influence::max)
}

/// The mounted scripts that a command mentions.
#[derive(Default)]
struct MountedScripts {
    paths: Vec<String>,
    texts: Vec<MountedText>,
    /// True if the command also mentions a script that cannot be read.
    has_unread: bool,
}

/// Reads and scans the mounted scripts that the command mentions.
fn scan_scripts(
    scan: &mut WordScan,
    context: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> MountedScripts {
    let mut seen = BTreeSet::<String>::new();
    let mut scripts = MountedScripts::default();
    while seen.len() < MAX_DEPTH {
        let Some(path) = scan
            .scripts()
            .find(|path| !seen.contains(*path))
            .map(String::from)
        else {
            return scripts;
        };
        match mounted::read_script(context.mounts, &path, context.place, files) {
            Some(script)
                if files
                    .budget
                    .charge(script.text.len(), context.place)
                    .is_ok() =>
            {
                scan.add(&script.text, context.parser);
                scripts.paths.push(path.clone());
                scripts.texts.push(script);
            }
            _ => scripts.has_unread = true,
        }
        seen.insert(path);
    }
    scripts.has_unread = true;
    scripts
}

/// Marks the variables that the command may change as unknown, to avoid false errors.
fn unchanged_variables(variables: &Variables, scan: &WordScan) -> Variables {
    // A sourced file typically sets the variables that differ between nodes.
    const PER_NODE_SUFFIXES: [&str; 4] = ["_ID", "LISTENERS", "VOTERS", "ROLES"];
    let mut variables = variables.clone();
    if scan.may_source() {
        variables.retain(|name, _| {
            !PER_NODE_SUFFIXES
                .iter()
                .any(|suffix| name.ends_with(suffix))
        });
    }
    for (name, assignment) in &mut variables {
        // Bitnami's script also takes several settings from names without `CFG_`.
        let alias = name.replacen("KAFKA_CFG_", "KAFKA_", 1);
        if scan.assigned_names.contains(name) || scan.assigned_names.contains(&alias) {
            assignment.value = PartialText::unset("a script");
        }
    }
    variables
}

/// Evaluates `KAFKA_NODE_ID_COMMAND`, which Bitnami's start script runs in bash.
pub(super) fn bitnami_node_id(
    context: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> Option<Assignment> {
    let Assignment { place, value } = context.variables.get("KAFKA_NODE_ID_COMMAND")?;
    let script = format!(
        "ID=$({}) && kafka-server-start \"$ID\"",
        value.known()?.trim_end()
    );
    let words = ["bash", "-c", &script].map(PartialText::new);
    let context = ShellContext {
        reference: None,
        place,
        ..context
    };
    let Stop::Server(call) = shell::interpret(&words, None, context, files).stop else {
        return None;
    };
    let value = call.arguments.into_iter().next()?;
    Some(Assignment {
        place: place.clone(),
        value,
    })
}
