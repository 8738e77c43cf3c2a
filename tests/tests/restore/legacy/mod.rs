//! `--restore-from` in memory, on the logs of real nodes. `forms/` runs the program on real
//! disks, as the suite `restore_legacy_forms`.

mod checked;
mod crashes;
mod entrances;
mod leftovers;
mod runs;
