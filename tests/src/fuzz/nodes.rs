//! Fuzzes `doctor` and `quorum` on the recorded disks of a real node, with one file changed or
//! added.

use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use super::assert_printable;
use super::dump::{fix_checksums, parse_json};
use super::script::FuzzInput;
use crate::environment::temporary_directory;
use crate::golden::unpack;
use crate::memory::SimulatedFilesystem;
use crate::platform::SimulatedPlatform;

/// The paths and contents of the node's files, plus two empty files of kinds that it lacks.
pub(super) static FILES: LazyLock<Vec<(String, Vec<u8>)>> = LazyLock::new(|| {
    let directory = temporary_directory();
    unpack("node-states/base.tar.gz", directory.path());
    let mut files = Vec::new();
    read_files(directory.path(), "", &mut files);
    for name in [
        "00000000000000000000.txnindex",
        "00000000000000000013.log.swap",
    ] {
        files.push((format!("/d2/orders-1/{name}"), Vec::new()));
    }
    files.sort();
    files
});

fn read_files(directory: &Path, path: &str, files: &mut Vec<(String, Vec<u8>)>) {
    for entry in fs::read_dir(directory).expect("it is listed") {
        let entry = entry.expect("an entry");
        let path = format!("{path}/{}", entry.file_name().to_string_lossy());
        match fs::read(entry.path()) {
            Ok(bytes) => files.push((path, bytes)),
            Err(_) => read_files(&entry.path(), &path, files),
        }
    }
}

/// Checks that `doctor` ends with the exit code of its verdict, prints no control character, and
/// changes nothing.
///
/// The first five bytes choose the file, how it is changed, the position, whether checksums are
/// corrected, and whether the shutdown was clean. The other bytes are the change.
pub(super) fn check(bytes: &[u8]) {
    let (choices, change) = bytes.split_at(bytes.len().min(5));
    let mut input = FuzzInput::new(choices);
    let (chosen, old) = &FILES[usize::from(input.byte()) % FILES.len()];
    let mutation = input.byte() % 4;
    let at = usize::from(input.byte()) * old.len() / 255;
    let mut path = chosen.clone();
    let mut new = old.clone();
    // Replace the file, overwrite a part, replace its tail, or add a file with a fuzzed name.
    match mutation {
        0 => new = change.to_vec(),
        1 => drop(new.splice(at..old.len().min(at + change.len()), change.iter().copied())),
        2 => drop(new.splice(at.., change.iter().copied())),
        _ => {
            let name = String::from_utf8_lossy(&change[..change.len().min(60)]);
            let (directory, _) = chosen.rsplit_once('/').expect("it is in a directory");
            let inside = if at % 2 == 0 { "" } else { "/file" };
            path = format!("{directory}/0{}{inside}", name.replace(['/', '\0'], "_"));
        }
    }
    if input.flag() {
        fix_checksums(&mut new);
    }
    let is_clean = input.flag();
    let is_kept = |name: &String| {
        !path.starts_with(name)
            && !name.starts_with(&format!("{path}/"))
            && (is_clean || !name.ends_with("cleanshutdown"))
            && !name.ends_with("swap")
    };
    let files = FILES.iter().filter(|(name, _)| is_kept(name));
    let disk = files.fold(SimulatedFilesystem::new(), |disk, (name, bytes)| {
        disk.file(name, bytes.clone())
    });
    let disk = disk.file(&path, new);
    let before = disk.snapshot();

    let mut text = SimulatedPlatform::new(&disk);
    let code = text.run(&["doctor", "/d1", "/d2"]);
    text.stdout.iter().for_each(|line| assert_printable(line));
    let codes: &[u8] = match text.stdout[0].as_str() {
        "starts" => &[0],
        "degraded" => &[3],
        "fails" => &[1, 3],
        "unknown" => &[4],
        other => panic!("{other} is not a verdict"),
    };
    assert!(codes.contains(&code), "{code}: {:?}", text.stdout);
    let mut deep = SimulatedPlatform::new(&disk);
    let deep_code = deep.run(&["doctor", "--deep", "--json", "/d1", "/d2"]);
    assert_eq!(parse_json(&deep.stdout.concat())["exitCode"], deep_code);
    assert!(
        code == 0 || deep_code != 0,
        "--deep found less: {:?}",
        text.stdout
    );
    assert_eq!(disk.snapshot(), before);
    check_quorum(disk);
}

/// Runs `quorum` on the changed disk, together with an unchanged copy that poses as node 2.
fn check_quorum(disk: SimulatedFilesystem) {
    let disk = FILES.iter().fold(disk, |disk, (name, bytes)| {
        let text = || String::from_utf8_lossy(bytes).replace("node.id=1", "node.id=2");
        match name.strip_prefix("/d1/") {
            Some("meta.properties") => disk.file(
                "/other/meta.properties",
                text().replace("directory.id", "#"),
            ),
            Some(name) => disk.file(&format!("/other/{name}"), bytes.clone()),
            None => disk,
        }
    });
    let before = disk.snapshot();
    let mut text = SimulatedPlatform::new(&disk);
    let mut json = SimulatedPlatform::new(&disk);
    let code = text.run(&["quorum", "/d1", "/other"]);
    text.stdout.iter().for_each(|line| assert_printable(line));
    assert_eq!(
        json.run(&["quorum", "--json", "/other", "/d1"]),
        parse_json(&json.stdout.concat())["exitCode"]
    );
    assert!([0, 3, 4].contains(&code), "{code}");
    assert_eq!(disk.snapshot(), before);
}
