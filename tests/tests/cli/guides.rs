//! The task pages of the manual. A shell runs each command that has a prompt, and the command has
//! to print what the page shows.
//!
//! - `$ cat FILE` creates the file from the lines below it.
//! - A name before the `$` is a machine, for which a folder stands.
//! - In the output, `…` is any text, or on a line of its own any lines.
//! - A command has to succeed, unless `echo $?` follows it.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;
use std::process::Command;

use krabka_format_tests::forms::{Form, binary};
use krabka_format_tests::golden::{node_state, shell, unpack};
use krabka_format_tests::suite::{Context, Suite};

const REPOSITORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");

/// The pages in `docs/`. [`prepare`] has the disks with which each begins.
const PAGES: [&str; 9] = [
    "ONE-NODE",
    "THREE-NODES",
    "CHECK",
    "DOCTOR",
    "RESTORE",
    "UPGRADE-KAFKA",
    "INSPECT",
    "KUBERNETES",
    "KRABKA",
];

/// The folder of the commands whose prompt names no machine.
const HERE: &str = "here";

/// Stand-ins for the programs that reach another machine.
const NETWORK: &str = r#"
ssh() { (cd "$ROOT/$1" && shift && "$@"); }
place() { case $1 in *:*) echo "$ROOT/${1%:*}/${1#*:}" ;; *) echo "$1" ;; esac; }
scp() { cp "$1" "$(place "$2")" "$(place "$3")"; }
"#;

pub(crate) fn cases(suite: Suite) -> Suite {
    PAGES.into_iter().fold(suite, |suite, page| {
        let name = page.to_lowercase().replace('-', "_");
        suite.case_in(
            &[Form::Native],
            "a shell runs the installed program",
            &format!("task_page_shows_what_its_commands_print_{name}"),
            move |context| follow(context, page),
        )
    })
}

/// A command of a page, with the lines below it.
struct Step {
    machine: String,
    command: String,
    shown: Vec<String>,
}

/// Splits a line with a prompt into the machine and the command.
pub(crate) fn prompted(line: &str) -> Option<(&str, &str)> {
    let (machine, command) = line.trim_start().split_once("$ ")?;
    let is_name = machine
        .chars()
        .all(|one| one.is_ascii_alphanumeric() || one == '-');
    is_name.then_some((machine, command))
}

fn steps(page: &str) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    // The indent of the block that is being read.
    let mut block = None;
    for line in page.lines().filter(|line| !line.is_empty()) {
        let text = line.trim_start();
        let indent = line.len() - text.len();
        block = block.filter(|block| indent >= *block);
        if let Some((machine, command)) = prompted(line) {
            block = Some(indent);
            steps.push(Step {
                machine: if machine.is_empty() { HERE } else { machine }.to_owned(),
                command: command.to_owned(),
                shown: Vec::new(),
            });
        } else if let (Some(_), Some(step)) = (block, steps.last_mut()) {
            if step.command.ends_with('\\') {
                step.command = format!("{}\n{text}", step.command);
            } else {
                step.shown.push(text.to_owned());
            }
        }
    }
    steps
}

/// Creates the disks of a page, and returns the commands that it leaves to earlier pages.
fn prepare(context: &Context, page: &str) -> &'static str {
    context.create(HERE);
    let here = context.dir().join(HERE);
    match page {
        "CHECK" => {
            return r#"
                for name in compose.yaml kafka.env; do cp "$REPOSITORY/tests/data/compose/$name" .; done
                cp -r "$REPOSITORY/tests/data/manifests" k8s
            "#;
        }
        "DOCTOR" => {
            node_state("partition-metadata-missing", &here);
            unpack("quorums/three-leader-killed.tar.gz", &here);
            unpack("kept-logs.tar.gz", context.dir());
            shell("cp ../processes-4.4.0/other-node.* server.log", &here);
        }
        "RESTORE" => {
            unpack("restores/stale-restart-4.1.1.tar.gz", context.dir());
            let place =
                "mkdir -p node-1 node-2 node-3/var/lib/kafka; mv n3 node-3/var/lib/kafka/data";
            shell(place, context.dir());
        }
        "UPGRADE-KAFKA" => unpack("used-disks/up39-smallseg.tar.gz", &here),
        "INSPECT" => node_state("clean", &here),
        "KUBERNETES" => {
            return r#"
                cp "$REPOSITORY/deploy/compose.yaml" "$(command -v kafka-storage)" .
                sed -n '/umask 077/,/^#   END/s/^#   //p' compose.yaml | sh -e
                id() { krabka-format random-uuid; }
                CLUSTER_ID=$(id) VOTERS="1@c1:9093:$(id),2@c2:9093:$(id),3@c3:9093:$(id)"
            "#;
        }
        _ => {}
    }
    ""
}

/// Returns the text of a page, with relative paths for its log directories.
fn text_of(page: &str) -> String {
    let path = Path::new(REPOSITORY).join(format!("docs/{page}.md"));
    let text = fs::read_to_string(path).expect("the page is there");
    text.replace("/var/lib/", "var/lib/")
        .replace(" /data/node", " data/node")
}

/// Returns one script for all steps, since a step may use the variables of an earlier one. The
/// output and the exit code of step N go to `out/N` and `out/N.code`.
fn script(context: &Context, steps: &[Step]) -> String {
    let mut script = String::new();
    for (number, step) in steps.iter().enumerate() {
        let Step {
            machine, command, ..
        } = step;
        context.create(machine);
        if let Some(file) = step.command.strip_prefix("cat ") {
            context.write(&format!("{machine}/{file}"), step.shown.join("\n") + "\n");
        }
        writeln!(
            script,
            "HOME=$ROOT/{machine}; cd; (exit \"${{code:-0}}\")\n\
             {{ {command}\n}} >\"$ROOT/running\" 2>&1; code=$?\n\
             mv \"$ROOT/running\" \"$ROOT/out/{number}\"; echo $code >\"$ROOT/out/{number}.code\""
        )
        .expect("a string grows");
    }
    script
}

fn follow(context: &Context, page: &str) {
    let steps = steps(&text_of(page));
    assert!(steps.len() > 1, "{page} has no commands");
    let earlier = prepare(context, page);
    context.create("out");
    let script = format!("{NETWORK}{earlier}\n{}", script(context, &steps));
    let programs = binary().parent().expect("a folder").display().to_string();
    let path = std::env::var("PATH").expect("a shell needs it");
    let output = Command::new("sh")
        .args(["-uc", &script])
        .current_dir(context.path(HERE))
        .env_clear()
        .env("PATH", format!("{programs}:{path}"))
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
        let text = read("").expect("the step has run");
        let lines = text.lines().map(str::trim);
        let printed: Vec<&str> = lines.filter(|line| !line.is_empty()).collect();
        let Step { command, shown, .. } = step;
        assert!(lines_fit(shown, &printed), "{command}\n{shown:#?}\n{text}");
        let next = steps.get(number + 1);
        if next.is_none_or(|next| next.command != "echo $?") {
            assert_eq!(read(".code").expect("it has ended"), "0\n", "{command}");
        }
    }
}

fn lines_fit(shown: &[String], printed: &[&str]) -> bool {
    match shown {
        [] => printed.is_empty(),
        [gap, rest @ ..] if gap == "…" => {
            (1..=printed.len()).any(|skipped| lines_fit(rest, &printed[skipped..]))
        }
        [line, rest @ ..] => printed
            .split_first()
            .is_some_and(|(first, later)| line_fits(line, first) && lines_fit(rest, later)),
    }
}

fn line_fits(shown: &str, printed: &str) -> bool {
    let Some((start, rest)) = shown.split_once('…') else {
        return shown == printed;
    };
    printed.strip_prefix(start).is_some_and(|later| {
        let mut ends = (1..=later.len()).filter_map(|skipped| later.get(skipped..));
        ends.any(|end| line_fits(rest, end))
    })
}
