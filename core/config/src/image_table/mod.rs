//! The Kafka images that `check` knows, with the user, paths and programs of each.

pub mod image;
pub mod steps;
pub mod traits;
pub mod utilities;

pub use image::Image;
