package krabka.finish;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** What the plan knows about the cluster at the moment of the restore. */
final class Facts {
    String clusterId;
    /** The quorum epoch of the restored log. */
    long epoch;
    /** The lowest quorum epoch that a later restore can have. */
    long laterEpoch;
    /** The leader epoch that the restore gave to every partition. */
    long leaderEpoch;
    boolean clientsWait;
    boolean lossy;
    final Set<Integer> lostNodes = new TreeSet<>();
    final Set<Integer> retiredBrokers = new TreeSet<>();
    final Map<String, Uuid> topicIds = new TreeMap<>();
    /** The end offsets of each topic, indexed by partition. */
    final Map<String, long[]> endOffsets = new HashMap<>();
    final Map<ConfigResource, Map<String, String>> throttles = new HashMap<>();
    /** The topics and brokers that had enabled unclean elections. */
    final List<ConfigResource> uncleanElections = new ArrayList<>();
    final List<Transaction> openTransactions = new ArrayList<>();
}
