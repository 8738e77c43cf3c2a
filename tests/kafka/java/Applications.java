import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The clients around finish.sh: members of groups, a transactional producer, and an administrator.
 * Calls and answers are those of Client.java. Each topic has one partition.
 */
public final class Applications {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long TIMEOUT_MS = 120_000;

    private Producer<byte[], byte[]> transactional;

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        BufferedReader calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Applications applications = new Applications();
        for (String line = calls.readLine(); line != null; line = calls.readLine()) {
            Map<String, Object> answer = new HashMap<>();
            try {
                answer.put("value", applications.value(JSON.readTree(line)));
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
        return switch (text(call, "call")) {
            case "consume" -> consume(call);
            case "share" -> share(call);
            case "beginTransaction" -> beginTransaction(call);
            case "commitTransaction" -> commitTransaction();
            case "configure" -> configure(call);
            case "overrides" -> overrides(call);
            case "allow" -> allow(call);
            default -> throw new IllegalArgumentException("no such call: " + call.get("call"));
        };
    }

    /** Reads as a member of a group, and commits. With "stays", the member never leaves the group. */
    private static List<Long> consume(JsonNode call) {
        Map<String, Object> config = memberConfig(call);
        config.put("auto.offset.reset", "earliest");
        config.put("enable.auto.commit", false);
        config.put("group.protocol", call.path("protocol").asText("classic"));
        Consumer<byte[], byte[]> consumer = new KafkaConsumer<>(config);
        consumer.subscribe(List.of(text(call, "topic")));
        List<Long> offsets = pollToEnd(consumer::poll, call);
        consumer.commitSync();
        if (!call.path("stays").asBoolean()) {
            consumer.close();
        }
        return offsets;
    }

    private static List<Long> share(JsonNode call) {
        try (ShareConsumer<byte[], byte[]> consumer = new KafkaShareConsumer<>(memberConfig(call))) {
            consumer.subscribe(List.of(text(call, "topic")));
            List<Long> offsets = pollToEnd(consumer::poll, call);
            consumer.commitSync().values().forEach(result -> result.ifPresent(error -> {
                throw error;
            }));
            return offsets;
        }
    }

    /** Returns the offsets that arrive until the last record before "end" does, or the time is up. */
    private static List<Long> pollToEnd(Function<Duration, ConsumerRecords<byte[], byte[]>> poll, JsonNode call) {
        List<Long> offsets = new ArrayList<>();
        long last = call.required("end").longValue() - 1;
        long deadline = System.currentTimeMillis() + TIMEOUT_MS;
        while (!offsets.contains(last) && System.currentTimeMillis() < deadline) {
            poll.apply(Duration.ofMillis(200)).forEach(record -> offsets.add(record.offset()));
        }
        return offsets;
    }

    /** Sends "records", whose keys and values are in base64. With "group", also sends an offset. */
    private boolean beginTransaction(JsonNode call) throws Exception {
        Map<String, Object> config = config(call);
        config.put("transactional.id", text(call, "topic"));
        config.put("transaction.timeout.ms", 900_000);
        transactional = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        transactional.initTransactions();
        transactional.beginTransaction();
        for (JsonNode given : call.get("records")) {
            ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(text(call, "topic"), 0,
                given.get("timestamp").longValue(), given.get("key").binaryValue(), given.get("value").binaryValue());
            for (JsonNode header : given.get("headers")) {
                record.headers().add(text(header, "key"), header.get("value").binaryValue());
            }
            transactional.send(record).get();
        }
        if (call.has("group")) {
            try (Consumer<byte[], byte[]> consumer = new KafkaConsumer<>(memberConfig(call))) {
                transactional.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(text(call, "topic"), 0), new OffsetAndMetadata(0)), consumer.groupMetadata());
            }
        }
        return true;
    }

    private boolean commitTransaction() {
        transactional.commitTransaction();
        transactional.close();
        return true;
    }

    private static Object configure(JsonNode call) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        call.get("settings").properties().forEach(setting -> changes.add(new AlterConfigOp(
            new ConfigEntry(setting.getKey(), setting.getValue().textValue()), AlterConfigOp.OpType.SET)));
        try (Admin admin = Admin.create(config(call))) {
            return admin.incrementalAlterConfigs(Map.of(resource(call), changes)).all().get();
        }
    }

    /** Returns the settings that are stored for this very resource. A password has the value null. */
    private static Map<String, String> overrides(JsonNode call) throws Exception {
        String source = "DYNAMIC_" + text(call, "type") + "_CONFIG";
        Map<String, String> overrides = new HashMap<>();
        try (Admin admin = Admin.create(config(call))) {
            admin.describeConfigs(List.of(resource(call))).all().get().get(resource(call)).entries().stream()
                .filter(entry -> entry.source().name().equals(source))
                .forEach(entry -> overrides.put(entry.name(), entry.value()));
        }
        return overrides;
    }

    /** Allows a user all operations on one resource. */
    private static Object allow(JsonNode call) throws Exception {
        AclBinding acl = new AclBinding(
            new ResourcePattern(ResourceType.valueOf(text(call, "type")), text(call, "name"), PatternType.LITERAL),
            new AccessControlEntry("User:" + text(call, "user"), "*", AclOperation.ALL, AclPermissionType.ALLOW));
        try (Admin admin = Admin.create(config(call))) {
            return admin.createAcls(List.of(acl)).all().get();
        }
    }

    private static ConfigResource resource(JsonNode call) {
        return new ConfigResource(ConfigResource.Type.valueOf(text(call, "type")), text(call, "name"));
    }

    private static Map<String, Object> memberConfig(JsonNode call) {
        Map<String, Object> config = config(call);
        config.put("group.id", text(call, "group"));
        config.put("key.deserializer", ByteArrayDeserializer.class);
        config.put("value.deserializer", ByteArrayDeserializer.class);
        return config;
    }

    private static Map<String, Object> config(JsonNode call) {
        Map<String, Object> config = new HashMap<>();
        call.get("config").properties().forEach(entry -> config.put(entry.getKey(), entry.getValue().textValue()));
        return config;
    }

    private static String text(JsonNode call, String member) {
        return call.required(member).textValue();
    }
}
