//! The note on levels that the nodes of the given release do not know.

use alloc::format;

use super::Note;
use crate::Code;
use crate::features::KafkaRelease;
use crate::format::request::Request;
use crate::layout::Layout;
use crate::rules::Consequence;

/// Returns a note if a node of the given release would stop on one of the levels. The nodes may run
/// a later Kafka, whose own tool accepts the same flags, so the run is not refused.
pub(super) fn on_levels(request: &Request) -> Option<Note> {
    if request.layout != Layout::Kafka || request.feature_settings.kafka.is_some() {
        return None;
    }
    let kafka = KafkaRelease::named(request.features.metadata_version().release())?;
    let mut levels = request.features.all();
    let (feature, level) =
        levels.find(|(feature, level)| *level > kafka.stable_level(*feature).unwrap_or(0))?;
    let text = format!(
        "a node of Kafka {} does not start with {feature}={level}. All nodes need a later Kafka.",
        kafka.name()
    );
    Some(Note::Finding(
        Consequence::Note.of(Code::NeedsLaterKafka, text),
    ))
}
