//! Compiles and launches the Java programs in `tests/kafka/java`. Each exits when its standard
//! input closes, so none outlives its test.
//!
//! An *archive* here is a class data sharing archive (`.jsa`), which speeds up the JVM's start.

use std::fs::{self, OpenOptions};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use krabka_format_tests::volumes::User;

use crate::release::{FAST_START, Release, repository};

/// Options for a small JVM on the loopback interface, whose log has times.
const OPTIONS: [&str; 4] = [
    "-Xmx256m",
    "-Djava.net.preferIPv4Stack=true",
    "-Dorg.slf4j.simpleLogger.showDateTime=true",
    "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
];

/// Creates a command that runs the program `name` of `tests/kafka/java`. The program must end when
/// its standard input ends. Java unpacks native libraries in `directory`, and does not remove them.
pub(super) fn program(release: Release, directory: &Path, name: &str) -> Command {
    let command = release.java_with(&[compiled(release, name)]);
    with_options(command, directory, name)
}

/// Like [`program`], with a second archive of the other classes that an earlier run loaded.
///
/// If there is no archive yet, the JVM writes `draft` when it exits. The second result is then the
/// path to which the caller must move that file.
pub(super) fn archived_program(
    release: Release,
    draft: &Path,
    name: &str,
) -> (Command, Option<PathBuf>) {
    let classes = zip_classes(&compiled(release, name));
    let archive = classes.with_extension("jsa");
    let mut command = release.java_with(&[classes]);
    let missing = (!archive.exists()).then(|| archive.clone());
    command.arg(match missing {
        Some(_) => format!("-XX:ArchiveClassesAtExit={}", draft.display()),
        None => format!("-XX:SharedArchiveFile={}", archive.display()),
    });
    let directory = draft.parent().expect("the file lies in a directory");
    (with_options(command, directory, name), missing)
}

/// Returns a zip file of a directory of classes: Java archives no classes from directories.
fn zip_classes(classes: &Path) -> PathBuf {
    let zip = classes.with_extension("zip");
    if !zip.exists() {
        let scratch = tempfile::tempdir_in(zip.parent().expect("classes lie in a directory"));
        let scratch = scratch.expect("a directory for the zip file is created");
        let staged = scratch.path().join("classes.zip");
        let mut jar = Command::new("java");
        jar.args(["-m", "jdk.jartool/sun.tools.jar.Main", "cf"]);
        let status = jar.arg(&staged).arg(".").current_dir(classes).status();
        assert!(status.expect("java starts").success());
        // This fails if another test was faster. An archive is valid only for the first file.
        let _linked = fs::hard_link(staged, &zip);
    }
    zip
}

/// Like [`program`], as `user`. The classes are copied to `directory`,
/// since that user may have no access to the project.
pub(super) fn program_as_user(
    release: Release,
    directory: &Path,
    name: &str,
    user: User,
) -> Command {
    let classes = compiled(release, name);
    let mut copy = Command::new("sh");
    copy.args([
        "-ec",
        r#"mkdir -p lib; cp -u "$1"/*.jar "$2"/* lib; chmod -R a+rX lib"#,
        "sh",
    ]);
    let copy_command = copy.args([release.jars(), classes]).current_dir(directory);
    assert!(copy_command.status().expect("sh starts").success());
    let mut command = Command::new("java");
    command.args(["-cp", "lib/*:lib"]).current_dir(directory);
    command.args(FAST_START).uid(user.id).gid(user.group);
    with_options(command, directory, name)
}

fn with_options(mut command: Command, directory: &Path, name: &str) -> Command {
    command
        .args(OPTIONS)
        .arg(format!("-Djava.io.tmpdir={}", directory.display()))
        .arg(name)
        .stdin(Stdio::piped());
    command
}

/// Returns the directory with the compiled classes of a program. Compiles the
/// program if the directory is missing. Later tests use the same directory,
/// since Java takes longer to compile a program than to run most tools.
pub(crate) fn compiled(release: Release, name: &str) -> PathBuf {
    let source = repository()
        .join("tests/kafka/java")
        .join(format!("{name}.java"));
    let mut hasher = DefaultHasher::new();
    fs::read(&source)
        .unwrap_or_else(|error| panic!("cannot read {}: {error}", source.display()))
        .hash(&mut hasher);
    let classes = format!("classes-{name}-{:016x}", hasher.finish());
    let classes = release.jars().join(classes);
    if !classes.exists() {
        let staged =
            tempfile::tempdir_in(release.jars()).expect("a directory for the classes is created");
        // Without `-cp` and `CLASSPATH`, the compiler uses the class path of its JVM.
        let output = release
            .java()
            .env_remove("CLASSPATH")
            .args(["-m", "jdk.compiler/com.sun.tools.javac.Main"])
            // Java 17 would take the encoding from the locale.
            .args(["-encoding", "UTF-8", "-d"])
            .args([staged.path(), source.as_path()])
            .output()
            .expect("java starts");
        assert!(output.status.success(), "{name} of {release}: {output:?}");
        // The rename fails if another test has compiled the program meanwhile.
        // Both tests have the same classes.
        let _renamed = fs::rename(staged.path(), &classes);
    }
    classes
}

/// Creates a command that runs Kafka's main class `main`. The process also ends
/// when its standard input ends.
pub(super) fn main_class(release: Release, directory: &Path, main: &str) -> Command {
    let mut command = program(release, directory, "Launch");
    command.arg(main);
    command
}

/// Returns a shell script that runs Kafka's main class `main` with its own arguments, as the scripts in
/// Kafka's `bin` directory do.
pub(super) fn launcher(release: Release, directory: &Path, main: &str) -> String {
    let command = main_class(release, directory, main);
    let words = [command.get_program()]
        .into_iter()
        .chain(command.get_args());
    let quoted: Vec<String> = words.map(|word| format!("'{}'", word.display())).collect();
    format!("#!/bin/sh\nexec {} \"$@\"\n", quoted.join(" "))
}

/// Starts `command`, and appends its log to the file `log`.
pub(super) fn spawn(command: &mut Command, log: &Path) -> Child {
    let file = OpenOptions::new()
        .create(true)
        .append(true)
        .open(log)
        .unwrap_or_else(|error| panic!("cannot write to {}: {error}", log.display()));
    command.stderr(file);
    command
        .spawn()
        .unwrap_or_else(|error| panic!("cannot start {command:?}: {error}"))
}
