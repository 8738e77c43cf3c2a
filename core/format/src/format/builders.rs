//! Methods that set one field each. A `#[non_exhaustive]` struct has no literal outside this crate,
//! so without them a caller needs a statement for each field.

use super::options::RunOptions;
use super::seed::Seed;
use crate::Code;
use crate::ids::NodeId;
use crate::records::MetadataRecord;
use crate::seed::{AclSpecification, ScramSpecification};

impl Seed {
    /// Adds a SCRAM credential.
    #[must_use]
    pub fn with_credential(mut self, credential: ScramSpecification) -> Self {
        self.credentials.push(credential);
        self
    }

    /// Adds an ACL.
    #[must_use]
    pub fn with_acl(mut self, acl: AclSpecification) -> Self {
        self.acls.push(acl);
        self
    }

    /// Sets [`records`](Self::records).
    #[must_use]
    pub fn with_records(mut self, records: impl IntoIterator<Item = MetadataRecord>) -> Self {
        self.records = records.into_iter().collect();
        self
    }
}

impl RunOptions {
    /// Sets [`dry_run`](Self::dry_run).
    #[must_use]
    pub const fn with_dry_run(mut self, dry_run: bool) -> Self {
        self.dry_run = dry_run;
        self
    }

    /// Sets [`strict`](Self::strict).
    #[must_use]
    pub const fn with_strict(mut self, strict: bool) -> Self {
        self.strict = strict;
        self
    }

    /// Sets [`ignored`](Self::ignored).
    #[must_use]
    pub fn with_ignored(mut self, codes: impl IntoIterator<Item = Code>) -> Self {
        self.ignored = codes.into_iter().collect();
        self
    }

    /// Sets [`source_date_ms`](Self::source_date_ms).
    #[must_use]
    pub const fn with_source_date_ms(mut self, time_ms: i64) -> Self {
        self.source_date_ms = Some(time_ms);
        self
    }

    /// Sets [`found_until_ms`](Self::found_until_ms).
    #[must_use]
    pub const fn with_found_until_ms(mut self, time_ms: i64) -> Self {
        self.found_until_ms = Some(time_ms);
        self
    }

    /// Sets [`replaced_nodes`](Self::replaced_nodes).
    #[must_use]
    pub fn with_replaced_nodes(mut self, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        self.replaced_nodes = Some(nodes.into_iter().collect());
        self
    }

    /// Adds an entry to [`replaced_nodes_until_ms`](Self::replaced_nodes_until_ms).
    #[must_use]
    pub fn with_replaced_node_until_ms(mut self, node_id: NodeId, time_ms: i64) -> Self {
        self.replaced_nodes_until_ms.push((node_id, time_ms));
        self
    }

    /// Sets [`inherit_owner`](Self::inherit_owner).
    #[must_use]
    pub const fn with_inherit_owner(mut self, inherit_owner: bool) -> Self {
        self.inherit_owner = inherit_owner;
        self
    }
}
