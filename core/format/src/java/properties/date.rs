//! Formats a date as `java.util.Date.toString` does.

use alloc::format;
use alloc::string::String;

use time::UtcDateTime;

/// The last second whose year has four digits, 9999-12-31T23:59:59Z.
pub const LAST_SECOND: i64 = 253_402_300_799;

/// Formats a time as Java does, in UTC: `Mon Nov 30 06:10:30 UTC 2026`.
///
/// `unix_seconds` counts from 1970-01-01T00:00:00Z. An earlier time is written as 0, and a
/// time after [`LAST_SECOND`] as [`LAST_SECOND`].
pub fn java_date(unix_seconds: i64) -> String {
    let time = UtcDateTime::from_unix_timestamp(unix_seconds.clamp(0, LAST_SECOND));
    let time = time.unwrap_or(UtcDateTime::MAX);
    let (year, month, day) = time.to_calendar_date();
    let (hour, minute, second) = time.as_hms();
    let weekday = time.weekday();
    format!("{weekday:.3} {month:.3} {day:02} {hour:02}:{minute:02}:{second:02} UTC {year}")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Hundreds of points in time, each with the text that Java 17 prints.
    const JAVA: &str = include_str!(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../tests/data/java-date/java17.tsv"
    ));

    #[test]
    fn dates_are_those_of_java() {
        let mut rows = 0;
        for row in JAVA.lines().filter(|row| !row.starts_with('#')) {
            let (seconds, expected) = row.split_once('\t').unwrap();
            assert_eq!(java_date(seconds.parse().unwrap()), expected, "{seconds}");
            rows += 1;
        }
        assert!(rows >= 300, "{rows} rows");
    }

    #[test]
    fn times_out_of_range_are_written_as_the_nearest_time_in_range() {
        for seconds in [i64::MIN, -1] {
            assert_eq!(java_date(seconds), "Thu Jan 01 00:00:00 UTC 1970");
        }
        for seconds in [LAST_SECOND + 1, i64::MAX] {
            assert_eq!(java_date(seconds), "Fri Dec 31 23:59:59 UTC 9999");
        }
    }
}
