//! The system clock.

use std::time::SystemTime;

/// 2023-01-01T00:00:00Z. A host without a clock says 1970, or 2022 as wazero does. The limit is the
/// same in every release, so that an upgrade never refuses a clock that was accepted before.
const EARLIEST_TIME_MS: i64 = 1_672_531_200_000;

/// Returns the time in milliseconds since the epoch, or 0 if the clock shows an earlier one.
pub(crate) fn now_ms() -> i64 {
    #[expect(
        clippy::disallowed_methods,
        reason = "the one place where the clock is read"
    )]
    let now = SystemTime::now();
    let since_epoch = now
        .duration_since(SystemTime::UNIX_EPOCH)
        .unwrap_or_default();
    i64::try_from(since_epoch.as_millis()).unwrap_or(i64::MAX)
}

/// Returns false if the clock is certainly behind.
pub(crate) fn is_set() -> bool {
    now_ms() >= EARLIEST_TIME_MS
}

#[cfg(test)]
mod tests {
    use krabka_format_formatter::internal::date_time::parse_zoned_time;

    use super::EARLIEST_TIME_MS;

    #[test]
    fn the_limit_of_an_unset_clock_does_not_move_with_a_release() {
        assert_eq!(
            parse_zoned_time("2023-01-01T00:00:00Z"),
            Some(EARLIEST_TIME_MS)
        );
    }
}
