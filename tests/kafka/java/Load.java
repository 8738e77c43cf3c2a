import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Keeps broker 1 busy with compaction, retention, transactions, deleted records, deleted topics and
 * moves of replicas between its log directories. It goes on after a restart of the broker.
 *
 * The first line of standard input is {"address": …, "directories": […]}. Each line gets a line on
 * standard output, with the number of rounds of each kind of work since the line before. The
 * program ends when standard input ends.
 */
public final class Load {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, Integer> rounds = new ConcurrentHashMap<>();
    private final Map<String, Object> config;
    private final JsonNode directories;
    private final Admin admin;

    private interface Work {
        void run(Producer<String, String> producer, int round) throws Exception;
    }

    private Load(JsonNode call) {
        config = Map.of("bootstrap.servers", call.get("address").textValue(), "request.timeout.ms", 5000);
        directories = call.get("directories");
        admin = Admin.create(config);
        repeat("compaction", Map.of("cleanup.policy", "compact", "segment.ms", "500",
            "min.cleanable.dirty.ratio", "0.01", "delete.retention.ms", "500"), this::compaction);
        repeat("retention", Map.of("segment.ms", "500", "retention.ms", "1500"),
            (producer, round) -> write(producer, "retention"));
        repeat("transactions", Map.of("cleanup.policy", "compact", "segment.ms", "1000"), this::transaction);
        repeat("deleted-records", Map.of("segment.ms", "1000"), this::deleteRecords);
        repeat("deleted-topics", Map.of(), this::deleteTopic);
        repeat("moves", Map.of("segment.ms", "2000"), this::move);
    }

    public static void main(String[] arguments) throws Exception {
        BufferedReader calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Load load = new Load(JSON.readTree(calls.readLine()));
        do {
            Map<String, Integer> since = new HashMap<>();
            load.rounds.keySet().forEach(name -> since.put(name, load.rounds.put(name, 0)));
            System.out.println(JSON.writeValueAsString(since));
        } while (calls.readLine() != null);
        Runtime.getRuntime().halt(0);
    }

    /** Creates the topic `name`, and does the work in a thread. After an error, it begins again. */
    private void repeat(String name, Map<String, String> topic, Work work) {
        rounds.put(name, 0);
        Map<String, Object> own = new HashMap<>(config);
        own.putAll(Map.of("max.block.ms", 10_000, "delivery.timeout.ms", 10_000));
        if (name.equals("transactions")) {
            own.put("transactional.id", name);
        } else if (name.equals("compaction")) {
            own.put("compression.type", "gzip");
        }
        new Thread(() -> {
            while (true) {
                var producer = new KafkaProducer<>(own, new StringSerializer(), new StringSerializer());
                try {
                    create(name, topic);
                    for (int round = 0; ; round++) {
                        work.run(producer, round);
                        rounds.merge(name, 1, Integer::sum);
                        Thread.sleep(100);
                    }
                } catch (Exception error) {
                    System.err.println(name + ": " + error);
                    producer.close(Duration.ZERO);
                }
            }
        }).start();
    }

    private void create(String name, Map<String, String> topic) throws Exception {
        try {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(topic))).all().get();
        } catch (ExecutionException error) {
            if (!(error.getCause() instanceof TopicExistsException)) {
                throw error;
            }
        }
    }

    /** Writes twenty keys, and returns the offset of the last. */
    private static long write(Producer<String, String> producer, String topic) throws Exception {
        for (int key = 1; key < 20; key++) {
            producer.send(new ProducerRecord<>(topic, "key-" + key, UUID.randomUUID().toString().repeat(20)));
        }
        return producer.send(new ProducerRecord<>(topic, "key-0", "last")).get().offset();
    }

    private void compaction(Producer<String, String> producer, int round) throws Exception {
        producer.send(new ProducerRecord<>("compaction", "tombstone-" + round, null));
        write(producer, "compaction");
    }

    private void transaction(Producer<String, String> producer, int round) throws Exception {
        if (round == 0) {
            producer.initTransactions();
        }
        producer.beginTransaction();
        write(producer, "transactions");
        if (round % 2 == 0) {
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
        }
    }

    private void deleteRecords(Producer<String, String> producer, int round) throws Exception {
        var before = RecordsToDelete.beforeOffset(write(producer, "deleted-records") - 5);
        admin.deleteRecords(Map.of(new TopicPartition("deleted-records", 0), before)).all().get();
    }

    /** Two names take turns, so that a new topic has the name of a deleted one. */
    private void deleteTopic(Producer<String, String> unused, int round) throws Exception {
        String name = "short.lived-" + round % 2;
        create(name, Map.of());
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            write(producer, name);
        }
        admin.deleteTopics(List.of(name)).all().get();
    }

    private void move(Producer<String, String> producer, int round) throws Exception {
        var replica = new TopicPartitionReplica("moves", 0, 1);
        String target = directories.get(round % directories.size()).textValue();
        do {
            write(producer, "moves");
            // The request is repeated, because a repair after a kill may have cancelled the move.
            admin.alterReplicaLogDirs(Map.of(replica, target)).all().get();
            Thread.sleep(100);
        } while (!target.equals(admin.describeReplicaLogDirs(List.of(replica)).all().get()
                .get(replica).getCurrentReplicaLogDir()));
    }
}
