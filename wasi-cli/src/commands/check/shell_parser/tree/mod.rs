//! Converts the parser's tree into that of the core.

mod words;

use std::rc::Rc;

use brush_parser::ast::{self, SourceLocation};
use brush_parser::{ParserOptions, Token, parse_tokens, uncached_tokenize_str};
use krabka_format_check::shell::syntax::{
    Branch, CaseArm, CommandKind, List, ListItem, ParseError, Redirection, RedirectionKind,
    ShellCommand, Statement, Word, WordPart,
};

use super::errors::{self, UNSUPPORTED};
use super::nesting::is_shallow;

#[derive(Clone, Copy)]
pub(super) struct Converter {
    /// The line of the script at which the parsed text begins, from 0.
    first_line: usize,
    /// The number of expansions around that text.
    depth: usize,
}

impl Converter {
    pub(super) const fn new(first_line: usize) -> Self {
        Self {
            first_line,
            depth: 0,
        }
    }

    pub(super) fn statements(self, text: &str) -> Result<Vec<Statement>, ParseError> {
        let options = ParserOptions::default();
        let tokens = uncached_tokenize_str(text, &options.tokenizer_options())
            .map_err(|error| errors::of_tokenizer(&error, text))?;
        // The tree would hide `! !`, which only bash accepts.
        let is_negated_twice = |pair: &[Token; 2]| pair.iter().all(|it| it.to_str() == "!");
        if !is_shallow(&tokens) || tokens.array_windows().any(is_negated_twice) {
            return Err(UNSUPPORTED);
        }
        let program =
            parse_tokens(&tokens, &options).map_err(|error| errors::of_parser(&error, &tokens))?;
        let statement = |list: &ast::CompoundList| {
            let items = self.list(list);
            let first = items.iter().flat_map(|item| &item.pipeline).next();
            let line = first.map_or(self.first_line, |command| command.line);
            Statement { line, items }
        };
        Ok(program.complete_commands.iter().map(statement).collect())
    }

    fn line_of(self, node: &impl SourceLocation) -> usize {
        let line = node.location().map_or(1, |span| span.start.line);
        self.first_line + line.saturating_sub(1)
    }

    fn list(self, list: &ast::CompoundList) -> List {
        let mut items = Vec::new();
        for ast::CompoundListItem(chain, separator) in &list.0 {
            let others = chain.additional.iter().map(|link| match link {
                ast::AndOr::And(pipeline) => (Some(true), pipeline),
                ast::AndOr::Or(pipeline) => (Some(false), pipeline),
            });
            for (runs_after, pipeline) in [(None, &chain.first)].into_iter().chain(others) {
                let mut commands = pipeline.seq.iter().map(|it| self.command(it)).collect();
                if pipeline.timed.is_some() {
                    commands = vec![subshell(commands, self.line_of(pipeline))];
                }
                items.push(ListItem {
                    runs_after,
                    is_negated: pipeline.bang,
                    is_in_background: matches!(separator, ast::SeparatorOperator::Async),
                    pipeline: commands,
                });
            }
        }
        items
    }

    fn command(self, command: &ast::Command) -> ShellCommand {
        match command {
            ast::Command::Simple(simple) => self.simple(simple),
            ast::Command::Compound(compound, redirections) => {
                self.compound(compound, redirections.as_ref())
            }
            ast::Command::Function(ast::FunctionDefinition { fname, body }) => ShellCommand {
                kind: CommandKind::Function {
                    name: fname.value.clone(),
                    body: Rc::new(self.compound(&body.0, body.1.as_ref())),
                },
                redirections: Vec::new(),
                line: self.line_of(fname),
            },
        }
    }

    fn simple(self, simple: &ast::SimpleCommand) -> ShellCommand {
        use ast::CommandPrefixOrSuffixItem as Item;
        let prefix = simple.prefix.iter().flat_map(|prefix| &prefix.0);
        let program = simple.word_or_name.clone().map(Item::Word);
        let suffix = simple.suffix.iter().flat_map(|suffix| &suffix.0);
        let (mut words, mut redirections, mut line) = (Vec::new(), Vec::new(), None);
        for item in prefix.chain(&program).chain(suffix) {
            match item {
                Item::IoRedirect(redirect) => redirections.push(self.redirection(redirect)),
                Item::Word(word) => words.push(self.word(word)),
                Item::AssignmentWord(assignment, word) => {
                    words.push(self.assignment(assignment, word));
                }
                Item::ProcessSubstitution(_, inner) => words.push(self.process_substitution(inner)),
            }
            if let Item::Word(word) | Item::AssignmentWord(_, word) = item {
                line.get_or_insert_with(|| self.line_of(word));
            }
        }
        ShellCommand {
            kind: CommandKind::Simple(words),
            redirections,
            line: line.unwrap_or(self.first_line),
        }
    }

    fn process_substitution(self, inner: &ast::SubshellCommand) -> Word {
        let commands = WordPart::CommandSubstitution(self.list(&inner.list));
        words::of_part(WordPart::Other(words::of_part(commands, "")), "<(…)")
    }

    fn compound(
        self,
        compound: &ast::CompoundCommand,
        redirections: Option<&ast::RedirectList>,
    ) -> ShellCommand {
        use ast::CompoundCommand as Compound;
        let line = self.line_of(compound);
        let branch = |condition: Option<&ast::CompoundList>, body| Branch {
            condition: condition.map_or_default(|it| self.list(it)),
            body: self.list(body),
        };
        let kind = match compound {
            Compound::BraceGroup(group) => CommandKind::Block(vec![branch(None, &group.list)]),
            Compound::IfClause(clause) => {
                let first = branch(Some(&clause.condition), &clause.then);
                let others = clause.elses.iter().flatten();
                let others = others.map(|it| branch(it.condition.as_ref(), &it.body));
                CommandKind::Block([first].into_iter().chain(others).collect())
            }
            Compound::Subshell(inner) => CommandKind::Subshell(self.list(&inner.list)),
            Compound::Coprocess(inner) => subshell(vec![self.command(&inner.body)], line).kind,
            Compound::WhileClause(clause) | Compound::UntilClause(clause) => CommandKind::Loop {
                condition: self.list(&clause.0),
                body: self.list(&clause.1.list),
            },
            Compound::ForClause(clause) => CommandKind::For {
                name: clause.variable_name.clone(),
                values: clause.values.as_deref().map(|values| self.words(values)),
                body: self.list(&clause.body.list),
            },
            Compound::CaseClause(clause) => CommandKind::Case {
                subject: self.word(&clause.value),
                arms: clause.cases.iter().map(|arm| self.case_arm(arm)).collect(),
            },
            Compound::Arithmetic(command) => CommandKind::Arithmetic {
                expression: self.parse_word(&command.expr.value, line),
                body: Vec::new(),
            },
            Compound::ArithmeticForClause(clause) => {
                let parts = [&clause.initializer, &clause.condition, &clause.updater];
                let parts: Vec<&str> = parts.into_iter().flatten().map(|it| &*it.value).collect();
                CommandKind::Arithmetic {
                    expression: self.parse_word(&parts.join(","), line),
                    body: self.list(&clause.body.list),
                }
            }
            Compound::ExtendedTest(test) => {
                let mut all = vec![words::literal("[[")];
                self.add_test(&test.expr, &mut all);
                all.push(words::literal("]]"));
                CommandKind::Simple(all)
            }
        };
        let redirections = redirections.iter().flat_map(|list| &list.0);
        ShellCommand {
            kind,
            redirections: redirections.map(|it| self.redirection(it)).collect(),
            line,
        }
    }

    fn case_arm(self, arm: &ast::CaseItem) -> CaseArm {
        CaseArm {
            patterns: self.words(&arm.patterns),
            body: arm.cmd.as_ref().map_or_default(|body| self.list(body)),
            falls_through: !matches!(arm.post_action, ast::CaseItemPostAction::ExitCase),
        }
    }

    /// Adds the words of an expression in `[[ … ]]`.
    fn add_test(self, test: &ast::ExtendedTestExpr, all: &mut Vec<Word>) {
        use ast::ExtendedTestExpr as Test;
        match test {
            Test::And(left, right) | Test::Or(left, right) => {
                self.add_test(left, all);
                all.push(words::literal(if matches!(test, Test::And(..)) {
                    "&&"
                } else {
                    "||"
                }));
                self.add_test(right, all);
            }
            Test::Not(inner) => {
                all.push(words::literal("!"));
                self.add_test(inner, all);
            }
            Test::Parenthesized(inner) => {
                all.push(words::literal("("));
                self.add_test(inner, all);
                all.push(words::literal(")"));
            }
            Test::UnaryTest(operator, operand) => {
                all.extend([words::literal(&operator.to_string()), self.word(operand)]);
            }
            Test::BinaryTest(operator, left, right) => {
                let is_plain_pattern = matches!(operator, ast::BinaryPredicate::StringMatchesRegex)
                    && !right.value.contains("$(")
                    && !right.value.contains('`');
                let right = if is_plain_pattern {
                    words::literal(&right.value)
                } else {
                    self.word(right)
                };
                all.extend([
                    self.word(left),
                    words::literal(&operator.to_string()),
                    right,
                ]);
            }
        }
    }

    fn redirection(self, redirect: &ast::IoRedirect) -> Redirection {
        use ast::{IoFileRedirectKind as Operator, IoFileRedirectTarget as Target, IoRedirect};
        let (descriptor, kind, target) = match redirect {
            IoRedirect::File(descriptor, operator, target) => {
                let kind = match operator {
                    Operator::Read | Operator::DuplicateInput => RedirectionKind::Read,
                    Operator::Write | Operator::Append | Operator::Clobber => {
                        RedirectionKind::Write
                    }
                    Operator::ReadAndWrite => RedirectionKind::WriteBoth,
                    Operator::DuplicateOutput => RedirectionKind::Duplicate,
                };
                let target = match target {
                    Target::Filename(word) | Target::Duplicate(word) => self.word(word),
                    Target::Fd(number) => words::literal(&number.to_string()),
                    Target::ProcessSubstitution(_, inner) => self.process_substitution(inner),
                };
                (*descriptor, kind, target)
            }
            IoRedirect::HereDocument(descriptor, document) => (
                *descriptor,
                RedirectionKind::Text,
                self.here_document(document),
            ),
            IoRedirect::HereString(descriptor, word) => {
                (*descriptor, RedirectionKind::Text, self.word(word))
            }
            IoRedirect::OutputAndError(word, _) => {
                (None, RedirectionKind::WriteBoth, self.word(word))
            }
        };
        Redirection {
            descriptor,
            kind,
            target,
        }
    }
}

fn subshell(pipeline: Vec<ShellCommand>, line: usize) -> ShellCommand {
    let item = ListItem {
        runs_after: None,
        is_negated: false,
        is_in_background: false,
        pipeline,
    };
    ShellCommand {
        kind: CommandKind::Subshell(vec![item]),
        redirections: Vec::new(),
        line,
    }
}
