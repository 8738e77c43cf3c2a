//! The programs that format, which accept different flags under the same names.

use krabka_format_formatter::internal::flags::Command;

use crate::container::text::PartialText;

/// The program that runs a format command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tool {
    /// This program.
    KrabkaFormat,
    /// The `krabka-format` in krabka's image.
    KrabkaOwn,
    /// This program as `kafka-storage`.
    DropIn,
    /// The `kafka-storage` in a Kafka image.
    KafkaOwn,
    /// A `kafka-storage` that may be Kafka's or the drop-in.
    AnyKafkaStorage,
}

impl Tool {
    /// Recognises a formatter by the first words of a command, and returns the words after it.
    pub(crate) fn of_command(words: &[PartialText]) -> Option<(Self, &[PartialText])> {
        let (program, arguments) = words.split_first()?;
        match program_name(&program.text) {
            "kafka-storage" => Some((Self::AnyKafkaStorage, arguments)),
            "krabka-format" => Some(Self::of_arguments(arguments)),
            _ => None,
        }
    }

    /// Tells this program's two commands apart by its arguments, and returns those of the command.
    pub(crate) fn of_arguments(arguments: &[PartialText]) -> (Self, &[PartialText]) {
        let mut rest = arguments;
        while let [first, others @ ..] = rest {
            match first.text.as_str() {
                "--sandbox" | "--codes" => rest = others,
                "kafka-storage" => return (Self::DropIn, others),
                _ => break,
            }
        }
        (Self::KrabkaFormat, arguments)
    }

    /// Returns the command of this program that has the same syntax.
    pub(crate) const fn syntax(self) -> Command {
        match self {
            Self::KrabkaFormat | Self::KrabkaOwn => Command::Format,
            Self::DropIn | Self::KafkaOwn | Self::AnyKafkaStorage => Command::DropInFormat,
        }
    }

    /// Returns the command whose flags the program certainly has.
    pub(super) const fn flags(self) -> Command {
        match self {
            Self::KrabkaFormat | Self::DropIn => self.syntax(),
            Self::KrabkaOwn => Command::KrabkaOwnFormat,
            Self::KafkaOwn | Self::AnyKafkaStorage => Command::KafkaOwnFormat,
        }
    }

    pub(crate) fn is_kafka_storage(self) -> bool {
        self.syntax() == Command::DropInFormat
    }
}

/// Returns the program that the first word of a command runs, without its folder and extension.
pub(crate) fn program_name(word: &str) -> &str {
    // An assignment, such as a key of a properties file, may end in the path of a program.
    if word.contains('=') {
        return word;
    }
    let name = word.rsplit(['/', '\\']).next().unwrap_or(word);
    let mut extensions = [".sh", ".bat", ".exe"].into_iter();
    extensions
        .find_map(|extension| name.strip_suffix(extension))
        .unwrap_or(name)
}
