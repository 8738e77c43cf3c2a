//! The dependencies of a feature level, in the words of `kafka-storage`.

use krabka_format_formatter::features::Dependency;

use super::Line;

/// Returns the lines of one feature.
pub(crate) fn dependency((feature, level, on): Dependency) -> Vec<Line> {
    let shown = feature.at(level);
    match on {
        None => vec![Line::stdout(format!("{shown} has no dependencies."))],
        Some((on, minimum)) => vec![
            Line::stdout(format!("{shown} requires:")),
            Line::stdout(format!("    {}", on.at(minimum))),
        ],
    }
}
