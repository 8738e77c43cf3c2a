package krabka.finish;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** What the plan knows about the cluster at the moment of the restore. */
final class Facts {
    String clusterId;
    /** The quorum epoch of the restored log, which also identifies the restore. */
    long epoch;
    /** The leader epoch that the restore gave to every partition. */
    long leaderEpoch;
    boolean clientsWait;
    boolean lossy;
    /** True if the cluster may have run on after the survivors stopped. */
    boolean mayBeStale;
    final Set<Integer> lostNodes = new TreeSet<>();
    final Set<Integer> retiredBrokers = new TreeSet<>();
    final Map<String, Uuid> topicIds = new TreeMap<>();
    /** The end offsets of each topic, indexed by partition. */
    final Map<String, long[]> endOffsets = new HashMap<>();
    final Map<ConfigResource, Map<String, String>> throttles = new HashMap<>();
    /** The change that puts each suspended unclean.leader.election.enable back. */
    final Map<ConfigResource, AlterConfigOp> uncleanElections = new HashMap<>();
    /** The partitions of the group coordinators' and share coordinators' logs that are lost or stale. */
    final Set<TopicPartition> incompleteLogs = new HashSet<>();
    final List<Transaction> openTransactions = new ArrayList<>();
}
