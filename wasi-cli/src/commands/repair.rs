//! `krabka-format repair`: carries out the remedies that `doctor` has printed.

use clap::builder::{PossibleValuesParser, TypedValueParser as _};
use clap::{ArgGroup, Parser, value_parser};
use krabka_format_command::console::Console;
use krabka_format_command::exit::{finish, finish_with_error, print_usage};
use krabka_format_command::names;
use krabka_format_command::system::System;
use krabka_format_command::usage::Usage;
use krabka_format_disks::doctor::DoctorOptions;
use krabka_format_disks::doctor_options;
use krabka_format_disks::repair::{self, FindingId, Request};
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::{Code, ExitCode};

use super::configuration::{ConfigurationArguments, NodeOptions, kafka_version};
use super::directories::DirectoryArguments;
use super::doctor::parse_ignored_code;
use super::machine;
use crate::render;

const DIAGNOSIS: &str = "Diagnosis";

/// The arguments of `repair`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = names::REPAIR,
    bin_name = "krabka-format repair",
    override_usage = "krabka-format repair --finding <ID> [OPTIONS] <DIR>...\n       krabka-format repair --finding <ID> [OPTIONS] -c <FILE>",
    about = "Apply a fix that doctor suggested to a stopped node",
    long_about = None,
    after_long_help = AFTER_LONG_HELP,
    disable_version_flag = true,
    group = ArgGroup::new("id").required(true),
    mut_arg("metadata_log_dir", |flag| flag.short('m')),
)]
pub(crate) struct RepairArguments {
    /// The finding to fix. doctor prints the ID
    #[arg(short = 'f', long, value_name = "ID", group = "id")]
    finding: Option<FindingId>,

    /// Move files aside even though they hold the node's only copy of some records. doctor prints
    /// the ID
    #[arg(long, value_name = "ID", group = "id")]
    accept_loss: Option<FindingId>,

    /// Serve records that may have been deleted, or may belong to another topic or cluster. doctor prints the ID
    #[arg(long, value_name = "ID", group = "id")]
    accept_old_records: Option<FindingId>,

    #[command(flatten)]
    directories: DirectoryArguments,

    #[command(flatten)]
    configuration: ConfigurationArguments,

    /// Confirm that the empty directory is on the new disk, and that the disk is mounted
    #[arg(long, value_name = "yes")]
    mounted: Option<String>,

    /// Confirm that the node is stopped. Needed for krabka, which takes no lock
    #[arg(long, value_name = "yes")]
    stopped: Option<String>,

    /// Print what would be moved or written; takes no lock, and changes nothing
    #[arg(long)]
    dry_run: bool,

    /// Print one JSON object
    #[arg(long)]
    json: bool,

    /// Read every batch and index
    #[arg(short = 'd', long, help_heading = DIAGNOSIS)]
    deep: bool,

    /// The server that uses the directories
    #[arg(short = 'b', long, conflicts_with = "configuration", value_name = "NAME", help_heading = DIAGNOSIS,
        value_parser = PossibleValuesParser::new(["kafka", "krabka"])
        .map(|name| if name == "kafka" { Layout::Kafka } else { Layout::Krabka }))]
    broker: Option<Layout>,

    /// The Kafka version that the node will run
    #[arg(short = 'k', long, value_name = "VERSION", value_parser = |text: &str| kafka_version::parse_flag(text).map(|_| String::from(text)), help_heading = DIAGNOSIS)]
    kafka_version: Option<String>,

    /// The roles of the node
    #[arg(short = 'r', long, conflicts_with = "configuration", value_name = "ROLES", value_delimiter = ',',
        value_parser = ["broker", "controller"], help_heading = DIAGNOSIS)]
    roles: Vec<String>,

    /// The node id
    #[arg(short = 'n', long, conflicts_with = "configuration", value_name = "ID", value_parser = value_parser!(i32).range(0..), help_heading = DIAGNOSIS)]
    node_id: Option<i32>,

    /// The cluster id
    #[arg(short = 't', long, value_name = "ID", allow_hyphen_values = true, help_heading = DIAGNOSIS)]
    cluster_id: Option<String>,

    /// The node ids in controller.quorum.voters, comma-separated
    #[arg(short = 'v', long, conflicts_with = "configuration", value_name = "IDS", value_delimiter = ',', help_heading = DIAGNOSIS)]
    voters: Vec<i32>,

    /// Accept findings with this code
    #[arg(short = 'i', long, value_name = "CODE", value_delimiter = ',', value_parser = parse_ignored_code, help_heading = DIAGNOSIS)]
    ignore: Vec<Code>,
}

const AFTER_LONG_HELP: &str = "\
Take a snapshot of the disks first: repair is less proven than the formatter.

Copy this command from the output of doctor. It locks the node, inspects the \
disks again, and acts only if the finding still applies. It renames or creates \
files, and never deletes or overwrites. After a crash, run it again.

Examples:
  krabka-format repair --finding 99a00af3 /data/1 /data/2
  krabka-format repair --finding 99a00af3 -c server.properties

Exit codes:
  0  repaired, now or by an earlier run
  2  invalid command line, or --mounted=yes or --stopped=yes is missing
  3  the finding does not apply: run doctor again
  4  the node is running, or an I/O error";

const NATIVE_ONLY: &str = "repair works only in the native program, without --sandbox: WASI \
                           cannot see the node's lock, and the sandbox may not change a broker's \
                           files";

/// One invocation of `repair`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RepairInvocation {
    request: Request,
    /// True if the answer is JSON.
    pub json: bool,
}

impl RepairArguments {
    /// Returns the node's options, if `--config` or `--from-environment` was passed.
    pub(crate) fn node_options(&self) -> Option<NodeOptions> {
        Some(NodeOptions {
            is_deep: self.deep,
            kafka_version: self.kafka_version.clone(),
            cluster_id: self.cluster_id.clone(),
            ignored: self.ignore.clone(),
            ..self.configuration.node()?
        })
    }
}

impl RepairInvocation {
    /// Returns a copy that repairs the node in `question`, which comes from a configuration.
    pub(crate) fn for_node(&self, options: DoctorOptions) -> Self {
        let mut invocation = self.clone();
        invocation.request.options = options;
        invocation
    }

    pub(crate) fn new(arguments: RepairArguments, is_sandboxed: bool) -> Result<Self, Usage> {
        if is_sandboxed || cfg!(target_family = "wasm") {
            return Err(Usage::new(NATIVE_ONLY));
        }
        let Some(id) = arguments
            .finding
            .or(arguments.accept_loss)
            .or(arguments.accept_old_records)
        else {
            return Err(Usage::new(
                "repair needs --finding: doctor prints the command",
            ));
        };
        let has_role = |role: &str| arguments.roles.iter().any(|given| given == role);
        let mut options = DoctorOptions::default();
        let directories = arguments.directories.resolve()?;
        options.paths = directories.paths;
        options.metadata_holds_partitions = directories.metadata_holds_partitions;
        if !arguments.roles.is_empty() {
            options.roles = Some((has_role("broker"), has_role("controller")));
        }
        options.broker = arguments.broker;
        if let Some(version) = &arguments.kafka_version {
            let kafka = kafka_version::parse_flag(version).map_err(Usage::new)?;
            doctor_options::name_kafka(&kafka, &mut options);
            options.broker.get_or_insert(Layout::Kafka);
        }
        options.node_id = arguments.node_id;
        options.cluster_id = arguments.cluster_id;
        options.voters = arguments.voters;
        options.is_deep = arguments.deep;
        options.ignored = arguments.ignore;
        let mut request = Request::new(options, id);
        request.is_mounted = arguments.mounted.as_deref() == Some("yes");
        request.is_stopped = arguments.stopped.as_deref() == Some("yes");
        request.accepts_loss = arguments.accept_loss.is_some();
        request.accepts_old_records = arguments.accept_old_records.is_some();
        request.dry_run = arguments.dry_run;
        let json = arguments.json;
        Ok(Self { request, json })
    }
}

/// Repairs the node, prints what was done and how to undo it, and returns the exit code.
pub(crate) fn run(
    invocation: &RepairInvocation,
    system: &dyn System,
    console: &mut dyn Console,
) -> ExitCode {
    // This keeps the code of a repair out of every .wasm.
    if cfg!(target_family = "wasm") {
        return print_usage(&Usage::new(NATIVE_ONLY), console);
    }
    let report = machine::with_machine(system, console, |machine| {
        repair::run(&invocation.request, machine)
    });
    if invocation.json {
        console.print(&render::data(report.to_json()));
    } else {
        console.print_all(&render::repair_result(&report));
    }
    for note in &report.notes {
        console.print(&render::note(note));
    }
    match &report.error {
        Some(failure) => finish_with_error(
            failure.code,
            &render::repair_error(&report, failure),
            console,
        ),
        None => finish(report.exit_code, console),
    }
}
