//! Converts JSON log lines to plain ones. Supports the layouts of log4j and Logstash, Docker's log
//! files, and `journalctl -o json`.

use alloc::string::String;
use alloc::vec::Vec;

use memchr::memmem;
use serde_json::Value;

use super::line::{Level, Line, Origin, find_level, find_time};
use super::line_splitter::remove_colours;
use super::matcher::Matcher;

const LEVEL_FIELDS: [&str; 5] = ["level", "log.level", "severity", "log_level", "loglevel"];
const MESSAGE_FIELDS: [&str; 4] = ["message", "msg", "MESSAGE", "log"];
const TIME_FIELDS: [&str; 4] = ["@timestamp", "timestamp", "time", "timeStamp"];

/// The fields with an exception, or with a part of one, in the order of a printed trace.
const EXCEPTION_FIELDS: [&str; 15] = [
    "error",
    "exception",
    "thrown",
    "throwable",
    "error.type",
    "error.message",
    "error.stack_trace",
    "stack_trace",
    "stacktrace",
    "stackTrace",
    "extendedStackTrace",
    "cause",
    "class",
    "method",
    "type",
];

pub(super) fn looks_like_log(text: &[u8]) -> bool {
    let Ok(object) = serde_json::from_slice::<Value>(text) else {
        return false;
    };
    let has = |names: &[&str]| field(&object, names).is_some();
    has(&MESSAGE_FIELDS) && (has(&LEVEL_FIELDS) || has(&TIME_FIELDS) || has(&["_PID"]))
}

fn field<'a>(object: &'a Value, names: &[&str]) -> Option<&'a str> {
    names.iter().find_map(|name| object.get(name)?.as_str())
}

/// Visits the lines that a plain text layout would have printed for the JSON line `outer`.
pub(super) fn each_line(outer: &Line<'_>, matcher: &Matcher, visit: &mut dyn FnMut(&Line<'_>)) {
    // Parsing takes ten times as long as searching, and most lines matter only for their timestamp.
    let first_level = find_level(outer.message).map(|(_, level)| level);
    let has = |word: &str| memmem::find(outer.message, word.as_bytes()).is_some();
    // The first level word may be part of the message, with the real level field after it.
    let is_info = first_level == Some(Level::Info) && !has("ERROR") && !has("FATAL");
    if is_info && !matcher.matches_below_error(outer.message) {
        return visit(&Line {
            origin: Origin::Node,
            time: find_time(outer.message),
            level: first_level,
            message: &[],
            ..*outer
        });
    }
    let Ok(object) = serde_json::from_slice::<Value>(outer.message) else {
        // The JSON may be truncated, but its raw text can still match patterns.
        return visit(&Line {
            origin: Origin::Node,
            level: first_level,
            ..*outer
        });
    };
    let name = field(&object, &LEVEL_FIELDS).or_else(|| field(object.get("log")?, &LEVEL_FIELDS));
    let mut text = name.map_or_default(|name| [&name.to_ascii_uppercase(), " "].concat());
    text.push_str(field(&object, &MESSAGE_FIELDS).unwrap_or_default());
    // krabka's `error` is the reason for its message, and no exception with lines of its own.
    let target = field(&object, &["target"]).unwrap_or_default();
    match field(&object, &["error", "reason"]).filter(|_| target.starts_with("krabka_")) {
        Some(reason) => text.extend([" ", reason]),
        None => add_exception_fields(&object, &mut text),
    }
    if let Some(path) =
        field(&object, &["log_dir"]).filter(|_| target.ends_with("::log_dir_status"))
    {
        text.extend([" in ", path]);
    }
    let time = time_of(&object);
    let is_from_systemd = field(&object, &["SYSLOG_IDENTIFIER"]) == Some("systemd");
    for inner in text.lines().filter(|inner| !inner.is_empty()) {
        let mut bytes = Vec::from(inner);
        remove_colours(&mut bytes);
        let mut line = Line::parse(&bytes);
        line.time = line.time.or(time).or(outer.time);
        line.origin = match line.origin {
            _ if is_from_systemd && memmem::find(&bytes, b" process exited").is_some() => {
                Origin::Exit
            }
            _ if is_from_systemd => Origin::Supervisor,
            Origin::Json => {
                // Docker has wrapped a JSON layout. The recursion is shallow, because escaping
                // grows with each level and the line length is limited.
                each_line(&line, matcher, visit);
                continue;
            }
            Origin::Node if name.is_some() && line.level.is_none() => Origin::JsonTrace,
            origin => origin,
        };
        visit(&line);
    }
}

/// Returns the second of the day. log4j's `JsonLayout` gives seconds since 1970.
fn time_of(object: &Value) -> Option<u32> {
    let Some(seconds) = object
        .pointer("/instant/epochSecond")
        .and_then(Value::as_u64)
    else {
        return find_time(field(object, &TIME_FIELDS)?.as_bytes());
    };
    u32::try_from(seconds % (24 * 60 * 60)).ok()
}

fn add_exception_fields(object: &Value, text: &mut String) {
    for thrown in EXCEPTION_FIELDS.iter().filter_map(|name| object.get(name)) {
        add_exception(thrown, text);
    }
}

fn add_exception(thrown: &Value, text: &mut String) {
    match thrown {
        Value::String(trace) => text.extend(["\n", trace]),
        Value::Array(frames) => frames.iter().for_each(|frame| add_exception(frame, text)),
        _ => {
            let class = field(thrown, &["name", "exception_class", "type"]);
            let message = field(thrown, &["message", "exception_message"]);
            if let Some(class) = class {
                text.extend(["\n", class, ": ", message.unwrap_or_default()]);
            }
            add_exception_fields(thrown, text);
        }
    }
}
