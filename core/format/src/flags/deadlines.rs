//! Parses `--found-until`, the deadline for bootstrapping a cluster, and `--replaced-nodes`, for
//! both `krabka-format` and `kafka-storage`.

use alloc::vec::Vec;

use crate::date_time::parse_zoned_time;
use crate::format::RunOptions;
use crate::ids::NodeId;

/// Parses the deadline. It needs a time zone, because a wrong guess would shift it by more than a
/// first start takes.
pub(super) fn set_found_until(options: &mut RunOptions, text: &str) -> Result<(), &'static str> {
    let deadline_ms = parse_zoned_time(text).ok_or(
        "it must be a time with its zone, such as 2026-01-31T12:00:00Z. \
         `date -u -d '+1 hour' +%FT%TZ` prints one. Run that once, and store the time",
    )?;
    options.found_until_ms = Some(deadline_ms);
    Ok(())
}

/// Parses the entries, each `ID` or `ID@TIME`. A literal `$(NAME)` counts as empty: Kubernetes leaves
/// it unexpanded if an optional key is missing.
pub(super) fn set_replaced_nodes(options: &mut RunOptions, text: &str) -> Result<(), &'static str> {
    const REQUIREMENT: &str = "it must be empty, or a comma-separated list of node ids. Each may have \
        a deadline with its zone, as in 3@2027-01-31T12:00:00Z";
    let is_empty = text.starts_with("$(") && text.ends_with(')') || text.trim().is_empty();
    let node_id = |id: &str| NodeId::new(id.parse().ok()?).ok();
    let (mut without_deadline, mut until_ms) = (Vec::new(), Vec::new());
    for entry in text.split(',').map(str::trim).filter(|_| !is_empty) {
        match entry.split_once('@') {
            None => without_deadline.push(node_id(entry).ok_or(REQUIREMENT)?),
            Some((id, time)) => {
                let entry = node_id(id).zip(parse_zoned_time(time));
                until_ms.push(entry.ok_or(REQUIREMENT)?);
            }
        }
    }
    // `1,2,3@TIME` reads like one deadline for all, but would give two nodes consent for ever.
    if !without_deadline.is_empty() && !until_ms.is_empty() {
        return Err(
            "a deadline applies only to the id before it. Give each node its own, as in \
            2@2027-01-31T12:00:00Z,3@2027-01-31T12:00:00Z",
        );
    }
    options.replaced_nodes = Some(without_deadline);
    options.replaced_nodes_until_ms = until_ms;
    Ok(())
}
