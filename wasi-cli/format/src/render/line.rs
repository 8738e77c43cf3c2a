//! A line of output, with what a console needs to know about it.

use std::borrow::Cow;
use std::fmt::Display;

use krabka_format_formatter::Code;

/// A line that the program prints, or several lines of one stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// The stream that this line belongs to.
    pub stream: Stream,
    /// The text without the newline at its end.
    pub text: String,
    /// True if `text` already ends with a newline. Dump output does, so it is printed without a
    /// copy.
    pub(super) has_newline: bool,
    /// The code of the cause, for a note or an error.
    pub code: Option<Code>,
    /// The label with which the text begins.
    pub label: Option<Label>,
    /// True if the line is an error.
    pub is_error: bool,
    /// True for data and for commands to paste, which are never wrapped.
    pub is_verbatim: bool,
}

/// The first word of a note or a warning.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Label {
    /// The line informs.
    Note,
    /// The line may refuse the run.
    Warning,
}

impl Label {
    pub(super) const fn new(is_warning: bool) -> Self {
        if is_warning {
            Self::Warning
        } else {
            Self::Note
        }
    }

    /// Returns the word with its colon.
    pub const fn text(self) -> &'static str {
        match self {
            Self::Note => "Note:",
            Self::Warning => "Warning:",
        }
    }
}

/// The two output streams of a program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stream {
    /// Standard output: what was done.
    Stdout,
    /// Standard error: errors and notes.
    Stderr,
}

impl Line {
    fn on_stream(stream: Stream, text: impl Into<String>) -> Self {
        Self {
            stream,
            text: text.into(),
            has_newline: false,
            code: None,
            label: None,
            is_error: false,
            is_verbatim: false,
        }
    }

    /// Creates a note or an error for standard error.
    pub(super) fn with_code(code: Code, text: impl Display) -> Self {
        Self {
            code: Some(code),
            is_error: !code.is_note(),
            ..Self::stderr(text)
        }
    }

    pub(super) fn labelled(label: Label, code: Code, text: impl Display) -> Self {
        Self {
            label: Some(label),
            ..Self::with_code(code, format_args!("{} {text}", label.text()))
        }
    }

    /// Creates a note or an error, depending on the code.
    pub fn note_or_error(code: Code, text: impl Display) -> Self {
        if code.is_note() {
            Self::labelled(Label::Note, code, text)
        } else {
            Self::with_code(code, text)
        }
    }

    /// Creates an error, even if other findings with its code are notes.
    pub fn error(code: Code, text: impl Display) -> Self {
        Self {
            is_error: true,
            ..Self::with_code(code, text)
        }
    }

    /// Creates a note that is part of a command's result.
    pub fn stdout_note(code: Code, text: &str) -> Self {
        Self {
            code: Some(code),
            label: Some(Label::Note),
            ..Self::stdout(format!("note: {text}"))
        }
    }

    /// Adds the code at the end of the first line.
    #[must_use]
    pub fn with_code_shown(mut self) -> Self {
        if let Some(code) = self.code.take() {
            let end = self.text.find('\n').unwrap_or(self.text.len());
            self.text.insert_str(end, &format!(" [{code}]"));
        }
        self
    }

    /// Creates a line for standard output.
    pub fn stdout(text: impl Into<String>) -> Self {
        Self::on_stream(Stream::Stdout, text)
    }

    /// Creates a line for standard output that is never wrapped.
    pub fn verbatim(text: impl Into<String>) -> Self {
        let mut line = Self::stdout(text);
        line.is_verbatim = true;
        line
    }

    /// Creates an indented command, which stays on one line so that it can be pasted.
    pub fn command(command: &str) -> Self {
        Self::verbatim(format!("    {command}"))
    }

    /// Creates a line for standard error.
    pub fn stderr(text: impl Display) -> Self {
        Self::on_stream(Stream::Stderr, text.to_string())
    }

    /// Returns the stream that this line belongs to.
    pub const fn stream(&self) -> Stream {
        self.stream
    }

    /// Returns the text without the newline at its end. The help and a usage message have
    /// several lines in one [`Line`].
    pub fn text(&self) -> &str {
        let stripped = self.text.strip_suffix('\n').filter(|_| self.has_newline);
        stripped.unwrap_or(&self.text)
    }

    /// Returns the text with the newline at its end.
    pub fn with_newline(&self) -> Cow<'_, str> {
        if self.has_newline {
            Cow::Borrowed(&self.text)
        } else {
            Cow::Owned(format!("{}\n", self.text))
        }
    }

    /// Returns a copy for a caller of the library.
    pub(crate) fn copy_for_caller(&self) -> Self {
        Self {
            code: self.code,
            label: self.label,
            is_error: self.is_error,
            ..Self::on_stream(self.stream, self.text())
        }
    }

    /// Returns the emptied text buffer for reuse.
    pub fn into_buffer(self) -> String {
        let mut text = self.text;
        text.clear();
        text
    }
}
