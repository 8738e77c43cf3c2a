package krabka.finish;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** The offsets of a batch of groups, with their histories. */
final class GroupOffsets {
    final Map<String, Map<TopicPartition, OffsetHistory>> byGroup = new TreeMap<>();
    /** The partitions in which a share group has lost its state, each with its first offset. */
    final Map<String, Map<TopicPartition, Long>> lostState = new HashMap<>();
    /** True if Kafka may have removed commits from the coordinator's log. */
    boolean hasGaps;

    Map<TopicPartition, OffsetHistory> of(String group) {
        return byGroup.computeIfAbsent(group, name -> new HashMap<>());
    }

    Set<TopicPartition> partitions() {
        return byGroup.values().stream().flatMap(offsets -> offsets.keySet().stream()).collect(Collectors.toSet());
    }
}
