//! Recognises the metadata of Confluent Server, whose features and record types are not public.
//! Apache Kafka's rules do not apply to that metadata, and no remedy may change it.

use super::diagnostic::Diagnostic;
use super::effect::DoctorEffect;
use super::remedy::Remedy;
use super::rule::declare_rules;
use crate::records::MetadataRecord;

declare_rules! {
    fn confluent_server() {
        code: UnknownProduct,
        doctor: ByState,
        message: "was written by Confluent Server, a product that krabka-format does not know",
        meaning: "The node is Confluent Server, which has metadata of its own. It is not tested.",
        advice: "Use that product's own tools.",
    }
}

/// Returns whether only Confluent Server has this feature. Confluent's community build has none.
pub fn is_its_feature(name: &str) -> bool {
    name.starts_with("confluent.")
}

pub(crate) fn sets_its_feature(record: &MetadataRecord) -> bool {
    matches!(record, MetadataRecord::FeatureLevel(level) if is_its_feature(&level.name))
}

/// Reports the metadata log directory at `path`.
pub fn finding(consequence: DoctorEffect, path: &str) -> Diagnostic {
    confluent_server()
        .at_path(path)
        .with_effect(consequence)
        .with(Remedy::new(
            "Keep its metadata as it is, and use Confluent's own tools.",
        ))
}
