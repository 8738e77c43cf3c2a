//! Renders the dependencies of a feature level with the wording of `kafka-storage`.

use krabka_format_formatter::internal::features::Dependency;

use super::Line;

/// Returns the lines of one feature.
pub(crate) fn dependency((feature, level, required): Dependency) -> Vec<Line> {
    let shown = feature.at(level);
    match required {
        None => vec![Line::stdout(format!("{shown} has no dependencies."))],
        Some((required, minimum)) => vec![
            Line::stdout(format!("{shown} requires:")),
            Line::stdout(format!("    {}", required.at(minimum))),
        ],
    }
}
