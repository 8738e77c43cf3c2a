//! Matches the scripts that a directory search found to the `server.properties` files that they
//! edit.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::filesystem::components;
use zeroize::Zeroizing;

use crate::container::files::split_path;
use crate::discovery::input::{Input, common_depth, folders};
use crate::discovery::other_languages::has_script_name;
use crate::discovery::request::Inputs;
use crate::properties::script_edits::ScriptEdits;

/// Returns the edits of the scripts among `sources`, by the path of the edited file.
pub(super) fn find_edits(
    sources: &BTreeSet<String>,
    files: &[&Input],
    inputs: &dyn Inputs,
) -> BTreeMap<String, ScriptEdits> {
    let mut edits_by_file = BTreeMap::<String, ScriptEdits>::new();
    let names: BTreeSet<&str> = files.iter().map(|file| split_path(&file.path).1).collect();
    for script in sources.iter().filter(|path| has_script_name(path)) {
        // The result lists every script as not checked, whether or not it can be read.
        let bytes = Zeroizing::new(inputs.found_file(script).unwrap_or_default());
        let text = Zeroizing::new(String::from_utf8_lossy(&bytes).into_owned());
        for name in &names {
            let mentions = mentions(&text, name);
            if mentions.is_empty() {
                continue;
            }
            let Some(edits) = ScriptEdits::parse(script, &text, name) else {
                continue;
            };
            let targets = (mentions.into_iter()).flat_map(|it| best_matches(script, it, files));
            for file in targets {
                let merged = match edits_by_file.remove(&file.path) {
                    Some(earlier) => earlier.merge(edits.clone()),
                    None => edits.clone(),
                };
                edits_by_file.insert(file.path.clone(), merged);
            }
        }
    }
    edits_by_file
}

/// Returns the paths in a script that end with the file name `name`.
fn mentions<'t>(text: &'t str, name: &str) -> BTreeSet<&'t str> {
    let words = text.split(|next: char| !next.is_alphanumeric() && !"._-/".contains(next));
    words.filter(|word| split_path(word).1 == name).collect()
}

/// Returns the files that a path in a script most likely means. The script may run anywhere, so
/// these are the files that share the longest ending with the path, and of those the nearest.
fn best_matches<'f>(script: &str, mention: &str, files: &[&'f Input]) -> Vec<&'f Input> {
    let rank = |file: &Input| {
        let own = components(&file.path).into_iter().rev();
        let pairs = own.zip(components(mention).into_iter().rev());
        let ending = pairs
            .take_while(|(own, mentioned)| own == mentioned)
            .count();
        let nearness = common_depth(&folders(script), &folders(&file.path));
        (ending > 0).then_some((ending, nearness))
    };
    let best = files.iter().filter_map(|file| rank(file)).max();
    let is_best = |file: &&Input| best.is_some() && rank(file) == best;
    files.iter().copied().filter(is_best).collect()
}
