//! The macro that declares a rule, with its effects, its message and its explanation.

use alloc::string::String;
use core::fmt::Display;

use super::effect::{CheckEffect, DoctorEffect, FormatEffect, RefusalCase};
use crate::code::{Code, Explanation};

/// Declares the rules of a file. Each becomes a function that returns a
/// [`Diagnostic`](super::Diagnostic). List the file in its crate's `registry.rs`.
///
/// | field | meaning |
/// |---|---|
/// | doc comment | for a format's warning, its row in the manual |
/// | `name` | for a rule about the user's files: what `check --ignore` and `explain` take |
/// | `code` | its [`Code`]. Several rules may share one |
/// | `format` | a [`FormatEffect`], or `Refuse if CASE else EFFECT` with a [`RefusalCase`] |
/// | `check` | a [`CheckEffect`]. Whatever refuses a node's first format also fails the check |
/// | `doctor` | a [`DoctorEffect`], or `ByState` if the node's state decides: see [`DoctorColumn`] |
/// | `message` | what is wrong. If Kafka refuses the same input, begin with Kafka's message |
/// | `arguments` | the positional arguments of `message` |
/// | `help` | what to do. It is printed after the message and a space |
/// | `logs` | a fragment of the line that Kafka logs, which `doctor` also finds in a server log |
/// | `meaning`, `advice` | the explanation of a named rule, or else of its code. Those of a named rule default to `message` and `help` |
/// | `also_explains` | further codes with this explanation |
///
/// A plain rule has only the column of its own command: see [`Rule::new`]. Any other has all three.
/// If a cause is harmless on some nodes, the rule's logic lowers its effect there.
///
/// `message` and `help` are format strings. Each parameter first passes the function
/// `message_argument` at the root of the declaring crate. So a crate that reads the user's files masks
/// every parameter, and no rule there can forget that.
// `macro_export` puts it at the root of the crate.
#[doc(hidden)]
#[macro_export]
#[expect(
    clippy::crate_in_macro_def,
    reason = "each crate has its own `message_argument`"
)]
macro_rules! declare_rules {
    ($(
        $(#[$($attribute:tt)+])*
        $visibility:vis fn $function:ident($($parameter:ident: $kind:ty),* $(,)?) {
            $(name: $name:literal,)?
            code: $code:ident,
            $(format: $format:ident $(if $case:ident else $otherwise:ident)?,)?
            $(check: $check:ident,)?
            $(doctor: $doctor:ident,)?
            message: $message:literal,
            $(arguments: [$($argument:expr),+ $(,)?],)?
            $(help: $help:literal,)?
            $(logs: $logs:literal,)?
            $(meaning: $meaning:literal,)?
            $(advice: $advice:literal,)?
            $(also_explains: [$($other_code:ident),+ $(,)?],)?
        }
    )+) => {
        $(
            $(#[$($attribute)+])*
            $visibility fn $function($($parameter: $kind),*) -> $crate::internal::diagnostics::Diagnostic {
                const RULE: $crate::internal::diagnostics::Rule = $crate::declare_rules!(
                    @rule [$($name)?] $code [$($format $($case $otherwise)?)?] [$($check)?] [$($doctor)?]
                );
                $(let $parameter = crate::message_argument($parameter);)*
                $crate::internal::diagnostics::Diagnostic::from_rule(
                    &RULE,
                    &[format_args!($message $($(, $argument)+)?), $(format_args!($help))?],
                    $crate::declare_rules!(@option $($logs)?),
                )
            }
        )+

        pub(crate) const DECLARED: &[$crate::internal::diagnostics::Declaration] = &[$(
            $crate::internal::diagnostics::Declaration {
                rule: $crate::declare_rules!(
                    @rule [$($name)?] $code [$($format $($case $otherwise)?)?] [$($check)?] [$($doctor)?]
                ),
                doc: concat!($($crate::declare_rules!(@doc $($attribute)+)),*).trim_ascii(),
                message: $message,
                help: $crate::declare_rules!(@option $($help)?),
                logs: $crate::declare_rules!(@option $($logs)?),
                meaning: $crate::declare_rules!(@option $($meaning)?),
                advice: $crate::declare_rules!(@option $($advice)?),
                explained_codes: &[$crate::Code::$code $($(, $crate::Code::$other_code)+)?],
            }
        ),+];
    };
    (@rule [$($name:literal)?] $code:ident [$($format:ident)*] [$($check:ident)?] [$($doctor:ident)?]) => {
        $crate::internal::diagnostics::Rule::new(
            $crate::declare_rules!(@option $($name)?),
            $crate::Code::$code,
            $crate::declare_rules!(@format $($format)*),
            $crate::declare_rules!(@option $($crate::internal::diagnostics::CheckEffect::$check)?),
            $crate::declare_rules!(@doctor $($doctor)?),
        )
    };
    (@doc doc = $line:literal) => { $line };
    (@doc $($other:tt)+) => { "" };
    (@option) => { None };
    (@option $value:expr) => { Some($value) };
    (@format) => { None };
    (@format $effect:ident) => { Some(($crate::internal::diagnostics::FormatEffect::$effect, None)) };
    (@format Refuse $case:ident $otherwise:ident) => {
        Some((
            $crate::internal::diagnostics::FormatEffect::$otherwise,
            Some($crate::internal::diagnostics::RefusalCase::$case),
        ))
    };
    (@doctor) => { None };
    (@doctor ByState) => { Some($crate::internal::diagnostics::DoctorColumn::ByState) };
    (@doctor $effect:ident) => {
        Some($crate::internal::diagnostics::DoctorColumn::Fixed(
            $crate::internal::diagnostics::DoctorEffect::$effect,
        ))
    };
}

pub use declare_rules;

/// A value to insert into a message, such as the error of a batch.
pub type Detail<'a> = &'a dyn Display;

/// What a rule declares for `doctor`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DoctorColumn {
    Fixed(DoctorEffect),
    /// The node's roles, history or replicas decide, through
    /// [`with_effect`](super::Diagnostic::with_effect). Until then, the node counts as failing.
    ByState,
}

/// A declared rule, without its texts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rule {
    /// The public name, such as `compose/key-repeated`. A rule without one is known by its code.
    pub name: Option<&'static str>,
    pub code: Code,
    /// The effect on any format that is not a [`Self::refusal_case`].
    pub format: FormatEffect,
    pub refusal_case: Option<RefusalCase>,
    pub check: CheckEffect,
    pub doctor: DoctorColumn,
}

impl Rule {
    /// Creates a rule from all three columns, or from one:
    ///
    /// | column | the other two |
    /// |---|---|
    /// | `check: Error` | `format: Warn`, `doctor: Fails` |
    /// | `check: Note` | `format: Silent`, `doctor: Note` |
    /// | `format` | `check` reports it as the format would: `Defect`, `Strict` or `Note`. `doctor: Note` |
    /// | `doctor` | `format: Warn` if the node loses data or may stop, or else `Note`. `check` likewise |
    ///
    /// # Panics
    /// If other columns are given. Or if a named rule and its code disagree on whether the node stops:
    /// the exit code relies on the code. Or if `check --strict` would pass a predicted loss. Rules are constants, so the panic fails the build.
    #[expect(clippy::panic, reason = "it runs at compile time")]
    pub const fn new(
        name: Option<&'static str>,
        code: Code,
        format: Option<(FormatEffect, Option<RefusalCase>)>,
        check: Option<CheckEffect>,
        doctor: Option<DoctorColumn>,
    ) -> Self {
        const NOTE: DoctorColumn = DoctorColumn::Fixed(DoctorEffect::Note);
        const FAILS: DoctorColumn = DoctorColumn::Fixed(DoctorEffect::Fails);
        let ((format, refusal_case), check, doctor) = match (format, check, doctor) {
            (Some(format), Some(check), Some(doctor)) => (format, check, doctor),
            (None, Some(check @ CheckEffect::Error), None) => {
                ((FormatEffect::Warn, None), check, FAILS)
            }
            (None, Some(check @ CheckEffect::Note), None) => {
                ((FormatEffect::Silent, None), check, NOTE)
            }
            (Some(format @ (effect, None)), None, None) => (format, check_effect_of(effect), NOTE),
            (None, None, Some(doctor)) => {
                let format = match doctor {
                    DoctorColumn::Fixed(effect) if effect.is_harmful() => FormatEffect::Warn,
                    DoctorColumn::Fixed(_) | DoctorColumn::ByState => FormatEffect::Note,
                };
                ((format, None), check_effect_of(format), doctor)
            }
            _ => panic!("this rule needs all three columns"),
        };
        assert!(
            name.is_none() || matches!(check, CheckEffect::Error) != code.is_note(),
            "an error needs the code of an error, and any other rule the code of a note"
        );
        let is_harmful = matches!(doctor, DoctorColumn::Fixed(effect) if effect.is_harmful());
        assert!(
            name.is_none()
                || !matches!(check, CheckEffect::Note)
                || !(is_harmful || predicts_harm(code)),
            "a rule that predicts lost data or a failed start must fail `check --strict` (INV-19)"
        );
        Self {
            name,
            code,
            format,
            refusal_case,
            check,
            doctor,
        }
    }

    /// Returns the worst effect that the rule declares for a format.
    pub const fn worst_format_effect(&self) -> FormatEffect {
        match self.refusal_case {
            Some(RefusalCase::NewNode | RefusalCase::NewPath) => FormatEffect::Refuse,
            None => self.format,
        }
    }
}

/// A warning that would refuse `format --strict` also fails `check --strict`.
pub(super) const fn check_effect_of(format: FormatEffect) -> CheckEffect {
    match format {
        FormatEffect::Silent | FormatEffect::Note => CheckEffect::Note,
        FormatEffect::Warn => CheckEffect::Strict,
        FormatEffect::Refuse => CheckEffect::Defect,
    }
}

/// A rule with its texts, which still have their placeholders. Only a registry refers to it, so the
/// init `.wasm` has no explanation.
#[derive(Debug)]
pub struct Declaration {
    pub rule: Rule,
    pub doc: &'static str,
    pub message: &'static str,
    pub help: Option<&'static str>,
    pub logs: Option<&'static str>,
    pub meaning: Option<&'static str>,
    pub advice: Option<&'static str>,
    /// The rule's code, and those of `also_explains`.
    pub explained_codes: &'static [Code],
}

impl Declaration {
    /// Returns the explanation that the rule has for its code, if any. It is Markdown.
    pub(super) fn explanation(&self) -> Option<Explanation> {
        Some(Explanation {
            codes: self.explained_codes,
            meaning: self.meaning?,
            advice: self.advice?,
        })
    }

    /// Returns what a named rule reports.
    pub fn readable_meaning(&self) -> String {
        with_readable_placeholders(self.meaning.unwrap_or(self.message))
    }

    /// Returns what to do about a named rule.
    pub fn readable_advice(&self) -> String {
        with_readable_placeholders(self.advice.or(self.help).unwrap_or_default())
    }

    /// Returns the advice of a named rule, unless its message includes a help text.
    pub fn unprinted_advice(&self) -> Option<String> {
        self.help.is_none().then(|| self.readable_advice())
    }
}

/// Turns `{host}` in a format string into `<host>`, and a doubled brace into a single one.
fn with_readable_placeholders(template: &str) -> String {
    let mut text = String::new();
    let mut characters = template.chars().peekable();
    while let Some(character) = characters.next() {
        text.push(match character {
            '{' | '}' if characters.next_if_eq(&character).is_some() => character,
            '{' => '<',
            '}' => '>',
            _ => character,
        });
    }
    text
}

/// Returns whether the code of a note says that data is lost, or that a node stops.
const fn predicts_harm(code: Code) -> bool {
    matches!(
        code,
        Code::FoundingUnguarded
            | Code::HeapAboveLimit
            | Code::LostAndFound
            | Code::NoVolume
            | Code::TemporaryLogDirectory
            | Code::VolumeOfRoot
    )
}
