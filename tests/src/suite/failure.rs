//! Turns a panic in a case into the failure of its trial.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::panic::{self, AssertUnwindSafe, PanicHookInfo};
use std::sync::Once;

use libtest_mimic::Failed;

thread_local! {
    static IN_CASE: Cell<bool> = const { Cell::new(false) };
    static PANIC_LOCATION: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Runs a case. A panic is returned with its location, and not printed among
/// the lines of other trials.
pub(super) fn catch(case: impl FnOnce()) -> Result<(), Failed> {
    static INSTALL_HOOK: Once = Once::new();
    INSTALL_HOOK.call_once(|| {
        let previous_hook = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            if IN_CASE.get() {
                PANIC_LOCATION.set(panic_location(info));
            } else {
                previous_hook(info);
            }
        }));
    });

    IN_CASE.set(true);
    let result = panic::catch_unwind(AssertUnwindSafe(case));
    IN_CASE.set(false);
    result.map_err(|panic| Failed::from(format!("{}: {}", PANIC_LOCATION.take(), message(&*panic))))
}

fn panic_location(info: &PanicHookInfo<'_>) -> String {
    let location = info.location();
    location.map_or_else(String::new, |at| format!("{}:{}", at.file(), at.line()))
}

fn message(panic: &(dyn Any + Send)) -> &str {
    panic
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or("a panic without a message")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn returns_a_panic_with_its_location() {
        for (case, expected) in [
            ((|| panic!("plainly")) as fn(), "plainly"),
            (|| assert_eq!(1, 2, "a number"), "a number"),
        ] {
            let failed = catch(case).unwrap_err();
            let message = failed.message().unwrap();
            assert!(message.contains("failure.rs:"), "{message}");
            assert!(message.contains(expected), "{message}");
        }
        assert!(catch(|| {}).is_ok());
    }
}
