//! Renders actions as one line for `sh`. The line checks its premise, or changes nothing.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::quoting::{self, is_plain, word};
use super::{Action, Premise, Root, Target};
use crate::filesystem::join;
use crate::layout::{ASIDE, BROKER_LOCK};
use crate::meta_properties::FILE_NAME;
use crate::records::crc32c;

const REFUSAL: &str = "! echo 'Nothing was changed: this is another node, or it has run since, or \
                       this is done already.' >&2";

const FIRST_KEPT: &str = "\"${KEPT%%,*}\"";

const BROKER: &str = "\"${BROKER:?set it to the host and port of a broker}\"";

/// Returns the command for some actions. One that changes a used disk needs a premise.
pub(crate) fn command(actions: &[Action], premise: Option<&Premise>) -> Option<String> {
    if let [Action::Show { log, from }] = actions {
        let log = quoting::path(log);
        return quoting::finished(format!("krabka-format dump --from {from} {log}"));
    }
    if let [Action::AskCluster(words)] = actions {
        let words: Vec<String> = words.iter().map(|text| word(text)).collect();
        let (tool, arguments) = words.split_first()?;
        let arguments = arguments.join(" ");
        return quoting::finished(format!("{tool} --bootstrap-server {BROKER} {arguments}"));
    }
    if let [
        Action::Restore {
            node_id,
            keeps_partitions,
            needs_answers,
            flags,
        },
    ] = actions
    {
        return quoting::finished(restore(*node_id, *keeps_partitions, *needs_answers, flags));
    }
    let shell = Shell {
        actions,
        premise: premise?,
    };
    let steps = actions.iter().map(|action| shell.step(action));
    let steps = steps.collect::<Option<Vec<String>>>()?.join(" && ");
    let checks = shell.checks(actions.first()?);
    quoting::finished(format!("{{ {checks} || {REFUSAL}; }} && {steps}"))
}

/// Returns a command without a premise: the formatter checks the source and the directories itself.
fn restore(node_id: i32, keeps_partitions: bool, needs_answers: bool, flags: &[String]) -> String {
    let directories = if keeps_partitions {
        "--ignore-formatted --metadata-log-dir \"${DIR:?}\" --log-dir \"${KEPT:?}\""
    } else {
        "--log-dir \"${DIR:?}\""
    };
    let answers = if needs_answers {
        " --reports \"${REPORTS:?}\""
    } else {
        ""
    };
    let flags: Vec<String> = flags.iter().map(|flag| word(flag)).collect();
    format!(
        "krabka-format --kafka-layout --restore-from \"${{FROM:?}}\" --node-id {node_id} \
         {directories}{answers} {}",
        flags.join(" ")
    )
}

struct Shell<'a> {
    actions: &'a [Action],
    premise: &'a Premise,
}

impl Action {
    const fn target(&self) -> Option<&Target> {
        match self {
            Self::MoveAside(target)
            | Self::MoveAsideIfThere(target)
            | Self::CopyAside(target)
            | Self::Write { target, .. }
            | Self::Rename { target, .. } => Some(target),
            _ => None,
        }
    }

    const fn goes_aside(&self) -> bool {
        matches!(
            self,
            Self::MoveAside(_) | Self::MoveAsideIfThere(_) | Self::CopyAside(_)
        )
    }
}

impl Shell<'_> {
    fn path(&self, directory: &str, entry: &str) -> String {
        match self.premise.root {
            Root::AsGiven => quoting::path(&join(directory, entry)),
            Root::Kept => format!("{FIRST_KEPT}/{}", word(entry)),
        }
    }

    fn of(&self, target: &Target) -> String {
        self.path(&target.directory, &target.entry)
    }

    /// Returns the conditions of the command, of which `first` is the first action.
    fn checks(&self, first: &Action) -> String {
        let directory = match (first.target(), self.premise.witnesses.first()) {
            (Some(target), _) => &target.directory,
            (None, witness) => witness.map_or("", String::as_str),
        };
        let mut checks = Vec::from([self.is_this_node(directory)]);
        // Java locks with `fcntl`, which only this file shows. It lacks the locks of other
        // containers, whose nodes show in the length of the log instead.
        let lock = self.path(directory, BROKER_LOCK);
        checks.push(format!(
            "! grep -qs \"POSIX.*:$(stat -c %i {lock} 2>/dev/null) \" /proc/locks"
        ));
        checks.extend(self.premise.last_segment.iter().map(|last| {
            let (segment, size) = (self.of(&last.segment), last.size);
            format!("[ -z \"$(find {segment} -size +{size}c 2>/dev/null)\" ]")
        }));
        if let Action::MoveAside(target) | Action::CopyAside(target) = first {
            checks.push(format!("ls -d {} >/dev/null", self.of(target)));
        }
        let aside = self.actions.iter().find(|action| action.goes_aside());
        if let Some(target) = aside
            .and_then(Action::target)
            .filter(|_| !self.only_copies())
        {
            checks.push(format!("[ ! -e {} ]", self.aside(target)));
        }
        checks.join(" && ")
    }

    fn is_this_node(&self, directory: &str) -> String {
        let has_id = format!("'\\.id *[=:] *{}[[:space:]]*$'", self.premise.node_id);
        let Some(witness) = self.premise.witness(directory) else {
            // Every `meta.properties` is lost or damaged. It must at least name no other node.
            let marker = self.path(directory, FILE_NAME);
            return format!(
                "{{ ! grep -Eqs '^(node|broker).id=[0-9]' {marker} || grep -q {has_id} {marker}; }}"
            );
        };
        let marker = self.path(witness, FILE_NAME);
        // The file may have another id with escapes.
        let is_literal = |id: &&String| {
            id.bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
        };
        match self.premise.cluster_id.as_ref().filter(is_literal) {
            Some(id) => format!("grep -q {has_id} {marker} && grep -qFe {id} {marker}"),
            None => format!("grep -q {has_id} {marker}"),
        }
    }

    /// Returns the directory that takes what the command moves or copies. It is inside the log
    /// directory, so that it is on the same volume. Its name stands for this command on this state of
    /// the node, so that the command works only once.
    fn aside(&self, target: &Target) -> String {
        let targets = self.actions.iter().filter_map(Action::target);
        let mut state: Vec<&str> = targets.map(|target| &*target.entry).collect();
        let last = self.premise.last_segment.as_ref();
        let log = last.map(|last| format!("{} {}", last.segment.entry, last.size));
        state.extend(log.as_deref());
        let token = crc32c(state.join("\n").as_bytes());
        let first = state.first().and_then(|entry| entry.split('/').next());
        let label = first
            .unwrap_or_default()
            .chars()
            .filter(|character| is_plain(*character));
        let label: String = label.take(80).collect();
        let name = format!("{}.{token:08x}", label.trim_start_matches('.'));
        self.path(&target.directory, &join(ASIDE, &name))
    }

    fn step(&self, action: &Action) -> Option<String> {
        Some(match action {
            Action::MoveAside(target) => self.move_aside(target),
            Action::CopyAside(target) if self.only_copies() => {
                format!(
                    "{{ [ -e {} ] || {{ {}; }}; }}",
                    self.aside(target),
                    self.copy_aside(target)
                )
            }
            Action::CopyAside(target) => self.copy_aside(target),
            Action::MoveAsideIfThere(target) => {
                let (entry, moved) = (self.of(target), self.move_aside(target));
                format!("if [ -e {entry} ]; then {moved}; fi")
            }
            Action::Write { target, lines } => self.write(target, lines),
            Action::Rename { target, name } => {
                let (from, to) = (self.of(target), self.path(&target.directory, name));
                format!("test ! -e {to} && mv {from} {to}")
            }
            Action::AddDirectory {
                directory,
                all,
                may_be_unmounted,
            } => self.add_directory(directory, all, *may_be_unmounted)?,
            Action::GiveTo { user, path, opens } => {
                let path = quoting::path(path);
                let opened = opens.then(|| format!(" && chmod -R u+rwX {path}"));
                format!("chown -R {user} {path}{}", opened.unwrap_or_default())
            }
            Action::Show { .. } | Action::AskCluster(_) | Action::Restore { .. } => return None,
        })
    }

    fn move_aside(&self, target: &Target) -> String {
        let (from, to) = (self.of(target), self.aside(target));
        format!("mkdir -p {to} && mv {from} {to}")
    }

    /// A copy gets its place only when it is whole, so that one that has failed does not count as done.
    fn copy_aside(&self, target: &Target) -> String {
        let (from, to) = (self.of(target), self.aside(target));
        let name = word(target.entry.rsplit('/').next().unwrap_or_default());
        format!(
            "mkdir -p {to}.part && cp -pRL {from} {to}.part && mkdir -p {to} && \
             mv {to}.part/{name} {to} && rmdir {to}.part"
        )
    }

    /// The finding stays after such a command, so it is printed again. It then succeeds, and does nothing.
    const fn only_copies(&self) -> bool {
        matches!(self.actions, [Action::CopyAside(_)])
    }

    /// With `set -C`, the shell refuses to replace a file that has appeared since.
    fn write(&self, target: &Target, lines: &[String]) -> String {
        let lines: Vec<String> = lines.iter().map(|line| word(line)).collect();
        let (lines, file) = (lines.join(" "), self.of(target));
        let parent = target
            .entry
            .rsplit_once('/')
            .map_or(".", |(parent, _)| parent);
        let owned = owned_like(&file, &self.path(&target.directory, parent));
        format!("(umask 022 && set -C && printf '%s\\n' {lines} > {file}) && {owned}")
    }

    fn add_directory(&self, new: &str, all: &[String], may_be_unmounted: bool) -> Option<String> {
        let (premise, witness) = (self.premise, self.premise.witness(new)?);
        let confirmed = if may_be_unmounted {
            "[ \"${MOUNTED:?set it to yes once the new disk is mounted}\" = yes ] && "
        } else {
            ""
        };
        // Every release writes the same data directory.
        Some(format!(
            "{confirmed}(umask 022 && krabka-format --ignore-formatted --kafka-layout \
             --release-version=4.3 --node-id={} {} {}) && {}",
            premise.node_id,
            word(&format!("--cluster-id={}", premise.cluster_id.as_ref()?)),
            word(&format!("--log-dir={}", all.join(","))),
            owned_like(&quoting::path(new), &self.path(witness, FILE_NAME)),
        ))
    }
}

/// Gives what root has created to the owner of `model`, since a node seldom runs as root.
fn owned_like(new: &str, model: &str) -> String {
    format!("{{ [ \"$(id -u)\" != 0 ] || chown -R \"$(stat -Lc %u:%g {model})\" {new}; }}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::remedy::LastSegment;

    fn premise(size: u64) -> Premise {
        Premise {
            root: Root::AsGiven,
            node_id: 1,
            cluster_id: Some("c".into()),
            witnesses: ["d1".into()].into(),
            last_segment: Some(LastSegment {
                segment: Target::new("d1", "log"),
                size,
            }),
        }
    }

    #[test]
    fn changes_nothing_without_a_premise() {
        assert_eq!(
            command(&[Action::MoveAside(Target::new("d1", "x"))], None),
            None
        );
        assert_eq!(command(&[], Some(&premise(0))), None);
        let (log, from) = ("n1".into(), 7);
        assert!(command(&[Action::Show { log, from }], None).is_some());
    }

    #[test]
    fn sets_the_same_entry_aside_anew_after_the_node_has_run() {
        let target = Target::new("d1", "x");
        let actions = &[Action::MoveAside(target.clone())];
        let aside = |size| {
            let premise = &premise(size);
            Shell { actions, premise }.aside(&target)
        };
        assert_eq!(aside(10), aside(10));
        assert_ne!(aside(10), aside(11));
    }
}
