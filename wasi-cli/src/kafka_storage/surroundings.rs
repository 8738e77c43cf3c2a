//! What `doctor` knows about a node beside its keys. It runs where the node does.

use krabka_format_core::config::{JAVA_OPTIONS, Surroundings};
use zeroize::Zeroizing;

use super::Call;

pub(super) fn of_this_machine(call: &Call<'_>) -> Surroundings {
    let options = JAVA_OPTIONS.into_iter().filter_map(call.variables);
    let options = Zeroizing::new(options.collect::<Vec<String>>());
    let mut surroundings = Surroundings::default();
    surroundings.java_options = Some(Zeroizing::new(options.join(" ")));
    surroundings.reads_files = true;
    surroundings
}
