//! Handles address lists, such as `listeners`, whose hosts are not known until run time.
//!
//! A placeholder replaces each unknown host, so listener names and ports can still be checked.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::address::UNKNOWN_HOST;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use zeroize::Zeroizing;

use super::text::{PartialText, UNKNOWN};

declare_rules! {
    fn host_needs(name: &str, variable: &str) {
        name: "deployment/host-needs",
        code: NotChecked,
        check: Note,
        message: "not checked: a host in {name}, which needs {variable}.",
        advice: "Set the variable for the check, or give it a default.",
    }
}

/// The suffixes of the keys and variables that hold address lists.
const ADDRESS_LIST_SUFFIXES: [&str; 3] = ["LISTENERS", "QUORUM_VOTERS", "QUORUM_BOOTSTRAP_SERVERS"];

/// Returns the value of the setting `name`, or `None` if too little of it is known to check it.
/// Adds a note if a host depends on a variable that the user could supply.
pub(crate) fn checkable_value(
    name: &str,
    value: &PartialText,
    place: &Place,
    notes: &mut Vec<Diagnostic>,
) -> Option<Zeroizing<String>> {
    // Swarm and Helm fill in templates, such as `{{.Task.Slot}}`.
    if value.text.contains("{{") {
        return None;
    }
    if let Some(known) = value.known() {
        return Some(Zeroizing::new(known.into()));
    }
    let list = with_unknown_hosts(name, &value.text)?;
    if value.needs_user_input() {
        let needed = value.missing_variable(name).unwrap_or_default();
        notes.push(host_needs(name, &needed).at(place));
    }
    Some(Zeroizing::new(list))
}

/// Replaces each partly unknown host with [`UNKNOWN_HOST`]. Returns `None` if `name` is not an
/// address list, or if anything other than a host is unknown.
fn with_unknown_hosts(name: &str, list: &str) -> Option<String> {
    let name = name.to_ascii_uppercase().replace('.', "_");
    if !ADDRESS_LIST_SUFFIXES
        .iter()
        .any(|suffix| name.ends_with(suffix))
    {
        return None;
    }
    let replace_host = |item: &str| {
        if !item.contains(UNKNOWN) {
            return Some(item.into());
        }
        let (before_port, port) = item.rsplit_once(':')?;
        let host = if name.ends_with("SERVERS") {
            before_port
        } else {
            before_port
                .split_once("://")
                .or_else(|| before_port.split_once('@'))?
                .1
        };
        let known = [before_port.strip_suffix(host)?, UNKNOWN_HOST, ":", port].concat();
        (!known.contains(UNKNOWN)).then_some(known)
    };
    let items: Option<Vec<String>> = list.split(',').map(replace_host).collect();
    Some(items?.join(","))
}
