//! The timestamps of Loki's exports: a Unix time, or RFC 3339.

use alloc::format;

use serde::Deserialize;
use serde_json::Value;
use time::{Date, Month, UtcOffset};

const NANOSECONDS_PER_SECOND: i128 = 1_000_000_000;

/// Smaller numbers are taken as milliseconds, which Grafana may use. As nanoseconds, they would
/// fall in January 1970.
const MAX_MILLISECONDS: i128 = 100_000_000_000_000;

/// Nanoseconds since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "Value")]
pub(super) struct Timestamp(i128);

impl Timestamp {
    pub(super) fn second_of_day(self) -> Option<u32> {
        let seconds = self.0.checked_div(NANOSECONDS_PER_SECOND)?;
        seconds.checked_rem(24 * 60 * 60)?.try_into().ok()
    }

    fn from_unix_time(number: u64) -> Self {
        match i128::from(number) {
            milliseconds @ ..MAX_MILLISECONDS => Self(milliseconds.saturating_mul(1_000_000)),
            nanoseconds => Self(nanoseconds),
        }
    }

    fn from_rfc_3339(text: &str) -> Option<Self> {
        let two_digits = |at: usize| text.get(at..)?.get(..2)?.parse::<u8>().ok();
        let year = text.get(..4)?.parse().ok()?;
        let month = Month::try_from(two_digits(5)?).ok()?;
        let date = Date::from_calendar_date(year, month, two_digits(8)?).ok()?;
        let rest = text.get(19..)?.trim_start_matches('.');
        let (fraction, zone) = rest.split_at_checked(rest.find(['Z', '+', '-'])?)?;
        // Go omits the trailing zeros of the fraction.
        let nanoseconds = format!("{fraction:0<9.9}").parse().ok()?;
        let local = date.with_hms_nano(
            two_digits(11)?,
            two_digits(14)?,
            two_digits(17)?,
            nanoseconds,
        );
        let offset = if zone == "Z" {
            UtcOffset::UTC
        } else {
            let (hours, minutes) = zone.split_once(':')?;
            UtcOffset::from_hms(hours.parse().ok()?, minutes.parse().ok()?, 0).ok()?
        };
        Some(Self(
            local.ok()?.assume_offset(offset).unix_timestamp_nanos(),
        ))
    }
}

impl TryFrom<Value> for Timestamp {
    type Error = &'static str;

    fn try_from(value: Value) -> Result<Self, Self::Error> {
        let number = value.as_u64().or_else(|| value.as_str()?.parse().ok());
        number
            .map(Self::from_unix_time)
            .or_else(|| Self::from_rfc_3339(value.as_str()?))
            .ok_or("not a timestamp")
    }
}
