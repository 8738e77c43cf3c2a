//! Reads the effective `securityContext` of a container.

use crate::container::runtime::{Located, Security, User};
use crate::container::yaml::Yaml;

/// Merges the two security contexts. A field of the container overrides that of the pod.
pub(super) fn read(container: &Yaml, pod_spec: &Yaml) -> Security {
    let field = |name| {
        let keys = ["securityContext", name];
        container.at(&keys).or_else(|| pod_spec.at(&keys))
    };
    let number = |value: &Yaml| value.text()?.parse::<u32>().ok();
    let place_if_true = |name| {
        field(name)
            .filter(|value| value.is_on())
            .map(|value| value.place.clone())
    };
    let groups = pod_spec.items_at(&["securityContext", "supplementalGroups"]);
    let lists_dac_override = |list| {
        let names = container.items_at(&["securityContext", "capabilities", list]);
        let mut names = names.iter().filter_map(Yaml::text);
        names.any(|name| name.eq_ignore_ascii_case("ALL") || name.ends_with("DAC_OVERRIDE"))
    };
    Security {
        user: field("runAsUser").map(|user| Located {
            value: number(user).map_or(User::Unknown, User::Id),
            place: user.place.clone(),
        }),
        group: field("runAsGroup").and_then(number),
        supplemental_groups: groups.iter().filter_map(number).collect(),
        fs_group: field("fsGroup").and_then(number),
        skips_owned_volumes: field("fsGroupChangePolicy").and_then(Yaml::text)
            == Some("OnRootMismatch"),
        read_only_root: place_if_true("readOnlyRootFilesystem"),
        run_as_non_root: place_if_true("runAsNonRoot"),
        drops_dac_override: lists_dac_override("drop") && !lists_dac_override("add"),
    }
}
