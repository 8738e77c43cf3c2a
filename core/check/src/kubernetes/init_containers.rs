//! The init containers of a node's pod that no other rule reads.

use alloc::vec::Vec;

use crate::container::yaml::Yaml;

/// The programs that change no content of a file, and that wait for nothing.
const HARMLESS: [&str; 10] = [
    "chgrp", "chmod", "chown", "echo", "id", "ls", "mkdir", "set", "sleep", "true",
];

/// What an init container does to the volumes of its pod.
#[derive(Default)]
pub(super) struct Preparation {
    pub(super) changes_owners: bool,
    pub(super) removes_lost_and_found: bool,
}

impl Preparation {
    /// Adds what a container does. Returns false if it may do more.
    pub(super) fn add(&mut self, container: &Yaml) -> bool {
        let words = ["command", "args"].into_iter();
        let words = words.flat_map(|key| container.items_at(&[key]));
        let words: Vec<&str> = words.filter_map(Yaml::text).collect();
        let script = match words[..] {
            [shell, "-c" | "-ec", script] if shell.ends_with("sh") => script.into(),
            _ => words.join(" "),
        };
        // Without a command, the image decides.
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
                    self.removes_lost_and_found = true;
                    words.all(|word| word.starts_with('-') || word.contains("/lost+found"))
                }
                Some(name) => {
                    self.changes_owners |= name.starts_with("ch");
                    name.starts_with('#') || HARMLESS.contains(&name)
                }
            }
        })
    }
}
