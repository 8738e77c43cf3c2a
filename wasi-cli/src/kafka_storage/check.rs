//! `kafka-storage check`: whether the configurations of several nodes form one cluster.

use krabka_format_core::ExitCode;
use krabka_format_core::check::Checked;
use krabka_format_core::config::{
    Cluster, Dialect, Refusal, ServerProperties, Sources as _, check_compose_file, is_compose_file,
};
use zeroize::Zeroizing;

use super::arguments::Flag;
use super::{Call, files, release};
use crate::ending::close;
use crate::render;

pub(super) fn run(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let dialect = release::find(call)?.dialect;
    let checked = check(call, dialect);
    if call.arguments.has(Flag::Json) {
        call.say(checked.to_json());
    } else {
        call.console.print_all(&render::checked(&checked));
    }
    Ok(close(checked.exit_code, call.console))
}

/// Checks all `server.properties` as one cluster, and each compose file by itself.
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
    }
    parts.insert(0, cluster.check());
    Checked::joined(parts)
}
