//! The names and the size limit of the file.

use crate::layout::META_PROPERTIES_TMP;

/// The name of the file in a log directory.
pub const FILE_NAME: &str = "meta.properties";

/// The temporary name under which the file is written, before it is renamed.
pub const TEMPORARY_FILE_NAME: &str = META_PROPERTIES_TMP;

/// The maximum size of the file, 1 MiB. Kafka and krabka write about 140 bytes, so neither
/// of them wrote a larger file.
pub const MOST_BYTES: usize = 1 << 20;
