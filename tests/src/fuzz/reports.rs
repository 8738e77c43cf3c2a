//! Fuzzes the parser of the JSON report that the sandboxed guest returns to the host.

use krabka_format_command::render;
use krabka_format_formatter::format::Report;

use super::assert_printable;

/// Checks that a valid report survives a round trip, and that its lines have no control characters.
pub(super) fn reports(bytes: &[u8]) {
    if let Ok(report) = Report::from_json(bytes) {
        let json = report.to_json();
        assert_printable(&json);
        assert_eq!(
            Report::from_json(json.as_bytes()).ok().as_ref(),
            Some(&report)
        );
        for line in render::whole(&report) {
            assert_printable(line.text());
        }
    }
}
