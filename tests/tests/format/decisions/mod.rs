//! Tests the rules of `format` for flags, log directories, ids, the
//! order of the checks, dry runs and notes.
#![allow(
    clippy::too_many_lines,
    reason = "a list of cases may be long; each case fits a screen"
)]

mod checks;
mod command_line;
mod dry_run;
mod enclosing;
mod identity;
mod ids;
mod leftovers;
mod lost_meta_properties;
mod notes;
mod states;
mod support;
mod values;

use krabka_format_tests::suite::Suite;

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = command_line::cases(suite);
    let suite = values::cases(suite);
    let suite = identity::cases(suite);
    let suite = enclosing::cases(suite);
    let suite = states::cases(suite);
    let suite = leftovers::cases(suite);
    let suite = lost_meta_properties::cases(suite);
    let suite = ids::cases(suite);
    let suite = checks::cases(suite);
    let suite = notes::cases(suite);
    dry_run::cases(suite)
}
