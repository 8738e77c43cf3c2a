//! Parses one log line into its source, time, level and message. Prefixes that Compose, kubectl or
//! the systemd journal have added are stripped.

use memchr::{memchr, memchr_iter, memmem};

/// The number of leading bytes to search for the level. A thread name may precede it.
const LEVEL_SEARCH_BYTES: usize = 200;

/// The highest position of the level in a line that has neither a time nor a leading bracket.
const MAX_BARE_LEVEL_POSITION: usize = 16;

const MAX_NAME_BYTES: usize = 160;

/// The level of a logger.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Level {
    /// `INFO`, and all below it.
    Info,
    Warning,
    Error,
}

/// The writer of a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    Node,
    /// The node, in a JSON layout that is not parsed yet.
    Json,
    /// The node, in the exception fields of a JSON entry.
    JsonTrace,
    /// Compose or systemd, reporting that the process has exited.
    Exit,
    /// systemd, reporting anything else.
    Supervisor,
}

/// A line of a log.
#[derive(Debug, Clone, Copy)]
pub(super) struct Line<'a> {
    /// The service or the pod. Empty if the line names none.
    pub(super) source: &'a [u8],
    pub(super) origin: Origin,
    /// The second of the day.
    pub(super) time: Option<u32>,
    /// `None` for stack traces, and for the output of scripts and of the JVM.
    pub(super) level: Option<Level>,
    /// The text from the level on or, without a level, after the prefixes.
    pub(super) message: &'a [u8],
}

impl<'a> Line<'a> {
    pub(super) fn parse(bytes: &'a [u8]) -> Self {
        let mut line = Self {
            source: &[],
            origin: Origin::Node,
            time: None,
            level: None,
            message: bytes,
        };
        // Fast path: most of a log is Kafka's list of settings and stack frames, both indented.
        if bytes.first() == Some(&b'\t') {
            return line;
        }
        line.strip_source();
        // Kafka's own layout starts with a bracket, whereas timestamp and journal prefixes do not.
        if line.message.first().is_some_and(u8::is_ascii_alphanumeric) {
            line.strip_timestamp();
            line.strip_journal_prefix();
        }
        if line.message.starts_with(b"{\"") || line.message.starts_with(b"{ \"") {
            line.origin = Origin::Json;
        } else if line.origin == Origin::Node {
            line.parse_level();
        }
        line
    }

    /// Returns whether the line can only come from a log, and not from a configuration file. For
    /// JSON, use `json::looks_like_log`.
    pub(super) fn looks_like_log(&self) -> bool {
        let has = |text: &[u8]| memmem::find(self.message, text).is_some();
        let is_frame = self.message.trim_ascii_start().starts_with(b"at ") && has(b".java:");
        match self.origin {
            Origin::Node => (self.level.is_some() && self.time.is_some()) || is_frame,
            Origin::Json | Origin::JsonTrace => false,
            Origin::Exit | Origin::Supervisor => true,
        }
    }

    /// Strips `NAME  | ` of Compose, `[NAME] | ` of Podman, or `[pod/POD/CONTAINER] ` of kubectl.
    fn strip_source(&mut self) {
        let bracketed = self.message.strip_prefix(b"[");
        let from_name = bracketed.unwrap_or(self.message);
        if !from_name.first().is_some_and(u8::is_ascii_alphabetic) && bracketed.is_some() {
            return;
        }
        let is_name_byte = |byte: &&u8| {
            byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.' | b'-' | b'@' | b'/')
        };
        let length = from_name
            .iter()
            .take(MAX_NAME_BYTES)
            .take_while(is_name_byte)
            .count();
        let (name, mut rest) = from_name.split_at_checked(length).unwrap_or_default();
        if bracketed.is_some() {
            rest = rest.strip_prefix(b"]").unwrap_or_default();
        }
        let message = match (
            rest.trim_ascii_start().strip_prefix(b"|"),
            name.strip_prefix(b"pod/"),
        ) {
            _ if name.is_empty() => return,
            (Some(message), _) => message,
            (None, Some(_)) if bracketed.is_some() => rest,
            _ if rest.starts_with(b" exited with code ") => {
                self.origin = Origin::Exit;
                rest
            }
            _ => return,
        };
        // A logger may put `|` after the date or the level. Neither has a lower-case letter.
        if name.iter().any(u8::is_ascii_lowercase) {
            self.source = name.strip_prefix(b"pod/").unwrap_or(name);
            self.message = message.strip_prefix(b" ").unwrap_or(message);
        }
    }

    /// Strips the prefix of `--timestamps`, and the stream fields of a container runtime's log
    /// file.
    fn strip_timestamp(&mut self) {
        if self.message.get(10) != Some(&b'T') || self.message.get(4) != Some(&b'-') {
            return;
        }
        let end = memchr(b' ', self.message).unwrap_or(self.message.len());
        let (stamp, rest) = self.message.split_at_checked(end).unwrap_or_default();
        self.time = find_time(stamp);
        let fields: [&[u8]; 5] = [
            b" stdout F ",
            b" stderr F ",
            b" stdout P ",
            b" stderr P ",
            b" ",
        ];
        let message = fields.iter().find_map(|fields| rest.strip_prefix(*fields));
        self.message = message.unwrap_or(rest);
    }

    /// Strips the journal's `[DATE TIME] HOST PROGRAM[PID]: `.
    fn strip_journal_prefix(&mut self) {
        let head = self
            .message
            .get(..LEVEL_SEARCH_BYTES)
            .unwrap_or(self.message);
        let Some((before, after)) =
            memchr(b'[', head).and_then(|at| self.message.split_at_checked(at.saturating_add(1)))
        else {
            return;
        };
        let digits = after
            .iter()
            .take_while(|byte| byte.is_ascii_digit())
            .count();
        let message = after
            .get(digits..)
            .and_then(|rest| rest.strip_prefix(b"]:"));
        let Some(message) = message.filter(|_| digits > 0 && find_level(before).is_none()) else {
            return;
        };
        let Some(time) = self.time.or_else(|| find_time(before)) else {
            return;
        };
        self.time = Some(time);
        self.message = message.strip_prefix(b" ").unwrap_or(message);
        if before.ends_with(b" systemd[") {
            let has_exited = memmem::find(message, b" process exited").is_some();
            self.origin = if has_exited {
                Origin::Exit
            } else if memmem::find(message, b"Failed at step ").is_some() {
                // The node's own process logs this, before it executes the command.
                Origin::Node
            } else {
                Origin::Supervisor
            };
        }
    }

    pub(super) fn parse_level(&mut self) {
        let head = self
            .message
            .get(..LEVEL_SEARCH_BYTES)
            .unwrap_or(self.message);
        // The list of settings and the frames of a trace are indented.
        if head.first() == Some(&b'\t') {
            return;
        }
        let Some((at, level)) = find_level(head) else {
            return;
        };
        let (before, from_level) = self.message.split_at_checked(at).unwrap_or_default();
        let own_time = find_time(before);
        let is_first_word =
            || at <= MAX_BARE_LEVEL_POSITION && !before.trim_ascii().contains(&b' ');
        if own_time.is_some() || before.starts_with(b"[") || is_first_word() {
            self.time = own_time.or(self.time);
            self.level = Some(level);
            self.message = from_level;
        }
    }
}

/// Finds the first word that is a log level, and its position.
pub(super) fn find_level(text: &[u8]) -> Option<(usize, Level)> {
    let is_word_byte = |byte: &u8| byte.is_ascii_alphanumeric() || *byte == b'_';
    let capitals = text
        .iter()
        .enumerate()
        .skip(skip_to_capitals(text))
        .filter(|(_, byte)| byte.is_ascii_uppercase());
    capitals.into_iter().find_map(|(at, _)| {
        let (before, from) = text.split_at_checked(at)?;
        if before.last().is_some_and(is_word_byte) {
            return None;
        }
        let level = match from.get(..from.iter().take_while(|byte| is_word_byte(byte)).count())? {
            b"INFO" | b"DEBUG" | b"TRACE" => Level::Info,
            b"WARN" | b"WARNING" => Level::Warning,
            b"ERROR" | b"FATAL" | b"SEVERE" => Level::Error,
            _ => return None,
        };
        Some((at, level))
    })
}

/// Returns the length of the leading 8-byte chunks that have no capital letter. This quickly skips
/// the time and the thread name that start most lines.
fn skip_to_capitals(text: &[u8]) -> usize {
    let has_capital = |bytes: &[u8; 8]| {
        // Of the printable characters, only capitals and `@[\]^_` have the bit 0x40 without 0x20.
        let word = u64::from_le_bytes(*bytes);
        word & !(word << 1) & 0x4040_4040_4040_4040 != 0 && bytes.iter().any(u8::is_ascii_uppercase)
    };
    let (words, _) = text.as_chunks();
    let words = words.iter().take_while(|word| !has_capital(word));
    words.count().saturating_mul(8)
}

/// Finds the first `HH:MM:SS`, and returns it as the second of the day.
pub(super) fn find_time(text: &[u8]) -> Option<u32> {
    memchr_iter(b':', text).find_map(|colon| {
        let [h1, h2, _, m1, m2, b':', s1, s2] =
            *text.get(colon.checked_sub(2)?..)?.first_chunk()?
        else {
            return None;
        };
        let digit = |byte: u8| char::from(byte).to_digit(10);
        [[h1, h2], [m1, m2], [s1, s2]]
            .into_iter()
            .try_fold(0_u32, |sum, [tens, ones]| {
                let number = digit(tens)?.checked_mul(10)?.checked_add(digit(ones)?)?;
                sum.checked_mul(60)?.checked_add(number)
            })
    })
}
