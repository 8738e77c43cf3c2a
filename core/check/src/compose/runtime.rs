//! Reads the user, the privileges, the memory limit and the health check of a service.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};

use super::health::HealthCheck;
use super::service::{ScopedValue, Service};
use crate::container::files::FileCache;
use crate::container::runtime::{Located, Probe, Runtime, Security, User};
use crate::deployment::fields::{field_needs, field_not_checked};

pub(super) const MEMORY_LIMIT: [&str; 4] = ["deploy", "resources", "limits", "memory"];

/// Reads the runtime settings, with a "not checked" note for each unknown value. `is_awaited` is
/// true if another service waits for this one to become healthy.
pub(super) fn read(
    service: &Service,
    is_awaited: bool,
    files: &FileCache<'_>,
    not_checked_notes: &mut Vec<Diagnostic>,
) -> Runtime {
    let mut known = |name: &'static str, value: &ScopedValue| {
        let text = value.text(files).ok()?;
        let needed = text.missing_variable(name);
        let not_checked = needed.map(|variable| field_needs(StaticText(name), &variable));
        not_checked_notes.extend(not_checked.map(|not_checked| not_checked.at(&value.yaml.place)));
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
    security.supplemental_groups = groups.filter_map(|group| parse_id(&group)).collect();
    security.read_only_root = (service.last("read_only"))
        .filter(|switch| {
            known("read_only", switch).is_some() && switch.boolean(files) == Some(true)
        })
        .map(|switch| switch.yaml.place);
    let lists_dac_override = |key| {
        let names = service.items(key);
        let mut names = names.iter().filter_map(|name| name.yaml.text());
        names.any(|name| name.eq_ignore_ascii_case("ALL") || name.ends_with("DAC_OVERRIDE"))
    };
    security.drops_dac_override = lists_dac_override("cap_drop") && !lists_dac_override("cap_add");
    let limit = service.last_at(&MEMORY_LIMIT);
    let limit = limit.or_else(|| service.last("mem_limit"));
    let limit = limit.and_then(|limit| Some((known("memory", &limit)?, limit.yaml.place)));
    let memory_limit = limit.and_then(|(text, place)| {
        let Some(value) = parse_size(&text) else {
            not_checked_notes.push(field_not_checked("memory").at(&place));
            return None;
        };
        // For Docker, 0 means unlimited.
        (value > 0).then_some(Located { value, place })
    });
    Runtime {
        security,
        memory_limit,
        probes: Vec::from_iter(healthcheck(service, is_awaited, files)),
        ..Runtime::default()
    }
}

/// Applies `USER[:GROUP]`. An empty string keeps the image's user, and `None` is an unknown value.
pub(super) fn set_user(security: &mut Security, text: Option<&str>, place: &Place) {
    let (name, group) = match text {
        Some("") => return,
        Some(text) => text.split_once(':').unwrap_or((text, "")),
        None => ("?", ""),
    };
    security.group = parse_id(group);
    let is_group_known = security.group.is_some() || group.is_empty() || group == "appuser";
    let value = match parse_id(name) {
        Some(uid) if is_group_known => User::Id(uid),
        None if name == "appuser" && is_group_known => User::ImageDefault,
        _ => User::Unknown,
    };
    let place = place.clone();
    security.user = Some(Located { value, place });
}

fn parse_id(name: &str) -> Option<u32> {
    if name == "root" {
        return Some(0);
    }
    name.parse().ok()
}

/// Reads a size as Docker does, such as `512m`, `1.5GB` or `1GiB`. Each unit is a power of two.
pub(super) fn parse_size(text: &str) -> Option<u64> {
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
    let HealthCheck::Test(test) = HealthCheck::from_service(service, files) else {
        return None;
    };
    let words: Option<Vec<String>> = test.one_or_more().map(|word| word.known(files)).collect();
    let mut words = words?;
    words.retain(|word| word != "CMD" && word != "CMD-SHELL");
    Some(Probe {
        command: Located {
            value: words.join(" "),
            place: test.yaml.place,
        },
        is_required: is_awaited,
    })
}
