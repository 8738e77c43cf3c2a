//! Tests which files `check .` finds in a repository, and how it groups them into clusters.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use krabka_format_tests::random::Random;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::tools::skip_without;
use serde_json::{Value, json};

const ONE_REPLICA: &str = "offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
";

/// Kafka refuses this line: `Not a number of type INT`.
pub(crate) const INVALID_LINE: &str = "num.partitions=many\n";

/// Returns the file of node `id` among the voters 1 to `voters`, at `HOST1` and so on.
pub(crate) fn properties(id: usize, voters: usize, host: &str) -> String {
    let voters: Vec<String> = (1..=voters)
        .map(|id| format!("{id}@{host}{id}:9093"))
        .collect();
    format!(
        "process.roles=broker,controller\nnode.id={id}\ncontroller.quorum.voters={}\n\
         listeners=PLAINTEXT://{host}{id}:9092,CONTROLLER://{host}{id}:9093\n\
         controller.listener.names=CONTROLLER\nlog.dirs=/var/lib/kafka/data\n{ONE_REPLICA}",
        voters.join(",")
    )
}

fn variables(properties: &str, indent: &str) -> String {
    let mut lines = String::new();
    for (key, value) in properties.lines().filter_map(|line| line.split_once('=')) {
        let name = key.replace('.', "_").to_uppercase();
        writeln!(lines, "{indent}KAFKA_{name}: \"{value}\"").unwrap();
    }
    lines
}

pub(crate) fn compose(more_keys: &str) -> String {
    format!(
        "services:\n  k1:\n    image: apache/kafka:4.1.1\n    \
         volumes: [\"data:/var/lib/kafka/data\"]\n    environment:\n{}volumes: {{data: {{}}}}\n",
        variables(&(properties(1, 1, "k") + more_keys), "      ")
    )
}

/// Returns a Service and a `ConfigMap` that do not mention Kafka, and a `StatefulSet` that needs both.
pub(crate) fn manifests(name: &str, replicas: usize, more_keys: &str) -> [String; 3] {
    let keys = format!(
        "process.roles=broker,controller\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093\n\
         controller.listener.names=CONTROLLER\nlog.dirs=/var/lib/kafka/data/node\n\
         controller.quorum.voters=0@{name}-0.{name}-nodes:9093,1@{name}-1.{name}-nodes:9093\n\
         {ONE_REPLICA}{more_keys}"
    );
    let variable = |line: &str| {
        let (name, value) = line.split_once(": ").unwrap();
        format!("        - {{name: {name}, value: {value}}}\n")
    };
    let env: String = variables(&keys, "").lines().map(variable).collect();
    let index = "\"metadata.labels['apps.kubernetes.io/pod-index']\"";
    [
        format!(
            "apiVersion: v1\nkind: Service\nmetadata:\n  name: {name}-nodes\nspec:\n  \
             clusterIP: None\n  publishNotReadyAddresses: true\n  selector: {{app: {name}}}\n  \
             ports: [{{name: controller, port: 9093}}]\n"
        ),
        format!(
            "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}-id\n\
             data: {{CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw}}\n"
        ),
        format!(
            "apiVersion: apps/v1\nkind: StatefulSet\nmetadata:\n  name: {name}\nspec:
  serviceName: {name}-nodes
  replicas: {replicas}
  podManagementPolicy: Parallel
  selector: {{matchLabels: {{app: {name}}}}}
  volumeClaimTemplates:
  - metadata: {{name: data}}
    spec: {{accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Gi}}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      securityContext: {{fsGroup: 1000}}
      containers:
      - name: kafka
        image: apache/kafka:4.1.1
        volumeMounts: [{{name: data, mountPath: /var/lib/kafka/data}}]
        envFrom: [{{configMapRef: {{name: {name}-id}}}}]
        env:
        - {{name: KAFKA_NODE_ID, valueFrom: {{fieldRef: {{fieldPath: {index}}}}}}}\n{env}"
        ),
    ]
}

pub(crate) fn check(home: &KafkaHome, arguments: &str) -> Value {
    let command = format!("timeout 100 krabka-format check --json {arguments}");
    let report = home.bash(&command).json();
    assert_valid("check", &report);
    report
}

/// Returns a line for each cluster, with its name, its verdict and its number of nodes.
fn verdicts(home: &KafkaHome, arguments: &str) -> Vec<String> {
    let report = check(home, arguments);
    let line = |cluster: &Value| {
        let text = |key: &str| cluster[key].as_str().unwrap().to_owned();
        format!("{} {} {}", text("name"), text("verdict"), cluster["nodes"])
    };
    let clusters = report["clusters"].as_array().into_iter().flatten();
    let mut lines: Vec<String> = clusters.map(line).collect();
    lines.sort();
    lines
}

#[test]
fn finds_each_kind_of_file_and_gives_each_cluster_a_verdict() {
    let home = KafkaHome::without_jars();
    home.write(
        "config/server.properties",
        properties(1, 1, "k") + INVALID_LINE,
    );
    home.write("config/client.properties", "bootstrap.servers=kafka:9092\n");
    home.write(".devcontainer/compose.yaml", compose(""));
    home.write("web/compose.yaml", "services: {db: {image: [}}");
    home.write("web/Chart.yaml", "name: web");
    let workflow = "jobs:\n  a:\n    steps:\n    - run: krabka-format check --strict .\n";
    home.write(".github/workflows/ci.yml", workflow);
    home.write("roles/server.properties.j2", "process.roles={{ roles }}\n");
    let [service, map, pods] = manifests("bus", 2, "");
    home.write("k8s/services/a.yaml", service);
    home.write("k8s/maps/a.yaml", map);
    home.write("k8s/pods/a.yaml", pods);
    assert_eq!(
        verdicts(&home, "."),
        [
            ".devcontainer/compose.yaml sound 1",
            "config/server.properties faulty 1",
            "k8s/pods/a.yaml sound 2",
            "roles/server.properties.j2 incomplete 0",
        ]
    );
    home.bash("krabka-format check --verbose .")
        .assert_output(2, "Cluster config/server.properties: 1 error.\n")
        .assert_output(
            2,
            "Cluster k8s/pods/a.yaml: 2 nodes checked, no errors found.\n",
        );
    home.bash("kafka-storage check --strict --exclude config/ --exclude '*.j2' .")
        .assert_output(0, "3 nodes checked: no errors found.");
}

#[test]
fn an_unused_config_map_is_listed_as_incomplete() {
    let home = KafkaHome::without_jars();
    home.write("compose.yaml", compose(""));
    let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n";
    home.write(
        "map.yaml",
        map.to_owned() + &variables(&properties(1, 1, "k"), "  "),
    );
    assert_eq!(
        verdicts(&home, "."),
        ["compose.yaml sound 1", "map.yaml incomplete 0"]
    );
}

#[test]
fn finds_an_overlay_of_kustomize_through_another() {
    let home = KafkaHome::without_jars();
    home.write("base/all.yaml", manifests("bus", 2, "").join("---\n"));
    home.write("base/kustomization.yaml", "resources: [all.yaml]");
    home.write("stage/kustomization.yaml", "resources: [../base]");
    assert_eq!(verdicts(&home, "."), ["base/all.yaml sound 2"]);
    let fewer = "resources: [../stage]\nreplicas: [{name: bus, count: 1}]";
    home.write("prod/kustomization.yaml", fewer);
    assert_eq!(verdicts(&home, "."), ["base/all.yaml incomplete 2"]);
}

#[test]
fn groups_properties_files_into_clusters() {
    let home = KafkaHome::without_jars();
    for stage in ["dev", "prod"] {
        for id in 1..=3 {
            let path = format!("{stage}/{id}/server.properties");
            home.write(&path, properties(id, 3, "k"));
        }
    }
    let valid = [
        "dev/1/server.properties sound 3",
        "prod/1/server.properties sound 3",
    ];
    assert_eq!(verdicts(&home, "."), valid);
    assert_eq!(verdicts(&home, "*/*/server.properties"), valid);
    home.write("prod/3/server.properties", properties(2, 3, "k"));
    let one_faulty = [valid[0], "prod/1/server.properties faulty 3"];
    assert_eq!(verdicts(&home, "."), one_faulty);
}

#[test]
fn files_belong_together_if_they_refer_to_the_same_controller() {
    let node = |role: &str, id: u32, listener: &str, quorum: &str| {
        format!(
            "process.roles={role}\nnode.id={id}\nlisteners={listener}\n\
             controller.listener.names=CONTROLLER\ncontroller.quorum.{quorum}\n"
        )
    };
    let controller = |quorum| node("controller", 1, "CONTROLLER://:9093", quorum);
    let broker = |quorum| node("broker", 2, "PLAINTEXT://:9092", quorum);
    let local = "voters=1@localhost:9093";
    let dynamic = "bootstrap.servers=localhost:9093";
    for (first, second, paths, clusters) in [
        // A mistyped port still refers to the voter, and so does another name of this machine.
        (
            controller("voters=1@c:9093"),
            broker("voters=1@c:9094"),
            ".",
            1,
        ),
        (controller(local), broker("voters=1@127.0.0.1:9093"), ".", 1),
        // Each of these files is a whole cluster.
        (controller(dynamic), controller(dynamic), ".", 2),
        (
            controller(local),
            controller("voters=1@c:9093"),
            "*.properties",
            2,
        ),
    ] {
        let home = KafkaHome::without_jars();
        home.write("a.properties", first);
        home.write("b.properties", &second);
        assert_eq!(verdicts(&home, paths).len(), clusters, "{second}");
    }
}

#[test]
fn finds_a_node_at_any_place_in_a_long_file() {
    let home = KafkaHome::without_jars();
    // The file is searched in blocks, and this key is its only sign of Kafka.
    let paddings = (32_750..32_772).chain([64_500, 100_000]);
    for padding in paddings.clone() {
        let text = format!("{}\nprocess.roles=x\n", "#".repeat(padding));
        home.write(&format!("{padding}/a.properties"), text);
    }
    assert_eq!(verdicts(&home, ".").len(), paddings.count());
}

/// `packaging/check-hooks` runs the hooks themselves, with pre-commit.
#[test]
fn the_command_of_the_hook_passes_a_repository_without_any_configuration() {
    let home = KafkaHome::without_jars();
    home.write("src/main.c", "int main() {}\n");
    let command = "kafka-storage check . --kafka-version 4.3.1";
    // Outside a repository, such a directory is probably the wrong one.
    home.bash(command)
        .assert_output(4, "no file here describes a Kafka node");
    home.write(".git/HEAD", "ref: refs/heads/main\n");
    home.bash(command)
        .assert_output(0, "no file here describes a Kafka node");
}

#[test]
fn a_directory_without_configurations_is_no_io_error() {
    let home = KafkaHome::without_jars();
    home.write("docs/README", "x\n");
    home.write("a/server.properties", properties(1, 1, "k"));
    for program in ["krabka-format", "kafka-storage"] {
        for (paths, text) in [("docs", "No node was checked"), ("docs a", "no file here")] {
            let output = home.bash(&format!("{program} check {paths} 2>&1"));
            output.assert_output(4, text);
            assert!(!output.stdout.contains("is a directory"), "{output:#?}");
        }
        home.bash(&format!(
            "{program} check docs a --ignore inputs/no-configuration"
        ))
        .assert_output(0, "1 node checked");
    }
}

/// A hook of an earlier release passes each changed file by name.
#[test]
fn excludes_a_named_file_by_its_directory() {
    let home = KafkaHome::without_jars();
    home.write("a/server.properties", properties(1, 1, "k"));
    home.write("vendor/b/server.properties", "process.roles=x\n");
    for (arguments, passes) in [
        ("--exclude vendor vendor/b/*", true),
        ("--exclude b/ ./vendor/b/*", true),
        ("--exclude /b vendor/b/*", false),
        ("--exclude vend vendor/b/*", false),
        (r#"--exclude "${PWD##*/}" $PWD/vendor/b/*"#, false),
    ] {
        let report = check(&home, &format!("a/* {arguments}"));
        assert_eq!(report["exitCode"] == 0, passes, "{arguments}");
    }
}

#[test]
fn counts_a_file_once() {
    let home = KafkaHome::without_jars();
    home.write("a/server.properties", properties(1, 1, "k"));
    home.bash("ln -s server.properties a/link.properties");
    for paths in [
        "a/* ./a/server.properties $PWD/a/server.properties",
        ". a a/*",
    ] {
        let report = check(&home, paths);
        assert_eq!([&report["nodes"], &report["exitCode"]], [1, 0], "{paths}");
    }
}

#[test]
fn checks_an_overlay_together_with_its_base() {
    let home = KafkaHome::without_jars();
    let overlay = |keys| {
        format!(
            "services:\n  k1:\n    environment:\n{}",
            variables(keys, "      ")
        )
    };
    home.write("compose.yaml", compose(""));
    home.write("compose.prod.yaml", overlay(INVALID_LINE));
    home.write("compose.web.yaml", "services: {web: {image: nginx}}");
    home.write("fix.yaml", overlay("num.partitions=3"));
    assert_eq!(
        verdicts(&home, "compose.yaml compose.prod.yaml"),
        ["compose.yaml + compose.prod.yaml faulty 1"]
    );
    assert_eq!(
        verdicts(&home, "compose.yaml compose.prod.yaml fix.yaml"),
        ["compose.yaml + compose.prod.yaml + fix.yaml sound 1"]
    );
    assert_eq!(
        verdicts(&home, "."),
        [
            "compose.yaml + compose.prod.yaml faulty 1",
            "compose.yaml + fix.yaml sound 1",
            "compose.yaml sound 1",
        ]
    );
    home.bash("rm fix.yaml; mv compose.prod.yaml compose.override.yaml");
    assert_eq!(verdicts(&home, "."), ["compose.yaml faulty 1"]);
}

#[test]
fn applies_gitignore_as_git_does() {
    if skip_without(&["git"]) {
        return;
    }
    let patterns = [
        "a",
        "/a",
        "a/",
        "a/b",
        "a/*",
        "a/**",
        "**/b",
        "a/**/c",
        "*.properties",
        "!a",
        "!b/",
        "!*/",
        "!x.properties",
        "?",
        "[a-b]",
        "[!a]",
        "b*/x.*",
        "\\!c",
        "#a",
        "c  ",
        "/*",
        "!/b",
        "**",
    ];
    let home = KafkaHome::without_jars();
    let mut random = Random::new(67);
    for directory in [
        "", "a/", "b/", "a/b/", "a/b/c/", "b/a/", "b/c/", "!c/", "bb/",
    ] {
        for name in ["x", "y"] {
            let keys = properties(1, 1, "k") + INVALID_LINE;
            home.write(&format!("r/{directory}{name}.properties"), keys);
        }
    }
    home.bash("git init -q r").assert_output(0, "");
    for _ in 0..40 {
        let mut gitignores = String::new();
        for path in ["r/.gitignore", "r/a/.gitignore", "r/.git/info/exclude"] {
            let lines = (0..random.below(4)).map(|_| random.pick(&patterns));
            let lines = lines.collect::<Vec<_>>().join("\n");
            writeln!(gitignores, "{path}:\n{lines}").unwrap();
            home.write(path, lines);
        }
        let tracked = random.pick(&["x.properties", "a/b/y.properties", "b/c", "a/b/c"]);
        home.bash(&format!("rm -f r/.git/index; git -C r add -f {tracked}"))
            .assert_output(0, "");
        let listed = home.bash("git -C r ls-files -z -c -o --exclude-standard -- '*.properties'");
        let expected = listed.assert_output(0, "").stdout.split_terminator('\0');
        let expected: BTreeSet<String> =
            expected.map(|path| format!("r/{path} faulty 1")).collect();
        assert_eq!(
            BTreeSet::from_iter(verdicts(&home, "r")),
            expected,
            "{gitignores}"
        );
    }
}

#[test]
fn ignores_a_finding_by_flag_or_by_comment() {
    let home = KafkaHome::without_jars();
    let valid = properties(1, 1, "k");
    home.write("a.properties", format!("{valid}{INVALID_LINE}"));
    let rule = check(&home, "a.properties")["findings"][0]["rule"].clone();
    let rule = rule.as_str().unwrap();
    home.bash("krabka-format check --codes a.properties")
        .assert_output(2, &format!(" [{rule}] [server-properties]\n"));
    home.bash(&format!(
        "krabka-format check --strict --ignore {rule} a.properties"
    ))
    .assert_output(0, "1 finding is ignored");
    home.bash("kafka-storage check --ignore reading/missing a.properties")
        .assert_output(2, "num.partitions");
    home.bash("kafka-storage check --ignore reading/nothing a.properties")
        .assert_output(2, "no such code or rule");
    let comment = format!("# krabka-format: ignore no-volume, {rule} since it is a test");
    for (path, text, exit) in [
        (
            "a.properties",
            format!("{valid}{comment}\n{INVALID_LINE}"),
            0,
        ),
        (
            "a.properties",
            format!("{comment}\n{valid}{INVALID_LINE}"),
            2,
        ),
        (
            "a.properties",
            format!("{valid}num.partitions=1 {comment}"),
            2,
        ),
        (
            "compose.yaml",
            compose(INVALID_LINE).replace("many\"", &format!("many\" {comment}")),
            0,
        ),
        (
            "compose.yaml",
            compose(INVALID_LINE).replace("many\"", "many\" # krabka-format: ignore no-volume"),
            2,
        ),
    ] {
        home.write(path, &text);
        assert_eq!(check(&home, path)["exitCode"], exit, "{text}");
    }
}

#[test]
fn strict_fails_if_an_ignored_error_leaves_a_node_unchecked() {
    let home = KafkaHome::without_jars();
    home.write("sound/compose.yaml", compose(""));
    for (path, text, code) in [
        (
            "a.properties",
            properties(1, 1, "k").replace("node.id=1\n", ""),
            "server-properties",
        ),
        (
            "compose.yaml",
            compose("").replace("ID: \"1\"", "ID: x"),
            "server-properties",
        ),
        ("compose.yaml", compose("") + "\t[", "compose-file"),
        (
            "k.yaml",
            manifests("bus", 2, "").join("---\n") + "\t[",
            "manifest-file",
        ),
    ] {
        home.write(path, text);
        home.bash(&format!(
            "krabka-format check --strict --ignore {code} sound {path}"
        ))
        .assert_output(4, "the ignored error in this line stops its check");
    }
}

#[test]
fn one_mistake_is_one_annotation() {
    let home = KafkaHome::without_jars();
    home.write("k.yaml", manifests("bus", 2, INVALID_LINE).join("---\n"));
    for id in 1..=3 {
        let voters = if id == 1 { 2 } else { 3 };
        home.write(&format!("p/{id}.properties"), properties(id, voters, "k"));
    }
    for path in ["k.yaml", "p"] {
        let output = home.bash(&format!("krabka-format check --github {path}"));
        assert_eq!(output.stdout.matches("::error ").count(), 1, "{output:?}");
    }
}

#[test]
fn a_file_name_cannot_inject_a_github_workflow_command() {
    let home = KafkaHome::without_jars();
    for name in ["::notice::x.yaml", " ::notice::y.yaml", "a##[error]b.yaml"] {
        home.write(name, compose(INVALID_LINE));
    }
    let output = home.bash("krabka-format check --github . 2>&1");
    let is_annotation = |line: &&str| line.starts_with("::error file=");
    let (annotations, others): (Vec<&str>, Vec<&str>) =
        output.stdout.lines().partition(is_annotation);
    assert_eq!((annotations.len(), others.len()), (3, 7), "{output:?}");
    for line in others {
        assert!(
            !line.trim_start().starts_with("::") && !line.contains("##["),
            "{line}"
        );
    }
}

#[test]
fn does_not_hang_on_a_fifo_without_a_writer() {
    let home = KafkaHome::without_jars();
    home.write("r/compose.yaml", compose(""));
    home.bash("cd r; mkfifo pipe.yaml .gitignore; ln -s pipe.yaml link.yaml");
    assert_eq!(verdicts(&home, "r"), ["r/compose.yaml sound 1"]);
    home.bash("timeout 100 krabka-format check r/pipe.yaml")
        .assert_output(4, "timed out");
    assert_eq!(check(&home, "<(sleep 3; cat r/compose.yaml)")["nodes"], 1);
    home.bash("mkfifo r/.env");
    assert_eq!(verdicts(&home, "r"), ["r/compose.yaml incomplete 0"]);
}

#[test]
fn slow_reads_a_long_stream() {
    let home = KafkaHome::without_jars();
    let other = |number| {
        let data = "x".repeat(100_000);
        format!(
            "apiVersion: v1\nkind: Secret\nmetadata: {{name: s{number}}}\ndata: {{a: {data}}}\n---\n"
        )
    };
    let others: String = (0..400).map(other).collect();
    home.write(
        "long",
        others + &manifests("bus", 2, INVALID_LINE).join("---\n"),
    );
    let text = std::fs::read_to_string(home.path().join("long")).unwrap();
    let line = text.lines().position(|line| line.contains("many")).unwrap() + 1;
    let findings = &check(&home, "- <long")["findings"];
    assert_eq!(findings.as_array().unwrap().len(), 1, "{findings}");
    assert_eq!(findings[0]["line"], line);
}

#[test]
fn limits_a_stream_and_reads_concatenated_json() {
    let home = KafkaHome::without_jars();
    home.bash("head -c 67108865 /dev/zero | krabka-format check -")
        .assert_output(2, "longer than 64 MiB");
    let map = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "bus-id"},
        "data": {"CLUSTER_ID": "4L6g3nShT-eMCtK--X86sw"}});
    let other = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "}{\""}});
    let [service, _, pods] = manifests("bus", 2, "");
    home.write("k.yaml", [pods, service].join("---\n"));
    for stream in [format!("{other}{map}"), format!("{other:#}\n{map:#}\n")] {
        home.write("a.json", stream);
        assert_eq!(verdicts(&home, "k.yaml a.json"), ["k.yaml sound 2"]);
    }
}

#[test]
fn reads_variables_only_as_compose_does() {
    let home = KafkaHome::without_jars();
    home.write("compose.yaml", compose("num.partitions=${B:-many}"));
    // Compose 5.5.1 reads the first, takes the second for one line, and refuses the third.
    for (bytes, verdict) in [
        (&b"A=1\r\nB=2\r\n"[..], "sound 1"),
        (b"A=1\rB=2\r", "incomplete 0"),
        (b"\xff\xfeB\0=\x002\0\n\0", "faulty 0"),
    ] {
        home.write(".env", bytes);
        assert_eq!(
            verdicts(&home, "compose.yaml"),
            [format!("compose.yaml {verdict}")]
        );
    }
}

/// Writes a valid or invalid cluster of a random kind, whose paths begin with `prefix`. Its hosts
/// and objects are named after `name`.
fn write_cluster(home: &KafkaHome, prefix: &str, name: &str, nodes: usize, random: &mut Random) {
    let more_keys = random.pick(&["", "", INVALID_LINE]);
    match random.below(4) {
        0 => {
            for id in 1..=nodes {
                let keys = properties(id, 2, name) + more_keys;
                home.write(&format!("{prefix}{id}.properties"), keys);
            }
        }
        1 => home.write(&format!("{prefix}compose.yaml"), compose(more_keys)),
        2 => {
            let objects = manifests(name, nodes, more_keys);
            home.write(&format!("{prefix}all.yaml"), objects.join("---\n"));
        }
        _ => {
            let objects = manifests(name, nodes, more_keys);
            for (number, object) in objects.iter().enumerate().skip(random.below(3)) {
                home.write(&format!("{prefix}{number}.yaml"), object);
            }
        }
    }
}

/// Returns the clusters of the `own-` files, with their findings inlined, and the exit code.
fn own_clusters(home: &KafkaHome) -> (Vec<Value>, Value) {
    let report = check(home, ".");
    let mut clusters = report["clusters"].as_array().unwrap().clone();
    clusters.retain(|cluster| cluster["name"].as_str().unwrap().contains("own-"));
    for cluster in &mut clusters {
        for finding in cluster["findings"].as_array_mut().unwrap() {
            let index = usize::try_from(finding.as_u64().unwrap()).unwrap();
            *finding = report["findings"][index].clone();
        }
    }
    (clusters, report["exitCode"].clone())
}

#[test]
fn an_unrelated_file_or_cluster_changes_no_verdict() {
    let unrelated = [
        [
            "x.yaml",
            "apiVersion: v1\nkind: Service\nmetadata: {name: web, namespace: web}\n",
        ],
        ["x.yaml", "apiVersion: v1\nkind: Pod\nmetadata:\n name: [\n"],
        [
            "x.yaml",
            "apiVersion: v1\nkind: Pod\nmetadata: {name: ui, namespace: web}\nspec:\n  containers:\n  - {name: ui, image: ui, env: [{name: KAFKA, value: 'own-nodes:9092'}]}\n",
        ],
        [
            "x.yaml",
            "apiVersion: v1\nkind: Pod\nmetadata:\n  name: {{ .name }}-kafka-client\n",
        ],
        ["x.json", "{\"dependencies\": {\"kafkajs\": \"2\"}}"],
        ["x.properties", "bootstrap.servers=kafka:9092\nnode.id=1\n"],
        ["compose.web.yaml", "services: {web: {ports: [80]}}"],
        ["web/Chart.yaml", "name: web\n"],
        [
            "web/kustomization.yaml",
            "apiVersion: v1\nkind: Kustomization\npatches: []\n",
        ],
    ];
    let mut random = Random::new(67);
    let mut seen = BTreeSet::new();

    for round in 0..40 {
        let home = KafkaHome::without_jars();
        write_cluster(&home, "m/dev/own-", "own", 1 + random.below(2), &mut random);
        let expected = own_clusters(&home);
        assert_eq!(expected.0.len(), 1, "round {round}");
        seen.insert(expected.0[0]["verdict"].to_string());
        for number in 0..3 {
            let [name, text] = unrelated[random.below(unrelated.len() as u64)];
            let directory = random.pick(&["", "m/", "m/dev/", "z/"]);
            home.write(&format!("{directory}{number}{name}"), text);
        }
        assert_eq!(own_clusters(&home), expected, "round {round}, with files");
        for number in 0..2 {
            let directory = random.pick(&["", "a/", "m/", "m/dev/", "m/dev/below/"]);
            let name = format!("other{number}x");
            write_cluster(
                &home,
                &format!("{directory}{name}-"),
                &name,
                1 + random.below(2),
                &mut random,
            );
        }
        // Another environment reuses the names. It has both voters, or else it could be mistaken
        // for a part of the first cluster.
        write_cluster(&home, "m/prod/twin-", "own", 2, &mut random);
        assert_eq!(
            own_clusters(&home).0,
            expected.0,
            "round {round}, with clusters"
        );
    }
    assert!(seen.len() >= 2, "{seen:?}");
}
