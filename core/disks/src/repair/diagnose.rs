//! Diagnoses a node again. This runs the same code that printed the repair command, so unchanged
//! disks give the same id, and a repair can do nothing that was not offered.

use super::{Machine, Request};
use crate::cluster::recovery::old_log_offer;
use crate::doctor::examine_for_repair;
use crate::node::{NodeFiles, Replicas};
use crate::remedy::Offers;

/// Returns the repairs that would be printed now.
pub(super) fn offers(request: &Request, machine: &mut Machine<'_>) -> Offers {
    let question = &request.question;
    let filesystem = machine.filesystem;
    if !request.is_of_old_log {
        let examined =
            examine_for_repair(question, filesystem, machine.open_linked, machine.output);
        return examined.offers;
    }
    let files = NodeFiles {
        filesystem,
        open_linked: machine.open_linked,
        checks_access: false,
        node_user: None,
    };
    let mut offers = Offers::default();
    if let Some(path) = question.paths.first() {
        let replicas = Replicas::read_one(files, path, machine.output);
        let with_log = replicas.all.iter().filter(|one| one.node.log.is_some());
        offers.all.extend(with_log.map(old_log_offer));
    }
    offers
}
