//! The list of all rules, the look-ups by a rule's name, and `docs/RULES.md`.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;

use super::result::Finding;
use super::selector::Selector;
use crate::Code;
use crate::definitions::near::is_within;
use crate::problems::{Rule, Severity};
use crate::rule::Row;

/// Collects the rules of each module. Only [`rule_list`] may read `ROWS`: a program that links them
/// contains each text twice.
macro_rules! register {
    ($($($module:ident)::+,)+) => {
        const RULES: &[&[Rule]] = &[$($($module)::+::DECLARED_RULES),+];
        const ROWS: &[&[Row]] = &[$($($module)::+::DECLARED_ROWS),+];
    };
}

// One line for each file that uses `declare_rules!`.
register! {
    crate::check::cluster::addresses,
    crate::check::cluster::listeners,
    crate::check::cluster::missing,
    crate::check::cluster::replicas,
    crate::check::cluster::rules,
    crate::check::cluster::servers,
    crate::check::cluster::voters,
    crate::check::manifests,
    crate::check::result,
    crate::check::unread,
    crate::check::walk,
    crate::config::dialect,
    crate::config::format::levels,
    crate::config::format::named,
    crate::config::format::restart,
    crate::config::format::settings,
    crate::config::identity,
    crate::config::listeners,
    crate::config::listeners::parse,
    crate::config::listeners::releases,
    crate::config::node,
    crate::config::persistence,
    crate::config::properties,
    crate::config::providers,
    crate::config::quorum,
    crate::config::release,
    crate::config::security::allowed,
    crate::config::security::authorizer,
    crate::config::security::classes,
    crate::config::security::principals,
    crate::config::security::sasl,
    crate::config::security::tls,
    crate::config::slips,
    crate::config::storage,
    crate::config::values,
    crate::config::values::broker,
    crate::config::values::coordinators,
    crate::config::values::ignored,
    crate::config::values::rules,
    crate::config::values::start,
    crate::containers::advertised,
    crate::containers::command,
    crate::containers::compose::clients,
    crate::containers::compose::consistency,
    crate::containers::compose::dockerfile,
    crate::containers::compose::env_file,
    crate::containers::compose::health,
    crate::containers::compose::host_ports,
    crate::containers::compose::init,
    crate::containers::compose::interpolation,
    crate::containers::compose::project,
    crate::containers::compose::published,
    crate::containers::compose::recognition,
    crate::containers::compose::run,
    crate::containers::compose::service,
    crate::containers::compose::structure,
    crate::containers::compose::variables,
    crate::containers::credentials,
    crate::containers::draft,
    crate::containers::fields,
    crate::containers::files,
    crate::containers::format,
    crate::containers::hosts,
    crate::containers::images::apache,
    crate::containers::images::bitnami::format,
    crate::containers::images::bitnami::passwords,
    crate::containers::images::bitnami::security,
    crate::containers::images::bitnami::validation,
    crate::containers::images::configure,
    crate::containers::images::confluent,
    crate::containers::images::links,
    crate::containers::images::misnamed,
    crate::containers::images::shell,
    crate::containers::instance,
    crate::containers::judge,
    crate::containers::krabka,
    crate::containers::kubernetes::chart,
    crate::containers::kubernetes::container,
    crate::containers::kubernetes::fields,
    crate::containers::kubernetes::init,
    crate::containers::kubernetes::kustomize,
    crate::containers::kubernetes::mounts,
    crate::containers::kubernetes::names,
    crate::containers::kubernetes::probes,
    crate::containers::kubernetes::refusals,
    crate::containers::kubernetes::resources,
    crate::containers::kubernetes::run,
    crate::containers::kubernetes::services,
    crate::containers::kubernetes::traps,
    crate::containers::kubernetes::variables,
    crate::containers::limits,
    crate::containers::mounted,
    crate::containers::neighbours,
    crate::containers::preparation,
    crate::containers::probes,
    crate::containers::reach,
    crate::containers::rules::classes,
    crate::containers::rules::cluster_id,
    crate::containers::rules::files,
    crate::containers::rules::java,
    crate::containers::rules::memory,
    crate::containers::rules::mounts,
    crate::containers::rules::ports,
    crate::containers::rules::probes,
    crate::containers::rules::variables,
    crate::containers::rules::writes,
    crate::containers::shell::builtins,
    crate::containers::shell::processes,
    crate::containers::unreplaced,
    crate::containers::volumes,
    crate::containers::yaml,
}

const HEAD: &str = "\
<!-- Generated from the declarations of the rules by `make troubleshooting`. -->
# Names of rules

[`check`](CHECK.md#accept-a-finding) accepts a finding by the name of its rule, or by its
[code](TROUBLESHOOTING.md), which stands for a group of rules. Neither changes in a later release.
\"strict\" marks the notes that [`--strict`](CHECK.md#make-sure-that-each-node-was-checked) does not pass.

| rule | code | message |
|---|---|---|
";

fn rule_named(name: &str) -> Option<&'static Rule> {
    let mut rules = RULES.iter().copied().flatten();
    rules.find(|rule| rule.name == name)
}

impl Selector {
    /// Returns `None` if no code and no rule has this name.
    pub fn parse(name: &str) -> Option<Self> {
        let code = Code::from_name(name).map(Self::Code);
        code.or_else(|| rule_named(name).map(|rule| Self::Rule(rule.name.into())))
    }
}

impl Finding {
    /// Returns whether this note says that something does not work, and the user does not accept it.
    pub fn is_defect(&self) -> bool {
        // A finding that was read from JSON has only the name of its rule.
        let rule = self.rule.as_deref().and_then(rule_named);
        !self.ignored && rule.is_some_and(|rule| rule.severity == Severity::StrictNote)
    }
}

/// Returns the code with this name, or that of the rule with it.
///
/// # Errors
/// The name that is probably meant, if there is one.
#[doc(hidden)]
pub fn code_named(name: &str) -> Result<Code, Option<&'static str>> {
    let code = Code::from_name(name).or_else(|| Some(rule_named(name)?.code));
    let mut names = Code::ALL.iter().map(|code| code.name());
    code.ok_or_else(|| names.find(|known| is_within(name.as_bytes(), known.as_bytes(), 2)))
}

/// Returns the page that lists every rule.
#[doc(hidden)]
pub fn rule_list() -> String {
    let rows = ROWS.iter().copied().flatten();
    let sorted: BTreeMap<&str, &Row> = rows.map(|row| (row.rule.name, row)).collect();
    let line = |(name, row): (&str, &Row)| {
        let text = row.text.replace("{{", "{").replace("}}", "}");
        let text = text.replace('|', "\\|").replace('`', "'");
        let is_strict = row.rule.severity == Severity::StrictNote;
        let mark = if is_strict { ", strict" } else { "" };
        format!("| `{name}` | `{}`{mark} | `{text}` |\n", row.rule.code)
    };
    let mut page = String::from(HEAD);
    page.extend(sorted.into_iter().map(line));
    page
}
