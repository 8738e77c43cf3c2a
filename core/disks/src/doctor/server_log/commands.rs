//! Recognizes where the output of another command begins. A script, a tool or the JVM prints no
//! banner, so its error may directly follow the stack trace of a failed start.

use alloc::vec::Vec;

use memchr::memmem;

use super::mask::TOOLS;
use super::matcher::Matcher;

/// The last characters of the prompts of sh, cmd.exe, PowerShell, root's shell and zsh.
const PROMPT_ENDS: &[u8] = b"$>#%";

/// A prompt and the path of a tool fit in this many bytes.
const MAX_PROMPT_BYTES: usize = 256;

const UNCAUGHT: &[u8] = b"Exception in thread \"main\"";

/// Returns whether a line is a shell's prompt, followed by a command that runs a script of Kafka.
pub(super) fn is_prompt(message: &[u8]) -> bool {
    let head = message.get(..MAX_PROMPT_BYTES).unwrap_or(message);
    let Some(end) = head.iter().position(|byte| PROMPT_ENDS.contains(byte)) else {
        return false;
    };
    let command = head.get(end..).unwrap_or_default();
    let mut words = command.split(|byte| b" >/\\".contains(byte));
    let is_script = |word: &[u8]| {
        let has_extension = word.ends_with(b".sh") || word.ends_with(b".bat");
        (word.starts_with(b"kafka-") && has_extension)
            || TOOLS.iter().any(|tool| tool.as_bytes() == word)
    };
    words.any(is_script) && !is_part_of_trace(message.strip_prefix(b"# ").unwrap_or(message))
}

/// Returns whether a line without a level is the error of a command. An error in other words is not
/// enough, because `make`, Compose and CI systems report the failure of the node itself in that way.
pub(super) fn is_command_error(message: &[u8], matcher: &Matcher) -> bool {
    message.starts_with(UNCAUGHT)
        || (!is_part_of_trace(message) && matcher.matches_any_pattern(message))
}

/// Returns whether a line belongs to a stack trace, or to the JVM's report of a crash.
fn is_part_of_trace(message: &[u8]) -> bool {
    let prefixes = ["at ", "Caused by", "Suppressed", "...", "Exception", "#"];
    let first_word = message.split(|byte| b": ".contains(byte)).next();
    let class = first_word.unwrap_or_default();
    message.first().is_none_or(u8::is_ascii_whitespace)
        || prefixes
            .iter()
            .any(|text| message.starts_with(text.as_bytes()))
        || class.ends_with(b"Exception")
        || (class.ends_with(b"Error") && class != b"Error")
}

/// Returns the error of `kafka-storage` with single spaces. Its argument parser pads the first
/// line of a long error to the width of the terminal.
pub(super) fn without_padding(message: &[u8]) -> Option<Vec<u8>> {
    if !message.starts_with(b"kafka-storage: ") {
        return None;
    }
    memmem::find(message, b"  ")?;
    let mut bytes = message.to_vec();
    bytes.dedup_by(|next, previous| (*previous, *next) == (b' ', b' '));
    Some(bytes)
}
