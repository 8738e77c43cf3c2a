//! The format commands that the walk through a script has found.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::rule::StaticText;
use zeroize::Zeroizing;

use crate::container::text::PartialText;
use crate::format_command::{FormatVariables, Tool};

/// The most commands that are judged. A command counts once for each value of its words.
const MAX_FORMATS: usize = 1000;

/// The beginning of the id that stands for an output of `random-uuid`.
const RANDOM_ID: &str = "RandomUuid";

/// Returns a valid id for this run of `random-uuid`. Only copies of one output are equal.
pub(super) fn random_id(number: usize) -> String {
    format!("{RANDOM_ID}{number:011}A")
}

pub(super) fn is_random_id(text: &str) -> bool {
    text.starts_with(RANDOM_ID)
}

/// Replaces each [`random_id`] in a message with a description.
pub(super) fn describe_random_ids(message: &str) -> String {
    let mut parts = message.split(RANDOM_ID);
    let mut described = String::from(parts.next().unwrap_or_default());
    for part in parts {
        let (number, rest) = part.split_once('A').unwrap_or((part, ""));
        let number = number.trim_start_matches('0');
        described.extend(["<output ", number, " of random-uuid>", rest]);
    }
    described
}

/// The file of a command's `--config`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Config {
    /// Its path, which is absolute or relative to the script.
    Unchanged(String),
    /// The command has none, its path is not known, or an earlier command may have written it.
    Unknown,
}

/// One run of a formatter.
pub(super) struct Call {
    /// The line in the script, from 0.
    pub(super) line: usize,
    pub(super) tool: Tool,
    /// The words after the program.
    pub(super) words: Vec<PartialText>,
    pub(super) variables: FormatVariables,
    pub(super) config: Config,
    pub(super) is_reachable: bool,
    /// True if an earlier command may keep this one from meeting a formatted directory.
    pub(super) may_be_guarded: bool,
    /// The indexes of the calls that may have run before this one.
    pub(super) earlier: BTreeSet<usize>,
}

/// What tells two calls apart.
type Identity = (usize, bool, Config, Vec<Zeroizing<String>>);

#[derive(Default)]
pub(super) struct Calls {
    pub(super) formats: Vec<Call>,
    /// The lines that may format in a way that cannot be followed, each with the reason.
    pub(super) hidden: BTreeMap<usize, StaticText>,
    indexes: Vec<Identity>,
}

impl Calls {
    /// Adds a call, unless another path has added it. Returns its index.
    pub(super) fn add(&mut self, call: Call) -> Option<usize> {
        let texts = call.words.iter().chain(call.variables.values());
        let texts = texts.map(|word| word.text.clone()).collect();
        let identity = (call.line, call.is_reachable, call.config.clone(), texts);
        if let Some(index) = self.indexes.iter().position(|known| *known == identity) {
            let known = self.formats.get_mut(index)?;
            known.earlier.extend(call.earlier);
            return Some(index);
        }
        let index = self.formats.len();
        if index >= MAX_FORMATS {
            self.hide(call.line, "the script has too many formats");
            return None;
        }
        self.indexes.push(identity);
        self.formats.push(call);
        Some(index)
    }

    pub(super) fn hide(&mut self, line: usize, reason: &'static str) {
        if self.hidden.len() < MAX_FORMATS {
            self.hidden.entry(line).or_insert(StaticText(reason));
        }
    }
}
