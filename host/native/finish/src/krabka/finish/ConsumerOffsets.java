package krabka.finish;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The offsets of consumer groups and streams groups, which Kafka stores and serves alike. */
final class ConsumerOffsets implements OffsetStore {
    static final String TOPIC = "__consumer_offsets";
    private static final int OFFSET_COMMIT_TYPE = 1;
    private static final int OFFSET_COMMIT_VERSION = 4;

    private final LiveCluster cluster;
    private final LogReader reader;

    ConsumerOffsets(LiveCluster cluster, LogReader reader) {
        this.cluster = cluster;
        this.reader = reader;
    }

    /** Returns the partition in which Kafka's coordinator stores a group. */
    static TopicPartition logOf(String group, LiveCluster cluster) {
        TopicDescription topic = cluster.topics.get(TOPIC);
        if (topic == null) {
            throw new UnknownTopicOrPartitionException(TOPIC + " is being created");
        }
        int hash = Math.max(0, Math.abs(group.hashCode()));
        return new TopicPartition(TOPIC, hash % topic.partitions().size());
    }

    /**
     * A broker that has yet to learn of its election lists no groups, and reports no error. A request for
     * offsets waits for the coordinator, so this asks for one unused group in each restored partition.
     */
    void awaitCoordinators() {
        Set<TopicPartition> logs =
                new HashSet<>(cluster.partitions(log -> log.topic().equals(TOPIC) && cluster.restoredEnd(log) > 0));
        List<String> unusedGroups = new ArrayList<>();
        for (int number = 0; !logs.isEmpty(); number++) {
            String group = "krabka-format-restore-" + number;
            if (logs.remove(logOf(group, cluster))) {
                unusedGroups.add(group);
            }
        }
        Calls.batches(unusedGroups).forEach(this::read);
    }

    @Override
    public GroupOffsets read(List<String> groups) {
        Map<String, ListConsumerGroupOffsetsSpec> request = new HashMap<>();
        groups.forEach(group -> request.put(group, new ListConsumerGroupOffsetsSpec()));
        ListConsumerGroupOffsetsResult result = cluster.admin.listConsumerGroupOffsets(request);
        GroupOffsets offsets = new GroupOffsets();
        Set<TopicPartition> logs = new HashSet<>();
        for (String group : groups) {
            String subject = "group " + group + " in " + logOf(group, cluster);
            Calls.get(result.partitionsToOffsetAndMetadata(group), subject).forEach((partition, committed) -> {
                long restoredEnd = cluster.restoredEnd(partition);
                if (committed != null && committed.offset() > restoredEnd) {
                    offsets.of(group).put(partition, new OffsetHistory(restoredEnd, committed.offset()));
                    logs.add(logOf(group, cluster));
                }
            });
        }
        offsets.hasGaps = reader.replay(cluster, logs, record -> apply(record, offsets));
        return offsets;
    }

    /** Decodes Kafka's OffsetCommitKey and OffsetCommitValue. Type 0 is their older form. */
    static void apply(StateRecord record, GroupOffsets offsets) {
        if (record.type > OFFSET_COMMIT_TYPE) {
            return;
        }
        String group = record.readKeyString();
        TopicPartition partition = new TopicPartition(record.readKeyString(), record.key.getInt());
        OffsetHistory history = offsets.byGroup.getOrDefault(group, Collections.emptyMap()).get(partition);
        if (history == null) {
            return;
        }
        if (record.value == null) {
            history.delete();
        } else {
            record.readVersion(OFFSET_COMMIT_VERSION);
            history.commit(record.value.getLong(), record.isBeforeRestore);
        }
    }

    @Override
    public Future<Void> reset(String group, Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, OffsetAndMetadata> request = new HashMap<>();
        offsets.forEach((partition, offset) -> request.put(partition, new OffsetAndMetadata(offset)));
        return cluster.admin.alterConsumerGroupOffsets(group, request).all();
    }
}
