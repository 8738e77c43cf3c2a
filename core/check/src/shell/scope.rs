//! The state of the interpreter: the container around it, and the variables and options of the
//! current process.

use alloc::string::String;

use krabka_format_config::image_table::traits::Sh;
use krabka_format_formatter::internal::diagnostics::Place;

use super::outcome::{SPECIAL_VARIABLE, Stop, Trace, UNSET_VARIABLE};
use super::syntax::{ShellParser, is_in_list, is_name};
use crate::container::files::FileCache;
use crate::container::mounts::Mounts;
use crate::container::reference::KafkaImage;
use crate::container::text::{Assignment, PartialText, Variables};

/// The variables that change a shell's behaviour, or that a shell sets by itself.
const SPECIAL_VARIABLES: &str = "_ CDPATH DIRSTACK ENV EPOCHREALTIME EPOCHSECONDS EUID FUNCNAME GROUPS \
    HISTCMD IFS LD_PRELOAD LINENO OPTIND PATH PIPESTATUS POSIXLY_CORRECT PPID PS4 PWD RANDOM SECONDS \
    SHELLOPTS SHLVL SRANDOM UID";

/// Substrings of the variable names that an image, a shell or Kubernetes may set.
const INHERITED_NAME_PARTS: &str = "_PORT _SERVICE_ ADVERTISED_LISTENERS BITNAMI CLASSPATH CLUSTER_ID COMPONENT \
    HOME JAVA LANG LC_ OLDPWD OPTERR OS_ SHELL TERM TYPE VERSION ZOOKEEPER container";

pub(super) fn is_special_variable(name: &str) -> bool {
    name.starts_with("BASH") || is_in_list(name, SPECIAL_VARIABLES)
}

/// The host names of a container.
#[derive(Clone)]
pub(crate) struct HostNames {
    pub(crate) name: PartialText,
    /// The name with its domain.
    pub(crate) full_name: PartialText,
}

/// The container in which a command runs.
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub(crate) struct ShellContext<'a> {
    pub(crate) parser: &'a dyn ShellParser,
    pub(crate) reference: Option<KafkaImage>,
    /// The line of the command.
    pub(crate) place: &'a Place,
    pub(crate) host: &'a HostNames,
    pub(crate) mounts: &'a Mounts,
    pub(crate) variables: &'a Variables,
    /// False if more variables may come from a place that was not read.
    pub(crate) has_all_variables: bool,
    /// True if the container may have programs that neither its image nor its mounts show.
    pub(crate) may_have_unknown_files: bool,
    /// True to simulate a restart, when the log directories are already formatted.
    pub(crate) is_formatted: bool,
    /// True if they belong to another cluster, so that each format fails.
    pub(crate) has_foreign_disks: bool,
}

/// The state of one process.
#[derive(Clone, Default)]
pub(super) struct ProcessState {
    pub(super) exported: Variables,
    pub(super) local: Variables,
    /// `${BASH_REMATCH[1]}`, if it is known.
    pub(super) matched_group: Option<PartialText>,
    /// The argument of `-c`, which records the variable behind any unknown part of the script.
    pub(super) source: PartialText,
    /// The line at which the script begins, if its lines map one to one to those of an input file.
    pub(super) first_line: Option<Place>,
    pub(super) directory: Option<String>,
    pub(super) sh: Option<Sh>,
    /// `set -e`
    pub(super) exits_on_error: bool,
    /// `set -u`
    pub(super) fails_on_unset: bool,
    pub(super) depth: usize,
}

pub(super) struct Interpreter<'a, 'f> {
    pub(super) context: ShellContext<'a>,
    pub(super) files: &'a mut FileCache<'f>,
    pub(super) scope: ProcessState,
    /// The line of the current command.
    pub(super) place: Place,
    pub(super) trace: Trace,
    /// The outcomes of the first open conditions on this path. Later conditions hold.
    pub(super) assumptions: &'a [bool],
}

impl Interpreter<'_, '_> {
    /// Charges work to the expansion budget.
    pub(super) fn charge(&self, bytes: usize) -> Result<(), Stop> {
        let added = self.files.budget.charge(bytes, &self.place);
        added.map_err(Stop::Error)
    }

    pub(super) fn get(&self, name: &str) -> Option<&PartialText> {
        let assignment = self.scope.local.get(name).or(self.scope.exported.get(name));
        let host_name = (name == "HOSTNAME").then_some(&self.context.host.name);
        assignment.map(|assignment| &assignment.value).or(host_name)
    }

    /// Returns whether a variable may be in the environment although the input files do not set it.
    pub(super) fn may_be_inherited(&self, name: &str) -> bool {
        let has_inherited_name = INHERITED_NAME_PARTS
            .split(' ')
            .any(|part| name.contains(part));
        has_inherited_name || is_special_variable(name) || !self.context.has_all_variables
    }

    /// Applies `NAME=VALUE`, or exports a `NAME` that has a value.
    pub(super) fn set(&mut self, word: &PartialText, exports: bool) -> Result<(), Stop> {
        let (name, value) = match word.text.split_once('=') {
            Some((name, value)) => (name, word.derive(value)),
            None => (
                &**word.text,
                self.get(&word.text).cloned().ok_or(UNSET_VARIABLE)?,
            ),
        };
        if !is_name(name) || is_special_variable(name) {
            return Err(SPECIAL_VARIABLE);
        }
        let scope = &mut self.scope;
        let place = self.place.clone();
        if exports || name == "HOSTNAME" || scope.exported.contains_key(name) {
            scope.local.remove(name);
            scope
                .exported
                .insert(name.into(), Assignment { place, value });
        } else {
            scope.local.insert(name.into(), Assignment { place, value });
        }
        Ok(())
    }
}
