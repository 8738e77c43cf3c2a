//! The schema of a compose file: the keys that its specification has, and the types of their values.

use Shape::{Any, Either, Enum, Fields, List, MapOf, Null, Scalar, Text};

/// The allowed type of a value.
#[derive(Clone, Copy)]
pub(super) enum Shape {
    /// A value that is not validated.
    Any,
    Null,
    /// A string. An unquoted number or boolean does not match.
    Text,
    /// One of the strings in this list, which is separated by `", "`.
    Enum(&'static str),
    /// A string, a number or a boolean.
    Scalar,
    List(&'static Shape),
    /// A map whose keys the author chooses.
    MapOf(&'static Shape),
    /// A map with known keys, and those that begin with `x-`.
    Fields(Keys),
    /// One of several shapes, with at most one list and one map. The first is the usual one.
    Either(&'static [Shape]),
}

/// The keys of a map.
#[derive(Clone, Copy)]
pub(super) struct Keys {
    /// Space-separated key names, each group with the shape of its values.
    groups: &'static [(&'static str, Shape)],
    pub(super) required: &'static [&'static str],
}

impl Keys {
    const fn new(groups: &'static [(&'static str, Shape)]) -> Self {
        Self {
            groups,
            required: &[],
        }
    }

    const fn requiring(self, required: &'static [&'static str]) -> Self {
        Self { required, ..self }
    }

    pub(super) fn names(self) -> impl Iterator<Item = &'static str> {
        self.groups.iter().flat_map(|(names, _)| names.split(' '))
    }

    pub(super) fn get(self, key: &str) -> Option<Shape> {
        let mut groups = self.groups.iter();
        let group = groups.find(|(names, _)| names.split(' ').any(|name| name == key));
        group.map(|(_, shape)| *shape)
    }
}

const MAP: Shape = MapOf(&Any);
const TEXTS: Shape = List(&Text);
const TEXT_OR_TEXTS: Shape = Either(&[Text, TEXTS]);
const PAIRS: Shape = Either(&[TEXTS, MapOf(&Either(&[Scalar, Null]))]);

/// The top-level keys. Services are validated separately, once their definitions are merged.
pub(super) const DOCUMENT: Keys = Keys::new(&[
    ("services jobs models", MAP),
    ("version name", Text),
    ("include", Either(&[List(&Any), Null])),
    ("networks", MapOf(&Either(&[Fields(NETWORK), Null]))),
    ("volumes", MapOf(&Either(&[Fields(VOLUME), Null]))),
    ("configs secrets", MapOf(&MAP)),
]);

const VOLUME: Keys = Keys::new(&[("name driver", Text), ("driver_opts external labels", Any)]);

const NETWORK: Keys = Keys::new(&[
    ("name driver", Text),
    (
        "attachable driver_opts enable_ipv4 enable_ipv6 external internal ipam labels",
        Any,
    ),
]);

pub(super) const SERVICE: Keys = Keys::new(&[
    ("environment annotations labels sysctls", PAIRS),
    ("image container_name hostname network_mode", Text),
    ("command entrypoint", Either(&[Text, TEXTS, Null])),
    ("volumes", List(&Either(&[Text, Fields(MOUNT)]))),
    ("ports", List(&Either(&[Scalar, Fields(PORT)]))),
    (
        "env_file",
        Either(&[Text, List(&Either(&[Text, Fields(ENV_FILE)]))]),
    ),
    (
        "networks",
        Either(&[TEXTS, MapOf(&Either(&[Fields(SERVICE_NETWORK), Null]))]),
    ),
    ("depends_on", Either(&[TEXTS, MapOf(&Fields(DEPENDENCY))])),
    ("deploy", Either(&[Fields(DEPLOY), Null])),
    ("healthcheck", Fields(HEALTHCHECK)),
    ("build", Either(&[Text, Fields(BUILD)])),
    ("extends", Either(&[Text, MAP])),
    ("configs secrets devices", List(&Either(&[Text, MAP]))),
    ("extra_hosts models", Either(&[TEXTS, MAP])),
    ("dns dns_search label_file tmpfs", TEXT_OR_TEXTS),
    ("expose group_add", List(&Scalar)),
    ("umask", Either(&[Scalar, Null])),
    (
        "blkio_config credential_spec logging provider storage_opt ulimits",
        MAP,
    ),
    ("develop gpus pid post_start pre_start pre_stop", Any),
    (
        "cap_add cap_drop device_cgroup_rules dns_opt external_links links profiles security_opt \
         volumes_from",
        TEXTS,
    ),
    (
        "cgroup cgroup_parent cpuset domainname ipc isolation mac_address platform pull_policy \
         pull_refresh_after restart runtime stop_grace_period stop_signal user userns_mode uts \
         working_dir",
        Text,
    ),
    (
        "attach cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares \
         cpus init mem_limit mem_reservation mem_swappiness memswap_limit oom_kill_disable \
         oom_score_adj pids_limit privileged read_only scale shm_size stdin_open tty use_api_socket",
        Scalar,
    ),
]);

const BUILD: Keys = Keys::new(&[(
    "additional_contexts args cache_from cache_to context dockerfile dockerfile_inline entitlements \
     extra_hosts isolation labels network no_cache no_cache_filter platforms privileged provenance \
     pull sbom secrets shm_size ssh tags target ulimits",
    Any,
)]);

const MOUNT: Keys = Keys::new(&[
    ("type source target consistency", Text),
    ("read_only bind volume tmpfs image", Any),
])
.requiring(&["target", "type"]);

const PORT: Keys = Keys::new(&[
    ("target published", Scalar),
    ("name mode host_ip protocol app_protocol", Text),
])
.requiring(&["target"]);

const ENV_FILE: Keys =
    Keys::new(&[("path format", Text), ("required", Scalar)]).requiring(&["path"]);

const SERVICE_NETWORK: Keys = Keys::new(&[
    ("aliases link_local_ips", TEXTS),
    ("interface_name ipv4_address ipv6_address mac_address", Text),
    ("driver_opts gw_priority priority", Any),
]);

const DEPENDENCY: Keys = Keys::new(&[
    (
        "condition",
        Enum("service_started, service_healthy, service_completed_successfully"),
    ),
    ("required restart", Scalar),
])
.requiring(&["condition"]);

const DEPLOY: Keys = Keys::new(&[
    ("replicas", Scalar),
    (
        "endpoint_mode labels mode placement resources restart_policy rollback_config update_config",
        Any,
    ),
]);

const HEALTHCHECK: Keys = Keys::new(&[
    ("test", TEXT_OR_TEXTS),
    ("interval timeout start_period start_interval", Text),
    ("disable retries", Scalar),
]);
