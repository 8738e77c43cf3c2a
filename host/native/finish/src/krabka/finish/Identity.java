package krabka.finish;

import java.util.Collections;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;

/** Checks that the cluster runs on this kit's restore, since the facts are wrong for any other. */
final class Identity {
    /** restore/new_log/marker.rs stores the epoch of the restore in this quota. */
    private static final String CLIENT_ID = "krabka-format-restore";
    private static final String QUOTA = "controller_mutation_rate";

    private Identity() {
    }

    static void require(Admin admin, Facts facts) {
        if (!facts.clusterId.equals(Calls.get(admin.describeCluster().clusterId(), Main.CANNOT_CONNECT))) {
            throw Stop.refused("--bootstrap-server belongs to another cluster than this kit.");
        }
        ClientQuotaFilter filter = ClientQuotaFilter.containsOnly(
                Collections.singleton(ClientQuotaFilterComponent.ofEntity(ClientQuotaEntity.CLIENT_ID, CLIENT_ID)));
        boolean isMarked = Calls.get(admin.describeClientQuotas(filter).entities(), "client id " + CLIENT_ID)
                .values().stream().anyMatch(quotas -> quotas.getOrDefault(QUOTA, -1.0) == facts.epoch);
        if (!isMarked) {
            throw Stop.refused("This cluster does not run on the restored log of this kit, which sets " + QUOTA
                    + "=" + facts.epoch + " for the client id " + CLIENT_ID + ". Use the kit of the latest restore.");
        }
    }
}
