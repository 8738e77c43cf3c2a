//! The `resources` of a container.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use crate::container::runtime::Stated;
use crate::container::yaml::Yaml;
use crate::deployment::fields::field_not_judged;
use crate::rule::declare_rules;

declare_rules! {
    fn quantity_malformed(name: &str) {
        name: "kubernetes/quantity-malformed",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes refuses this {name} quantity.",
        help: "Write a quantity such as 500m, 512Mi or 2Gi.",
    }

    fn request_above_limit(name: &str) {
        name: "kubernetes/request-above-limit",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes refuses a request for {name} above its limit.",
        help: "Lower the request.",
    }
}

const KNOWN: [&str; 3] = ["cpu", "ephemeral-storage", "memory"];

/// Returns the limit of the memory, and adds what Kubernetes refuses.
pub(super) fn memory_limit(yaml: &Yaml, into: &mut Vec<ConfigFinding>) -> Option<Stated<u64>> {
    let amount = |kind, name| thousandths(yaml.text_at(&["resources", kind, name])?);
    for kind in ["limits", "requests"] {
        for (name, value) in yaml
            .at(&["resources", kind])
            .into_iter()
            .flat_map(Yaml::pairs)
        {
            let text = value.text().unwrap_or_default();
            let problem = match thousandths(text) {
                _ if value.is_null() => continue,
                // A pipeline may fill in a placeholder.
                _ if !KNOWN.contains(&name) || text.contains(['$', '{', 'e']) => {
                    field_not_judged(name)
                }
                None => quantity_malformed(name),
                Some(own)
                    if kind == "requests"
                        && amount("limits", name).is_some_and(|most| own > most) =>
                {
                    request_above_limit(name)
                }
                Some(_) => continue,
            };
            into.push(ConfigFinding::new(&value.place, problem));
        }
    }
    let bytes = amount("limits", "memory").filter(|amount| *amount > 0)? / 1000;
    Some(Stated {
        value: u64::try_from(bytes).unwrap_or(u64::MAX),
        place: yaml.at(&["resources", "limits", "memory"])?.place.clone(),
    })
}

/// Reads a quantity, such as `1.5Gi` or `500m`, in thousandths.
fn thousandths(text: &str) -> Option<u128> {
    let number = text.trim_end_matches(|letter: char| letter.is_ascii_alphabetic());
    let unit: u128 = match text.strip_prefix(number)? {
        "m" => 1,
        "" => 1000,
        "k" => 1_000_000,
        "M" => 1_000_000_000,
        "G" => 1_000_000_000_000,
        "T" => 1_000_000_000_000_000,
        "Ki" => 1000 << 10,
        "Mi" => 1000 << 20,
        "Gi" => 1000 << 30,
        "Ti" => 1000 << 40,
        _ => return None,
    };
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits: u128 = [whole, fraction].concat().parse().ok()?;
    let scale = 10_u128.checked_pow(u32::try_from(fraction.len()).ok()?)?;
    digits.checked_mul(unit)?.checked_div(scale)
}
