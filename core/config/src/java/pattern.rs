//! Evaluates a `java.util.regex.Pattern`, if it has only syntax that means the same in Rust.

use regex_automata::nfa::thompson::{self, WhichCaptures, pikevm::PikeVM};
use regex_automata::{Anchored, Input};
use regex_syntax::ast::parse::ParserBuilder;
use regex_syntax::ast::{
    self, AssertionKind, Ast, ClassSetBinaryOp, ClassSetItem, Flag, Flags, FlagsItemKind,
    GroupKind, Literal, LiteralKind,
};
use regex_syntax::hir::translate::TranslatorBuilder;
use regex_syntax::hir::{Hir, Look};

/// These limits bound the time, the memory and the stack that a file can demand.
const MAX_PATTERN_BYTES: usize = 4 << 10;
const MAX_TEXT_BYTES: usize = 256;
const MAX_NESTING: u32 = 32;
const MAX_AUTOMATON_BYTES: usize = 256 << 10;

/// Returns whether a pattern matches all of a text (`Matcher.matches`), or `None` if Java's answer is
/// not certain.
pub(crate) fn matches(pattern: &str, text: &str) -> Option<bool> {
    // The two languages differ in their line ends and in their rules for Unicode.
    let is_simple = |text: &str, max_bytes| {
        text.len() <= max_bytes && text.bytes().all(|byte| matches!(byte, b' '..=b'~'))
    };
    if !is_simple(pattern, MAX_PATTERN_BYTES) || !is_simple(text, MAX_TEXT_BYTES) {
        return None;
    }
    let mut parser = ParserBuilder::new().nest_limit(MAX_NESTING).build();
    let syntax = parser.parse(pattern).ok()?;
    ast::visit(&syntax, CommonSyntax { pattern }).ok()?;
    let mut translator = TranslatorBuilder::new().unicode(false).utf8(false).build();
    let expression = translator.translate(pattern, &syntax).ok()?;
    let to_the_end = Hir::concat([expression, Hir::look(Look::End)].into());
    let config = thompson::Config::new()
        .utf8(false)
        .which_captures(WhichCaptures::Implicit)
        .nfa_size_limit(Some(MAX_AUTOMATON_BYTES));
    let mut compiler = thompson::Compiler::new();
    let automaton = compiler
        .configure(config)
        .build_from_hir(&to_the_end)
        .ok()?;
    let matcher = PikeVM::new_from_nfa(automaton).ok()?;
    let input = Input::new(text).anchored(Anchored::Yes);
    Some(matcher.is_match(&mut matcher.create_cache(), input))
}

/// Accepts only the syntax that both languages read in the same way.
struct CommonSyntax<'a> {
    pattern: &'a str,
}

/// Syntax that Java may read differently.
struct OtherSyntax;

impl ast::Visitor for CommonSyntax<'_> {
    type Output = ();
    type Err = OtherSyntax;

    fn finish(self) -> Result<(), OtherSyntax> {
        Ok(())
    }

    fn visit_pre(&mut self, syntax: &Ast) -> Result<(), OtherSyntax> {
        let is_common = match syntax {
            Ast::Empty(_)
            | Ast::Dot(_)
            | Ast::ClassPerl(_)
            | Ast::ClassBracketed(_)
            | Ast::Alternation(_)
            | Ast::Concat(_) => true,
            Ast::Literal(literal) => is_plain(literal),
            Ast::Flags(set) => sets_only_case(&set.flags),
            Ast::Assertion(assertion) => matches!(
                assertion.kind,
                AssertionKind::StartLine
                    | AssertionKind::EndLine
                    | AssertionKind::StartText
                    | AssertionKind::EndText
            ),
            // In Java, `a*+` is possessive.
            Ast::Repetition(repetition) => !matches!(*repetition.ast, Ast::Repetition(_)),
            Ast::Group(group) => match &group.kind {
                GroupKind::CaptureIndex(_) => true,
                GroupKind::CaptureName { starts_with_p, .. } => !starts_with_p,
                GroupKind::NonCapturing(flags) => sets_only_case(flags),
            },
            Ast::ClassUnicode(_) => false,
        };
        is_common.then_some(()).ok_or(OtherSyntax)
    }

    fn visit_class_set_item_pre(&mut self, item: &ClassSetItem) -> Result<(), OtherSyntax> {
        let is_common = match item {
            ClassSetItem::Perl(_) | ClassSetItem::Union(_) => true,
            ClassSetItem::Literal(literal) => is_plain(literal) && !self.may_join_range(literal),
            ClassSetItem::Range(range) => is_plain(&range.start) && is_plain(&range.end),
            ClassSetItem::Empty(_)
            | ClassSetItem::Ascii(_)
            | ClassSetItem::Unicode(_)
            | ClassSetItem::Bracketed(_) => false,
        };
        is_common.then_some(()).ok_or(OtherSyntax)
    }

    fn visit_class_set_binary_op_pre(&mut self, _: &ClassSetBinaryOp) -> Result<(), OtherSyntax> {
        Err(OtherSyntax)
    }
}

impl CommonSyntax<'_> {
    /// Returns whether this is a hyphen in the middle of a class. In Java, `[--a]` is a range.
    fn may_join_range(&self, literal: &Literal) -> bool {
        let before = self.pattern.get(..literal.span.start.offset);
        let after = self.pattern.get(literal.span.end.offset..);
        let is_at_an_end = before.is_some_and(|text| text.ends_with('['))
            || after.is_some_and(|text| text.starts_with(']'));
        literal.c == '-' && literal.kind == LiteralKind::Verbatim && !is_at_an_end
    }
}

/// Returns whether a character stands for itself, with or without a backslash.
const fn is_plain(literal: &Literal) -> bool {
    matches!(
        literal.kind,
        LiteralKind::Verbatim | LiteralKind::Meta | LiteralKind::Superfluous
    )
}

fn sets_only_case(flags: &Flags) -> bool {
    let mut items = flags.items.iter();
    items.all(|item| item.kind == FlagsItemKind::Flag(Flag::CaseInsensitive))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The answers are those of `Pattern.matches` in Java 25.
    #[test]
    fn matches_the_whole_text_as_java_does() {
        for (pattern, text, expected) in [
            ("^KAFKA_.*", "KAFKA_PASSWORD", true),
            ("^KAFKA_.*", "NODE_PASSWORD", false),
            ("KAFKA_", "KAFKA_PASSWORD", false),
            ("KAFKA_*", "KAFKA_PASSWORD", false),
            ("PASSWORD$", "KAFKA_PASSWORD", false),
            ("KAFKA_.* ", "KAFKA_PASSWORD", false),
            ("\"KAFKA_.*\"", "KAFKA_PASSWORD", false),
            ("A,B", "A", false),
            ("", "A", false),
            ("A|AB", "AB", true),
            ("A|B", "AB", false),
            ("A.*?", "ABC", true),
            ("kafka_.+", "KAFKA_A", false),
            ("(?i)x|kafka_.+", "KAFKA_A", true),
            ("(?i:a)b", "AB", false),
            ("(?i)[^a]", "A", false),
            (r"\A(?<p>DB|NODE)\_\w{2,8}\z", "NODE_PASSWORD", true),
            (r"[A-Z\d_-]+", "K8S_A-B", true),
            (r"[^a-z]+\.\S", "A.b", true),
        ] {
            assert_eq!(matches(pattern, text), Some(expected), "{pattern}");
        }
    }

    #[test]
    fn has_no_answer_for_other_syntax() {
        for pattern in [
            "(?!B).*",
            "A*+A",
            r"(A)\1",
            r"\QA\E",
            r"\p{Upper}",
            r"\<A",
            r"\v",
            "(?x) A",
            "(?P<a>A)",
            "[[:upper:]]",
            "[A-Z--A]",
            "[A~~A]",
            "[--B]",
            "[]-a]",
            "*",
            "Ä",
            "((A{999}){999}){999}",
        ] {
            assert_eq!(matches(pattern, "A"), None, "{pattern}");
        }
        assert_eq!(matches(".", "Ä"), None);
    }
}
