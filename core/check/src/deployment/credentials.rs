//! Whether a container has the file of credentials that its format reads.

use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Detail, Problem};
use krabka_format_formatter::seed::{ScramSpecification, parse_scram_file};

use crate::container::mounts::{Backing, MountSource, Mounts};
use crate::container::text::Text;
use crate::rule::{Words, declare_rules};

declare_rules! {
    /// No message about credentials shows the path: a user may have written a secret in its place.
    fn credentials_not_mounted() {
        name: "formatter/credentials-not-mounted",
        code: FormatMismatch,
        severity: Error,
        message: "nothing is mounted at the path of --add-scram-file, so formatting fails.",
        help: "Mount the file in this container.",
    }

    fn credentials_not_among_keys() {
        name: "formatter/credentials-not-among-keys",
        code: FormatMismatch,
        severity: Error,
        message: "the mounted object has no key with the file name in --add-scram-file, so \
                  formatting fails.",
        help: "Make the file name match the key.",
    }

    fn credentials_not_known(reason: Words) {
        name: "formatter/credentials-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: the file passed to --add-scram-file, which {reason}.",
        advice: "Pass the Secret too. Test a mounted file with --dry-run, and accept the note.",
    }

    fn credentials_refused(cause: Detail<'_>) {
        name: "formatter/credentials-refused",
        code: FormatMismatch,
        severity: Error,
        message: "krabka-format refuses the file passed to --add-scram-file: {cause}",
        advice: "Correct the named line of the credentials file.",
    }
}

const NOT_GIVEN: Words = Words("is not among these files");
const NOT_OPENED: Words = Words("check does not open, because it holds passwords");

/// Judges the file of `--add-scram-file`, which no image has by itself.
pub(super) fn judge(path: &Text, mounts: &Mounts) -> Option<Problem> {
    let Some(path) = path.known().filter(|path| path.starts_with('/')) else {
        return Some(credentials_not_known(NOT_GIVEN));
    };
    let Some(mounted) = mounts.find(path) else {
        if mounts.has_others {
            return Some(credentials_not_known(NOT_GIVEN));
        }
        return Some(credentials_not_mounted());
    };
    match &mounted.mount.source {
        MountSource::Texts(texts) => match texts.get(&mounted.below) {
            None => Some(credentials_not_among_keys()),
            // A pipeline may fill in a sample.
            Some(file) if file.text.is_empty() || file.text.contains("${") => {
                Some(credentials_not_known(NOT_GIVEN))
            }
            Some(file) => {
                let refusal = parse_scram_file(file.text.as_bytes()).err()?;
                Some(credentials_refused(&refusal))
            }
        },
        // Compose gives a secret this path, and takes its content from the machine.
        MountSource::NotKnown
            if mounted.mount.backing == Backing::Keys && mounted.below.is_empty() =>
        {
            None
        }
        MountSource::NotKnown => Some(credentials_not_known(NOT_GIVEN)),
        MountSource::Path(_) => Some(credentials_not_known(NOT_OPENED)),
    }
}

/// Returns the credentials in the file of `--add-scram-file`, if these files show them.
pub(super) fn read(path: &Text, mounts: &Mounts) -> Option<Vec<ScramSpecification>> {
    let text = mounts.text_at(path.known()?)?;
    // A pipeline may fill in a sample.
    let is_final = !text.contains("${");
    parse_scram_file(text.as_bytes()).ok().filter(|_| is_final)
}
