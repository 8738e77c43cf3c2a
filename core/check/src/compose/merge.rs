//! Applies `!reset` and `!override` to the definitions of a service, so that no rule sees a tag.
//!
//! Compose removes the tagged path from what it has merged so far, and then merges as usual. The
//! tests compare the result with `docker-compose config`.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Diagnostic;

use super::service::ScopedValue;
use crate::container::limits::ExpansionBudget;
use crate::container::yaml::Yaml;

/// Merging turns these maps into lists, after which a tag cannot remove a single entry.
const LISTS_ONCE_MERGED: [&str; 2] = ["environment", "extra_hosts"];

/// Compose turns these lists of names into maps, so a tag can remove a single name.
const LISTS_OF_NAMES: [&str; 2] = ["depends_on", "networks"];

/// Removes what the tags in `later` discard from the earlier definitions.
pub(super) fn apply_tags(
    earlier: &mut [ScopedValue],
    later: &Yaml,
    budget: &ExpansionBudget,
) -> Result<(), Diagnostic> {
    for (key, tagged) in later.pairs().filter(|(_, value)| has_tag(value)) {
        let mut with_key = earlier
            .iter()
            .filter(|definition| definition.yaml.at(&[key]).is_some());
        let is_list = LISTS_ONCE_MERGED.contains(&key) && with_key.nth(1).is_some();
        for definition in &mut *earlier {
            budget.charge(definition.yaml.bytes(), &tagged.place)?;
            if tagged.replaces || !is_list {
                let tags = later.with_pairs([(key, tagged.clone())]);
                definition.yaml = without_tagged(&definition.yaml, &tags);
            }
        }
    }
    Ok(())
}

/// Returns a value without its `!reset` entries, which add nothing to the merge.
pub(super) fn without_resets(value: &Yaml) -> Yaml {
    if !has_tag(value) {
        return value.clone();
    }
    if value.is_list() {
        let kept = value.items().iter().filter(|item| !item.is_reset());
        return value.with_items(kept.map(without_resets).collect());
    }
    if value.is_map() {
        let kept = value.pairs().filter(|(_, inner)| !inner.is_reset());
        return value.with_pairs(kept.map(|(key, inner)| (key, without_resets(inner))));
    }
    value.clone()
}

fn has_tag(value: &Yaml) -> bool {
    value.replaces
        || value.items().iter().any(has_tag)
        || value.pairs().any(|(_, inner)| has_tag(inner))
}

fn without_tagged(earlier: &Yaml, tags: &Yaml) -> Yaml {
    if !earlier.is_map() {
        return earlier.clone();
    }
    let mut kept = Vec::new();
    for (key, value) in earlier.pairs() {
        let remaining = match tags.get(key) {
            None => value.clone(),
            Some(tagged) if tagged.replaces => continue,
            Some(tagged) if value.is_list() && LISTS_OF_NAMES.contains(&key) => {
                without_tagged_names(value, tagged)
            }
            Some(tagged) => without_tagged(value, tagged),
        };
        kept.push((key, remaining));
    }
    earlier.with_pairs(kept)
}

fn without_tagged_names(names: &Yaml, tags: &Yaml) -> Yaml {
    let is_kept = |name: &&Yaml| {
        let tagged = name.text().and_then(|name| tags.get(name));
        tagged.is_none_or(|tagged| !tagged.replaces)
    };
    names.with_items(names.items().iter().filter(is_kept).cloned().collect())
}
