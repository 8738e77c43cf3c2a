//! The programs that run another command on the same machine, such as `sudo`.

use crate::container::text::PartialText;
use crate::shell::syntax::is_in_list;

struct Wrapper {
    names: &'static str,
    /// The options that take the next word as their value.
    options_with_value: &'static str,
    /// The options after which the command runs in another directory.
    moving_options: &'static str,
    /// The number of words between the options and the command, such as a user's name.
    operands: usize,
}

const fn wrapper(
    names: &'static str,
    options_with_value: &'static str,
    moving_options: &'static str,
    operands: usize,
) -> Wrapper {
    Wrapper {
        names,
        options_with_value,
        moving_options,
        operands,
    }
}

const WRAPPERS: [Wrapper; 8] = [
    wrapper(
        "sudo doas",
        "-u -g -D -p --user --group --chdir",
        "-i -iu -D --login --chdir",
        0,
    ),
    wrapper("runuser", "-u -g -G --user --group", "- -l --login", 0),
    wrapper("gosu su-exec setuidgid", "", "", 1),
    wrapper("env", "-u -C --unset --chdir", "-C --chdir", 0),
    wrapper("timeout", "-k -s --kill-after --signal", "", 1),
    wrapper("nice ionice stdbuf", "-n -c -i -o -e", "", 0),
    wrapper("setpriv", "--reuid --regid --groups --inh-caps", "", 0),
    wrapper("command exec nohup setsid time", "-a", "", 0),
];

/// The command that a wrapper runs.
pub(super) struct Wrapped<'a> {
    /// The `NAME=VALUE` words before it.
    pub(super) assignments: &'a [PartialText],
    pub(super) words: &'a [PartialText],
    pub(super) changes_directory: bool,
}

/// Returns `None` if the program is no wrapper, or runs no command.
pub(super) fn unwrap<'a>(program: &str, mut rest: &'a [PartialText]) -> Option<Wrapped<'a>> {
    let wrapper = WRAPPERS.iter().find(|it| is_in_list(program, it.names))?;
    let mut changes_directory = false;
    while let [first, others @ ..] = rest
        && first.text.starts_with('-')
    {
        let option = first.text.split('=').next().unwrap_or_default();
        // `command -v` only looks a program up.
        if program == "command" && option != "-p" {
            return None;
        }
        changes_directory |= is_in_list(option, wrapper.moving_options);
        // Switches may be bundled before the option, as in `sudo -Eu kafka`.
        let ends_with = |short: &str| {
            short.len() == 2
                && !option.starts_with("--")
                && option.ends_with(short.trim_prefix('-'))
        };
        let mut with_value = wrapper.options_with_value.split(' ');
        let has_value = with_value.any(|it| *first.text == *it || ends_with(it));
        rest = others.get(usize::from(has_value)..)?;
    }
    let rest = rest.get(wrapper.operands..)?;
    let count = rest
        .iter()
        .take_while(|word| word.text.contains('='))
        .count();
    let (assignments, words) = rest.split_at_checked(count)?;
    Some(Wrapped {
        assignments,
        words,
        changes_directory,
    })
}
