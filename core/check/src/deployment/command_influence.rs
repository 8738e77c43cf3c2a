//! Bounds the influence of a command that the shell interpreter cannot follow.
//!
//! Whatever its control flow, a command changes a setting only through a variable, a file that the
//! start reads, or a program that is not listed here.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::image_table::Image;
use krabka_format_config::image_table::steps::Step;
use krabka_format_formatter::internal::filesystem::components;

use super::influence::Influence;
use super::word_scan::is_client;
use crate::container::programs::{BITNAMI_ENTRYPOINT, START_SCRIPTS, file_name};
use crate::container::text::UNKNOWN;
use crate::shell::FlatScript;
use crate::shell::syntax::ShellParser;

/// The words after which a command follows.
const PREFIXES: &str = "exec nohup timeout";

/// The programs and builtins that write no file.
const READERS: &str = ": [ [[ base64 break cat continue cub cut date echo exit false \
    getent grep head hostname id kill ls nslookup ping printf seq set sleep stat tail test tr true \
    ulimit umask wait wc which whoami";

/// The programs that write only the files in their arguments.
const WRITERS: &str = "chmod chown cp curl keytool ln mkdir mv openssl rm tee touch wget";

fn is_listed(list: &str, word: &str) -> bool {
    list.split_ascii_whitespace().any(|listed| listed == word)
}

/// The scripts of a command, for the image that runs them.
pub(super) struct Scripts<'a> {
    pub(super) parser: &'a dyn ShellParser,
    pub(super) image: Image,
    /// The paths of the mounted scripts whose texts the caller also examines.
    pub(super) examined: &'a [String],
}

impl Scripts<'_> {
    /// Returns the influence of a script's text.
    pub(super) fn influence(&self, text: &str) -> Influence {
        let script = FlatScript::new(text, self.parser);
        if script.may_hide_effects {
            return Influence::Anything;
        }
        let of_commands = script.commands.iter().map(|words| {
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            self.command_influence(&words)
        });
        let of_redirections = script.written.iter().map(|path| write_influence(&[path]));
        of_commands
            .chain(of_redirections)
            .max()
            .unwrap_or(Influence::Nothing)
    }

    /// Returns the influence of one command without redirections.
    pub(super) fn command_influence(&self, mut words: &[&str]) -> Influence {
        let mut influence = Influence::Nothing;
        while let [first, rest @ ..] = words {
            if first.contains('=') {
                influence = influence.max(assignment_influence(first));
            } else if !is_listed(PREFIXES, first) && !is_number(first) {
                return influence.max(self.program_influence(first, rest));
            }
            words = rest;
        }
        influence
    }

    fn program_influence(&self, path: &str, arguments: &[&str]) -> Influence {
        let is_known_script = |path: &str| {
            START_SCRIPTS.contains(&path) || self.examined.iter().any(|script| script == path)
        };
        let is_harmless = match (file_name(path), arguments) {
            ("export" | "unset", _) => {
                let influences = arguments.iter().copied().map(assignment_influence);
                return influences.max().unwrap_or(Influence::Nothing);
            }
            ("for", [name, ..]) => return assignment_influence(name),
            // The start script exports its arguments.
            _ if is_known_script(path) => arguments.is_empty(),
            // A separate format or step may cure what the whole start script fails on.
            ("kafka-storage" | "kafka-storage.sh", ["format" | "random-uuid", ..]) => {
                return Influence::AddsKeys;
            }
            _ if Step::at(path, self.image).is_some() => return Influence::AddsKeys,
            ("kafka-storage" | "kafka-storage.sh", _) | ("printf", ["-v", ..]) => false,
            ("sh" | "bash", [script]) => is_known_script(script),
            (_, [script]) if matches!(path, BITNAMI_ENTRYPOINT | "/entrypoint.sh") => {
                self.image == Image::Bitnami && is_known_script(script)
            }
            // Without `-z`, `nc` may forward a port.
            ("nc", _) => arguments.iter().any(|flag| is_listed("-z -zv -vz", flag)),
            ("command", ["-v", ..]) | ("dub" | "ub", ["ensure" | "path" | "wait", ..]) => true,
            // The handlers of these signals run only at a shutdown.
            ("trap", [_, signals @ ..]) => signals
                .iter()
                .all(|signal| is_listed("EXIT INT TERM", signal.trim_start_matches("SIG"))),
            (name, _) if is_listed(WRITERS, name) => return write_influence(arguments),
            (name, _) => is_listed(READERS, name) || is_client(name),
        };
        if is_harmless {
            Influence::Nothing
        } else {
            Influence::Anything
        }
    }
}

fn is_number(word: &str) -> bool {
    word.parse::<u32>().is_ok()
}

/// Classifies `NAME` or `NAME=VALUE`. The caller treats the variable's own value as unknown.
fn assignment_influence(word: &str) -> Influence {
    let name = word.split('=').next().unwrap_or(word);
    if !name
        .chars()
        .all(|next| next.is_ascii_alphanumeric() || next == '_')
    {
        Influence::Anything
    } else if name.contains(char::is_uppercase) {
        Influence::AddsKeys
    } else {
        // The images read no variable in lower case.
        Influence::Nothing
    }
}

fn write_influence(paths: &[&str]) -> Influence {
    if paths.iter().copied().any(may_affect_start) {
        Influence::Anything
    } else {
        Influence::WritesFiles
    }
}

/// Returns whether a word may be the path of a script, a configuration or `/etc/hosts`.
fn may_affect_start(word: &str) -> bool {
    let path = word.rsplit('=').next().unwrap_or(word);
    let names = components(path);
    if path.contains(['$', UNKNOWN]) || names.contains(&"..") {
        return true;
    }
    match names[..] {
        ["etc", "kafka", "secrets", ..]
        | ["opt", "kafka", "libs", ..]
        | ["usr", "share", "java", ..] => false,
        []
        | [
            "bin" | "bitnami" | "docker-entrypoint-initdb.d" | "etc" | "mnt" | "opt" | "usr",
            ..,
        ] => true,
        [.., name] => matches!(name.rsplit_once('.'), Some((_, "sh"))) || name == "meta.properties",
    }
}
