//! The forms of the values that krabka parses when it starts.

use core::net::SocketAddr;

use krabka_format_formatter::ids::GivenClusterId;

#[derive(Clone, Copy)]
pub(super) enum Syntax {
    BindAddress,
    OptionalBindAddress,
    Boolean,
    ClusterId,
    Count,
    NodeId,
    Paths,
    Protocol,
    Roles,
    Servers,
    Voters,
}

impl Syntax {
    pub(super) fn of_flag(flag: &str) -> Option<Self> {
        Some(match flag {
            "--listen-addr" | "--controller-listen-addr" => Self::BindAddress,
            "--metrics-listen-addr" | "--health-listen-addr" => Self::OptionalBindAddress,
            "--controller-auto-join" => Self::Boolean,
            "--cluster-id" => Self::ClusterId,
            "--readiness-max-metadata-lag" => Self::Count,
            "--broker-id" => Self::NodeId,
            "--extra-log-dirs" => Self::Paths,
            "--process-roles" => Self::Roles,
            "--controller-bootstrap-servers" => Self::Servers,
            "--controller-quorum-voters" => Self::Voters,
            _ => return None,
        })
    }

    pub(super) const fn is_list(self) -> bool {
        matches!(
            self,
            Self::Paths | Self::Roles | Self::Servers | Self::Voters
        )
    }

    /// Returns whether krabka accepts a value. Commas separate the items of a list.
    pub(super) fn accepts(self, text: &str) -> bool {
        let mut items = text.split(',');
        match self {
            Self::BindAddress => text.parse::<SocketAddr>().is_ok(),
            Self::OptionalBindAddress => {
                let text = text.trim();
                text.is_empty()
                    || text.eq_ignore_ascii_case("none")
                    || Self::BindAddress.accepts(text)
            }
            Self::Boolean => matches!(text, "true" | "false"),
            // krabka also takes the other spellings of a UUID, which all have 32 hexadecimal digits.
            Self::ClusterId => GivenClusterId::parse(text).is_ok() || text.len() >= 32,
            Self::Count => text.parse::<u64>().is_ok(),
            Self::NodeId => text.parse::<i32>().is_ok_and(|id| id >= 0),
            Self::Paths => true,
            Self::Protocol => matches!(text, "Plaintext" | "Ssl" | "SaslPlaintext" | "SaslSsl"),
            Self::Roles => items.all(|item| {
                ["broker", "controller", "witness"]
                    .iter()
                    .any(|role| item.eq_ignore_ascii_case(role))
            }),
            Self::Servers => items.all(is_server),
            Self::Voters => items.all(|item| {
                item.split_once('@')
                    .is_some_and(|(id, server)| id.parse::<u64>().is_ok() && is_server(server))
            }),
        }
    }

    pub(super) const fn description(self) -> &'static str {
        match self {
            Self::BindAddress => "an IP address with a port, such as 0.0.0.0:9092",
            Self::OptionalBindAddress => "an IP address with a port, or none",
            Self::Boolean => "true or false",
            Self::ClusterId => "the cluster id of the format",
            Self::Count => "a whole number",
            Self::NodeId => "a node id, from 0 to 2147483647",
            Self::Paths => "a list of paths",
            Self::Protocol => "Plaintext, Ssl, SaslPlaintext or SaslSsl",
            Self::Roles => "a list of the roles controller, broker and witness",
            Self::Servers => "a list of HOST:PORT",
            Self::Voters => "a list of ID@HOST:PORT",
        }
    }
}

fn is_server(text: &str) -> bool {
    let parts = text.rsplit_once(':');
    parts.is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok())
}
