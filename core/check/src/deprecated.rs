//! The API of 0.2.0, deprecated since 0.3.0. It locates a finding by a bare line number instead of
//! a [`Place`]. No command uses it.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_disks::doctor::Question;
use zeroize::Zeroizing;

use crate::cluster::Cluster;
use crate::image_table::Image;
use crate::images::{Container, Translation, Variable, run_script};
use crate::properties::dialect::Dialect;
use crate::properties::entry::Entry;
use crate::properties::line_findings::{RefusedLine, ValueNote, to_refused_lines};
use crate::properties::node::NodeConfig;
use crate::properties::providers::Sources;
use crate::properties::refusal::Refusal;
use crate::properties::review::Review;
use crate::properties::server_properties::ServerProperties;

impl Refusal {
    /// Attaches a line number to the refusal.
    #[deprecated(since = "0.3.0", note = "use `ConfigFinding`")]
    pub fn in_line(self, line: usize) -> RefusedLine {
        RefusedLine {
            line,
            refusal: self,
        }
    }
}

impl Entry {
    /// Creates an entry.
    #[deprecated(since = "0.3.0", note = "use `at`")]
    pub const fn new(line: usize, key: String, value: Option<Zeroizing<String>>) -> Self {
        Self::at(Place::Numbered(line), key, value)
    }
}

impl Variable {
    /// Creates a variable.
    #[deprecated(since = "0.3.0", note = "use `at`")]
    pub const fn new(line: usize, name: String, value: Option<Zeroizing<String>>) -> Self {
        Self::at(Place::Numbered(line), name, value)
    }
}

impl<'a> Container<'a> {
    /// Creates a container that has only these variables, and whose files cannot be read.
    #[deprecated(since = "0.3.0", note = "use `at`")]
    pub const fn new(line: usize, variables: &'a [Variable]) -> Self {
        Self {
            line,
            ..Self::at(&Place::Defaults, variables)
        }
    }
}

/// Simulates an image's start script, up to the point where it starts Kafka.
#[deprecated(since = "0.3.0", note = "use `run_script`")]
pub fn translate(
    image: Image,
    dialect: Dialect,
    container: &Container<'_>,
) -> Result<Translation, RefusedLine> {
    let place = &Place::Numbered(container.line);
    let container = &Container {
        place,
        ..*container
    };
    let mut translation =
        run_script(image, dialect, container).map_err(RefusedLine::from_finding)?;
    translation.refusals = to_refused_lines(&translation.script_faults, &[]);
    translation.notes = to_refused_lines(&translation.script_notes, &[]);
    Ok(translation)
}

impl<'a> ServerProperties<'a> {
    /// Parses the bytes of a file as `java.util.Properties` does. `path` is only for messages.
    #[deprecated(since = "0.3.0", note = "use `of_file`")]
    pub fn parse(
        path: &str,
        bytes: Vec<u8>,
        dialect: Dialect,
        sources: &'a dyn Sources,
    ) -> Result<Self, RefusedLine> {
        Self::of_file(path, bytes, dialect, sources).map_err(RefusedLine::from_finding)
    }

    /// Creates a configuration from entries. The last entry for a key wins.
    #[deprecated(since = "0.3.0", note = "use `of_keys`")]
    pub fn of_entries(entries: Vec<Entry>, dialect: Dialect, sources: &'a dyn Sources) -> Self {
        Self::of_keys(Place::Numbered(1), entries, dialect, sources)
    }

    /// Returns the notes on the values that have been read so far.
    #[deprecated(since = "0.3.0", note = "use `into_findings`")]
    pub fn into_notes(self) -> Vec<ValueNote> {
        let note = |finding: ConfigFinding| ValueNote {
            line: finding.place().number(),
            text: finding.text().into(),
        };
        self.into_findings().into_iter().map(note).collect()
    }
}

impl Cluster {
    /// Adds the file of a node, or the reason why it cannot be read.
    #[deprecated(since = "0.3.0", note = "use `add_file`")]
    pub fn add(&mut self, path: &str, file: Result<ServerProperties<'_>, RefusedLine>) {
        let file = match file {
            Ok(mut file) => {
                file.places.name_file(path);
                Ok(file)
            }
            Err(refused) => {
                let place = Place::line(path, refused.line);
                Err(refused.into_finding(&place))
            }
        };
        self.add_file(path, file);
    }
}

impl NodeConfig {
    /// Builds the `doctor` request for this node, with the findings of `review`. `place` turns a
    /// line number into the location that messages show.
    #[deprecated(since = "0.3.0", note = "use `question_with`")]
    pub fn question_after(
        &self,
        mut review: Review,
        _source: &str,
        place: &dyn Fn(usize) -> String,
    ) -> Question {
        let place_of_line = |position: usize| {
            let name = place(position).into();
            Place::Variable { position, name }
        };
        // The caller may have edited `review.found`, so the findings are rebuilt from it. Findings
        // that depend on the disks are left out, because `doctor` decides them itself.
        let conditional = to_refused_lines(&[], &review.suspicions);
        let found = core::mem::take(&mut review.found).into_iter();
        let finding = |found: RefusedLine| {
            let place = place_of_line(found.line);
            found.into_finding(&place)
        };
        let certain = found.filter(|found| !conditional.contains(found));
        review.findings = certain.map(finding).collect();
        self.question_with(review)
    }
}
