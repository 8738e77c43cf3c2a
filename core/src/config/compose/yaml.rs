//! YAML as a tree with line numbers, in which aliases and merge keys are resolved.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use granit_parser::{ErrorKind, Event, Parser, ScalarStyle, ScanError, StrInput, Tag};
use zeroize::Zeroizing;

use super::limits::{Expansion, VALUE_BYTES, check_depth, not_checked, refused, too_deep};
use super::scalar;
use crate::config::mask::Masked;
use crate::config::refusal::RefusedLine;

const MERGE_KEY: &str = "<<";

/// A value. A copy shares the content.
#[derive(Clone)]
pub(super) struct Yaml {
    /// The line of the value's key, or else the line in which the value begins.
    pub(super) line: usize,
    /// True for `!reset` and `!override`, which discard what an earlier file has in this place.
    pub(super) replaces: bool,
    content: Rc<Content>,
    /// The size with all aliases expanded.
    bytes: usize,
    /// The number of collections around the innermost value.
    depth: usize,
}

enum Content {
    Null,
    Text(Zeroizing<String>),
    List(Vec<Yaml>),
    Map(BTreeMap<Rc<str>, Yaml>),
}

impl Yaml {
    fn new(line: usize, content: Content) -> Self {
        let mut value = Self {
            line,
            replaces: false,
            content: Rc::new(content),
            bytes: VALUE_BYTES,
            depth: 0,
        };
        let (mut bytes, mut depth) = (value.text().map_or(0, str::len), 0);
        let items = value.items().iter().map(|item| ("", item));
        for (key, inner) in items.chain(value.pairs()) {
            bytes = bytes.saturating_add(key.len()).saturating_add(inner.bytes);
            depth = inner.depth.saturating_add(1).max(depth);
        }
        value.bytes = value.bytes.saturating_add(bytes);
        value.depth = depth;
        value
    }

    pub(super) const fn bytes(&self) -> usize {
        self.bytes
    }

    pub(super) fn is_null(&self) -> bool {
        matches!(*self.content, Content::Null)
    }

    pub(super) fn is_map(&self) -> bool {
        matches!(*self.content, Content::Map(_))
    }

    pub(super) fn text(&self) -> Option<&str> {
        match &*self.content {
            Content::Text(text) => Some(text),
            _ => None,
        }
    }

    /// Returns the items of a list. Other values have none.
    pub(super) fn items(&self) -> &[Self] {
        match &*self.content {
            Content::List(items) => items,
            _ => &[],
        }
    }

    /// Returns the items of a list, or else a text or a map as the only item.
    pub(super) fn one_or_more(&self) -> &[Self] {
        match &*self.content {
            Content::Null | Content::List(_) => self.items(),
            Content::Text(_) | Content::Map(_) => core::slice::from_ref(self),
        }
    }

    /// Returns the keys and values of a map. Other values have none.
    pub(super) fn pairs(&self) -> impl Iterator<Item = (&str, &Self)> {
        let pairs = self.map().into_iter().flatten();
        pairs.map(|(key, value)| (&**key, value))
    }

    pub(super) fn get(&self, key: &str) -> Option<&Self> {
        self.map()?.get(key)
    }

    fn map(&self) -> Option<&BTreeMap<Rc<str>, Self>> {
        match &*self.content {
            Content::Map(map) => Some(map),
            _ => None,
        }
    }
}

/// Parses all documents of a file. `lines_before` is added to each line.
pub(super) fn parse(
    text: &str,
    lines_before: usize,
    expansion: &Expansion,
) -> Result<Vec<Yaml>, RefusedLine> {
    let mut reader = Reader {
        parser: Parser::new_from_str(text),
        anchors: BTreeMap::new(),
        line: lines_before.saturating_add(1),
        lines_before,
        expansion,
    };
    let mut documents = Vec::new();
    loop {
        match reader.event()? {
            Event::StreamEnd { .. } => return Ok(documents),
            Event::StreamStart { .. } | Event::DocumentStart { .. } | Event::DocumentEnd { .. } => {
            }
            event => documents.push(reader.value(event, 0)?),
        }
    }
}

struct Reader<'a> {
    parser: Parser<'a, StrInput<'a>>,
    anchors: BTreeMap<usize, Yaml>,
    /// The line of the latest event.
    line: usize,
    lines_before: usize,
    expansion: &'a Expansion,
}

impl<'a> Reader<'a> {
    fn event(&mut self) -> Result<Event<'a>, RefusedLine> {
        let next = self.parser.next();
        let next = next.ok_or_else(|| refused(self.line, "the YAML ends too early."))?;
        let (event, span) = next.map_err(|error| self.malformed(&error))?;
        self.line = self.lines_before.saturating_add(span.start.line());
        Ok(event)
    }

    fn malformed(&self, error: &ScanError) -> RefusedLine {
        let line = self.lines_before.saturating_add(error.marker().line());
        match error.kind() {
            // Compose is more lenient than YAML here.
            ErrorKind::CommentNotSeparated => {
                not_checked(line, "put a blank before the # of the comment.")
            }
            ErrorKind::RecursionLimitExceeded => too_deep(line, "the YAML"),
            _ => refused(line, format!("this is not YAML: {}.", error.info())),
        }
    }

    /// Reads the value that begins with `event`, inside `depth` collections.
    fn value(&mut self, event: Event<'a>, depth: usize) -> Result<Yaml, RefusedLine> {
        let line = self.line;
        check_depth(depth, line, "the YAML")?;
        self.expansion.add(0, line)?;
        let inner = depth.saturating_add(1);
        let (content, anchor, tag) = match event {
            Event::Alias { anchor_id, .. } => return self.alias(anchor_id, depth),
            Event::Scalar {
                value,
                style,
                anchor_id,
                tag,
                ..
            } => (typed(&value, style, tag.as_deref()), anchor_id, tag),
            Event::SequenceStart { anchor_id, tag, .. } => (self.list(inner)?, anchor_id, tag),
            Event::MappingStart { anchor_id, tag, .. } => (self.map(inner)?, anchor_id, tag),
            _ => return Err(refused(line, "this is not YAML: a value is missing.")),
        };
        let tag = tag.as_deref().map(Tag::suffix);
        let is_reset = tag == Some("reset");
        let mut value = Yaml::new(line, if is_reset { Content::Null } else { content });
        value.replaces = is_reset || tag == Some("override");
        if anchor != 0 {
            self.anchors.insert(anchor, value.clone());
        }
        Ok(value)
    }

    fn alias(&self, anchor: usize, depth: usize) -> Result<Yaml, RefusedLine> {
        let value = self.anchors.get(&anchor);
        let value = value.ok_or_else(|| refused(self.line, "the alias is inside its anchor."))?;
        check_depth(depth.saturating_add(value.depth), self.line, "the YAML")?;
        self.expansion.add(value.bytes, self.line)?;
        Ok(value.clone())
    }

    fn list(&mut self, depth: usize) -> Result<Content, RefusedLine> {
        let mut items = Vec::new();
        loop {
            match self.event()? {
                Event::SequenceEnd { .. } => return Ok(Content::List(items)),
                event => items.push(self.value(event, depth)?),
            }
        }
    }

    fn map(&mut self, depth: usize) -> Result<Content, RefusedLine> {
        let mut map = BTreeMap::<Rc<str>, Yaml>::new();
        loop {
            let event = self.event()?;
            if matches!(event, Event::MappingEnd { .. }) {
                break;
            }
            let line = self.line;
            let key = self.value(event, depth)?;
            let key = key.text();
            let key = key.ok_or_else(|| refused(line, "Compose takes only text as a key."))?;
            let event = self.event()?;
            let mut value = self.value(event, depth)?;
            value.line = line;
            if map.insert(key.into(), value).is_some() {
                let key = Masked(key);
                let text = format!("Compose refuses the repeated key {key}. Keep only one.");
                return Err(refused(line, text));
            }
        }
        // The map's own keys count before merged ones, and an earlier map before a later one.
        let merged = map.remove(MERGE_KEY);
        let others = merged.iter().flat_map(Yaml::one_or_more);
        for (key, value) in others.filter_map(Yaml::map).flatten() {
            map.entry(Rc::clone(key)).or_insert_with(|| value.clone());
        }
        Ok(Content::Map(map))
    }
}

fn typed(text: &str, style: ScalarStyle, tag: Option<&Tag>) -> Content {
    let is_text = tag.is_some_and(|tag| tag.is_yaml_core_schema_tag("str"));
    let text = match style {
        ScalarStyle::Plain { .. } if !is_text => scalar::plain(text),
        _ => Some(text.into()),
    };
    text.map_or(Content::Null, |text| Content::Text(Zeroizing::new(text)))
}
