//! Tests of the adapters that the programs in `tests/consumer` do not call.

mod paths;

use tempfile::TempDir;

use crate::core::dump;
use crate::core::filesystem::{Filesystem as _, contains};
use crate::core::format::{self, Journal, layout};
use crate::core::records::kafka::batch::Header;
use crate::core::records::kafka::{Batch, BatchError, control, metadata};
use crate::{
    ControllerListener, ExitCode, NativeFilesystem, NodeId, QuorumSettings, Settings,
    SystemEntropy, run_from_args,
};

#[derive(Default)]
struct Log(Vec<String>);

impl Journal for Log {
    fn announce(&mut self, line: &str) {
        self.0.push(line.to_owned());
    }
}

impl dump::Output for Log {
    fn line(&mut self, line: &str) {
        self.0.push(line.to_owned());
    }

    fn diagnosis(&mut self, line: &str) {
        panic!("{line}");
    }
}

/// Formats a controller stage by stage, and returns the folder with its path.
fn formatted() -> (TempDir, String) {
    let folder = TempDir::new().unwrap();
    let path = folder.path().to_str().unwrap().to_owned();
    let mut settings = Settings::new([path.clone()], NodeId::new(1).unwrap());
    settings.quorum = QuorumSettings::Standalone(ControllerListener::parse("c1:9093").unwrap());
    let request = settings.check().unwrap();
    let survey = format::observe(&NativeFilesystem, &request).unwrap();
    let plan = format::plan(&request, &survey, &mut SystemEntropy, 0).unwrap();
    let mut log = Log::default();
    format::apply(&plan, &survey, &mut log).unwrap();
    assert!(log.0[0].starts_with("Formatting "));
    (folder, path)
}

#[test]
fn a_dump_has_the_lines_of_the_command() {
    let (_folder, path) = formatted();
    let directory = NativeFilesystem.open(&path).unwrap().directory;
    assert_eq!(
        dump::files(directory.as_ref()).unwrap(),
        ["meta.properties", "bootstrap.records.bin"]
    );
    let options = dump::Options::default();
    let mut log = Log::default();
    let mut dump = dump::Dump::new(&options);
    dump.directory(&path, directory.as_ref(), &mut log);
    assert_eq!(dump.finish(&mut log), ExitCode::Success);
    let lines = run_from_args(["krabka-format", "dump", &path]).lines;
    let lines: Vec<_> = lines.into_iter().map(|line| line.text).collect();
    assert_eq!(log.0.join("\n"), lines.join("\n"));
}

fn checkpoint() -> Vec<u8> {
    let (_folder, path) = formatted();
    let path = format!("{path}/{}", layout::METADATA_PARTITION);
    let directory = NativeFilesystem.open(&path).unwrap().directory;
    directory.read(layout::ZERO_CHECKPOINT, 1 << 20).unwrap()
}

#[test]
fn a_checkpoint_is_decoded_and_encoded_again() {
    let bytes = checkpoint();
    let mut rest = bytes.as_slice();
    let mut again = Vec::new();
    while !rest.is_empty() {
        let (batch, after) = Batch::decode(rest).unwrap();
        for record in &batch.records {
            let value = record.value.as_deref().unwrap();
            if let Some(key) = &record.key {
                control::decode(key, value).unwrap();
            } else {
                let (record, version) = metadata::decode(value).unwrap();
                assert_eq!(metadata::encode(&record, version).unwrap(), value);
            }
        }
        again.extend(batch.encode().unwrap());
        rest = after;
    }
    assert_eq!(again, bytes);
}

#[test]
fn a_batch_keeps_times_and_headers_and_refuses_damage() {
    let (mut batch, _) = Batch::decode(&checkpoint()).unwrap();
    batch.records[0].timestamp_delta = i64::MIN;
    batch.records[0].offset_delta = i32::MAX;
    batch.records[0].headers.push(Header::default());
    let mut bytes = batch.encode().unwrap();
    assert_eq!(Batch::decode(&bytes).unwrap().0, batch);
    assert!((0..bytes.len()).all(|end| Batch::decode(&bytes[..end]).is_err()));
    bytes[30] ^= 1;
    assert!(matches!(
        Batch::decode(&bytes),
        Err(BatchError::Checksum { .. })
    ));
}

#[test]
fn a_path_contains_only_what_lies_below_it() {
    assert!(contains("/a", "/a/b") && !contains("/a", "/a") && !contains("/a", "/ab"));
}
