//! Recognises variable references that no shell, Kubernetes or template engine has expanded.

/// The delimiters of a reference: Kubernetes or command substitution, shells, and templates.
const DELIMITERS: [[&str; 2]; 3] = [["$(", ")"], ["${", "}"], ["{{", "}}"]];

/// Returns whether an id, a host or a name contains a reference.
pub(crate) fn in_name(text: &str) -> bool {
    let mut after_dollars = text.split('$').skip(1);
    has_delimited_reference(text)
        || is_backquoted(text)
        || after_dollars.any(|rest| rest.starts_with(starts_identifier))
}

/// Returns whether a path contains a reference. Only a shell expands a leading `~`.
pub(crate) fn in_path(path: &str) -> bool {
    path.starts_with('~') || in_name(path)
}

/// Returns whether a password contains a reference. Real passwords often contain `$`, so `$NAME`
/// counts only if it is the whole password, and is in upper case or has an underscore.
pub(crate) fn in_password(password: &str) -> bool {
    let is_variable = |name: &str| {
        name.starts_with(starts_identifier)
            && name.chars().all(continues_identifier)
            && (name.contains('_') || !name.bytes().any(|byte| byte.is_ascii_lowercase()))
    };
    has_delimited_reference(password)
        || is_backquoted(password)
        || password.strip_prefix('$').is_some_and(is_variable)
}

fn has_delimited_reference(text: &str) -> bool {
    DELIMITERS.into_iter().any(|[open, close]| {
        let candidates = text.split(open).skip(1);
        candidates
            .filter_map(|rest| rest.split_once(close))
            .any(|(content, _)| is_expression(content))
    })
}

fn is_backquoted(text: &str) -> bool {
    let content = text
        .strip_prefix('`')
        .and_then(|rest| rest.strip_suffix('`'));
    content.is_some_and(is_expression)
}

/// Returns whether the content of a reference begins like a variable, a command or a template field.
fn is_expression(content: &str) -> bool {
    content
        .trim_start_matches([' ', '.', '/', '-', '<'])
        .starts_with(starts_identifier)
}

const fn starts_identifier(character: char) -> bool {
    character.is_ascii_alphabetic() || character == '_'
}

const fn continues_identifier(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_references_of_each_tool() {
        for text in [
            "$(PW)",
            "${PW}",
            "${PW:-default}",
            "${env:PW}",
            "$PW",
            "$admin_password",
            "prefix-$(POD_NAME)",
            "$(cat /run/secrets/admin)",
            "`cat secret`",
            "{{ .Values.password }}",
            "{{password}}",
            "${{ secrets.PW }}",
        ] {
            assert!(
                in_password(text) && in_name(text) && in_path(text),
                "{text}"
            );
        }
    }

    #[test]
    fn accepts_passwords_with_special_characters() {
        for password in [
            "pa$$word",
            "$ecret123",
            "x$Yz",
            "$2b$12$abc",
            "a$(b",
            "${",
            "$()",
            "{{}}",
            "~x",
            "$",
            "`",
            "",
        ] {
            assert!(!in_password(password), "{password}");
        }
    }

    #[test]
    fn tells_paths_with_references_from_literal_paths() {
        for path in ["~", "~/kafka", "~kafka/data", "/data/$node/log"] {
            assert!(in_path(path), "{path}");
        }
        for path in ["/data/~old", "./~", "/mnt/c$/kafka", "/data (1)", "/{a}"] {
            assert!(!in_path(path), "{path}");
        }
    }
}
