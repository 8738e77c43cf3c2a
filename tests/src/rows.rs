//! Keeps the time of `make test` from growing with the tables: it runs a sample of each long one.

/// A sample has one of this many rows.
const SAMPLING_RATIO: usize = 8;

/// The rows that a test takes from its table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rows {
    /// Every eighth row, from the first on.
    Sample,
    /// Every row.
    All,
}

impl Rows {
    /// Returns the selected rows of a table.
    pub fn of<T>(self, table: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
        table.into_iter().step_by(self.step())
    }

    /// Returns how many of `all` generated cases to run.
    pub const fn count(self, all: usize) -> usize {
        all.div_ceil(self.step())
    }

    const fn step(self) -> usize {
        match self {
            Self::Sample => SAMPLING_RATIO,
            Self::All => 1,
        }
    }

    /// Returns the name of a case that takes these rows.
    pub fn case_name(self, name: &str) -> String {
        match self {
            Self::Sample => name.to_owned(),
            Self::All => format!("slow_{name}"),
        }
    }

    /// Returns the smallest selection that has the row with this index.
    pub const fn having(index: usize) -> Self {
        if index.is_multiple_of(SAMPLING_RATIO) {
            Self::Sample
        } else {
            Self::All
        }
    }
}

/// Declares two tests for each function that takes [`Rows`]: `NAME::sample` and `NAME::slow_all`.
#[macro_export]
macro_rules! table_tests {
    ($($test:ident),+ $(,)?) => {$(
        mod $test {
            #[test]
            fn sample() {
                super::$test($crate::rows::Rows::Sample);
            }

            #[test]
            fn slow_all() {
                super::$test($crate::rows::Rows::All);
            }
        }
    )+};
}

#[test]
fn a_sample_has_the_same_rows_however_it_is_taken() {
    assert_eq!(Vec::from_iter(Rows::Sample.of(0..17)), [0, 8, 16]);
    assert_eq!(Rows::Sample.count(17), 3);
    let sampled = (0..17).filter(|index| Rows::having(*index) == Rows::Sample);
    assert_eq!(Vec::from_iter(sampled), [0, 8, 16]);
    assert_eq!(Rows::All.of(0..17).count(), Rows::All.count(17));
}
