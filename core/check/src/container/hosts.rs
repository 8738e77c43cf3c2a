//! Lists of addresses in which only hosts are not known. Their names and ports can still be checked.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use zeroize::Zeroizing;

use super::text::{Text, UNKNOWN};
use crate::properties::address::UNKNOWN_HOST;
use crate::rule::declare_rules;

declare_rules! {
    fn host_needs(name: &str, variable: &str) {
        name: "deployment/host-needs",
        code: NotChecked,
        severity: Note,
        message: "not checked: a host in {name}, which needs {variable}.",
        advice: "Set the variable for the check, or give it a default.",
    }
}

/// The ends of the names of the keys and variables with such lists.
const LISTS: [&str; 3] = ["LISTENERS", "QUORUM_VOTERS", "QUORUM_BOOTSTRAP_SERVERS"];

/// Returns a value as far as the rules can use it. A host that a user could give gets a note.
pub(crate) fn known_value(
    name: &str,
    value: &Text,
    place: &Place,
    notes: &mut Vec<ConfigFinding>,
) -> Option<Zeroizing<String>> {
    // Swarm and Helm fill in templates, such as `{{.Task.Slot}}`.
    if value.text.contains("{{") {
        return None;
    }
    if let Some(known) = value.known() {
        return Some(Zeroizing::new(known.into()));
    }
    let list = with_unknown_hosts(name, &value.text)?;
    if value.lacks_input() {
        let needed = value.needed_variable(name).unwrap_or_default();
        notes.push(ConfigFinding::new(place, host_needs(name, &needed)));
    }
    Some(Zeroizing::new(list))
}

/// Returns the list with [`UNKNOWN_HOST`] for each host of which a part is not known. Returns `None` if
/// the name is not that of a list, or if another part is not known.
fn with_unknown_hosts(name: &str, list: &str) -> Option<String> {
    let name = name.to_ascii_uppercase().replace('.', "_");
    if !LISTS.iter().any(|end| name.ends_with(end)) {
        return None;
    }
    let item = |item: &str| {
        if !item.contains(UNKNOWN) {
            return Some(item.into());
        }
        let (front, port) = item.rsplit_once(':')?;
        let host = if name.ends_with("SERVERS") {
            front
        } else {
            front.split_once("://").or_else(|| front.split_once('@'))?.1
        };
        let known = [front.strip_suffix(host)?, UNKNOWN_HOST, ":", port].concat();
        (!known.contains(UNKNOWN)).then_some(known)
    };
    let items: Option<Vec<String>> = list.split(',').map(item).collect();
    Some(items?.join(","))
}
