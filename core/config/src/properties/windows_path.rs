//! Finds Windows paths from which `java.util.Properties` drops a backslash.

/// Checks the entry that starts at the first of these lines, with its continuation lines.
pub(super) fn loses_backslash<'a>(lines: impl Iterator<Item = &'a [u8]>) -> bool {
    for line in lines.map(<[u8]>::trim_ascii_end) {
        if after_drive(line).is_some_and(has_single_backslash) {
            return true;
        }
        let backslashes = line.iter().rev().take_while(|byte| **byte == b'\\');
        if backslashes.count() % 2 == 0 {
            break;
        }
    }
    false
}

/// Returns the text after the first `C:` that starts an absolute path.
fn after_drive(line: &[u8]) -> Option<&[u8]> {
    let mut rest = line;
    loop {
        if let [letter, b':', b'\\' | b'/', ..] = rest
            && letter.is_ascii_alphabetic()
        {
            return rest.get(2..);
        }
        rest = rest.splitn(2, |byte| b"=:, \t\"".contains(byte)).nth(1)?;
    }
}

fn has_single_backslash(path: &[u8]) -> bool {
    let mut bytes = path.iter();
    while bytes.any(|byte| *byte == b'\\') {
        // These escapes are intended. A malformed `\u` is reported by the parser.
        if bytes
            .next()
            .is_some_and(|next| !b"\\u :=#!\"".contains(next))
        {
            return true;
        }
    }
    false
}
