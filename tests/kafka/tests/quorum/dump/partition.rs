//! The log of an ordinary topic, which has no metadata. `dump` prints the
//! batches and records of such a log as Kafka does, with any compression.

use krabka_format_kafka_tests::history::{self, CODECS};
use krabka_format_tests::forms::Form;

use super::kafka_dump::{self, DumpFiles, batches, field};

#[test]
fn dumps_batches_of_each_codec_as_kafka_does() {
    let files = DumpFiles::new([&history::shared().partition_log]);
    let path = &files.paths()[0];
    let text = kafka_dump::text(path, &[]);
    let (head, batches) = batches(&text);
    let codecs = batches
        .iter()
        .map(|batch| field(batch.line, "compresscodec"));
    let mut codecs: Vec<&str> = codecs.collect();
    codecs.dedup();
    assert_eq!(codecs, CODECS);
    assert!(
        text.contains("headerKeys: [trace,span] payload: "),
        "{text}"
    );
    // Without `--cluster-metadata-decoder`, Kafka's tool prints only the batches.
    let shallow: Vec<&str> = head
        .into_iter()
        .chain(batches.iter().map(|batch| batch.line))
        .collect();
    assert_eq!(
        kafka_dump::shallow(path).lines().collect::<Vec<_>>(),
        shallow
    );
    for form in [Form::Native, Form::Sandboxed] {
        let run = files.dump(form, &[path]);
        // It is not a fault that the records are not metadata.
        run.assert_code(0)
            .assert_stdout(&text)
            .assert_stderr_contains("Add --deep-iteration");
    }
}
