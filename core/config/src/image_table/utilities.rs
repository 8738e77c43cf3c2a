//! The network utilities that health checks use, and the images that have them.

use super::image::Image;

/// Whether an image has a utility.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Presence {
    Present,
    Absent,
    /// The builds differ, or their packages are not known.
    Unknown,
}

const UTILITIES: [&str; 9] = [
    "cub", "curl", "kafkacat", "kcat", "nc", "ncat", "netcat", "telnet", "wget",
];

/// Looks up a network utility in an image. Returns `None` for any other program.
///
/// `is_minimal` is true for Confluent 8.1 and later, whose base image has fewer packages. It is
/// `None` if the version is unknown.
pub fn presence(program: &str, image: Image, is_minimal: Option<bool>) -> Option<Presence> {
    let name = program.trim_prefix("/usr/bin/");
    // `confluent-local` has a smaller base image, with curl as its only such utility.
    let is_in_base_image = matches!(image, Image::Confluent | Image::ConfluentServer)
        || image == Image::ConfluentLocal && name == "curl";
    UTILITIES.contains(&name).then_some(match (image, name) {
        // Alpine's BusyBox provides these two, and the Dockerfile leaves no others installed.
        (Image::Apache, "nc" | "wget") => Presence::Present,
        (Image::Apache, _) | (_, "kafkacat" | "kcat") => Presence::Absent,
        (Image::Confluent, "nc" | "ncat") if is_minimal == Some(true) => Presence::Absent,
        (_, "cub" | "curl" | "nc" | "ncat" | "wget")
            if is_in_base_image && is_minimal == Some(false) =>
        {
            Presence::Present
        }
        _ => Presence::Unknown,
    })
}
