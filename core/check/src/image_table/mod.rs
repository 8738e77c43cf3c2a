//! The Kafka images that `check` knows, with the user, paths and programs of each.

pub(crate) mod image;
pub(crate) mod steps;
pub(crate) mod traits;
pub(crate) mod utilities;

pub use image::Image;
