//! The notes of `kafka-storage format` on arguments that this configuration makes doubtful.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::format::{CheckedRequest, IdSource, Plan};

use crate::properties::NodeConfig;
use crate::properties::listeners::Protocol;

declare_rules! {
    fn new_cluster_beside_controllers() {
        code: ClusterIdGenerated,
        format: Note,
        message: "controller.quorum.bootstrap.servers lists several controllers, but this format \
                  starts a new cluster. Format the other nodes with this node's --cluster-id and \
                  --no-initial-controllers.",
    }

    fn login_not_required() {
        code: LoginNotRequired,
        format: Note,
        message: "this format creates a SCRAM user, but no listener uses SASL, so clients connect \
                  without that login. Set the protocol SASL_SSL or SASL_PLAINTEXT.",
        meaning: "The format creates a SCRAM user, but no listener of this broker asks for a \
                  login.",
        advice: "Give the clients' listener the protocol `SASL_SSL` or `SASL_PLAINTEXT`.",
    }
}

impl NodeConfig {
    /// Returns the notes on a plan that formats the metadata log directory.
    pub fn notes_on_first_format(&self, request: &CheckedRequest, plan: &Plan) -> Vec<Diagnostic> {
        let mut notes = Vec::new();
        if plan.cluster_id_source == IdSource::Generated && self.quorum.lists_several_controllers()
        {
            notes.push(new_cluster_beside_controllers());
        }
        // A controller stores the users of brokers whose listeners it does not know.
        if self.roles.is_broker && !request.seed().credentials.is_empty() && !self.has_sasl() {
            notes.push(login_not_required());
        }
        notes
    }

    fn has_sasl(&self) -> bool {
        let bound = self.listeners.bound.iter();
        let mut protocols = bound.filter_map(|listener| self.listeners.protocol(&listener.name));
        protocols.any(Protocol::has_sasl)
    }
}
