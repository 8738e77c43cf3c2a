//! `krabka-format --restore-from`: a format that copies a surviving node's metadata log instead of
//! writing bootstrap records.

use std::cell::{Cell, RefCell};

use clap::builder::NonEmptyStringValueParser;
use clap::{ArgMatches, Args, Command, FromArgMatches as _, value_parser};
use krabka_format_command::console::{Console, Styled};
use krabka_format_command::exit::Ended;
use krabka_format_command::form::{Form, Inputs};
use krabka_format_command::format::{self, ParsedFormat};
use krabka_format_command::usage::Usage;
use krabka_format_command::usage::tips::Program;
use krabka_format_disks::restore::legacy::{
    self, FileProgress, Restore, Survivor, read_only_survivor,
};
use krabka_format_formatter::features::MetadataVersion;
use krabka_format_formatter::format::Event;
use krabka_format_formatter::shown::Shown;

use super::format::FormatInvocation;

/// A smaller file is read too quickly to show its progress.
const MIN_PROGRESS_BYTES: u64 = 8 << 20;

/// The flags that conflict with `--restore-from`. The source log supplies the features and the
/// bootstrap records, and all nodes need the same voters.
const CONFLICTS: [&str; 11] = [
    "kafka_version",
    "release_version",
    "feature",
    "unstable_feature_versions_enable",
    "standalone",
    "no_initial_controllers",
    "found_until",
    "replaced_nodes",
    "add_scram",
    "add_scram_file",
    "add_acl",
];

// Not a doc comment, because clap would print it in the help.
#[derive(Debug, Args)]
struct RestoreFromArguments {
    /// Write the metadata log of this surviving log directory, or of a copy, instead of bootstrap
    /// records. Needs --kafka-layout, not --kafka-version. --initial-controllers sets the new
    /// voters of a dynamic quorum
    #[arg(long, hide = true, value_name = "DIR", value_parser = NonEmptyStringValueParser::new(), conflicts_with_all = CONFLICTS)]
    restore_from: Option<String>,

    /// Voters and brokers that lost their disks, comma-separated. All others must be survivors
    #[arg(long, hide = true, value_name = "IDS", value_delimiter = ',', value_parser = value_parser!(i32).range(0..), requires = "restore_from")]
    lost_nodes: Vec<i32>,

    /// A surviving node, as `node=ID,offset=N,epoch=N,known-epoch=N`: the end of its log, and the
    /// latest epoch that it has seen; repeatable
    #[arg(long, hide = true, value_name = "STATE", requires = "restore_from")]
    survivor: Vec<Survivor>,

    /// The survivors that keep their partitions but get a restored log, separated by commas
    #[arg(long, hide = true, value_name = "IDS", value_delimiter = ',', value_parser = value_parser!(i32).range(0..), requires = "restore_from")]
    replaced_logs: Vec<i32>,

    /// A directory with the `quorum --json` reports of the surviving brokers, as regular `*.json`
    /// files; at most 1,000 entries
    #[arg(long, hide = true, value_name = "DIR", value_parser = NonEmptyStringValueParser::new(), requires = "plan")]
    reports: Option<String>,

    /// The plan id. The run refuses to write a log that differs from that plan
    #[arg(long, hide = true, value_name = "ID", value_parser = parse_plan_id, requires = "restore_from")]
    plan: Option<String>,

    /// The number of earlier restores that left no trace on the surviving disks
    #[arg(long, hide = true, value_name = "N", requires = "restore_from")]
    earlier_restores: Option<u8>,
}

fn parse_plan_id(text: &str) -> Result<String, &'static str> {
    if text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        Ok(text.to_ascii_lowercase())
    } else {
        Err(
            "it must be 16 hexadecimal digits. krabka-format quorum --json prints the whole \
             command",
        )
    }
}

/// Adds the flags of a restore to those of a format.
pub(crate) fn with_flags(command: Command) -> Command {
    RestoreFromArguments::augment_args(command)
}

/// Parses the command line of a format, which may restore. Returns `None` for another command.
pub(crate) fn parse(inputs: &Inputs) -> Result<Option<FormatInvocation>, Usage> {
    let matches = format::matches(
        with_flags(format::format_only_command()),
        with_flags,
        Program::Full,
        inputs,
    )?;
    if matches.subcommand().is_some() {
        return Ok(None);
    }
    let mut invocation = FormatInvocation::new(ParsedFormat::new(&matches, with_flags, inputs)?);
    apply_flags(&mut invocation, &matches, inputs)?;
    Ok(Some(invocation))
}

/// Adds the restore to an invocation, if the command line has one.
pub(crate) fn apply_flags(
    invocation: &mut FormatInvocation,
    matches: &ArgMatches,
    inputs: &Inputs,
) -> Result<(), Usage> {
    // `from_arg_matches` copies all matches, which is a tenth of the work of a format.
    let Some(source) = matches.get_one::<String>("restore_from").cloned() else {
        return Ok(());
    };
    let arguments = RestoreFromArguments::from_arg_matches(matches);
    let arguments = arguments.map_err(|error| Usage::from_clap(error, inputs))?;
    if !matches.get_flag("kafka_layout") {
        return Err(Usage::new(
            "--restore-from needs --kafka-layout: restoring a krabka cluster is not supported",
        ));
    }
    let mut restore = Restore::default();
    restore.source = source;
    restore.survivors = arguments.survivor;
    restore.lost = arguments.lost_nodes.into_iter().collect();
    restore.replaced = arguments.replaced_logs.into_iter().collect();
    restore.reports = arguments.reports;
    restore.plan = arguments.plan;
    restore.earlier_restores = arguments.earlier_restores.unwrap_or(0);
    invocation.restore = Some(restore);
    invocation.settings.restores = true;
    // Kafka's layout requires a metadata.version. The run replaces this placeholder with the
    // source's.
    invocation.settings.features.release = Some(MetadataVersion::LATEST_PRODUCTION.name().into());
    Ok(())
}

pub(crate) fn run(
    invocation: &FormatInvocation,
    restore: &Restore,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> Ended {
    let parsed = &invocation.parsed();
    let prepared = match format::prepare(parsed, Vec::new(), form) {
        Ok(prepared) => prepared,
        Err(error) => return format::report_invalid_arguments(parsed, &error, console).into(),
    };
    let restore = &mut restore.clone();
    read_only_survivor(restore, form.filesystem(), &|path| {
        form.open_input_file(path)
    });
    let console = RefCell::new(Styled::quiet(console, invocation.is_quiet()));
    let shown_percent = Cell::new(None);
    let clear_progress = || {
        if shown_percent.take().is_some() {
            console.borrow_mut().show_progress("");
        }
    };
    let progress = |reading: FileProgress<'_>| {
        let percent = reading
            .position
            .saturating_mul(100)
            .checked_div(reading.size);
        if let Some(percent) = percent.filter(|_| reading.size >= MIN_PROGRESS_BYTES)
            && shown_percent.replace(Some(percent)) != Some(percent)
        {
            let text = format!("{percent}% of {}", Shown(reading.path));
            console.borrow_mut().show_progress(&text);
        }
    };
    let on_event = &mut |event: Event<'_>| {
        clear_progress();
        format::print_event(&event, invocation.json, &mut *console.borrow_mut());
    };
    let request = &prepared.request;
    let options = &prepared.options;
    let ended = legacy::run(request, restore, options, form, on_event, &progress);
    clear_progress();
    let console = &mut console.into_inner();
    match ended {
        Ok(report) => format::succeed(report, invocation.json, console),
        Err(failed) => format::fail(*failed, invocation.json, console),
    }
}
