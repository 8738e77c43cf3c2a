//! Smoke tests: every form starts, accepts a valid command line, and refuses an
//! invalid one.
#![expect(clippy::disallowed_methods, reason = "the suite reads the guest")]

use krabka_format_tests::forms::{Form, guest};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tools::require_sandbox;
use sha2::{Digest as _, Sha256};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("version_exits_0", |context| {
            let run = context.run(&["--version"]);
            run.assert_code(0).assert_stdout_contains("krabka-format ");
        })
        .case_requiring(
            &require_sandbox(),
            &[Form::Native],
            "only the native binary embeds a guest",
            "prints_the_digest_of_the_guest",
            prints_the_digest_of_the_guest,
        )
        .case("an_unknown_flag_exits_2", |context| {
            let before = context.tree();
            let run = context.run(&["--no-such-flag"]);
            run.assert_code(2).assert_stderr_contains("--no-such-flag");
            context.assert_unchanged(&before);
        })
}

/// Checks that the embedded guest is the same file that the other forms run.
fn prints_the_digest_of_the_guest(context: &Context) {
    let guest = std::fs::read(guest()).expect("the guest was built");
    let digest: Vec<String> = Sha256::digest(guest)
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect();
    let digest = digest.concat();
    let run = context.run(&["--version", "--verbose"]);
    run.assert_code(0).assert_stderr("").assert_stdout_lines(&[
        concat!("krabka-format ", env!("CARGO_PKG_VERSION")).to_owned(),
        format!("sandbox guest: sha256 {digest}"),
    ]);
}
