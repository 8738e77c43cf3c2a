package krabka.finish;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** The offsets of share groups. They come from the log, because the API omits acknowledgements beyond the start. */
final class ShareOffsets implements OffsetStore {
    static final String TOPIC = "__share_group_state";

    private final LiveCluster cluster;
    private final LogReader reader;

    ShareOffsets(LiveCluster cluster, LogReader reader) {
        this.cluster = cluster;
        this.reader = reader;
    }

    @Override
    public GroupOffsets read(List<String> groups) {
        Map<Uuid, String> topicNames = new HashMap<>();
        cluster.facts.topicIds.forEach((name, id) -> topicNames.put(id, name));
        // Kafka writes the state before it lists a partition, so this order cannot mistake a new one for lost.
        Map<String, Set<TopicPartition>> initialized = initializedPartitions(groups);
        GroupOffsets offsets = new GroupOffsets();
        offsets.hasGaps = reader.replay(cluster, cluster.partitions(log -> log.topic().equals(TOPIC)), record -> {
            String group = record.readKeyString();
            String topic = topicNames.get(new Uuid(record.key.getLong(), record.key.getLong()));
            // The state belongs to a topic id, so it cannot affect a topic that is created again.
            if (topic == null || !cluster.isRestored(topic) || !groups.contains(group)) {
                return;
            }
            TopicPartition partition = new TopicPartition(topic, record.key.getInt());
            if (record.value == null) {
                offsets.of(group).remove(partition);
                return;
            }
            OffsetHistory history = offsets.of(group).computeIfAbsent(partition,
                    key -> new OffsetHistory(cluster.restoredEnd(key), ShareState.UNSEEN));
            long firstNewEpoch = cluster.isRestored(partition) ? cluster.facts.leaderEpoch : Long.MIN_VALUE;
            new ShareState(record).applyTo(history, firstNewEpoch);
        });
        initialized.forEach((group, partitions) -> {
            partitions.removeIf(each -> !cluster.isRestored(each) || offsets.of(group).containsKey(each));
            offsets.lostState.put(group, cluster.offsets(partitions, OffsetSpec.earliest()));
        });
        return offsets;
    }

    /** Returns the partitions for which the group coordinator expects a state. It never creates one again. */
    private Map<String, Set<TopicPartition>> initializedPartitions(List<String> groups) {
        Map<String, Set<TopicPartition>> initialized = new HashMap<>();
        boolean isOnline = cluster.partitions(log -> log.topic().equals(TOPIC) && !cluster.hasLeader(log)).isEmpty();
        if (cluster.facts.clientsWait && isOnline) {
            for (String group : groups) {
                Map<String, ListShareGroupOffsetsSpec> request =
                        Collections.singletonMap(group, new ListShareGroupOffsetsSpec());
                Map<TopicPartition, ?> listed =
                        Calls.get(cluster.admin.listShareGroupOffsets(request).all(), "group " + group).get(group);
                initialized.put(group, new HashSet<>(listed.keySet()));
            }
        }
        return initialized;
    }

    @Override
    public Future<Void> reset(String group, Map<TopicPartition, Long> offsets) {
        return cluster.admin.alterShareGroupOffsets(group, offsets).all();
    }
}
