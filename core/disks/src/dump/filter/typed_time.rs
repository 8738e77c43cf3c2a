//! Parses a time as a person types it, or copies it from a server log.

use alloc::string::String;

use time::format_description::parse_owned;
use time::parsing::Parsed;
use time::{Date, Time, UtcOffset};

/// A date, which a time of day and then an offset may follow.
const FORMAT: &str = "[year]-[month]-[day][optional [[first [T] [t] [ ]][hour]:[minute]\
    [optional [:[second][optional [[first [.] [,]][subsecond]]]]]\
    [optional [[optional [ ]][offset_hour sign:mandatory][optional [[optional [:]][offset_minute]]]]]]]";

/// The format in which a time was written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Spelling {
    /// Milliseconds since the epoch.
    Number,
    Date,
    WithoutZone,
    WithZone,
}

/// Returns the milliseconds since the epoch. Without a zone, the time is UTC.
pub(super) fn parse_spelled(text: &str) -> Option<(i64, Spelling)> {
    let text = text.trim();
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        return Some((text.parse().ok()?, Spelling::Number));
    }
    // Kafka's logs have their times in brackets.
    let inner = text
        .strip_prefix('[')
        .and_then(|rest| rest.strip_suffix(']'));
    let text = inner.unwrap_or(text);
    let local = text
        .strip_suffix(['Z', 'z'])
        .or_else(|| text.strip_suffix("UTC"));
    let text: String = local.map_or(text.into(), |local| [local, "+00"].concat());
    let mut parsed = Parsed::new();
    let rest = parsed
        .parse_item(text.as_bytes(), &parse_owned::<2>(FORMAT).ok()?)
        .ok()?;
    let date = Date::try_from(parsed)
        .ok()
        .filter(|date| rest.is_empty() && date.year() >= 1970)?;
    let (time, offset, spelling) = match (parsed.hour_24(), parsed.offset_hour()) {
        (None, _) => (Time::MIDNIGHT, UtcOffset::UTC, Spelling::Date),
        (Some(_), None) => (
            parsed.try_into().ok()?,
            UtcOffset::UTC,
            Spelling::WithoutZone,
        ),
        (Some(_), Some(_)) => (
            parsed.try_into().ok()?,
            parsed.try_into().ok()?,
            Spelling::WithZone,
        ),
    };
    let nanoseconds = date
        .with_time(time)
        .assume_offset(offset)
        .unix_timestamp_nanos();
    Some((nanoseconds.div_euclid(1_000_000).try_into().ok()?, spelling))
}

#[cfg(test)]
mod tests {
    fn parse_time(text: &str) -> Option<i64> {
        super::parse_spelled(text).map(|(ms, _)| ms)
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
}
