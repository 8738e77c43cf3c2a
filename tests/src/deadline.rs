//! Values of `--found-until` for programs that read the real clock.

use std::time::SystemTime;

const SECONDS_PER_YEAR: u64 = 31_556_952;

/// The distance of a deadline from now. It is large, since a clock that `faketime` shifts is not
/// shifted for every WASI runtime.
const MARGIN_YEARS: u64 = 20;

/// Returns a deadline that has passed.
pub fn past() -> String {
    start_of(current_year() - MARGIN_YEARS)
}

/// Returns a deadline that has not passed.
pub fn future() -> String {
    start_of(current_year() + MARGIN_YEARS)
}

fn start_of(year: u64) -> String {
    format!("{year}-01-01T00:00:00Z")
}

fn current_year() -> u64 {
    let since_epoch = SystemTime::UNIX_EPOCH.elapsed();
    1970 + since_epoch.expect("a clock after 1970").as_secs() / SECONDS_PER_YEAR
}
