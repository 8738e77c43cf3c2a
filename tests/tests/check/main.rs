//! The command `check`, on configurations and deployments. `forms/` tests it on lists of format
//! flags, as the suite `check_forms`.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod accounting;
mod adoption;
mod advice;
mod between_nodes;
mod chart;
mod closed_world;
mod commands;
mod compose;
mod compose_merge;
mod compose_projects;
mod deployments;
mod images;
mod keys;
mod manifests;
mod output;
mod own_container;
mod passwords;
mod properties;
mod real_compose;
mod released;
mod reports;
mod repository;
mod repository_cases;
mod rules;
mod secrets;
mod shells;
mod starts;
mod verdicts;
