import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Clients that run through a restore, and remember the ids and epochs of the cluster before it. Calls
 * and answers are those of Client.java. A call that writes returns its entries, as Ledger.java has them.
 */
public final class Living {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TOPIC = "ledger";
    private static final int PARTITIONS = 6;
    private static final int PRODUCERS = 4;

    private final String name = Long.toString(ProcessHandle.current().pid());
    private final List<Producer<String, String>> producers = new ArrayList<>();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private Producer<String, String> transactional;
    private volatile RuntimeException consumerError;
    private int written;

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        BufferedReader calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Living living = new Living();
        for (String line = calls.readLine(); line != null; line = calls.readLine()) {
            Map<String, Object> answer = new HashMap<>();
            try {
                answer.put("value", living.value(JSON.readTree(line)));
            } catch (Exception error) {
                Throwable cause = error instanceof ExecutionException ? error.getCause() : error;
                answer.put("error", cause.getClass().getSimpleName());
                answer.put("message", String.valueOf(cause.getMessage()));
            }
            answers.println(JSON.writeValueAsString(answer));
        }
        Runtime.getRuntime().halt(0);
    }

    private Object value(JsonNode call) throws Exception {
        switch (call.get("call").textValue()) {
            case "open": return open(call);
            case "write": return writeWith(producers);
            case "writeAnew": return writeAnew(call);
            case "openTransactional": return openTransactional(call);
            case "transact": return transact();
            case "consumed": return consumed();
            default: throw new IllegalArgumentException("no such call: " + call.get("call"));
        }
    }

    private Object open(JsonNode call) {
        producers.addAll(newProducers(call));
        Map<String, Object> config = config(call);
        config.put("group.id", "living-" + name);
        config.put("auto.offset.reset", "earliest");
        config.put("auto.commit.interval.ms", 500);
        config.put("heartbeat.interval.ms", 500);
        new Thread(() -> {
            try (Consumer<String, String> consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(TOPIC));
                while (true) {
                    consumer.poll(Duration.ofMillis(500)).forEach(record ->
                        consumed.add(entry(record.partition(), record.offset(), record.value())));
                }
            } catch (RuntimeException error) {
                consumerError = error;
            }
        }).start();
        return true;
    }

    private Object consumed() {
        if (consumerError != null) {
            throw consumerError;
        }
        return consumed;
    }

    /**
     * A broker remembers the last five batches of a producer id. If a new producer gets the id of a
     * living one, these batches have the sequence numbers that the living one sends next.
     */
    private Object writeAnew(JsonNode call) throws Exception {
        List<Producer<String, String>> fresh = newProducers(call);
        List<String> entries = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            entries.addAll(writeWith(fresh));
        }
        fresh.forEach(Producer::close);
        return entries;
    }

    private Object openTransactional(JsonNode call) {
        if (transactional != null) {
            transactional.close(Duration.ZERO);
        }
        Map<String, Object> config = config(call);
        config.put("transactional.id", "living-" + name);
        transactional = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        transactional.initTransactions();
        return true;
    }

    private Object transact() throws Exception {
        transactional.beginTransaction();
        List<String> entries = writeWith(List.of(transactional));
        transactional.commitTransaction();
        return entries;
    }

    /** Lets each producer write one record to each partition. */
    private List<String> writeWith(List<Producer<String, String>> writers) throws Exception {
        Map<String, Future<RecordMetadata>> sent = new HashMap<>();
        for (Producer<String, String> producer : writers) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                String value = "living-" + name + "-" + written++;
                sent.put(value, producer.send(new ProducerRecord<>(TOPIC, partition, null, value)));
            }
        }
        List<String> entries = new ArrayList<>();
        for (Map.Entry<String, Future<RecordMetadata>> record : sent.entrySet()) {
            RecordMetadata stored = record.getValue().get();
            entries.add(entry(stored.partition(), stored.offset(), record.getKey()));
        }
        return entries;
    }

    private static String entry(int partition, long offset, String value) {
        return "record " + TOPIC + "-" + partition + " " + offset + " " + value;
    }

    private static List<Producer<String, String>> newProducers(JsonNode call) {
        List<Producer<String, String>> all = new ArrayList<>();
        while (all.size() < PRODUCERS) {
            all.add(new KafkaProducer<>(config(call), new StringSerializer(), new StringSerializer()));
        }
        return all;
    }

    private static Map<String, Object> config(JsonNode call) {
        Map<String, Object> config = new HashMap<>();
        call.get("config").properties().forEach(entry -> config.put(entry.getKey(), entry.getValue().textValue()));
        // A client that begins again from its bootstrap servers could forget what it has seen.
        config.put("metadata.recovery.strategy", "none");
        return config;
    }
}
