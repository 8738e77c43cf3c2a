//! Validates the `resources` of a container, and reads its memory limit.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use crate::container::runtime::Located;
use crate::container::yaml::Yaml;
use crate::deployment::fields::field_not_checked;

declare_rules! {
    fn quantity_malformed(name: &str) {
        name: "kubernetes/quantity-malformed",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses this {name} quantity.",
        help: "Write a quantity such as 500m, 512Mi or 2Gi.",
    }

    fn request_above_limit(name: &str) {
        name: "kubernetes/request-above-limit",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses a request for {name} above its limit.",
        help: "Lower the request.",
    }
}

const KNOWN_RESOURCES: [&str; 3] = ["cpu", "ephemeral-storage", "memory"];

/// Reports malformed quantities, requests above their limits, and unknown resources.
pub(super) fn check(yaml: &Yaml, findings: &mut Vec<Diagnostic>) {
    for kind in ["limits", "requests"] {
        for (name, value) in yaml
            .at(&["resources", kind])
            .into_iter()
            .flat_map(Yaml::pairs)
        {
            let text = value.text().unwrap_or_default();
            let problem = match parse_quantity(text) {
                _ if value.is_null() => continue,
                // A CI pipeline may fill in a placeholder. Exponents are not parsed.
                _ if !KNOWN_RESOURCES.contains(&name) || text.contains(['$', '{', 'e']) => {
                    field_not_checked(name)
                }
                None if text.contains('E') && text.parse::<f64>().is_ok() => {
                    field_not_checked(name)
                }
                None => quantity_malformed(name),
                Some(request)
                    if kind == "requests"
                        && quantity(yaml, "limits", name).is_some_and(|limit| request > limit) =>
                {
                    request_above_limit(name)
                }
                Some(_) => continue,
            };
            findings.push(problem.at(&value.place));
        }
    }
}

/// Returns the memory limit in bytes, unless it is absent or 0.
pub(super) fn memory_limit(yaml: &Yaml) -> Option<Located<u64>> {
    let bytes = quantity(yaml, "limits", "memory").filter(|amount| *amount > 0)? / 1000;
    Some(Located {
        value: u64::try_from(bytes).unwrap_or(u64::MAX),
        place: yaml.at(&["resources", "limits", "memory"])?.place.clone(),
    })
}

/// Returns an entry of `limits` or `requests`, in thousandths.
fn quantity(yaml: &Yaml, kind: &str, name: &str) -> Option<u128> {
    parse_quantity(yaml.text_at(&["resources", kind, name])?)
}

/// Reads a quantity, such as `1.5Gi` or `500m`, in thousandths.
fn parse_quantity(text: &str) -> Option<u128> {
    let number = text.trim_end_matches(|letter: char| letter.is_ascii_alphabetic());
    let unit: u128 = match text.strip_prefix(number)? {
        "m" => 1,
        "" => 1000,
        "k" => 1_000_000,
        "M" => 1_000_000_000,
        "G" => 1_000_000_000_000,
        "T" => 1_000_000_000_000_000,
        "P" => 1_000_000_000_000_000_000,
        "E" => 1_000_000_000_000_000_000_000,
        "Ki" => 1000 << 10,
        "Mi" => 1000 << 20,
        "Gi" => 1000 << 30,
        "Ti" => 1000 << 40,
        "Pi" => 1000 << 50,
        "Ei" => 1000 << 60,
        _ => return None,
    };
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits: u128 = [whole, fraction].concat().parse().ok()?;
    let scale = 10_u128.checked_pow(u32::try_from(fraction.len()).ok()?)?;
    digits.checked_mul(unit)?.checked_div(scale)
}
