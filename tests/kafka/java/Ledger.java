import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConsumerGroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes to a cluster, notes what it acknowledges, and reads all of that again. Calls and answers
 * are those of Client.java. Each call has a new client, which knows nothing of an earlier cluster.
 *
 * An entry of the ledger is one line of text: "record orders-0 7 value", "offset group orders-0 5",
 * "user name", "setting orders key value", or "acl" and the text of an ACL.
 */
public final class Ledger {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int PATIENCE_MS = 15_000;

    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private Producer<String, String> load;
    private Producer<String, String> transactional;
    private Thread loader;
    private int written;

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        BufferedReader calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Ledger ledger = new Ledger();
        for (String line = calls.readLine(); line != null; line = calls.readLine()) {
            Map<String, Object> answer = new HashMap<>();
            try {
                answer.put("value", ledger.value(JSON.readTree(line)));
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
        switch (text(call, "call")) {
            case "write": return write(call);
            case "beginLoad": return beginLoad(call);
            case "beginTransaction": return beginTransaction(call);
            case "commitTransaction":
                transactional.commitTransaction();
                transactional.close();
                return true;
            case "acknowledged": return endLoad();
            default: break;
        }
        Map<String, Object> config = config(call);
        config.put("default.api.timeout.ms", PATIENCE_MS);
        Admin admin = Admin.create(config);
        try {
            return administer(admin, call);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private Object administer(Admin admin, JsonNode call) throws Exception {
        switch (text(call, "call")) {
            case "createTopic": return createTopic(admin, call);
            case "deleteTopic": return admin.deleteTopics(List.of(text(call, "topic"))).all().get();
            case "addPartition":
                NewPartitions more = NewPartitions.increaseTo(call.get("count").intValue(), List.of(replicas(call)));
                return admin.createPartitions(Map.of(text(call, "topic"), more)).all().get();
            case "reassign":
                Optional<NewPartitionReassignment> target = Optional.of(new NewPartitionReassignment(replicas(call)));
                return admin.alterPartitionReassignments(Map.of(partition(text(call, "partition")), target)).all().get();
            case "electPreferred": return admin.electLeaders(ElectionType.PREFERRED, null).partitions().get().size();
            case "unregister": return admin.unregisterBroker(call.get("broker").intValue()).all().get();
            case "commit": return commit(admin, call);
            case "addUser": return addUser(admin, text(call, "user"));
            case "addAcl": return addAcl(admin, text(call, "user"));
            case "configure": return configure(admin, call);
            case "setting": return setting(admin, call);
            case "partitions": return partitions(admin);
            case "quorum": return quorum(admin.describeMetadataQuorum().quorumInfo().get());
            case "groups": return groups(admin);
            case "read": return read(admin, call);
            default: throw new IllegalArgumentException("no such call: " + call.get("call"));
        }
    }

    private static List<Integer> replicas(JsonNode call) throws Exception {
        return List.of(JSON.treeToValue(call.get("replicas"), Integer[].class));
    }

    private static Object createTopic(Admin admin, JsonNode call) throws Exception {
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        for (JsonNode replicas : call.get("assignment")) {
            assignment.put(assignment.size(), List.of(JSON.treeToValue(replicas, Integer[].class)));
        }
        String least = call.path("minInSync").asText(assignment.get(0).size() > 1 ? "2" : "1");
        NewTopic topic = new NewTopic(text(call, "topic"), assignment).configs(Map.of("min.insync.replicas", least));
        return admin.createTopics(List.of(topic)).all().get();
    }

    private Object commit(Admin admin, JsonNode call) throws Exception {
        String group = text(call, "group");
        TopicPartition partition = partition(text(call, "partition"));
        long offset = call.get("offset").longValue();
        admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset))).all().get();
        return acknowledged.add("offset " + group + " " + partition + " " + offset);
    }

    private Object addUser(Admin admin, String user) throws Exception {
        ScramCredentialInfo kind = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, kind, "password"))).all().get();
        return acknowledged.add("user " + user);
    }

    private Object addAcl(Admin admin, String user) throws Exception {
        AclBinding acl = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, user, PatternType.PREFIXED),
            new AccessControlEntry("User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
        admin.createAcls(List.of(acl)).all().get();
        return acknowledged.add("acl " + acl);
    }

    private Object configure(Admin admin, JsonNode call) throws Exception {
        ConfigResource topic = topic(text(call, "topic"));
        ConfigEntry entry = new ConfigEntry(text(call, "key"), text(call, "value"));
        admin.incrementalAlterConfigs(Map.of(topic, List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET)))).all().get();
        return acknowledged.add(settingEntry(topic, entry));
    }

    /** Returns the value that is in force for a topic, wherever it is set. */
    private static Object setting(Admin admin, JsonNode call) throws Exception {
        ConfigResource topic = topic(text(call, "topic"));
        return admin.describeConfigs(List.of(topic)).all().get().get(topic).get(text(call, "key")).value();
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    private static String settingEntry(ConfigResource topic, ConfigEntry entry) {
        return "setting " + topic.name() + " " + entry.name() + " " + entry.value();
    }

    /** Returns what kafka-topics --describe shows. */
    private static Map<String, Object> partitions(Admin admin) throws Exception {
        Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
        Map<String, Object> partitions = new TreeMap<>();
        admin.describeTopics(names).allTopicNames().get().forEach((name, topic) -> topic.partitions().forEach(partition ->
            partitions.put(name + "-" + partition.partition(), Map.of(
                "leader", partition.leader() == null ? -1 : partition.leader().id(),
                "replicas", partition.replicas().stream().map(Node::id).toList(),
                "isr", partition.isr().stream().map(Node::id).toList()))));
        return partitions;
    }

    /** Returns the directory id and the end offset of each voter. */
    private static Object quorum(QuorumInfo quorum) {
        Map<Integer, Object> voters = new TreeMap<>();
        quorum.voters().forEach(voter -> voters.put(voter.replicaId(), Map.of(
            "directoryId", voter.replicaDirectoryId().toString(), "end", voter.logEndOffset())));
        return voters;
    }

    private Object write(JsonNode call) throws Exception {
        try (Producer<String, String> producer = producer(call)) {
            int before = acknowledged.size();
            int count = call.get("count").intValue();
            for (int number = 0; number < count; number++) {
                send(producer, call);
            }
            producer.flush();
            return acknowledged.size() - before;
        }
    }

    /** Returns the topics in which each group has offsets. */
    private static Object groups(Admin admin) throws Exception {
        Map<String, Object> groups = new TreeMap<>();
        for (ConsumerGroupListing group : admin.listConsumerGroups().all().get()) {
            groups.put(group.groupId(), admin.listConsumerGroupOffsets(group.groupId())
                .partitionsToOffsetAndMetadata().get().keySet().stream().map(TopicPartition::topic).toList());
        }
        return groups;
    }

    private Object beginTransaction(JsonNode call) {
        Map<String, Object> config = config(call);
        config.put("transactional.id", text(call, "topic"));
        config.put("transaction.timeout.ms", 2 * PATIENCE_MS);
        transactional = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        transactional.initTransactions();
        transactional.beginTransaction();
        for (int number = 0; number < 6; number++) {
            send(transactional, call);
        }
        transactional.flush();
        return true;
    }

    /** Goes on writing until the call "acknowledged". */
    private Object beginLoad(JsonNode call) {
        load = producer(call);
        loader = new Thread(() -> {
            try {
                while (true) {
                    send(load, call);
                    Thread.sleep(10);
                }
            } catch (InterruptedException | RuntimeException ended) {
                // Only records that were acknowledged count.
            }
        });
        loader.start();
        return true;
    }

    /** Returns the entries since the last call. */
    private Object endLoad() throws InterruptedException {
        if (transactional != null) {
            transactional.close(Duration.ZERO);
        }
        if (load != null) {
            loader.interrupt();
            load.close(Duration.ZERO);
            loader.join();
            load = null;
        }
        List<String> entries = new ArrayList<>(acknowledged);
        acknowledged.clear();
        return entries;
    }

    private void send(Producer<String, String> producer, JsonNode call) {
        String topic = text(call, "topic");
        String value = "value-" + written;
        int partition = written++ % producer.partitionsFor(topic).size();
        producer.send(new ProducerRecord<>(topic, partition, value, value), (stored, error) -> {
            if (error == null) {
                acknowledged.add("record " + topic + "-" + partition + " " + stored.offset() + " " + value);
            }
        });
    }

    private static Producer<String, String> producer(JsonNode call) {
        Map<String, Object> config = config(call);
        config.put("acks", "all");
        config.put("max.block.ms", 4 * PATIENCE_MS);
        config.put("delivery.timeout.ms", 4 * PATIENCE_MS);
        // Many small batches, so that damage in the middle of a segment leaves some behind it.
        config.put("batch.size", 200);
        // A new leader may take the second batch, and then refuses the first for good.
        config.put("max.in.flight.requests.per.connection", 1);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** Returns the entries that the cluster has of these partitions and groups, and of all users and ACLs. */
    private static Object read(Admin admin, JsonNode call) throws Exception {
        List<String> entries = new ArrayList<>();
        admin.describeUserScramCredentials().users().get().forEach(user -> entries.add("user " + user));
        for (JsonNode group : call.get("groups")) {
            admin.listConsumerGroupOffsets(group.textValue()).partitionsToOffsetAndMetadata().get().forEach(
                (partition, at) -> entries.add("offset " + group.textValue() + " " + partition + " " + at.offset()));
        }
        List<TopicPartition> partitions = new ArrayList<>();
        call.get("partitions").forEach(name -> partitions.add(partition(name.textValue())));
        admin.describeAcls(AclBindingFilter.ANY).values().get().forEach(acl -> entries.add("acl " + acl));
        List<ConfigResource> topics = partitions.stream().map(partition -> topic(partition.topic())).distinct().toList();
        admin.describeConfigs(topics).all().get().forEach((topic, settings) -> settings.entries().stream()
            .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
            .forEach(entry -> entries.add(settingEntry(topic, entry))));
        Map<String, Object> config = config(call);
        config.put("default.api.timeout.ms", PATIENCE_MS);
        config.put("auto.offset.reset", "earliest");
        config.put("isolation.level", "read_committed");
        config.put("fetch.max.wait.ms", 50);
        Consumer<String, String> consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            long deadline = System.currentTimeMillis() + 4 * PATIENCE_MS;
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                if (System.currentTimeMillis() > deadline) {
                    throw new IllegalStateException("a partition cannot be read to its end");
                }
                consumer.poll(Duration.ofMillis(100)).forEach(record -> entries.add(
                    "record " + record.topic() + "-" + record.partition() + " " + record.offset() + " " + record.value()));
            }
        } finally {
            consumer.close(Duration.ZERO);
        }
        return entries;
    }

    private static Map<String, Object> config(JsonNode call) {
        Map<String, Object> config = new HashMap<>();
        call.get("config").properties().forEach(entry -> config.put(entry.getKey(), entry.getValue().textValue()));
        config.put("request.timeout.ms", PATIENCE_MS / 2);
        return config;
    }

    private static TopicPartition partition(String name) {
        int dash = name.lastIndexOf('-');
        return new TopicPartition(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
    }

    private static String text(JsonNode call, String member) {
        return call.required(member).textValue();
    }
}
