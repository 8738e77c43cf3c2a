//! Lines of JSON: the layouts of log4j and Logstash, Docker's own files, and `journalctl -o json`.

use alloc::string::String;
use alloc::vec::Vec;

use memchr::memmem;
use serde_json::Value;

use super::line::{Level, Line, Origin, level_in, time_in};
use super::lines::remove_colours;
use super::signs::Signs;

const LEVELS: [&str; 5] = ["level", "log.level", "severity", "log_level", "loglevel"];
const MESSAGES: [&str; 4] = ["message", "msg", "MESSAGE", "log"];
const TIMES: [&str; 4] = ["@timestamp", "timestamp", "time", "timeStamp"];

/// The fields with an exception, or with a part of one, in the order of a printed trace.
const THROWN: [&str; 15] = [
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

pub(super) fn is_of_a_log(text: &[u8]) -> bool {
    let Ok(object) = serde_json::from_slice::<Value>(text) else {
        return false;
    };
    let has = |names: &[&str]| field(&object, names).is_some();
    has(&MESSAGES) && (has(&LEVELS) || has(&TIMES) || has(&["_PID"]))
}

fn field<'a>(object: &'a Value, names: &[&str]) -> Option<&'a str> {
    names.iter().find_map(|name| object.get(name)?.as_str())
}

/// Visits the lines that the usual layout would have.
pub(super) fn each_line(outer: &Line<'_>, signs: &Signs, visit: &mut dyn FnMut(&Line<'_>)) {
    // Parsing takes ten times as long as a search, and most lines only show that time passes.
    let first_level = level_in(outer.message).map(|(_, level)| level);
    let has = |word: &str| memmem::find(outer.message, word.as_bytes()).is_some();
    // The field of the level may come after a message that has such a word.
    let is_quiet = first_level == Some(Level::Info) && !has("ERROR") && !has("FATAL");
    if is_quiet && !signs.has_quiet_sign(outer.message) {
        return visit(&Line {
            origin: Origin::Node,
            time: time_in(outer.message),
            level: first_level,
            message: &[],
            ..*outer
        });
    }
    let Ok(object) = serde_json::from_slice::<Value>(outer.message) else {
        // The line is cut short. Its signs are still there.
        return visit(&Line {
            origin: Origin::Node,
            level: first_level,
            ..*outer
        });
    };
    let name = field(&object, &LEVELS).or_else(|| field(object.get("log")?, &LEVELS));
    let mut text = name
        .map(|name| [&name.to_ascii_uppercase(), " "].concat())
        .unwrap_or_default();
    text.push_str(field(&object, &MESSAGES).unwrap_or_default());
    add_thrown(&object, &mut text);
    let time = time_of(&object);
    let is_of_systemd = field(&object, &["SYSLOG_IDENTIFIER"]) == Some("systemd");
    for inner in text.lines().filter(|inner| !inner.is_empty()) {
        let mut bytes = Vec::from(inner);
        remove_colours(&mut bytes);
        let mut line = Line::of(&bytes);
        line.time = line.time.or(time).or(outer.time);
        line.origin = match line.origin {
            _ if is_of_systemd && memmem::find(&bytes, b" process exited").is_some() => {
                Origin::Exit
            }
            _ if is_of_systemd => Origin::Supervisor,
            Origin::Json => {
                // Docker's file around a layout of JSON. Each level lengthens the escapes, so few fit.
                each_line(&line, signs, visit);
                continue;
            }
            origin => origin,
        };
        visit(&line);
    }
}

/// Returns the second of the day. log4j's own layout counts from 1970.
fn time_of(object: &Value) -> Option<u32> {
    let Some(seconds) = object
        .pointer("/instant/epochSecond")
        .and_then(Value::as_u64)
    else {
        return time_in(field(object, &TIMES)?.as_bytes());
    };
    u32::try_from(seconds % (24 * 60 * 60)).ok()
}

fn add_thrown(object: &Value, text: &mut String) {
    for thrown in THROWN.iter().filter_map(|name| object.get(name)) {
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
            add_thrown(thrown, text);
        }
    }
}
