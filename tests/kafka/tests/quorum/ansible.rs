//! Runs the Ansible task of `docs/guide/format.md` as root, and then the node as another user.
#![allow(
    clippy::disallowed_methods,
    reason = "the test prepares the host that Ansible manages"
)]

use std::env;
use std::path::Path;
use std::process::{Command, Stdio};

use krabka_format_kafka_tests::cluster::Settings;
use krabka_format_tests::forms::{Form, binary, require_root};
use krabka_format_tests::golden::shell;
use krabka_format_tests::guide;
use krabka_format_tests::suite::Context;
use krabka_format_tests::tools::report_missing;
use krabka_format_tests::volumes::User;

use crate::format_guide::free_address;
use crate::login;

const KAFKA_USER: u32 = 1000;
const TOOL_SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scripts/pinned-tool");

/// Returns the task, with the test's directory in place of `/etc/kafka`.
fn documented_task(context: &Context) -> String {
    let page = guide::read("format");
    let section = guide::section(&page, "Format with Ansible");
    let block = section.split("```").nth(1).expect("a code block");
    let task = block.strip_prefix("yaml\n").expect("YAML");
    task.replace("/etc/kafka", &context.path("etc"))
}

/// Returns the guide's single node with the keys for a login, on the test's own ports.
fn documented_settings(context: &Context) -> Settings {
    let mut settings = Settings::combined(1, context.dir());
    let page = guide::read("format")
        .replace("localhost:9092", &settings.client_address())
        .replace("localhost:9093", &settings.controller_address())
        .replace("localhost:9094", &free_address());
    for key in settings.properties().clone().keys() {
        settings.unset(key);
    }
    for heading in ["A single node", "Format with Ansible"] {
        let lines = guide::section(&page, heading).lines().map(str::trim);
        let pairs = lines.filter_map(|line| line.split_once('='));
        for (key, value) in pairs.filter(|(key, _)| !key.contains(' ')) {
            settings.set(key, value);
        }
    }
    settings
}

#[track_caller]
fn stdout_of(command: &mut Command) -> String {
    let output = command.stdin(Stdio::null()).output().unwrap();
    let stdout = String::from_utf8_lossy(&output.stdout);
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}\n{stdout}\n{stderr}");
    stdout.trim_end().to_owned()
}

fn run_playbook(context: &Context) -> String {
    let ansible = stdout_of(Command::new(TOOL_SCRIPT).arg("ansible-playbook"));
    // Ansible would otherwise take the newest Python in `PATH`, even one that does not start.
    let python = Path::new(&ansible).with_file_name("python3");
    let programs = binary().with_file_name("");
    let path = format!("{}:{}", programs.display(), env::var("PATH").unwrap());
    stdout_of(
        Command::new(ansible)
            .args(["--inventory=localhost,", "--connection=local", "play.yaml"])
            .current_dir(context.dir())
            .env("PATH", path)
            .env("ANSIBLE_PYTHON_INTERPRETER", python)
            .env("LC_ALL", "C.UTF-8")
            .env("ANSIBLE_HOME", context.path("ansible"))
            .env("ANSIBLE_REMOTE_TEMP", context.path("ansible/remote")),
    )
}

#[test]
fn the_task_formats_once_for_the_user_of_the_node() {
    if require_root("Ansible formats as root").is_err() {
        return report_missing("root");
    }
    let context = Context::new(Form::Native);
    shell(
        &format!("chmod 755 .; install -d -o {KAFKA_USER} -g {KAFKA_USER} -m 750 home volume"),
        context.dir(),
    );
    let mut settings = documented_settings(&context);
    settings.log_directories(&[&context.path("volume/data")]);
    settings.write();
    context.write(
        "etc/users.scram",
        "SCRAM-SHA-512=[name=admin,password=admin-secret]\n",
    );
    shell(
        "chmod 600 etc/users.scram; mv node-1.properties etc/server.properties",
        context.dir(),
    );
    context.write("task.yaml", documented_task(&context));
    context.write(
        "play.yaml",
        "[{hosts: all, gather_facts: false, tasks: [import_tasks: task.yaml]}]\n",
    );

    for state in ["changed: [localhost]", "ok: [localhost]"] {
        let output = run_playbook(&context);
        assert!(output.contains(state), "{output}");
    }

    login::assert_admin_logs_in(&settings, User::alone(KAFKA_USER), context.dir());
}
