//! Translates Windows paths for the npm package, which preopens each drive.
//!
//! A path never resolves to another place than on Windows: an unsupported form is refused.

use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::internal::filesystem::split_drive;

/// Returns the path with forward slashes. `is_preopened` receives a drive such as `C:`.
pub(crate) fn translate(
    path: &str,
    is_preopened: impl Fn(&str) -> bool,
) -> Result<String, ErrorKind> {
    let path = path.replace('\\', "/");
    // WASI would look for the server's name on the current drive.
    if path.starts_with("//") {
        let reason = "UNC paths are not supported; use a path with a drive letter";
        return Err(ErrorKind::Other(reason.into()));
    }
    match split_drive(&path) {
        Some((drive, _)) if !is_preopened(drive) => Err(ErrorKind::NoDevice),
        // `C:data` starts in the drive's working directory, which is preopened as `C:.`.
        Some((drive, rest)) if !rest.starts_with('/') => Ok(format!("{drive}./{rest}")),
        _ => Ok(path),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_drive_c(path: &str) -> Result<String, ErrorKind> {
        translate(path, |drive| drive == "C:")
    }

    #[test]
    fn keeps_the_meaning_of_each_form() {
        for (path, expected) in [
            (r"C:\kafka\data", "C:/kafka/data"),
            ("C:/kafka", "C:/kafka"),
            ("C:kafkadata", "C:./kafkadata"),
            (r"\tmp\logs", "/tmp/logs"),
            (r"..\data", "../data"),
        ] {
            assert_eq!(with_drive_c(path).as_deref(), Ok(expected));
        }
    }

    #[test]
    fn refuses_unc_paths_and_missing_drives() {
        for path in [r"\\server\share", "//server/share", r"\\?\C:\d", r"Q:\d"] {
            assert!(with_drive_c(path).is_err(), "{path}");
        }
    }
}
