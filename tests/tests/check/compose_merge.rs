//! Tests that `check` reports the same for several Compose files as for the single file into which
//! Compose merges them. `KRABKA_FORMAT_SEED` selects other random cases.

use std::os::unix::fs::symlink;
use std::path::Path;

use krabka_format_tests::random::Random;
use krabka_format_tests::storage::KafkaHome;

use crate::real_compose::{NODES, compose_binary, verdict};

/// Text to append to [`NODES`], so that each field in [`GROUPS`] affects a rule.
const BASE: &str = "      KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: alias:9093
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    networks: {default: {aliases: [alias]}}
    healthcheck: {test: nc -z localhost 9092}
  app:
    image: alpine
    depends_on: {two: {condition: service_healthy}}
networks: {other: }
volumes: {data: }
";

/// Changes that add to or undo each other, each after the name of its service. A `~` marks a place for
/// `!reset` or `!override`.
const GROUPS: [&[&str]; 12] = [
    &[
        "two environment: {KAFKA_NUM_PARTITIONS: ~many}",
        "two environment: {KAFKA_NODE_ID: ~'${ID:-2}'}",
        "two environment: ~[KAFKA_NUM_PARTITIONS=1]",
        "two env_file: ~[broken.env]",
    ],
    &[
        "two networks: ~{default: ~{aliases: ~[renamed]}}",
        "two networks: ~[other]",
        "two networks: ~{other: ~{aliases: [alias]}}",
    ],
    &[
        "two healthcheck: ~{test: ~[CMD, nc, -z, localhost, '1']}",
        "two healthcheck: ~{test: ~[NONE]}",
        "two healthcheck: ~{disable: ~true}",
        "two healthcheck: ~{disable: ~false}",
    ],
    &[
        "two healthcheck: {disable: true}",
        "app depends_on: ~[two]",
        "app depends_on: ~{two: ~{condition: service_healthy, required: ~false}}",
        "app depends_on: ~{two: ~{condition: service_healthy}}",
    ],
    &[
        "two deploy: ~{resources: ~{limits: ~{memory: ~64m}}}",
        "two deploy: ~{resources: ~{limits: ~{memory: ~2g}}}",
        "two mem_limit: ~2g",
    ],
    &[
        "two deploy: ~{replicas: ~2}",
        "two scale: ~1",
        "two container_name: ~named",
    ],
    &[
        "two ports: ~[~'9092:9092']",
        "two ports: ~['9092:9093']",
        "app ports: ~['9092:80']",
    ],
    &[
        "two volumes: ~[~'data:/var/lib/kafka/data']",
        "two volumes: ~['data:/var/lib/kafka/data:ro']",
        "two tmpfs: ~[/opt/kafka]",
    ],
    &[
        "two user: ~'7'",
        "two user: ~root",
        "two read_only: ~true",
        "two cap_drop: ~[ALL]",
        "two group_add: ~['0']",
        "two sysctls: ~{net.core.somaxconn: 1}",
    ],
    &[
        "two command: ~[/etc/confluent/docker/run]",
        "two entrypoint: ~[/etc/kafka/docker/run]",
        "two image: !override apache/kafka:3.9.1",
    ],
    &[
        "two networks: !reset null",
        "two hostname: ~alias",
        "two extra_hosts: ~{alias: ~10.0.0.1}",
        "two links: ~['one:alias']",
        "two dns: ~[10.0.0.2]",
        "two network_mode: ~bridge",
    ],
    &[
        "app environment: ~{KAFKA_BOOTSTRAP_SERVERS: ~'two:1'}",
        "app environment: ~[KAFKA_BOOTSTRAP_SERVERS=two:9092]",
        "app env_file: ~[client.env]",
    ],
];

/// Returns a field with at most one tag.
fn with_random_tag(field: &str, random: &mut Random) -> String {
    let mut parts: Vec<&str> = field.split('~').collect();
    let position = random.below(2 * parts.len() as u64);
    if (1..parts.len()).contains(&position) {
        parts.insert(position, random.pick(&["!reset ", "!override "]));
    }
    parts.concat()
}

/// Returns an overlay, and the template that it may extend.
fn random_overlay(group: &[&str], template_path: &str, random: &mut Random) -> [String; 2] {
    let (service, field) = random.pick(group).split_once(' ').unwrap();
    let (other, inherited) = random.pick(group).split_once(' ').unwrap();
    let mut overlay = format!(
        "services:\n  {service}:\n    {}\n",
        with_random_tag(field, random)
    );
    if other == service && random.below(2) == 0 {
        overlay.extend(["    extends: {service: t, file: ", template_path, "}\n"]);
    }
    [
        overlay,
        format!(
            "services:\n  t:\n    tty: true\n    {}\n",
            with_random_tag(inherited, random)
        ),
    ]
}

fn project(compose: &Path) -> KafkaHome {
    let home = KafkaHome::without_jars();
    symlink(compose, home.path().join("bin/docker-compose")).unwrap();
    home.write("compose.yaml", format!("{NODES}{BASE}"));
    home.write("broken.env", "KAFKA_NUM_IO_THREADS=many\nID=1\n");
    home.write("client.env", "KAFKA_BOOTSTRAP_SERVERS=localhost:9092\n");
    home
}

#[test]
fn slow_agrees_on_tags_and_templates_in_each_field() {
    const FILES: &str = "-f compose.yaml -f a.yaml -f b.yaml";
    let Some(compose) = compose_binary() else {
        return;
    };
    let seed = std::env::var("KRABKA_FORMAT_SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut random = Random::new(seed);
    let mut differences = Vec::new();
    for group in GROUPS.iter().cycle().take(8 * GROUPS.len()) {
        let home = project(&compose);
        let mut case = Vec::new();
        for (path, template_path) in [("a.yaml", "ta.yaml"), ("b.yaml", "tb.yaml")] {
            let [overlay, template] = random_overlay(group, template_path, &mut random);
            home.write(path, &overlay);
            home.write(template_path, &template);
            case.extend([overlay, template]);
        }
        let real = home.bash(&format!(
            "HOME=$PWD docker-compose {FILES} config > printed"
        ));
        let original = verdict(&home, FILES);
        let normalised = (real.exit == 0).then(|| verdict(&home, "- < printed"));
        let agrees = match &normalised {
            Some(normalised) => *normalised == original,
            None => original.codes.contains(&"compose-file".into()),
        };
        if !agrees {
            differences.push(format!(
                "{}{original:?}, but {normalised:?} {}",
                case.concat(),
                real.stderr
            ));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n\n"));
}

#[test]
fn reads_the_env_files_that_compose_reads() {
    let Some(compose) = compose_binary() else {
        return;
    };
    let home = project(&compose);
    home.write("compose.yaml", NODES.replace("ID: 2", "ID: ${ID:-2}"));
    home.write(".env", "ID=many\n");
    for variables in [
        "COMPOSE_ENV_FILES=",
        "COMPOSE_ENV_FILES=client.env",
        "COMPOSE_ENV_FILES=.env,broken.env",
        "COMPOSE_DISABLE_ENV_FILE=0",
        "COMPOSE_DISABLE_ENV_FILE=true",
        "COMPOSE_DISABLE_ENV_FILE=1 COMPOSE_ENV_FILES=broken.env",
    ] {
        let real = format!("HOME=$PWD {variables} docker-compose config | krabka-format check -");
        let direct = home.bash(&format!("{variables} krabka-format check"));
        assert_eq!(
            direct.exit,
            home.bash(&real).exit,
            "{variables}: {direct:?}"
        );
    }
}
