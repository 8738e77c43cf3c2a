package krabka.finish;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.QuorumInfo;

/** Asks the quorum which voters have the restored log. The others still need the kit. */
final class Voters {
    private final LiveCluster cluster;
    private final Set<Integer> behind = new TreeSet<>();
    /** The first high watermark of this run. A fixed target lets the voters of a busy quorum reach it. */
    private long target;

    Voters(LiveCluster cluster) {
        this.cluster = cluster;
    }

    /** This call needs the right to describe the cluster. With that right, Kafka lists every group. */
    void refresh() {
        QuorumInfo quorum = Calls.get(cluster.admin.describeMetadataQuorum().quorumInfo(), "the metadata quorum");
        if (target <= 0) {
            target = quorum.highWatermark();
        }
        behind.clear();
        for (QuorumInfo.ReplicaState voter : quorum.voters()) {
            if (target > 0 && voter.logEndOffset() >= target) {
                cluster.absentNodes.remove(voter.replicaId());
            } else if (!cluster.absentNodes.contains(voter.replicaId())) {
                behind.add(voter.replicaId());
            }
        }
    }

    Optional<String> awaited() {
        refresh();
        if (behind.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Text.counted("voter", behind) + " to catch up with the quorum. Keep the kit: each node "
                + "needs `restore apply` before its first start. " + Finish.ABSENT_HINT);
    }
}
