//! `kafka-storage check`: whether the configurations of several nodes form one cluster.

use krabka_format_core::check::Checked;
use krabka_format_core::config::{
    Cluster, Dialect, Refusal, ServerProperties, Sources as _, check_compose_file, is_compose_file,
};
use krabka_format_core::{Code, ExitCode};
use zeroize::Zeroizing;

use super::arguments::Flag;
use super::{Call, files, release};
use crate::console::{Console as _, Styled};
use crate::ending::close;
use crate::render;

pub(super) fn run(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let (is_json, annotates) = (
        call.arguments.has(Flag::Json),
        call.arguments.has(Flag::GitHub),
    );
    if is_json && annotates {
        return Err(Refusal::new(
            Code::Usage,
            "--github does not go with --json",
        ));
    }
    let (kafka, ignored) = (release::find(call)?, call.ignored_codes()?);
    let mut checked = check(call, kafka.dialect);
    if kafka.unknown_version().is_some() {
        let what = "the rules of the named Kafka, whose release this program does not know";
        checked.not_checked.push(what.into());
    }
    checked.ignore(&ignored);
    if annotates {
        call.console.print_all(&render::annotations(&checked));
    }
    if is_json {
        call.say(checked.to_json());
    } else {
        // `--ignore` takes the codes.
        Styled::new(call.console, true).print_all(&render::checked(&checked));
    }
    Ok(close(checked.exit_code, call.console))
}

/// Checks all `server.properties` as one cluster, unless `--each` is given, and each compose file by itself.
fn check(call: &Call<'_>, dialect: Dialect) -> Checked {
    let (mut cluster, mut parts) = (Cluster::default(), Vec::new());
    for path in &call.arguments.files {
        match call.file(path) {
            Ok(bytes) if is_compose_file(path, &bytes) => {
                parts.push(check_compose_file(
                    path,
                    &Zeroizing::new(bytes),
                    dialect,
                    call,
                ));
            }
            Ok(bytes) => cluster.add(path, ServerProperties::parse(path, bytes, dialect, call)),
            Err(fault) => cluster.add(path, Err(files::unreadable(path, fault))),
        }
        if call.arguments.has(Flag::Each) {
            parts.push(std::mem::take(&mut cluster).check());
        }
    }
    parts.insert(0, cluster.check());
    Checked::joined(parts)
}
