//! Snapshots that are truncated, have flipped bits, or consist of the wrong
//! batches.

use core::assert_matches;

use super::*;
use crate::records::kafka::batch::Batch;

/// Returns the smallest real file, 249 bytes.
fn smallest_file() -> Vec<u8> {
    hex_dump("mv21_3.9-IV0.hex.txt").1
}

/// The positions of the three batches in the smallest real file.
const BATCHES: [core::ops::Range<usize>; 3] = [0..83, 83..174, 174..249];

/// Returns every copy of `file` with one flipped bit, and the position of the
/// changed byte.
fn flips(file: &[u8]) -> impl Iterator<Item = (usize, Vec<u8>)> {
    (0..file.len()).flat_map(move |at| {
        (0..8).map(move |bit| {
            let mut flipped = file.to_vec();
            flipped[at] ^= 1 << bit;
            (at, flipped)
        })
    })
}

#[test]
fn a_truncated_file_is_refused_at_every_length() {
    for file in [smallest_file(), trunk_file("initial/meta")] {
        for length in 0..file.len() {
            let error = Snapshot::decode(&file[..length]).unwrap_err();
            let is_truncated = matches!(
                error,
                SnapshotError::Log {
                    damage: LogDamage::Torn { .. } | LogDamage::Trailing(_),
                    ..
                } | SnapshotError::NoHeader
                    | SnapshotError::NoFooter
            );
            assert!(is_truncated, "{length}: {error}");
        }
    }
}

/// The checksum does not cover base offset, length, epoch and magic. Changes of these
/// fields are detected in other ways. The offsets and epochs of a snapshot must fit
/// together, and the magic must be 2. A wrong length gives a wrong checksum or a truncated
/// batch.
#[test]
fn a_flipped_bit_is_refused_everywhere() {
    for file in [smallest_file(), trunk_file("initial/meta")] {
        for (at, flipped) in flips(&file) {
            assert_eq!(Snapshot::decode(&flipped).ok(), None, "{at}");
        }
    }
}

/// Corrects the checksums of the batches.
fn fix_checksums(file: &mut [u8]) {
    for range in BATCHES {
        let batch = &mut file[range];
        let crc = crate::records::crc::crc32c(&batch[21..]);
        batch[17..21].copy_from_slice(&crc.to_be_bytes());
    }
}

/// If the checksums are corrected, the decoder accepts some files, because any timestamp,
/// feature name and feature level is valid. Every accepted file must be encoded to the same
/// bytes.
#[test]
fn a_flipped_bit_with_a_corrected_checksum_is_refused_or_kept() {
    let mut accepted = 0;
    for (at, mut flipped) in flips(&smallest_file()) {
        fix_checksums(&mut flipped);
        if let Ok(snapshot) = Snapshot::decode(&flipped) {
            assert_eq!(snapshot.encode(), Ok(flipped), "{at}");
            accepted += 1;
        }
    }
    assert!(accepted > 0);
}

#[test]
fn refuses_missing_and_misplaced_batches() {
    let file = smallest_file();
    let [header, data, footer] = BATCHES.map(|range| file[range].to_vec());
    let at_offset = |batch: &[u8], offset: u8| {
        let mut moved = batch.to_vec();
        moved[7] = offset;
        moved
    };
    let damaged = |position, damage| SnapshotError::Log { position, damage };
    let offset = |expected, found| LogDamage::Offset { expected, found };
    for (parts, error) in [
        (vec![], SnapshotError::NoHeader),
        (vec![header.clone()], SnapshotError::NoFooter),
        (
            vec![at_offset(&data, 0), at_offset(&footer, 1)],
            SnapshotError::NoHeader,
        ),
        (
            vec![at_offset(&footer, 0), at_offset(&footer, 1)],
            SnapshotError::NoHeader,
        ),
        (vec![header.clone(), data.clone()], SnapshotError::NoFooter),
        (
            vec![header.clone(), footer.clone()],
            damaged(83, offset(1, 2)),
        ),
        (
            vec![header.clone(), at_offset(&header, 1), footer.clone()],
            SnapshotError::Misplaced(1),
        ),
        (
            vec![
                header.clone(),
                data.clone(),
                footer.clone(),
                at_offset(&footer, 3),
            ],
            SnapshotError::Misplaced(2),
        ),
        (vec![data.clone()], damaged(0, offset(0, 1))),
        (
            vec![header.clone(), data.clone(), footer.clone(), vec![0]],
            damaged(249, LogDamage::Trailing(1)),
        ),
    ] {
        assert_eq!(Snapshot::decode(&parts.concat()), Err(error));
    }
    let parts = [
        header,
        at_offset(&data, 1),
        at_offset(&data, 2),
        at_offset(&footer, 3),
    ];
    assert_eq!(Snapshot::decode(&parts.concat()).unwrap().batches.len(), 4);
}

/// Returns the batch of metadata records in the smallest real file.
fn data_batch() -> Batch {
    let snapshot = Snapshot::decode(&smallest_file()).unwrap();
    let SnapshotRecords::Metadata(records) = &snapshot.batches[1].records else {
        panic!("{snapshot:?}");
    };
    let timestamp_ms = snapshot.batches[1].timestamp_ms;
    Batch {
        base_offset: 1,
        partition_leader_epoch: 0,
        attributes: Attributes::DATA,
        last_offset_delta: 0,
        base_timestamp_ms: timestamp_ms,
        max_timestamp_ms: timestamp_ms,
        producer_id: -1,
        producer_epoch: -1,
        base_sequence: -1,
        records: vec![data_record(&records[0].0, records[0].1).unwrap()],
    }
}

/// Kafka could write these batches to a log, but not to a snapshot.
#[test]
fn refuses_batches_that_no_snapshot_has() {
    let file = smallest_file();
    let with = |batch: &Batch| {
        let batch = batch.encode().unwrap();
        [&file[BATCHES[0].clone()], &batch, &file[BATCHES[2].clone()]].concat()
    };
    assert_eq!(with(&data_batch()), file);
    let unusual: [fn(&mut Batch); 7] = [
        |batch| batch.partition_leader_epoch = 1,
        |batch| batch.attributes = Attributes(0x10),
        |batch| batch.max_timestamp_ms += 1,
        |batch| batch.producer_id = 0,
        |batch| batch.producer_epoch = 0,
        |batch| batch.base_sequence = 0,
        |batch| batch.records[0].key = Some(vec![]),
    ];
    for (index, change) in unusual.iter().enumerate() {
        let mut batch = data_batch();
        change(&mut batch);
        let error = Snapshot::decode(&with(&batch)).unwrap_err();
        let position = if index == 0 { 174 } else { 83 };
        let is_at_position = match error {
            SnapshotError::UnusualBatch(at) | SnapshotError::Log { position: at, .. } => {
                at == position
            }
            _ => false,
        };
        assert!(is_at_position, "{index}: {error}");
    }
    let mut batch = data_batch();
    batch.records.push(batch.records[0].clone());
    let error = Snapshot::decode(&with(&batch));
    assert_matches!(error, Err(SnapshotError::Log { position: 83, .. }));
}

/// The decoder keeps all records, and a compressed batch of a few KB can have records of many GB.
/// The records of this batch are not really compressed, so an attempt to decompress them would end
/// with another error.
#[test]
fn refuses_a_compressed_batch_without_decompressing_it() {
    let file = smallest_file();
    for codec in 1..=5 {
        let mut batch = data_batch();
        batch.attributes = Attributes(codec);
        let batch = batch.encode().unwrap();
        let file = [&file[BATCHES[0].clone()], &batch, &file[BATCHES[2].clone()]].concat();
        let expected = Err(SnapshotError::UnusualBatch(83));
        assert_eq!(Snapshot::decode(&file), expected, "{codec}");
        assert_eq!(Snapshot::decode_bootstrap(&file), expected, "{codec}");
        assert_eq!(Snapshot::decode_control(&file), expected, "{codec}");
    }
}

/// `krabka-restore` writes more records into the zero checkpoint than a formatter does, and a later
/// Kafka may write newer ones.
#[test]
fn skips_records_that_are_not_bootstrap_records() {
    let no_op = [1, 20, 0, 0];
    let newer_type = [1, 100, 0, 0];
    let newer_version = [1, 20, 1, 0];
    for value in [no_op, newer_type, newer_version] {
        let file = smallest_file();
        let mut batch = data_batch();
        batch.records[0].value = Some(value.into());
        let batch = batch.encode().unwrap();
        let file = [&file[BATCHES[0].clone()], &batch, &file[BATCHES[2].clone()]].concat();
        assert_eq!(Snapshot::decode(&file), Err(SnapshotError::OtherRecord(1)));
        let bootstrap = Snapshot::decode_bootstrap(&file).unwrap();
        assert_eq!(bootstrap.batches.len(), 3);
        assert_eq!(bootstrap.into_metadata_records().count(), 0);
        let cut = &file[..file.len() - 1];
        assert!(Snapshot::decode_bootstrap(cut).is_err());
    }
}

/// The leader epoch is in bytes 12 to 15 of a batch, which the checksum does not cover.
#[test]
fn a_snapshot_has_the_epoch_of_its_batches() {
    let mut file = smallest_file();
    for batch in BATCHES {
        file[batch.start + 15] = 5;
    }
    assert_eq!(Snapshot::decode(&file).unwrap().epoch, 5);
}

/// krabka writes all metadata records of a snapshot into one batch, whatever its length is.
#[test]
fn reads_the_bootstrap_records_of_an_oversized_batch() {
    let file = smallest_file();
    let feature = MetadataRecord::FeatureLevel(FeatureLevel {
        name: "f".repeat(30_000),
        level: 1,
    });
    let record = data_record(&feature, 0).unwrap();
    let mut batch = data_batch();
    batch.records = vec![record; 300];
    for (offset_delta, record) in (0..).zip(&mut batch.records) {
        record.offset_delta = offset_delta;
    }
    batch.last_offset_delta = 299;
    let batch = batch.encode().unwrap();
    assert!(batch.len() > MAX_BATCH_BYTES);
    let mut footer = file[BATCHES[2].clone()].to_vec();
    footer[..8].copy_from_slice(&301_u64.to_be_bytes());
    let file = [&file[BATCHES[0].clone()], &batch, &footer].concat();
    let unusual = Err(SnapshotError::UnusualBatch(0));
    assert_eq!(Snapshot::decode(&file), unusual);
    let bootstrap = Snapshot::decode_bootstrap(&file).unwrap();
    assert!(bootstrap.into_metadata_records().eq(vec![feature; 300]));
    let control = Snapshot::decode_control(&file).unwrap();
    assert_eq!(control.clone().into_metadata_records().count(), 0);
    assert_eq!(control.into_control_records().count(), 2);
}

#[test]
fn a_header_or_footer_within_a_batch_is_refused() {
    let good = Snapshot::decode(&trunk_file("initial/meta")).unwrap();
    let header = ControlRecord::SnapshotHeader {
        last_contained_log_timestamp_ms: 0,
    };
    for record in [header, ControlRecord::SnapshotFooter] {
        let mut snapshot = good.clone();
        let SnapshotRecords::Control(records) = &mut snapshot.batches[0].records else {
            panic!("{:?}", snapshot.batches[0]);
        };
        records[1] = record;
        let file = snapshot.encode().unwrap();
        assert_eq!(Snapshot::decode(&file), Err(SnapshotError::Misplaced(1)));
    }
}
