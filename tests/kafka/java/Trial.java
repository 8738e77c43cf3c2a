import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The work with which a client shows that started nodes serve, and Kafka's reading of JAAS lines.
 * Calls and answers have the form of those of Client.java.
 */
public final class Trial {
    private static final ObjectMapper JSON = new ObjectMapper();

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        BufferedReader calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = calls.readLine(); line != null; line = calls.readLine()) {
            Map<String, Object> answer = new HashMap<>();
            try {
                answer.put("value", value(JSON.readTree(line)));
            } catch (Exception error) {
                answer.put("error", error.getClass().getSimpleName());
                answer.put("message", String.valueOf(error.getMessage()));
            }
            answers.println(JSON.writeValueAsString(answer));
        }
        Runtime.getRuntime().halt(0);
    }

    private static Object value(JsonNode call) throws Exception {
        Map<String, Object> config = new HashMap<>();
        call.get("config").fields().forEachRemaining(field -> config.put(field.getKey(), field.getValue().asText()));
        switch (call.get("call").textValue()) {
            case "pem": return pem(call.get("store").textValue(), call.get("password").textValue().toCharArray());
            case "jaas": return refusals(call.get("lines"));
            default:
                try (Admin admin = Admin.create(config)) {
                    work(call.get("call").textValue(), admin, config);
                }
                return true;
        }
    }

    private static void work(String what, Admin admin, Map<String, Object> config) throws Exception {
        switch (what) {
            case "login", "handshake" -> admin.describeCluster().clusterId().get();
            case "group" -> admin.listConsumerGroupOffsets("group").partitionsToOffsetAndMetadata().get();
            case "grant" -> admin.createAcls(List.of(new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.ALL, AclPermissionType.ALLOW)))).all().get();
            case "replication" -> {
                // Each broker leads a partition, and confirms a record only after the other one has fetched it.
                admin.createTopics(List.of(new NewTopic("topic", Map.of(0, List.of(1, 2), 1, List.of(2, 1))))).all().get();
                try (Producer<String, String> producer = producer(config)) {
                    producer.send(new ProducerRecord<>("topic", 0, "key", "value")).get();
                    producer.send(new ProducerRecord<>("topic", 1, "key", "value")).get();
                }
            }
            case "transaction" -> {
                admin.createTopics(List.of(new NewTopic("topic", 1, (short) 1))).all().get();
                config.put("transactional.id", "writer");
                Producer<String, String> producer = producer(config);
                try {
                    producer.initTransactions();
                    // A transaction begins only after the markers of the one before are written.
                    for (int round = 0; round < 2; round++) {
                        producer.beginTransaction();
                        producer.send(new ProducerRecord<>("topic", "value"));
                        producer.commitTransaction();
                    }
                } finally {
                    producer.close(java.time.Duration.ZERO);
                }
            }
            default -> throw new IllegalArgumentException("no such call: " + what);
        }
    }

    private static Producer<String, String> producer(Map<String, Object> config) {
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** Returns the private key and the certificate of a key store, each in one line. */
    private static List<String> pem(String path, char[] password) throws Exception {
        KeyStore store = KeyStore.getInstance(new File(path), password);
        return List.of(
            pem("PRIVATE KEY", store.getKey("node", password).getEncoded()),
            pem("CERTIFICATE", store.getCertificate("node").getEncoded()));
    }

    private static String pem(String kind, byte[] bytes) {
        return "-----BEGIN " + kind + "----- " + Base64.getEncoder().encodeToString(bytes) + " -----END " + kind + "-----";
    }

    /** Returns for each line why Kafka refuses it, or null. */
    private static List<String> refusals(JsonNode lines) {
        List<String> refusals = new ArrayList<>();
        for (JsonNode line : lines) {
            try {
                JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(line.textValue().trim())));
                refusals.add(null);
            } catch (RuntimeException error) {
                refusals.add(error.toString());
            }
        }
        return refusals;
    }
}
