//! Combines compose files into projects, as Compose does.

pub(crate) mod overlays;
pub(crate) mod project;
mod run;
mod selected;

pub(crate) use run::check;
