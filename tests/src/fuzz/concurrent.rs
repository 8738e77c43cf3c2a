//! Fuzzes two concurrent formats of the same directories. The input chooses the commands, the
//! initial disk, the interleaving, and when one run is killed.
//!
//! docs/internals/invariants.md defines the invariants (INV-n).

use krabka_format_cli::{Invocation, Typed};
use krabka_format_formatter::format::Seed;
use krabka_format_formatter::internal::format::CheckedRequest;

use super::run::arguments;
use super::script::FuzzInput;
use super::tree::{DIRECTORIES, Tree, check_foreign_unchanged, check_ids};
use crate::formatter::{PlanCell, SteppedFormat};
use crate::interruptions::read_meta_properties;
use crate::memory::{Content, Contents, SimulatedFilesystem};
use crate::platform::{SimulatedPlatform, inputs};

/// Checks INV-1 to INV-3, INV-5 and INV-6 for two concurrent runs.
pub(super) fn check(bytes: &[u8]) {
    let mut input = FuzzInput::new(bytes);
    let first = arguments(&mut input);
    let second = if input.flag() {
        arguments(&mut input)
    } else {
        first.clone()
    };
    let kill_at = input.byte();
    let victim = usize::from(input.byte() % 2);
    let order = input.bytes();
    let tree = Tree::generate(&mut input);
    let commands =
        [&first, &second].map(|command| command.iter().map(String::as_str).collect::<Vec<&str>>());
    let [Some(first_request), Some(second_request)] =
        [request(&commands[0]), request(&commands[1])]
    else {
        return;
    };

    let baseline = tree.build();
    let baseline_code = SimulatedPlatform::new(&baseline).run(&commands[0]);
    let disk = tree.build();
    let initial = disk.contents();
    let planned = [PlanCell::new(), PlanCell::new()];
    let mut runs = [
        SteppedFormat::new(&disk, 1, first_request, &planned[0]),
        SteppedFormat::new(&disk, 2, second_request, &planned[1]),
    ];
    interleave(&mut runs, order, kill_at, victim);
    let successes = runs
        .each_ref()
        .map(|run| matches!(run.ended(), Some(Ok(()))));
    drop(runs);

    let after = disk.contents();
    check_foreign_unchanged(&initial, &after);
    check_complete(&initial, &after);
    check_planned(&initial, &after, &planned);
    for ((command, has_succeeded), planned) in commands.iter().zip(successes).zip(&planned) {
        if !has_succeeded {
            continue;
        }
        check_ids(command, &initial, &after);
        // If this run ignored a directory, such as a dangling link, the other run may
        // have created that directory.
        if planned
            .get()
            .is_some_and(|(_, plan)| plan.ignored.is_empty())
        {
            check_rerun_changes_nothing(command, &disk);
        }
    }
    if first == second && baseline_code == 0 {
        // INV-2: a rerun finishes the set of directories, or finds that the set is formatted.
        let mut platform = SimulatedPlatform::new(&disk).seeded(3);
        let code = platform.run(&commands[0]);
        let last_line = platform.stderr.last().map_or("", String::as_str);
        let was_formatted = code == 3 && last_line.contains("is already formatted");
        assert!(code == 0 || was_formatted, "INV-2: {code} {last_line}");
        let finished = disk.contents();
        check_complete(&initial, &finished);
        check_finished(&initial, &baseline.contents(), &finished);
        check_ids(&commands[0], &initial, &finished);
    }
}

/// Returns the request of a command, if the command succeeds on an empty disk.
fn request(command: &[&str]) -> Option<CheckedRequest> {
    let code = SimulatedPlatform::new(&SimulatedFilesystem::new()).run(command);
    if code != 0 {
        return None;
    }
    let Ok(Invocation::Format(invocation)) =
        Typed::parse(&inputs(command)).map(|typed| typed.invocation)
    else {
        return None;
    };
    let mut seed = Seed::default();
    for argument in command {
        match argument.split_once('=') {
            Some(("--add-scram", text)) => seed.credentials.push(text.parse().ok()?),
            Some(("--add-acl", text)) => seed.acls.push(text.parse().ok()?),
            _ => {}
        }
    }
    invocation.settings.check().ok()?.with_seed(seed).ok()
}

/// Advances both runs to their end. Each bit of `order` picks the run that takes the next step. The
/// run `victim` is killed before step `kill_at`.
fn interleave(runs: &mut [SteppedFormat<'_>; 2], order: &[u8], kill_at: u8, victim: usize) {
    let mut choices = order
        .iter()
        .flat_map(|byte| (0..8).map(move |bit| usize::from(byte >> bit & 1)))
        .chain([0, 1].into_iter().cycle());
    let mut steps_taken = 0_u8;
    while runs.iter().any(|run| run.ended().is_none()) {
        if steps_taken == kill_at && runs[victim].ended().is_none() {
            runs[victim].kill();
        }
        let chosen = choices.next().expect("it never ends");
        runs[chosen].advance();
        steps_taken = steps_taken.saturating_add(1);
    }
}

/// Checks INV-1: if a newly published directory has a manifest, the manifest has the directory's
/// cluster id. Such a directory also has the bootstrap records.
fn check_complete(before: &Contents, after: &Contents) {
    for directory in DIRECTORIES {
        let Some(properties) = read_meta_properties(after, directory) else {
            continue;
        };
        let path = |name: &str| format!("{directory}/{name}");
        if before.contains_key(&path("meta.properties")) {
            continue;
        }
        assert!(!after.contains_key(&path("meta.properties.tmp")), "INV-1");
        if let Some(Content::File(manifest)) = after.get(&path("bootstrap.json")) {
            let text = String::from_utf8_lossy(manifest);
            assert!(text.contains(properties.cluster_id_text()), "INV-1: {text}");
            assert!(after.contains_key(&path("bootstrap.records.bin")), "INV-1");
        }
    }
}

/// Checks INV-1: a newly published directory has all files that a run planned
/// for it. The directory id shows which run that was.
fn check_planned(before: &Contents, after: &Contents, planned: &[PlanCell; 2]) {
    for directory in DIRECTORIES {
        let Some(properties) = read_meta_properties(after, directory) else {
            continue;
        };
        let path = |name: &str| format!("{directory}/{name}");
        if before.contains_key(&path("meta.properties")) {
            continue;
        }
        let plans = planned.iter().filter_map(PlanCell::get);
        let mut published = plans
            .flat_map(|(_, plan)| &plan.directories)
            .filter(|planned| Some(planned.directory_id) == properties.directory_id());
        let is_complete = published.any(|planned| {
            planned.files.iter().all(|file| {
                let found = after.get(&path(&file.name));
                matches!(found, Some(Content::File(bytes)) if bytes.len() == file.size_bytes)
            })
        });
        assert!(is_complete, "INV-1: {directory}: {:?}", after.keys());
    }
}

/// Checks INV-2: each directory that a fault-free run formats has the same files now.
fn check_finished(before: &Contents, baseline: &Contents, after: &Contents) {
    for directory in DIRECTORIES {
        let is_new = read_meta_properties(before, directory).is_none();
        if !is_new || read_meta_properties(baseline, directory).is_none() {
            continue;
        }
        let prefix = format!("{directory}/");
        for path in baseline.keys().filter(|path| path.starts_with(&prefix)) {
            assert!(after.contains_key(path), "INV-2: no {path}");
        }
    }
}

/// Checks INV-5: a rerun after a successful run changes nothing.
fn check_rerun_changes_nothing(command: &[&str], disk: &SimulatedFilesystem) {
    let before = disk.snapshot();
    let mut arguments: Vec<&str> = command.to_vec();
    arguments.retain(|argument| !["--dry-run", "--ignore-formatted"].contains(argument));
    arguments.push("--ignore-formatted");
    let mut platform = SimulatedPlatform::new(disk).seeded(4);
    let code = platform.run(&arguments);
    assert_eq!(code, 0, "INV-5: {:?}", platform.stderr);
    assert_eq!(disk.snapshot(), before, "INV-5");
}
