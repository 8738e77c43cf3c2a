//! The user, the limit of memory and the health check of a service.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use super::health::HealthCheck;
use super::service::{ScopedValue, Service};
use crate::container::files::FileCache;
use crate::container::runtime::{Probe, Runtime, Security, Stated, User};
use crate::deployment::fields::{field_needs, field_not_judged};
use crate::rule::Words;

pub(super) const MEMORY_LIMIT: [&str; 4] = ["deploy", "resources", "limits", "memory"];

/// Reads the fields, and adds a gap for each that is not known. `is_awaited` is true if another
/// service starts only once this one is healthy.
pub(super) fn of(
    service: &Service,
    is_awaited: bool,
    files: &FileCache<'_>,
    gaps: &mut Vec<ConfigFinding>,
) -> Runtime {
    let mut known = |name: &'static str, value: &ScopedValue| {
        let text = value.text(files).ok()?;
        let needed = text.needed_variable(name);
        let gap = needed.map(|variable| field_needs(Words(name), &variable));
        gaps.extend(gap.map(|gap| ConfigFinding::new(&value.yaml.place, gap)));
        text.known().map(String::from)
    };
    let mut security = Security::default();
    if let Some(user) = service.last("user") {
        set_user(
            &mut security,
            known("user", &user).as_deref(),
            &user.yaml.place,
        );
    }
    let groups = service.items("group_add");
    let groups = groups.iter().filter_map(|group| known("group_add", group));
    security.further_groups = groups.filter_map(|group| number_of(&group)).collect();
    security.read_only_root = (service.last("read_only"))
        .filter(|switch| known("read_only", switch).is_some() && switch.switch(files) == Some(true))
        .map(|switch| switch.yaml.place);
    let has_override = |key| {
        let names = service.items(key);
        let mut names = names.iter().filter_map(|name| name.yaml.text());
        names.any(|name| name.eq_ignore_ascii_case("ALL") || name.ends_with("DAC_OVERRIDE"))
    };
    security.drops_override = has_override("cap_drop") && !has_override("cap_add");
    let limit = service.last_at(&MEMORY_LIMIT);
    let limit = limit.or_else(|| service.last("mem_limit"));
    let limit = limit.and_then(|limit| Some((known("memory", &limit)?, limit.yaml.place)));
    let memory_limit = limit.and_then(|(text, place)| {
        let Some(value) = bytes(&text) else {
            gaps.push(ConfigFinding::new(&place, field_not_judged("memory")));
            return None;
        };
        // Docker takes 0 for no limit.
        (value > 0).then_some(Stated { value, place })
    });
    Runtime {
        security,
        memory_limit,
        probes: Vec::from_iter(healthcheck(service, is_awaited, files)),
        ..Runtime::default()
    }
}

/// Reads `USER[:GROUP]`. An empty text leaves the image's user.
pub(super) fn set_user(security: &mut Security, text: Option<&str>, place: &Place) {
    let (name, group) = match text {
        Some("") => return,
        Some(text) => text.split_once(':').unwrap_or((text, "")),
        None => ("?", ""),
    };
    security.group = number_of(group);
    let is_group_known = security.group.is_some() || group.is_empty() || group == "appuser";
    let value = match number_of(name) {
        Some(uid) if is_group_known => User::Id(uid),
        None if name == "appuser" && is_group_known => User::OfImage,
        _ => User::NotKnown,
    };
    let place = place.clone();
    security.user = Some(Stated { value, place });
}

fn number_of(name: &str) -> Option<u32> {
    if name == "root" {
        return Some(0);
    }
    name.parse().ok()
}

/// Reads a size as Docker does, such as `512m`, `1.5GB` or `1GiB`. Each unit is a power of two.
pub(super) fn bytes(text: &str) -> Option<u64> {
    let text = text.to_ascii_lowercase();
    let number = text.trim_end_matches(|letter: char| letter.is_ascii_alphabetic());
    let unit: u64 = match text.strip_prefix(number)? {
        "" | "b" => 1,
        "k" | "kb" | "kib" => 1 << 10,
        "m" | "mb" | "mib" => 1 << 20,
        "g" | "gb" | "gib" => 1 << 30,
        _ => return None,
    };
    let number = number.trim_end();
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits: u64 = [whole, fraction].concat().parse().ok()?;
    let scale = 10_u64.checked_pow(u32::try_from(fraction.len()).ok()?)?;
    digits.checked_mul(unit)?.checked_div(scale)
}

fn healthcheck(service: &Service, is_awaited: bool, files: &FileCache<'_>) -> Option<Probe> {
    let HealthCheck::Test(test) = HealthCheck::of(service, files) else {
        return None;
    };
    let words: Option<Vec<String>> = test.one_or_more().map(|word| word.known(files)).collect();
    let mut words = words?;
    words.retain(|word| word != "CMD" && word != "CMD-SHELL");
    Some(Probe {
        command: Stated {
            value: words.join(" "),
            place: test.yaml.place,
        },
        is_vital: is_awaited,
    })
}
