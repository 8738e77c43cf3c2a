//! The command `repair`, after accidents, crashes and faults. `forms/` tests the command line, as
//! the suite `repair_forms`.

mod accidents;
mod crashes;
mod locks;
mod resuming;
