package krabka.finish;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/** The running cluster's brokers, topics and settings, compared with the plan. */
final class LiveCluster {
    static final String BELOW_MIN_IN_SYNC = " is below min.insync.replicas without the absent or retired nodes, so "
            + "Kafka may hide its last records. Start those nodes, or lower the setting and restart the leader.";

    final Admin admin;
    final Facts facts;
    final Map<String, TopicDescription> topics = new TreeMap<>();
    /** The nodes of --absent-nodes that are not running. */
    final Set<Integer> absentNodes;
    private final Map<ConfigResource, Settings> settings = new HashMap<>();
    private final Map<TopicPartition, Health> health = new HashMap<>();
    private Set<Integer> runningBrokers = Collections.emptySet();

    LiveCluster(Admin admin, Facts facts, Set<Integer> absentNodes) {
        this.admin = admin;
        this.facts = facts;
        this.absentNodes = new TreeSet<>(absentNodes);
    }

    void refresh() {
        runningBrokers = Health.ids(Calls.get(admin.describeCluster().nodes(), "the list of brokers"));
        absentNodes.removeAll(runningBrokers);
        describeTopics();
        List<ConfigResource> unread = topics.keySet().stream().map(Settings::ofTopic).collect(Collectors.toList());
        unread.removeAll(settings.keySet());
        readSettings(unread);
        Set<Integer> excused = new HashSet<>(absentNodes);
        excused.addAll(facts.retiredBrokers);
        health.clear();
        for (TopicDescription topic : topics.values()) {
            int minInSync = settingsOf(topic.name()).minInSync;
            for (TopicPartitionInfo info : topic.partitions()) {
                TopicPartition partition = new TopicPartition(topic.name(), info.partition());
                Health state = Health.of(info, minInSync, runningBrokers, excused);
                // Restored records are on a survivor, and a survivor cannot be absent.
                boolean awaitsSurvivor = state == Health.OFFLINE && restoredEnd(partition) > 0;
                health.put(partition, awaitsSurvivor ? Health.UNAVAILABLE : state);
            }
        }
    }

    /** Kafka omits forbidden topics from lists. Only a request by name tells them from deleted topics. */
    private void describeTopics() {
        Set<String> names = new TreeSet<>(facts.topicIds.keySet());
        names.addAll(Calls.get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names(), "all topics"));
        topics.clear();
        for (List<String> batch : Calls.batches(names)) {
            admin.describeTopics(batch).topicNameValues().forEach((name, result) ->
                    Calls.getIfExists(result, "topic " + name).ifPresent(topic -> topics.put(name, topic)));
        }
        // Kafka also omits a group's offsets in forbidden topics, and the names of lost topics are unknown.
        Set<String> unusedName = Collections.singleton("krabka-format-restore-" + facts.epoch);
        Calls.getIfExists(admin.describeTopics(unusedName).allTopicNames(), "all topics");
    }

    void readSettings(Collection<ConfigResource> resources) {
        for (List<ConfigResource> batch : Calls.batches(resources)) {
            admin.describeConfigs(batch).values().forEach((resource, result) ->
                    settings.put(resource, new Settings(resource, Calls.get(result, Settings.label(resource)))));
        }
    }

    Settings settingsOf(ConfigResource resource) {
        return settings.get(resource);
    }

    Settings settingsOf(String topic) {
        return settingsOf(Settings.ofTopic(topic));
    }

    /** Returns the resources that were changed. Each one that Kafka rejects is added to the outcome. */
    Set<ConfigResource> alter(Map<ConfigResource, Collection<AlterConfigOp>> changes, String goal, Outcome outcome) {
        Set<ConfigResource> changed = new HashSet<>();
        for (List<ConfigResource> batch : Calls.batches(changes.keySet())) {
            Map<ConfigResource, Collection<AlterConfigOp>> request =
                    batch.stream().collect(Collectors.toMap(Function.identity(), changes::get));
            admin.incrementalAlterConfigs(request).values().forEach((resource, result) -> {
                try {
                    Calls.get(result);
                    changed.add(resource);
                } catch (KafkaException e) {
                    if (!Errors.isRejection(e)) {
                        throw new KafkaException(Settings.label(resource), e);
                    }
                    outcome.add(Stop.rejected(goal + " " + Settings.label(resource), e));
                }
            });
        }
        return changed;
    }

    /** Returns the brokers that these partitions wait for, and that are not running. */
    Set<Integer> missingBrokers(Collection<TopicPartition> partitions) {
        Set<Integer> missing = new TreeSet<>();
        partitions.forEach(partition -> missing.addAll(Health.ids(infoOf(partition).replicas())));
        missing.removeAll(runningBrokers);
        missing.removeAll(absentNodes);
        missing.removeAll(facts.retiredBrokers);
        return missing;
    }

    private TopicPartitionInfo infoOf(TopicPartition partition) {
        return topics.get(partition.topic()).partitions().get(partition.partition());
    }

    /** Returns false for a topic that was deleted since the restore, and for a broker that is not running. */
    boolean canConfigure(ConfigResource resource) {
        if (resource.type() == ConfigResource.Type.TOPIC) {
            return isRestored(resource.name());
        }
        return resource.isDefault() || runningBrokers.contains(Integer.valueOf(resource.name()));
    }

    /** A topic that was created again has another id, and the plan says nothing about it. */
    boolean isRestored(String topic) {
        return topics.containsKey(topic) && topics.get(topic).topicId().equals(facts.topicIds.get(topic));
    }

    boolean isRestored(TopicPartition partition) {
        return isRestored(partition.topic()) && partition.partition() < facts.endOffsets.get(partition.topic()).length;
    }

    /** Returns the offset of the first record that was written after the restore. */
    long restoredEnd(TopicPartition partition) {
        return isRestored(partition) ? facts.endOffsets.get(partition.topic())[partition.partition()] : 0;
    }

    boolean exists(TopicPartition partition) {
        return health.containsKey(partition);
    }

    boolean hasLeader(TopicPartition partition) {
        return exists(partition) && Health.hasLeader(infoOf(partition));
    }

    boolean isWritable(TopicPartition partition) {
        return hasLeader(partition) && !isReadOnly(partition);
    }

    /** The high watermark of such a partition is frozen. If it is behind, Kafka refuses to tell the end. */
    boolean isReadOnly(TopicPartition partition) {
        return health.get(partition) == Health.READ_ONLY;
    }

    List<TopicPartition> partitions(Predicate<TopicPartition> filter) {
        return health.keySet().stream().filter(filter).collect(Collectors.toList());
    }

    List<TopicPartition> restoredPartitions(Health... states) {
        return partitions(partition -> isRestored(partition) && Arrays.asList(states).contains(health.get(partition)));
    }

    /** Returns the offsets of these partitions, except those with neither a leader nor restored records. */
    Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, OffsetSpec spec) {
        Map<TopicPartition, OffsetSpec> request = new HashMap<>();
        partitions.stream().filter(partition -> hasLeader(partition) || restoredEnd(partition) > 0)
                .forEach(partition -> request.put(partition, spec));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        if (!request.isEmpty()) {
            ListOffsetsResult result = admin.listOffsets(request);
            for (TopicPartition partition : request.keySet()) {
                try {
                    offsets.put(partition, Calls.get(result.partitionResult(partition)).offset());
                } catch (KafkaException e) {
                    if (isReadOnly(partition) && Errors.isTemporary(e)) {
                        throw Stop.needsOperator(partition + BELOW_MIN_IN_SYNC);
                    }
                    throw new KafkaException("the offsets of " + partition, e);
                }
            }
        }
        return offsets;
    }
}
