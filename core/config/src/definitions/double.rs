//! Parses the value of a key of type `DOUBLE`.

use krabka_format_formatter::internal::java::number::parse_i32;

/// Parses `text` as Java's `Double.parseDouble` does. Returns `None` if Java throws
/// `NumberFormatException`.
pub(super) fn parse_f64(text: &str) -> Option<f64> {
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

#[cfg(test)]
mod tests {
    use super::*;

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
}
