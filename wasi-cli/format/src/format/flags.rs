//! The flags of `format`, which are at the top level of the command line.
//!
//! They are a table, because clap's derived code for them adds 40,000 bytes to the `.wasm` that only
//! formats. `values.rs` parses most values.

use clap::{Arg, ArgAction, ArgGroup, Command, value_parser};
use krabka_format_formatter::ids::{DirectoryId, NodeId};

use super::help;
use super::secret::SecretText;
use Text::{AnyText, NoFlag};
use Value::{Repeated, Single, Switch};

struct Flag {
    /// The long name, which is also the id.
    name: &'static str,
    short: Option<char>,
    value: Value,
    help: &'static str,
}

/// How many values a flag takes, and their name in the help.
#[derive(Clone, Copy)]
enum Value {
    Switch,
    Single(&'static str, Text),
    Repeated(&'static str, Text),
}

/// Whether a value may begin with a hyphen.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Text {
    AnyText,
    NoFlag,
}

/// The flags under their headings in the help.
const FLAGS: &[(&str, &[Flag])] = &[
    (
        "Target",
        &[
            Flag {
                name: "kafka-version",
                short: None,
                value: Single("VERSION", NoFlag),
                help: "The lowest Kafka version that the nodes run, such as 4.3.1. Always pass it for \
                   Apache Kafka: without it, the files are for krabka",
            },
            Flag {
                name: "krabka-version",
                short: None,
                value: Single("VERSION", NoFlag),
                help: "The lowest krabka version that the nodes run. Not for Apache Kafka [default: \
                   `KRABKA_VERSION`]",
            },
        ],
    ),
    (
        "Log directories",
        &[
            Flag {
                name: "log-dir",
                short: None,
                value: Repeated("DIR", NoFlag),
                help: "A log directory (log.dirs); repeatable or comma-separated",
            },
            Flag {
                name: "metadata-log-dir",
                short: None,
                value: Single("DIR", NoFlag),
                help: "The metadata log directory [default: the first log directory]",
            },
        ],
    ),
    (
        "Identity",
        &[
            Flag {
                name: "node-id",
                short: None,
                value: Single("ID", AnyText),
                help: "The node id, 0 to 2147483647",
            },
            Flag {
                name: "cluster-id",
                short: Some('t'),
                value: Single("ID", AnyText),
                help: "The cluster id, the same on all nodes [default: from a formatted directory, or \
                   a new id]",
            },
            Flag {
                name: "directory-id",
                short: None,
                value: Single("ID", AnyText),
                help: "The id of the metadata log directory [default: from --initial-controllers, or \
                   a new id]",
            },
        ],
    ),
    (
        "Features",
        &[
            Flag {
                name: "release-version",
                short: Some('r'),
                value: Single("RELEASE", AnyText),
                help: "The initial metadata.version, such as 4.3 or 4.3-IV0. It sets the default \
                   feature levels",
            },
            Flag {
                name: "feature",
                short: Some('f'),
                value: Repeated("NAME=LEVEL", AnyText),
                help: "Set a feature level; repeatable",
            },
            Flag {
                name: "unstable-feature-versions-enable",
                short: None,
                value: Switch,
                help: "Allow unstable feature levels, and default to the newest",
            },
        ],
    ),
    (
        "Quorum",
        &[
            Flag {
                name: "standalone",
                short: Some('s'),
                value: Switch,
                help: "Bootstrap a dynamic quorum with only this controller; needs \
                   --controller-listener",
            },
            Flag {
                name: "initial-controllers",
                short: Some('I'),
                value: Repeated("VOTERS", AnyText),
                help: "Bootstrap a dynamic quorum with these controllers, each as \
                   `ID@HOST:PORT:DIRECTORY_ID`; repeatable or comma-separated. The command \
                   initial-controllers generates the list",
            },
            Flag {
                name: "no-initial-controllers",
                short: Some('N'),
                value: Switch,
                help: "Join a dynamic quorum as a broker or an additional controller",
            },
            Flag {
                name: "found-until",
                short: None,
                value: Single("TIME", NoFlag),
                help: "Deadline for bootstrapping the cluster, such as 2026-01-31T12:00:00Z. After \
                   it, only a node in --replaced-nodes formats a disk, and joins the existing \
                   quorum",
            },
            Flag {
                name: "replaced-nodes",
                short: None,
                value: Single("IDS", NoFlag),
                help: "Nodes that may get a new disk, or replace a lost one, each as `ID` or as `ID@TIME`, \
                   which expires. May be empty",
            },
            Flag {
                name: "controller-listener",
                short: None,
                value: Single("HOST:PORT", NoFlag),
                help: "This controller's address, for --standalone",
            },
            Flag {
                name: "controller-listener-name",
                short: None,
                value: Single("NAME", NoFlag),
                help: "The first entry of controller.listener.names [default: CONTROLLER]",
            },
        ],
    ),
    (
        "Users and ACLs",
        &[
            Flag {
                name: "add-scram",
                short: Some('S'),
                value: Repeated("SPEC", AnyText),
                help: "Create a SCRAM user, as `SCRAM-SHA-256=[name=…,password=…]` or \
                   `SCRAM-SHA-512=[…]`; repeatable. The password shows in the process list, so \
                   prefer --add-scram-file",
            },
            Flag {
                name: "add-scram-file",
                short: None,
                value: Single("FILE", AnyText),
                help: "Read --add-scram values from a file, one per line, or - for standard input",
            },
            Flag {
                name: "add-acl",
                short: None,
                value: Repeated("SPEC", AnyText),
                help: "Create an ACL, as \
                   `principal=…,host=…,operation=…,permission=…,resource=TYPE:NAME[:PATTERN]`; \
                   repeatable",
            },
        ],
    ),
    (
        "Behaviour",
        &[
            Flag {
                name: "ignore-formatted",
                short: Some('g'),
                value: Switch,
                help: "Skip directories that are already formatted. If that is all of them, only the \
                   ids are checked",
            },
            Flag {
                name: "strict",
                short: None,
                value: Switch,
                help: "Refuse every warning, not only the unsafe ones. Never fails a run that has \
                   nothing to format",
            },
            Flag {
                name: "ignore",
                short: None,
                value: Repeated("CODE", NoFlag),
                help: "Format despite this warning; repeatable or comma-separated. Adds to \
                   `KRABKA_FORMAT_IGNORE`",
            },
            Flag {
                name: "dry-run",
                short: None,
                value: Switch,
                help: "Print the plan and exit as the real run would, but change nothing",
            },
            Flag {
                name: "quiet",
                short: Some('q'),
                value: Switch,
                help: "Print only notes, warnings and errors; no effect with --dry-run or --json",
            },
            Flag {
                name: "json",
                short: None,
                value: Switch,
                help: "Print the result as one JSON object",
            },
            Flag {
                name: "sandbox",
                short: None,
                value: Switch,
                help: "Run in a WebAssembly sandbox, limited to the paths that the command needs. Not \
                   for repair, restore or --from-environment",
            },
            Flag {
                name: "codes",
                short: None,
                value: Switch,
                help: "Append its code to each note, warning and error, for `krabka-format explain`",
            },
        ],
    ),
];

/// Builds the parser of a format.
pub(super) fn command() -> Command {
    let mut command = Command::new("krabka-format")
        .bin_name("krabka-format")
        .version(env!("CARGO_PKG_VERSION"))
        .override_usage(help::USAGE)
        .about(help::ABOUT)
        .after_help(help::AFTER_HELP)
        .after_long_help(help::AFTER_LONG_HELP)
        .group(ArgGroup::new("quorum").args([
            "standalone",
            "initial-controllers",
            "no-initial-controllers",
        ]));
    for (heading, flags) in FLAGS {
        for flag in *flags {
            command = command.arg(with_own_rules(
                flag.name,
                flag.to_arg().help_heading(heading),
            ));
        }
    }
    command
}

impl Flag {
    fn to_arg(&self) -> Arg {
        let arg = Arg::new(self.name)
            .long(self.name)
            .short(self.short)
            .help(self.help);
        let (action, name, text) = match self.value {
            Switch => return arg.action(ArgAction::SetTrue),
            Single(name, text) => (ArgAction::Set, name, text),
            Repeated(name, text) => (ArgAction::Append, name, text),
        };
        arg.action(action)
            .value_name(name)
            .allow_hyphen_values(text == AnyText)
    }
}

fn with_own_rules(name: &str, arg: Arg) -> Arg {
    match name {
        "kafka-version" => arg.conflicts_with("krabka-version"),
        "log-dir" => arg.required(true),
        "node-id" => arg.required(true).value_parser(parse_node_id),
        "directory-id" => arg.value_parser(DirectoryId::parse_given),
        "standalone" => arg.requires("controller-listener"),
        "found-until" => arg.conflicts_with("directory-id"),
        "add-scram" => arg.value_parser(value_parser!(SecretText)),
        "ignore" => arg.value_delimiter(','),
        "sandbox" | "codes" => arg.global(true),
        _ => arg,
    }
}

/// A node id below zero, as it was given.
#[derive(Debug, Clone, Copy)]
pub(crate) struct NegativeNumber(pub(crate) i128);

/// Parses a node id. A negative id is accepted here. It is refused with Kafka's message after
/// the rest of the command line was parsed.
pub(super) fn parse_node_id(text: &str) -> Result<Result<NodeId, NegativeNumber>, String> {
    let range = "it must be a whole number from 0 to 2147483647";
    // krabka's formatter accepts blanks around the id, as a file or a template may leave them.
    let number: i128 = text.trim().parse().map_err(|_| range.to_owned())?;
    if number < 0 {
        return Ok(Err(NegativeNumber(number)));
    }
    let id = i32::try_from(number)
        .ok()
        .and_then(|id| NodeId::new(id).ok());
    id.map(Ok).ok_or_else(|| range.to_owned())
}
