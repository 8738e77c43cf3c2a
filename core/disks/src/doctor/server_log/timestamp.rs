//! The timestamps of Loki's exports: a Unix time, or RFC 3339.

use krabka_format_formatter::internal::date_time::parse_zoned_nanoseconds;
use serde::Deserialize;
use serde_json::Value;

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
}

impl TryFrom<Value> for Timestamp {
    type Error = &'static str;

    fn try_from(value: Value) -> Result<Self, Self::Error> {
        let number = value.as_u64().or_else(|| value.as_str()?.parse().ok());
        number
            .map(Self::from_unix_time)
            .or_else(|| parse_zoned_nanoseconds(value.as_str()?).map(Self))
            .ok_or("not a timestamp")
    }
}
