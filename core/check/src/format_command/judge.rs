//! Turns the answer of the real command into findings, as far as it holds.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_config::definitions::typos::is_within_edit_distance;
use krabka_format_config::properties::Dialect;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::features::KrabkaRelease;
use krabka_format_formatter::internal::diagnostics::{
    Detail, Diagnostic, FormatEffect, declare_rules,
};
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::format::{IGNORE_VARIABLE, how_to_accept};
use krabka_format_formatter::internal::pasted::invisible_character;
use krabka_format_formatter::{Code, ExitCode};

use super::formatter::{
    CheckedNode, CommandFiles, FirstFormat, FirstRun, Formatter, KnownVariables,
};
use super::tool::Tool;
use super::variables::FormatVariables;
use super::words::Words;
use crate::container::text::PartialText;

declare_rules! {
    pub(crate) fn format_needs(variable: &str) {
        name: "formatter/format-needs",
        code: NotChecked,
        check: Note,
        message: "not checked: the format command, which needs {variable}.",
        advice: "Supply the named variable, object or file to the check.",
    }

    fn flag_misspelt(name: &str, meant: StaticText) {
        name: "deployment/format-flag-misspelt",
        code: FormatMismatch,
        check: Error,
        message: "kafka-storage format fails on the unknown flag {name}.",
        help: "Write {meant}.",
        advice: "Correct the flag's spelling, as the finding suggests.",
    }

    fn flag_of_other_tool(tool: StaticText, flag: Detail<'_>) {
        name: "formatter/flag-of-other-tool",
        code: Usage,
        check: Error,
        message: "the command runs {tool}, which has no flag {flag}.",
        help: "Remove the flag, or format with this project's image or binary.",
    }

    fn other_tool_may_accept(refusal: Detail<'_>) {
        name: "formatter/other-tool-may-accept",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the program that runs this format accepts it. krabka-format \
                  would not: {refusal}",
        advice: "Correct the command, or test it on an empty directory and accept the note.",
    }

    fn strict_refusal(code: StaticText) {
        name: "formatter/strict-refusal",
        code: StrictRefusal,
        check: Error,
        message: "the format command uses --strict, and fails on the warning {code}.",
        help: "Fix the note with that code, or add --ignore {code} to the format command.",
    }

    fn unsafe_format(code: StaticText) {
        name: "formatter/unsafe-format",
        code: UnsafeFormat,
        check: Error,
        message: "the format command is refused, because of the warning {code}.",
        help: "Fix the note with that code, or add --ignore {code} to the format command.",
    }
}

/// A command that may be a format, and where it runs.
#[derive(Clone, Copy)]
pub(crate) struct FormatCall<'a> {
    pub(crate) tool: Tool,
    /// The words after the program.
    pub(crate) words: &'a [PartialText],
    pub(crate) variables: &'a FormatVariables,
    /// The Kafka of the command's image.
    pub(crate) kafka: Option<Dialect>,
    /// The tag of krabka's image.
    pub(crate) krabka: Option<&'a str>,
    pub(crate) files: &'a dyn CommandFiles,
}

/// What is known about a format command that has no invalid value.
#[derive(Default)]
pub(crate) struct Judged {
    /// The command, unless it has a gap.
    pub(crate) node: Option<CheckedNode>,
    /// The gap, the warnings that refuse the format, and its other notes.
    pub(crate) problems: Vec<Diagnostic>,
    /// The codes of those warnings.
    pub(crate) refused_for: Vec<Code>,
    /// The findings about the file of `--config`.
    pub(crate) config_findings: Vec<Diagnostic>,
}

impl Judged {
    fn with_gap(gap: Diagnostic) -> Self {
        Self {
            problems: Vec::from([gap]),
            ..Self::default()
        }
    }
}

/// How much of the answer an unknown word may change.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Doubt {
    /// No rule reads the value, or the rules know that they lack it.
    Nothing,
    /// The comparisons with other commands and with the node.
    Comparisons,
    /// Also the warnings.
    Warnings,
    /// Also the errors about feature levels and the quorum mode.
    Levels,
}

impl Doubt {
    fn of_value(flag: Flag, value: &PartialText, words: &Words) -> Self {
        match flag {
            Flag::AddScram | Flag::AddScramFile | Flag::FoundUntil | Flag::ReplacedNodes => {
                Self::Nothing
            }
            // The rules about a container's command know an id from `random-uuid`.
            Flag::ClusterId if value.is_random() => Self::Nothing,
            Flag::NodeId if words.has(Flag::InitialControllers) => Self::Warnings,
            Flag::AddAcl
            | Flag::ClusterId
            | Flag::ControllerListener
            | Flag::LogDir
            | Flag::MetadataLogDir
            | Flag::NodeId => Self::Comparisons,
            Flag::Config
            | Flag::ControllerListenerName
            | Flag::DirectoryId
            | Flag::Ignore
            | Flag::InitialControllers => Self::Warnings,
            _ => Self::Levels,
        }
    }
}

/// The unknown word with the widest effect, and the gap that names it.
struct Unknown {
    doubt: Doubt,
    gap: Diagnostic,
}

impl Unknown {
    fn new(doubt: Doubt, word: &PartialText, key: &str) -> Self {
        let gap = format_needs(&word.missing_variable(key).unwrap_or_default());
        Self { doubt, gap }
    }
}

impl<'a> FormatCall<'a> {
    pub(crate) const fn new(
        tool: Tool,
        words: &'a [PartialText],
        files: &'a dyn CommandFiles,
    ) -> Self {
        Self {
            tool,
            words,
            variables: &FormatVariables::NONE,
            kafka: None,
            krabka: None,
            files,
        }
    }

    /// Judges the command as a node's first format. Returns `None` if it is another command.
    ///
    /// # Errors
    /// The command has an invalid value, whatever its unknown words are.
    pub(crate) fn judge(self, formatter: &dyn Formatter) -> Result<Option<Judged>, Diagnostic> {
        if self.may_format() {
            self.run(formatter)
        } else {
            Ok(None)
        }
    }

    /// Like [`Self::judge`], for words that are meant as a format, even if they do not begin like one.
    pub(crate) fn run(mut self, formatter: &dyn Formatter) -> Result<Option<Judged>, Diagnostic> {
        let mut words = Words::read(self.tool.syntax(), self.words);
        self.check_flags_of_tool(&words)?;
        // Any other word may be a whole script.
        let partly_known = words.unknown_values().map(|(_, value)| value);
        let flag_like = words.rest.iter().filter(|word| word.text.starts_with("--"));
        for word in partly_known.chain(flag_like) {
            if let Some(text) = formatter.joined_flag(&word.text, self.tool.syntax()) {
                return Err(Diagnostic::new(Code::Usage, &text));
            }
        }
        let unknown = self.widest_unknown(&words);
        if words.rest.is_some() {
            self.add_flags_that_may_follow(&mut words);
        }
        let is_credential = |flag| matches!(flag, Flag::AddScram | Flag::AddScramFile);
        let run = formatter.first_format(&FirstFormat {
            is_drop_in: self.tool.is_kafka_storage(),
            arguments: &words.arguments,
            variables: match self.tool {
                Tool::KrabkaFormat | Tool::DropIn | Tool::AnyKafkaStorage => self.variables.known(),
                Tool::KafkaOwn | Tool::KrabkaOwn => KnownVariables::default(),
            },
            kafka: self.kafka,
            krabka: self.krabka_version(),
            has_unknown_credentials: words.unknown_values().any(|(flag, _)| is_credential(flag)),
            files: self.files,
            may_rerun: formatter.compares_versions(),
        });
        match (run, unknown) {
            (Ok(run), unknown) => Ok(run.map(|run| self.conclude(run, unknown, &words))),
            (Err(refusal), Some(Unknown { doubt, gap }))
                if doubt == Doubt::Levels && is_about_levels(&refusal) =>
            {
                Ok(Some(Judged::with_gap(gap)))
            }
            (Err(refusal), _) if self.may_accept(&refusal, &words) => Ok(Some(Judged::with_gap(
                other_tool_may_accept(&refusal.text()),
            ))),
            (Err(refusal), _) => Err(Diagnostic::new(refusal.code(), refusal.text())),
        }
    }

    /// Returns false if the first word is another subcommand, or may be one.
    pub(crate) fn may_format(&self) -> bool {
        let Some(first) = self.words.first() else {
            return !self.tool.is_kafka_storage();
        };
        match first.known() {
            None => first.text.starts_with('-'),
            // The parser decides. Kafka's also takes an abbreviated subcommand, and an argument file.
            Some(word) => word.starts_with(['-', '@']) || "format".starts_with(word),
        }
    }

    /// Refuses a flag that only this program has, if another one runs. For a `kafka-storage` of
    /// unknown origin, such a flag shows that it is the drop-in.
    fn check_flags_of_tool(&mut self, words: &Words) -> Result<(), Diagnostic> {
        let (own, theirs) = (self.tool.syntax(), self.tool.flags());
        let is_only_ours =
            |name: &str| theirs.last_flag_in(name).is_none() && own.last_flag_in(name).is_some();
        let only_ours = words.names.iter().find(|name| is_only_ours(name));
        let tool = match (self.tool, only_ours) {
            (Tool::AnyKafkaStorage, Some(_)) => {
                self.tool = Tool::DropIn;
                None
            }
            (Tool::KafkaOwn, _) => Some("Kafka's own kafka-storage"),
            (Tool::KrabkaOwn, _) => Some("krabka's own formatter"),
            (Tool::KrabkaFormat | Tool::DropIn | Tool::AnyKafkaStorage, _) => None,
        };
        if let Some((tool, name)) = tool.zip(only_ours) {
            return Err(flag_of_other_tool(StaticText(tool), &name.as_str()));
        }
        // Even a build with more flags has none that is so close to a known one.
        let may_be_other = self.tool == Tool::AnyKafkaStorage || self.kafka.is_some();
        let mut unknown_flags = self
            .unknown_flags(words)
            .filter(|_| may_be_other && self.tool.is_kafka_storage());
        let mistake = unknown_flags.find_map(|name| {
            let is_near =
                |flag: &Flag| is_within_edit_distance(name.as_bytes(), flag.long().as_bytes(), 2);
            Some(flag_misspelt(
                name,
                StaticText(own.flags().find(is_near)?.long()),
            ))
        });
        mistake.map_or(Ok(()), Err)
    }

    /// Returns the names of the long flags that this program lacks.
    fn unknown_flags<'w>(&self, words: &'w Words) -> impl Iterator<Item = &'w str> + use<'w> {
        let syntax = self.tool.syntax();
        let names = words.names.iter().filter_map(|word| word.split('=').next());
        names.filter(move |name| name.starts_with("--") && syntax.long_flag(name).is_none())
    }

    fn widest_unknown(&self, words: &Words) -> Option<Unknown> {
        let values = words.unknown_values().map(|(flag, value)| {
            Unknown::new(Doubt::of_value(flag, value, words), value, flag.long())
        });
        // With a version, the levels depend on no other flag but the quorum mode.
        let has_version =
            self.kafka.is_some() || words.has(Flag::KafkaVersion) || words.has(Flag::KrabkaVersion);
        let doubt = if has_version && words.has_quorum_flag() {
            Doubt::Warnings
        } else {
            Doubt::Levels
        };
        // The word may be the end of a password.
        let rest = words
            .rest
            .iter()
            .map(|word| Unknown::new(doubt, word, "the command"));
        let ignored = self
            .variables
            .ignored
            .as_ref()
            .filter(|list| list.known().is_none());
        let ignored = ignored.map(|list| Unknown::new(Doubt::Warnings, list, IGNORE_VARIABLE));
        let all = values.chain(rest).chain(ignored);
        all.filter(|unknown| unknown.doubt > Doubt::Nothing)
            .min_by_key(|unknown| core::cmp::Reverse(unknown.doubt))
    }

    /// Adds what an unknown word may stand for, so that no error says that a flag is missing.
    fn add_flags_that_may_follow(&self, words: &mut Words) {
        let has_dynamic_quorum = self.kafka.is_none_or(|it| it.release.has_dynamic_quorum());
        let reads_variables = words.has(Flag::FromEnvironment);
        let needed = [
            (Flag::Config, !reads_variables && !words.has(Flag::Image)),
            (Flag::FromEnvironment, words.has(Flag::Image)),
            (Flag::ClusterId, true),
            (Flag::LogDir, true),
            (Flag::NodeId, true),
            (Flag::ControllerListener, words.has(Flag::Standalone)),
            (
                Flag::NoInitialControllers,
                has_dynamic_quorum && !words.has_quorum_flag(),
            ),
            (
                Flag::KafkaVersion,
                self.tool == Tool::KrabkaFormat && !words.has(Flag::KrabkaVersion),
            ),
        ];
        for (flag, is_needed) in needed {
            if is_needed && self.tool.syntax().has(flag) && !words.has(flag) {
                words.add_placeholder(flag);
            }
        }
    }

    /// Returns the version whose defaults krabka's own formatter has: that of its image, or the latest.
    fn krabka_version(&self) -> Option<&str> {
        let tag = self
            .krabka
            .filter(|tag| tag.parse::<KrabkaRelease>().is_ok());
        let version = tag.or(Flag::KrabkaVersion.placeholder());
        version.filter(|_| self.tool == Tool::KrabkaOwn)
    }

    /// Returns whether another program runs the command, and may accept what this one refuses.
    fn may_accept(&self, refusal: &Diagnostic, words: &Words) -> bool {
        match self.tool {
            Tool::KrabkaFormat | Tool::DropIn => false,
            Tool::KrabkaOwn => !refusal.is_rejected_by_kafka(),
            Tool::KafkaOwn | Tool::AnyKafkaStorage => {
                // A vendor's build, or a later Kafka, may have more flags and features.
                let is_known = self.kafka.is_some_and(Dialect::is_known_apache);
                let has_unknown_flag = self.unknown_flags(words).next().is_some();
                !refusal.is_rejected_by_kafka()
                    || !is_known && (has_unknown_flag || is_about_levels(refusal))
            }
        }
    }

    fn conclude(&self, mut run: FirstRun, unknown: Option<Unknown>, words: &Words) -> Judged {
        let lacking = if run.lacks_config {
            let file = words.get(Flag::Config).and_then(PartialText::known);
            let file = file.map(|path| match invisible_character(path) {
                Some(character) => format!("the file {path}, whose name includes {character}"),
                None => format!("the file {path}"),
            });
            Some(file.unwrap_or_else(|| "the node's configuration".into()))
        } else {
            // A Kafka image has its version, whether its tag shows it or not.
            (run.lacks_version && self.kafka.is_none()).then(|| String::from("--kafka-version"))
        };
        let has_certain_warnings =
            lacking.is_none() && unknown.as_ref().is_none_or(|it| it.doubt < Doubt::Warnings);
        let has_version =
            !run.lacks_version && unknown.as_ref().is_none_or(|it| it.doubt < Doubt::Levels);
        let mut accepted = words
            .get(Flag::Ignore)
            .into_iter()
            .chain(&self.variables.ignored);
        let may_be_accepted = accepted.any(|list| list.known().is_none());
        let gap = unknown
            .map(|it| it.gap)
            .or(lacking.map(|it| format_needs(&it)));
        let mut problems = match self.tool {
            Tool::KrabkaFormat | Tool::DropIn if !has_certain_warnings && !may_be_accepted => {
                let mut refusals = warnings(&run);
                refusals.retain(|it| it.is_fatal() && is_about_one_word(it.code(), has_version));
                refusals
            }
            _ if !has_certain_warnings => Vec::new(),
            Tool::KrabkaFormat | Tool::DropIn => warnings(&run),
            // These programs have no warnings, so nothing refuses them.
            Tool::KrabkaOwn => run
                .notes
                .iter()
                .map(|note| as_printed(note).at_most(FormatEffect::Note))
                .collect(),
            Tool::KafkaOwn | Tool::AnyKafkaStorage => Vec::new(),
        };
        if !has_certain_warnings || !matches!(self.tool, Tool::KrabkaFormat | Tool::DropIn) {
            run.refused_for.clear();
        }
        let node = gap.is_none().then_some(run.node);
        problems.extend(gap);
        run.config_findings.retain(|_| has_certain_warnings);
        Judged {
            node,
            problems,
            refused_for: run.refused_for,
            config_findings: run.config_findings,
        }
    }
}

/// Returns whether a warning rests on the text of one argument, which no placeholder causes.
const fn is_about_one_word(code: Code, has_version: bool) -> bool {
    match code {
        Code::CredentialUnusable | Code::EntryForAddressRange | Code::EntryForNoOperation => {
            has_version
        }
        Code::CredentialWithoutUser
        | Code::EntryForNoCluster
        | Code::EntryForNoHost
        | Code::EntryForNoPrincipal
        | Code::EntryForNoTopic
        | Code::EntryWithoutResource
        | Code::JoinedArgument
        | Code::KeyRepeated
        | Code::ListAsOneValue
        | Code::LiteralWildcard
        | Code::PastedText
        | Code::PrincipalWithoutType
        | Code::UnexpandedVariable
        | Code::VoterAddressRepeated
        | Code::VoterWithoutHost
        | Code::VoterWithoutPort
        | Code::VotersSameDirectoryId => true,
        _ => false,
    }
}

fn is_about_levels(refusal: &Diagnostic) -> bool {
    refusal.code().exit_code() == ExitCode::Feature || refusal.code() == Code::ScramUnsupported
}

/// Returns the notes of a run, and an error for each warning that refuses it.
fn warnings(run: &FirstRun) -> Vec<Diagnostic> {
    let options = &run.node.options;
    let (refusal, cause) = if options.strict {
        (Code::StrictRefusal, "uses --strict, and fails on")
    } else {
        (Code::UnsafeFormat, "is refused, because of")
    };
    let to_problem = |note: &Diagnostic| {
        let code = note.code();
        // Other nodes can reach only one of such voters, so `--ignore` does not accept them.
        if code == Code::VotersSameAddress && !options.strict {
            return Diagnostic::new(Code::VoterAddressRepeated, note);
        }
        if !run.refused_for.contains(&code) || !options.refuses(note) {
            return as_printed(note).at_most(FormatEffect::Warn);
        }
        let consent = how_to_accept(&[code], None);
        let mut refusing = note.statement();
        refusing.set_text(format!(
            "the format command {cause} the warning {code}: {note}{consent} The format ends with the code {refusal}."
        ));
        refusing.having_refused(refusal)
    };
    let is_open = |note: &&Diagnostic| {
        note.code() == Code::VotersSameAddress || !options.ignored.contains(&note.code())
    };
    let mut problems: Vec<Diagnostic> = run.notes.iter().filter(is_open).map(to_problem).collect();
    // A finding about the configuration has its own place. If it is an error, it says enough.
    let rule = if options.strict {
        strict_refusal
    } else {
        unsafe_format
    };
    let is_config_note =
        |code: &&Code| code.is_note() && run.config_findings.iter().any(|it| it.code() == **code);
    let codes = run.refused_for.iter().filter(is_config_note);
    problems.extend(codes.map(|code| rule(StaticText(code.name()))));
    problems
}

/// Returns a diagnostic with the whole line that the format prints as its text. The caller puts it at
/// the command, so the line has to name any other place.
fn as_printed(note: &Diagnostic) -> Diagnostic {
    let mut printed = note.cause();
    printed.set_text(note.to_string());
    printed
}
