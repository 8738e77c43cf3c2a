//! Notes a controller that is registered, but no voter. Kafka raises `metadata.version` only to a level
//! that every registered controller supports, and `remove-controller` leaves the registration
//! (KAFKA-20295).

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::features::KafkaVersion;

use super::Startup;
use crate::remedy::release::unregister_controller;

declare_rules! {
    fn still_registered(id: i32, level: i16) {
        code: ControllerStillRegistered,
        doctor: Note,
        message: "still registers controller {id}, which is not a voter. If it was removed, it blocks \
                  any metadata.version above level {level}",
        meaning: "A note: a removed controller is still registered with the levels of its Kafka version, so \
                  `kafka-features upgrade` fails.",
        advice: "Start a controller with that id on the new version, upgrade the features, stop it, and \
                 run `kafka-cluster unregister-controller`.",
    }
}

pub(super) fn check(
    startup: &Startup<'_>,
    kafka: KafkaVersion,
) -> impl Iterator<Item = Diagnostic> {
    let known = startup
        .image()
        .zip(startup.log)
        .filter(|_| !startup.voters.is_empty());
    let latest = kafka.release.latest(false).feature_level();
    known.into_iter().flat_map(move |(image, log)| {
        image
            .metadata
            .controllers
            .iter()
            .filter_map(move |(id, controller)| {
                let level = controller
                    .max_metadata_level
                    .filter(|level| *level < latest)?;
                let is_removed = !startup.voters.contains(id) && Some(*id) != startup.node_id;
                is_removed.then(|| {
                    still_registered(*id, level)
                        .at_path(&log.path)
                        .with(unregister_controller(*id))
                })
            })
    })
}
