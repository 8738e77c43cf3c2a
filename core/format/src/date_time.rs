//! Parses and prints times, for flags, record timestamps and exported server logs.

use core::fmt;

use time::format_description::well_known::Rfc3339;
use time::{OffsetDateTime, UtcDateTime};

const NANOSECONDS_PER_MS: i128 = 1_000_000;

/// A time in milliseconds, printed in the format of RFC 3339. Outside the years 1970 to 9999, the
/// number of milliseconds is printed.
#[derive(Debug, Clone, Copy)]
pub struct IsoTime(pub i64);

impl fmt::Display for IsoTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (0.., Ok(time)) = (self.0, UtcDateTime::from_unix_timestamp(self.0 / 1000)) else {
            return write!(f, "{}", self.0);
        };
        let date = time.date();
        let (hour, minute, second) = time.as_hms();
        let ms = self.0 % 1000;
        write!(f, "{date}T{hour:02}:{minute:02}:{second:02}.{ms:03}Z")
    }
}

/// Parses a time in the format of RFC 3339 into milliseconds since the epoch.
pub fn parse_zoned_time(text: &str) -> Option<i64> {
    let nanoseconds = parse_zoned_nanoseconds(text.trim()).filter(|time| *time >= 0)?;
    nanoseconds.div_euclid(NANOSECONDS_PER_MS).try_into().ok()
}

/// Parses a time in the format of RFC 3339 into nanoseconds since the epoch.
pub fn parse_zoned_nanoseconds(text: &str) -> Option<i128> {
    let time = OffsetDateTime::parse(text, &Rfc3339).ok()?;
    Some(time.unix_timestamp_nanos())
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString as _;

    use super::*;

    #[test]
    fn parses_the_times_that_it_prints() {
        for (ms, text) in [
            (0, "1970-01-01T00:00:00.000Z"),
            (951_782_400_000, "2000-02-29T00:00:00.000Z"),
            (1_796_021_550_679, "2026-11-30T06:52:30.679Z"),
            (253_402_300_799_999, "9999-12-31T23:59:59.999Z"),
        ] {
            assert_eq!(IsoTime(ms).to_string(), text);
            assert_eq!(parse_zoned_time(text), Some(ms));
        }
        assert_eq!(IsoTime(-1).to_string(), "-1");
    }

    /// The number is that of GNU `date +%s%N`.
    #[test]
    fn keeps_nanoseconds_and_the_sign_of_a_small_offset() {
        let parsed = parse_zoned_nanoseconds("2026-01-01T00:00:00.00000012-00:30");
        assert_eq!(parsed, Some(1_767_227_400_000_000_120));
    }
}
