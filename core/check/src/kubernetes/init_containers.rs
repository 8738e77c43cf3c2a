//! Recognises the common init containers that only prepare volumes, for example with `chown`.

use alloc::vec::Vec;

use crate::container::yaml::Yaml;

/// The programs that neither change file contents nor wait for another service.
const HARMLESS_PROGRAMS: [&str; 10] = [
    "chgrp", "chmod", "chown", "echo", "id", "ls", "mkdir", "set", "sleep", "true",
];

/// The effects of a pod's init containers on its volumes.
#[derive(Default)]
pub(super) struct InitEffects {
    pub(super) changes_owners: bool,
    pub(super) removes_lost_and_found: bool,
}

impl InitEffects {
    /// Records the effects of a container. Returns false if it may have other, unknown effects.
    pub(super) fn add(&mut self, container: &Yaml) -> bool {
        let words = ["command", "args"].into_iter();
        let words = words.flat_map(|key| container.items_at(&[key]));
        let words: Vec<&str> = words.filter_map(Yaml::text).collect();
        let script = match words[..] {
            [shell, "-c" | "-ec", script] if shell.ends_with("sh") => script.into(),
            _ => words.join(" "),
        };
        // Without `command`, the image's unknown entrypoint runs.
        if container.at(&["command"]).is_none() || script.contains(['$', '`', '>', '<', '(']) {
            return false;
        }
        let mut commands = script.split(['\n', ';', '&', '|']);
        commands.all(|command| {
            let mut words = command.split_ascii_whitespace();
            let program = words.next().and_then(|path| path.rsplit('/').next());
            match program {
                None => true,
                Some("rm" | "rmdir") => {
                    self.removes_lost_and_found |= command.contains("lost+found");
                    words.all(|word| word.starts_with('-') || word.contains("/lost+found"))
                }
                Some(name) => {
                    self.changes_owners |= name.starts_with("ch");
                    name.starts_with('#') || HARMLESS_PROGRAMS.contains(&name)
                }
            }
        })
    }
}
