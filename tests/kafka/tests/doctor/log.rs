//! Extracts from a node's server log why it failed or is degraded.

/// The maximum number of characters that a table has of one line.
const WIDTH: usize = 200;

pub(crate) const UNREGISTERED: &str = "unable to register with the controller quorum";

/// The fatal line of a node that neither exits nor becomes ready.
pub(crate) const NEVER_READY: &str = "never ready";

/// Returns why a node has exited.
pub(crate) fn fatal_line(log: &str) -> String {
    let reasons = ["Shutdown broker because", UNREGISTERED];
    let reason = reasons.iter().find_map(|reason| log.find(reason));
    match reason.and_then(|begin| log[begin..].lines().next()) {
        Some(reason) => with_cause(log, &shortened(reason)),
        None => cause(log).unwrap_or_else(|| "exits".to_owned()),
    }
}

/// Returns `result`, prefixed with the first error and the number of partitions that became stray.
pub(crate) fn with_cause(log: &str, result: &str) -> String {
    let is_stray = |line: &&str| line.contains("renamed to") && line.contains("-stray");
    let strays = log.lines().filter(is_stray).count();
    let strays = (strays > 0).then(|| format!("{strays} renamed to -stray"));
    let parts = [cause(log), strays, Some(result.to_owned())];
    parts.into_iter().flatten().collect::<Vec<_>>().join("; ")
}

/// Returns whether a line of the log has `pattern`, in which `…` stands for any text.
pub(crate) fn has(log: &str, pattern: &str) -> bool {
    log.lines().any(|line| {
        let mut parts = pattern.split('…');
        let rest = parts.try_fold(line, |rest, part| Some(rest.split_once(part)?.1));
        rest.is_some()
    })
}

/// Returns the innermost exception of the first error that has one, or else the first error.
fn cause(log: &str) -> Option<String> {
    let lines: Vec<&str> = log.lines().collect();
    let is_entry = |line: &str| {
        [" INFO ", " WARN ", " ERROR "]
            .iter()
            .any(|l| line.contains(l))
    };
    let entries = lines.chunk_by(|_, next| !is_entry(next));
    let errors: Vec<&[&str]> = entries
        .filter(|entry| entry[0].contains(" ERROR "))
        .collect();
    let thrown = errors
        .iter()
        .find_map(|entry| entry[1..].iter().rev().find_map(|l| exception(l)));
    // The start is cancelled when the registration takes too long.
    let thrown = thrown.filter(|thrown| *thrown != "CancellationException");
    let logged =
        || Some(errors.first()?[0].split_once(" - ")?.1).filter(|l| !l.contains(UNREGISTERED));
    thrown.or_else(logged).map(shortened)
}

/// Returns the first line of a stack trace without the package of the exception.
fn exception(line: &str) -> Option<&str> {
    let line = line.trim_prefix("Caused by: ");
    let class = line.split(':').next()?;
    let is_class = !class.contains(char::is_whitespace)
        && (class.ends_with("Exception") || class.ends_with("Error"));
    is_class.then(|| &line[class.rfind('.').map_or(0, |dot| dot + 1)..])
}

fn shortened(line: &str) -> String {
    let printable = line.chars().filter(|c| c.is_ascii_graphic() || *c == ' ');
    printable.take(WIDTH).collect::<String>().trim().to_owned()
}
