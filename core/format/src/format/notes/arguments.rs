//! Warns about arguments that are valid but probably unintended, such as an unexpanded `$VARIABLE`.
//!
//! An *artifact* is a trace of copying or templating in a value: quotes, a placeholder, or an
//! invisible character.

use alloc::format;
use alloc::vec::Vec;

use super::seed::SeedEffect;
use super::{logins, seed};
use crate::diagnostics::{Diagnostic, FormatEffect, declare_rules};
use crate::features::check_suffix;
use crate::format::options::RunOptions;
use crate::format::request::CheckedRequest;
use crate::ids::{DirectoryId, Uuid, id_in_pasted_text};
use crate::layout::Layout;
use crate::pasted::{self, Artifact, Field};
use crate::shown::Refused;

declare_rules! {
    /// A new node is formatted without `--kafka-version` or `--krabka-version`. It is printed only
    /// with `--strict`, or on a terminal.
    fn formatted_for_krabka() {
        code: FormattedFor,
        format: Warn,
        message: "this format is for krabka. Apache Kafka needs --kafka-version, or it may not \
                  start, or start with other feature levels. For krabka, --krabka-version silences \
                  this warning.",
        meaning: "The command specifies neither Kafka nor krabka, so it writes krabka's files. \
                  Apache Kafka may not start on them, or start with other feature levels.",
        advice: "Add `--kafka-version` or `--krabka-version`. For Kafka, format new directories \
                 before the node starts.",
    }

    /// The cluster id of a sole voter or an initial controller is empty, or stands for a missing value.
    /// Or that of one of several initial controllers has an invisible character. On other nodes, and
    /// for other pasted text, this is a warning.
    fn cluster_id_malformed(id: Refused<'_>, problem: &str) {
        code: ClusterIdMalformed,
        format: Refuse,
        message: "the cluster id '{id}' {problem} It is stored exactly as given, and the node then \
                  refuses any other id.",
        meaning: "The cluster id is empty or `null`, has white space or quotes around it, or \
                  contains an invisible character.",
        advice: "Check the variable or the file that supplies it. `krabka-format random-uuid` \
                 generates an id for a new cluster.",
    }

    /// An id, a path, a name or a password contains a variable or a template that nothing has
    /// expanded, or a path starts with `~`. For a cluster id, this is a warning unless the node is the
    /// sole voter or an initial controller.
    fn unexpanded(subject: &str, value: Refused<'_>) {
        code: UnexpandedVariable,
        format: Refuse,
        message: "{subject} '{value}' looks like an unexpanded variable, and is used literally. \
                  Check the quoting, and that the variable is set.",
        meaning: "An id, a path, a user, a password or an ACL contains text such as `$(NAME)`, \
                  `${NAME}` or `{{ name }}`, or a path begins with `~`.",
        advice: "In a shell, use double quotes. In Kubernetes, define the variable in `env`, and \
                 write `$(NAME)`. Nothing expands variables in a credentials file. Export a \
                 variable that a config provider needs.",
    }

    /// A path, a name or a password is in quotes, contains an invisible or control character, or
    /// is a word such as `null`. For quotes around a password, this is a warning.
    fn pasted_text(subject: &str, value: Refused<'_>, artifact: Artifact) {
        code: PastedText,
        format: Refuse,
        message: "{subject} '{value}' {artifact}, and is used exactly as given. Correct the file \
                  or the variable that supplies it.",
        meaning: "A path, a name, a password or a part of an ACL is in quotes, contains an \
                  invisible or control character, or is a word such as `null`.",
        advice: "Correct the file or the variable that supplies it. The message names the \
                 character. Kubernetes and `--env-file` do not remove quotes, and a file from \
                 Windows ends each line with a carriage return.",
    }

    /// A path or a name includes white space and then a flag of the command.
    pub(crate) fn joined_argument(problem: &str) {
        code: JoinedArgument,
        format: Refuse,
        message: "{problem}",
        meaning: "A value includes white space and then a flag, which therefore has no effect.",
        advice: "Pass the flag as an argument of its own. In a YAML list, each item needs its \
                 dash.",
    }

    /// `--release-version` has text after its version, such as a second version. For krabka, this is a
    /// warning.
    fn several_releases(text: Refused<'_>) {
        code: ListAsOneValue,
        format: Refuse,
        message: "--release-version '{text}' has text after its version, which has no effect. Pass \
                  only the lowest version that the nodes run.",
    }

    /// The version is one of Confluent Server.
    fn confluent_server() {
        code: UnknownProduct,
        format: Note,
        message: "this version is Confluent Server, whose own tool writes \
                  confluent.metadata.version. This format writes Apache Kafka's metadata.version, \
                  and it is not known whether that server starts on it.",
    }
}

/// Returns a note if the text of a Kafka version names Confluent Server.
pub fn note_on_product(version: &str) -> Option<Diagnostic> {
    let mut parts = version.trim_end().split(['-', ' ']);
    parts.any(|part| part == "ce").then(confluent_server)
}

/// Checks the cluster id. Kafka stores any text, and afterwards refuses the id that was meant.
///
/// Only a node that founds a cluster is refused for it: any other may have to match a running one. An
/// id in quotes works if every node has the same text, so it is never refused. An invisible character
/// is lost when the id is copied, so only a sole voter can live with it.
pub(super) fn check_cluster_id(request: &CheckedRequest) -> Option<Diagnostic> {
    let text = &request.cluster_id()?.text;
    // The characters of a generated id are random, and may look like a placeholder.
    if Uuid::parse(text).is_ok() {
        return None;
    }
    let malformed = |problem: &str| cluster_id_malformed(Refused(text), problem);
    let is_initial_controller = request.listed_voter().is_some() && !request.is_known_broker();
    let is_one_of_several = is_initial_controller && !request.is_sole_voter();
    let invisible = pasted::invisible_character(text).filter(|_| is_one_of_several);
    let note = match pasted::find(text, Field::Name) {
        _ if text.trim().is_empty() => malformed("is empty. Is its variable set?"),
        Some(Artifact::Template) => unexpanded("the cluster id", Refused(text)),
        _ if let Some(character) = invisible => malformed(&format!("includes {character}.")),
        Some(artifact @ Artifact::MissingValue) => malformed(&format!("{artifact}.")),
        Some(artifact @ (Artifact::Quote(_) | Artifact::Invisible(_) | Artifact::Space)) => {
            malformed(&format!("{artifact}.")).at_most(FormatEffect::Warn)
        }
        None => {
            let id = id_in_pasted_text(text)?;
            malformed(&format!(
                "is probably {id}, with a label or a typographic dash."
            ))
            .at_most(FormatEffect::Warn)
        }
    };
    Some(note.refusing_only_if(is_initial_controller || request.is_sole_voter()))
}

/// Checks the path of a directory that the run formats.
pub(super) fn check_path(path: &str) -> Option<Diagnostic> {
    let artifact = pasted::find(path, Field::Path)?;
    Some(artifact_warning("the path", path, artifact))
}

/// Checks the values that only a new metadata log directory stores.
pub(super) fn check_bootstrap_values(
    request: &CheckedRequest,
    options: &RunOptions,
    effect: SeedEffect,
) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    // krabka's specification has no version flag, so its scripts must not get this warning.
    if request.names_no_broker() && (options.strict || options.is_interactive) {
        warnings.push(formatted_for_krabka());
    }
    let release = request.feature_settings.release.as_deref();
    let several = release.filter(|text| check_suffix(text).is_err());
    // krabka's specification ignores that text.
    let is_for_kafka = request.layout == Layout::Kafka;
    warnings
        .extend(several.map(|text| several_releases(Refused(text)).refusing_only_if(is_for_kafka)));
    warnings.extend(check_listener_name(request));
    let mut of_seed = check_credentials(request);
    of_seed.extend(logins::check_credentials(request));
    of_seed.extend(check_acls(request));
    of_seed.extend(seed::check_ignored_users(request, options));
    warnings.extend(effect.limit(of_seed));
    warnings
}

/// Checks the voters' listener name. Their hosts are covered by `voter-without-host`.
fn check_listener_name(request: &CheckedRequest) -> Option<Diagnostic> {
    let voters = request.voters(DirectoryId(Uuid::ZERO))?;
    // All voters have the same listener name.
    let voter = voters.iter().next()?;
    check_name("the listener name", &voter.endpoint.listener)
}

fn check_credentials(request: &CheckedRequest) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    for credential in &request.seed.credentials {
        let (user, _) = credential.whose();
        warnings.extend(check_name("the SCRAM user", user));
        if let Some(artifact) = credential.artifact_in_password() {
            // The login works if the clients get the same quotes, and otherwise fails loudly.
            let is_quoted = matches!(artifact, Artifact::Quote(_));
            let warning = artifact_warning("the password of", user, artifact);
            warnings.push(warning.refusing_only_if(!is_quoted));
        }
    }
    warnings
}

fn check_acls(request: &CheckedRequest) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    for specification in &request.seed.acls {
        let entry = specification.with_id(Uuid::ZERO);
        let principal_name = entry.principal.split_once(':').map(|(_, name)| name);
        let fields = [
            (&entry.principal, principal_name),
            (&entry.host, None),
            (&entry.resource_name, None),
        ];
        for (value, part) in fields {
            let in_part = || pasted::find(part?, Field::Name);
            let artifact = pasted::find(value, Field::Name).or_else(in_part);
            // `list-as-one-value` reports the spaces around a name.
            let is_reported = || {
                specification
                    .names_with_stray_text()
                    .any(|name| name == value)
            };
            if let Some(artifact) =
                artifact.filter(|artifact| *artifact != Artifact::Space || !is_reported())
            {
                warnings.push(artifact_warning("the --add-acl value", value, artifact));
            }
        }
    }
    warnings
}

fn check_name(subject: &str, value: &str) -> Option<Diagnostic> {
    let artifact = pasted::find(value, Field::Name)?;
    Some(artifact_warning(subject, value, artifact))
}

/// Creates the warning about an artifact. `shown` is the value or, for a password, the user's name.
fn artifact_warning(subject: &str, shown: &str, artifact: Artifact) -> Diagnostic {
    match artifact {
        Artifact::Template => unexpanded(subject, Refused(shown)),
        other => pasted_text(subject, Refused(shown), other),
    }
}
