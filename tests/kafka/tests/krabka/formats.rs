//! A broker starts and serves records after a format in each form, quorum mode and level.

use krabka_format_tests::command_line::{CLUSTER, run_line};
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;
use serde_json::json;

use crate::broker::{ALONE, Broker};
use crate::ledger::Ledger;

trials!(
    each_form_formats_a_node_with_its_levels,
    a_broker_and_a_joiner_find_a_controller,
    krabka_accepts_nesting_but_not_two_paths,
);

const STANDALONE: &str = "--standalone --controller-listener 127.0.0.1:9093";

fn format(context: &Context, flags: &str) {
    let line = format!("--krabka-version 1.2.0 --strict -t {CLUSTER} {flags}");
    run_line(context, &line).assert_code(0);
}

fn each_form_formats_a_node_with_its_levels() {
    let cases = [
        (Form::Native, STANDALONE, "", [33, 0]),
        (Form::Sandboxed, "", "-f krabka.version=3", [33, 3]),
        (
            Form::Node,
            STANDALONE,
            "-r 3.9 -f krabka.version=1",
            [21, 1],
        ),
        (Form::Wasmtime, "", "-r 3.3", [7, 0]),
    ];
    let home = Context::new(Form::Native);
    for (form, quorum, flags, [metadata, own]) in cases {
        let context = Context::new(form);
        let directories = "--metadata-log-dir @/m --log-dir @/a,@/b";
        format(
            &context,
            &format!("--node-id 1 {directories} {quorum} {flags}"),
        );
        let directories = "--metadata-log-dir m --log-dir a --extra-log-dirs b";
        let _node =
            Broker::with_flags(context.dir(), "1", &format!("{directories} {ALONE}")).ready();
        let mut ledger = Ledger::new(home.dir(), "127.0.0.1:9092");
        ledger.create_topic(&[&[1], &[1]]);
        ledger.extend_and_check();
        let levels = ledger.call("describeFeatures", json!({}));
        assert_eq!(levels["metadata.version"], metadata, "{form}");
        assert_eq!(levels["krabka.version"].as_i64().unwrap_or(0), own);
        assert_eq!(levels["kraft.version"] == 1, quorum == STANDALONE);
        run_line(&home, &doctor_line(&context, ["m", "a", "b"])).assert_code(0);
    }
}

fn doctor_line<const N: usize>(context: &Context, directories: [&str; N]) -> String {
    format!(
        "doctor {}",
        directories.map(|it| context.path(it)).join(" ")
    )
}

fn a_broker_and_a_joiner_find_a_controller() {
    let context = Context::new(Form::Native);
    format(&context, &format!("--node-id 1 --log-dir @/1 {STANDALONE}"));
    format(&context, "--node-id 2 --log-dir @/2 -N");
    format(&context, "--node-id 3 --log-dir @/3 -N");
    let start = |id: u32, flags: &str| {
        let flags = format!(
            "--broker-id {id} --log-dir {id} --listen-addr 127.0.0.1:9{id}92 {flags} {ALONE} \
             --controller-bootstrap-servers 127.0.0.1:9093"
        );
        Broker::with_flags(context.dir(), &id.to_string(), &flags).ready()
    };
    let controller = start(1, "--process-roles controller");
    let broker = start(2, "--process-roles broker");
    let joiner = start(
        3,
        "--controller-listen-addr 127.0.0.1:9393 --controller-auto-join",
    );
    let mut ledger = Ledger::new(context.dir(), "127.0.0.1:9292");
    ledger.create_topic(&[&[2, 3]]);
    ledger.wait_for_voter(3, &context.meta_properties("3")["directory.id"]);
    ledger.extend_and_check();
    drop((controller, broker, joiner));
    for node in ["1", "2", "3"] {
        run_line(&context, &doctor_line(&context, [node])).assert_code(0);
    }
    run_line(&context, "quorum @/1 @/2 @/3").assert_code(0);
}

fn krabka_accepts_nesting_but_not_two_paths() {
    let context = Context::new(Form::Native);
    format(
        &context,
        &format!("--node-id 1 --log-dir @/d,@/d/inner {STANDALONE}"),
    );
    let start =
        |flags| Broker::with_flags(context.dir(), "1", &format!("--log-dir d {flags} {ALONE}"));
    let node = start("--extra-log-dirs d/inner").ready();
    let mut ledger = Ledger::new(context.dir(), "127.0.0.1:9092");
    ledger.create_topic(&[&[1], &[1], &[1]]);
    ledger.extend_and_check();
    node.stop();
    run_line(&context, "doctor @/d @/d/inner").assert_code(0);

    std::os::unix::fs::symlink("d", context.path("link")).unwrap();
    let log = start("--extra-log-dirs link").failed();
    assert!(log.contains("Duplicate directory ID"), "{log}");
    run_line(&context, "doctor @/d @/link @/d/inner").assert_stdout_contains("fails\n");
}
