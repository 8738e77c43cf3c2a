//! Runs the examples of the documentation in a shell.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::forms::{Form, binary};
use krabka_format_tests::golden;
use krabka_format_tests::guide::has_prompt;
use krabka_format_tests::suite::{Context, Suite};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite.case_in(
        &[Form::Native],
        "a shell runs the installed program",
        "the_examples_of_the_documents_succeed",
        the_examples_of_the_documents_succeed,
    )
}

/// The documents whose examples read a log directory that has been in use.
const NEED_A_METADATA_LOG: [&str; 2] = ["docs/reference/cli.md", "docs/reference/dump.md"];

fn the_examples_of_the_documents_succeed(context: &Context) {
    let repository = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    context.create("bin");
    symlink(binary(), context.path("bin/krabka-format")).unwrap();
    let mut count = 0;
    for (number, document) in document_paths(&repository).into_iter().enumerate() {
        let text = fs::read_to_string(repository.join(&document)).unwrap();
        let examples = examples(&text);
        count += examples.len();
        let directory = number.to_string();
        context.create(&directory);
        if NEED_A_METADATA_LOG.contains(&document.as_str()) {
            create_used_log_directory(context, &format!("{directory}/data"));
        }
        if document == "docs/reference/check.md" {
            for name in ["compose.yaml", "kafka.env"] {
                let bytes = golden::bytes(&format!("compose/{name}"));
                context.write(&format!("{directory}/{name}"), bytes);
            }
            let overlay = "services:\n  one:\n    mem_limit: 2g\n";
            context.write(&format!("{directory}/compose.prod.yaml"), overlay);
        }
        // All examples run as one script, because an example may use the
        // variables of an earlier example.
        run_examples(context, &directory, &document, &examples.concat());
    }
    assert!(count >= 4, "{count} examples");
}

/// Returns the paths of the documents, relative to the repository.
fn document_paths(repository: &Path) -> Vec<String> {
    let paths = ["docs/guide", "docs/reference", "docs/internals"]
        .into_iter()
        .flat_map(|directory| {
            let entries = fs::read_dir(repository.join(directory)).expect(directory);
            entries.map(move |entry| {
                PathBuf::from(directory).join(entry.expect("an entry").file_name())
            })
        });
    let mut paths: Vec<String> = paths
        .filter(|path| path.extension().is_some_and(|extension| extension == "md"))
        .map(|path| path.to_str().expect("UTF-8").to_owned())
        .collect();
    paths.push("README.md".to_owned());
    paths.sort_unstable();
    paths
}

/// Returns the indented blocks.
pub(crate) fn blocks(text: &str) -> Vec<String> {
    let mut blocks = vec![String::new()];
    for line in text.lines() {
        match line.strip_prefix("    ") {
            Some(code) => {
                let block = blocks.last_mut().unwrap();
                block.push_str(code.trim_start());
                block.push('\n');
            }
            None if line.is_empty() => {}
            None => blocks.push(String::new()),
        }
    }
    blocks.retain(|block| !block.is_empty());
    blocks
}

/// Returns the indented blocks that run the program. Leaves out a block that begins with a prompt
/// or a dash, because it shows output or a configuration. `guides.rs` runs those of the guides.
fn examples(text: &str) -> Vec<String> {
    let mut blocks = blocks(text);
    blocks.retain(|block| {
        let runs =
            |line: &str| line.starts_with("krabka-format ") || line.contains("$(krabka-format ");
        !block.starts_with('-') && !has_prompt(block) && block.lines().any(runs)
    });
    blocks
}

/// Formats a log directory, and adds the metadata log of a node that has run.
fn create_used_log_directory(context: &Context, directory: &str) {
    let path = context.path(directory);
    let flags = ["--node-id=1", "--cluster-id", CLUSTER, "--log-dir", &path];
    context.run(&flags).assert_code(0);
    let segment = "00000000000000000000.log";
    let bytes = golden::bytes(&format!("metadata-logs/4.2.0/{segment}"));
    context.write(
        &format!("{directory}/__cluster_metadata-0/{segment}"),
        bytes,
    );
}

/// Runs examples with their paths below `directory`. Leaves out the programs after a pipe, and
/// examples that run until the user stops them.
fn run_examples(context: &Context, directory: &str, document: &str, examples: &str) {
    let data = context.path(&format!("{directory}/data"));
    let lines = examples.lines().filter(|line| !line.contains(" --follow "));
    let script: String = lines
        .map(|line| match line.split_once(" | ") {
            Some((command, _)) => format!("{command}\n"),
            None => format!("{line}\n"),
        })
        .collect();
    let script = script
        .replace("/var/lib/kafka/data", "/data")
        .replace("METADATA_LOG_DIR", "/data")
        .replace(" /data", &format!(" {data}"));
    let path = std::env::var("PATH").expect("a shell needs it");
    let output = Command::new("sh")
        .args(["-euc", &script])
        .current_dir(context.path(directory))
        .env("PATH", format!("{}:{path}", context.path("bin")))
        .envs([("NODE_ID", "1"), ("CLUSTER_ID", CLUSTER)])
        .output()
        .expect("a shell starts");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{document}:\n{script}\n{errors}");
}
