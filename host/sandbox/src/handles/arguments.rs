//! The guest's arguments. They are the arguments of the run, but name standard input in place of a
//! file of credentials.

use std::ffi::OsString;

use crate::SandboxError;

const FLAG: &str = "--add-scram-file";

/// Returns the arguments of a command line that the host has parsed and checked. If the command
/// line has a file of credentials, the guest gets its content as standard input.
pub(crate) fn for_guest(
    arguments: &[OsString],
    has_scram_file: bool,
) -> Result<Vec<&str>, SandboxError> {
    let mut rewritten = Vec::with_capacity(arguments.len());
    let mut arguments = arguments.iter();
    while let Some(argument) = arguments.next() {
        let argument = argument.to_str().ok_or(SandboxError::NotUtf8)?;
        match argument.strip_prefix(FLAG).filter(|_| has_scram_file) {
            Some("") => {
                arguments.next();
                rewritten.extend([FLAG, "-"]);
            }
            Some(value) if value.starts_with('=') => rewritten.extend([FLAG, "-"]),
            _ => rewritten.push(argument),
        }
    }
    Ok(rewritten)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_guest_reads_a_file_of_credentials_from_standard_input() {
        for (given, expected) in [
            (&["k", "-g"][..], &["k", "-g"][..]),
            (&["k", FLAG, "/f", "-g"], &["k", FLAG, "-", "-g"]),
            (&["k", FLAG, "-"], &["k", FLAG, "-"]),
            (&["k", "--add-scram-file=/f", "-g"], &["k", FLAG, "-", "-g"]),
            (&["k", "--add-scram", "x"], &["k", "--add-scram", "x"]),
        ] {
            let given: Vec<OsString> = given.iter().map(OsString::from).collect();
            let rewritten = for_guest(&given, true).expect("it is UTF-8");
            assert_eq!(rewritten, expected);
        }
    }

    #[test]
    fn a_command_without_a_file_of_credentials_keeps_its_arguments() {
        for given in [
            &["k", "dump", "--", FLAG, "x"][..],
            &["k", "version-mapping", "-r", FLAG, "--sandbox"],
        ] {
            let arguments: Vec<OsString> = given.iter().map(OsString::from).collect();
            let kept = for_guest(&arguments, false).expect("it is UTF-8");
            assert_eq!(kept, given);
        }
    }

    #[test]
    fn an_argument_that_is_not_utf8_is_refused() {
        use std::os::unix::ffi::OsStringExt;
        let error = for_guest(&[OsString::from_vec(vec![0xff])], false).expect_err("it is refused");
        assert_eq!(error.to_string(), "an argument is not valid UTF-8");
    }
}
