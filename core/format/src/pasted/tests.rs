//! Tests that artifacts are found, and that legitimate names, paths and passwords pass.

use alloc::format;
use alloc::string::ToString as _;

use super::*;

const FIELDS: [Field; 3] = [Field::Name, Field::Path, Field::Password];

#[test]
fn finds_the_references_of_each_tool() {
    for text in [
        "$(PW)",
        "${PW}",
        "${PW:-default}",
        "${env:PW}",
        "$PW",
        "$admin_password",
        "prefix-$(POD_NAME)",
        "$(cat /run/secrets/admin)",
        "`cat secret`",
        "{{ .Values.password }}",
        "{{password}}",
        "{{ $id }}",
        "${{ secrets.PW }}",
        "<%= @cluster_id %>",
        "<%= $id -%>",
        "{% raw %}",
        "%{::hostname}",
        "#{node_id}",
        "((admin_password))",
        "[[ .id ]]",
        "%CLUSTER_ID%",
        "@CLUSTER_ID@",
        "__CLUSTER_ID__",
        "<CLUSTER_ID>",
        "<your password>",
    ] {
        for field in FIELDS {
            assert_eq!(find(text, field), Some(Artifact::Template), "{text}");
        }
    }
}

#[test]
fn finds_quotes_of_each_kind() {
    for text in [
        "\"abc\"",
        "'abc'",
        "\\\"abc\\\"",
        "“abc”",
        "‘abc’",
        "„abc“",
        "«abc»",
        "「abc」",
        "`1bc`",
    ] {
        for field in FIELDS {
            let found = find(text, field);
            assert!(matches!(found, Some(Artifact::Quote(_))), "{text}");
        }
    }
    assert!(find("/data/\"kafka\"/1", Field::Path).is_some());
    assert!(find("\"/data", Field::Path).is_some());
    assert!(find("admin'", Field::Name).is_some());
}

#[test]
fn names_an_invisible_character_in_any_place() {
    for (character, name) in [
        ('\r', "a carriage return (U+000D)"),
        ('\n', "a newline (U+000A)"),
        ('\u{a0}', "a non-breaking space (U+00A0)"),
        ('\u{200b}', "a zero-width space (U+200B)"),
        ('\u{feff}', "a byte order mark (U+FEFF)"),
        ('\u{3000}', "a Unicode space (U+3000)"),
        ('\u{2060}', "an invisible character (U+2060)"),
    ] {
        for text in [
            format!("{character}ab"),
            format!("a{character}b"),
            format!("ab{character}"),
        ] {
            for field in FIELDS {
                let found = find(&text, field).unwrap();
                assert_eq!(found.to_string(), format!("includes {name}"));
            }
        }
    }
}

#[test]
fn names_the_original_character_after_latin_1_decoding() {
    let as_latin_1 = |text: &str| text.bytes().map(char::from).collect::<String>();
    let found = find(&as_latin_1("/data\u{200b}"), Field::Path);
    assert_eq!(found, Some(Artifact::Invisible(NamedCharacter('\u{200b}'))));
    assert_eq!(find(&as_latin_1("/data/日本"), Field::Path), None);
}

#[test]
fn accepts_passwords_with_special_characters() {
    for password in [
        "pa$$word",
        "$ecret123",
        "x$Yz",
        "$2b$12$abc",
        "x7$Kq_2$(9z!m{{R",
        "a$(b",
        "${",
        "$()",
        "{{}}",
        "~x",
        "$",
        "`",
        "\"",
        "\"open",
        "it's",
        "'a\"",
        "a#{b}c",
        "x%ABCD%",
        "<a1b>",
        " two words ",
        "pässwörd",
        "x7${Qm%T!9}k#2%Z",
        "I❤\u{fe0f}Kafka",
        "👩\u{200d}👩\u{200d}👧",
        "❤\u{fe0f}\u{200d}🔥",
        "1\u{fe0f}\u{20e3}",
        "🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}",
        "می\u{200c}خواهم",
    ] {
        assert_eq!(find(password, Field::Password), None, "{password}");
    }
}

#[test]
fn finds_references_and_quotes_around_real_passwords() {
    for password in [
        "pre-${PW}",
        "Xy#7${DB_PASSWORD}",
        "${adminPassword}",
        "${var.admin}x",
        "$K8S_PASSWORD",
        "'tulip-4471'",
        "'Secret123!'",
        "'Zq9HUNTER2'",
        "'q1Z9mXc3T0uYw8Lr5bN2/+A='",
        "ab\u{200d}c",
        "ab\u{fe0f}",
        "❤\u{200b}",
    ] {
        assert!(find(password, Field::Password).is_some(), "{password}");
    }
}

/// The punctuation that usual password generators add to letters and digits.
const GENERATORS: [&str; 6] = [
    // `openssl rand -base64`
    "+/",
    // Ansible's `password` lookup
    ".,:-_",
    // Bitwarden
    "!@#$%^&*",
    // Terraform's `random_password`
    "!@#$%&*()-_=+[]{}<>:?",
    // Django's `get_random_secret_key`
    "!@#$%^&*(-_=+)",
    // `pwgen -sy`, KeePass, AWS Secrets Manager and Python's `string.punctuation`
    "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~",
];

/// Returns the generated passwords that get a warning.
fn false_warnings(punctuation: &str, length: usize, count: usize) -> Vec<String> {
    let alphanumeric = ('0'..='z').filter(char::is_ascii_alphanumeric);
    let alphabet: Vec<char> = alphanumeric.chain(punctuation.chars()).collect();
    // Knuth's linear congruential generator, with a fixed seed.
    let mut state = 106_u64;
    let mut draw = || {
        state = state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        let number = usize::try_from(state >> 33).unwrap();
        alphabet[number.checked_rem(alphabet.len()).unwrap()]
    };
    let passwords = (0..count).map(|_| (0..length).map(|_| draw()).collect::<String>());
    passwords
        .filter(|password| find(password, Field::Password).is_some())
        .collect()
}

#[test]
fn slow_accepts_all_but_1_in_100_000_generated_passwords() {
    let mut refused = Vec::new();
    for punctuation in GENERATORS {
        for length in [12, 16, 20, 32, 64] {
            refused.extend(false_warnings(punctuation, length, 10_000));
        }
    }
    assert!(refused.len() <= 3, "{refused:?}");
}

#[test]
fn accepts_ordinary_names() {
    for name in [
        "app@example.org",
        "CN=O'Brien OU=Sales",
        "__consumer_offsets",
        "host$@EXAMPLE.COM",
        "fe80:0:0:0:0:0:0:1%eth0",
        "*",
        "Jürgen",
    ] {
        assert_eq!(find(name, Field::Name), None, "{name}");
    }
}

#[test]
fn distinguishes_templated_paths_from_literal_paths() {
    for path in [
        "~",
        "~/kafka",
        "~kafka/data",
        "/data/$node/log",
        "/data/<node-id>",
    ] {
        assert_eq!(find(path, Field::Path), Some(Artifact::Template), "{path}");
    }
    for path in [
        "/data/~old",
        "./~",
        "/mnt/c$/kafka",
        "/data (1)",
        "/{a}",
        "/users'",
        "/a%20b%20c",
    ] {
        assert_eq!(find(path, Field::Path), None, "{path}");
    }
}
