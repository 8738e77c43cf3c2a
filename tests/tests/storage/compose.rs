//! `kafka-storage check compose.yaml`. Each test changes a sound cluster of two nodes.

use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::Home;
use serde_json::Value;

const COMPOSE: &str = include_str!("../../data/compose/compose.yaml");

fn project() -> Home {
    let home = Home::bare();
    home.write("compose.yaml", COMPOSE);
    home.write("kafka.env", include_str!("../../data/compose/kafka.env"));
    home
}

/// Returns the number of checked nodes, and the place and the code of each finding.
pub(crate) fn summary(home: &Home, script: &str) -> String {
    let checked = home.bash(script).json();
    assert_valid("check", &checked);
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let findings = checked["findings"].as_array().unwrap().iter().map(|found| {
        let (file, code) = (text(&found["file"]), text(&found["code"]));
        format!(", {file}:{} {code}", found["line"])
    });
    format!("{} nodes{}", checked["nodes"], findings.collect::<String>())
}

/// Runs each change in a new project, and compares the summary for `compose.yaml`.
#[track_caller]
fn assert_after(cases: &[(&str, &str)]) {
    for (change, expected) in cases {
        let script = format!("{change}\nkafka-storage check --json compose.yaml");
        assert_eq!(summary(&project(), &script), *expected, "{change}");
    }
}

#[test]
fn accepts_a_sound_cluster_however_it_is_saved() {
    assert_after(&[
        ("", "2 nodes"),
        (r"sed -i 's/$/\r/' compose.yaml kafka.env", "2 nodes"),
        (
            r"sed -i '1s/^/\xef\xbb\xbf/' compose.yaml kafka.env",
            "2 nodes",
        ),
        (
            "sed -i 's,: apache/,: localhost:5000/apache/,' compose.yaml",
            "2 nodes",
        ),
        (
            "sed -i '9a\\    command: bash -c /etc/kafka/docker/run' compose.yaml",
            "2 nodes",
        ),
    ]);
    let piped = "kafka-storage check --json - < compose.yaml";
    assert_eq!(summary(&project(), piped), "2 nodes");
}

#[test]
fn names_the_file_and_the_line_of_a_fault() {
    let repeated = "2 nodes, compose.yaml:7 voter-without-node, compose.yaml:20 node-id-repeated";
    assert_after(&[
        ("echo SECOND=1 > .env", repeated),
        ("echo SECOND=2 > .env; export SECOND=1", repeated),
        (
            "sed -i 6s/broker/boss/ compose.yaml",
            "1 nodes, compose.yaml:6 server-properties",
        ),
        (
            "sed -i 13d compose.yaml",
            "1 nodes, compose.yaml:9 server-properties",
        ),
        (
            "sed -i 2s/9092/x/ kafka.env",
            "0 nodes, kafka.env:2 server-properties",
        ),
        (
            "sed -i '21a\\      - CLUSTER_ID=MkU3OEVBNTcwNTJENDM2Qk' compose.yaml",
            "2 nodes, compose.yaml:22 cluster-id-mismatch",
        ),
    ]);
    let shared = "sed -i 2s/9092/x/ kafka.env; kafka-storage check compose.yaml";
    project().bash(shared).says(2, "kafka.env:2: one, two: ");
}

/// Docker Compose 5.5.1 refuses each of these.
#[test]
fn refuses_what_compose_refuses() {
    assert_after(&[
        (
            "sed -i 13p compose.yaml",
            "0 nodes, compose.yaml:14 compose-file",
        ),
        (
            "sed -i 12s/shared/other/ compose.yaml",
            "0 nodes, compose.yaml:12 compose-file",
        ),
        (
            "sed -i '13s/1/${a.b}/' compose.yaml",
            "1 nodes, compose.yaml:13 compose-file",
        ),
        (
            "sed -i '20s/=/: /' compose.yaml",
            "0 nodes, compose.yaml:20 compose-file",
        ),
        (
            "sed -i '20s/=/ = /' compose.yaml",
            "1 nodes, compose.yaml:20 compose-file",
        ),
        (
            "echo 'A=\"a' >> kafka.env",
            "0 nodes, kafka.env:8 compose-file",
        ),
    ]);
}

#[test]
fn does_not_check_what_it_cannot_resolve() {
    let note = |line| format!("1 nodes, compose.yaml:{line} not-checked");
    let in_first = |line| format!("sed -i '9a\\    {line}' compose.yaml");
    assert_after(&[
        ("sed -i 20s/:-2// compose.yaml", &note(20)),
        ("sed -i '13s/1/\"{{.Task.Slot}}\"/' compose.yaml", &note(13)),
        (&in_first("env_file: secret.env"), &note(10)),
        (
            &in_first("extends: {file: gone.yaml, service: a}"),
            &note(10),
        ),
        (&in_first("command: /start.sh"), &note(10)),
        (
            &in_first("command: sh -c \". /ids; /etc/kafka/docker/run\""),
            &note(10),
        ),
        (
            &in_first("volumes: [/etc/keys:/mnt/shared/config]"),
            "1 nodes, kafka.env:4 no-volume, compose.yaml:9 not-checked",
        ),
        (&in_first("image: other/kafka"), &note(9)),
        (&in_first("image: confluentinc/cp-kafka:4.1.0"), &note(9)),
        (&in_first("build: ."), &note(9)),
        (
            "echo 'services: {db: {image: postgres}}' > compose.yaml",
            "0 nodes, compose.yaml:1 not-checked",
        ),
    ]);
}

#[test]
fn takes_the_release_from_the_tag() {
    let home = project();
    let broker = "services:\n  k:\n    image: confluentinc/cp-kafka$TAG\n    environment:\n      \
                  KAFKA_ZOOKEEPER_CONNECT: z:2181\n      \
                  KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://k:9092";
    home.write("old.yaml", broker);
    for (tag, flag, exit, text) in [
        (":7.9.0", "--kafka-version 4.3.1", 0, "ZooKeeper"),
        (":8.0.0@sha256:00", "", 2, "KAFKA_PROCESS_ROLES"),
        (":latest", "", 2, "no mode for ZooKeeper"),
        (":latest", "--kafka-version 4.3.1", 2, "KAFKA_PROCESS_ROLES"),
        ("@sha256:00", "--kafka-version 3.9.1", 0, "ZooKeeper"),
    ] {
        let script = format!("TAG={tag} kafka-storage check {flag} old.yaml");
        home.bash(&script).says(exit, text);
    }
}

#[test]
fn follows_other_files() {
    let below = "mkdir k; mv compose.yaml kafka.env k; sed -i 2s/9092/x/ k/kafka.env; echo";
    let fault = "0 nodes, k/kafka.env:2 server-properties";
    let changed =
        "echo 'services: {two: {environment: [KAFKA_NODE_ID=x]}}' > compose.override.yaml";
    let mounted = "mkdir c; printf '#\\nbroker.id=x' > c/server.properties";
    assert_after(&[
        (
            &format!("{below} 'include: [k/compose.yaml]' > compose.yaml"),
            fault,
        ),
        (
            &format!(
                "{below} 'services: {{a: {{extends: {{file: k/compose.yaml, service: one}}}}}}' > compose.yaml"
            ),
            fault,
        ),
        (
            changed,
            "1 nodes, compose.override.yaml:1 server-properties",
        ),
        (
            &format!(
                "{mounted}; sed -i '9a\\    volumes: [./c:/mnt/shared/config:ro]' compose.yaml"
            ),
            "1 nodes, c/server.properties:2 server-properties",
        ),
    ]);
}

#[test]
fn checks_each_file_by_itself() {
    let script = "cp compose.yaml b.yml; cp compose.yaml a.override.yml; \
                  kafka-storage check --json *.y*ml";
    let expected = "4 nodes, a.override.yml:1 not-checked";
    assert_eq!(summary(&project(), script), expected);
}

#[test]
fn tells_clusters_and_alternatives_apart() {
    let copy = "sed -n 15,21p compose.yaml | sed 1s/two/other/ > more; cat more >> compose.yaml";
    assert_after(&[
        (
            "sed -i 's/1@one:9093,2@two:9093/1@localhost:9093/; s/:-2/:-1/; s/=2$/=1/' *.yaml *.env; \
             sed -i '7s/localhost/one/; 19s/localhost/two/' compose.yaml",
            "2 nodes",
        ),
        (
            &format!(
                "{copy}; sed -i '15a\\    profiles: [a]' compose.yaml; echo '    profiles: [b]' >> compose.yaml"
            ),
            // With the profile b, nothing has the name `two`.
            "3 nodes, compose.yaml:7 not-checked, compose.yaml:32 not-checked",
        ),
        (
            &format!("{copy}; echo '    scale: 0' >> compose.yaml"),
            "2 nodes",
        ),
        (
            "sed -i s/2@two:9093/2@two:9093,3@three:9093/ compose.yaml",
            "2 nodes, compose.yaml:7 voter-without-node",
        ),
        (
            "sed -i s/2@two:9093/2@two:9093,3@three.example:9093/ compose.yaml",
            "2 nodes, compose.yaml:7 not-checked, compose.yaml:19 not-checked",
        ),
    ]);
}

#[test]
fn refuses_a_file_beyond_the_limits() {
    let doubled = |line: fn(usize, usize) -> String| (1..31).map(|n| line(n, n - 1)).collect();
    let aliases: String = doubled(|new, old| format!("a{new}: &a{new} [*a{old}, *a{old}]\n"));
    let variables: String = doubled(|new, old| format!("A{new}=$A{old}$A{old}\n"));
    for (path, text, said) in [
        ("compose.yaml", format!("a0: &a0 x\n{aliases}"), "32 MiB"),
        ("kafka.env", format!("A0=x\n{variables}"), "32 MiB"),
        ("compose.yaml", "- ".repeat(100_000), "32 levels"),
        ("compose.yaml", "[".repeat(100_000), "32 levels"),
        (
            "kafka.env",
            format!("A={}{}", "${B:-".repeat(99), "}".repeat(99)),
            "32 levels",
        ),
        (
            "compose.yaml",
            "include: [compose.yaml]".into(),
            "32 levels",
        ),
        (
            "compose.yaml",
            "services: {a: {extends: a}}".into(),
            "32 levels",
        ),
        (
            "compose.yaml",
            format!("{COMPOSE}#{}", " ".repeat(64 << 20)),
            "64 MiB",
        ),
    ] {
        let home = project();
        home.write(path, text);
        let ran = home.bash("kafka-storage check compose.yaml");
        assert!(ran.exit > 0 && ran.stderr.contains(said), "{ran:?}");
    }
}

#[test]
fn reads_a_thousand_files_in_little_memory() {
    let script = "for id in {2..1001}; do printf '%s\\n' process.roles=broker node.id=$id \
                  listeners=PLAINTEXT://b$id:9092 controller.listener.names=CONTROLLER \
                  controller.quorum.bootstrap.servers=c:9093 log.dirs=data > n$id; done; \
                  ulimit -v 200000; kafka-storage check --json --outside-name c n*";
    assert_eq!(summary(&project(), script), "1000 nodes");
}

/// Public files of these kinds run.
#[test]
fn accepts_other_ways_to_reach_a_controller() {
    let only_first = "sed -i 's/,2@two:9093//; s/ROLES=broker,controller/ROLES=broker/' compose.yaml; \
                      sed -i '21a\\      - KAFKA_LISTENERS=PLAINTEXT://:9094' compose.yaml; \
                      sed -i s/two:9092/two:9094/ compose.yaml";
    assert_after(&[
        (
            &format!(
                "{only_first}; sed -i -E 's,(@|//)(one|two),\\1localhost,; 2a\\  network_mode: host' compose.yaml"
            ),
            "2 nodes",
        ),
        (
            "sed -i 's/one:9093,2@two:9093/host.docker.internal:19093,2@host.docker.internal:29093/' compose.yaml; \
             sed -i '2a\\  extra_hosts: [host.docker.internal:host-gateway]' compose.yaml",
            "2 nodes",
        ),
        (
            "sed -i s,apache/kafka:.*,bitnami/kafka, compose.yaml; sed -i s/KAFKA_/KAFKA_CFG_/ *.yaml *.env; \
             sed -i s,/var/lib/kafka/data,/bitnami/kafka, *.yaml *.env; \
             echo KAFKA_KRAFT_CLUSTER_ID=q1Sh-9_ISia_zwGINzRvyQ >>kafka.env",
            "2 nodes",
        ),
    ]);
}

#[test]
fn does_not_take_a_template_or_a_part_for_a_node() {
    let partial = "{image: apache/kafka:4.3.1, environment: [KAFKA_NUM_PARTITIONS=2]}";
    assert_after(&[
        (
            &format!("echo 'services: {{kafka-base: {partial}}}' > compose.yaml"),
            "0 nodes, compose.yaml:1 not-checked",
        ),
        (
            &format!("echo 'services: {{kafka: {partial}, db: {{ports: [1]}}}}' > compose.yaml"),
            "0 nodes, compose.yaml:1 not-checked",
        ),
    ]);
}

#[test]
fn reads_the_mounted_file_that_a_node_starts_with() {
    for service in [
        "image: bitnami/kafka:3.9, volumes: [./c:/bitnami/kafka/config]",
        "image: apache/kafka, volumes: [./c:/c], command: /opt/kafka/bin/kafka-server-start.sh /c/server.properties",
    ] {
        let change = format!(
            "mkdir c; printf 'process.roles=broker\\nnode.id=x' > c/server.properties; \
             echo 'services: {{k: {{{service}}}}}' > compose.yaml"
        );
        assert_after(&[(&change, "0 nodes, c/server.properties:2 server-properties")]);
    }
}
