//! The programs in a `$(…)` whose output can be known. They get one short line.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::arithmetic;
use super::pattern::{Pattern, Syntax};

/// The length of the longest host name.
pub(super) const MOST_LINE: usize = 253;

/// Returns what a program prints without its last line break, if that is known. `input` is the line
/// that the program before it has printed.
pub(super) fn output(program: &str, arguments: &[&str], input: Option<&str>) -> Option<String> {
    let Some(line) = input else {
        return match (program, arguments) {
            ("expr", _) => Some(arithmetic::evaluate(&arguments.join(" "), &|_| None)?.to_string()),
            _ => None,
        };
    };
    if line.len() > MOST_LINE || !line.is_ascii() || line.contains('\n') {
        return None;
    }
    match (program, arguments) {
        ("rev", []) => Some(line.chars().rev().collect()),
        ("head" | "tail", ["-1" | "-n1"] | ["-n", "1"]) => Some(line.into()),
        ("tr", ["-dc" | "-cd", "0-9" | "[:digit:]"]) => {
            Some(line.chars().filter(char::is_ascii_digit).collect())
        }
        ("cut", _) => cut(arguments, line),
        ("awk", [options @ .., script]) => awk(options, script, line),
        ("sed", [script] | ["-e", script]) => sed(script, Syntax::Basic, line),
        ("sed", ["-E" | "-r", script]) => sed(script, Syntax::Extended, line),
        ("grep", ["-o", pattern]) => grep(pattern, Syntax::Basic, line),
        ("grep", ["-oE" | "-Eo", pattern] | ["-o", "-E", pattern] | ["-E", "-o", pattern])
        | ("egrep", ["-o", pattern]) => grep(pattern, Syntax::Extended, line),
        _ => None,
    }
}

/// Takes `-xVALUE` or `-x VALUE` from the beginning of the arguments.
fn option<'a>(flag: &str, arguments: &mut &[&'a str]) -> Option<&'a str> {
    let (first, rest) = arguments.split_first()?;
    let joined = first.strip_prefix(flag)?;
    let (value, rest) = if joined.is_empty() {
        let (value, rest) = rest.split_first()?;
        (*value, rest)
    } else {
        (joined, rest)
    };
    *arguments = rest;
    Some(value)
}

fn field(line: &str, separator: &str, number: &str) -> Option<String> {
    if separator.len() != 1 || separator == " " {
        return None;
    }
    let index = number.parse::<usize>().ok()?.checked_sub(1)?;
    Some(line.split(separator).nth(index).unwrap_or_default().into())
}

fn cut(mut arguments: &[&str], line: &str) -> Option<String> {
    let early = option("-f", &mut arguments);
    let separator = option("-d", &mut arguments)?;
    let number = early.or_else(|| option("-f", &mut arguments))?;
    if !arguments.is_empty() {
        return None;
    }
    let field = field(line, separator, number)?;
    // A line without the separator is printed whole.
    Some(if line.contains(separator) {
        field
    } else {
        line.into()
    })
}

fn awk(mut options: &[&str], script: &str, line: &str) -> Option<String> {
    let separator = option("-F", &mut options)?;
    let script: String = script.split_whitespace().collect();
    let printed = script.strip_prefix("{print$")?.strip_suffix('}')?;
    if !options.is_empty() {
        return None;
    }
    let (number, added) = printed.split_once('+').unwrap_or((printed, ""));
    let last = line.split(separator).count().to_string();
    let field = field(line, separator, if number == "NF" { &last } else { number })?;
    if added.is_empty() {
        return Some(field);
    }
    let sum = field
        .parse::<u32>()
        .ok()?
        .checked_add(added.parse().ok()?)?;
    Some(sum.to_string())
}

fn sed(script: &str, syntax: Syntax, line: &str) -> Option<String> {
    let parts: Vec<&str> = script.split('/').collect();
    let ["s", pattern, replacement, flags @ ("" | "g")] = *parts else {
        return None;
    };
    if replacement.replace("\\1", "").contains(['\\', '&']) || pattern.is_empty() {
        return None;
    }
    let with = |group: &str| replacement.replace("\\1", group);
    Pattern::parse(pattern, syntax)?.replace(line, flags == "g", &with)
}

/// Each match is a line of its own, so the output is only known for a single one.
fn grep(pattern: &str, syntax: Syntax, line: &str) -> Option<String> {
    let pattern = Pattern::parse(pattern, syntax)?;
    let (mut matches, mut position) = (Vec::new(), 0);
    while let Some(found) = pattern.find(line, position) {
        position = found.whole.end.max(found.whole.start.saturating_add(1));
        if !found.whole.is_empty() {
            matches.push(line.get(found.whole)?);
        }
    }
    match *matches {
        [only] if !pattern.is_exhausted() => Some(only.into()),
        _ => None,
    }
}
