//! Numbers in text, read as Java reads them (`Integer.parseInt`,
//! `Short.parseShort`, `Double.parseDouble`).
//!
//! An integer is an optional `+` or `-`, then one or more decimal digits. Leading zeros are
//! allowed; blanks and underscores are not. Rust's own parsers accept the same numbers,
//! with one difference: Java also accepts the decimal digits of other scripts, such as `٣`.
//! This module refuses such digits, because no tool writes them.

/// Parses `text` as Java's `Integer.parseInt` does, but accepts only ASCII digits. Returns
/// `None` if Java throws `NumberFormatException`.
pub fn parse_i32(text: &str) -> Option<i32> {
    text.parse().ok()
}

/// Parses `text` as Java's `Short.parseShort` does, but accepts only ASCII digits. Returns
/// `None` if Java throws `NumberFormatException`.
pub(crate) fn parse_i16(text: &str) -> Option<i16> {
    text.parse().ok()
}

/// Parses `text` as Java's `Double.parseDouble` does. Returns `None` if Java throws
/// `NumberFormatException`.
pub(crate) fn parse_f64(text: &str) -> Option<f64> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let digits = unsigned
        .strip_suffix(['d', 'D', 'f', 'F'])
        .unwrap_or(unsigned);
    let magnitude = match digits.split_at_checked(2) {
        _ if unsigned == "NaN" => f64::NAN,
        _ if unsigned == "Infinity" => f64::INFINITY,
        Some(("0x" | "0X", hexadecimal)) => parse_hexadecimal(hexadecimal)?,
        // The guard excludes `inf` and `nan`, which only Rust accepts.
        _ if digits.starts_with(|first: char| first.is_ascii_digit() || first == '.') => {
            digits.parse().ok()?
        }
        _ => return None,
    };
    Some(if text.starts_with('-') {
        -magnitude
    } else {
        magnitude
    })
}

/// Parses a number such as `1.8p3`, which is 1.5 times 2 to the power of 3.
fn parse_hexadecimal(text: &str) -> Option<f64> {
    /// Beyond this exponent, the result is zero or infinite.
    const MAX_EXPONENT: u32 = 2200;
    let (digits, exponent) = text.split_once(['p', 'P'])?;
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    let exponent = parse_i32(exponent).filter(|_| !whole.is_empty() || !fraction.is_empty())?;
    let digit = |digit: char| digit.to_digit(16).map(f64::from);
    let whole = (whole.chars()).try_fold(0.0, |sum, next| Some(sum * 16.0 + digit(next)?))?;
    let fraction =
        (fraction.chars()).try_rfold(0.0, |sum, next| Some((sum + digit(next)?) / 16.0))?;
    let factor = if exponent < 0 { 0.5 } else { 2.0 };
    let steps = 0..exponent.unsigned_abs().min(MAX_EXPONENT);
    Some(steps.fold(whole + fraction, |number, _| number * factor))
}

/// Parses a number that has only decimal digits, without a sign.
pub fn parse_digits<T: core::str::FromStr>(text: &str) -> Option<T> {
    text.parse()
        .ok()
        .filter(|_| text.bytes().all(|byte| byte.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The results are those of Java 17.
    #[test]
    fn numbers_are_read_as_java_reads_them() {
        for (text, integer, short) in [
            ("0", Some(0), Some(0)),
            ("-0", Some(0), Some(0)),
            ("+3", Some(3), Some(3)),
            ("-3", Some(-3), Some(-3)),
            ("0003", Some(3), Some(3)),
            ("32767", Some(32_767), Some(32_767)),
            ("32768", Some(32_768), None),
            ("-32769", Some(-32_769), None),
            ("2147483647", Some(i32::MAX), None),
            ("2147483648", None, None),
            ("-2147483648", Some(i32::MIN), None),
            ("-2147483649", None, None),
            ("", None, None),
            ("+", None, None),
            ("-", None, None),
            ("+-3", None, None),
            ("--3", None, None),
            (" 3", None, None),
            ("3 ", None, None),
            ("3\0", None, None),
            ("1_000", None, None),
            ("0x1", None, None),
            ("1.0", None, None),
        ] {
            assert_eq!(parse_i32(text), integer, "parseInt {text:?}");
            assert_eq!(parse_i16(text), short, "parseShort {text:?}");
        }
    }

    /// The grammar is that of the documentation of `Double.valueOf`.
    #[test]
    fn doubles_are_read_as_java_reads_them() {
        for (text, number) in [
            ("1", 1.0),
            ("-.5", -0.5),
            ("+5.e-1f", 0.5),
            ("2D", 2.0),
            ("0x1.8p3", 12.0),
            ("-Infinity", f64::NEG_INFINITY),
        ] {
            assert_eq!(parse_f64(text), Some(number), "{text}");
        }
        assert!(parse_f64("NaN").unwrap().is_nan());
        for text in [
            "", ".", "inf", "nan", "NaNd", "0,5", "--1", "1e", "0x1", "0xp1", "50%",
        ] {
            assert_eq!(parse_f64(text), None, "{text}");
        }
    }

    #[test]
    fn refuses_digits_of_other_scripts_although_java_accepts_them() {
        assert_eq!(parse_i32("\u{0663}"), None);
        assert_eq!(parse_i16("\u{ff13}"), None);
    }
}
