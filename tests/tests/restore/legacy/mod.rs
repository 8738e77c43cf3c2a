//! `--restore-from` in memory, on the logs of real nodes.

mod checked;
mod crashes;
mod entrances;
mod leftovers;
mod runs;
