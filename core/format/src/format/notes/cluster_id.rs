//! Notes about a cluster id that is respelled, generated, copied from documentation, or not a UUID.

use alloc::borrow::ToOwned as _;
use alloc::format;
use alloc::string::{String, ToString as _};

use super::Note;
use super::declare::{declare_notes, note_enum};
use crate::format::plan::{IdSource, Plan};
use crate::format::request::{Quorum, Request};
use crate::ids::{ClusterId, GivenClusterId, NotAnId};
use crate::layout::Layout;
use crate::log_directories::Survey;
use crate::shown::Shown;

/// The cluster ids that users copy from the documentation and the examples of Apache Kafka, its
/// images, Confluent and Bitnami. The documentation spells three of them differently:
/// `MkU3OEVBNTcwNTJENDM2Qk`, `ciWo7IWazngRchmPES6q5A==` and `abcdefghijklmnopqrstuv`.
const SAMPLES: [&str; 10] = [
    "4L6g3nShT-eMCtK--X86sw",
    "5L6g3nShT-eMCtK--X86sw",
    "MkU3OEVBNTcwNTJENDM2Qg",
    "ciWo7IWazngRchmPES6q5A",
    "q1Sh-9_ISia_zwGINzRvyQ",
    "HsDBs9l6UUmQq7Y5E6bNlw",
    "abcdefghijklmnopqrstug",
    "r4zt_wrqTRuT7W2NJsB_GA",
    "xtzWWN4bTjitpL3kfd9s5g",
    "Nk018hRAQFytWskYqtQduw",
];

note_enum! {
    /// A note about the id of the cluster.
    #[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
    #[non_exhaustive]
    pub enum ClusterIdNote {
        /// The id is not written in the spelling in which it was given.
        #[note(Note, ClusterIdRespelled)]
        #[display(
            "cluster id {} is written as {id}. Kafka compares cluster ids as text: format all Kafka \
             nodes with {id}. This node will not join nodes that kafka-storage formatted with the \
             given text.",
            Shown(&given.text),
            id = given.id
        )]
        Respelled {
            /// The id, and its text.
            given: GivenClusterId,
        },
        /// The formatted directories spell the cluster id differently from the new ones, which
        /// stops Kafka.
        #[note(Warning, ClusterIdRespelled)]
        #[display(
            "the cluster id is {found} in the formatted directories, but {written} in the new ones. \
             Kafka does not start with two spellings: for Kafka, set cluster.id={found} in the new \
             meta.properties files."
        )]
        SpelledTwice {
            /// The text in the formatted directories.
            found: String,
            /// The text in the new directories.
            written: String,
        },
        /// `--cluster-id` is missing, although the quorum has other nodes.
        #[note(Warning, ClusterIdGenerated)]
        #[display(
            "without --cluster-id, {}: nodes of different clusters cannot form a quorum.",
            generated_id_advice(*id)
        )]
        Generated {
            /// The id. `None` in a dry run.
            id: Option<ClusterId>,
        },
        /// A new cluster gets an id that many other clusters have.
        #[note(Note, ClusterIdSample)]
        #[display(
            "cluster id {id} is a sample from documentation, so many clusters have it. For a new \
             cluster, generate one with krabka-format random-uuid."
        )]
        Sample {
            /// The id.
            id: ClusterId,
        },
        /// A new node gets a cluster id that is not a UUID.
        #[note(Note, ClusterIdText)]
        #[non_exhaustive]
        #[display(
            "the cluster id is written as given, and every node needs the same text. If you meant a \
             UUID: {cause}."
        )]
        Text {
            /// The reason why the text is not a UUID.
            cause: NotAnId,
        },
    }
}

declare_notes! {
    /// The id is not written in the spelling in which it was given, and the broker is krabka.
    #[note(Note, ClusterIdRespelled)]
    fn respelled_for_krabka(text: Shown<'_>, id: ClusterId) = "cluster id {text} is written as {id}.";

    /// A new cluster gets a sample id in another spelling, which Kafka's layout keeps.
    #[note(Note, ClusterIdSample)]
    fn sample_as_typed(text: Shown<'_>) =
        "cluster id {text} is a sample from documentation, so many clusters have it. For a new \
         cluster, generate one with krabka-format random-uuid.";
}

fn generated_id_advice(id: Option<ClusterId>) -> String {
    let without_id = "each node gets a new cluster id. Format all nodes with the same --cluster-id";
    id.map_or(without_id.into(), |id| {
        format!(
            "this node gets the new cluster id {id}. Format the other nodes with --cluster-id {id}"
        )
    })
}

/// Returns a note if the id is stored in another spelling than the given one.
pub(super) fn check_respelling(request: &Request) -> Option<Note> {
    let given = request.cluster_id()?;
    let is_kept = request.layout() == Layout::Kafka && given.kafka_text() == given.text;
    if given.is_canonical() || is_kept || request.like_kafka_storage {
        return None;
    }
    if request.feature_settings.krabka.is_some() {
        return Some(respelled_for_krabka(Shown(&given.text), given.id));
    }
    Some(Note::ClusterId(ClusterIdNote::Respelled {
        given: given.clone(),
    }))
}

/// Returns a note if the requested id is not a UUID, which may be a typing error.
pub(super) fn check_is_uuid(request: &Request) -> Option<Note> {
    let cause = request
        .cluster_id()
        .filter(|_| !request.like_kafka_storage)?
        .free_form_error()?
        .0;
    Some(Note::ClusterId(ClusterIdNote::Text { cause }))
}

/// Returns a note if the run adds directories in which the id has another spelling than in the
/// formatted ones.
pub(super) fn check_stored_spelling(survey: &Survey, plan: &Plan) -> Option<Note> {
    let (_, first) = survey.formatted().next()?;
    let found = first.cluster_id_text();
    let differs = !plan.directories.is_empty() && found != plan.cluster_id_text;
    differs.then(|| {
        Note::ClusterId(ClusterIdNote::SpelledTwice {
            found: found.to_owned(),
            written: plan.cluster_id_text.clone(),
        })
    })
}

/// Returns a note if the id is generated and other nodes need it. A kept id needs no note: the run
/// that generated the id printed the note.
pub(super) fn check_generated(request: &Request, plan: &Plan) -> Option<Note> {
    let is_generated = plan.cluster_id_source == IdSource::Generated;
    (is_generated && has_other_nodes(request)).then_some(Note::ClusterId(
        ClusterIdNote::Generated {
            id: Some(plan.cluster_id),
        },
    ))
}

/// Returns whether the request shows that the quorum has other nodes.
pub(crate) fn has_other_nodes(request: &Request) -> bool {
    match request.quorum() {
        Quorum::Static | Quorum::Standalone(_) => false,
        Quorum::NoInitialControllers => true,
        Quorum::InitialControllers(voters) => voters
            .iter()
            .any(|voter| voter.node_id != request.node_id().get()),
    }
}

/// Returns a note if the requested id is a sample. Does not check whether the cluster is new. An
/// existing cluster keeps its id, and needs no note.
#[doc(hidden)]
pub fn note_on_sample_id(request: &Request) -> Option<Note> {
    let given = request.cluster_id()?;
    let id = given.id;
    if !SAMPLES.contains(&id.to_string().as_str()) {
        return None;
    }
    let stored = request.new_cluster_id_text(given);
    Some(if stored == id.to_string() {
        Note::ClusterId(ClusterIdNote::Sample { id })
    } else {
        sample_as_typed(Shown(&stored))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The texts are those in the documentation.
    #[test]
    fn each_sample_is_known_by_its_canonical_text() {
        for text in [
            "4L6g3nShT-eMCtK--X86sw",
            "5L6g3nShT-eMCtK--X86sw",
            "MkU3OEVBNTcwNTJENDM2Qk",
            "ciWo7IWazngRchmPES6q5A==",
            "q1Sh-9_ISia_zwGINzRvyQ",
            "HsDBs9l6UUmQq7Y5E6bNlw",
            "abcdefghijklmnopqrstuv",
            "r4zt_wrqTRuT7W2NJsB_GA",
            "xtzWWN4bTjitpL3kfd9s5g",
            "Nk018hRAQFytWskYqtQduw",
        ] {
            let id = ClusterId::parse_given(text).unwrap();
            assert!(SAMPLES.contains(&id.to_string().as_str()), "{text}: {id}");
        }
    }
}
