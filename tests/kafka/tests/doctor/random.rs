//! Generates the random damage commands of `tests/data/node-states/random.tsv`.

use std::collections::BTreeMap;
use std::fs;

use krabka_format_tests::golden;

use crate::disk::Disk;
use crate::table::{self, State};

const SEED: u64 = 35;
const COUNT: usize = 200;

const SUFFIXES: [&str; 12] = [
    ".swap",
    ".cleaned",
    ".deleted",
    ".snapshot",
    ".checkpoint",
    ".index",
    ".timeindex",
    ".txnindex",
    ".log",
    ".tmp",
    ".part",
    ".bak",
];
const DIRECTORY_SUFFIXES: [&str; 6] = [".bak", "0", "-old", "-delete", "-future", "-stray"];
const STEMS: [&str; 6] = [
    "notes",
    "7",
    "00000000000000000000",
    "00000000000000000020",
    "00000000000000000099",
    "00000000000000000013.log",
];

/// The random generator that produced the committed table.
struct SplitMix64(u64);

impl SplitMix64 {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((mixed ^ (mixed >> 31)) >> 32).unwrap() % limit
    }

    fn pick<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.below(items.len())]
    }
}

/// Picks a kind of path first and then a path, since most files are indexes. Segments and
/// directories count three times.
fn target(random: &mut SplitMix64, disk: &Disk) -> String {
    let mut kinds: BTreeMap<_, Vec<String>> = BTreeMap::new();
    for path in disk
        .paths()
        .into_iter()
        .filter(|path| path.starts_with('d'))
    {
        let is_directory = disk.path().join(&path).is_dir();
        let name = path.rsplit('/').next().unwrap();
        let name = if is_directory {
            ""
        } else {
            name.trim_start_matches(char::is_numeric)
        };
        for turn in 0..if matches!(name, "" | ".log") { 3 } else { 1 } {
            let kind = (path.contains("__cluster_metadata"), name.to_owned(), turn);
            kinds.entry(kind).or_default().push(path.clone());
        }
    }
    let kinds: Vec<Vec<String>> = kinds.into_values().collect();
    let paths = random.pick(&kinds);
    random.pick(paths).clone()
}

/// Returns the name and the command of a change of a file, if the random choice is possible.
fn file_change(
    random: &mut SplitMix64,
    path: &str,
    bytes: &[u8],
) -> Option<(&'static str, String)> {
    let size = bytes.len();
    let suffix = random.pick(&SUFFIXES);
    Some(match random.below(11) {
        0 => ("remove", format!("rm -f {path}")),
        1 if size > 0 => ("empty", format!(": > {path}")),
        2 if size > 0 => ("zero", format!("head -c {size} /dev/zero > {path}")),
        3 if size > 1 => {
            let size = 1 + random.below(size - 1);
            ("truncate", format!("truncate -s {size} {path}"))
        }
        4 => {
            let size = 1 + random.below(100);
            ("append", format!("yes garbage | head -c {size} >> {path}"))
        }
        5 | 6 if size > 0 => {
            let at = random.below(size);
            let byte = bytes[at] ^ (1 << random.below(8));
            let write = format!("dd of={path} bs=1 seek={at} conv=notrunc status=none");
            ("flip", format!("printf '\\{byte:03o}' | {write}"))
        }
        7 => ("rename", format!("mv {path} {path}{suffix}")),
        8 => ("copy", format!("cp {path} {path}{suffix}")),
        9 => ("directory", format!("rm -f {path} && mkdir {path}")),
        10 => foreign_file(random, path.rsplit_once('/')?.0),
        _ => return None,
    })
}

fn directory_change(random: &mut SplitMix64, path: &str) -> Option<(&'static str, String)> {
    let suffix = random.pick(&DIRECTORY_SUFFIXES);
    let other = if path.starts_with("d1") { "d2" } else { "d1" };
    let is_inner = path.contains('/');
    Some(match random.below(10) {
        0 if is_inner => ("remove", format!("rm -rf {path}")),
        1 => ("empty", format!("rm -rf {path} && mkdir {path}")),
        2 if is_inner => ("rename", format!("mv {path} {path}{suffix}")),
        3 if is_inner => ("copy", format!("cp -a {path} {path}{suffix}")),
        4 if is_inner => ("move", format!("mv {path} {other}/")),
        5 if is_inner => ("copy", format!("cp -a {path} {other}/")),
        6.. => foreign_file(random, path),
        _ => return None,
    })
}

fn foreign_file(random: &mut SplitMix64, directory: &str) -> (&'static str, String) {
    let path = format!(
        "{directory}/{}{}",
        random.pick(&STEMS),
        random.pick(&SUFFIXES)
    );
    let command = *random.pick(&[": >", "echo text >"]);
    ("foreign", format!("{command} {path}"))
}

fn change(random: &mut SplitMix64, disk: &Disk) -> (&'static str, String) {
    loop {
        let path = target(random, disk);
        let change = match fs::read(disk.path().join(&path)) {
            Ok(bytes) => file_change(random, &path, &bytes),
            Err(_) => directory_change(random, &path),
        };
        let Some((name, command)) = change else {
            continue;
        };
        // Kafka makes its snapshots read-only.
        let writes = matches!(name, "empty" | "zero" | "truncate" | "append" | "flip");
        if writes && path.contains("-0000") {
            return (name, format!("chmod u+w {path} && {command}"));
        }
        return (name, command);
    }
}

fn state(random: &mut SplitMix64, number: usize) -> State {
    let disk = Disk::unpacked("base");
    let mut names = Vec::new();
    let mut commands = Vec::new();
    let mut apply = |(name, command): (&'static str, String)| {
        golden::shell(&command, disk.path());
        names.push(name);
        commands.push(command);
    };
    if random.below(2) == 0 {
        let markers = "rm d1/.kafka_cleanshutdown d2/.kafka_cleanshutdown";
        apply(("unclean", markers.to_owned()));
    }
    for _ in 0..=usize::from(random.below(3) == 0) {
        apply(change(random, &disk));
    }
    State {
        table: "random",
        disk: "base",
        name: format!("{number:03}-{}", names.join("-")),
        command: commands.join(" && "),
        node: None,
        fatal_line: String::new(),
    }
}

fn states() -> Vec<State> {
    let mut random = SplitMix64(SEED);
    (0..COUNT)
        .map(|number| state(&mut random, number))
        .collect()
}

#[test]
#[ignore = "changes tests/data/node-states"]
fn write_commands() {
    table::write("random", &states());
}

#[test]
fn the_table_has_the_commands_of_the_seed() {
    for state in states() {
        assert_eq!(table::named(&state.to_string()).command, state.command);
    }
}
