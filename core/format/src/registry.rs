//! Lists the rules of this crate.

use crate::diagnostics::register;

// One line for each file that uses `declare_rules!`.
register! {
    includes: [],
    rules: [
        crate::diagnostics::bootstrap,
        crate::diagnostics::mounts,
        crate::diagnostics::other_product,
        crate::diagnostics::partitions,
        crate::diagnostics::placement,
        crate::format::notes::arguments,
        crate::format::notes::cluster_id,
        crate::format::notes::deadline,
        crate::format::notes::differences::compare,
        crate::format::notes::differences,
        crate::format::notes::directories,
        crate::format::notes::lists,
        crate::format::notes::logins,
        crate::format::notes::missing_disks,
        crate::format::notes::mounts,
        crate::format::notes::on_plan,
        crate::format::notes::on_refusal,
        crate::format::notes::on_request,
        crate::format::notes::on_survey,
        crate::format::notes::permissions,
        crate::format::notes::seed,
        crate::format::notes::voters,
    ],
    explanations: [
        crate::code::explanations::command_line,
        crate::code::explanations::log_directories,
        crate::code::explanations::machine,
    ],
}
