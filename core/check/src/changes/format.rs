//! Runs the format of a node on disks in memory.

use alloc::borrow::Cow;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::convert::Infallible;

use krabka_format_config::properties::{Dialect, Disks, FormatCommand, Kafka, StoredIds};
use krabka_format_formatter::format::{Event, RunOptions};
use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_formatter::internal::flags::FormatArguments;
use krabka_format_formatter::internal::format::{
    CheckedRequest, DiskEvidence, FormatError, Inventory, NoDiskMissing, Plan, Quorum, Run,
};
use krabka_format_formatter::memory::{MemoryFilesystem, MemoryPlatform};

use crate::deployed::{DeployedNode, Software};
use crate::format_command::Tool;

/// Stands for a cluster id that the files do not show.
pub(super) const UNKNOWN_CLUSTER_ID: &str = "UnknownClusterIdentity";

/// Returns the request of the node's own command, if it has this cluster id. Otherwise returns that of
/// `kafka-storage format` without further flags, as a start script or an operator runs it.
pub(super) fn request<'a>(
    node: &'a DeployedNode,
    cluster_id: &str,
    ignores_formatted: bool,
) -> Option<Cow<'a, CheckedRequest>> {
    if let Some(format) = &node.format {
        return Some(Cow::Borrowed(&format.command.request));
    }
    let config = node.config.as_ref()?;
    let dialect = match node.software.value {
        Software::Kafka(dialect) if dialect.is_known => dialect,
        Software::Kafka(_) => Dialect::new(KafkaRelease::LATEST, None),
        Software::Krabka(_) => return None,
    };
    let arguments = FormatArguments {
        cluster_id: Some(cluster_id.into()),
        ignore_formatted: ignores_formatted,
        // The traces of the first start have the voters.
        quorum: if config.quorum.is_static() {
            Quorum::Static
        } else {
            Quorum::NoInitialControllers
        },
        ..FormatArguments::default()
    };
    let kafka = Kafka::new(Ok(dialect));
    let chosen = FormatCommand::new(&arguments, &kafka, &Unformatted).choose(config);
    chosen.ok()?.settings.check().ok().map(Cow::Owned)
}

struct Unformatted;

impl Disks for Unformatted {
    fn ids(&self, _: &str) -> Option<StoredIds> {
        None
    }

    fn metadata_level(&self, _: &str) -> Option<i16> {
        None
    }
}

/// The rules that this program adds to those of Kafka's tool.
pub(super) struct Guards {
    options: RunOptions,
    /// True if the command reads the metadata log, and finds each directory that the node registered.
    has_proof: bool,
}

impl Guards {
    /// Returns the guards at a start after the cluster's first, or `None` for another program.
    pub(super) fn of(node: &DeployedNode, has_all_directories: bool) -> Option<Self> {
        let format = node.format.as_ref()?;
        let reads_log = match format.tool {
            Tool::KrabkaFormat => false,
            Tool::DropIn => true,
            Tool::KrabkaOwn | Tool::KafkaOwn | Tool::AnyKafkaStorage => return None,
        };
        let mut options = format.command.options.clone();
        options.found_until_ms = options.found_until_ms.map(|_| 0);
        options.replaced_nodes = Some(format.command.rerun.as_ref()?.replaced_nodes.clone());
        options.argument_notes.clear();
        options.notes.clear();
        options.dry_run = false;
        Some(Self {
            options,
            has_proof: reads_log && has_all_directories,
        })
    }
}

/// Formats. `seed` makes the directory ids differ from those of any run with another seed.
pub(super) fn run(
    request: &CheckedRequest,
    guards: Option<&Guards>,
    disks: &MemoryFilesystem,
    seed: usize,
) -> Result<Plan, FormatError> {
    let mut draws = 0_u16;
    let fill = |bytes: &mut [u8]| {
        draws = draws.wrapping_add(1);
        let unique = [0x40]
            .into_iter()
            .chain(draws.to_be_bytes())
            .chain(seed.to_le_bytes());
        bytes
            .iter_mut()
            .zip(unique)
            .for_each(|(byte, value)| *byte = value);
        Ok::<(), Infallible>(())
    };
    let platform = &mut MemoryPlatform::new(disks, 1, fill);
    // Deriving a key takes milliseconds, and no startup rule reads it.
    let without_keys =
        (!request.seed().credentials.is_empty()).then(|| request.clone().without_derived_keys());
    let request = without_keys.as_ref().unwrap_or(request);
    let defaults = RunOptions::default();
    let emit = &mut |_: Event<'_>| ();
    let mut run = Run::start(
        request,
        guards.map_or(&defaults, |it| &it.options),
        platform,
        emit,
    );
    let mut survey = run.survey(platform)?;
    if guards.is_some_and(|it| it.has_proof) {
        let proof = NoDiskMissing::compare(&Inventory::default(), &Inventory::default());
        run.add_evidence(
            &mut survey,
            DiskEvidence {
                proof,
                former_ids: Vec::new(),
            },
        );
    }
    let plan = run.plan(&survey, platform)?;
    if plan.directories.is_empty() && guards.is_none() {
        return Ok(plan);
    }
    if guards.is_some() {
        let notes = run.notes_on_plan(&plan, &survey, platform);
        run.review(&plan, &survey, notes, platform)?;
    }
    run.apply(&plan, &survey, platform)?;
    Ok(plan)
}

/// Returns the first line of an error. The others have advice for a terminal.
pub(super) fn first_line(error: &FormatError) -> String {
    error.to_string().lines().next().unwrap_or_default().into()
}
