//! Parses `--found-until`, the deadline for bootstrapping a cluster, and `--replaced-nodes`, for
//! both `krabka-format` and `kafka-storage`.

use krabka_format_formatter::format::RunOptions;
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::date_time::parse_zoned_time;

/// Parses the deadline. It needs a time zone, because a wrong guess would shift it by more than a
/// first start takes.
///
/// # Errors
/// The requirement that the text does not meet.
pub fn parse(text: &str) -> Result<i64, &'static str> {
    parse_zoned_time(text).ok_or(
        "it must be a time with its zone, such as 2026-01-31T12:00:00Z. \
         `date -u -d '+1 hour' +%FT%TZ` prints one. Run that once, and store the time",
    )
}

/// The value of `--replaced-nodes`.
#[derive(Debug, Clone, Default)]
pub struct ReplacedNodes {
    without_deadline: Vec<NodeId>,
    until_ms: Vec<(NodeId, i64)>,
}

impl ReplacedNodes {
    /// Sets the options of a run.
    pub fn apply(self, options: &mut RunOptions) {
        options.replaced_nodes = Some(self.without_deadline);
        options.replaced_nodes_until_ms = self.until_ms;
    }
}

/// Parses the entries, each `ID` or `ID@TIME`. A literal `$(NAME)` counts as empty: Kubernetes leaves
/// it unexpanded if an optional key is missing.
///
/// # Errors
/// The requirement that the text does not meet.
pub fn parse_replaced(text: &str) -> Result<ReplacedNodes, &'static str> {
    const REQUIREMENT: &str = "it must be empty, or a comma-separated list of node ids. Each may have \
        a deadline with its zone, as in 3@2027-01-31T12:00:00Z";
    let mut nodes = ReplacedNodes::default();
    let is_unset = text.starts_with("$(") && text.ends_with(')');
    if is_unset || text.trim().is_empty() {
        return Ok(nodes);
    }
    let node_id = |id: &str| NodeId::new(id.parse().ok()?).ok();
    for entry in text.split(',').map(str::trim) {
        match entry.split_once('@') {
            None => nodes
                .without_deadline
                .push(node_id(entry).ok_or(REQUIREMENT)?),
            Some((id, time)) => {
                let entry = node_id(id).zip(parse_zoned_time(time));
                nodes.until_ms.push(entry.ok_or(REQUIREMENT)?);
            }
        }
    }
    // `1,2,3@TIME` reads like one deadline for all, but would give two nodes consent for ever.
    if !nodes.without_deadline.is_empty() && !nodes.until_ms.is_empty() {
        return Err(
            "a deadline applies only to the id before it. Give each node its own, as in \
            2@2027-01-31T12:00:00Z,3@2027-01-31T12:00:00Z",
        );
    }
    Ok(nodes)
}
