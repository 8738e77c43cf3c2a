//! Derives the image family and the Kafka version from an image reference, such as
//! `apache/kafka:4.1.0`.

use krabka_format_config::image_table::Image;
use krabka_format_config::image_table::traits::ImageTraits;
use krabka_format_config::properties::dialect::Dialect;
use krabka_format_formatter::internal::features::{Numbering, ParsedVersion};

use super::text::UNKNOWN;

const NATIVE_REPOSITORY: &str = "apache/kafka-native";

/// The suffixes of the known repository names. Only Confluent's match under any owner.
const REPOSITORIES: [(&str, Image); 9] = [
    ("apache/kafka", Image::Apache),
    (NATIVE_REPOSITORY, Image::Apache),
    ("bitnami/kafka", Image::Bitnami),
    ("bitnamilegacy/kafka", Image::Bitnami),
    ("bitnamisecure/kafka", Image::Bitnami),
    ("confluent-local", Image::ConfluentLocal),
    ("cp-enterprise-kafka", Image::ConfluentServer),
    ("cp-kafka", Image::Confluent),
    ("cp-server", Image::ConfluentServer),
];

/// The Kafka version that an image tag indicates.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ImageVersion {
    Known(Dialect),
    /// A version that is older than the known ones.
    Older,
    /// A version that is newer than the known ones.
    Newer,
    /// `latest`, or no tag.
    Latest,
    /// A digest, a major version alone, or a variable without a value.
    Unspecified,
}

/// An image whose start script is known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct KafkaImage {
    pub(crate) image: Image,
    pub(crate) release: ImageVersion,
    /// True for `apache/kafka-native`, which has the same script but other directories.
    pub(crate) is_native: bool,
    /// True for a version of `bitnami/kafka` on Docker Hub. A mirror may still have the tag.
    pub(crate) is_withdrawn: bool,
}

impl KafkaImage {
    pub(crate) const fn traits(self) -> &'static ImageTraits {
        ImageTraits::for_image(self.image, self.is_native)
    }

    /// Returns the Kafka version that the tag shows.
    pub(crate) const fn dialect(self) -> Dialect {
        match self.release {
            ImageVersion::Known(dialect) => dialect,
            ImageVersion::Older
            | ImageVersion::Newer
            | ImageVersion::Latest
            | ImageVersion::Unspecified => Dialect::NOT_KNOWN,
        }
    }

    /// Parses `[REGISTRY/]REPOSITORY[:TAG][@DIGEST]`. Any registry is assumed to be a mirror.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let name = text.split_once('@').map_or(text, |(name, _)| name);
        let tagged = name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/'));
        let (repository, tag) = tagged.unwrap_or((name, ""));
        let (known, image) = REPOSITORIES.into_iter().find(|(known, _)| {
            let registry = repository.strip_suffix(known);
            registry.is_some_and(|before| before.is_empty() || before.ends_with(['/', UNKNOWN]))
        })?;
        // Confluent's 3.x and 4.x are much older than Kafka's.
        let numbering = match image {
            Image::Apache | Image::Bitnami => Numbering::Apache,
            Image::Confluent | Image::ConfluentLocal | Image::ConfluentServer => {
                Numbering::Confluent
            }
        };
        let release = match ParsedVersion::parse_as(tag, numbering) {
            ParsedVersion::Known { version, build } => {
                ImageVersion::Known(Dialect::of_build(version, build))
            }
            ParsedVersion::Newer => ImageVersion::Newer,
            ParsedVersion::TooOld => ImageVersion::Older,
            ParsedVersion::Invalid if matches!(tag, "" | "latest") && name == text => {
                ImageVersion::Latest
            }
            ParsedVersion::Invalid => ImageVersion::Unspecified,
        };
        Some(Self {
            image,
            release,
            is_native: known == NATIVE_REPOSITORY,
            is_withdrawn: tag.starts_with(|first: char| first.is_ascii_digit())
                && matches!(repository, "bitnami/kafka" | "docker.io/bitnami/kafka"),
        })
    }
}
