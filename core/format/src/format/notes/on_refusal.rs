//! Adds what Kafka's error messages omit: the refused flag and value, and the flag that would allow
//! the value.

use alloc::format;
use alloc::string::String;

use crate::diagnostics::{Diagnostic, declare_rules};
use crate::features::{self, Feature, FeatureError, KafkaRelease, KrabkaRelease, MetadataVersion};
use crate::filesystem::ErrorKind;
use crate::format::error::FormatError;
use crate::format::settings::{QuorumSettings, RawSettings};
use crate::layout::Layout;
use crate::pasted::{self, NamedCharacter};
use crate::seed::{AclError, ScramError, ScramFileError, ScramFileFault};
use crate::shown::{Refused, Shown, looks_like_a_credential};
use crate::voters::{VoterError, first_malformed_voter};

declare_rules! {
    /// A later krabka accepts the refused release or feature level.
    fn stable_in_later_krabka() {
        code: StableInLaterKrabka,
        format: Note,
        message: "this format is for krabka: for Apache Kafka, pass --kafka-version. This level is \
                  stable in krabka {} and later. If all nodes run such a version, set \
                  --krabka-version or KRABKA_VERSION.",
        arguments: [KrabkaRelease::V1_2],
        meaning: "The rejected metadata.version or feature level is stable in a [newer \
                  krabka](format.md#krabka-version).",
        advice: "If all nodes run that krabka version, pass `--krabka-version` or set \
                 `KRABKA_VERSION`.",
    }

    /// A voter lacks its directory id.
    fn voter_without_directory_id() {
        code: RefusedValue,
        format: Note,
        message: "each voter needs a directory id, as in ID@HOST:PORT:DIRECTORY_ID. krabka-format \
                  initial-controllers generates the list.",
        meaning: "The next line says why a value is refused. This note names the flag and the \
                  value. If the value may be a secret, the note has only its position.",
        advice: "Correct the value.",
    }

    /// A value that is shown.
    fn refused_value(flag: &str, value: &str) {
        code: RefusedValue,
        format: Note,
        message: "the refused value is '{}' of {flag}.",
        arguments: [Refused(value)],
    }

    /// A value that may hold a secret. Only its position among the values of the flag is
    /// shown.
    fn refused_position(flag: &str, number: usize) {
        code: RefusedValue,
        format: Note,
        message: "the refused value is number {number} of {flag}.",
    }

    /// A value that is not stable yet.
    fn unstable(flag: &str, value: &str) {
        code: RefusedUnstableValue,
        format: Note,
        message: "{flag} {} is not stable yet. --unstable-feature-versions-enable allows it: check \
                  that the nodes accept it too.",
        arguments: [Refused(value)],
        meaning: "The requested metadata.version or feature level exists, but is not stable yet.",
        advice: "Add `--unstable-feature-versions-enable` on a test cluster.",
    }

    /// A value that needs a later release.
    fn needs_release(what: &str, release: MetadataVersion) {
        code: RefusedForTheRelease,
        format: Note,
        message: "{} needs --release-version {release} or later.",
        arguments: [Shown(what)],
        meaning: "The metadata.version is too old for the requested feature level, or for SCRAM \
                  credentials.",
        advice: "Pass a newer `--release-version`.",
    }

    /// A value that the Kafka of `--kafka-version` does not have.
    fn not_of_kafka(flag: &str, value: &str, release: &str) {
        code: RefusedValue,
        format: Note,
        message: "Kafka {release} (--kafka-version) does not support {flag} {}.",
        arguments: [Refused(value)],
    }

    /// The correct syntax of a refused value.
    fn syntax(example: &str) {
        code: RefusedValue,
        format: Note,
        message: "{example}",
    }

    /// The values that are accepted in place of a refused one.
    fn valid_values(list: &str) {
        code: RefusedValue,
        format: Note,
        message: "the valid values are {list}.",
    }

    /// The limit of a refused file.
    fn file_limit(mebibytes: usize) {
        code: RefusedValue,
        format: Note,
        message: "a credentials file may have at most {mebibytes} MiB.",
    }

    /// A refused value has a character that the user cannot see.
    fn invisible(character: NamedCharacter) {
        code: RefusedValue,
        format: Note,
        message: "the refused value includes {character}.",
    }
}

/// Returns a note if the text of a refused value has a character that the user cannot see. The text
/// may be a secret.
pub(crate) fn note_on_refused_text(text: &str) -> Option<Diagnostic> {
    pasted::invisible_character(text).map(invisible)
}

/// Returns the note on refused settings, or on refused credentials and access control
/// entries. Returns `None` for other errors: most of their texts name the flag.
pub(crate) fn note_on_refusal(settings: &RawSettings, error: &FormatError) -> Option<Diagnostic> {
    match error {
        FormatError::Feature(error) => refused_feature(settings, error),
        FormatError::Voters(_) => refused_initial_controllers(settings),
        FormatError::ScramUnsupported => Some(needs_release("--add-scram", MetadataVersion::SCRAM)),
        FormatError::Scram { number, .. } => Some(refused_position("--add-scram", *number)),
        FormatError::Acl { number, .. } => Some(refused_position("--add-acl", *number)),
        _ => None,
    }
}

/// Returns the correct syntax, if Kafka's message only names a missing colon or equals sign, or the
/// limit that a credentials file exceeds.
pub(crate) fn note_on_syntax(error: &FormatError, max_file_bytes: usize) -> Option<Diagnostic> {
    match error {
        FormatError::Voters(VoterError::NoColonAfterPort) => Some(voter_without_directory_id()),
        FormatError::ScramFile(error) if error.fault.kind == ErrorKind::FileTooLarge => {
            Some(file_limit(max_file_bytes >> 20))
        }
        FormatError::ScramFile(error)
            if matches!(error.fault.kind, ErrorKind::NotPreopened { .. }) =>
        {
            Some(syntax(
                "--add-scram-file - reads the credentials from standard input, and needs no preopen.",
            ))
        }
        // The attributes of a distinguished name are upper case, and the keys of an ACL are not.
        FormatError::Acl {
            cause: AclError::UnknownKey(key),
            ..
        } if !key.contains(char::is_lowercase) => Some(syntax(
            "a value of --add-acl cannot contain a comma, as an X.500 name does. Shorten the name with \
             ssl.principal.mapping.rules, or add the ACL with kafka-acls once the cluster runs.",
        )),
        FormatError::Acl { cause, .. } => cause.valid_values().as_deref().map(valid_values),
        _ => scram_example(error).map(syntax),
    }
}

/// Returns an example for a bare password, and for a password that a comma has split.
fn scram_example(error: &FormatError) -> Option<&'static str> {
    let (FormatError::Scram { cause, .. }
    | FormatError::ScramFileContent {
        cause:
            ScramFileError::Line {
                fault: ScramFileFault::Specification(cause),
                ..
            },
        ..
    }) = error
    else {
        return None;
    };
    matches!(cause, ScramError::NoEqualsSign | ScramError::NoEqualsSignInComponent | ScramError::UnknownKeys)
    .then_some(
        "SCRAM credentials look like SCRAM-SHA-512=[name=USER,password=\"PASSWORD\"]. The double quotes \
         are required if the password contains a comma.",
    )
}

/// Returns the note on refused features that a later krabka would accept.
pub fn note_on_later_krabka(settings: &RawSettings, error: &FormatError) -> Option<Diagnostic> {
    if settings.layout != Layout::Krabka || !matches!(error, FormatError::Feature(_)) {
        return None;
    }
    let resolved = features::resolve_for_latest_krabka(&settings.features, settings.quorum.kind());
    resolved.is_ok().then(stable_in_later_krabka)
}

/// A refused flag and its value.
struct RefusedArgument {
    flag: &'static str,
    value: String,
    /// True if the value exists when unstable versions are enabled.
    is_unstable: bool,
}

/// Describes the argument behind a feature error, and what would make it acceptable.
fn refused_feature(settings: &RawSettings, error: &FeatureError) -> Option<Diagnostic> {
    let RefusedArgument {
        flag,
        value,
        is_unstable,
    } = find_refused_argument(&settings.features.features, error)?;
    if let FeatureError::UnmetDependency { minimum, .. } = error {
        let release = MetadataVersion::from_feature_level(*minimum)?;
        return Some(needs_release(&format!("{flag} {value}"), release));
    }
    if let Some(kafka) = refusing_kafka(settings) {
        return Some(not_of_kafka(flag, &value, kafka.name()));
    }
    // The unstable flag adds no level of krabka's own feature.
    let is_own_level = matches!(
        error,
        FeatureError::UnknownLevel {
            feature: Feature::KrabkaVersion,
            ..
        }
    );
    Some(
        if is_unstable && !is_own_level && !settings.features.unstable {
            unstable(flag, &value)
        } else {
            refused_value(flag, &value)
        },
    )
}

/// Finds the argument that caused an error. `levels` has the values of `--feature`.
fn find_refused_argument(
    levels: &[(String, i16)],
    error: &FeatureError,
) -> Option<RefusedArgument> {
    let argument = |name: &str, level: i16, is_unstable| RefusedArgument {
        flag: "--feature",
        value: format!("{name}={level}"),
        is_unstable,
    };
    let last_with_name = |name: &str| {
        let (_, level) = levels.iter().rfind(|(given, _)| given == name)?;
        Some(argument(name, *level, false))
    };
    // Levels are checked before repetitions, so the refused level need not be the last one.
    let with_level = |feature: Feature, level: i16, is_unstable| {
        let is_given = levels
            .iter()
            .any(|(name, given)| name == feature.name() && *given == level);
        is_given.then(|| argument(feature.name(), level, is_unstable))
    };
    match error {
        FeatureError::UnknownRelease { given, .. } => Some(RefusedArgument {
            flag: "--release-version",
            value: given.clone(),
            is_unstable: MetadataVersion::from_release(given, true).is_some(),
        }),
        FeatureError::UnknownMetadataVersion { level, .. } => {
            let is_unstable = MetadataVersion::from_feature_level(*level).is_some();
            with_level(Feature::MetadataVersion, *level, is_unstable)
        }
        FeatureError::UnstableMetadataVersion { version } => {
            with_level(Feature::MetadataVersion, version.feature_level(), true)
        }
        FeatureError::UnknownLevel { feature, level } => {
            with_level(*feature, *level, feature.levels(true).contains(level))
        }
        FeatureError::UnsupportedFeature { name, .. } => last_with_name(name),
        FeatureError::Repeated { feature }
        | FeatureError::UnmetDependency {
            feature,
            on: Feature::MetadataVersion,
            ..
        } => last_with_name(feature.name()),
        _ => None,
    }
}

/// Returns the Kafka of `--kafka-version` if it causes the refusal: with unstable versions enabled,
/// the features resolve without that flag, but not with it.
fn refusing_kafka(settings: &RawSettings) -> Option<KafkaRelease> {
    let mut relaxed = settings.features.clone();
    relaxed.unstable = true;
    features::resolve_for_kafka(&relaxed, settings.quorum.kind()).err()?;
    let kafka = relaxed.default_version.take().and(relaxed.kafka.take());
    features::resolve_for_kafka(&relaxed, settings.quorum.kind()).ok()?;
    kafka
}

/// Returns the voter that cannot be parsed, or the whole list if each voter can be parsed. A list
/// that looks like a credential is not split, since credentials have commas too.
fn refused_initial_controllers(settings: &RawSettings) -> Option<Diagnostic> {
    let QuorumSettings::InitialControllers(list) = &settings.quorum else {
        return None;
    };
    let refused = first_malformed_voter(list, &settings.listener_name())
        .filter(|_| !looks_like_a_credential(list));
    Some(refused_value(
        "--initial-controllers",
        refused.unwrap_or(list),
    ))
}
