import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

/** Fills four topics with three or four segments of 2 MiB each. The argument is the broker's address. */
public final class Large {
    private static final int RECORDS = 3500;
    private static final String VALUE = "v".repeat(2000);

    public static void main(String[] arguments) throws Exception {
        String broker = arguments[0];
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker))) {
            admin.createTopics(List.of(topic("plain", "delete"), topic("tx", "delete"),
                topic("compact", "delete"), topic("wascompact", "delete"))).all().get();
            // Compaction removes long runs, so that it shortens segments whose tails stay dense.
            IntFunction<String> runs = number -> number % 500 < 100 || number % 500 >= 400 ? "hot" : "key" + number;
            try (var producer = producer(Map.of("bootstrap.servers", broker))) {
                for (int number = 0; number < RECORDS; number++) {
                    producer.send(new ProducerRecord<>("plain", "key" + number, VALUE));
                    producer.send(new ProducerRecord<>("compact", runs.apply(number), VALUE));
                    producer.send(new ProducerRecord<>("wascompact", runs.apply(number), VALUE));
                }
            }
            policy(admin, "compact", "compact");
            policy(admin, "wascompact", "compact");
            transactions(broker);
            // The cleaner runs, and the broker writes its checkpoints and removes the old files.
            Thread.sleep(15_000);
            policy(admin, "wascompact", "delete");
            Thread.sleep(2_000);
        }
    }

    private static void transactions(String broker) {
        try (var producer = producer(Map.of("bootstrap.servers", broker, "transactional.id", "large"))) {
            producer.initTransactions();
            for (int transaction = 0; transaction < RECORDS / 140; transaction++) {
                producer.beginTransaction();
                for (int number = 0; number < 140; number++) {
                    producer.send(new ProducerRecord<>("tx", "key" + number, VALUE));
                }
                producer.flush();
                if (transaction % 3 == 1) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
    }

    private static NewTopic topic(String name, String policy) {
        return new NewTopic(name, 1, (short) 1).configs(Map.of(
            "segment.bytes", "2097152", "cleanup.policy", policy, "min.cleanable.dirty.ratio", "0.01"));
    }

    private static void policy(Admin admin, String topic, String policy) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry("cleanup.policy", policy), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
            .all().get();
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> config) {
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }
}
