//! Recognises unexpanded references of shells, Kubernetes and template engines, such as `${ID}`.

use super::Field;
use super::randomness::{is_conventional_name, is_typed_quotation, looks_typed};

/// The text before and after a reference.
#[derive(Clone, Copy)]
struct Delimiters {
    open: &'static str,
    close: &'static str,
}

const fn delimiters(open: &'static str, close: &'static str) -> Delimiters {
    Delimiters { open, close }
}

/// Expression delimiters that are unlikely to occur by chance in a generated password.
const DISTINCTIVE: [Delimiters; 5] = [
    // Kubernetes, Azure Pipelines, and command substitution
    delimiters("$(", ")"),
    // Shells, Terraform, GitHub Actions
    delimiters("${", "}"),
    // Helm, Jinja, Ansible
    delimiters("{{", "}}"),
    delimiters("{%", "%}"),
    // ERB and EPP, in Puppet and Chef
    delimiters("<%", "%>"),
];

/// Expression delimiters that may occur by chance in a generated password.
const LESS_DISTINCTIVE: [Delimiters; 4] = [
    // Hiera
    delimiters("%{", "}"),
    // Ruby, Octopus
    delimiters("#{", "}"),
    // BOSH, Concourse
    delimiters("((", "))"),
    // Nomad packs, Consul templates
    delimiters("[[", "]]"),
];

/// Delimiters around the name of a placeholder. They also occur in ordinary values.
const PLACEHOLDER_DELIMITERS: [Delimiters; 4] = [
    // cmd.exe
    delimiters("%", "%"),
    // Autoconf, CMake, Maven
    delimiters("@", "@"),
    // Scripts that run sed
    delimiters("__", "__"),
    // Documentation
    delimiters("<", ">"),
];

/// The characters that templates and shells put around a name.
const DECORATION: [char; 9] = [' ', '.', '/', '-', '<', '=', '@', '$', ':'];

pub(super) fn has_reference(text: &str, field: Field) -> bool {
    match field {
        Field::Name => name_has_reference(text),
        // Only a shell expands a leading `~`.
        Field::Path => text.starts_with('~') || name_has_reference(text),
        Field::Password => password_has_reference(text),
    }
}

fn name_has_reference(text: &str) -> bool {
    // Most names have none of the characters that begin a reference, and each search below is slow to start.
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-.:*/".contains(&byte);
    if text.bytes().all(is_plain) {
        return false;
    }
    let mut after_dollars = text.split('$').skip(1);
    let has_expression = |pair: &Delimiters| pair.contents(text).any(is_expression);
    // A shorter name may be a percent-encoded character, or an abbreviation.
    let has_placeholder = |pair: &Delimiters| {
        pair.contents(text)
            .any(|name| is_upper_case_name(name) && name.len() > 3)
    };
    after_dollars.any(|rest| rest.starts_with(starts_identifier))
        || DISTINCTIVE
            .iter()
            .chain(&LESS_DISTINCTIVE)
            .any(has_expression)
        || PLACEHOLDER_DELIMITERS.iter().any(has_placeholder)
        || text.split('/').any(is_documentation_placeholder)
        || is_backquoted(text)
}

/// Real passwords often contain `$` and brackets, so most forms count only as the whole password.
fn password_has_reference(password: &str) -> bool {
    let is_variable = |name: &str| {
        is_conventional_name(name)
            && (is_identifier(name) && name.contains('_') || is_upper_case_name(name))
    };
    let is_whole_expression =
        |pair: &Delimiters| pair.enclosed(password).is_some_and(is_written_expression);
    let is_placeholder = |pair: &Delimiters| pair.enclosed(password).is_some_and(is_variable);
    let is_phrase = || looks_typed(password) || !password.contains(char::is_lowercase);
    DISTINCTIVE
        .iter()
        .any(|pair| has_inner_reference(password, *pair))
        || DISTINCTIVE
            .iter()
            .chain(&LESS_DISTINCTIVE)
            .any(is_whole_expression)
        || PLACEHOLDER_DELIMITERS.iter().any(is_placeholder)
        || is_documentation_placeholder(password) && is_phrase()
        || is_backquoted(password) && is_typed_quotation(password, '`')
        || password.strip_prefix('$').is_some_and(is_variable)
}

/// Returns whether a reference stands among other characters of a password. A short name counts
/// only if those are ordinary text, as in `prefix-${PW}`.
fn has_inner_reference(password: &str, pair: Delimiters) -> bool {
    const MIN_DISTINCTIVE_LENGTH: usize = 6;
    let is_text = |byte: &u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_' | b'.' | b'!');
    let count_others = |text: &str| text.bytes().filter(|byte| !is_text(byte)).count();
    let in_password = count_others(password)
        .saturating_sub(pair.open.len())
        .saturating_sub(pair.close.len());
    pair.contents(password).any(|content| {
        let name = content.trim_matches(DECORATION);
        let is_among_text = in_password <= count_others(content).saturating_add(1);
        let is_long = name.len() >= MIN_DISTINCTIVE_LENGTH;
        // A generated password has no spaces.
        is_expression(content) && content.contains(' ')
            || is_conventional_name(name) && (is_long || is_among_text)
            || is_expression(content) && is_long && is_among_text && looks_typed(name)
    })
}

/// Returns whether a reference's content has only the characters that names and commands have.
fn is_written_expression(content: &str) -> bool {
    let is_written = |character: char| {
        character.is_ascii_alphanumeric() || character == '_' || DECORATION.contains(&character)
    };
    is_expression(content) && (content.contains(' ') || content.chars().all(is_written))
}

impl Delimiters {
    /// Returns the text between each pair of delimiters.
    fn contents(self, text: &str) -> impl Iterator<Item = &str> {
        let after_openings = text.match_indices(self.open).filter_map(move |(at, _)| {
            let rest = text.get(at..)?.strip_prefix(self.open)?;
            // The search ends at the next opening, so the time is linear in the length of the text.
            let end = rest.find(self.open).filter(|_| self.open != self.close);
            rest.get(..end.unwrap_or(rest.len()))
        });
        after_openings.filter_map(move |rest| Some(rest.split_once(self.close)?.0))
    }

    /// Returns the text between the delimiters, if they enclose all of `text`.
    fn enclosed(self, text: &str) -> Option<&str> {
        text.strip_circumfix(self.open, self.close)
    }
}

/// Returns whether a text is like `<cluster-id>` or `<your password>`.
fn is_documentation_placeholder(text: &str) -> bool {
    let is_phrase_char =
        |character: char| character.is_ascii_alphabetic() || " -_".contains(character);
    let content = delimiters("<", ">").enclosed(text);
    content.is_some_and(|words| is_expression(words) && words.chars().all(is_phrase_char))
}

fn is_backquoted(text: &str) -> bool {
    let content = delimiters("`", "`").enclosed(text);
    content.is_some_and(is_expression)
}

/// Returns whether a reference's content begins like a variable, command or template field.
fn is_expression(content: &str) -> bool {
    content
        .trim_start_matches(DECORATION)
        .starts_with(starts_identifier)
}

fn is_upper_case_name(name: &str) -> bool {
    is_identifier(name) && !name.bytes().any(|byte| byte.is_ascii_lowercase())
}

fn is_identifier(name: &str) -> bool {
    let continues_identifier =
        |character: char| character.is_ascii_alphanumeric() || character == '_';
    name.starts_with(starts_identifier) && name.chars().all(continues_identifier)
}

const fn starts_identifier(character: char) -> bool {
    character.is_ascii_alphabetic() || character == '_'
}
