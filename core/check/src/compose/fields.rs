//! INV-12 for the fields of a service that runs a node. `structure` has refused what Compose lacks.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::service::Service;
use crate::container::yaml::Yaml;
use crate::deployment::fields::Inner::{HarmlessIf, Has};
use crate::deployment::fields::{Fields, field_not_judged};

const SERVICE: Fields = Fields {
    judged: "build cap_drop command configs container_name depends_on dns dns_search entrypoint \
             env_file environment extends external_links extra_hosts group_add healthcheck hostname \
             image links mem_limit network_mode networks ports profiles read_only scale secrets \
             tmpfs user",
    harmless: "annotations attach cap_add cpu_count cpu_percent cpu_period cpu_quota cpu_shares cpus \
               cpuset develop expose init label_file labels logging mem_reservation mem_swappiness \
               memswap_limit oom_kill_disable oom_score_adj platform pre_stop privileged pull_policy \
               pull_refresh_after restart shm_size stdin_open stop_grace_period stop_signal tty \
               working_dir",
    others: "",
    inner: &[
        Has("deploy", &DEPLOY),
        Has("volumes", &MOUNT),
        HarmlessIf("security_opt", |options| {
            let mut options = options.items().iter().filter_map(Yaml::text);
            options.all(|option| {
                option.starts_with("no-new-privileges") || option.ends_with("unconfined")
            })
        }),
        HarmlessIf("ulimits", |limits| {
            limits.pairs().all(|(_, limit)| match limit.text() {
                Some(number) => is_ample(number),
                None => (limit.pairs()).all(|(_, bound)| bound.text().is_some_and(is_ample)),
            })
        }),
    ],
};

const DEPLOY: Fields = Fields {
    judged: "mode placement replicas",
    harmless: "endpoint_mode labels restart_policy rollback_config update_config",
    others: "",
    inner: &[Has("resources", &RESOURCES)],
};

const RESOURCES: Fields = Fields {
    harmless: "reservations",
    inner: &[Has("limits", &LIMITS)],
    ..Fields::NONE
};

const LIMITS: Fields = Fields {
    judged: "memory",
    harmless: "cpus",
    ..Fields::NONE
};

const MOUNT: Fields = Fields {
    judged: "read_only source target",
    harmless: "bind consistency tmpfs",
    others: "",
    inner: &[
        Has("volume", &OF_VOLUME),
        HarmlessIf("type", |kind| {
            matches!(kind.text(), Some("bind" | "tmpfs" | "volume"))
        }),
    ],
};

const OF_VOLUME: Fields = Fields {
    judged: "subpath",
    harmless: "labels",
    ..Fields::NONE
};

/// The definition of a volume. With a driver or its options, it may be any directory.
const VOLUME: Fields = Fields {
    harmless: "external labels name",
    inner: &[HarmlessIf("driver", |name| name.text() == Some("local"))],
    ..Fields::NONE
};

/// Returns whether a limit of files or processes is none, or above that which a node begins with.
fn is_ample(limit: &str) -> bool {
    limit == "-1" || limit.parse::<u64>().is_ok_and(|number| number >= 4096)
}

/// Returns the gaps of a service, and those of the definitions of the volumes that it mounts.
pub(super) fn gaps(service: &Service, volumes: &[&Yaml]) -> Vec<ConfigFinding> {
    let mut left_over = Vec::new();
    let mut reported = BTreeSet::new();
    // Compose merges a field that several definitions have, so it is one gap.
    for definition in &service.effective {
        let mut fields = Vec::new();
        SERVICE.left_over(&definition.yaml, &mut fields);
        fields.retain(|field| !reported.contains(field.name));
        reported.extend(fields.iter().map(|field| field.name));
        left_over.append(&mut fields);
    }
    for definition in volumes {
        VOLUME.left_over(definition, &mut left_over);
    }
    let own = left_over
        .iter()
        .filter(|field| !field.name.starts_with("x-"));
    own.map(|field| {
        let place = field.value.place.clone().of_key(field.name);
        ConfigFinding::new(&place, field_not_judged(field.name))
    })
    .collect()
}
