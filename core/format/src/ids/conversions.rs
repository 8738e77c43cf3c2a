//! Conversions to and from the `uuid` crate's type. The bytes stay the same; only the text form
//! differs.

use super::{ClusterId, DirectoryId, Uuid};

/// ```
/// use krabka_format_formatter::ids::{ClusterId, Uuid};
///
/// let id = uuid::Uuid::from_u128(0x0102_0304_0506_0708_090a_0b0c_0d0e_0f10);
/// assert_eq!(Uuid::from(id).to_string(), "AQIDBAUGBwgJCgsMDQ4PEA");
/// assert_eq!(uuid::Uuid::from(ClusterId::from(id)), id);
/// ```
impl From<uuid::Uuid> for Uuid {
    fn from(id: uuid::Uuid) -> Self {
        Self::from_bytes(id.into_bytes())
    }
}

impl From<Uuid> for uuid::Uuid {
    fn from(id: Uuid) -> Self {
        Self::from_bytes(*id.as_bytes())
    }
}

macro_rules! conversions {
    ($($id:ident),+) => {$(
        impl From<uuid::Uuid> for $id {
            fn from(id: uuid::Uuid) -> Self {
                Self(id.into())
            }
        }

        impl From<$id> for uuid::Uuid {
            fn from(id: $id) -> Self {
                id.0.into()
            }
        }
    )+};
}

conversions!(ClusterId, DirectoryId);
