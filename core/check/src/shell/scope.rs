//! The state of a container's command while it runs.

use alloc::string::String;

use krabka_format_disks::config_finding::Place;

use super::outcome::{OWN_VARIABLE, Stop, Trace, UNSET};
use super::syntax::{is_among, is_name};
use crate::container::files::FileCache;
use crate::container::mounts::Mounts;
use crate::container::reference::Reference;
use crate::container::text::{Assigned, Text, Variables};
use crate::image_table::traits::Sh;

/// The variables that change what a shell does, or whose values a shell makes by itself.
const OF_THE_SHELL: &str = "_ CDPATH DIRSTACK ENV EPOCHREALTIME EPOCHSECONDS EUID FUNCNAME GROUPS \
    HISTCMD IFS LD_PRELOAD LINENO OPTIND PATH PIPESTATUS POSIXLY_CORRECT PPID PS4 PWD RANDOM SECONDS \
    SHELLOPTS SHLVL SRANDOM UID";

/// Parts of the names that an image, a shell or Kubernetes may set.
const OF_OTHERS: &str = "_PORT _SERVICE_ ADVERTISED_LISTENERS BITNAMI CLASSPATH CLUSTER_ID COMPONENT \
    HOME JAVA LANG LC_ OLDPWD OPTERR OS_ SHELL TERM TYPE VERSION ZOOKEEPER container";

pub(super) fn is_of_the_shell(name: &str) -> bool {
    name.starts_with("BASH") || is_among(name, OF_THE_SHELL)
}

/// The names of a container's machine.
#[derive(Clone)]
pub(crate) struct Host {
    pub(crate) name: Text,
    /// The name with its domain.
    pub(crate) full_name: Text,
}

/// What a command finds in its container.
#[derive(Clone, Copy)]
pub(crate) struct ShellContext<'a> {
    pub(crate) reference: Option<Reference>,
    /// The line of the command.
    pub(crate) place: &'a Place,
    pub(crate) host: &'a Host,
    pub(crate) mounts: &'a Mounts,
    pub(crate) variables: &'a Variables,
    /// False if more variables may come from a place that was not read.
    pub(crate) has_all_variables: bool,
    /// True if the container may have programs that neither its image nor its mounts show.
    pub(crate) has_further_files: bool,
    /// True at a later start, when the log directories are formatted.
    pub(crate) is_formatted: bool,
}

/// The state of one process.
#[derive(Clone, Default)]
pub(super) struct ProcessState {
    pub(super) exported: Variables,
    pub(super) local: Variables,
    /// `${BASH_REMATCH[1]}`, if it is known.
    pub(super) matched_group: Option<Text>,
    /// The argument of `-c`, which tells why a part of it is not known.
    pub(super) source: Text,
    /// The line in which the script begins, if its lines are those of a file.
    pub(super) first_line: Option<Place>,
    pub(super) directory: Option<String>,
    pub(super) sh: Option<Sh>,
    pub(super) exits_on_error: bool,
    pub(super) refuses_unset: bool,
    pub(super) depth: usize,
}

pub(super) struct Interpreter<'a, 'f> {
    pub(super) setting: ShellContext<'a>,
    pub(super) files: &'a mut FileCache<'f>,
    pub(super) scope: ProcessState,
    /// The line of the present command.
    pub(super) place: Place,
    pub(super) trace: Trace,
}

impl Interpreter<'_, '_> {
    /// Counts work towards the limit of the check.
    pub(super) fn charge(&self, bytes: usize) -> Result<(), Stop> {
        let added = self.files.expansion.add(bytes, &self.place);
        added.map_err(Stop::Refused)
    }

    pub(super) fn get(&self, name: &str) -> Option<&Text> {
        let assigned = self.scope.local.get(name).or(self.scope.exported.get(name));
        let of_platform = (name == "HOSTNAME").then_some(&self.setting.host.name);
        assigned.map(|assigned| &assigned.value).or(of_platform)
    }

    /// Returns whether a variable that the files do not set may be in the environment all the same.
    pub(super) fn may_be_given(&self, name: &str) -> bool {
        let is_of_others = OF_OTHERS.split(' ').any(|part| name.contains(part));
        is_of_others || is_of_the_shell(name) || !self.setting.has_all_variables
    }

    /// Applies `NAME=VALUE`, or exports a `NAME` that has a value.
    pub(super) fn set(&mut self, word: &Text, exports: bool) -> Result<(), Stop> {
        let (name, value) = match word.text.split_once('=') {
            Some((name, value)) => (name, word.part(value)),
            None => (&**word.text, self.get(&word.text).cloned().ok_or(UNSET)?),
        };
        if !is_name(name) || is_of_the_shell(name) {
            return Err(OWN_VARIABLE);
        }
        let (scope, place) = (&mut self.scope, self.place.clone());
        if exports || name == "HOSTNAME" || scope.exported.contains_key(name) {
            scope.local.remove(name);
            scope
                .exported
                .insert(name.into(), Assigned { place, value });
        } else {
            scope.local.insert(name.into(), Assigned { place, value });
        }
        Ok(())
    }
}
