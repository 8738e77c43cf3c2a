//! `--restore-from` in memory, on the logs of real nodes.

mod crashes;
mod entrances;
mod leftovers;
mod runs;
