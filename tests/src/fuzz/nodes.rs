//! The disks of a real node in which one file has any bytes, and `doctor` and `quorum` on them.

use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use super::assert_shown;
use super::dump::{mend, object};
use super::script::Script;
use crate::golden::unpack;
use crate::memory::MemoryFilesystem;
use crate::platform::MemoryPlatform;

/// The files of the node by their paths, and a few that a node may have too.
pub(super) static FILES: LazyLock<Vec<(String, Vec<u8>)>> = LazyLock::new(|| {
    let folder = tempfile::tempdir().expect("a temporary directory");
    unpack("node-states/base.tar.gz", folder.path());
    let mut files = Vec::new();
    add(folder.path(), "", &mut files);
    for name in [
        "00000000000000000000.txnindex",
        "00000000000000000013.log.swap",
    ] {
        files.push((format!("/d2/orders-1/{name}"), Vec::new()));
    }
    files.sort();
    files
});

fn add(folder: &Path, path: &str, files: &mut Vec<(String, Vec<u8>)>) {
    for entry in fs::read_dir(folder).expect("it is listed") {
        let entry = entry.expect("an entry");
        let path = format!("{path}/{}", entry.file_name().to_string_lossy());
        match fs::read(entry.path()) {
            Ok(bytes) => files.push((path, bytes)),
            Err(_) => add(&entry.path(), &path, files),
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
    let mut script = Script::new(choices);
    let (chosen, old) = &FILES[usize::from(script.byte()) % FILES.len()];
    let (how, at) = (
        script.byte() % 4,
        usize::from(script.byte()) * old.len() / 255,
    );
    let (mut path, mut new) = (chosen.clone(), old.clone());
    match how {
        0 => new = change.to_vec(),
        1 => drop(new.splice(at..old.len().min(at + change.len()), change.iter().copied())),
        2 => drop(new.splice(at.., change.iter().copied())),
        _ => {
            let name = String::from_utf8_lossy(&change[..change.len().min(60)]);
            let (folder, _) = chosen.rsplit_once('/').expect("it is in a directory");
            let inside = if at % 2 == 0 { "" } else { "/file" };
            path = format!("{folder}/0{}{inside}", name.replace(['/', '\0'], "_"));
        }
    }
    if script.flag() {
        mend(&mut new);
    }
    let is_clean = script.flag();
    let is_kept = |name: &String| {
        !path.starts_with(name)
            && !name.starts_with(&format!("{path}/"))
            && (is_clean || !name.ends_with("cleanshutdown"))
            && !name.ends_with("swap")
    };
    let files = FILES.iter().filter(|(name, _)| is_kept(name));
    let disk = files.fold(MemoryFilesystem::new(), |disk, (name, bytes)| {
        disk.file(name, bytes.clone())
    });
    let disk = disk.file(&path, new);
    let before = disk.snapshot();

    let mut text = MemoryPlatform::new(&disk);
    let code = text.run(&["doctor", "/d1", "/d2"]);
    text.stdout.iter().for_each(|line| assert_shown(line));
    let codes: &[u8] = match text.stdout[0].as_str() {
        "starts" => &[0],
        "degraded" => &[3],
        "fails" => &[1, 3],
        "unknown" => &[4],
        other => panic!("{other} is no verdict"),
    };
    assert!(codes.contains(&code), "{code}: {:?}", text.stdout);
    let mut deep = MemoryPlatform::new(&disk);
    let deep_code = deep.run(&["doctor", "--deep", "--json", "/d1", "/d2"]);
    assert_eq!(object(&deep.stdout.concat())["exitCode"], deep_code);
    assert!(
        code == 0 || deep_code != 0,
        "--deep found less: {:?}",
        text.stdout
    );
    assert_eq!(disk.snapshot(), before);
    beside_the_original(disk);
}

/// Checks `quorum` on the changed disk and an unchanged one, which is another node's.
fn beside_the_original(disk: MemoryFilesystem) {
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
    let (mut text, mut json) = (MemoryPlatform::new(&disk), MemoryPlatform::new(&disk));
    let code = text.run(&["quorum", "/d1", "/other"]);
    text.stdout.iter().for_each(|line| assert_shown(line));
    assert_eq!(
        json.run(&["quorum", "--json", "/other", "/d1"]),
        object(&json.stdout.concat())["exitCode"]
    );
    assert!([0, 3, 4].contains(&code), "{code}");
    assert_eq!(disk.snapshot(), before);
}
