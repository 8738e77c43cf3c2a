//! Reads and writes `meta.properties`, given the path of its log directory.

use std::path::Path;

use krabka_format_formatter::filesystem::{
    Directory, Durability, ErrorKind, Fault, Filesystem as _, Operation,
};
use krabka_format_formatter::format::Platform as _;
use krabka_format_formatter::meta_properties::{Comparison, MetaProperties, ReadError, StoreError};
use krabka_format_native::NativeFilesystem;
use krabka_format_os::ThisProcess;

/// Loads, compares and stores the [`MetaProperties`] of a log directory. The trait is sealed.
/// [`boot`](crate::boot) does all three for a starting broker.
///
/// ```
/// use krabka_format::meta_properties::{Comparison, StoreError};
/// use krabka_format::{MetaProperties, NodeId, StoredFile as _};
/// use uuid::Uuid;
///
/// let disk = tempfile::tempdir()?;
/// let (cluster, directory) = (Uuid::from_bytes([1; 16]), Uuid::from_bytes([2; 16]));
/// let own = MetaProperties::new(cluster.into(), NodeId::new(1)?, directory.into());
/// assert_eq!(MetaProperties::load(disk.path())?, None);
///
/// own.store(disk.path())?;
/// assert_eq!(own.compare(disk.path())?, Comparison::Same);
/// let loaded = MetaProperties::load(disk.path())?.ok_or("it is stored")?;
/// assert_eq!(Uuid::from(loaded.cluster_id()), cluster);
///
/// let other = MetaProperties::new(cluster.into(), NodeId::new(2)?, directory.into());
/// assert_eq!(other.store(disk.path()), Err(StoreError::Conflict(Comparison::OtherNode)));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub trait StoredFile: Sized + sealed::Sealed {
    /// Reads the file from the log directory `path`. Returns `None` if the file or the directory is
    /// missing.
    ///
    /// # Errors
    /// [`ReadError`].
    fn load(path: impl AsRef<Path>) -> Result<Option<Self>, ReadError>;

    /// Compares the ids in the log directory `path` with these.
    ///
    /// # Errors
    /// [`ReadError`].
    fn compare(&self, path: impl AsRef<Path>) -> Result<Comparison, ReadError>;

    /// Does what [`MetaProperties::store_in`] does. The directory has to exist: a missing one may
    /// be a disk that is not mounted.
    ///
    /// # Errors
    /// [`StoreError`].
    fn store(&self, path: impl AsRef<Path>) -> Result<Durability, StoreError>;
}

mod sealed {
    pub trait Sealed {}
    impl Sealed for super::MetaProperties {}
}

impl StoredFile for MetaProperties {
    fn load(path: impl AsRef<Path>) -> Result<Option<Self>, ReadError> {
        match directory(path.as_ref()) {
            Ok(directory) => Self::find(directory.as_ref()),
            Err(fault) if fault.kind == ErrorKind::NotFound => Ok(None),
            Err(fault) => Err(ReadError::File(fault)),
        }
    }

    fn compare(&self, path: impl AsRef<Path>) -> Result<Comparison, ReadError> {
        Ok(self.compare_with(Self::load(path)?.as_ref()))
    }

    fn store(&self, path: impl AsRef<Path>) -> Result<Durability, StoreError> {
        let directory = directory(path.as_ref()).map_err(StoreError::File)?;
        let now_ms = ThisProcess::new(NativeFilesystem).now_ms();
        self.store_in(directory.as_ref(), now_ms.div_euclid(1000))
    }
}

fn directory(path: &Path) -> Result<Box<dyn Directory>, Fault> {
    let fault = |kind| Fault::new(Operation::Open, kind);
    let path = path.to_str();
    let path = path.ok_or_else(|| fault(ErrorKind::Other("its path is not UTF-8".into())))?;
    let opened = NativeFilesystem.open(path)?;
    if !opened.missing.is_empty() {
        return Err(fault(ErrorKind::NotFound));
    }
    Ok(opened.directory)
}
