//! Describes a node by our own flags. For `kafka-storage format`, the configuration does that.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::directories::{invalid_value, log_directories, metadata_log_directory};
use super::kafka_version;
use super::parser::{Cause, Parser, Syntax};
use crate::features::argument::parse_feature_argument;
use crate::features::{InvalidKafkaVersion, KafkaRelease, KrabkaRelease, TargetKafka};
use crate::flags::{Flag, FormatArguments};
use crate::format::deferred::NeededFor;
use crate::format::quorum::Quorum;
use crate::format::settings::{QuorumSettings, RawSettings};
use crate::ids::{DirectoryId, GivenClusterId, NegativeNodeId, NodeId};
use crate::layout::Layout;
use crate::voters::{ControllerListener, ListenerName, krabka_syntax};

/// The variable with the default of `--krabka-version`.
pub const KRABKA_VERSION_VARIABLE: &str = "KRABKA_VERSION";

/// Parses the flags of `krabka-format [format]`.
///
/// # Errors
/// The usage error of the first invalid value that is not deferred.
pub fn parse_node(syntax: &dyn Syntax) -> Result<(FormatArguments, RawSettings), String> {
    let mut parser = Parser::new(syntax, |ignores_formatted| ignores_formatted);
    let values = NodeValues::parse(&mut parser);
    parser.check()?;
    let settings = values.into_settings(&parser.arguments, syntax);
    let mut settings = settings.map_err(|text| syntax.usage_error(text))?;
    parser.apply_variables();
    parser.find_mistakes();
    parser.check()?;
    // This comes before the other checks of the settings, so that its errors are errors of usage.
    if let Err(error) = settings.apply_kafka_version() {
        let text = syntax.usage_error(kafka_version::message(&error));
        if !error.is_only_for_bootstrap() {
            return Err(text);
        }
        parser.defer(text, NeededFor::Bootstrap);
    }
    parser.check()?;
    Ok((parser.arguments, settings))
}

/// Checks each value by itself, for a command line that lacks a flag.
///
/// # Errors
/// The usage error of the first invalid value.
pub fn check_values(syntax: &dyn Syntax) -> Result<(), String> {
    let mut parser = Parser::new(syntax, |_| false);
    NodeValues::parse(&mut parser);
    parser.check()
}

/// The parsed values. One that is absent or invalid is `None`.
struct NodeValues {
    features: Vec<(String, i16)>,
    kafka_version: Option<TargetKafka>,
    krabka_version: Option<KrabkaRelease>,
    cluster_id: Option<GivenClusterId>,
    listener: Option<ControllerListener>,
    listener_name: Option<ListenerName>,
    node_id: Option<i128>,
    directory_id: Option<DirectoryId>,
}

impl NodeValues {
    fn parse(parser: &mut Parser<'_>) -> Self {
        let given = &parser.arguments.without_users();
        // Kafka takes any text as a cluster id.
        let parse_cluster_id: fn(&str) -> _ = match given.kafka_version {
            Some(_) => GivenClusterId::parse_for_kafka,
            None => GivenClusterId::parse,
        };
        let parse_feature = |text| parse(parser, Flag::Feature, Some(text), parse_feature_argument);
        Self {
            features: given.features.iter().filter_map(parse_feature).collect(),
            kafka_version: parse(
                parser,
                Flag::KafkaVersion,
                given.kafka_version.as_ref(),
                parse_kafka_version,
            ),
            krabka_version: parse(
                parser,
                Flag::KrabkaVersion,
                given.krabka_version.as_ref(),
                str::parse,
            ),
            cluster_id: parse(
                parser,
                Flag::ClusterId,
                given.cluster_id.as_ref(),
                parse_cluster_id,
            ),
            listener: parse(
                parser,
                Flag::ControllerListener,
                given.controller_listener.as_ref(),
                ControllerListener::parse,
            ),
            listener_name: parse(
                parser,
                Flag::ControllerListenerName,
                given.controller_listener_name.as_ref(),
                ListenerName::parse,
            ),
            node_id: parse(parser, Flag::NodeId, given.node_id.as_ref(), parse_node_id),
            directory_id: parse(
                parser,
                Flag::DirectoryId,
                given.directory_id.as_ref(),
                DirectoryId::parse_given,
            ),
        }
    }

    fn into_settings(
        self,
        given: &FormatArguments,
        syntax: &dyn Syntax,
    ) -> Result<RawSettings, String> {
        let number = self.node_id.ok_or("--node-id is required")?;
        let node_id = i32::try_from(number)
            .ok()
            .and_then(|id| NodeId::new(id).ok());
        let node_id = node_id
            .ok_or_else(|| invalid_value(&number.to_string(), "--node-id <ID>", NegativeNodeId))?;
        let mut settings = RawSettings::new(log_directories(&given.log_directories)?, node_id);
        settings.metadata_log_directory =
            metadata_log_directory(given.metadata_log_directory.clone())?;
        (settings.quorum, settings.unrecorded_controller_listener) =
            match (given.quorum, self.listener) {
                (Quorum::Static, listener) => (QuorumSettings::Static, listener),
                (Quorum::Standalone(()), Some(listener)) => {
                    (QuorumSettings::Standalone(listener), None)
                }
                (Quorum::InitialControllers(()), listener) => (
                    QuorumSettings::InitialControllers(given.voter_lists.join(",")),
                    listener,
                ),
                // Only a rerun gets here with `--standalone`, if its listener was refused.
                (Quorum::Standalone(()) | Quorum::NoInitialControllers, listener) => {
                    (QuorumSettings::NoInitialControllers, listener)
                }
            };
        settings.cluster_id = self.cluster_id;
        settings.directory_id = self.directory_id;
        settings.features.release.clone_from(&given.release);
        settings.features.features = self.features;
        settings.features.unstable = given.allows_unstable_features;
        settings.features.krabka = match (&given.kafka_version, &given.krabka_version) {
            (None, None) => syntax
                .variable(KRABKA_VERSION_VARIABLE)
                .and_then(|it| it.parse().ok()),
            _ => self.krabka_version,
        };
        settings.kafka_version = self.kafka_version;
        settings.controller_listener_name = self.listener_name;
        settings.ignore_formatted = given.ignore_formatted;
        if given.kafka_version.is_some() && self.kafka_version.is_none() {
            // The version was refused. A rerun still has to read the directories as Kafka does.
            settings.layout = Layout::Kafka;
            settings.features.default_version = Some(KafkaRelease::LATEST.latest(false));
        }
        Ok(settings)
    }
}

/// Parses the value of a flag. Returns `None` if it is absent or invalid.
fn parse<T, E: Into<Cause>>(
    parser: &mut Parser<'_>,
    flag: Flag,
    text: Option<&String>,
    parse_text: fn(&str) -> Result<T, E>,
) -> Option<T> {
    let text = text?;
    let refuse = |cause: E| {
        let needed_for = needed_for(&parser.arguments, flag, text);
        parser.refuse(flag, text, cause.into(), needed_for);
    };
    parse_text(text).map_err(refuse).ok()
}

/// Returns the kind of run that needs the flag's value, or `None` if every run needs it.
fn needed_for(given: &FormatArguments, flag: Flag, text: &str) -> Option<NeededFor> {
    // What krabka's own formatter refuses, its specification refuses on every run.
    let is_valid_for_krabka = match flag {
        Flag::KafkaVersion | Flag::KrabkaVersion => true,
        Flag::Feature => false,
        // Without `--standalone`, krabka does not read the address.
        Flag::ControllerListener => {
            given.quorum != Quorum::Standalone(()) || krabka_syntax::accepts_address(text)
        }
        Flag::ControllerListenerName => krabka_syntax::accepts_listener_name(text),
        _ => return None,
    };
    (given.kafka_version.is_some() || is_valid_for_krabka).then_some(NeededFor::Bootstrap)
}

fn parse_kafka_version(text: &str) -> Result<TargetKafka, &'static str> {
    text.parse().map_err(InvalidKafkaVersion::requirement)
}

/// A negative id is accepted here. It is refused with Kafka's message, once the command line is complete.
fn parse_node_id(text: &str) -> Result<i128, &'static str> {
    // krabka's formatter accepts blanks around the id, as a file or a template may leave them.
    let number = text.trim().parse().ok();
    let number = number.filter(|number| *number <= i128::from(i32::MAX));
    number.ok_or("it must be a whole number from 0 to 2147483647")
}
