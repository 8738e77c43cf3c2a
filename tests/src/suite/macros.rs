//! Macros that add functions to a [`Suite`](super::Suite) as cases with the functions' names. Each
//! returns the suite.

/// Calls [`case`](crate::suite::Suite::case) for each function.
#[macro_export]
macro_rules! cases {
    ($suite:expr, [$($case:ident),+ $(,)?]) => {
        $suite$(.case(stringify!($case), $case))+
    };
}

/// Calls [`case_in`](crate::suite::Suite::case_in) for each function.
#[macro_export]
macro_rules! cases_in {
    ($suite:expr, $forms:expr, $reason:expr, [$($case:ident),+ $(,)?]) => {
        $suite$(.case_in($forms, $reason, stringify!($case), $case))+
    };
}

/// Calls [`case_requiring`](crate::suite::Suite::case_requiring) for each function.
#[macro_export]
macro_rules! cases_requiring {
    ($suite:expr, $needed:expr, $forms:expr, $reason:expr, [$($case:ident),+ $(,)?]) => {
        $suite$(.case_requiring($needed, $forms, $reason, stringify!($case), $case))+
    };
}

/// Calls [`plain`](crate::suite::Suite::plain) for each function.
#[macro_export]
macro_rules! plain_cases {
    ($suite:expr, [$($case:ident),+ $(,)?]) => {
        $suite$(.plain(stringify!($case), $case))+
    };
}
