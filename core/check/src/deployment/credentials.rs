//! Checks that the file passed to `--add-scram-file` is mounted in the container, and is valid.

use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::seed::parse_scram_file;

use crate::container::mounts::{MountSource, Mounts, VolumeKind};
use crate::container::text::PartialText;

declare_rules! {
    /// No message about credentials shows the path: a user may have written a secret in its place.
    fn credentials_not_mounted() {
        name: "formatter/credentials-not-mounted",
        code: FormatMismatch,
        check: Error,
        message: "nothing is mounted at the path of --add-scram-file, so formatting fails.",
        help: "Mount the file in this container.",
    }

    fn credentials_not_among_keys() {
        name: "formatter/credentials-not-among-keys",
        code: FormatMismatch,
        check: Error,
        message: "the mounted object has no key with the file name in --add-scram-file, so \
                  formatting fails.",
        help: "Make the file name match the key.",
    }

    fn credentials_not_known(reason: StaticText) {
        name: "formatter/credentials-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: the file passed to --add-scram-file, which {reason}.",
        advice: "Test the file with --dry-run, and accept the note.",
    }

    fn credentials_refused(cause: Detail<'_>) {
        name: "formatter/credentials-refused",
        code: FormatMismatch,
        check: Error,
        message: "krabka-format refuses the file passed to --add-scram-file: {cause}",
        advice: "Correct the named line of the credentials file.",
    }
}

const NOT_GIVEN: StaticText = StaticText("is not among these files");
const NOT_OPENED: StaticText = StaticText("check does not open, because it holds passwords");

/// Checks the credentials file at `path`. No image contains one, so it must be mounted.
pub(super) fn check(path: &PartialText, mounts: &Mounts) -> Option<Diagnostic> {
    let Some(path) = path.known().filter(|path| path.starts_with('/')) else {
        return Some(credentials_not_known(NOT_GIVEN));
    };
    let Some(mounted) = mounts.find(path) else {
        if mounts.may_be_incomplete {
            return Some(credentials_not_known(NOT_GIVEN));
        }
        return Some(credentials_not_mounted());
    };
    match &mounted.mount.source {
        MountSource::Embedded(texts) => match texts.get(&mounted.relative_path) {
            None => Some(credentials_not_among_keys()),
            // The file is a placeholder that a CI pipeline may fill in.
            Some(file) if file.text.is_empty() || file.text.contains("${") => {
                Some(credentials_not_known(NOT_GIVEN))
            }
            Some(file) => {
                let error = parse_scram_file(file.text.as_bytes()).err()?;
                Some(credentials_refused(&error))
            }
        },
        // The platform supplies the content of a secret, which belongs in no repository.
        MountSource::Unknown if mounted.mount.kind == VolumeKind::ConfigFiles => None,
        MountSource::Unknown => Some(credentials_not_known(NOT_GIVEN)),
        MountSource::Path(_) => Some(credentials_not_known(NOT_OPENED)),
    }
}
