//! The errors of SCRAM specifications.

use crate::records::ScramMechanism;

/// The reason why a SCRAM specification is refused.
///
/// The messages are those of Kafka's `ScramParser`, without the part that repeats the given
/// text. Any part of a specification may be a secret: a password with a comma in it can end
/// up as a key. The error therefore holds no text. The hint of
/// [`UnsupportedMechanism`](Self::UnsupportedMechanism) and the messages from
/// [`EmptyPassword`](Self::EmptyPassword) on are krabka's own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ScramError {
    /// There is no equals sign after the mechanism.
    #[error("Failed to find equals sign in SCRAM argument")]
    NoEqualsSign,
    /// There is no such mechanism.
    #[error("The add-scram mechanism is not supported. Use SCRAM-SHA-256 or SCRAM-SHA-512.")]
    UnsupportedMechanism,
    /// The components don't begin with a bracket.
    #[error("Expected configuration string to start with [")]
    NoOpeningBracket,
    /// The components don't end with a bracket, or text follows it.
    #[error("Expected configuration string to end with ]")]
    NoClosingBracket,
    /// A component has no equals sign, or there are no components at all.
    #[error("No equals sign found in SCRAM component")]
    NoEqualsSignInComponent,
    /// There is no name.
    #[error("You must supply 'name' to add-scram")]
    NoName,
    /// The salt is not base64.
    #[error("Failed to decode given salt")]
    MalformedSalt,
    /// The iterations are not a 32-bit number.
    #[error("Failed to parse iterations count")]
    MalformedIterations,
    /// There is neither a password nor a salted password.
    #[error("You must supply one of 'password' or 'saltedpassword' to add-scram")]
    NoPassword,
    /// There is a salted password without its salt.
    #[error("You must supply 'salt' with 'saltedpassword' to add-scram")]
    NoSalt,
    /// The salted password is not base64.
    #[error("Failed to decode given saltedPassword")]
    MalformedSaltedPassword,
    /// There are unknown keys.
    #[error("Unknown SCRAM configurations")]
    UnknownKeys,
    /// The iterations are fewer than Kafka's `ScramMechanism.minIterations`.
    #[error(
        "The 'iterations' value must be >= {} for add-scram using {}",
        super::MIN_ITERATIONS,
        java_constant_name(*.mechanism)
    )]
    TooFewIterations {
        /// The mechanism.
        mechanism: ScramMechanism,
    },
    /// The iterations are more than Kafka's `ScramMechanism.maxIterations`.
    #[error(
        "The 'iterations' value must be <= {} for add-scram using {}",
        super::MAX_ITERATIONS,
        java_constant_name(*.mechanism)
    )]
    TooManyIterations {
        /// The mechanism.
        mechanism: ScramMechanism,
    },
    /// The password is empty. Kafka fails with "Empty key".
    #[error("The 'password' value must not be empty for add-scram")]
    EmptyPassword,
    /// The salted password is empty. Kafka fails with "Empty key".
    #[error("The 'saltedpassword' value must not be empty for add-scram")]
    EmptySaltedPassword,
    /// The name holds a control character.
    #[error("The 'name' value must not hold control characters for add-scram")]
    ControlCharacterInName,
    /// An unquoted value holds the start of another specification.
    #[error(
        "A second SCRAM credential begins inside a value. Give each credential its own \
         --add-scram, or its own line in the file (in YAML, use | instead of >). If this is one \
         value, put it in double quotes."
    )]
    SecondCredential,
    /// An unquoted value holds a closing bracket, and then the start of a comment.
    #[error(
        "A comment follows the SCRAM credential. Remove it, or give it its own line in the file. \
         If it is part of a value, put the value in double quotes."
    )]
    Comment,
    /// An unquoted value holds a blank or a semicolon, and then a key with its equals sign.
    #[error(
        "A SCRAM value holds another key. Put a comma before that key. If this is one value, put \
         it in double quotes."
    )]
    NoComma,
    /// The name of a supported mechanism has other text beside it, such as the quotes of a shell.
    #[error(
        "The add-scram mechanism is not supported, since its name has other text beside it, such \
         as a quote, a space or a flag. Write only SCRAM-SHA-256=[...] or SCRAM-SHA-512=[...]."
    )]
    TextBesideMechanism,
}

/// Returns the name of the constant in Kafka's `ScramMechanism`.
const fn java_constant_name(mechanism: ScramMechanism) -> &'static str {
    match mechanism {
        ScramMechanism::Sha256 => "SCRAM_SHA_256",
        ScramMechanism::Sha512 => "SCRAM_SHA_512",
    }
}
