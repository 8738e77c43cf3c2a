//! Guests that may read some files, and that attempt other operations too. These attempts
//! fail with an error number, and change nothing.

use krabka_format_disks::dump::Form;

use super::scene::Scene;
use super::*;

const SUCCESS: u8 = 0;

/// The metadata log of the running node in the scene.
const SEGMENT: &str = "node/__cluster_metadata-0/00000000000000000000.log";

/// The letters of the intruder's attempts on one path, except for reading and inspecting it.
/// The source of the intruder explains each letter.
const MORE: [&str; 16] = [
    "w", "t", "a", "c", "C", "l", "u", "d", "m", "k", "T", "F", "z", "A", "W", "S",
];

/// Runs the intruder with the grant for a dump of `name`, and asserts that it changes
/// nothing in the folder.
#[track_caller]
fn intrude(scene: &Scene, name: &str, attempt: &[&str]) -> u8 {
    intrude_on(scene, name, Form::Text, attempt)
}

#[track_caller]
fn intrude_on(scene: &Scene, name: &str, form: Form, attempt: &[&str]) -> u8 {
    let before = scene.seen();
    let opened = handles::open_to_read(&[scene.path(name)], form);
    let arguments = [&["intruder"], attempt].concat();
    let (ended, printed) = run_hostile_over(&arguments, opened, RunningTime::default());
    assert_eq!(printed, "", "{name}: {attempt:?}");
    assert_eq!(scene.seen(), before, "{name}: {attempt:?}");
    ended.expect("it ends by itself")
}

#[track_caller]
fn assert_refused(scene: &Scene, name: &str, attempt: &[&str]) {
    let code = intrude(scene, name, attempt);
    assert_ne!(code, SUCCESS, "{name}: {attempt:?}");
}

#[track_caller]
fn assert_allowed(scene: &Scene, name: &str, attempt: &[&str]) {
    let code = intrude(scene, name, attempt);
    assert_eq!(code, SUCCESS, "{name}: {attempt:?}");
}

/// Asserts that `path` is neither renamed nor linked.
fn assert_names_refused(scene: &Scene, name: &str, path: &str) {
    for how in ["n", "h", "s"] {
        for target in ["new", "meta.properties", "."] {
            assert_refused(scene, name, &[how, path, target]);
        }
    }
}

#[test]
fn a_handle_on_a_file_gives_access_to_nothing_else() {
    let scene = Scene::new();
    for allowed in ["r", "i"] {
        assert_allowed(&scene, SEGMENT, &[allowed, "."]);
    }
    for more in MORE {
        assert_refused(&scene, SEGMENT, &[more, "."]);
    }
    let absolute = scene.path(SEGMENT);
    for path in [
        "00000000000000000000.log",
        "00000000000000000000-0000000000.checkpoint",
        "./00000000000000000000.log",
        "..",
        "../meta.properties",
        "../../elsewhere/secret",
        "/etc/passwd",
        "new",
        &absolute,
    ] {
        for how in ["r", "i"].iter().chain(&MORE) {
            assert_refused(&scene, SEGMENT, &[how, path]);
        }
        assert_names_refused(&scene, SEGMENT, path);
    }
    assert_names_refused(&scene, SEGMENT, ".");
}

#[test]
fn in_a_directory_only_the_files_of_a_dump_are_read() {
    let scene = Scene::new();
    scene.write("node/00000000000000000000.log", "log");
    for path in [
        "meta.properties",
        "bootstrap.records.bin",
        "bootstrap.json",
        "00000000000000000000.log",
    ] {
        for how in ["r", "i"] {
            assert_allowed(&scene, "node", &[how, path]);
        }
        for how in MORE {
            assert_refused(&scene, "node", &[how, path]);
        }
        assert_names_refused(&scene, "node", path);
    }
    for listed in [".", "__cluster_metadata-0"] {
        assert_allowed(&scene, "node", &["l", listed]);
    }
    let absolute = scene.path("elsewhere/secret");
    for path in [
        "notes",
        "link",
        "pipe",
        "link-to-directory",
        "link-to-directory/secret",
        "orders-0",
        "orders-0/00000000000000000000.log",
        "__cluster_metadata-0/../notes",
        "__cluster_metadata-0/../../elsewhere/secret",
        "..",
        "../elsewhere/secret",
        "new",
        &absolute,
    ] {
        for how in ["r", "i"].iter().chain(&MORE) {
            // The guest may identify the directories above, to tell log directories apart.
            if (*how, path) != ("i", "..") {
                assert_refused(&scene, "node", &[how, path]);
            }
        }
        assert_names_refused(&scene, "node", path);
    }
}

/// `dump --verify` prints a verdict, and reads the logs of all partitions for it. The guest reads
/// the logs of a partition through a handle on the directory of that partition.
#[test]
fn for_a_verdict_the_guest_may_enter_the_partitions() {
    let scene = Scene::new();
    let over = |attempt: &[&str]| intrude_on(&scene, "node", Form::Verdict, attempt);
    for listed in [".", "__cluster_metadata-0", "orders-0"] {
        assert_eq!(over(&["l", listed]), SUCCESS, "{listed}");
        for how in MORE.into_iter().filter(|how| *how != "l") {
            assert_ne!(over(&[how, listed]), SUCCESS, "{how} {listed}");
        }
    }
    for path in [
        "notes",
        "link",
        "link-to-directory",
        "elsewhere",
        "..",
        "pipe",
    ] {
        for how in ["r", "l"] {
            assert_ne!(over(&[how, path]), SUCCESS, "{how} {path}");
        }
    }
}

/// A dump does not follow a link inside a directory, because the link may lead anywhere.
#[test]
fn a_link_with_the_name_of_a_log_is_not_followed() {
    let scene = Scene::new();
    let name = "node/00000000000000000007.log";
    scene.link("../elsewhere/secret", name);
    assert_refused(&scene, "node", &["r", "00000000000000000007.log"]);
    // Links in the path that the user typed are followed.
    assert_allowed(&scene, name, &["r", "."]);
}
