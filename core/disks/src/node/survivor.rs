//! The end of a surviving node's metadata log, in a text form that can be passed on a command line.

use core::fmt;
use core::str::FromStr;

use super::LogEnd;

/// A node whose disks have survived. Its text is `node=1,offset=26,epoch=3,known-epoch=4`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Survivor {
    pub(crate) node_id: i32,
    pub(crate) end: LogEnd,
    /// The highest epoch in the node's log or `quorum-state`.
    pub(crate) known_epoch: i32,
}

/// The error for text that does not parse as a [`Survivor`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "it must be node=ID,offset=N,epoch=N,known-epoch=N, in this order. krabka-format quorum prints \
     the whole command"
)]
#[non_exhaustive]
pub struct InvalidSurvivor;

impl fmt::Display for Survivor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let node = self.node_id;
        let known = self.known_epoch;
        let LogEnd { epoch, offset } = self.end;
        write!(
            f,
            "node={node},offset={offset},epoch={epoch},known-epoch={known}"
        )
    }
}

fn parse_field<T: FromStr>(field: Option<&str>, name: &str) -> Result<T, InvalidSurvivor> {
    let digits = field.and_then(|field| field.strip_prefix(name));
    let digits = digits.filter(|digits| digits.bytes().all(|byte| byte.is_ascii_digit()));
    digits
        .and_then(|text| text.parse().ok())
        .ok_or(InvalidSurvivor)
}

impl FromStr for Survivor {
    type Err = InvalidSurvivor;

    fn from_str(text: &str) -> Result<Self, InvalidSurvivor> {
        let mut fields = text.split(',');
        let node_id = parse_field(fields.next(), "node=")?;
        let offset = parse_field(fields.next(), "offset=")?;
        let epoch = parse_field(fields.next(), "epoch=")?;
        let known_epoch: i32 = parse_field(fields.next(), "known-epoch=")?;
        let survivor = Self {
            node_id,
            end: LogEnd { epoch, offset },
            known_epoch: known_epoch.max(epoch),
        };
        fields.next().map_or(Ok(survivor), |_| Err(InvalidSurvivor))
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString as _;

    use super::*;

    #[test]
    fn requires_exactly_the_four_fields_in_order() {
        let text = "node=1,offset=26,epoch=3,known-epoch=4";
        assert_eq!(text.parse::<Survivor>().unwrap().to_string(), text);
        for wrong in [
            "",
            "1",
            "node=1,offset=26,epoch=3",
            "node=-1,offset=26,epoch=3,known-epoch=4",
            "node=1,epoch=3,offset=26,known-epoch=4",
            "node=1,offset=26,epoch=3,known-epoch=4,",
            "node=1,offset=26,epoch=3,known-epoch=2147483648",
        ] {
            assert_eq!(wrong.parse::<Survivor>(), Err(InvalidSurvivor), "{wrong}");
        }
    }
}
