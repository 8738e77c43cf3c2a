//! `krabka-format restore`: the four steps that recover a stopped cluster.
//!
//! The steps share their state through the *kit*, a directory that the operator copies between
//! machines.

use clap::builder::NonEmptyStringValueParser;
use clap::{Args, Parser, Subcommand, value_parser};
use krabka_format_command::console::Console;
use krabka_format_command::exit::{finish, finish_with_lines, print_usage};
use krabka_format_command::names;
use krabka_format_command::system::System;
use krabka_format_command::usage::Usage;
use krabka_format_disks::doctor::DoctorOptions;
use krabka_format_disks::restore::{self, Node, PlanOptions, Step};
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::internal::binder::log_directories;
use krabka_format_formatter::internal::voters::Addresses;
use krabka_format_formatter::voters::ListenerName;

use super::configuration::{ConfigurationArguments, NodeOptions};
use super::directories::DirectoryArguments;
use super::machine;
use crate::render;

/// The arguments of `restore`.
#[derive(Debug, Parser)]
#[command(
    name = names::RESTORE,
    bin_name = "krabka-format restore",
    about = "Restore a stopped Kafka cluster from its surviving disks",
    long_about = None,
    after_help = AFTER_HELP,
    disable_version_flag = true,
    disable_help_subcommand = true,
    arg_required_else_help = false,
)]
pub(crate) struct RestoreArguments {
    #[command(subcommand)]
    step: StepArguments,

    /// Print one JSON object
    #[arg(id = "step_json", long = "json", global = true)]
    json: bool,
}

const AFTER_HELP: &str = "\
Stop all nodes first, and take a snapshot of their disks: restore is less \
proven than the formatter. KIT is a private directory that you copy between the \
machines. Each command prints the next step.

Examples:
  krabka-format restore collect kit /var/lib/kafka
  krabka-format restore plan kit
  krabka-format restore apply kit --node-id 1 /var/lib/kafka
  krabka-format restore verify kit

Then start the nodes as verify says, and run the last step until it succeeds. \
That step needs Java and Kafka's jars: put kafka-run-class.sh in PATH, or set \
KAFKA_HOME.

  sh kit/finish.sh --bootstrap-server HOST:PORT

Exit codes:
  0  the step is done, now or by an earlier run
  2  invalid command line
  3  refused: no log directory was changed
  4  the node is running, or an I/O error: run it again";

const NATIVE_ONLY: &str = "restore works only in the native program, without --sandbox: WASI \
                           cannot see the node's lock or restrict the kit's permissions";

#[derive(Debug, Subcommand)]
enum StepArguments {
    /// On each surviving node: add its report and its metadata log to the kit
    Collect {
        #[command(flatten)]
        node: NodeArguments,

        /// Read only the end of each partition. A replica with older corruption may then become
        /// leader
        #[arg(long)]
        quick: bool,
    },
    /// On any machine: report what would be lost, and store the plan in the kit
    Plan(PlanArguments),
    /// On every node: apply the plan, and record a receipt in the kit
    #[command(after_help = "Stop the node, and take a snapshot of its disks first.")]
    Apply {
        #[command(flatten)]
        node: NodeArguments,

        /// Undo the changes; only before the node has started
        #[arg(long)]
        undo: bool,
    },
    /// On any machine: check that every node has applied the current plan
    Verify {
        #[command(flatten)]
        kit: KitPath,

        /// Start without these nodes, separated by commas. They must have lost all their disks,
        /// and the other voters must be a majority
        #[arg(long, value_name = "IDS", value_delimiter = ',', value_parser = value_parser!(i32).range(0..))]
        absent_nodes: Vec<i32>,
    },
}

#[derive(Debug, Args)]
struct KitPath {
    /// The kit: a directory that you copy between the machines
    #[arg(value_name = "KIT", value_parser = NonEmptyStringValueParser::new())]
    path: String,
}

#[derive(Debug, Args)]
struct NodeArguments {
    #[command(flatten)]
    kit: KitPath,

    /// The node id; apply needs it or a configuration
    #[arg(long, conflicts_with = "configuration", value_name = "ID", value_parser = value_parser!(i32).range(0..))]
    node_id: Option<i32>,

    #[command(flatten)]
    directories: DirectoryArguments,

    #[command(flatten)]
    configuration: ConfigurationArguments,

    /// The Kafka version whose rules apply to --config or --from-environment
    #[arg(long, value_name = "VERSION", conflicts_with_all = ["directories", "log_dir"])]
    kafka_version: Option<String>,
}

#[derive(Debug, Args)]
struct PlanArguments {
    #[command(flatten)]
    kit: KitPath,

    /// Brokers that lost all their disks, comma-separated. A voter that was not collected always
    /// counts as lost
    #[arg(long, value_name = "IDS", value_delimiter = ',', value_parser = value_parser!(i32).range(0..))]
    lost_brokers: Vec<i32>,

    /// Brokers that will never start again, and so need not apply the plan
    #[arg(long, value_name = "IDS", value_delimiter = ',', value_parser = value_parser!(i32).range(0..))]
    retired_brokers: Vec<i32>,

    /// All voters after the restore, each as `ID@HOST:PORT`, comma-separated [default: from the
    /// metadata log]
    #[arg(long, value_name = "VOTERS")]
    new_addresses: Option<Addresses>,

    /// The first entry of controller.listener.names [default: the only one in the log]
    #[arg(long, value_name = "NAME", value_parser = ListenerName::parse)]
    controller_listener_name: Option<ListenerName>,

    /// The number of earlier restores that left no trace on the surviving disks, at most 255
    #[arg(long, value_name = "N", default_value_t = 0)]
    earlier_restores: u8,

    /// The survivors are backups, or stopped before the other nodes. Suspends retention and
    /// compaction until finish.sh releases them
    #[arg(long)]
    from_backups: bool,

    /// Accept that the listed records will no longer be served. plan prints the ID
    #[arg(long, value_name = "ID")]
    accept_loss: Option<String>,

    /// Accept that deleted records may be served until you delete them again. plan prints the ID
    #[arg(long, value_name = "ID")]
    accept_old_records: Option<String>,
}

/// One command of `restore`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RestoreInvocation {
    kit: String,
    step: Step,
    pub(crate) json: bool,
}

impl RestoreArguments {
    /// Returns the node's options, if `--config` or `--from-environment` was passed.
    pub(crate) fn node_options(&self) -> Option<NodeOptions> {
        let (StepArguments::Collect { node, .. } | StepArguments::Apply { node, .. }) = &self.step
        else {
            return None;
        };
        Some(NodeOptions {
            kafka_version: node.kafka_version.clone(),
            ..node.configuration.node()?
        })
    }
}

impl NodeArguments {
    /// Returns the node. Always splits paths at commas: Kafka's log directories cannot contain one,
    /// and `apply` must not create a directory that is named after a whole list.
    fn node(&self) -> Result<Node, Usage> {
        let mut paths = self.directories.resolve()?.paths;
        if !paths.is_empty() {
            paths = log_directories(&paths).map_err(Usage::new)?;
        }
        Ok(Node {
            id: self.node_id,
            paths,
            has_explicit_metadata_dir: self.directories.names_metadata_dir(),
        })
    }
}

impl PlanArguments {
    fn into_options(self) -> PlanOptions {
        PlanOptions {
            lost_brokers: self.lost_brokers.into_iter().collect(),
            retired_brokers: self.retired_brokers.into_iter().collect(),
            new_addresses: self.new_addresses,
            listener_name: self.controller_listener_name,
            earlier_restores: self.earlier_restores,
            has_backups: self.from_backups,
            accepted_loss: self.accept_loss,
            accepted_old_records: self.accept_old_records,
        }
    }
}

impl RestoreInvocation {
    pub(crate) fn new(arguments: RestoreArguments, is_sandboxed: bool) -> Result<Self, Usage> {
        if is_sandboxed || cfg!(target_family = "wasm") {
            return Err(Usage::new(NATIVE_ONLY));
        }
        let (kit, step) = match arguments.step {
            StepArguments::Collect { node, quick } => (
                node.kit.path.clone(),
                Step::Collect {
                    node: node.node()?,
                    is_quick: quick,
                },
            ),
            StepArguments::Plan(plan) => (plan.kit.path.clone(), Step::Plan(plan.into_options())),
            StepArguments::Apply { node, undo } => (
                node.kit.path.clone(),
                Step::Apply {
                    node: node.node()?,
                    undo,
                },
            ),
            StepArguments::Verify { kit, absent_nodes } => (
                kit.path,
                Step::Verify {
                    absent_nodes: absent_nodes.into_iter().collect(),
                },
            ),
        };
        Ok(Self {
            kit,
            step,
            json: arguments.json,
        })
    }

    /// Returns the same command for the node that a configuration describes.
    pub(crate) fn for_node(&self, options: DoctorOptions) -> Self {
        let mut invocation = self.clone();
        if let Step::Collect { node, .. } | Step::Apply { node, .. } = &mut invocation.step {
            node.id = options.node_id;
            node.paths = options.paths;
            node.has_explicit_metadata_dir = true;
        }
        invocation
    }
}

/// Runs the command, prints its result and the next step, and returns the exit code.
pub(crate) fn run(
    invocation: &RestoreInvocation,
    system: &dyn System,
    console: &mut dyn Console,
) -> ExitCode {
    // This keeps the code of `restore` out of every .wasm.
    if cfg!(target_family = "wasm") {
        return print_usage(&Usage::new(NATIVE_ONLY), console);
    }
    let answer = machine::with_machine(system, console, |machine| {
        restore::run(&invocation.kit, &invocation.step, machine)
    });
    let layout = render::RestoreLayout {
        screen: console.screen(),
        shows_codes: console.shows_codes(),
    };
    if invocation.json {
        console.print(&render::data(answer.to_json()));
    } else {
        console.print_all(&render::restore_result(&answer, layout));
    }
    match &answer.error {
        Some(failure) => finish_with_lines(
            failure.code,
            &render::restore_error(failure, layout),
            console,
        ),
        None => finish(answer.exit_code, console),
    }
}
