//! Appends text and numbers to a string without `core::fmt`, which is too slow for the millions of
//! numbers in a dump.
#![expect(
    clippy::inline_always,
    reason = "a text is copied without a call only if its length is known"
)]

use alloc::string::String;

/// In WebAssembly, a text of at least this many bytes is appended with a single copy.
const MIN_SINGLE_COPY_BYTES: usize = 64;

/// Appends a text that is usually short.
#[inline]
pub fn short(out: &mut String, text: &str) {
    if cfg!(target_family = "wasm") && text.len() < MIN_SINGLE_COPY_BYTES {
        push_fixed_size_pieces(out, text);
    } else {
        out.push_str(text);
    }
}

/// Appends a text in pieces of constant length. A copy of variable length compiles to a call into
/// the WebAssembly runtime, which costs more than a short copy itself.
fn push_fixed_size_pieces(out: &mut String, text: &str) {
    let mut rest = text;
    while let Some((piece, after)) = rest.split_at_checked(8) {
        out.push_str(piece);
        rest = after;
    }
    for length in [4, 2, 1] {
        if let Some((piece, after)) = rest.split_at_checked(length) {
            out.push_str(piece);
            rest = after;
        }
    }
    // Text remains only if a piece would have split a multi-byte character.
    out.push_str(rest);
}

/// Appends an integer in decimal.
#[inline(always)]
pub fn number(out: &mut String, value: impl itoa::Integer + TryInto<i8>) {
    // Fast path: most numbers are broker ids, small epochs or -1.
    let digit = |value: i8| char::from(b'0' | value.cast_unsigned() & 0xf);
    match value.try_into() {
        Ok(-1) => out.push_str("-1"),
        Ok(small @ 0..100) => {
            if small >= 10 {
                out.push(digit(small / 10));
            }
            out.push(digit(small % 10));
        }
        _ => push_long_number(out, value),
    }
}

#[inline(never)]
fn push_long_number(out: &mut String, value: impl itoa::Integer) {
    short(out, itoa::Buffer::new().format(value));
}

/// Appends a number after its label.
#[inline(always)]
pub fn labelled(out: &mut String, label: &str, value: impl itoa::Integer + TryInto<i8>) {
    out.push_str(label);
    number(out, value);
}

/// Appends `true` or `false` after a label.
#[inline(always)]
pub fn flag(out: &mut String, label: &str, value: bool) {
    out.push_str(label);
    if value {
        out.push_str("true");
    } else {
        out.push_str("false");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_give_the_same_text() {
        let text = "0123456789abcdef\u{e9}\u{20ac}\u{1f600}xyz\u{e9}0123456\u{1f600}";
        for skipped in 0..text.chars().count() {
            for length in 0..text.chars().count() {
                let part: String = text.chars().skip(skipped).take(length).collect();
                let mut out = String::new();
                push_fixed_size_pieces(&mut out, &part);
                assert_eq!(out, part);
            }
        }
    }
}
