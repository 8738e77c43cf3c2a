//! `kafka-storage check`: whether the `server.properties` of several nodes form one cluster.

use krabka_format_core::ExitCode;
use krabka_format_core::config::{Cluster, Refusal};

use super::arguments::Flag;
use super::{Call, files, release};
use crate::ending::close;
use crate::render;

pub(super) fn run(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let dialect = release::find(call)?.dialect;
    let mut cluster = Cluster::default();
    for path in &call.arguments.files {
        cluster.add(path, files::properties(call, path, dialect));
    }
    let checked = cluster.check();
    if call.arguments.has(Flag::Json) {
        call.say(checked.to_json());
    } else {
        call.console.print_all(&render::checked(&checked));
    }
    Ok(close(checked.exit_code, call.console))
}
