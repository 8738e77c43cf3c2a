//! What the nodes of a cluster are compared by, if they have an authorizer.

use alloc::collections::BTreeSet;
use alloc::string::String;

use zeroize::Zeroizing;

/// Whom a controller with `StandardAuthorizer` answers before an election, and who it is itself.
#[derive(derive_more::Debug, Clone)]
#[debug("VoterAccess {{ .. }}")]
pub struct VoterAccess {
    /// `None` if the configuration does not show it.
    pub principal: Option<Zeroizing<String>>,
    pub super_users: BTreeSet<String>,
}
