//! Tests who owns the files and directories that a format creates as root (INV-16).
//! `faults/system_calls/owners.rs` has the crashes.

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use krabka_format::{NodeId, RunOptions, Settings};
use krabka_format_tests::command_line::{invocation, run_line};
use krabka_format_tests::forms::{Form, require_root};
use krabka_format_tests::golden::shell;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use crate::warnings::{assert_no_warning, assert_warns};

const KAFKA: &str = "--kafka-version 4.3.1 --node-id 1 -g";
const KRABKA: &str = "--krabka-version 1.0 --node-id 1 -g";
/// These flags add a subdirectory, and a file that only its owner can read.
const VOTER: &str = "-s --controller-listener c1:9093 -S SCRAM-SHA-256=[name=a,password=example]";

const ROOT: &str = "0:0";

type Case = fn(&Context);

pub(crate) fn cases(mut suite: Suite) -> Suite {
    let root = require_root("only root can change owners");
    let forms = [Form::Native, Form::Sandboxed];
    let cases: [(&str, Case); 10] = [
        (
            "new_entries_get_the_owner_of_the_volume",
            new_entries_get_the_owner_of_the_volume,
        ),
        ("each_volume_sets_its_owner", each_volume_sets_its_owner),
        ("old_entries_keep_their_owner", old_entries_keep_their_owner),
        ("no_link_is_followed", no_link_is_followed),
        ("a_dry_run_names_the_owner", a_dry_run_names_the_owner),
        ("a_denied_chown_is_a_warning", a_denied_chown_is_a_warning),
        ("warns_of_a_locked_out_node", warns_of_a_locked_out_node),
        ("a_real_run_names_the_owner", a_real_run_names_the_owner),
        ("warns_of_a_planted_link", warns_of_a_planted_link),
        ("skips_a_planted_directory", skips_a_planted_directory),
    ];
    for (name, case) in cases {
        suite = suite.case_requiring(&root, &forms, "WASI has no owners", name, case);
    }
    let suite = suite.case_requiring(
        &root,
        &[Form::Native],
        "only the native binary writes a configuration for another user",
        "no_password_goes_to_a_planted_directory",
        no_password_goes_to_a_planted_directory,
    );
    let name = "the_library_sets_owners_by_default";
    suite.case_requiring(
        &root,
        &[Form::Native],
        "a library",
        name,
        the_library_sets_owners_by_default,
    )
}

fn owner(path: &Path) -> String {
    let metadata = fs::symlink_metadata(path).unwrap();
    format!("{}:{}", metadata.uid(), metadata.gid())
}

#[track_caller]
fn assert_tree_belongs_to(path: &Path, expected: &str) {
    assert_eq!(owner(path), expected, "{}", path.display());
    if path.is_dir() {
        for entry in fs::read_dir(path).unwrap() {
            assert_tree_belongs_to(&entry.unwrap().path(), expected);
        }
    }
}

fn create_volume(context: &Context, name: &str, owner: &str, mode: &str) {
    let script = format!("mkdir {name}; chown {owner} {name}; chmod {mode} {name}");
    shell(&script, context.dir());
}

fn new_entries_get_the_owner_of_the_volume(context: &Context) {
    let mut number = 0;
    for layout in [KAFKA, KRABKA] {
        for mode in ["700", "1775", "2770"] {
            for below in ["", "/a/b"] {
                number += 1;
                let volume = format!("v{number}");
                create_volume(context, &volume, "1000:2000", mode);
                let line = format!("{layout} {VOTER} --log-dir @/{volume}{below}");
                assert_no_warning(context, &line);
                assert_tree_belongs_to(&context.dir().join(volume), "1000:2000");
            }
        }
    }
}

fn each_volume_sets_its_owner(context: &Context) {
    create_volume(context, "a", "1000:1000", "755");
    create_volume(context, "b", "1000:2000", "755");
    let directories = "--metadata-log-dir @/a/m --log-dir @/a/m/1,@/a/m/2,@/b/x/1,@/b/x/2";
    assert_no_warning(context, &format!("{KAFKA} {VOTER} {directories}"));
    assert_tree_belongs_to(&context.dir().join("a"), "1000:1000");
    assert_tree_belongs_to(&context.dir().join("b"), "1000:2000");
}

fn old_entries_keep_their_owner(context: &Context) {
    create_volume(context, "volume", "1000:1000", "755");
    shell("mkdir volume/lost+found; touch volume/file", context.dir());
    assert_no_warning(context, &format!("{KAFKA} {VOTER} --log-dir @/volume/data"));
    for name in [".", "volume/lost+found", "volume/file"] {
        assert_eq!(owner(&context.dir().join(name)), ROOT, "{name}");
    }

    // The nearest directory decides, even if it belongs to root.
    context.create("volume/of-root");
    let line = format!("{KAFKA} {VOTER} --log-dir @/volume/of-root/data");
    assert_no_warning(context, &line);
    assert_tree_belongs_to(&context.dir().join("volume/of-root"), ROOT);
}

/// The owner of a volume can put a link in the place of anything that a format creates.
fn no_link_is_followed(context: &Context) {
    shell("mkdir target; touch file", context.dir());
    for (number, link) in [
        "ln -s ../target __cluster_metadata-0",
        "ln -s ../file meta.properties.tmp",
        "ln -s ../file bootstrap.checkpoint",
        "ln ../file meta.properties.tmp",
        "ln ../file bootstrap.checkpoint",
    ]
    .into_iter()
    .enumerate()
    {
        create_volume(context, &format!("v{number}"), "1000:1000", "755");
        shell(&format!("cd v{number}; {link}"), context.dir());
        run_line(context, &format!("{KAFKA} {VOTER} --log-dir @/v{number}"));
        assert_tree_belongs_to(&context.dir().join("target"), ROOT);
        assert_eq!(owner(&context.dir().join("file")), ROOT, "{link}");
    }

    create_volume(context, "volume", "1000:1000", "755");
    let temporary = krabka_format_formatter::internal::layout::temporary_directory_name("data");
    let script = format!("ln -s ../target volume/{temporary}");
    shell(&script, context.dir());
    run_line(context, &format!("{KAFKA} --log-dir @/volume/data")).assert_code(4);
    assert_tree_belongs_to(&context.dir().join("target"), ROOT);
}

fn a_dry_run_names_the_owner(context: &Context) {
    create_volume(context, "volume", "1000:2000", "755");
    let before = context.tree();
    let change_time = || {
        let volume = fs::metadata(context.path("volume")).unwrap();
        (volume.ctime(), volume.ctime_nsec())
    };
    let changed_before = change_time();
    let line = format!("{KAFKA} --log-dir @/volume/data --strict --dry-run");
    run_line(context, &line)
        .assert_code(0)
        .assert_stdout_contains("owned by user 1000 and group 2000");
    let run = run_line(context, &format!("{line} --json"));
    let report: Value = serde_json::from_str(&run.stdout).unwrap();
    assert_valid("report", &report);
    let expected = json!({"user": 1000, "group": 2000});
    assert_eq!(report["directories"][0]["owner"], expected);
    context.assert_unchanged(&before);
    assert_eq!(change_time(), changed_before);
}

fn a_real_run_names_the_owner(context: &Context) {
    create_volume(context, "volume", "1000:2000", "755");
    let line = format!("{KAFKA} --log-dir @/volume/data --strict");
    run_line(context, &line)
        .assert_code(0)
        .assert_stderr_contains("to user 1000 and group 2000");
    run_line(context, &line).assert_code(0).assert_stderr("");
}

fn warns_of_a_planted_link(context: &Context) {
    create_volume(context, "own", "1000:1000", "755");
    create_volume(context, "victim", "2000:2000", "755");
    let script = "ln -s own to-own; ln -s victim to-victim; chown -h 1000 to-own to-victim
                  ln -s victim of-root; ln -s to-victim indirect
                  install -d -o 1000 victim/of-link-owner; install -d -o 2000 own/of-victim";
    shell(script, context.dir());
    for path in ["to-own/a", "of-root/b", "to-victim/of-link-owner"] {
        assert_no_warning(context, &format!("{KAFKA} --log-dir @/{path}"));
    }
    for path in ["to-victim/c", "indirect/d", "to-own/of-victim/e"] {
        assert_warns(
            context,
            &format!("{KAFKA} --log-dir @/{path}"),
            "foreign-link",
        );
    }
}

/// Another user's directory under the temporary name would pass its mode on to the log directory.
fn skips_a_planted_directory(context: &Context) {
    let temporary = krabka_format_formatter::internal::layout::temporary_directory_name("data");
    for (volume, maker, is_reused) in [("a", "2000", false), ("b", "1000", true), ("c", "0", true)]
    {
        create_volume(context, volume, "1000:1000", "1777");
        let planted = format!("{volume}/{temporary}");
        create_volume(context, &planted, maker, "777");
        let inode = |path: &str| fs::metadata(context.path(path)).unwrap().ino();
        let planted_inode = inode(&planted);
        assert_no_warning(context, &format!("{KAFKA} --log-dir @/{volume}/data"));
        assert_eq!(inode(&format!("{volume}/data")) == planted_inode, is_reused);
    }
    let planted = context.dir().join("a").join(temporary);
    assert_eq!(owner(&planted), "2000:0");
}

fn no_password_goes_to_a_planted_directory(context: &Context) {
    create_volume(context, "tmp", "0:0", "1777");
    for directory in ["tmp/planted", "tmp/planted/below", "prepared"] {
        create_volume(context, directory, "1000:1000", "755");
    }
    shell(
        "ln -s ../prepared tmp/link; chown -h 1000 tmp/link",
        context.dir(),
    );
    context.write("plain", "node.id=1\n");
    context.write("secret", "node.id=1\nssl.key.password=tulip-4471\n");
    for (configuration, directory, expected, code) in [
        ("secret", "tmp/planted", ROOT, "[owner-mismatch]"),
        ("secret", "tmp/planted/below", ROOT, "[owner-mismatch]"),
        ("secret", "tmp/link", ROOT, "[owner-mismatch]"),
        ("secret", "prepared", "1000:1000", "[new-owner]"),
        ("plain", "tmp/planted", "1000:1000", "[new-owner]"),
    ] {
        let output = format!("{directory}/server.properties");
        let line = format!("kafka-storage properties -c {configuration} --output {output}");
        run_line(context, &line)
            .assert_code(0)
            .assert_stderr_contains(code);
        assert_eq!(owner(&context.dir().join(output)), expected, "{line}");
    }
}

/// A container often runs as root without `CAP_CHOWN`.
fn a_denied_chown_is_a_warning(context: &Context) {
    create_volume(context, "volume", "1000:1000", "755");
    let run = |flags: &str| {
        invocation(context, &format!("{KAFKA} --log-dir @/volume/data{flags}"))
            .under(["setpriv", "--bounding-set=-chown", "--inh-caps=-chown"])
            .run()
    };
    let before = context.tree();
    run(" --strict")
        .assert_code(3)
        .assert_stderr_contains("[owner-mismatch]");
    context.assert_unchanged(&before);
    run("")
        .assert_code(0)
        .assert_stderr_contains("[owner-mismatch]");
    assert_tree_belongs_to(&context.dir().join("volume/data"), ROOT);
}

fn warns_of_a_locked_out_node(context: &Context) {
    // With `fsGroup`, the node's user is only a member of the volume's group.
    create_volume(context, "of-group", "0:1000", "2775");
    let line = format!("{KAFKA} --log-dir @/of-group/node");
    assert_warns(context, &line, "owner-mismatch");

    // An added disk still belongs to root.
    create_volume(context, "d1", "1000:1000", "755");
    assert_no_warning(context, &format!("{KAFKA} --log-dir @/d1"));
    let line = format!("{KAFKA} --log-dir @/d1,@/d2");
    let wrong = format!("the new files of {}, but", context.path("d2"));
    run_line(context, &format!("{line} --dry-run")).assert_stderr_contains(&wrong);
    assert_warns(context, &line, "owner-mismatch");

    // If only root can use the formatted disk, the node runs as root.
    create_volume(context, "of-root", "0:0", "755");
    assert_no_warning(context, &format!("{KAFKA} --log-dir @/of-root"));
    create_volume(context, "of-user", "1000:1000", "755");
    assert_no_warning(context, &format!("{KAFKA} --log-dir @/of-root,@/of-user"));
}

fn the_library_sets_owners_by_default(context: &Context) {
    create_volume(context, "volume", "1000:1000", "755");
    let mut as_root = RunOptions::default();
    as_root.inherit_owner = false;
    for (name, options, expected) in [
        ("volume/default", RunOptions::default(), "1000:1000"),
        ("volume/of-root", as_root, ROOT),
    ] {
        let settings = Settings::new([context.path(name)], NodeId::new(1).unwrap());
        krabka_format::format(&settings.check().unwrap(), &options).unwrap();
        assert_tree_belongs_to(&context.dir().join(name), expected);
    }
}
