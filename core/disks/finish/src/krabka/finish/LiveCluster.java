package krabka.finish;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** The running cluster's brokers, topics and settings, compared with the plan. */
final class LiveCluster {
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

    void requireThisRestore() {
        if (!facts.clusterId.equals(Calls.get(admin.describeCluster().clusterId()))) {
            throw Stop.refused("--bootstrap-server belongs to another cluster than this kit.");
        }
        // This call needs the right to describe the cluster. With that right, Kafka lists every group.
        long epoch = Calls.get(admin.describeMetadataQuorum().quorumInfo()).leaderEpoch();
        if (epoch < facts.epoch || epoch >= facts.laterEpoch) {
            throw Stop.refused("This cluster does not run on the restored log of this kit.");
        }
    }

    void refresh() {
        runningBrokers = Health.ids(Calls.get(admin.describeCluster().nodes()));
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
        names.addAll(Calls.get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names()));
        topics.clear();
        for (List<String> batch : Calls.batches(names)) {
            admin.describeTopics(batch).topicNameValues().forEach((name, result) ->
                    visible(result, "topic " + name).ifPresent(topic -> topics.put(name, topic)));
        }
        // Kafka also omits a group's offsets in forbidden topics, and the names of lost topics are unknown.
        Set<String> unusedName = Collections.singleton("krabka-format-restore-" + facts.epoch);
        visible(admin.describeTopics(unusedName).allTopicNames(), "all topics");
    }

    private static <T> Optional<T> visible(Future<T> description, String subject) {
        try {
            return Calls.getIfExists(description);
        } catch (TopicAuthorizationException e) {
            throw new AuthorizationException("cannot see " + subject, e);
        }
    }

    void readSettings(Collection<ConfigResource> resources) {
        for (List<ConfigResource> batch : Calls.batches(resources)) {
            Calls.get(admin.describeConfigs(batch).all())
                    .forEach((resource, config) -> settings.put(resource, new Settings(resource, config)));
        }
    }

    Settings settingsOf(ConfigResource resource) {
        return settings.get(resource);
    }

    Settings settingsOf(String topic) {
        return settingsOf(Settings.ofTopic(topic));
    }

    void alter(Map<ConfigResource, Collection<AlterConfigOp>> changes) {
        for (List<ConfigResource> batch : Calls.batches(changes.keySet())) {
            Calls.get(admin.incrementalAlterConfigs(
                    batch.stream().collect(Collectors.toMap(Function.identity(), changes::get))).all());
        }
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
        return exists(partition)
                && Health.hasLeader(topics.get(partition.topic()).partitions().get(partition.partition()));
    }

    boolean isWritable(TopicPartition partition) {
        return hasLeader(partition) && health.get(partition) != Health.READ_ONLY;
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
            Calls.get(admin.listOffsets(request).all()).forEach((key, info) -> offsets.put(key, info.offset()));
        }
        return offsets;
    }
}
