//! Compares the parsing of `--add-scram` with Kafka's `ScramParser`.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use krabka_format_formatter::ids::{Entropy, EntropyError};
use krabka_format_formatter::internal::seed::ScramError;
use krabka_format_formatter::records::ScramMechanism;
use krabka_format_formatter::seed::ScramSpecification;
use krabka_format_kafka_tests::oracle::ask;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::random::Random;
use serde_json::{Value, json};

use crate::support::{Comparison, random_text};

/// A credential, or the message if it is refused.
type Answer = Result<Value, String>;

struct NoEntropy;

impl Entropy for NoEntropy {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        Ok([0; 16])
    }
}

fn kafka_parse(release: Release, specification: &str) -> Answer {
    let question = json!({"question": "scram", "text": specification});
    ask(release, &question).map_err(|error| error.message)
}

fn our_parse(specification: &str) -> Result<Value, ScramError> {
    let parsed = ScramSpecification::parse(specification)?;
    let credential = parsed.credential(&mut NoEntropy).expect("there is entropy");
    let mechanism = match credential.mechanism {
        ScramMechanism::Sha256 => 1,
        ScramMechanism::Sha512 => 2,
        other => panic!("Kafka has no {other:?}"),
    };
    Ok(json!({
        "name": credential.user,
        "mechanism": mechanism,
        "salt": STANDARD.encode(credential.salt),
        "stored_key": STANDARD.encode(credential.stored_key),
        "server_key": STANDARD.encode(credential.server_key),
        "iterations": credential.iterations,
    }))
}

/// Returns the message that krabka-format has instead of Kafka's. Listed: krabka-format's message
/// leaves out the part of the argument that Kafka repeats.
pub(crate) fn expected_message(message: String) -> String {
    let prefixes = [
        "Failed to find equals sign in SCRAM argument",
        "No equals sign found in SCRAM component",
        "Failed to decode given saltedPassword",
        "Failed to decode given salt",
        "Failed to parse iterations count",
        "Unknown SCRAM configurations",
    ];
    if message.starts_with("The add-scram mechanism ") && message.ends_with(" is not supported.") {
        if message.contains("SCRAM-SHA-256") || message.contains("SCRAM-SHA-512") {
            return ScramError::TextBesideMechanism.to_string();
        }
        let hint = "The add-scram mechanism is not supported. Use SCRAM-SHA-256 or SCRAM-SHA-512.";
        return hint.to_owned();
    }
    let prefix = prefixes.iter().find(|text| {
        let rest = message.strip_prefix(**text);
        rest.is_some_and(|rest| rest.starts_with([':', ' ']))
    });
    prefix.map_or(message, |text| (*text).to_owned())
}

/// Removes the salt and the keys if no salt was given, since each program then
/// generates a different salt.
fn without_random_fields(answer: Answer, salted: bool) -> Answer {
    answer.map(|mut credential| {
        if !salted {
            for generated in ["salt", "stored_key", "server_key"] {
                credential[generated] = Value::Null;
            }
        }
        credential
    })
}

const MECHANISMS: [&str; 9] = [
    "SCRAM-SHA-256",
    "SCRAM-SHA-256",
    "SCRAM-SHA-256",
    "SCRAM-SHA-512",
    "SCRAM-SHA-512",
    "SCRAM-SHA-1",
    "scram-sha-256",
    "",
    "SCRAM-SHA-256 ",
];

/// Components that both programs read in the same way. None has a comma in
/// quotes, a blank at an end, a control character or an empty password.
const COMPONENTS: [&str; 37] = [
    "name=alice",
    "name=alice",
    "name=alice",
    "name=bob",
    "name=",
    "name=a b",
    "name=\u{e9}",
    "password=alice-secret",
    "password=alice-secret",
    "password=p=q",
    "password=p\u{e2}ss",
    "password=\"quoted\"",
    "password=a]b[c",
    "salt=MTIz",
    "salt=MTIz",
    "salt=MTIz",
    "salt=MTI",
    "salt=MT=I",
    "salt=*",
    "salt=",
    "salt=MTIzNA==",
    "salt=MTIzNA",
    "iterations=4096",
    "iterations=4097",
    "iterations=4095",
    "iterations=16384",
    "iterations=16385",
    "iterations=+4096",
    "iterations=x",
    "iterations=",
    "iterations=-1",
    "iterations=99999999999",
    "saltedpassword=mT0yyUUxnlJaC99HXgRTSYlbuqa4FSGtJCJfTMvjYCE=",
    "saltedpassword=*",
    "foo=1",
    "nothing",
    "=x",
];

pub(crate) fn specification(random: &mut Random) -> String {
    let count = random.below(6);
    let mut components: Vec<&str> = (0..count).map(|_| random.pick(&COMPONENTS)).collect();
    // Half of the texts have everything that a credential needs.
    if random.below(2) == 0 {
        components.splice(0..0, ["name=alice", "password=alice-secret", "salt=MTIz"]);
    }
    let (opening, closing) = match random.below(12) {
        0 => ("", "]"),
        1 => ("[", ""),
        2 => ("[", "] "),
        3 => ("[", ",]"),
        _ => ("[", "]"),
    };
    let equals = random.pick(&["=", "=", "=", "=", "=", "=", "=", ""]);
    format!(
        "{}{equals}{opening}{}{closing}",
        random.pick(&MECHANISMS),
        components.join(",")
    )
}

#[test]
fn scram_credentials_are_derived_as_kafka_does() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let mut valid = 0;
    for number in 0..700 {
        let specification = match number % 7 {
            0 => random_text(
                &mut random,
                &["SCRAM-SHA-256", "=", "[", "]", ",", "name=a", "x"],
                7,
            ),
            _ => specification(&mut random),
        };
        let release = Release::ALL[number % 2];
        let expected = kafka_parse(release, &specification).map_err(expected_message);
        let salted = specification.contains("salt=");
        valid += usize::from(expected.is_ok() && salted);
        let ours = our_parse(&specification).map_err(|error| match (error, &expected) {
            // Listed: krabka-format has its own message if a value holds a second credential.
            (ScramError::SecondCredential, Err(message)) => message.clone(),
            _ => error.to_string(),
        });
        comparison.equal(
            format_args!("{release}: {specification:?}"),
            &without_random_fields(expected, salted),
            &without_random_fields(ours, salted),
        );
    }
    assert!(valid > 50, "only {valid} credentials with a salt");
    comparison.end(700);
}

/// Listed: krabka-format drops blanks around keys and values, and accepts any text in quotes. Kafka
/// derives the same credential from the plain text.
#[test]
fn scram_texts_with_quotes_equal_plain_texts_of_kafka() {
    for release in Release::ALL {
        // `dropped` is true if Kafka also drops the characters around the values.
        for (given, plain, dropped) in [
            (
                "SCRAM-SHA-256=[ name = alice , password = secret , salt = MTIz ]",
                "SCRAM-SHA-256=[name=alice,password=secret,salt=MTIz]",
                false,
            ),
            (
                "SCRAM-SHA-512=[name=\"a b\",password=\" secret \",salt=\"MTIz\"]",
                "SCRAM-SHA-512=[name=a b,password= secret ,salt=MTIz]",
                true,
            ),
            (
                r#"SCRAM-SHA-256=[name=alice,password="a\"b\\c",salt=MTIz]"#,
                r#"SCRAM-SHA-256=[name=alice,password=a"b\c,salt=MTIz]"#,
                false,
            ),
        ] {
            let expected = kafka_parse(release, plain);
            assert!(expected.is_ok(), "{release}: {expected:?}");
            assert_eq!(our_parse(given).ok(), expected.clone().ok(), "{given}");
            assert_eq!(
                kafka_parse(release, given) == expected,
                dropped,
                "{release}: {given}"
            );
        }
        // For Kafka, a comma always ends the value. So Kafka cannot accept this password.
        let comma = "SCRAM-SHA-256=[name=alice,password=\"a,b\",salt=MTIz]";
        assert!(our_parse(comma).is_ok());
        assert!(kafka_parse(release, comma).is_err(), "{release}");
    }
}

/// Nobody could log in with these credentials. Listed: krabka-format refuses them. Kafka accepts
/// some of them, and fails with `Empty key` on the others.
#[test]
fn scram_credentials_without_a_possible_login_are_refused() {
    for release in Release::ALL {
        for (specification, error) in [
            (
                "SCRAM-SHA-256=[name=a,password=,salt=MTIz]",
                ScramError::EmptyPassword,
            ),
            (
                "SCRAM-SHA-256=[name=a,saltedpassword=,salt=MTIz]",
                ScramError::EmptySaltedPassword,
            ),
        ] {
            let message = kafka_parse(release, specification).expect_err("it is refused");
            assert_eq!(message, "Empty key", "{release}");
            assert_eq!(our_parse(specification), Err(error));
        }
        // Listed: a random salt has 16 bytes. Kafka's salt is a text of about 25 bytes.
        let generated =
            kafka_parse(release, "SCRAM-SHA-256=[name=a,password=p]").expect("it is taken");
        let generated = STANDARD.decode(generated["salt"].as_str().expect("a text"));
        let generated = generated.expect("it is base64");
        assert!(
            (20..=26).contains(&generated.len()),
            "{release}: {generated:?}"
        );
        let control = "SCRAM-SHA-256=[name=a\u{1}b,password=p,salt=MTIz]";
        assert!(kafka_parse(release, control).is_ok(), "{release}");
        assert_eq!(our_parse(control), Err(ScramError::ControlCharacterInName));
    }
}

/// Listed: krabka-format refuses an unquoted value that runs past its end. Kafka derives a
/// credential that nobody meant.
#[test]
fn scram_texts_that_are_joined_are_refused() {
    for release in Release::ALL {
        for (rest, password, error) in [
            (
                "] SCRAM-SHA-512=[name=b,password=q",
                "q",
                ScramError::SecondCredential,
            ),
            ("] # [old", "p] # [old", ScramError::Comment),
            (" iterations=8192", "p iterations=8192", ScramError::NoComma),
        ] {
            let joined = format!("SCRAM-SHA-256=[name=a,salt=MTIz,password=p{rest}]");
            let quoted = format!("SCRAM-SHA-256=[name=a,salt=MTIz,password=\"{password}\"]");
            let derived = kafka_parse(release, &joined).expect("it is taken");
            assert_eq!(our_parse(&quoted), Ok(derived), "{release}");
            assert_eq!(our_parse(&joined), Err(error));
        }
    }
}
