//! Notes about a cluster id that is respelled, generated, copied from documentation, or not a UUID.

use alloc::format;
use alloc::string::{String, ToString as _};

use crate::Code;
use crate::diagnostics::{Diagnostic, declare_rules};
use crate::format::plan::{IdSource, Plan};
use crate::format::quorum::Quorum;
use crate::format::request::CheckedRequest;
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

declare_rules! {
    /// The id is not written in the spelling in which it was given.
    fn respelled(given: &GivenClusterId) {
        code: ClusterIdRespelled,
        format: Note,
        message: "cluster id {} is written as {}. Kafka compares cluster ids as text: format all \
                  Kafka nodes with {1}. This node will not join nodes that kafka-storage formatted \
                  with the given text.",
        arguments: [Shown(&given.text), given.id],
    }

    /// The formatted directories spell the cluster id differently from the new ones, which
    /// stops Kafka.
    fn spelled_twice(found: &str, written: &str) {
        code: ClusterIdRespelled,
        format: Warn,
        message: "the cluster id is {found} in the formatted directories, but {written} in the new \
                  ones. Kafka does not start with two spellings: for Kafka, set cluster.id={found} \
                  in the new meta.properties files.",
        meaning: "The written cluster id is spelled differently than the given or stored one. \
                  Apache Kafka compares ids as text.",
        advice: "Use the [spelling that was written](kafka-compatibility.md#cluster-ids) on all \
                 nodes.",
    }

    /// `--cluster-id` is missing, although the quorum has other nodes.
    pub(super) fn generated(id: Option<ClusterId>) {
        code: ClusterIdGenerated,
        format: Warn,
        message: "without --cluster-id, {}: nodes of different clusters cannot form a quorum.",
        arguments: [generated_id_advice(id)],
        meaning: "A new cluster id was generated, and the quorum has other nodes.",
        advice: "Pass the printed id to the other nodes with `--cluster-id`.",
    }

    /// A new cluster gets an id that many other clusters have.
    fn sample(id: Shown<'_>) {
        code: ClusterIdSample,
        format: Note,
        message: "cluster id {id} is a sample from documentation, so many clusters have it. For a \
                  new cluster, generate one with krabka-format random-uuid.",
        meaning: "A new cluster gets the id of a well-known example. Two clusters can then have \
                  the same id, and a node of one can join the other.",
        advice: "Generate a new id: `krabka-format random-uuid`.",
    }

    /// A new node gets a cluster id that is not a UUID.
    fn not_a_uuid(cause: &NotAnId) {
        code: ClusterIdText,
        format: Note,
        message: "the cluster id is written as given, and every node needs the same text. If you \
                  meant a UUID: {cause}.",
        meaning: "The cluster id of a new Kafka node is not a UUID.",
        advice: "Check it for typos, and use exactly the same text on all nodes.",
    }

    /// The id is not written in the spelling in which it was given, and the broker is krabka.
    fn respelled_for_krabka(text: Shown<'_>, id: ClusterId) {
        code: ClusterIdRespelled,
        format: Note,
        message: "cluster id {text} is written as {id}.",
    }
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
pub(super) fn check_respelling(request: &CheckedRequest) -> Option<Diagnostic> {
    let given = request.cluster_id()?;
    let is_kept = request.layout() == Layout::Kafka && given.kafka_text() == given.text;
    if given.is_canonical() || is_kept || request.like_kafka_storage {
        return None;
    }
    if request.feature_settings.krabka.is_some() {
        return Some(respelled_for_krabka(Shown(&given.text), given.id));
    }
    Some(respelled(given))
}

/// Returns a note if the requested id is not a UUID, which may be a typing error.
pub(super) fn check_is_uuid(request: &CheckedRequest) -> Option<Diagnostic> {
    let cause = request
        .cluster_id()
        .filter(|_| !request.like_kafka_storage)?
        .free_form_error()?
        .0;
    Some(not_a_uuid(&cause))
}

/// Returns a note if the run adds directories in which the id has another spelling than in the
/// formatted ones.
pub(super) fn check_stored_spelling(survey: &Survey, plan: &Plan) -> Option<Diagnostic> {
    let (_, first) = survey.formatted().next()?;
    let found = first.cluster_id_text();
    let differs = !plan.directories.is_empty() && found != plan.cluster_id_text;
    differs.then(|| spelled_twice(found, &plan.cluster_id_text))
}

/// Returns a note if the id is generated and other nodes need it. A kept id needs no note: the run
/// that generated the id printed the note.
pub(super) fn check_generated(request: &CheckedRequest, plan: &Plan) -> Option<Diagnostic> {
    let is_generated = plan.cluster_id_source == IdSource::Generated;
    (is_generated && has_other_nodes(request)).then(|| generated(Some(plan.cluster_id)))
}

/// Returns whether this is the warning of [`check_generated`].
pub(crate) fn names_generated_id(note: &Diagnostic) -> bool {
    note.code() == Code::ClusterIdGenerated && note.is_warning()
}

/// Returns the note for a run that writes no generated id. The next run would generate another.
pub(crate) fn without_generated_id(note: Diagnostic) -> Diagnostic {
    if names_generated_id(&note) {
        generated(None)
    } else {
        note
    }
}

/// Returns whether the request shows that the quorum has other nodes.
pub(crate) fn has_other_nodes(request: &CheckedRequest) -> bool {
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
pub(super) fn note_on_sample_id(request: &CheckedRequest) -> Option<Diagnostic> {
    let given = request.cluster_id()?;
    let id = given.id;
    if !SAMPLES.contains(&id.to_string().as_str()) {
        return None;
    }
    Some(sample(Shown(&request.new_cluster_id_text(given))))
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
