//! Tests which files `check .` finds in a repository.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use krabka_format_tests::random::Random;
use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::tools::skip_without;

use super::{INVALID_LINE, check, compose, manifests, properties, variables, verdicts};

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
