//! The `securityContext` of a container, with that of its pod.

use crate::container::runtime::{Security, Stated, User};
use crate::container::yaml::Yaml;

/// A field of the container counts before that of the pod.
pub(super) fn of(container: &Yaml, pod_spec: &Yaml) -> Security {
    let field = |name| {
        let keys = ["securityContext", name];
        container.at(&keys).or_else(|| pod_spec.at(&keys))
    };
    let number = |value: &Yaml| value.text()?.parse::<u32>().ok();
    let line_of_switch = |name| {
        field(name)
            .filter(|it| it.is_on())
            .map(|it| it.place.clone())
    };
    let groups = pod_spec.items_at(&["securityContext", "supplementalGroups"]);
    let has_override = |list| {
        let names = container.items_at(&["securityContext", "capabilities", list]);
        let mut names = names.iter().filter_map(Yaml::text);
        names.any(|name| name.eq_ignore_ascii_case("ALL") || name.ends_with("DAC_OVERRIDE"))
    };
    Security {
        user: field("runAsUser").map(|user| Stated {
            value: number(user).map_or(User::NotKnown, User::Id),
            place: user.place.clone(),
        }),
        group: field("runAsGroup").and_then(number),
        further_groups: groups.iter().filter_map(number).collect(),
        volume_group: field("fsGroup").and_then(number),
        read_only_root: line_of_switch("readOnlyRootFilesystem"),
        refuses_root: line_of_switch("runAsNonRoot"),
        drops_override: has_override("drop") && !has_override("add"),
    }
}
