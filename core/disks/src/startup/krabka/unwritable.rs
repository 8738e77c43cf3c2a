//! The rules for a log directory to which krabka cannot write. It writes a file to each one at every
//! start, and treats all errors alike.

use alloc::string::String;

use krabka_format_formatter::filesystem::{ErrorKind, Room};
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{
    self, Degraded, Fails, Note, Unknown,
};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use crate::remedy::krabka as remedy;
use crate::startup::directories::{LOW_SPACE, has_writable_disk};
use crate::startup::{LogDir, Startup};

declare_rules! {
    fn full(reaction: &str) {
        code: NoSpace,
        doctor: ByState,
        message: "is on a full file system, so krabka {reaction}",
    }

    fn nearly_full(reaction: &str) {
        code: NoSpace,
        doctor: ByState,
        message: "is on a file system with little free space. If that fills up, krabka {reaction}",
    }

    fn read_only(reaction: &str) {
        code: ReadOnly,
        doctor: ByState,
        message: "is mounted read-only, unlike another log directory of the node, so krabka {reaction}",
    }

    fn read_only_here(reaction: &str) {
        code: ReadOnly,
        doctor: ByState,
        message: "is mounted read-only here. If it is read-only for the node too, krabka {reaction}",
    }

    fn denied(reaction: &str) {
        code: NoAccess,
        doctor: ByState,
        message: "cannot be written by the user that runs the node, so krabka {reaction}",
    }

    fn denied_to_owner(owner: u32, reaction: &str) {
        code: OwnedByRoot,
        doctor: ByState,
        message: "cannot be written by user {owner}, who owns the node's disk, so krabka {reaction}",
    }
}

pub(super) fn check(startup: &Startup<'_>, log_dir: LogDir<'_>) -> Option<Diagnostic> {
    let (effect, reaction) = reaction(log_dir);
    let doubt = if effect == Note { Note } else { Unknown };
    let problems = &log_dir.disk.access_problems;
    let is_itself = |path: &Option<String>| path.as_deref() == Some(log_dir.path);
    let room = |free: &Room| free.blocks.min(free.entries);
    let (problem, effect, remedy) = match &log_dir.disk.free_space {
        Err(fault) if fault.kind == ErrorKind::ReadOnly => {
            let (problem, effect) = match startup.unless_comparing_nodes(doubt) {
                Unknown if has_writable_disk(startup) => (read_only(reaction), effect),
                doubt => (read_only_here(reaction), doubt),
            };
            (problem, effect, remedy::mount_writable())
        }
        _ if is_itself(&problems.denied) => (denied(reaction), effect, remedy::grant_access()),
        _ if is_itself(&problems.denied_to_owner) => {
            let problem = denied_to_owner(startup.owner?, reaction);
            (problem, effect, remedy::grant_access())
        }
        Ok(Some(free)) if room(free) == 0 => (full(reaction), effect, remedy::free_space()),
        Ok(Some(free)) if room(free) < LOW_SPACE => {
            (nearly_full(reaction), doubt, remedy::free_space())
        }
        Ok(_) | Err(_) => return None,
    };
    Some(
        problem
            .at_path(log_dir.path)
            .with_effect(effect)
            .with(remedy),
    )
}

fn reaction(log_dir: LogDir<'_>) -> (DoctorEffect, &'static str) {
    if log_dir.number == 0 {
        (Fails, "stops")
    } else if log_dir.disk.has_partitions() {
        let loss = "takes the directory offline, and recreates its partitions without records in another \
                    one. The other replicas can then drop their records too";
        (Degraded, loss)
    } else {
        (Note, "takes the directory offline")
    }
}
