//! Parses and prints times, for flags, record timestamps and exported server logs.

use alloc::string::String;
use core::fmt;

use time::format_description::well_known::Rfc3339;
use time::{OffsetDateTime, UtcDateTime};

use crate::java::number::parse_digits;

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

/// The format in which a time was written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Spelling {
    /// Milliseconds since the epoch.
    Number,
    /// A date alone.
    Date,
    /// A date and a time.
    WithoutZone,
    /// A date, a time and a zone.
    WithZone,
}

/// Parses a time: milliseconds since the epoch, RFC 3339, or the form of Kafka's own logs. The
/// seconds, the zone or all but the date may be left out. Without a zone, the time is UTC. A
/// fraction of a second is cut to milliseconds.
///
/// ```
/// use krabka_format_formatter::internal::date_time::parse_time;
///
/// assert_eq!(parse_time("1764460800000"), Some(1_764_460_800_000));
/// assert_eq!(parse_time("2025-11-30T00:00:00Z"), Some(1_764_460_800_000));
/// assert_eq!(parse_time("2025-11-30T02:00:00.25+02:00"), Some(1_764_460_800_250));
/// assert_eq!(parse_time("2025-11-30 00:00:00,123"), Some(1_764_460_800_123));
/// assert_eq!(parse_time("yesterday"), None);
/// ```
pub fn parse_time(text: &str) -> Option<i64> {
    parse_spelled(text).map(|(ms, _)| ms)
}

/// Parses a time as [`parse_time`] does, but only one that names its zone.
pub fn parse_zoned_time(text: &str) -> Option<i64> {
    let (ms, spelling) = parse_spelled(text)?;
    (spelling == Spelling::WithZone).then_some(ms)
}

/// Parses a time as [`parse_time`] does, and also returns how it is written.
pub fn parse_spelled(text: &str) -> Option<(i64, Spelling)> {
    let text = text.trim();
    if let Some(ms) = parse_digits(text) {
        return Some((ms, Spelling::Number));
    }
    let (nanoseconds, spelling) = parse_calendar_time(text)?;
    Some((
        nanoseconds.div_euclid(NANOSECONDS_PER_MS).try_into().ok()?,
        spelling,
    ))
}

/// Parses a time with its zone into nanoseconds since the epoch.
pub fn parse_zoned_nanoseconds(text: &str) -> Option<i128> {
    let (nanoseconds, spelling) = parse_calendar_time(text)?;
    (spelling == Spelling::WithZone).then_some(nanoseconds)
}

/// Returns the nanoseconds since the epoch.
fn parse_calendar_time(text: &str) -> Option<(i128, Spelling)> {
    let (text, spelling) = to_rfc_3339(text)?;
    let time = OffsetDateTime::parse(&text, &Rfc3339).ok()?;
    (time.year() >= 1970).then(|| (time.unix_timestamp_nanos(), spelling))
}

/// Fills in what people and Kafka's logs leave out. The parser for `time`'s own format descriptions
/// could read these spellings, but all of it would be linked into the `.wasm` that only formats.
fn to_rfc_3339(text: &str) -> Option<(String, Spelling)> {
    let inner = text.strip_circumfix('[', ']');
    let text = inner.unwrap_or(text);
    let Some((date, time)) = text.split_once(['T', 't', ' ']) else {
        return Some(([text, "T00:00:00Z"].concat(), Spelling::Date));
    };
    let zone = time.find(['Z', 'z', 'U', '+', '-', ' ']);
    let (time, zone) = time.split_at_checked(zone.unwrap_or(time.len()))?;
    let seconds = if time.len() == "12:00".len() {
        ":00"
    } else {
        ""
    };
    let (hours, minutes) = match zone.trim_start() {
        "" | "Z" | "z" | "UTC" => ("+00", ""),
        offset => offset.split_at_checked("+02".len())?,
    };
    let minutes = if minutes.is_empty() {
        "00"
    } else {
        minutes.trim_prefix(':')
    };
    let full = [
        date,
        "T",
        &time.replace(',', "."),
        seconds,
        hours,
        ":",
        minutes,
    ]
    .concat();
    let spelling = if zone.is_empty() {
        Spelling::WithoutZone
    } else {
        Spelling::WithZone
    };
    Some((full, spelling))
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
            assert_eq!(parse_time(text), Some(ms));
        }
        assert_eq!(IsoTime(-1).to_string(), "-1");
    }

    /// The expected values come from GNU `date -u`.
    #[test]
    fn parses_times_as_people_type_them() {
        for (text, ms) in [
            ("2026-01-31", 1_769_817_600_000),
            ("2026-01-31T12:00", 1_769_860_800_000),
            (" 2026-01-31 12:00:07 ", 1_769_860_807_000),
            ("[2026-01-31 12:00:00,123]", 1_769_860_800_123),
            ("2026-01-31 12:00 UTC", 1_769_860_800_000),
            ("2026-01-31 12:00:00 -0330", 1_769_873_400_000),
            ("2026-01-31 12:00:00,5+02", 1_769_853_600_500),
        ] {
            assert_eq!(parse_time(text), Some(ms), "{text}");
        }
    }

    #[test]
    fn refuses_dates_that_do_not_exist() {
        for text in [
            "2025-02-29T00:00:00Z",
            "2025-13-01T00:00:00Z",
            "2025-01-00T00:00:00Z",
            "2025-01-01T24:00:00Z",
            "",
            "2025-02-29",
            "2025-01-01T",
            "2025-01-01 12",
            "2025-01-01 12:00,5",
            "2025-01-01 12:00 PM",
            "2025-01-01 12:00 UTC+2",
            "2025-01-01 12:00+02:",
            "[2025-01-01 12:00",
            "01/02/2025",
            "2025-1-1T00:00:00Z",
            "-5",
            "2025-01-01T00:00:00+24:00",
            "2025-01-01T00:00:00-01:60",
            "2025-01-01T00:00:00+2:00",
            "2025-01-01T00:00:00Z02:00",
            "2025-01-01T00:00:00z02:00",
            "2025-01-01T00:00:00.Z",
        ] {
            assert_eq!(parse_time(text), None, "{text}");
        }
    }

    /// The number is that of GNU `date +%s%N`.
    #[test]
    fn keeps_nanoseconds_and_the_sign_of_a_small_offset() {
        let parsed = parse_zoned_nanoseconds("2026-01-01T00:00:00.00000012-00:30");
        assert_eq!(parsed, Some(1_767_227_400_000_000_120));
    }
}
