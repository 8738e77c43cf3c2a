//! Tests `check --tracked` as the pre-commit hook of real Git repositories.

use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::tools::{require_sandbox, skip_unless, skip_without};

use crate::repository::{INVALID_LINE, compose, properties};

const PASSES: i64 = 0;
const BLOCKS: i64 = 1;

/// Runs `script` in a repository with a valid node and the hook. `../bad` is an invalid node.
#[track_caller]
fn assert_commit(init_flags: &str, script: &str, exit: i64) {
    let home = KafkaHome::without_jars();
    home.write("bad", properties(1, 1, "other") + INVALID_LINE);
    home.write(
        "override",
        "services: {k1: {environment: {KAFKA_NUM_PARTITIONS: many}}}\n",
    );
    home.write("r/compose.yaml", compose(""));
    // Version 4 needs two bytes for the length of this name.
    home.write(&format!("r/a/{}", "long".repeat(40)), "");
    home.write(
        "hook",
        "#!/bin/sh\nexec kafka-storage check --tracked . --codes\n",
    );
    let output = home.bash(&format!(
        "set -e; cd r; git init -q {init_flags}
         git config user.name test; git config user.email test@example.com
         git add .; git commit -qm first; install -D ../hook .git/hooks/pre-commit
         commit() {{ git commit -q --allow-empty -m second \"$@\"; }}
         {script}"
    ));
    output.assert_output(exit, if exit == PASSES { "no errors" } else { "many" });
    assert!(!output.stderr.contains("index-not-read"), "{output:#?}");
}

#[test]
fn judges_the_files_of_the_commit() {
    if skip_without(&["git"]) {
        return;
    }
    for (script, exit) in [
        ("commit", PASSES),
        ("echo a >>.git/info/exclude; commit", PASSES),
        ("echo a >.gitignore; git add -f a; commit", BLOCKS),
        ("git add --intent-to-add a; commit", PASSES),
        ("git add --intent-to-add a; commit --all", BLOCKS),
        ("git add a; commit compose.yaml", PASSES),
        ("git add a; commit -n; git rm -r --cached a; commit", PASSES),
        ("cp ../override compose.override.yaml; commit", PASSES),
        (
            "cp ../override compose.override.yaml; git add c*; commit",
            BLOCKS,
        ),
    ] {
        assert_commit(
            "",
            &format!("cp ../bad a/server.properties; {script}"),
            exit,
        );
    }
}

#[test]
fn follows_a_symlink_only_to_a_tracked_file() {
    if skip_without(&["git"]) {
        return;
    }
    for links in [
        "cp ../bad local/real.txt; ln -s ../local/real.txt a/server.properties",
        "cp ../bad local/real.txt; ln -s local/real.txt c; ln -s ../c a/server.properties",
        "cp ../override local/real.txt; ln -s local/real.txt compose.override.yaml",
        "echo KAFKA_NUM_PARTITIONS=many >local/real.txt; ln -s local c
         echo 'services: {k1: {env_file: c/real.txt}}' >compose.override.yaml",
    ] {
        let script = format!("mkdir local; {links}; git add a c*");
        assert_commit("", &format!("{script} local; commit"), BLOCKS);
        assert_commit("", &format!("{script}; commit"), PASSES);
    }
}

#[test]
fn says_that_untracked_files_were_skipped() {
    if skip_without(&["git"]) {
        return;
    }
    let home = KafkaHome::without_jars();
    home.write("r/new/a/compose.yaml", compose(INVALID_LINE));
    for path in [".", "new"] {
        let output = home.bash(&format!(
            "cd r; git init -q; kafka-storage check --tracked {path}"
        ));
        output.assert_output(0, "untracked");
        assert!(!output.stdout.contains(".gitignore"), "{output:#?}");
    }
}

#[test]
fn reads_each_form_of_the_index() {
    if skip_without(&["git"]) {
        return;
    }
    for init_flags in ["", "--object-format=sha256"] {
        for setup in [
            "true",
            "git update-index --index-version 4",
            "git sparse-checkout set --sparse-index b",
            "git worktree add -q ../linked; cd ../linked",
        ] {
            let script = format!("{setup}; cp ../bad é.properties");
            assert_commit(init_flags, &format!("{script}; commit"), PASSES);
            assert_commit(init_flags, &format!("{script}; git add .; commit"), BLOCKS);
        }
    }
}

#[test]
fn an_unreadable_index_hides_no_file() {
    if skip_without(&["git"]) {
        return;
    }
    for change in [
        "git update-index --split-index",
        "truncate -s -1 .git/index",
        "export GIT_INDEX_FILE=missing",
        "rm -r .git",
    ] {
        let home = KafkaHome::without_jars();
        home.write("r/compose.yaml", compose(INVALID_LINE));
        home.bash(&format!(
            "cd r; git init -q; git add .; {change}; krabka-format check --tracked"
        ))
        .assert_output(2, "which files Git tracks");
        home.write("r/compose.yaml", compose(""));
        home.bash("cd r; GIT_INDEX_FILE=missing kafka-storage check --tracked")
            .assert_output(4, "Git's index could not be read");
    }
}

#[test]
fn finds_the_index_from_a_subdirectory_and_in_the_sandbox() {
    if skip_unless(require_sandbox()) || skip_without(&["git"]) {
        return;
    }
    for command in [
        "cd a/b; krabka-format check --tracked",
        "cd a/b; krabka-format --sandbox check --tracked",
        "cd a/c; krabka-format check --tracked ../b",
        "cd ..; krabka-format check --tracked r/a/b",
        "cd ..; ln -s r/a/b link; krabka-format check --tracked link",
        "krabka-format check --tracked \"$PWD/a\"",
        "krabka-format --sandbox check --tracked .",
        "krabka-format --sandbox check --tracked a/b",
    ] {
        for (tracked, exit, text) in [("good", 0, "1 node checked"), ("bad", 2, "many")] {
            let home = KafkaHome::without_jars();
            home.write("r/a/b/good/compose.yaml", compose(""));
            home.write(
                "r/a/b/bad/server.properties",
                properties(1, 1, "k") + INVALID_LINE,
            );
            home.write("r/a/c/.keep", "");
            home.bash(&format!(
                "cd r; git init -q; git add a/b/{tracked}; echo {tracked} >a/b/.gitignore; {command}"
            ))
            .assert_output(exit, text);
        }
    }
}
