//! Parses YAML into a tree with line numbers, resolving aliases and merge keys.
//!
//! The parser matches Go's YAML library, which accepts some syntax that the specification forbids.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use granit_parser::{ErrorKind, Event, Parser, ScalarStyle, ScanError, StrInput, Tag};
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::pasted::invisible_character;
use zeroize::Zeroizing;

use super::file::File;
use super::go_yaml::{first_error, is_alias_across_documents, rewrite_as_standard};
use super::limits::{ExpansionBudget, MAX_DEPTH, VALUE_BYTES, check_depth, too_deep};
use super::scalar;

declare_rules! {
    fn not_yaml(why: &str) {
        name: "compose/not-yaml",
        code: ComposeFile,
        check: Error,
        message: "invalid YAML: {why}.",
        advice: "Correct the indentation or the quoting in or above this line.",
    }

    fn yaml_cut() {
        name: "compose/yaml-cut",
        code: ComposeFile,
        check: Error,
        message: "the YAML ends too early.",
        advice: "Close each bracket and quotation mark, and check that the file is complete.",
    }

    fn value_missing() {
        name: "compose/value-missing",
        code: ComposeFile,
        check: Error,
        message: "invalid YAML: a value is missing.",
        advice: "Add the value, or remove the incomplete entry.",
    }

    fn alias_in_anchor() {
        name: "compose/alias-in-anchor",
        code: ComposeFile,
        check: Error,
        message: "the alias is inside its anchor.",
        advice: "Move the alias out of the value that its anchor names.",
    }

    fn key_not_text() {
        name: "compose/key-not-text",
        code: ComposeFile,
        check: Error,
        message: "a key must be a string, not a list or a map.",
        advice: "Quote the key. If the file is a template, check the rendered file.",
    }

    fn key_repeated(key: &str) {
        name: "compose/key-repeated",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses the repeated key {key}.",
        help: "Keep only one.",
    }

    fn merge_not_map() {
        name: "compose/merge-not-map",
        code: ComposeFile,
        check: Error,
        message: "the merge key << accepts only maps.",
        help: "Write <<: *ANCHOR or <<: [*ONE, *OTHER].",
    }

    fn often_not_yaml() {
        name: "compose/often-not-yaml",
        code: NotChecked,
        check: Note,
        message: "not checked: too many lines, such as this one, use syntax that only Go's YAML \
                  parser accepts.",
        advice: "Run: docker compose config | krabka-format check -",
    }

    fn alias_across_documents() {
        name: "compose/alias-across-documents",
        code: NotChecked,
        check: Note,
        message: "not checked: the anchor of this alias is in an earlier document.",
        advice: "Define the anchor in the YAML document that uses it.",
    }

    fn unrendered(example: StaticText) {
        name: "deployment/template",
        code: NotChecked,
        check: Note,
        message: "not checked: this is a template.",
        help: "Check the file that it renders{example}",
        advice: "Check the file that it renders, as in: helm template CHART | krabka-format check -",
    }
}

/// Returns the note for the template at `path`. Helm renders neither Jinja's templates, nor
/// properties or compose files.
pub(crate) fn template(path: &str) -> Diagnostic {
    let name = path.rsplit('/').next().unwrap_or(path);
    let extension = name.rsplit_once('.').map(|(_, extension)| extension);
    let may_be_for_helm =
        matches!(extension, None | Some("yaml" | "yml" | "tpl")) && !name.contains("compose");
    unrendered(StaticText(if may_be_for_helm {
        ", as in: helm template CHART | krabka-format check -"
    } else {
        "."
    }))
}

const MERGE_KEY: &str = "<<";

/// The subject of the "nested too deep" message.
const YAML: StaticText = StaticText("the YAML");

/// The maximum total size of the text that is reparsed while rewriting Go-only syntax in one file.
const MAX_REREAD_BYTES: usize = 8 << 20;

/// Up to this map size, a linear scan beats a binary search, because most keys differ in length.
const MAX_SCANNED_PAIRS: usize = 32;

/// A YAML value with its location. Clones share the content.
#[derive(Clone)]
pub(crate) struct Yaml {
    /// The line of the value's key, or else the line in which the value begins.
    pub(crate) place: Place,
    /// True for `!reset` and `!override`, which discard what an earlier file has in this place.
    pub(crate) replaces: bool,
    /// True for a scalar that is written as a number or a boolean.
    pub(crate) is_number_or_bool: bool,
    /// True for a scalar without quotes.
    pub(crate) is_plain: bool,
    /// The line at which a literal block scalar (`|`) begins.
    pub(crate) first_line: Option<usize>,
    content: Rc<YamlContent>,
    /// The size with all aliases expanded.
    bytes: usize,
    /// The number of collections around the innermost value.
    depth: usize,
}

enum YamlContent {
    Null,
    Text(Zeroizing<String>),
    List(Vec<Yaml>),
    Map(Vec<Pair>),
}

/// A map entry. Maps are sorted vectors because most have two entries: the smallest `BTreeMap` node
/// has eleven slots, which would double the memory use.
#[derive(Clone)]
struct Pair {
    key: Rc<str>,
    value: Yaml,
}

/// Sorts the pairs by key, and keeps the last value of each key. Returns the first duplicate in
/// file order.
fn sort_and_dedup(pairs: &mut Vec<Pair>) -> Option<Pair> {
    pairs.sort_by(|one, other| one.key.cmp(&other.key));
    let mut repeated: Option<Pair> = None;
    pairs.dedup_by(|later, earlier| {
        if later.key != earlier.key {
            return false;
        }
        let line = later.value.place.number();
        if repeated
            .as_ref()
            .is_none_or(|first| line < first.value.place.number())
        {
            repeated = Some(later.clone());
        }
        core::mem::swap(later, earlier);
        true
    });
    pairs.shrink_to_fit();
    repeated
}

impl YamlContent {
    fn from_pairs(pairs: impl Iterator<Item = Pair>) -> Self {
        let mut pairs = pairs.collect();
        sort_and_dedup(&mut pairs);
        Self::Map(pairs)
    }
}

impl Yaml {
    fn new(place: Place, content: YamlContent) -> Self {
        let mut value = Self {
            place,
            replaces: false,
            is_number_or_bool: false,
            is_plain: false,
            first_line: None,
            content: Rc::new(content),
            bytes: VALUE_BYTES,
            depth: 0,
        };
        let mut bytes = value.text().map_or(0, str::len);
        let mut depth = 0;
        let items = value.items().iter().map(|item| ("", item));
        for (key, inner) in items.chain(value.pairs()) {
            bytes = bytes.saturating_add(key.len()).saturating_add(inner.bytes);
            depth = inner.depth.saturating_add(1).max(depth);
        }
        value.bytes = value.bytes.saturating_add(bytes);
        value.depth = depth;
        value
    }

    /// Returns a copy of a map with `transform` applied to each value. Other values are unchanged.
    pub(crate) fn with_values(&self, transform: &dyn Fn(&str, &Self) -> Self) -> Self {
        let mut copy = self.clone();
        if self.is_map() {
            let pairs = self.pairs().map(|(key, value)| Pair {
                key: key.into(),
                value: transform(key, value),
            });
            copy.content = Rc::new(YamlContent::from_pairs(pairs));
        }
        copy
    }

    /// Returns a copy of a scalar with another text.
    pub(crate) fn with_text(&self, text: Zeroizing<String>) -> Self {
        let content = Rc::new(YamlContent::Text(text));
        Self {
            content,
            ..self.clone()
        }
    }

    /// Creates a string with the location of this value.
    pub(crate) fn with_plain_text(&self, text: &str) -> Self {
        Self::new(
            self.place.clone(),
            YamlContent::Text(Zeroizing::new(text.into())),
        )
    }

    /// Creates a list with the location of this value.
    pub(crate) fn with_items(&self, items: Vec<Self>) -> Self {
        Self::new(self.place.clone(), YamlContent::List(items))
    }

    /// Creates a map with the location of this value. The last value of a repeated key wins.
    pub(crate) fn with_pairs<K: Into<Rc<str>>>(
        &self,
        pairs: impl IntoIterator<Item = (K, Self)>,
    ) -> Self {
        let pairs = pairs.into_iter().map(|(key, value)| Pair {
            key: key.into(),
            value,
        });
        Self::new(self.place.clone(), YamlContent::from_pairs(pairs))
    }

    pub(crate) const fn bytes(&self) -> usize {
        self.bytes
    }

    pub(crate) fn is_null(&self) -> bool {
        matches!(*self.content, YamlContent::Null)
    }

    /// Returns whether the value is `!reset`, which removes its key.
    pub(crate) fn is_reset(&self) -> bool {
        self.replaces && self.is_null()
    }

    /// Returns whether the value is `true` in YAML 1.1, which `kubectl` follows.
    pub(crate) fn is_on(&self) -> bool {
        let words = ["true", "y", "yes", "on"];
        let is_word = |text: &str| words.iter().any(|word| text.eq_ignore_ascii_case(word));
        self.is_plain && self.text().is_some_and(is_word)
    }

    pub(crate) fn is_map(&self) -> bool {
        matches!(*self.content, YamlContent::Map(_))
    }

    pub(crate) fn is_list(&self) -> bool {
        matches!(*self.content, YamlContent::List(_))
    }

    pub(crate) fn text(&self) -> Option<&str> {
        match &*self.content {
            YamlContent::Text(text) => Some(text),
            _ => None,
        }
    }

    /// Returns the items of a list. Other values have none.
    pub(crate) fn items(&self) -> &[Self] {
        match &*self.content {
            YamlContent::List(items) => items,
            _ => &[],
        }
    }

    /// Returns the items of a list, or else a text or a map as the only item.
    pub(crate) fn one_or_more(&self) -> &[Self] {
        match &*self.content {
            YamlContent::Null | YamlContent::List(_) => self.items(),
            YamlContent::Text(_) | YamlContent::Map(_) => core::slice::from_ref(self),
        }
    }

    /// Returns the keys and values of a map. Other values have none.
    pub(crate) fn pairs(&self) -> impl Iterator<Item = (&str, &Self)> {
        self.map().iter().map(|pair| (&*pair.key, &pair.value))
    }

    pub(crate) fn get(&self, key: &str) -> Option<&Self> {
        let pairs = self.map();
        let pair = if pairs.len() <= MAX_SCANNED_PAIRS {
            pairs.iter().find(|pair| *pair.key == *key)
        } else {
            pairs.get(pairs.binary_search_by(|pair| (*pair.key).cmp(key)).ok()?)
        };
        Some(&pair?.value)
    }

    /// Returns the value at the end of a chain of keys, unless it is null.
    pub(crate) fn at(&self, keys: &[&str]) -> Option<&Self> {
        let value = keys.iter().try_fold(self, |value, key| value.get(key))?;
        (!value.is_null()).then_some(value)
    }

    pub(crate) fn text_at(&self, keys: &[&str]) -> Option<&str> {
        self.at(keys)?.text()
    }

    pub(crate) fn items_at(&self, keys: &[&str]) -> &[Self] {
        self.at(keys).map_or(&[], Self::items)
    }

    fn map(&self) -> &[Pair] {
        match &*self.content {
            YamlContent::Map(pairs) => pairs,
            _ => &[],
        }
    }
}

/// The handling of a key that appears twice in one map.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RepeatedKeys {
    /// As in Compose.
    Reject,
    /// As in `kubectl`.
    LastWins,
}

/// Parses all documents of a file.
pub(crate) fn parse(
    file: &File,
    budget: &ExpansionBudget,
    repeated_keys: RepeatedKeys,
) -> Result<Vec<Yaml>, Diagnostic> {
    parse_leniently(file, budget, repeated_keys).map_err(|error| {
        // Valid YAML may contain template delimiters too, so look for them only after a failure.
        let line = file
            .text
            .lines()
            .nth(error.place().number().saturating_sub(1));
        if line.is_some_and(|line| line.contains("{{"))
            || file.text.lines().any(has_template_action)
        {
            let place = file.whole();
            let path = place.in_file().map_or("", |line| &line.path);
            return template(path).at(&place);
        }
        error
    })
}

/// Returns whether a line or its value begins with a template action, such as `{{- if`. Delimiters
/// in quotes, in comments or inside a string cannot explain a parse error on another line.
fn has_template_action(line: &str) -> bool {
    let line = line.trim_start().trim_start_matches("- ");
    let value = line.split_once(": ").filter(|_| !line.starts_with('#'));
    let is_action = |text: &str| {
        let mut delimiters = ["{{ ", "{{-", "{% ", "{%-"].into_iter();
        delimiters.any(|delimiter| text.trim_start().starts_with(delimiter))
    };
    is_action(line) || value.is_some_and(|(_, value)| is_action(value))
}

/// Parses a file. If it has syntax that only Go accepts, rewrites that and parses it again.
fn parse_leniently(
    file: &File,
    budget: &ExpansionBudget,
    repeated_keys: RepeatedKeys,
) -> Result<Vec<Yaml>, Diagnostic> {
    let mut reader = YamlReader::new(&file.text, file, budget, repeated_keys);
    let documents = reader.documents();
    let Some(mut text) = reader.rewritten else {
        return documents;
    };
    let mut reread = 0_usize;
    while let Some(error) = first_error(&text)
        && let Some(next) = rewrite_as_standard(&text, &error)
    {
        reread = reread.saturating_add(text.len());
        if reread > MAX_REREAD_BYTES {
            let place = file.line(error.marker().line());
            return Err(often_not_yaml().at(&place));
        }
        text = next;
    }
    YamlReader::new(&text, file, budget, repeated_keys).documents()
}

struct YamlReader<'a> {
    parser: Parser<'a, StrInput<'a>>,
    text: &'a str,
    /// The text rewritten as standard YAML, if parsing stopped at syntax that Go accepts.
    rewritten: Option<Zeroizing<String>>,
    anchors: BTreeMap<usize, Yaml>,
    /// A cache of map keys, indexed by the wrapping sum of their bytes.
    key_cache: Vec<Option<Rc<str>>>,
    /// The line of the latest event.
    place: Place,
    line: usize,
    file: &'a File,
    budget: &'a ExpansionBudget,
    repeated_keys: RepeatedKeys,
}

impl<'a> YamlReader<'a> {
    fn new(
        text: &'a str,
        file: &'a File,
        budget: &'a ExpansionBudget,
        repeated_keys: RepeatedKeys,
    ) -> Self {
        Self {
            parser: Parser::new_from_str(text),
            text,
            rewritten: None,
            anchors: BTreeMap::new(),
            key_cache: alloc::vec![None; 256],
            place: file.whole(),
            line: usize::MAX,
            file,
            budget,
            repeated_keys,
        }
    }

    fn documents(&mut self) -> Result<Vec<Yaml>, Diagnostic> {
        let mut documents = Vec::new();
        loop {
            match self.next_event()? {
                Event::StreamEnd { .. } => return Ok(documents),
                Event::StreamStart { .. }
                | Event::DocumentStart { .. }
                | Event::DocumentEnd { .. } => {}
                event => documents.push(self.read_value(event, 0)?),
            }
        }
    }

    fn next_event(&mut self) -> Result<Event<'a>, Diagnostic> {
        let next = self.parser.next();
        let next = next.ok_or_else(|| yaml_cut().at(&self.place))?;
        let (event, span) = next.map_err(|error| self.handle_scan_error(&error))?;
        if span.start.line() != self.line {
            self.line = span.start.line();
            self.place = self.file.line(self.line);
        }
        Ok(event)
    }

    fn handle_scan_error(&mut self, error: &ScanError) -> Diagnostic {
        self.rewritten = rewrite_as_standard(self.text, error);
        let problem = match error.kind() {
            ErrorKind::UnknownAnchor if is_alias_across_documents(self.text, error) => {
                alias_across_documents()
            }
            ErrorKind::RecursionLimitExceeded => too_deep(YAML, MAX_DEPTH),
            _ => not_yaml(&self.describe(error)),
        };
        problem.at(&self.file.line(error.marker().line()))
    }

    /// Describes a parse error, and any invisible character near it. A pasted non-ASCII space after
    /// a colon makes the parser fail one line later.
    fn describe(&self, error: &ScanError) -> String {
        let lines = (1_usize..).zip(self.text.lines());
        let mut near = lines.skip(error.marker().line().saturating_sub(2)).take(2);
        let pasted = near.find_map(|(number, line)| {
            let character = invisible_character(line).filter(|found| !found.0.is_ascii())?;
            Some(format!(". Line {number} includes {character}"))
        });
        format!("{}{}", error.info(), pasted.unwrap_or_default())
    }

    /// Reads the value that begins with `event`, inside `depth` collections.
    fn read_value(&mut self, event: Event<'a>, depth: usize) -> Result<Yaml, Diagnostic> {
        let place = self.place.clone();
        check_depth(depth, &place, YAML)?;
        self.budget.charge(0, &place)?;
        let inner = depth.saturating_add(1);
        let mut is_number_or_bool = false;
        let mut has_no_quotes = false;
        let mut first_line = None;
        let (content, anchor, tag) = match event {
            Event::Alias { anchor_id, .. } => return self.resolve_alias(anchor_id, depth),
            Event::Scalar {
                value,
                style,
                anchor_id,
                tag,
                ..
            } => {
                has_no_quotes = is_plain(style, tag.as_deref());
                is_number_or_bool = has_no_quotes && scalar::is_number_or_bool(&value);
                first_line = matches!(style, ScalarStyle::Literal { .. }).then(|| place.number());
                (
                    scalar_content(&value, style, tag.as_deref()),
                    anchor_id,
                    tag,
                )
            }
            Event::SequenceStart { anchor_id, tag, .. } => (self.read_list(inner)?, anchor_id, tag),
            Event::MappingStart { anchor_id, tag, .. } => (self.read_map(inner)?, anchor_id, tag),
            _ => return Err(value_missing().at(&place)),
        };
        let tag = tag.as_deref().map(Tag::suffix);
        let is_reset = tag == Some("reset");
        let mut value = Yaml::new(place, if is_reset { YamlContent::Null } else { content });
        value.replaces = is_reset || tag == Some("override");
        value.is_number_or_bool = is_number_or_bool && !is_reset;
        value.is_plain = has_no_quotes;
        value.first_line = first_line;
        if anchor != 0 {
            self.anchors.insert(anchor, value.clone());
        }
        Ok(value)
    }

    fn read_key(&mut self, event: Event<'a>, depth: usize) -> Result<Rc<str>, Diagnostic> {
        // Fast path: half of all scalars are keys, and nearly all are words that need no `Yaml`.
        if let Event::Scalar {
            value,
            anchor_id: 0,
            tag: None,
            ..
        } = &event
            && scalar::is_word(value)
        {
            check_depth(depth, &self.place, YAML)?;
            self.budget.charge(0, &self.place)?;
            return Ok(self.intern_key(value));
        }
        let place = self.place.clone();
        let key = self.read_value(event, depth)?;
        let text = key.text().map(Rc::from);
        text.ok_or_else(|| key_not_text().at(&place))
    }

    /// Interns a key, because a long file repeats the same few keys.
    fn intern_key(&mut self, text: &str) -> Rc<str> {
        let sum = text.bytes().fold(0, u8::wrapping_add);
        match self.key_cache.get_mut(usize::from(sum)) {
            Some(Some(key)) if **key == *text => Rc::clone(key),
            Some(slot) => Rc::clone(slot.insert(Rc::from(text))),
            None => Rc::from(text),
        }
    }

    fn resolve_alias(&self, anchor: usize, depth: usize) -> Result<Yaml, Diagnostic> {
        let value = self.anchors.get(&anchor);
        let value = value.ok_or_else(|| alias_in_anchor().at(&self.place))?;
        check_depth(depth.saturating_add(value.depth), &self.place, YAML)?;
        self.budget.charge(value.bytes, &self.place)?;
        Ok(value.clone())
    }

    fn read_list(&mut self, depth: usize) -> Result<YamlContent, Diagnostic> {
        let mut items = Vec::new();
        loop {
            match self.next_event()? {
                Event::SequenceEnd { .. } => return Ok(YamlContent::List(items)),
                event => items.push(self.read_value(event, depth)?),
            }
        }
    }

    fn read_map(&mut self, depth: usize) -> Result<YamlContent, Diagnostic> {
        let mut pairs = Vec::with_capacity(2);
        loop {
            let event = self.next_event()?;
            if matches!(event, Event::MappingEnd { .. }) {
                break;
            }
            let place = self.place.clone();
            let key = self.read_key(event, depth)?;
            let event = self.next_event()?;
            let mut value = self.read_value(event, depth)?;
            value.place = place;
            pairs.push(Pair { key, value });
        }
        if let Some(Pair { key, value }) = sort_and_dedup(&mut pairs)
            && self.repeated_keys == RepeatedKeys::Reject
        {
            return Err(key_repeated(&key).at(&value.place));
        }
        let Some(position) = pairs.iter().position(|pair| *pair.key == *MERGE_KEY) else {
            return Ok(YamlContent::Map(pairs));
        };
        let merged = pairs.remove(position).value;
        if merged.is_null() || !merged.one_or_more().iter().all(Yaml::is_map) {
            return Err(merge_not_map().at(&merged.place));
        }
        // The map's own keys override merged ones, and an earlier merged map overrides a later one.
        let others = merged.one_or_more().iter().rev().flat_map(Yaml::map);
        Ok(YamlContent::from_pairs(others.cloned().chain(pairs)))
    }
}

/// Returns whether the text of a scalar decides its type.
fn is_plain(style: ScalarStyle, tag: Option<&Tag>) -> bool {
    matches!(style, ScalarStyle::Plain { .. })
        && tag.is_none_or(|tag| tag.is_yaml_core_schema() && !tag.is_yaml_core_schema_tag("str"))
}

fn scalar_content(text: &str, style: ScalarStyle, tag: Option<&Tag>) -> YamlContent {
    let text = if is_plain(style, tag) {
        scalar::normalize(text)
    } else {
        Some(text.into())
    };
    text.map_or(YamlContent::Null, |text| {
        YamlContent::Text(Zeroizing::new(text))
    })
}
