//! Tests `check` on configurations and deployments. The suite `check_forms`, in `forms/`, tests it
//! on lists of format flags.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod advice;
mod bitnami_chart;
mod changes;
mod ci_flags;
mod commands;
mod compose;
mod compose_merge;
mod compose_projects;
mod defaults;
mod deployments;
mod examples;
mod file_coverage;
mod first_starts;
mod generated_scripts;
mod images;
mod init_container;
mod keys;
mod manifests;
mod near_misses;
mod networking;
mod one_model;
mod output;
mod passwords;
mod properties;
mod real_compose;
mod repository;
mod rule_boundaries;
mod rules;
mod scripts;
mod secrets;
mod shells;
mod starts;
mod support;
mod tracked;
mod unknown_fields;
mod unknowns;
mod unread_inputs;
mod verdicts;
