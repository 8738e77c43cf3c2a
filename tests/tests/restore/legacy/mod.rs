//! `--restore-from` in memory, on the logs of real nodes. `forms/` runs the program on real
//! disks, as the suite `restore_legacy_forms`.

mod crashes;
mod entry_points;
mod leftovers;
mod runs;
mod verification;
