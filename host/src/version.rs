//! The additional lines of `--version --verbose`.

use krabka_format_command::system::Inputs;
use krabka_format_command::usage::Usage;

use crate::sandboxed;

/// Adds the digest of the sandbox's guest, for `--version --verbose`. The guest
/// itself cannot know its digest.
pub(crate) fn with_details(mut usage: Usage, inputs: &Inputs) -> Usage {
    let typed = inputs.arguments.get(1..).unwrap_or_default();
    if typed == ["--version", "--verbose"] {
        usage.text = format!(
            "{}\nsandbox guest: {}",
            usage.text,
            sandboxed::describe_guest()
        );
    }
    usage
}
