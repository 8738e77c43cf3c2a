//! Compares our JAAS parser with Kafka's `JaasConfig` on random lines.

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_kafka_tests::cluster::Client;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::random::Random;
use krabka_format_tests::starts::review_login;
use serde_json::json;

const VALID_LINE: [&str; 11] = [
    "a.Module",
    " ",
    "required",
    " ",
    "key",
    "=",
    "\"value\"",
    " ",
    "other=",
    "word",
    ";",
];

const PIECES: [&str; 36] = [
    "",
    " ",
    "\t",
    "\n",
    "\r",
    "\0",
    ";",
    "=",
    "\"",
    "'",
    "\\",
    "\\\"",
    "\\12",
    "/",
    "//",
    "/*",
    "*/",
    "*",
    "#",
    "-",
    "_",
    "$",
    ".",
    "1",
    "-1.5.",
    "x",
    "é",
    "\u{90}",
    "\u{a0}",
    "€",
    "😀",
    "@",
    "OPTIONAL",
    "'requisite'",
    "b sufficient;",
    "k=v",
];

fn assert_agreement(release: Release) {
    let mut random = Random::new(1);
    let mut line = || {
        let mut parts = VALID_LINE.to_vec();
        for _ in 0..=random.below(3) {
            let at = random.below(11);
            let piece = random.pick(&PIECES);
            if random.below(3) == 0 {
                parts[at] = piece;
            } else {
                parts.insert(at + random.below(2), piece);
            }
        }
        parts.concat()
    };
    let lines: Vec<String> = (0..5000).map(|_| line()).collect();
    let directory = tempfile::tempdir().unwrap();
    let mut kafka = Client::start_program(release, directory.path(), "Trial");
    let refusals = kafka.succeed(&json!({}), "jaas", json!({"lines": lines}));
    let refusals: Vec<Option<String>> = serde_json::from_value(refusals).unwrap();
    let accepted = refusals.iter().filter(|error| error.is_none()).count();
    assert!((500..4500).contains(&accepted), "{accepted}");
    let mut differing = Vec::new();
    for (line, refusal) in lines.iter().zip(refusals) {
        let found = review_login(release.version(), line).findings;
        let mut codes = found.iter().map(Diagnostic::code);
        if codes.any(|code| code == Code::LoginMalformed) != refusal.is_some() {
            differing.push(format!("{line:?}: {refusal:?}"));
        }
    }
    let count = differing.len();
    let first = &differing[..differing.len().min(20)];
    assert_eq!(count, 0, "{release}: {first:#?}");
}

#[test]
fn the_latest_release_refuses_the_same_lines() {
    assert_agreement(Release::V4_4_0);
}

#[test]
#[ignore = "needs ten releases: make test-nodes SUITE=starts"]
fn every_release_refuses_the_same_lines() {
    Release::EVERY.into_iter().for_each(assert_agreement);
}
