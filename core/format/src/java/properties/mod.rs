//! Java's properties files (`java.util.Properties`): the reader, the writer, and the date
//! that the writer puts at the top.

mod date;
mod reader;
mod writer;

pub use date::{LAST_SECOND, java_date};
pub use reader::{PropertiesError, load, load_with_lines};
pub use writer::store;
pub use writer::store_ascii;
