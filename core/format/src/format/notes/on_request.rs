//! Collects the notes that follow from the arguments alone, without reading any disk.

use alloc::vec::Vec;

use super::seed::SeedEffect;
use super::{cluster_id, lists, logins, seed, voters};
use crate::diagnostics::{Diagnostic, declare_rules};
use crate::format::request::CheckedRequest;
use crate::log_directories::SurveyedDirectory;
use crate::shown::Shown;
use crate::voters::{Endpoint, ListenerName};

declare_rules! {
    /// The quorum mode does not record the address of the controller listener.
    fn controller_listener_unused(endpoint: &Endpoint) {
        code: ControllerListenerUnused,
        format: Note,
        message: "--controller-listener {endpoint} has no effect without --standalone. Omit it, or \
                  pass --standalone if this node is the only voter.",
        meaning: "The flag has no effect in this quorum mode.",
        advice: "Leave it out, or use `--standalone`.",
        also_explains: [ControllerListenerNameUnused],
    }

    /// The quorum mode does not record the name of the controller listener.
    fn controller_listener_name_unused(name: &ListenerName) {
        code: ControllerListenerNameUnused,
        format: Note,
        message: "--controller-listener-name {} has no effect, since no voter is recorded. Omit \
                  it, or pass --standalone or --initial-controllers.",
        arguments: [Shown(name.as_str())],
    }

    /// Every user of the machine can read the file of credentials.
    pub(crate) fn scram_file_exposed(path: &str) {
        code: ScramFileExposed,
        format: Note,
        message: "every user of this machine can read the credentials in {}. Run chmod 600 on it.",
        arguments: [Shown(path)],
        meaning: "The credentials file is world-readable.",
        advice: "`chmod 600` the file.",
    }
}

/// Returns the notes on a valid request for new directories, in the order in which they are printed.
pub fn notes_on_request(request: &CheckedRequest) -> Vec<Diagnostic> {
    collect(request, SeedEffect::of(request, None), &|_| true)
}

/// Returns the same notes, but a refusal is only a warning if the run does not store its value. So an
/// old mistake in a start script keeps no node from getting a disk.
pub(crate) fn notes_on_stored_values(
    request: &CheckedRequest,
    directories: &[SurveyedDirectory],
) -> Vec<Diagnostic> {
    let effect = SeedEffect::of(request, directories.first());
    collect(request, effect, &|path| {
        let directory = directories.iter().find(|it| it.path == path);
        directory.is_some_and(SurveyedDirectory::is_new)
    })
}

fn collect(
    request: &CheckedRequest,
    effect: SeedEffect,
    is_new: &dyn Fn(&str) -> bool,
) -> Vec<Diagnostic> {
    let paths = request.log_directories();
    // Only the metadata log directory stores voters, credentials and ACLs.
    let stores_values = paths.first().is_some_and(|path| is_new(path));
    let limit = |note: Diagnostic| note.refusing_only_if(stores_values);
    let mut notes = Vec::new();
    notes.extend(cluster_id::check_respelling(request));
    notes.extend(cluster_id::check_is_uuid(request));
    notes.extend(voters::check(request));
    notes.extend(check_controller_listener(request));
    notes.extend(effect.limit(seed::check(request)));
    notes.extend(logins::check_principals(request));
    notes = notes.into_iter().map(limit).collect();
    for path in paths {
        notes.extend(lists::check_path(path).map(|note| note.refusing_only_if(is_new(path))));
    }
    notes.extend(
        effect
            .limit(lists::check_users(request))
            .into_iter()
            .map(limit),
    );
    notes
}

/// Returns a note if the given address or name of the controller listener has no effect. An
/// address that `--initial-controllers` also has for this node needs no note.
fn check_controller_listener(request: &CheckedRequest) -> Option<Diagnostic> {
    let Some(endpoint) = &request.unrecorded_endpoint else {
        let name = request.unrecorded_listener_name.as_ref()?;
        return Some(controller_listener_name_unused(name));
    };
    let recorded = request.listed_voter().map(|voter| voter.endpoint.address());
    (recorded != Some(endpoint.address())).then(|| controller_listener_unused(endpoint))
}
