//! Tests the exit codes of all commands, and the `exitCode` of their JSON results.

use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, schema};
use serde_json::{Value, json};

use crate::usability::{CONFIG, run};

/// Each row has an exit code, a schema and a command. `K` stands for the Kafka version, and `T` for
/// the cluster id. The rows run in order.
const COMMANDS: &str = "\
0 report K T --node-id 1 --log-dir new --dry-run
0 report K T --node-id 1 --log-dir new
2 report K T --node-id x --log-dir absent
3 report K T --node-id 1 --log-dir d1
4 report K T --node-id 1 --log-dir absent -I 1@a
5 report K T --node-id 1 --log-dir absent -f unknown=1
0 info info -c config K
1 info info absent
2 info info d1 K
3 info info foreign
4 info info -c absent
0 doctor doctor d1 d2 K
1 doctor doctor absent
2 doctor doctor server.log --deep
2 doctor doctor server.log --broker kafka
3 doctor doctor d1 d2 --node-id 2
4 doctor doctor server.log K
0 quorum quorum d1
2 quorum quorum
3 quorum quorum absent
4 quorum quorum -c absent
0 check check config K
2 check check --unknown
3 check check duplicate-ids
4 check check absent
5 check check unknown-feature
0 verify dump --verify d1
3 verify dump --verify 00000000000000000000.log
4 verify dump --verify absent
0 state dump --state d1
3 state dump --state 00000000000000000000.log
4 state dump --state d1 absent
0 topics dump --topics d1
3 topics dump --topics 00000000000000000000.log
4 topics dump --topics d1 absent
0 explain explain cluster-id-mismatch
0 explain explain formatter/no-first-voters
2 explain explain nothing
0 initial-controllers initial-controllers 1@c1:9093
2 initial-controllers initial-controllers
3 initial-controllers initial-controllers config
4 initial-controllers initial-controllers absent
0 random-uuid random-uuid
2 random-uuid random-uuid --count x
0 version-mapping version-mapping K
2 version-mapping version-mapping --kafka-version x
5 version-mapping version-mapping -r 9.9
0 feature-dependencies feature-dependencies -f share.version=1 K
2 feature-dependencies feature-dependencies
5 feature-dependencies feature-dependencies -f kraft.version=1 -f share.version=1 --kafka-version 3.9
2 repair repair d1
2 restore restore plan";

const NATIVE_COMMANDS: &str = "\
3 repair repair --finding 99a00af3 d1 d2
4 repair repair --finding 99a00af3 -c absent
3 restore restore plan absent
4 restore restore collect kit -c absent K
0 report kafka-storage format -c config K T -g
1 report kafka-storage format -c config K T
1 report kafka-storage format -c absent K T
1 report kafka-storage format
0 info kafka-storage info -c config
1 info kafka-storage info -c absent
2 doctor kafka-storage doctor
4 check kafka-storage check absent
0 random-uuid kafka-storage random-uuid
0 version-mapping kafka-storage version-mapping K
1 version-mapping kafka-storage version-mapping -r 9.9
0 feature-dependencies kafka-storage feature-dependencies -f group.version=1
1 feature-dependencies kafka-storage feature-dependencies -f unknown=1";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            have_kafkas_feature_levels,
            have_the_requested_ids_and_explanations
        ]
    )
    .case("have_the_exit_code", |context| {
        check_rows(context, COMMANDS);
    })
    .case_in(
        &[Form::Native],
        "the sandbox refuses these commands",
        "of_native_commands_have_the_exit_code",
        |context| check_rows(context, NATIVE_COMMANDS),
    )
}

fn check_rows(context: &Context, rows: &str) {
    let expand = |line: &str| {
        line.replace('K', "--kafka-version 4.3.1")
            .replace('T', &format!("-t {CLUSTER}"))
    };
    context.write("config", CONFIG);
    context.write("foreign/file", "");
    context.write("server.log", "");
    context.write("00000000000000000000.log", [0xff; 100]);
    context.write("duplicate-ids", "--node-id 1 --log-dir d\n".repeat(2));
    context.write("unknown-feature", "--node-id 1 --log-dir d -f unknown=1");
    run(context, &expand("K T --node-id 1 --log-dir d1,d2")).assert_code(0);
    for row in rows.lines() {
        let (exit_code, rest) = row.split_once(' ').unwrap();
        let (schema_name, command) = rest.split_once(' ').unwrap();
        let exit_code = exit_code.parse().unwrap();
        let result = run_json(context, &expand(command), exit_code);
        assert_eq!(result["exitCode"], exit_code, "{row}");
        schema::assert_valid(schema_name, &result);
    }
}

fn run_json(context: &Context, command: &str, exit_code: i32) -> Value {
    let output = run(context, &format!("{command} --json"));
    serde_json::from_str(&output.assert_code(exit_code).stdout).expect(command)
}

fn have_kafkas_feature_levels(context: &Context) {
    let mapping = run_json(context, "version-mapping --kafka-version 4.0.0", 0);
    assert_eq!(mapping["metadataVersion"], "4.0-IV3");
    let levels = json!({
        "metadata.version": 25, "kraft.version": 1, "transaction.version": 2, "group.version": 1,
        "eligible.leader.replicas.version": 0,
    });
    assert_eq!(mapping["features"], levels);
    let command = "feature-dependencies -f group.version=1 -f eligible.leader.replicas.version=1";
    let dependencies = json!([
        {"feature": "group.version", "level": 1, "requires": {}},
        {"feature": "eligible.leader.replicas.version", "level": 1, "requires": {"metadata.version": 23}},
    ]);
    assert_eq!(run_json(context, command, 0)["dependencies"], dependencies);
}

fn have_the_requested_ids_and_explanations(context: &Context) {
    let ids = &run_json(context, "random-uuid --count 2", 0)["ids"];
    assert_eq!(ids.as_array().unwrap().len(), 2);
    assert_ne!(ids[0], ids[1]);
    for (key, name) in [
        ("code", "cluster-id-mismatch"),
        ("rule", "formatter/no-first-voters"),
    ] {
        let explained = run_json(context, &format!("explain {name}"), 0);
        assert_eq!(explained[key], name);
        assert_ne!(explained["meaning"], "");
        assert_ne!(explained["advice"], "");
    }
}
