//! Recognises *service links*: the variables that Kubernetes sets for each Service in a namespace,
//! unless the pod has `enableServiceLinks: false`. For a Service named `kafka` or `kafka-x` they
//! begin with `KAFKA_`, so start scripts mistake them for settings.

use alloc::format;

use krabka_format_formatter::internal::diagnostics::declare_rules;

use super::shell::ScriptState;

declare_rules! {
    fn address_of_service(name: &str) {
        name: "images/address-of-service",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: it misreads {name}, which Kubernetes sets to \
                  the address of a Service.",
        help: "Set enableServiceLinks: false in the pod.",
    }
}

/// Returns whether a variable is the `NAME_PORT` of a Service, such as `tcp://ADDRESS:9092`.
pub(super) fn is_address(shell: &ScriptState<'_>, name: &str) -> bool {
    let (Some(service), Some(_)) = (name.strip_suffix("_PORT"), shell.get(name)) else {
        return false;
    };
    match shell.text(name) {
        Some(text) => text.starts_with("tcp://") || text.starts_with("udp://"),
        None => shell.get(&format!("{service}_SERVICE_HOST")).is_some(),
    }
}

/// Returns whether a variable is a service link of any kind.
pub(super) fn is_link(shell: &ScriptState<'_>, name: &str) -> bool {
    let ends = name
        .match_indices("_PORT")
        .chain(name.match_indices("_SERVICE_"));
    let mut services = ends.filter_map(|(end, _)| name.get(..end));
    services.any(|service| is_address(shell, &format!("{service}_PORT")))
}

/// Records a script failure if the variable holds a Service's address, which the script would
/// misread. Returns whether it does.
pub(super) fn refuse_address(shell: &mut ScriptState<'_>, name: &str) -> bool {
    let is_refused = is_address(shell, name);
    if is_refused {
        shell.refuse(name, address_of_service(name));
    }
    is_refused
}
