//! What the command of a container comes to: a node, a client, a fault or a gap.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::skim::Skimmed;
use crate::container::files::FileCache;
use crate::container::limits::MOST_DEPTH;
use crate::container::mounted;
use crate::container::programs::{BITNAMIS_ENTRYPOINT, is_bitnami};
use crate::container::text::{Assigned, Text, Variables};
use crate::rule::{Words, declare_rules};
use crate::shell::{self, Call, Followed, ShellContext, Stop, Trace};

declare_rules! {
    fn command_replaces_script() {
        name: "compose/command-replaces-script",
        code: NotChecked,
        severity: Note,
        message: "not checked: the command replaces the start script.",
        advice: "Use the image's own command, or check the server.properties that your command \
                 starts.",
    }

    pub(super) fn command_not_followed(what: Words) {
        name: "deployment/command-not-followed",
        code: NotChecked,
        severity: Note,
        message: "not checked: the command replaces the start script and uses {what}, which \
                  check cannot analyse.",
        advice: "Check the server.properties that the command generates.",
    }

    fn command_before_script(what: Words) {
        name: "deployment/command-before-script",
        code: NotChecked,
        severity: Note,
        message: "not checked: the command uses {what}, which check cannot analyse and which may \
                  change settings.",
        advice: "Move the step out of the command, or verify that it changes no Kafka setting.",
    }

    fn needs_earlier_format() {
        name: "deployment/needs-earlier-format",
        code: NotChecked,
        severity: Note,
        message: "not checked: how the log directory gets formatted. Without meta.properties, \
                  the command exits here.",
        help: "Verify that an init container or another service formats the volume first.",
    }

    fn command_ends() {
        name: "deployment/command-ends",
        code: CommandFails,
        severity: Error,
        message: "the command exits here, before it starts the node.",
        help: "Correct the exit, exec or && in this line, or the command that fails under set -e.",
    }
}

/// A word of the command of a container.
#[derive(Clone)]
pub(crate) struct Argument {
    pub(crate) value: Text,
    /// The first line of a word whose lines are those of the file.
    pub(crate) first_line: Option<usize>,
    /// True if it replaces the entrypoint of the image.
    pub(crate) is_entrypoint: bool,
}

/// How a container starts its node.
pub(super) enum StartMethod {
    /// With the start script of its image.
    Script,
    /// With `kafka-server-start`.
    Server(Call),
    /// Not at all, or not in a way that is followed. The finding is for a container with a node.
    Nothing { why: ConfigFinding, is_client: bool },
}

/// What a command does.
pub(super) struct Launch {
    pub(super) start: StartMethod,
    /// The variables that the node gets, if the command changes them.
    pub(super) variables: Option<Variables>,
    /// The gap before the start script.
    pub(super) gap: Option<ConfigFinding>,
    pub(super) trace: Trace,
    /// True if it ends before the node once its log directories are formatted.
    pub(super) starts_only_once: bool,
    /// The gap for a command that starts the node only on a formatted volume.
    pub(super) unformatted: Option<ConfigFinding>,
}

impl Launch {
    fn of(start: StartMethod) -> Self {
        Self {
            start,
            variables: None,
            gap: None,
            trace: Trace::default(),
            starts_only_once: false,
            unformatted: None,
        }
    }
}

/// Follows a command at the first start of its container, and at a later one. Fails for a program
/// that the image lacks, and at a limit.
pub(super) fn launch(
    command: &[Argument],
    setting: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> Result<Launch, ConfigFinding> {
    if command.is_empty() {
        return Ok(Launch::of(StartMethod::Script));
    }
    let mut first = follow(command, setting, files);
    let formatted = ShellContext {
        is_formatted: true,
        ..setting
    };
    let mut unformatted = None;
    // Another container may have written the `meta.properties` that this command requires.
    if matches!(first.stop, Stop::Exited(_)) && !first.trace.tested_directories.is_empty() {
        let later = follow(command, formatted, files);
        if !matches!(later.stop, Stop::Exited(_))
            && later.trace.storage_calls.is_empty()
            && first.trace.storage_calls.is_empty()
        {
            let place = first.trace.last_place.as_ref().unwrap_or(setting.place);
            unformatted = Some(ConfigFinding::new(place, needs_earlier_format()));
            first = later;
        }
    }
    // What an error has left out is not known.
    if let (Stop::Script(_) | Stop::Server(_), Some(failure)) = (&first.stop, &first.trace.failure)
    {
        first.place = failure.place().clone();
        first.stop = Stop::NotFollowed("a script that fails");
    }
    let mut starts_only_once = false;
    let depends_on_disk =
        !first.trace.storage_calls.is_empty() || !first.trace.tested_directories.is_empty();
    if depends_on_disk && let Some(texts) = started_with(&first.stop) {
        let later = follow(command, formatted, files);
        let formats = !first.trace.storage_calls.is_empty();
        starts_only_once = formats && matches!(later.stop, Stop::Exited(_));
        if !starts_only_once && started_with(&later.stop) != Some(texts) {
            first.place = later.place;
            first.stop = Stop::NotFollowed("different steps after a restart");
        }
    }
    let (start, variables) = match first.stop {
        Stop::Script(variables) => (StartMethod::Script, variables),
        Stop::Server(ref call) => (
            StartMethod::Server(Call::clone(call)),
            call.variables.clone(),
        ),
        Stop::Refused(finding) => return Err(finding),
        _ => return Ok(without_start(command, &first, setting, files)),
    };
    Ok(Launch {
        start,
        variables: Some(variables),
        gap: None,
        trace: first.trace,
        starts_only_once,
        unformatted,
    })
}

fn follow(command: &[Argument], setting: ShellContext<'_>, files: &mut FileCache<'_>) -> Followed {
    let keeps_entrypoint = !command.iter().any(|word| word.is_entrypoint);
    let entrypoint =
        (keeps_entrypoint && is_bitnami(setting.reference)).then(|| Text::of(BITNAMIS_ENTRYPOINT));
    let words = command.iter().map(|word| word.value.clone());
    let words: Vec<Text> = entrypoint.into_iter().chain(words).collect();
    let first_line = command.last().and_then(|word| word.first_line);
    shell::follow(
        &words,
        first_line.map(|line| mounted::at(setting.place, line)),
        setting,
        files,
    )
}

/// Returns the arguments and the variables of a started node, for a comparison.
fn started_with(stop: &Stop) -> Option<Vec<&str>> {
    let (arguments, variables) = match stop {
        Stop::Script(variables) => (&[][..], variables),
        Stop::Server(call) => (&*call.arguments, &call.variables),
        _ => return None,
    };
    let pairs = variables
        .iter()
        .flat_map(|(name, assigned)| [name.as_str(), &assigned.value.text]);
    Some(
        arguments
            .iter()
            .map(|word| word.text.as_str())
            .chain(pairs)
            .collect(),
    )
}

/// Decides by its words about a command that was not followed up to a node.
fn without_start(
    command: &[Argument],
    followed: &Followed,
    setting: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> Launch {
    let mut skimmed = Skimmed::default();
    for word in command {
        skimmed.add(&word.value.text);
    }
    followed
        .trace
        .scripts
        .iter()
        .for_each(|script| skimmed.add(&script.text));
    let has_all_scripts = add_scripts(&mut skimmed, setting, files);
    let found = |problem| ConfigFinding::new(&followed.place, problem);
    let Stop::NotFollowed(what) = followed.stop else {
        let is_client = !skimmed.names_a_start();
        let why = match &followed.trace.failure {
            Some(failure) => failure.clone(),
            None if is_client => ConfigFinding::new(setting.place, command_replaces_script()),
            None => {
                let place = followed.trace.last_place.as_ref().unwrap_or(setting.place);
                ConfigFinding::new(place, command_ends())
            }
        };
        return Launch::of(StartMethod::Nothing { why, is_client });
    };
    if !skimmed.names_start_script() {
        let is_client =
            !skimmed.names_a_start() && has_all_scripts && skimmed.names_a_client_or_waits();
        let why = found(command_not_followed(Words(what)));
        return Launch::of(StartMethod::Nothing { why, is_client });
    }
    Launch {
        variables: Some(unchanged_variables(setting.variables, &skimmed)),
        gap: Some(found(command_before_script(Words(what)))),
        ..Launch::of(StartMethod::Script)
    }
}

/// Adds the words of the mounted scripts that a command names, and returns whether that were all.
fn add_scripts(
    skimmed: &mut Skimmed,
    setting: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> bool {
    let (mut seen, mut has_all) = (BTreeSet::<String>::new(), true);
    while seen.len() < MOST_DEPTH {
        let Some(path) = skimmed
            .scripts()
            .find(|path| !seen.contains(*path))
            .map(String::from)
        else {
            return has_all;
        };
        match mounted::script(setting.mounts, &path, setting.place, files) {
            Some(script)
                if files
                    .expansion
                    .add(script.text.len(), setting.place)
                    .is_ok() =>
            {
                skimmed.add(&script.text);
            }
            _ => has_all = false,
        }
        seen.insert(path);
    }
    false
}

/// Forgets the values that a command may change, so that they give no false fault.
fn unchanged_variables(variables: &Variables, skimmed: &Skimmed) -> Variables {
    // A sourced file is there to set what differs from node to node.
    const OWN: [&str; 4] = ["_ID", "LISTENERS", "VOTERS", "ROLES"];
    let mut variables = variables.clone();
    if skimmed.may_source() {
        variables.retain(|name, _| !OWN.iter().any(|end| name.ends_with(end)));
    }
    for (name, assigned) in &mut variables {
        if skimmed.names.contains(name) {
            assigned.value = Text::unset("a script");
        }
    }
    variables
}

/// Returns what the command in `KAFKA_NODE_ID_COMMAND` prints, which Bitnami's script runs in bash.
pub(super) fn node_id_of_bitnami(
    setting: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> Option<Assigned> {
    let Assigned { place, value } = setting.variables.get("KAFKA_NODE_ID_COMMAND")?;
    let script = format!(
        "ID=$({}) && kafka-server-start \"$ID\"",
        value.known()?.trim_end()
    );
    let words = ["bash", "-c", &script].map(Text::of);
    let setting = ShellContext {
        reference: None,
        place,
        ..setting
    };
    let Stop::Server(call) = shell::follow(&words, None, setting, files).stop else {
        return None;
    };
    let value = call.arguments.into_iter().next()?;
    Some(Assigned {
        place: place.clone(),
        value,
    })
}
