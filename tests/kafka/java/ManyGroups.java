import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * ManyGroups fill|check SERVER: the cluster of the benchmark of finish.sh. "fill" writes one record to each
 * partition, and commits offsets beyond that record. "check" fails unless all these offsets were reset.
 */
public final class ManyGroups {
    private static final int TOPICS = 300;
    private static final int PARTITIONS_PER_TOPIC = 10;
    private static final int GROUPS = 200;
    private static final int TOPICS_PER_GROUP = 3;
    private static final int TIMEOUT_MS = 600_000;

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", arguments[1],
            "default.api.timeout.ms", TIMEOUT_MS, "delivery.timeout.ms", TIMEOUT_MS, "max.block.ms", TIMEOUT_MS);
        try (Admin admin = Admin.create(config)) {
            if (arguments[0].equals("fill")) {
                fill(admin, config);
            } else {
                check(admin);
            }
        }
    }

    private static void fill(Admin admin, Map<String, Object> config) throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        for (int topic = 0; topic < TOPICS; topic++) {
            topics.add(new NewTopic("topic" + topic, PARTITIONS_PER_TOPIC, (short) 1));
        }
        admin.createTopics(topics).all().get();
        List<Future<?>> results = new ArrayList<>();
        try (Producer<String, String> producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (NewTopic topic : topics) {
                for (int partition = 0; partition < PARTITIONS_PER_TOPIC; partition++) {
                    results.add(producer.send(new ProducerRecord<>(topic.name(), partition, null, "value")));
                }
            }
        }
        for (int group = 0; group < GROUPS; group++) {
            results.add(admin.alterConsumerGroupOffsets("group" + group, offsets(group, 20)).all());
        }
        for (Future<?> result : results) {
            result.get();
        }
    }

    private static void check(Admin admin) throws Exception {
        for (int group = 0; group < GROUPS; group++) {
            Map<TopicPartition, OffsetAndMetadata> found =
                admin.listConsumerGroupOffsets("group" + group).partitionsToOffsetAndMetadata().get();
            if (offsets(group, 1).keySet().stream().anyMatch(partition -> found.get(partition).offset() != 1)) {
                throw new IllegalStateException("group" + group + " was not reset: " + found);
            }
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(int group, long offset) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int index = 0; index < TOPICS_PER_GROUP; index++) {
            String topic = "topic" + (group * TOPICS_PER_GROUP + index) % TOPICS;
            for (int partition = 0; partition < PARTITIONS_PER_TOPIC; partition++) {
                offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(offset));
            }
        }
        return offsets;
    }
}
