//! What is known about the shell on one path through a script, and how paths are joined.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use crate::container::text::PartialText;

/// Stands for the script's own directory, whose absolute path is not known.
pub(super) const SCRIPT_DIRECTORY: &str = "/\u{1}";

/// The words that an expansion yields: the elements of an array, or the one value of a variable.
#[derive(Clone, Default)]
pub(super) struct Values {
    pub(super) words: Vec<PartialText>,
    /// True if an unknown word may stand for several, or for none.
    pub(super) is_count_unknown: bool,
}

impl Values {
    pub(super) fn one(word: PartialText) -> Self {
        Self {
            words: Vec::from([word]),
            is_count_unknown: false,
        }
    }

    pub(super) fn unknown(word: PartialText) -> Self {
        Self {
            is_count_unknown: true,
            ..Self::one(word)
        }
    }

    pub(super) fn texts(&self) -> impl Iterator<Item = &str> + Clone {
        self.words.iter().map(|word| word.text.as_str())
    }

    pub(super) fn size(&self) -> usize {
        self.texts().map(|text| text.len().saturating_add(1)).sum()
    }

    /// Returns a word by its position, unless an unknown one may have moved it.
    pub(super) fn get(&self, index: usize) -> Option<PartialText> {
        let mut earlier = self.words.iter().take(index);
        let is_in_place = !self.is_count_unknown || earlier.all(|word| word.known().is_some());
        is_in_place.then(|| self.words.get(index).cloned().unwrap_or_default())
    }

    /// Keeps the words with which both begin. They may include the name of a formatter.
    fn join(&mut self, other: &Self, name: &str) {
        if self == other {
            return;
        }
        let pairs = self.texts().zip(other.texts());
        let equal = pairs.take_while(|(own, other)| own == other).count();
        let [own, other] = [&*self, other].map(|it| it.texts().nth(equal).unwrap_or_default());
        let pairs = own.split_inclusive(' ').zip(other.split_inclusive(' '));
        let common =
            pairs.map_while(|(own, other)| (own == other && own.ends_with(' ')).then_some(own));
        let rest = PartialText::unset(name);
        let mut last = rest.derive(&common.collect::<String>());
        last.append(rest);
        self.words.truncate(equal);
        self.words.push(last);
        self.is_count_unknown = true;
    }
}

impl PartialEq for Values {
    fn eq(&self, other: &Self) -> bool {
        self.is_count_unknown == other.is_count_unknown && self.texts().eq(other.texts())
    }
}

impl Eq for Values {}

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Variable {
    pub(super) values: Values,
    pub(super) is_exported: bool,
}

/// Whether the next command runs, or which command has left its block.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Flow {
    Runs,
    Continues,
    Breaks,
    Returns,
    Exits,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Shell {
    /// The variables that the script has set. The environment may have any other.
    pub(super) variables: Rc<BTreeMap<String, Variable>>,
    /// For each `local` of the running function, the variable that it hides.
    pub(super) hidden: Vec<(String, Option<Variable>)>,
    pub(super) arguments: Rc<Values>,
    pub(super) directory: Option<String>,
    /// Whether the last command has succeeded, if that is known.
    pub(super) status: Option<bool>,
    pub(super) flow: Flow,
    /// Inside `$(…)`, what has been printed.
    pub(super) output: Option<Values>,
}

/// One way through the script, up to the current command.
#[derive(Clone)]
pub(super) struct Path {
    pub(super) shell: Shell,
    /// False in code that does not run, and is followed only to find its formats.
    pub(super) is_reachable: bool,
    /// The indexes of the formats that may have run on this path.
    pub(super) formats: Rc<BTreeSet<usize>>,
}

/// The script's arguments, which the user chooses for each run.
pub(super) fn unknown_arguments() -> Rc<Values> {
    Rc::new(Values::unknown(PartialText::runtime_value(
        "the script's arguments",
    )))
}

impl Path {
    pub(super) fn new(directory: Option<String>) -> Self {
        Self {
            shell: Shell {
                variables: Rc::default(),
                hidden: Vec::new(),
                arguments: unknown_arguments(),
                directory,
                status: Some(true),
                flow: Flow::Runs,
                output: None,
            },
            is_reachable: true,
            formats: Rc::default(),
        }
    }

    pub(super) fn runs(&self) -> bool {
        self.shell.flow == Flow::Runs
    }

    pub(super) fn unreachable(&self) -> Self {
        let mut copy = self.clone();
        copy.is_reachable = false;
        copy.shell.flow = Flow::Runs;
        copy
    }

    pub(super) fn add_formats_of(&mut self, other: &Self) {
        if !Rc::ptr_eq(&self.formats, &other.formats) {
            Rc::make_mut(&mut self.formats).extend(other.formats.iter());
        }
    }

    /// Keeps only what also holds on another path with the same flow.
    pub(super) fn join(&mut self, other: &Self) {
        self.add_formats_of(other);
        let (own, other) = (&mut self.shell, &other.shell);
        let variables = Rc::make_mut(&mut own.variables);
        for (name, variable) in other.variables.iter() {
            if !variables.contains_key(name) {
                variables.insert(name.clone(), variable.clone());
                forget(variables.get_mut(name), name);
            }
        }
        for (name, variable) in variables {
            match other.variables.get(name) {
                Some(theirs) => {
                    variable.values.join(&theirs.values, name);
                    variable.is_exported &= theirs.is_exported;
                }
                None => forget(Some(variable), name),
            }
        }
        if own.hidden != other.hidden {
            let names = own.hidden.iter().chain(&other.hidden);
            let names: BTreeSet<&String> = names.map(|(name, _)| name).collect();
            own.hidden = names.into_iter().map(|name| (name.clone(), None)).collect();
        }
        if own.arguments != other.arguments {
            own.arguments = unknown_arguments();
        }
        own.directory
            .take_if(|it| Some(&*it) != other.directory.as_ref());
        own.status.take_if(|it| Some(*it) != other.status);
        if own.output != other.output {
            own.output = Some(Values::unknown(unknown_output()));
        }
    }
}

pub(super) fn unknown_output() -> PartialText {
    PartialText::unset("the output of a command")
}

fn forget(variable: Option<&mut Variable>, name: &str) {
    if let Some(variable) = variable {
        variable.values = Values::unknown(PartialText::unset(name));
    }
}

impl Shell {
    pub(super) fn get(&self, name: &str) -> Option<&Values> {
        self.variables.get(name).map(|variable| &variable.values)
    }

    pub(super) fn set(&mut self, name: &str, values: Values) {
        let is_exported = self.variables.get(name).is_some_and(|it| it.is_exported);
        let variable = Variable {
            values,
            is_exported,
        };
        Rc::make_mut(&mut self.variables).insert(name.into(), variable);
    }

    pub(super) fn export(&mut self, name: &str) {
        if self.get(name).is_none() {
            self.forget(name);
        }
        if let Some(variable) = Rc::make_mut(&mut self.variables).get_mut(name) {
            variable.is_exported = true;
        }
    }

    pub(super) fn restore(&mut self, name: String, variable: Option<Variable>) {
        let variables = Rc::make_mut(&mut self.variables);
        match variable {
            Some(variable) => variables.insert(name, variable),
            None => variables.remove(&name),
        };
    }

    pub(super) fn forget(&mut self, name: &str) {
        self.set(name, Values::unknown(PartialText::unset(name)));
    }

    /// Takes into account that unseen code has run in this shell.
    pub(super) fn forget_variables(&mut self) {
        for (name, variable) in Rc::make_mut(&mut self.variables) {
            forget(Some(variable), name);
        }
    }

    /// Returns the absolute path of a file, if the working directory is known.
    pub(super) fn resolve(&self, path: &str) -> Option<String> {
        if path.starts_with('/') {
            return Some(path.into());
        }
        let mut resolved = self.directory.clone()?;
        for name in path.split('/').filter(|name| !matches!(*name, "" | ".")) {
            resolved.extend(["/", name]);
        }
        Some(resolved)
    }
}

/// Returns a resolved path as [`CommandFiles`](crate::format_command::CommandFiles) takes it.
pub(super) fn beside_script(path: &str) -> &str {
    let below = path.strip_prefix(SCRIPT_DIRECTORY);
    below.map_or(path, |below| below.trim_start_matches('/'))
}
