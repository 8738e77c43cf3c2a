//! Compares the notes about users and principals with Kafka's SASL classes and with Java's spelling
//! of X.500 names, in both directions.

use std::convert::Infallible;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use krabka_format_formatter::format::{RunOptions, Seed};
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::format::{
    CheckedRequest, RawSettings, notes_on_request, run_checked,
};
use krabka_format_formatter::memory::{MemoryFilesystem, MemoryPlatform};
use krabka_format_formatter::records::{AclOperation, ResourceType, ScramMechanism};
use krabka_format_formatter::seed::{AclSpecification, ScramSpecification};
use krabka_format_formatter::{Code, Note};
use krabka_format_kafka_tests::oracle::ask;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::platform::CountingEntropy;
use krabka_format_tests::random::Random;
use serde_json::{Value, json};

use crate::support::{Comparison, random_text};

const CASES: usize = 300;
const PASSWORD: &str = "tülip 4471";
const SALT: &[u8] = b"salt";

const NAME_PIECES: [&str; 14] = [
    "a", "Z", "7", ".", "@", "=", ",", "=2C", "=3D", "a b", "\\", "~", "ü", "名",
];

/// Returns the notes of a first format, whether they refuse it or not.
fn notes_of_format(request: &CheckedRequest) -> Vec<Note> {
    let mut entropy = 0_u8;
    let fill = |bytes: &mut [u8]| {
        entropy += 1;
        bytes.fill(entropy);
        Ok::<(), Infallible>(())
    };
    let platform = &mut MemoryPlatform::new(&MemoryFilesystem::new(), 0, fill);
    let request = request.clone().without_derived_keys();
    let run = run_checked(&request, &RunOptions::default(), platform, &mut |_| ());
    run.unwrap_or_else(|failed| failed.report).notes
}

fn request(seed: Seed) -> CheckedRequest {
    let mut settings = RawSettings::new(["/d"], NodeId::new(1).unwrap());
    settings.kafka_version = Some("4.3.1".parse().unwrap());
    settings.check().unwrap().with_seed(seed).unwrap()
}

/// Returns a credential with the password itself, or salted for either mechanism.
fn credential(user: &str, mechanism: ScramMechanism, random: &mut Random) -> ScramSpecification {
    let password = PASSWORD.as_bytes();
    let salted = match random.below(4) {
        0 => pbkdf2::pbkdf2_hmac_array::<sha2::Sha256, 32>(password, SALT, 4096).to_vec(),
        1 => pbkdf2::pbkdf2_hmac_array::<sha2::Sha512, 64>(password, SALT, 4096).to_vec(),
        _ => return ScramSpecification::new(mechanism, user, PASSWORD).unwrap(),
    };
    ScramSpecification::from_salted_password(mechanism, user, &salted, SALT, 4096).unwrap()
}

#[test]
fn a_user_has_a_warning_exactly_if_it_cannot_log_in() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let mut logins = 0;
    for number in 0..CASES {
        let release = Release::ALL[number % 2];
        let user = format!("u{}r", random_text(&mut random, &NAME_PIECES, 3));
        let mechanism = [ScramMechanism::Sha256, ScramMechanism::Sha512][random.below(2)];
        let specification = credential(&user, mechanism, &mut random);
        let stored = specification.credential(&mut CountingEntropy(1)).unwrap();
        let question = json!({
            "question": "scram-login",
            "user": user,
            "password": PASSWORD,
            "mechanism": mechanism.name(),
            "salt": STANDARD.encode(&stored.salt),
            "stored_key": STANDARD.encode(&stored.stored_key),
            "server_key": STANDARD.encode(&stored.server_key),
            "iterations": stored.iterations,
        });
        let logs_in = ask(release, &question) == Ok(Value::Bool(true));
        logins += usize::from(logs_in);
        let request = request(Seed::default().with_credential(specification));
        let notes = notes_of_format(&request);
        let has_warning = notes
            .iter()
            .any(|note| note.code == Code::CredentialUnusable);
        comparison.equal(
            format_args!("{release}: a warning about {question}"),
            &!logs_in,
            &has_warning,
        );
    }
    assert!(
        (CASES / 5..CASES * 4 / 5).contains(&logins),
        "{logins} logins"
    );
    comparison.end(CASES);
}

/// Most parts are spelled as in Java, so that a single other one decides most cases.
fn x500_name(random: &mut Random) -> String {
    let mut name = String::new();
    for index in 0..=random.below(3) {
        let mut pick = |plain: &[&'static str], other: &[&'static str]| {
            let choices = if random.below(8) == 0 { other } else { plain };
            random.pick(choices)
        };
        if index > 0 {
            name += pick(&[","], &[", ", " ,", ";"]);
        }
        name += pick(
            &["CN", "OU", "O", "DC", "C", "ST"],
            &["cn", "Ou", "S", "EMAILADDRESS", "SERIALNUMBER"],
        );
        name += pick(&["="], &[" =", "= "]);
        name += pick(
            &["orders", "My Team", r"a\, b", r"a\+b"],
            &["\"a, b\"", "\"orders\""],
        );
    }
    name
}

#[test]
fn a_principal_has_a_note_exactly_if_java_spells_it_differently() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let mut respelled = 0;
    for _ in 0..CASES {
        let name = x500_name(&mut random);
        let spelled = ask(Release::ALL[0], &json!({"question": "x500", "name": name})).unwrap();
        let differs = spelled != name.as_str();
        respelled += usize::from(differs);
        let acl = AclSpecification::deny(
            format!("User:{name}"),
            AclOperation::Read,
            ResourceType::Topic,
            "t",
        );
        let notes = notes_on_request(&request(Seed::default().with_acl(acl)));
        let has_note = notes
            .iter()
            .any(|note| note.code() == Code::PrincipalSpelling);
        comparison.equal(format_args!("a note about {name}"), &differs, &has_note);
    }
    assert!(
        (CASES / 5..CASES * 4 / 5).contains(&respelled),
        "{respelled} differ"
    );
    comparison.end(CASES);
}
