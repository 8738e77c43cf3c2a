//! The columns of the table of flags.

/// A command that has flags in the table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Command {
    /// `krabka-format [format]`.
    Format,
    /// The formatter in krabka's own image, which is also named `krabka-format`.
    KrabkaOwnFormat,
    /// `format` of Kafka's own `kafka-storage`.
    KafkaOwnFormat,
    /// The drop-in `kafka-storage`, before its subcommand.
    DropIn,
    /// `format` of the drop-in.
    DropInFormat,
    /// `info` of the drop-in.
    Info,
    /// `version-mapping` of the drop-in.
    VersionMapping,
    /// `feature-dependencies` of the drop-in.
    FeatureDependencies,
    /// `random-uuid` of the drop-in.
    RandomUuid,
    /// `doctor` of the drop-in.
    Doctor,
    /// `check` of the drop-in.
    Check,
    /// `properties` of the drop-in.
    Properties,
}

impl Command {
    #[expect(clippy::as_conversions, reason = "the number of a variant")]
    pub(super) const fn bit(self) -> u16 {
        1 << self as u16
    }
}

/// How many values a flag takes, with their name in the help and their content.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Value {
    /// No value.
    Switch,
    /// One value.
    Single(&'static str, Content),
    /// One value each time that the flag is given.
    Repeated(&'static str, Content),
}

/// What a value holds. This decides how it is masked, and what a flag inside it means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Content {
    /// A value with a syntax of its own, such as a number or an address.
    Plain,
    /// Any text that is no secret, such as a path.
    Text,
    /// `NAME=LEVEL`.
    Level,
    /// The fields of an ACL.
    Acl,
    /// A SCRAM credential.
    Credential,
    /// `KEY=VALUE` of a configuration, which may be a secret.
    Setting,
}

/// Declares `Flag`, and one method for each column. So a program has only the columns that it reads.
///
/// | column | meaning |
/// |---|---|
/// | after the variant | the long name, the short one if any, and the [`Value`] |
/// | `in` | the [`Command`]s that have the flag |
/// | `heading`, `help` | its place and text in the help of `krabka-format` |
/// | `drop_in_help` | its text in the help of `kafka-storage`, if that differs |
/// | `other_help` | its text for the subcommands other than `format`, if that differs again |
/// | `leading_hyphen` | true if `krabka-format` takes a value that begins with a hyphen |
/// | `placeholder` | what `check` validates instead of an unknown value. Without one, it omits the flag |
/// | `variable` | the environment variable with its default |
/// | `store` | for a flag of a format: puts its value into the `FormatArguments`, in either syntax |
/// | `parse` | like `store`, but it may return the requirement that the value does not meet |
macro_rules! flags {
    ($($flag:ident $long:literal $($short:literal)?, $value:expr, {
        in: [$($command:ident),+],
        $(heading: $heading:literal, help: $help:literal,)?
        $(drop_in_help: $drop_in_help:literal,)?
        $(other_help: $other_help:literal,)?
        $(leading_hyphen: $leading_hyphen:literal,)?
        $(placeholder: $placeholder:literal,)?
        $(variable: $variable:expr,)?
        $(store: $store:expr,)?
        $(parse: $parse:expr,)?
    })+) => {
        /// A flag of the command line.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Flag {
            $(#[doc = concat!("`", $long, "`.")] $flag,)+
        }

        impl Flag {
            /// All flags, in the order of the help.
            pub const ALL: [Self; [$($long),+].len()] = [$(Self::$flag),+];

            /// Returns the long name, with its dashes.
            pub const fn long(self) -> &'static str {
                match self { $(Self::$flag => $long,)+ }
            }

            /// Returns the letter of the short form.
            pub const fn short(self) -> Option<char> {
                match self { $(Self::$flag => flags!(@first $(Some($short),)? None,),)+ }
            }

            /// Returns how many values the flag takes.
            pub const fn value(self) -> Value {
                match self { $(Self::$flag => $value,)+ }
            }

            /// Returns the heading and the text in the help of `krabka-format`, if it lists the flag.
            pub const fn help(self) -> Option<(&'static str, &'static str)> {
                match self { $(Self::$flag => flags!(@first $(Some(($heading, $help)),)? None,),)+ }
            }

            /// Returns the text in the help of a command of `kafka-storage`.
            pub const fn drop_in_help(self, command: Command) -> &'static str {
                match self {
                    $($(Self::$flag if !matches!(command, Command::DropInFormat) => $other_help,)?)+
                    $(Self::$flag => flags!(@first $($drop_in_help,)? $($help,)?),)+
                }
            }

            /// Returns whether `krabka-format` takes a value that begins with a hyphen.
            pub const fn allows_leading_hyphen(self) -> bool {
                match self { $(Self::$flag => flags!(@first $($leading_hyphen,)? false,),)+ }
            }

            /// Returns a valid value, which `check` validates instead of an unknown one.
            pub const fn placeholder(self) -> Option<&'static str> {
                match self { $(Self::$flag => flags!(@first $(Some($placeholder),)? None,),)+ }
            }

            /// Returns the environment variable with the flag's default.
            pub(crate) const fn variable(self) -> Option<&'static str> {
                match self { $(Self::$flag => flags!(@first $(Some($variable),)? None,),)+ }
            }

            /// Stores one value of the flag. A flag that only shapes the output stores nothing.
            pub(crate) fn store(self, arguments: &mut FormatArguments, value: &str) -> Result<(), &'static str> {
                type Store<T> = fn(&mut FormatArguments, &str) -> T;
                match self {
                    $(Self::$flag => {
                        $(let store: Store<()> = $store; store(arguments, value);)?
                        $(let parse: Store<Result<(), &'static str>> = $parse; parse(arguments, value)?;)?
                    })+
                }
                Ok(())
            }

            const fn commands(self) -> u16 {
                match self { $(Self::$flag => const { $(Command::$command.bit())|+ },)+ }
            }
        }

        impl Command {
            /// Returns whether the command has a flag.
            pub const fn has(self, flag: Flag) -> bool {
                flag.commands() & self.bit() != 0
            }
        }
    };
    (@first $first:expr, $($others:expr,)*) => { $first };
}

pub(super) use flags;
