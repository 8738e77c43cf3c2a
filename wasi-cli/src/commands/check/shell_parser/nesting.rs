//! Bounds the nesting of a text before it is parsed. The parser recurses without a limit of its own.

use brush_parser::Token;

use super::errors::is_keyword;

const MAX_DEPTH: usize = 32;

/// The parser may read the body of a `case` twice, so its time doubles with each level.
const DEPTH_OF_CASE: usize = 4;

/// A quote can fake a closing bracket, so the depth alone proves nothing.
const MAX_BRACKETS_IN_WORD: usize = 256;
const MAX_DEPTH_IN_WORD: usize = 12;

/// Returns whether the parser can take the tokens. It may err on the deep side.
pub(super) fn is_shallow(tokens: &[Token]) -> bool {
    let mut closers: Vec<&str> = Vec::new();
    let (mut is_at_command, mut is_after_pipe) = (true, false);
    let mut before = ["", ""];
    for token in tokens {
        let text = token.to_str();
        let is_operator = matches!(token, Token::Operator(..));
        let is_document = matches!(before[0], "<<" | "<<-");
        let is_in_test = closers.contains(&"]]");
        let may_open = is_at_command || matches!(before[0], "function" | "coproc");
        match text {
            _ if is_document => {}
            "(" => closers.push(")"),
            // Each operator of a test is a level of its tree.
            "&&" | "||" | "!" if is_in_test => closers.push(""),
            "]]" if is_in_test => while closers.pop().is_some_and(|closer| closer != "]]") {},
            ")" if !is_in_test => drop(closers.pop_if(|closer| *closer == ")")),
            "[[" if may_open => closers.push("]]"),
            "{" if may_open => closers.push("}"),
            "if" if may_open => closers.push("fi"),
            "for" | "while" | "until" if may_open => closers.push("done"),
            "case" if may_open => closers.extend(["esac"; DEPTH_OF_CASE]),
            "coproc" => closers.push(""),
            "esac" if is_at_command && !is_after_pipe && closers.last() == Some(&"esac") => {
                closers.truncate(closers.len().saturating_sub(DEPTH_OF_CASE));
            }
            "}" | "fi" | "done" if is_at_command => drop(closers.pop_if(|closer| *closer == text)),
            _ if !is_shallow_word(text) => return false,
            _ => {}
        }
        if closers.len() > MAX_DEPTH {
            return false;
        }
        is_at_command = if is_operator {
            !text.contains(['<', '>'])
        } else {
            text == "]]"
                || may_open && (is_keyword(token) || matches!(text, "coproc" | "time" | "-p"))
        };
        is_after_pipe = text == "|";
        before = [before[1], if is_operator || may_open { text } else { "" }];
    }
    true
}

pub(super) fn is_shallow_word(word: &str) -> bool {
    let (mut depth, mut count) = (0_usize, 0_usize);
    word.bytes().all(|byte| {
        match byte {
            b'(' | b'[' | b'{' => (depth, count) = (depth + 1, count + 1),
            b')' | b']' | b'}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        depth <= MAX_DEPTH_IN_WORD && count <= MAX_BRACKETS_IN_WORD
    })
}
