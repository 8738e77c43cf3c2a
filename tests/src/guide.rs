//! Runs the commands of a page in `docs/guide`, and compares their output with the page.
//!
//! - `$ cat FILE` creates the file from the lines below it.
//! - Names before the `$`, separated by commas, are hosts. Each host is a directory.
//! - In the output, `…` matches any text, and on a line of its own any lines.
//! - A command must succeed, unless `echo $?` follows it.

use std::fmt::Write as _;
use std::fs;
use std::process::Command;

use crate::environment::without_note_for_root;
use crate::forms::binary;
use crate::suite::Context;

const REPOSITORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");

/// The directory for commands whose prompt has no host.
pub const WORKSTATION: &str = "workstation";

/// Local replacements for the programs that reach another host.
const FAKE_NETWORK: &str = r#"
ssh() { (cd "$ROOT/$1" && shift && "$@"); }
place() { case $1 in *:*) echo "$ROOT/${1%:*}/${1#*:}" ;; *) echo "$1" ;; esac; }
scp() { flag=--; [ $# = 2 ] || { flag=$1; shift; }; cp "$flag" "$(place "$1")" "$(place "$2")"; }
"#;

/// A command of a page, with the lines below it.
#[derive(Clone)]
struct Step {
    host: String,
    command: String,
    expected: Vec<String>,
}

impl Step {
    fn from_prompt(line: &str) -> Option<Self> {
        let (host, command) = line.trim_start().split_once("$ ")?;
        let is_host = host
            .chars()
            .all(|character| character.is_ascii_alphanumeric() || "-,".contains(character));
        is_host.then(|| Self {
            host: if host.is_empty() { WORKSTATION } else { host }.to_owned(),
            command: command.to_owned(),
            expected: Vec::new(),
        })
    }

    fn per_host(&self) -> impl Iterator<Item = Self> {
        self.host.split(',').map(|host| Self {
            host: host.to_owned(),
            ..self.clone()
        })
    }
}

/// Returns whether the text starts with a shell prompt.
pub fn has_prompt(text: &str) -> bool {
    Step::from_prompt(text).is_some()
}

/// Reads a guide, and makes its log directories relative to each host's directory.
pub fn read(name: &str) -> String {
    let text = fs::read_to_string(format!("{REPOSITORY}/docs/guide/{name}.md")).expect(name);
    // Paths in YAML are inside containers, and stay absolute.
    let localize = |line: &str| {
        if line.contains("LOG_DIRS: ") || line.contains("volumes: ") {
            line.to_owned()
        } else {
            line.replace("/var/lib/", "var/lib/")
        }
    };
    text.split_inclusive('\n').map(localize).collect()
}

/// Returns the text below a second-level heading.
pub fn section<'a>(page: &'a str, heading: &str) -> &'a str {
    let mut sections = page.split("\n## ");
    let found = sections.find(|section| section.lines().next() == Some(heading));
    found.expect(heading)
}

fn steps(page: &str) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    let mut block_indent = None;
    for line in page.lines().filter(|line| !line.is_empty()) {
        let indent = line.len() - line.trim_start().len();
        block_indent = block_indent.filter(|block| indent >= *block);
        if let Some(step) = Step::from_prompt(line) {
            block_indent = Some(indent);
            steps.push(step);
        } else if let (Some(indent), Some(step)) = (block_indent, steps.last_mut()) {
            if step.command.ends_with('\\') {
                step.command = format!("{}\n{line}", step.command);
            } else {
                step.expected.push(line[indent..].to_owned());
            }
        }
    }
    steps.iter().flat_map(Step::per_host).collect()
}

/// Returns one script for all steps, since a step may use the variables of an earlier one. The
/// output and the exit code of step N go to `out/N` and `out/N.code`.
fn script(context: &Context, steps: &[Step]) -> String {
    let mut script = String::new();
    for (number, step) in steps.iter().enumerate() {
        let Step { host, command, .. } = step;
        context.create(host);
        if let Some(file) = step.command.strip_prefix("cat ") {
            // A later step may show another version of the file.
            context.write(
                &format!("out/{number}.file"),
                step.expected.join("\n") + "\n",
            );
            let copy = format!(r#"cp "$ROOT/out/{number}.file" "$ROOT/{host}/{file}""#);
            writeln!(script, "{copy}").expect("a string write");
        }
        writeln!(
            script,
            "HOME=$ROOT/{host}; cd; (exit \"${{code:-0}}\")\n\
             {{ {command}\n}} >\"$ROOT/running\" 2>&1; code=$?\n\
             mv \"$ROOT/running\" \"$ROOT/out/{number}\"; echo $code >\"$ROOT/out/{number}.code\""
        )
        .expect("a string write");
    }
    script
}

/// Runs the shell commands in `setup`, and then the commands of `page`.
pub fn run_guide(context: &Context, page: &str, setup: &str) {
    let steps = steps(page);
    assert!(steps.len() > 1, "no commands in: {page}");
    context.create(WORKSTATION);
    context.create("out");
    let script = format!("{FAKE_NETWORK}{setup}\n{}", script(context, &steps));
    let bin_directory = binary()
        .parent()
        .expect("a directory")
        .display()
        .to_string();
    let path = std::env::var("PATH").expect("a shell needs it");
    let output = Command::new("sh")
        .args(["-uc", &script])
        .current_dir(context.path(WORKSTATION))
        .env_clear()
        .env("PATH", format!("{bin_directory}:{path}"))
        .env("ROOT", context.dir())
        .env("REPOSITORY", REPOSITORY)
        .output()
        .expect("a shell starts");
    assert!(
        output.status.success() && output.stderr.is_empty(),
        "{output:?}"
    );

    for (number, step) in steps.iter().enumerate() {
        let read = |end: &str| fs::read_to_string(context.path(&format!("out/{number}{end}")));
        let text = without_note_for_root(&read("").expect("the step has run"));
        let lines = text.lines().map(str::trim);
        let actual: Vec<&str> = lines.filter(|line| !line.is_empty()).collect();
        let Step {
            command, expected, ..
        } = step;
        assert!(
            lines_match(expected, &actual),
            "{command}\n{expected:#?}\n{text}"
        );
        let next = steps.get(number + 1);
        if next.is_none_or(|next| next.command != "echo $?") {
            assert_eq!(read(".code").expect("an exit code"), "0\n", "{command}");
        }
    }
}

fn lines_match(expected: &[String], actual: &[&str]) -> bool {
    match expected {
        [] => actual.is_empty(),
        [ellipsis, rest @ ..] if ellipsis.trim() == "…" => {
            (1..=actual.len()).any(|skipped| lines_match(rest, &actual[skipped..]))
        }
        [line, rest @ ..] => actual.split_first().is_some_and(|(first, later)| {
            line_matches(line.trim(), first) && lines_match(rest, later)
        }),
    }
}

fn line_matches(expected: &str, actual: &str) -> bool {
    let Some((start, rest)) = expected.split_once('…') else {
        return expected == actual;
    };
    actual.strip_prefix(start).is_some_and(|later| {
        let mut ends = (1..=later.len()).filter_map(|skipped| later.get(skipped..));
        ends.any(|end| line_matches(rest, end))
    })
}
