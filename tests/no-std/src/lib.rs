//! The example of the formatter's front page, in a crate without `std`. `scripts/no-std-check`
//! builds this crate with a sysroot that has no `std`.
#![no_std]

include!("../../../core/format/doc/example.rs");

/// Runs the example.
///
/// # Errors
/// The example has failed.
pub fn run_example() -> Result<(), Error> {
    main()
}

#[test]
fn the_example_runs_and_has_at_most_25_lines() {
    run_example().unwrap();
    let example = include_str!("../../../core/format/doc/example.rs");
    assert!(example.lines().count() <= 25);
}
