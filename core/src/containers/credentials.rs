//! Whether a container has the file of credentials that its format reads.

use super::mounts::{Backing, Mounts, Source};
use super::text::Text;
use crate::problems::Problem;
use crate::problems::configuration::formatter as problem;
use crate::seed::parse_scram_file;

/// Judges the file of `--add-scram-file`, which no image has by itself.
pub(super) fn judge(path: &Text, mounts: &Mounts) -> Option<Problem> {
    let Some(path) = path.known().filter(|path| path.starts_with('/')) else {
        return Some(problem::credentials_not_known());
    };
    let Some(mounted) = mounts.find(path) else {
        if mounts.has_others {
            return Some(problem::credentials_not_known());
        }
        return Some(problem::credentials_not_mounted());
    };
    match &mounted.mount.source {
        Source::Texts(texts) => match texts.get(&mounted.below) {
            None => Some(problem::credentials_not_among_keys()),
            // A pipeline may fill in a sample.
            Some(file) if file.text.is_empty() || file.text.contains("${") => {
                Some(problem::credentials_not_known())
            }
            Some(file) => {
                let refusal = parse_scram_file(file.text.as_bytes()).err()?;
                Some(problem::credentials_refused(&refusal))
            }
        },
        // Compose gives a secret this path, and takes its content from the machine.
        Source::NotKnown if mounted.mount.backing == Backing::Keys && mounted.below.is_empty() => {
            None
        }
        Source::NotKnown | Source::Path(_) => Some(problem::credentials_not_known()),
    }
}
