//! Renders commands as lines for `sh`. A function returns `None` if a name is not UTF-8.
//!
//! Only the `chown` line has a shell guard against running on the wrong node. krabka-format's own
//! commands check that themselves.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Action;

use super::FindingId;
use super::offer::Consent;
use super::quoting::{self, word};

/// The length of a `repair` command, without its paths, above which it uses short flags.
const MAX_CHARACTERS: usize = 100;

const BROKER: &str = "\"${BROKER:?set it to the host and port of a broker}\"";

/// A flag of `repair`.
#[derive(Debug, Clone)]
pub(crate) struct Flag {
    pub(crate) long: &'static str,
    pub(crate) short: char,
    pub(crate) value: Option<String>,
}

/// A call of `repair` for a finding of `doctor`.
pub(crate) struct RepairCommand<'a> {
    pub(crate) program: &'a str,
    pub(crate) id: FindingId,
    pub(crate) consent: Option<Consent>,
    pub(crate) flags: &'a [Flag],
    pub(crate) needs_mount: bool,
    /// The value of `--metadata-log-dir`.
    pub(crate) metadata_directory: Option<&'a str>,
    pub(crate) directories: &'a [String],
}

#[derive(Clone, Copy)]
enum Spelling {
    Long,
    Short,
}

impl RepairCommand<'_> {
    pub(crate) fn render(&self) -> Option<String> {
        let mut line = self.without_paths(Spelling::Long);
        if line.len() > MAX_CHARACTERS {
            line = self.without_paths(Spelling::Short);
        }
        let directories = self.directories.iter().map(String::as_str);
        for path in self.metadata_directory.into_iter().chain(directories) {
            line.extend([" ", &quoting::path(path)]);
        }
        quoting::finish_command(line)
    }

    fn without_paths(&self, spelling: Spelling) -> String {
        let name = |long: &str, short: char| match spelling {
            Spelling::Long => format!("--{long}"),
            Spelling::Short => format!("-{short}"),
        };
        let mut words = Vec::from([word(self.program), "repair".into()]);
        let flag = match self.consent {
            Some(Consent::Loss) => "--accept-loss".into(),
            Some(Consent::OldRecords) => "--accept-old-records".into(),
            None => name("finding", 'f'),
        };
        words.extend([flag, format!("{}", self.id)]);
        for flag in self.flags {
            words.push(name(flag.long, flag.short));
            words.extend(flag.value.as_deref().map(word));
        }
        if self.needs_mount {
            words.push("--mounted=\"$MOUNTED\"".into());
        }
        if self.metadata_directory.is_some() {
            words.push(name("metadata-log-dir", 'm'));
        }
        words.join(" ")
    }
}

/// Renders an action that `repair` does not handle: a dump, or a call of a Kafka tool.
/// Returns `None` for any other actions.
pub(crate) fn command(actions: &[Action]) -> Option<String> {
    quoting::finish_command(match actions {
        [Action::DumpRecords { log, from }] => {
            format!("krabka-format dump --from {from} {}", quoting::path(log))
        }
        [Action::RunKafkaTool(words)] => {
            let words: Vec<String> = words.iter().map(|text| word(text)).collect();
            let (tool, arguments) = words.split_first()?;
            format!("{tool} --bootstrap-server {BROKER} {}", arguments.join(" "))
        }
        _ => return None,
    })
}

/// The `chown` command. `repair` does not change owners, because a rename could not undo that.
///
/// On another machine, the same path may belong to another user, whose node would lose its disk
/// with no record of the former owners. The line therefore first greps for the ids of the diagnosed
/// node.
pub(crate) struct ChownCommand<'a> {
    pub(crate) user: u32,
    pub(crate) paths: &'a [&'a str],
    /// The path of a `meta.properties` that has `node_id` and `cluster_id`.
    pub(crate) meta_properties: &'a str,
    pub(crate) node_id: i32,
    pub(crate) cluster_id: &'a str,
}

impl ChownCommand<'_> {
    pub(crate) fn render(&self) -> Option<String> {
        // The slash makes `chown` follow a link to a log directory.
        let paths = self
            .paths
            .iter()
            .map(|path| quoting::path(&format!("{}/", path.trim_end_matches('/'))));
        let paths = paths.collect::<Vec<_>>().join(" ");
        let meta_properties = quoting::path(self.meta_properties);
        let user = self.user;
        let node_id = self.node_id;
        let mut check = format!("grep -q '\\.id *[=:] *{node_id}[[:space:]]*$' {meta_properties}");
        // A cluster id with other characters may be escaped in the file, so grep could miss it.
        let is_literal = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
        if self.cluster_id.bytes().all(is_literal) {
            check.extend([
                " && grep -qFe ",
                &word(self.cluster_id),
                " ",
                &meta_properties,
            ]);
        }
        quoting::finish_command(format!(
            "{check} && chown -R {user} {paths} && chmod -R u+rwX {paths}"
        ))
    }
}

/// Returns `BEFORE PATH AFTER`, with the path quoted.
pub(crate) fn command_with(before: &str, path: &str, after: &str) -> Option<String> {
    let line = format!("{before} {} {after}", quoting::path(path));
    quoting::finish_command(line.trim_end().into())
}

/// Returns the command that moves an entry, and replaces nothing.
pub(crate) fn move_command(from: &str, to: &str) -> Option<String> {
    command_on("mv -n", &[from, to])
}

/// Returns a command whose arguments are paths.
pub(crate) fn command_on(program: &str, paths: &[&str]) -> Option<String> {
    let words: Vec<String> = paths.iter().copied().map(quoting::path).collect();
    quoting::finish_command(format!("{program} {}", words.join(" ")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use krabka_format_formatter::internal::diagnostics::Target;

    #[test]
    fn leaves_the_entries_of_a_node_to_repair() {
        let moving = [Action::MoveAside(Target::new("d1", "x"))];
        assert_eq!(command(&moving), None);
        let log = "n1".into();
        let from = 7;
        assert!(command(&[Action::DumpRecords { log, from }]).is_some());
    }

    #[test]
    fn takes_short_flags_for_a_line_that_would_be_too_long() {
        let flag = |long, short, value: &str| Flag {
            long,
            short,
            value: Some(value.into()),
        };
        let flags = [
            flag("node-id", 'n', "1"),
            flag("cluster-id", 't', "AQIDBAUGBwgJCgsMDQ4PEA"),
            flag("roles", 'r', "broker,controller"),
        ];
        let line = |flags| {
            let line = RepairCommand {
                program: "krabka-format",
                id: "99a00af3".parse().unwrap(),
                flags,
                consent: None,
                needs_mount: false,
                metadata_directory: None,
                directories: &["d1".into(), "-d 2".into()],
            };
            line.render().unwrap()
        };
        assert_eq!(
            line(&flags[..1]),
            "krabka-format repair --finding 99a00af3 --node-id 1 d1 './-d 2'"
        );
        assert_eq!(
            line(&flags),
            "krabka-format repair -f 99a00af3 -n 1 -t AQIDBAUGBwgJCgsMDQ4PEA -r broker,controller \
             d1 './-d 2'"
        );
    }
}
