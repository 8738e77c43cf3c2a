//! The registry of all rules. It looks up rules by name for `--ignore` and `explain`, and generates
//! the reference pages that list them.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::definitions::typos::is_within_edit_distance;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{
    CheckEffect, Declaration, FormatEffect, RefusalCase, Rule, register,
};

use crate::discovery::selector::Selector;
use crate::report::finding::Finding;

// One line for each file that uses `declare_rules!`.
register! {
    includes: [krabka_format_formatter::internal::REGISTRY, krabka_format_config::registry::REGISTRY],
    rules: [
        crate::changes::edits,
        crate::changes::left_behind,
        crate::changes::owner,
        crate::changes::report,
        crate::changes::settings,
        crate::cluster::addresses,
        crate::cluster::authorizers,
        crate::cluster::initial_controllers,
        crate::cluster::logins,
        crate::cluster::missing_controllers,
        crate::cluster::rules,
        crate::cluster::servers,
        crate::command::compose::overlays,
        crate::command::compose::project,
        crate::command::manifests,
        crate::command::manifests::kustomized,
        crate::compose::clients,
        crate::compose::consistency,
        crate::compose::dockerfile,
        crate::compose::env_file,
        crate::compose::health,
        crate::compose::host_ports,
        crate::compose::format_services,
        crate::compose::interpolation,
        crate::compose::project,
        crate::compose::published,
        crate::compose::voter_ports,
        crate::compose::service_container,
        crate::compose::run,
        crate::compose::service,
        crate::compose::schema_validation,
        crate::compose::variables,
        crate::container::files,
        crate::container::hosts,
        crate::container::limits,
        crate::container::mounted,
        crate::container::yaml,
        crate::deployment::advertised,
        crate::deployment::command,
        crate::deployment::credentials,
        crate::deployment::chart_config,
        crate::deployment::fields,
        crate::deployment::first_format,
        crate::deployment::format,
        crate::deployment::container_spec,
        crate::deployment::cross_node,
        crate::deployment::krabka,
        crate::deployment::krabka::rules,
        crate::deployment::krabka::settings,
        crate::deployment::shared_namespace,
        crate::deployment::storage_commands,
        crate::deployment::probes,
        crate::deployment::provider_references,
        crate::deployment::reachability,
        crate::deployment::rules::classes,
        crate::deployment::rules::cluster_id,
        crate::deployment::rules::files,
        crate::deployment::rules::java,
        crate::deployment::rules::memory,
        crate::deployment::rules::mounts,
        crate::deployment::rules::ports,
        crate::deployment::rules::probes,
        crate::deployment::rules::variables,
        crate::deployment::rules::writes,
        crate::deployment::env_references,
        crate::deployment::volumes,
        crate::discovery::unsupported,
        crate::discovery::walk,
        crate::format_command::judge,
        crate::kubernetes::chart,
        crate::kubernetes::container,
        crate::kubernetes::fields,
        crate::kubernetes::format_container,
        crate::kubernetes::kustomize,
        crate::kubernetes::mounts,
        crate::kubernetes::cluster_dns,
        crate::kubernetes::probes,
        crate::kubernetes::api_validation,
        crate::kubernetes::resources,
        crate::kubernetes::run,
        crate::kubernetes::services,
        crate::kubernetes::controller_routes,
        crate::kubernetes::variables,
        crate::report::finding,
        crate::script::verdict,
        crate::shell::builtins,
        crate::shell::processes,
    ],
    explanations: [
        crate::explanations,
    ],
}

const RULES_PAGE_HEADER: &str = "\
<!-- Generated from the rule declarations by `make reference`. -->
# Rule names

Users pass these names to `--ignore`, so a release must keep them, and their codes. A mark says when a rule with the code of a note
fails the check.

| Code | Rules |
|---|---|
";

fn find_rule(name: &str) -> Option<&'static Rule> {
    Some(&REGISTRY.named(name)?.rule)
}

impl Selector {
    /// Parses the name of a code or a rule. Returns `None` for an unknown name.
    pub fn parse(name: &str) -> Option<Self> {
        let code = Code::from_name(name).map(Self::Code);
        code.or_else(|| find_rule(name).map(|_| Self::Rule(name.into())))
    }
}

impl Finding {
    /// Returns whether this is a note that something may not work, and is not ignored. `--strict`
    /// fails on such a note.
    pub fn is_defect(&self) -> bool {
        // A finding that was read from JSON has only the name of its rule.
        let rule = self.rule.as_deref().and_then(find_rule);
        let is_strict_note = rule.is_some_and(|rule| rule.check == CheckEffect::Strict);
        !self.ignored && (is_strict_note || self.is_format_warning)
    }
}

/// Resolves the name of a code or a rule to its code.
///
/// # Errors
/// The name is unknown. The error suggests a code with a similar name, if there is one.
pub fn code_named(name: &str) -> Result<Code, Option<&'static str>> {
    let code = Code::from_name(name).or_else(|| Some(find_rule(name)?.code));
    let mut names = Code::ALL.iter().map(|code| code.name());
    code.ok_or_else(|| {
        names.find(|known| is_within_edit_distance(name.as_bytes(), known.as_bytes(), 2))
    })
}

/// Returns a rule's advice, unless its message includes a help text.
pub(crate) fn unprinted_advice(name: &str) -> Option<String> {
    REGISTRY.named(name)?.unprinted_advice()
}

fn named_rules() -> impl Iterator<Item = &'static Rule> {
    let rules = REGISTRY.declarations().map(|it| &it.rule);
    rules.filter(|rule| rule.name.is_some())
}

/// Returns the page that lists every named rule under its code.
pub fn rule_list() -> String {
    let mark = |rule: &Rule| match (rule.check, rule.refusal_case) {
        (CheckEffect::Defect, _) | (_, Some(RefusalCase::NewNode)) => " (error)",
        (_, Some(RefusalCase::NewPath)) => " (error in a path)",
        (CheckEffect::NeedsVersion, None) => " (needs a version)",
        (CheckEffect::Strict, None) => " (strict)",
        (CheckEffect::Error | CheckEffect::Note, None) => "",
    };
    [RULES_PAGE_HEADER, &rows_by_code(named_rules(), mark)].concat()
}

/// Returns a table row for each code, with the names of its rules. `mark` follows a name.
fn rows_by_code(
    rules: impl Iterator<Item = &'static Rule>,
    mark: fn(&Rule) -> &'static str,
) -> String {
    let mut by_code: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
    for rule in rules {
        let entries = by_code.entry(rule.code.name()).or_default();
        entries.insert(format!("`{}`{}", rule.name.unwrap_or_default(), mark(rule)));
    }
    let mut rows = String::new();
    for (code, entries) in by_code {
        let entries = Vec::from_iter(entries).join(", ");
        rows.extend(["| `", code, "` | ", &entries, " |\n"]);
    }
    rows
}

const WARNINGS_PAGE_HEADER: &str = "\
<!-- Generated from the declarations of the notes and rules by `make reference`. -->
# Format warnings

A warning that is marked *unsafe* [refuses a format](format.md#warnings-and---strict) that would write. With `--strict`, every
warning does. `--ignore CODE` accepts it, and `krabka-format explain CODE` says what to do.

## Every format

| Code | Unsafe | Cause |
|---|---|---|
";

const CONFIG_WARNINGS_HEADER: &str = "
Any other [finding about the disks](codes.md) is a warning too if the node fails or loses data.

## kafka-storage format

`kafka-storage format` has the node's configuration, and examines the planned result as `doctor -c` would. Each
finding that is `degraded` or worse is a warning, including each error of [`check`](check.md) about one node.

These rules are also warnings, or are unsafe. *Unsafe in a path* applies only to the keys of the log directories, and not to
a path on which the node has run.

| Code | Rules |
|---|---|
";

/// Returns the page that lists the warnings of a format.
pub fn warning_list() -> String {
    let mut page = String::from(WARNINGS_PAGE_HEADER);
    // A rule about disks has no doc comment, and the sentence below the table covers it.
    let is_row = |it: &&Declaration| {
        it.rule.name.is_none() && it.rule.format >= FormatEffect::Warn && !it.doc.is_empty()
    };
    let mut warnings: Vec<_> = REGISTRY.declarations().filter(is_row).collect();
    warnings.sort_by_key(|warning| warning.rule.code.name());
    for Declaration { rule, doc, .. } in warnings {
        let mark = if rule.format == FormatEffect::Refuse {
            "Yes"
        } else {
            "No"
        };
        page.extend(["| `", rule.code.name(), "` | ", mark, " | ", doc, " |\n"]);
    }
    page.push_str(CONFIG_WARNINGS_HEADER);
    let is_listed = |rule: &&Rule| match rule.worst_format_effect() {
        FormatEffect::Refuse => true,
        FormatEffect::Warn => rule.check != CheckEffect::Error,
        FormatEffect::Silent | FormatEffect::Note => false,
    };
    let mark = |rule: &Rule| match rule.refusal_case {
        Some(RefusalCase::NewPath) => " (unsafe in a path)",
        Some(RefusalCase::NewNode) => " (unsafe in a first format)",
        None if rule.format == FormatEffect::Refuse => " (unsafe)",
        None => "",
    };
    page.push_str(&rows_by_code(named_rules().filter(is_listed), mark));
    page
}
