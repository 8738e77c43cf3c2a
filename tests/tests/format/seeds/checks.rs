//! Tests the exit codes and messages for invalid credentials and ACLs, and which check comes first
//! (docs/reference/format.md, "Order of checks").

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    ACL, SALT, TABLE_FORMS, TABLE_REASON, assert_refused, credential_of, credentials, format,
    krabka_records,
};

const UNSUPPORTED: &str = "SCRAM is only supported in metadata.version 3.5-IV2 or later.";

const NO_EQUALS_SIGN: &str = "Failed to find equals sign in SCRAM argument";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            scram_below_3_5_iv2_exits_5,
            accepts_scram_from_3_5_iv2_on,
            checks_in_the_documented_order,
            iterations_are_4096_to_16384,
        ]
    )
    .case_in(
        &TABLE_FORMS,
        TABLE_REASON,
        "an_invalid_credential_exits_2",
        an_invalid_credential_exits_2,
    )
    .case_in(
        &TABLE_FORMS,
        TABLE_REASON,
        "an_invalid_acl_exits_2",
        an_invalid_acl_exits_2,
    )
}

/// Checks that the release is refused before any credential is parsed or the file is read.
fn scram_below_3_5_iv2_exits_5(context: &Context) {
    for flags in [
        ["-S", &*credential_of("a")],
        ["-S", "nonsense"],
        ["--add-scram-file", "/not/there"],
    ] {
        for release in ["3.5-IV1", "3.4", "3.3-IV3"] {
            let arguments = [flags[0], flags[1], "-r", release];
            assert_refused(context, &arguments, 5, UNSUPPORTED);
        }
    }
    // Every release supports access control entries.
    format(context, &["--add-acl", ACL, "-r", "3.3-IV3"]);
}

fn accepts_scram_from_3_5_iv2_on(context: &Context) {
    format(context, &["-S", &credential_of("a"), "-r", "3.5-IV2"]);
    assert_eq!(credentials(krabka_records(context)).len(), 1);
}

/// Checks the order of the checks. Each command line also has the faults of all later rows.
fn checks_in_the_documented_order(context: &Context) {
    context.write("d/foreign", "x");
    let no_resource = "--add-acl: resource required";
    let faults: [(&[&str], i32, &str); 5] = [
        (&["-f", "nonsense=1"], 5, "Unsupported feature: nonsense."),
        (
            &["-I", "nonsense"],
            4,
            "No @ found in dynamic voter string.",
        ),
        (&["-S", "nonsense"], 2, NO_EQUALS_SIGN),
        (&["--add-acl", "host=*"], 2, no_resource),
        (&[], 3, "Log directory "),
    ];
    for (first, (_, code, message)) in faults.iter().enumerate() {
        let mut arguments = Vec::new();
        for (flags, ..) in faults[first..].iter().rev() {
            arguments.extend(*flags);
        }
        let before = context.tree();
        let run = context.run(&super::support::node_arguments(context, &arguments));
        run.assert_code(*code).assert_stdout("");
        // At exit code 4, the last line says whether a retry can help.
        let cause = run.stderr.lines().rev().nth(usize::from(*code == 4));
        let is_expected = cause.is_some_and(|cause| cause.starts_with(message));
        assert!(is_expected, "{message}\n{run}");
        context.assert_unchanged(&before);
    }
    // The flags are checked before the file, whatever their order.
    let arguments = ["--add-scram-file", "/not/there", "-S", "nonsense"];
    assert_refused(context, &arguments, 2, NO_EQUALS_SIGN);
}

/// Checks the messages of Kafka's `ScramParser`, which are cut off before a possible secret, and
/// krabka's own messages.
fn an_invalid_credential_exits_2(context: &Context) {
    for (specification, message) in [
        ("", NO_EQUALS_SIGN),
        (
            "x=[name=a,password=p]",
            "The add-scram mechanism is not supported. Use SCRAM-SHA-256 or SCRAM-SHA-512.",
        ),
        (
            "SCRAM-SHA-256=name=a,password=p]",
            "Expected configuration string to start with [",
        ),
        (
            "SCRAM-SHA-256=[name=a,password=p",
            "Expected configuration string to end with ]",
        ),
        (
            "SCRAM-SHA-256=[name=a,password]",
            "No equals sign found in SCRAM component",
        ),
        (
            "SCRAM-SHA-256=[password=p]",
            "You must supply 'name' to add-scram",
        ),
        (
            "SCRAM-SHA-256=[name=a,password=p,salt=*]",
            "Failed to decode given salt",
        ),
        (
            "SCRAM-SHA-256=[name=a,password=p,iterations=x]",
            "Failed to parse iterations count",
        ),
        (
            "SCRAM-SHA-256=[name=a]",
            "You must supply one of 'password' or 'saltedpassword' to add-scram",
        ),
        (
            "SCRAM-SHA-256=[name=a,saltedpassword=cA==]",
            "You must supply 'salt' with 'saltedpassword' to add-scram",
        ),
        (
            "SCRAM-SHA-256=[name=a,saltedpassword=*,salt=cA==]",
            "Failed to decode given saltedPassword",
        ),
        (
            "SCRAM-SHA-256=[name=a,password=p,x=y]",
            "Unknown SCRAM configurations",
        ),
        (
            "SCRAM-SHA-256=[name=a,password=]",
            "The 'password' value must not be empty for add-scram",
        ),
        (
            "SCRAM-SHA-256=[name=a,saltedpassword=,salt=cA==]",
            "The 'saltedpassword' value must not be empty for add-scram",
        ),
        (
            "SCRAM-SHA-256=[name=a\u{7}b,password=p]",
            "The 'name' value must not hold control characters for add-scram",
        ),
    ] {
        assert_refused(context, &["-S", specification], 2, message);
    }
}

/// Checks the messages of krabka 1.x, in the order of its checks.
fn an_invalid_acl_exits_2(context: &Context) {
    for (from, to, message) in [
        (ACL, "", "malformed pair: "),
        (",host=*", ",host", "malformed pair: host"),
        ("host", "Host", "unknown key: Host"),
        ("All", "all", "unknown operation: all"),
        ("All", "CreateTokens", "unknown operation: CreateTokens"),
        ("Allow", "allow", "unknown permission: allow"),
        (":kafka-cluster", "", "missing resource name"),
        (
            "Cluster:kafka-cluster",
            "X:n:Match",
            "unknown pattern: Match",
        ),
        (
            "Cluster",
            "DelegationToken",
            "unknown resource type: DelegationToken",
        ),
        (",resource=Cluster:kafka-cluster", "", "resource required"),
        ("principal=User:admin,", "", "principal required"),
        ("host=*,", "", "host required"),
        ("operation=All,", "", "operation required"),
        ("permission=Allow,", "", "permission required"),
    ] {
        let specification = ACL.replacen(from, to, 1);
        assert_ne!(specification, ACL);
        let message = format!("--add-acl: {message}");
        assert_refused(context, &["--add-acl", &specification], 2, &message);
    }
}

fn iterations_are_4096_to_16384(context: &Context) {
    let specification = |mechanism: &str, iterations: &str| {
        format!("SCRAM-SHA-{mechanism}=[name=a,password=p,salt={SALT},iterations={iterations}]")
    };
    for mechanism in ["256", "512"] {
        for (iterations, bound) in [
            ("4095", ">= 4096"),
            ("0", ">= 4096"),
            ("-1", ">= 4096"),
            ("16385", "<= 16384"),
            ("2147483647", "<= 16384"),
        ] {
            let message = format!(
                "The 'iterations' value must be {bound} for add-scram using SCRAM_SHA_{mechanism}"
            );
            assert_refused(
                context,
                &["-S", &specification(mechanism, iterations)],
                2,
                &message,
            );
        }
    }
    let minimum = specification("256", "4096");
    let maximum = specification("512", "16384");
    format(
        context,
        &["-S", &minimum, "-S", &maximum, "-S", &credential_of("b")],
    );
    let written = credentials(krabka_records(context)).into_iter();
    let iterations: Vec<u32> = written.map(|credential| credential.iterations).collect();
    assert_eq!(iterations, [4096, 16384, 4096]);
}
