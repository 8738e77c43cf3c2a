//! The references of a config provider in a container's configuration, such as `${env:NODE_LOGIN}`.

use alloc::format;
use alloc::vec::Vec;

use krabka_format_config::properties::entry::Entry;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use crate::shell::syntax::{is_in_list, is_name};

declare_rules! {
    fn variable_missing(key: &str, name: &str) {
        name: "container/provider-variable-missing",
        code: UnexpandedVariable,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "{key} refers to the variable {name}, which the container lacks. Kafka then takes \
                  the reference itself as the value.",
        help: "Set the variable in the container.",
    }
}

const ENVIRONMENT_PROVIDER: &str = "org.apache.kafka.common.config.provider.EnvVarConfigProvider";

/// The variables that every container has.
const IMPLIED_VARIABLES: &str = "HOME HOSTNAME JAVA_HOME LANG PATH PWD";

/// Reports each reference to a variable that the container lacks.
pub(super) fn check(entries: &[Entry], lacks_variable: &dyn Fn(&str) -> bool) -> Vec<Diagnostic> {
    let last = |key: &str| entries.iter().rfind(|entry| entry.key == key);
    let value = |key: &str| Some(last(key)?.value.as_ref()?.trim());
    let mut providers = value("config.providers")
        .unwrap_or_default()
        .split(',')
        .map(str::trim);
    let reads_environment = |name: &&str| {
        value(&format!("config.providers.{name}.class")) == Some(ENVIRONMENT_PROVIDER)
    };
    let Some(provider) = providers.find(reads_environment) else {
        return Vec::new();
    };
    let opening = format!("${{{provider}:");
    let is_missing = |name: &&str| {
        // Kubernetes adds variables for each Service.
        let is_implied = is_in_list(name, IMPLIED_VARIABLES) || name.contains("_SERVICE_");
        is_name(name) && !is_implied && lacks_variable(name)
    };
    let finding = |entry: &Entry| {
        let references = entry.value.as_ref()?.split(&opening).skip(1);
        let name = references
            .filter_map(|rest| Some(rest.split_once('}')?.0))
            .find(is_missing)?;
        let is_effective = core::ptr::eq(last(&entry.key)?, entry);
        is_effective.then(|| variable_missing(&entry.key, name).at(&entry.place))
    };
    entries.iter().filter_map(finding).collect()
}

/// Marks the values that a config provider resolves as unknown, since it runs in the container.
pub(super) fn forget_provider_values(entries: &mut [Entry]) {
    if entries.iter().any(|entry| entry.key == "config.providers") {
        for entry in entries {
            entry.value.take_if(|value| value.contains("${"));
        }
    }
}
