//! Lists the fields of a node's service that are checked or harmless, and reports every other field
//! as not checked (INV-12).
//!
//! Fields that Compose itself does not know are reported earlier, by the schema validation.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Diagnostic;

use super::service::Service;
use crate::container::yaml::Yaml;
use crate::deployment::fields::NestedField::{HarmlessIf, MapOf};
use crate::deployment::fields::{FieldTable, field_not_checked};

const SERVICE: FieldTable = FieldTable {
    checked: "build cap_drop command configs container_name depends_on dns dns_search entrypoint \
             env_file environment extends external_links extra_hosts group_add healthcheck hostname \
             image links mem_limit network_mode networks ports profiles read_only scale secrets \
             tmpfs user",
    harmless: "annotations attach cap_add cpu_count cpu_percent cpu_period cpu_quota cpu_shares cpus \
               cpuset develop expose init label_file labels logging mem_reservation mem_swappiness \
               memswap_limit oom_kill_disable oom_score_adj platform pre_stop privileged pull_policy \
               pull_refresh_after restart shm_size stdin_open stop_grace_period stop_signal tty \
               working_dir",
    unchecked: "",
    nested: &[
        MapOf("deploy", &DEPLOY),
        MapOf("volumes", &MOUNT),
        HarmlessIf("security_opt", |options| {
            let mut options = options.items().iter().filter_map(Yaml::text);
            options.all(|option| {
                option.starts_with("no-new-privileges") || option.ends_with("unconfined")
            })
        }),
        // The node needs only the permissions of the owner.
        HarmlessIf("umask", |mask| {
            let digits = mask.text().unwrap_or_default().trim_prefix("0o");
            u32::from_str_radix(digits, 8).is_ok_and(|mask| mask < 0o100)
        }),
        HarmlessIf("ulimits", |limits| {
            limits.pairs().all(|(_, limit)| match limit.text() {
                Some(number) => is_sufficient(number),
                None => limit
                    .pairs()
                    .all(|(_, bound)| bound.text().is_some_and(is_sufficient)),
            })
        }),
    ],
};

const DEPLOY: FieldTable = FieldTable {
    checked: "mode placement replicas",
    harmless: "endpoint_mode labels restart_policy rollback_config update_config",
    unchecked: "",
    nested: &[MapOf("resources", &RESOURCES)],
};

const RESOURCES: FieldTable = FieldTable {
    harmless: "reservations",
    nested: &[MapOf("limits", &LIMITS)],
    ..FieldTable::NONE
};

const LIMITS: FieldTable = FieldTable {
    checked: "memory",
    harmless: "cpus",
    ..FieldTable::NONE
};

const MOUNT: FieldTable = FieldTable {
    checked: "read_only source target",
    harmless: "bind consistency tmpfs",
    unchecked: "",
    nested: &[
        MapOf("volume", &MOUNT_VOLUME_OPTIONS),
        HarmlessIf("type", |kind| {
            matches!(kind.text(), Some("bind" | "tmpfs" | "volume"))
        }),
    ],
};

const MOUNT_VOLUME_OPTIONS: FieldTable = FieldTable {
    checked: "subpath",
    harmless: "labels",
    ..FieldTable::NONE
};

/// The definition of a volume. With a driver or its options, it may be any directory.
const VOLUME: FieldTable = FieldTable {
    harmless: "external labels name",
    nested: &[HarmlessIf("driver", |name| name.text() == Some("local"))],
    ..FieldTable::NONE
};

/// Returns whether a ulimit is unlimited, or high enough for a node to start.
fn is_sufficient(limit: &str) -> bool {
    limit == "-1" || limit.parse::<u64>().is_ok_and(|number| number >= 4096)
}

/// Returns a note for each unchecked field of a service, and of the volumes that it mounts.
pub(super) fn report_unchecked(service: &Service, volumes: &[&Yaml]) -> Vec<Diagnostic> {
    let mut unchecked = Vec::new();
    let mut reported = BTreeSet::new();
    // Compose merges a field that several definitions have, so report it only once.
    for definition in &service.effective {
        let mut fields = Vec::new();
        SERVICE.collect_unchecked(&definition.yaml, &mut fields);
        fields.retain(|field| !reported.contains(field.name));
        reported.extend(fields.iter().map(|field| field.name));
        unchecked.append(&mut fields);
    }
    for definition in volumes {
        VOLUME.collect_unchecked(definition, &mut unchecked);
    }
    let reportable = unchecked
        .iter()
        .filter(|field| !field.name.starts_with("x-"));
    reportable
        .map(|field| {
            let place = field.value.place.clone().with_key(field.name);
            field_not_checked(field.name).at(&place)
        })
        .collect()
}
