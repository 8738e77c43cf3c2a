//! The warnings that follow from the arguments of a format.

use alloc::format;
use alloc::vec::Vec;

use super::warning;
use crate::format::notes::Note;
use crate::format::options::RunOptions;
use crate::format::request::{Quorum, Request};
use crate::ids::Uuid;
use crate::layout::Layout;
use crate::shown::{Refused, Shown};
use crate::{Code, unexpanded};

/// The texts that jq, Python, JavaScript and Go templates print for a missing value.
const MISSING_VALUES: [&str; 5] = ["null", "None", "undefined", "<nil>", "<no value>"];

/// Checks the cluster id. Kafka stores any text, and afterwards refuses the id that was meant.
pub(super) fn cluster_id(request: &Request) -> Option<Note> {
    let text = &request.cluster_id()?.text;
    let is_stray = |character: char| character.is_whitespace() || "\"'".contains(character);
    let is_invisible = |character: char| character.is_control() || character == '\u{feff}';
    let problem = if text.trim().is_empty() {
        "is empty. Is its variable set?"
    } else if MISSING_VALUES.contains(&text.as_str()) {
        "stands for a missing value."
    } else if unexpanded::in_name(text) {
        return Some(variable_in("the cluster id", text));
    } else if text.starts_with(is_stray) || text.ends_with(is_stray) || text.contains(is_invisible)
    {
        "includes white space, quotes or control characters."
    } else {
        return None;
    };
    let message = format!(
        "the cluster id '{}' {problem} It is stored exactly as given, and the node then refuses any \
         other id.",
        Refused(text)
    );
    Some(warning(Code::ClusterIdMalformed, message))
}

/// Checks the path of a directory that the run formats.
pub(super) fn path(path: &str) -> Option<Note> {
    unexpanded::in_path(path).then(|| variable_in("the path", path))
}

/// Checks the values that only a new metadata log directory stores.
pub(super) fn bootstrap(
    request: &Request,
    options: &RunOptions,
    has_scram_file: bool,
) -> Vec<Note> {
    let mut warnings = Vec::new();
    // Apache Kafka starts on krabka's layout, so nothing else reveals this mistake.
    if request.layout == Layout::Krabka && request.feature_settings.krabka.is_none() {
        warnings.push(Note::FormattedFor(Layout::Krabka));
    }
    warnings.extend(credentials(request));
    for entry in &request.seed.acls {
        let entry = entry.with_id(Uuid::ZERO);
        for name in [&entry.principal, &entry.resource_name] {
            if unexpanded::in_name(name) {
                warnings.push(variable_in("the --add-acl value", name));
            }
        }
    }
    if (has_scram_file || request.seed.has_users()) && !may_bootstrap(request, options) {
        let message = "the SCRAM credentials and ACLs of this format have no effect: a cluster \
                       takes them only from its initial controllers. Pass them on those nodes, \
                       or use kafka-configs and kafka-acls once the cluster runs.";
        warnings.push(warning(Code::CredentialsIgnored, message.into()));
    }
    warnings
}

fn credentials(request: &Request) -> Vec<Note> {
    let mut warnings = Vec::new();
    let effective = request.seed.counting_credentials();
    for credential in &request.seed.credentials {
        let (user, mechanism) = credential.whose();
        if unexpanded::in_name(user) {
            warnings.push(variable_in("the SCRAM user", user));
        }
        if credential.has_unexpanded_password() {
            warnings.push(variable_in("the password of", user));
        }
        if effective.get(&(user, mechanism)) != Some(&credential) {
            let message = format!(
                "user '{}' has several {} credentials, and only the last one takes effect.",
                Shown(user),
                mechanism.name()
            );
            warnings.push(warning(Code::CredentialsIgnored, message));
        }
    }
    warnings
}

/// Returns whether these arguments may format the cluster's first leader. Only that node copies its
/// bootstrap records to the metadata log.
fn may_bootstrap(request: &Request, options: &RunOptions) -> bool {
    if let Some(is_initial_controller) = request.is_initial_controller {
        return is_initial_controller;
    }
    // With `--found-until`, the initial controllers and later nodes share one command line.
    match request.quorum {
        Quorum::Static | Quorum::Standalone(_) => true,
        Quorum::InitialControllers(_) => {
            request.listed_voter().is_some() || options.found_until_ms.is_some()
        }
        Quorum::NoInitialControllers => request.is_late_founder,
    }
}

fn variable_in(subject: &str, value: &str) -> Note {
    let message = format!(
        "{subject} '{}' looks like an unexpanded variable, and is used literally. Check the quoting, \
         and that the variable is set.",
        Refused(value)
    );
    warning(Code::UnexpandedVariable, message)
}
