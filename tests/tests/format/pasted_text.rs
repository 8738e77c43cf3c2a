//! Tests the warnings about stray quotes, invisible characters and unexpanded templates in flag
//! values.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::{CLUSTER, codes};
use krabka_format_tests::forms::Run;
use krabka_format_tests::suite::{Context, Suite};

const PASSWORD: &str = "Zx9qW7secret";

/// Each row has a pattern for a value, and a part of the expected warning.
const MISTAKES: [(&str, &str); 11] = [
    ("'VALUE'", "quot"),
    ("“VALUE”", "quot"),
    ("«VALUE»", "quot"),
    ("`VALUE`", "quot"),
    ("\u{feff}VALUE", "U+FEFF"),
    ("VALUE\u{a0}x", "U+00A0"),
    ("VALUE\u{200b}", "U+200B"),
    ("VALUE\rx", "carriage return"),
    ("{{ VALUE }}", "variable"),
    ("<%- VALUE %>", "variable"),
    ("${VALUE}", "variable"),
];

/// Each row has a flag, its value with a placeholder, and a valid value for the placeholder.
const FIELDS: [[&str; 3]; 5] = [
    [
        "--add-scram",
        "SCRAM-SHA-256=[name=FIELD,password=example]",
        "admin",
    ],
    [
        "--add-scram",
        "SCRAM-SHA-256=[name=admin,password=FIELD]",
        PASSWORD,
    ],
    [
        "--add-acl",
        "principal=User:FIELD,host=*,operation=Read,permission=Deny,resource=Group:readers",
        "bob",
    ],
    [
        "--add-acl",
        "principal=User:bob,host=*,operation=Read,permission=Deny,resource=Group:FIELD",
        "readers",
    ],
    ["--log-dir", "FIELD", "data"],
];

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            pasted_text_is_a_warning_in_each_field,
            unusual_passwords_cause_no_warning,
            pasted_text_is_named_in_a_refused_credential,
        ]
    )
}

fn format(context: &Context, flag: &str, value: &str, more: &[&str]) -> Run {
    let line = format!("--kafka-version 4.3.1 --codes --node-id 1 -t {CLUSTER} --dry-run");
    let mut words: Vec<String> = line.split(' ').map(String::from).collect();
    if flag == "--log-dir" {
        words.extend([flag.into(), context.path(value)]);
    } else {
        words.extend([
            "--log-dir".into(),
            context.path("d"),
            flag.into(),
            value.into(),
        ]);
    }
    words.extend(more.iter().map(|word| (*word).into()));
    context.run(&words)
}

fn pasted_text_is_a_warning_in_each_field(context: &Context) {
    for [flag, template, valid] in FIELDS {
        format(
            context,
            flag,
            &template.replace("FIELD", valid),
            &["--strict"],
        )
        .assert_code(0);
        for (pattern, name) in MISTAKES {
            let value = template.replace("FIELD", &pattern.replace("VALUE", valid));
            let run = format(context, flag, &value, &["--strict"]);
            run.assert_stderr_contains(name);
            // No format accepts a control character in a user name.
            if value.contains("name=admin\r") {
                run.assert_code(2);
                continue;
            }
            run.assert_code(3);
            assert!(
                !format!("{}{}", run.stdout, run.stderr).contains(PASSWORD),
                "{run}"
            );
            let mut warnings = codes(&run);
            warnings.retain(|code| *code != "strict-refusal");
            format(
                context,
                flag,
                &value,
                &["--strict", "--ignore", &warnings.join(",")],
            )
            .assert_code(0);
        }
    }
}

fn unusual_passwords_cause_no_warning(context: &Context) {
    for password in [
        "it's",
        "x7$Kq_2$(9z!m{{R",
        "$2a$10$N9qo8uLO",
        "pässwörd",
        "密码",
        "a%b>c<d",
        "'tis",
    ] {
        let credential = format!("SCRAM-SHA-256=[name=admin,password={password}]");
        let run = format(context, "--add-scram", &credential, &["--strict"]);
        // A third-party runtime cannot set modes, so any credential gets this note there (INV-7).
        let note = context.form().is_third_party().then_some("modes-not-set");
        assert_eq!(codes(run.assert_code(0)), note.as_slice(), "{run}");
    }
}

fn pasted_text_is_named_in_a_refused_credential(context: &Context) {
    let oversized = "# x\n".repeat(300_000);
    for (file, text) in [
        (
            &*format!("SCRAM-SHA-256=[name=a,password={PASSWORD}\r]\n"),
            "line break",
        ),
        (
            &format!("SCRAM-SHA-256=[name=a,\u{a0}password={PASSWORD}]\n"),
            "non-breaking space",
        ),
        (&oversized, "1 MiB"),
    ] {
        context.write("users", file);
        let run = format(context, "--add-scram-file", &context.path("users"), &[]);
        run.assert_code(2).assert_stderr_contains(text);
        assert!(!run.stderr.contains(PASSWORD), "{run}");
    }
}
