//! Parses `--since` and `--until`, and warns about values that the user may have meant differently.

use alloc::format;
use core::ops::Range;

use krabka_format_formatter::internal::date_time::{IsoTime, Spelling, parse_spelled};
use krabka_format_formatter::{Code, Note};

/// The time from the beginning of a day to its last millisecond.
const TO_END_OF_DAY_MS: i64 = 86_399_999;

/// The numbers that are in the years 1973 to 2286 if they are seconds.
const PLAUSIBLE_SECONDS: Range<i64> = 100_000_000..10_000_000_000;

/// The numbers that are in the same years if they are milliseconds.
const PLAUSIBLE_MILLISECONDS: Range<i64> = 100_000_000_000..10_000_000_000_000;

/// The value of `--since` or `--until`, and the format in which it was written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GivenTime {
    flag: &'static str,
    ms: i64,
    spelling: Spelling,
}

impl GivenTime {
    /// Parses the value of `--since`, as [`parse_time`](crate::dump::parse_time) does.
    pub fn since(text: &str) -> Option<Self> {
        let (ms, spelling) = parse_spelled(text)?;
        let flag = "--since";
        Some(Self { flag, ms, spelling })
    }

    /// Parses the value of `--until`. A date alone includes its whole day.
    pub fn until(text: &str) -> Option<Self> {
        let (mut ms, spelling) = parse_spelled(text)?;
        if spelling == Spelling::Date {
            ms = ms.checked_add(TO_END_OF_DAY_MS)?;
        }
        let flag = "--until";
        Some(Self { flag, ms, spelling })
    }

    /// Returns the milliseconds since the epoch.
    pub const fn ms(self) -> i64 {
        self.ms
    }

    /// Returns a note if the user may have meant another time.
    pub fn note(self) -> Option<Note> {
        let Self { flag, ms, spelling } = self;
        let time = IsoTime(ms);
        let (code, text) = match spelling {
            Spelling::Date | Spelling::WithoutZone => (
                Code::TimeWithoutZone,
                format!(
                    "{flag} has no time zone, so it is taken as UTC: {time}. For another zone, \
                     end the time with its offset, as in 2026-01-31T12:00+02:00."
                ),
            ),
            Spelling::Number if PLAUSIBLE_SECONDS.contains(&ms) => (
                Code::TimeNotMilliseconds,
                format!(
                    "{flag} {ms} looks like seconds, but is taken as milliseconds: {time}. For \
                     {}, pass {ms}000.",
                    IsoTime(ms.saturating_mul(1000)),
                ),
            ),
            // 0 and `i64::MAX` are the usual ways to say "no limit".
            Spelling::Number
                if !PLAUSIBLE_MILLISECONDS.contains(&ms) && ms != 0 && ms != i64::MAX =>
            {
                (
                    Code::TimeNotMilliseconds,
                    format!(
                        "{flag} {ms} is taken as milliseconds since 1970, which is far from the \
                     present. Write a date as 2026-01-31."
                    ),
                )
            }
            Spelling::Number | Spelling::WithZone => return None,
        };
        Some(Note::new(code, text))
    }
}
