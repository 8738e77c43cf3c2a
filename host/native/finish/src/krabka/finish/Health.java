package krabka.finish;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/** Classifies a partition by what the restore still has to wait for. */
enum Health {
    /** A node that is expected has yet to provide a leader, or enough replicas in sync. */
    UNAVAILABLE,
    /** Only an absent or retired node can lead. */
    OFFLINE,
    /** min.insync.replicas cannot be met without an absent or retired node. */
    READ_ONLY,
    CATCHING_UP,
    IN_SYNC;

    /** The excused nodes are absent or retired, so nothing waits for their replicas. */
    static Health of(TopicPartitionInfo partition, int minInSync, Set<Integer> running, Set<Integer> excused) {
        Set<Integer> expected = ids(partition.replicas());
        boolean hasExcused = expected.removeAll(excused);
        if (!hasLeader(partition)) {
            return hasExcused && running.containsAll(expected) ? OFFLINE : UNAVAILABLE;
        }
        boolean hasEnough = partition.isr().size() >= minInSync;
        if (!ids(partition.isr()).containsAll(expected)) {
            return hasEnough ? CATCHING_UP : UNAVAILABLE;
        }
        return hasExcused && !hasEnough ? READ_ONLY : IN_SYNC;
    }

    /** Kafka describes a leader that is not running as a node without an address. */
    static boolean hasLeader(TopicPartitionInfo partition) {
        return partition.leader() != null && !partition.leader().isEmpty();
    }

    static Set<Integer> ids(Collection<Node> nodes) {
        return nodes.stream().map(Node::id).collect(Collectors.toCollection(TreeSet::new));
    }
}
