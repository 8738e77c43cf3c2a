import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.util.*;
import java.util.function.Supplier;
import java.util.stream.*;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.utils.*;
import org.apache.kafka.common.utils.internals.*;
import org.apache.kafka.image.*;
import org.apache.kafka.image.loader.MetadataBatchLoader;
import org.apache.kafka.image.writer.*;
import org.apache.kafka.metadata.*;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Replays metadata logs with Kafka's own loader. Each argument is a folder of segments and snapshots.
 * For FOLDER=SEED, a random history is written there first. Prints one line for each folder:
 * the MetadataImage in the form of `dump --state --json`, and the offsets at which the loader failed.
 */
public class Image {
    static final MetadataRecordSerde SERDE = MetadataRecordSerde.INSTANCE;
    static final ObjectMapper JSON = new ObjectMapper();

    MetadataImage image = MetadataImage.EMPTY;
    VotersRecord voters;
    KRaftVersionRecord kraftVersion;
    long end;
    int epoch;
    final SortedSet<Long> faults = new TreeSet<>();
    final MetadataBatchLoader loader = new MetadataBatchLoader(new LogContext(), Time.SYSTEM,
        (text, cause) -> { faults.add(end); return null; },
        (delta, next, manifest) -> image = next, SupportedConfigChecker.TRUE);

    static final String UNKNOWN_KEY = "x";

    /** Kafka's own rule for DescribeConfigs decides for a broker. An unknown key is hidden for any resource. */
    static boolean isHidden(org.apache.kafka.common.config.ConfigResource resource, String name) {
        boolean isOfBroker = resource.type() == org.apache.kafka.common.config.ConfigResource.Type.BROKER;
        return isOfBroker
            ? kafka.server.KafkaConfig.maybeSensitive(kafka.server.KafkaConfig.configType(name))
            : name.contains("password") || name.equals(UNKNOWN_KEY);
    }

    public static void main(String[] arguments) throws Exception {
        for (var argument : arguments) {
            var parts = argument.split("=");
            if (parts.length == 2) new History(Path.of(parts[0]), Long.parseLong(parts[1])).write();
            var node = new Image();
            node.load(Path.of(parts[0]));
            System.out.write(JSON.writeValueAsBytes(Map.of("state", node.state(), "faults", node.faults)));
            System.out.println();
        }
    }

    /** Publishes after each record. Otherwise the image depends on how the records arrive. */
    void replay(ApiMessageAndVersion record) {
        loader.loadBatch(Batch.data(end, epoch, 0, 0, List.of(record)), LeaderAndEpoch.UNKNOWN);
        loader.maybeFlushBatches(LeaderAndEpoch.UNKNOWN, true);
    }

    void load(Path folder) throws Exception {
        var names = new TreeSet<>(List.of(folder.toFile().list()));
        var snapshot = names.descendingSet().stream().filter(name -> name.endsWith(".checkpoint")).findFirst();
        if (snapshot.isPresent()) {
            read(folder.resolve(snapshot.get()));
            end = Long.parseLong(snapshot.get().substring(0, 20));
            epoch = Integer.parseInt(snapshot.get().substring(21, 31));
        }
        for (var name : names) if (name.endsWith(".log")) read(folder.resolve(name));
    }

    void read(Path file) throws Exception {
        for (var batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(file))).batches()) {
            for (var record : batch) {
                if (record.offset() < end) continue;
                epoch = batch.partitionLeaderEpoch();
                if (!batch.isControlBatch()) replay(SERDE.read(new ByteBufferAccessor(record.value()), record.valueSize()));
                else switch (ControlRecordType.parse(record.key())) {
                    case KRAFT_VOTERS -> voters = ControlRecordUtils.deserializeVotersRecord(record);
                    case KRAFT_VERSION -> kraftVersion = ControlRecordUtils.deserializeKRaftVersionRecord(record);
                    default -> { }
                }
                end = record.offset() + 1;
            }
        }
    }

    static ObjectNode at(ObjectNode node, Object... path) {
        for (var name : path) node = node.withObjectProperty(name.toString());
        return node;
    }

    static List<String> addresses(Map<String, Endpoint> listeners) {
        return listeners.values().stream().map(e -> e.listener() + "://" + e.host() + ":" + e.port()).sorted().toList();
    }

    /** DESCRIBE_CONFIGS becomes DescribeConfigs. */
    static String word(Enum<?> value) {
        return Stream.of(value.name().split("_")).map(part -> part.charAt(0) + part.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
    }

    ObjectNode state() {
        var root = JSON.createObjectNode().put("schema", 1);
        if (end > 0) at(root, "log").put("endOffset", end).put("epoch", epoch);
        if (kraftVersion != null) at(root, "quorum").put("kraft.version", kraftVersion.kRaftVersion());
        if (voters != null) for (var voter : voters.voters())
            at(root, "quorum", "voters", voter.voterId()).put("directoryId", voter.voterDirectoryId().toString())
                .putPOJO("endPoints", voter.endpoints().stream().map(e -> e.name() + "://" + e.host() + ":" + e.port()).toList());
        image.features().metadataVersion().ifPresent(version -> at(root, "features").put("metadata.version", version.featureLevel()));
        image.features().finalizedVersions().forEach((name, level) -> at(root, "features").put(name, level));
        image.cluster().brokers().forEach((id, broker) -> at(root, "brokers", id).put("epoch", broker.epoch())
            .put("fenced", broker.fenced()).put("inControlledShutdown", broker.inControlledShutdown())
            .put("rack", broker.rack().orElse(null)).putPOJO("endPoints", addresses(broker.listeners()))
            .putPOJO("logDirs", broker.directories().stream().map(Uuid::toString).sorted().toList()));
        image.cluster().controllers().forEach((id, node) -> at(root, "controllers", id).putPOJO("endPoints", addresses(node.listeners())));
        image.topics().topicsByName().forEach((name, topic) -> {
            at(root, "topics", name).put("id", topic.id().toString());
            topic.partitions().forEach((index, partition) -> partition(at(root, "topics", name, "partitions", index), partition));
        });
        image.configs().resourceData().forEach((resource, values) -> values.data().forEach((name, value) ->
            at(root, "configurations", resource.type().name().toLowerCase(Locale.ROOT).replace('_', ' ') + " "
                + (resource.isDefault() ? "defaults" : resource.name())).put(name, isHidden(resource, name) ? "***" : value)));
        image.clientQuotas().entities().forEach((entity, values) -> values.quotas().forEach((name, value) ->
            at(root, "quotas", new TreeMap<>(entity.entries()).descendingMap().entrySet().stream()
                .map(part -> part.getKey() + "=" + Objects.toString(part.getValue(), "<default>"))
                .collect(Collectors.joining(","))).put(name, value)));
        image.scram().mechanisms().forEach((mechanism, users) -> users.forEach((name, credential) ->
            at(root, "users", name, mechanism.mechanismName()).put("iterations", credential.iterations())));
        image.acls().acls().forEach((id, acl) -> at(root, "accessControlEntries", id).put("principal", acl.principal())
            .put("host", acl.host()).put("operation", word(acl.operation())).put("permission", word(acl.permissionType()))
            .put("resource", word(acl.resourceType()) + ":" + acl.resourceName()).put("pattern", word(acl.patternType())));
        image.delegationTokens().tokens().forEach((id, token) -> at(root, "delegationTokens", id)
            .put("owner", token.tokenInformation().ownerAsString()).put("expirationTimestamp", token.tokenInformation().expiryTimestamp()));
        return root;
    }

    static void partition(ObjectNode out, PartitionRegistration partition) {
        out.put("leader", partition.leader).put("leaderEpoch", partition.leaderEpoch).put("partitionEpoch", partition.partitionEpoch)
            .putPOJO("replicas", partition.replicas).putPOJO("isr", partition.isr)
            .putPOJO("directories", Stream.of(partition.directories).map(Uuid::toString).toList());
        if (partition.leaderRecoveryState == LeaderRecoveryState.RECOVERING) out.put("leaderRecovering", true);
        Map.of("addingReplicas", partition.addingReplicas, "removingReplicas", partition.removingReplicas,
            "eligibleLeaderReplicas", partition.elr, "lastKnownElr", partition.lastKnownElr)
            .forEach((name, ids) -> { if (ids.length > 0) out.putPOJO(name, ids); });
    }
}

/** A random log with transactions, deletions and snapshots. With an odd seed, Kafka rejects some of its records. */
class History {
    final Path folder;
    final Random random;
    final boolean hasFaults;
    final Image node = new Image();
    /** The image with the records of the open transaction. */
    MetadataImage draft = MetadataImage.EMPTY;
    final List<SimpleRecord> batch = new ArrayList<>();
    long segment;
    /** The kinds of records in the open transaction; null if there is none. */
    Set<Class<?>> transaction;

    History(Path folder, long seed) throws Exception {
        this.folder = Files.createDirectories(folder);
        random = new Random(new SplittableRandom(seed).nextLong());
        hasFaults = seed % 2 != 0;
    }

    void write() throws Exception {
        add(new FeatureLevelRecord().setName("metadata.version").setFeatureLevel((short) 30));
        add(new FeatureLevelRecord().setName("eligible.leader.replicas.version").setFeatureLevel((short) 1));
        for (int step = below(1000); step > 0; step--) {
            if (below(transaction == null ? 60 : 15) == 0) marker();
            else if (below(100) == 0) voters();
            else if (below(400) == 0 && transaction == null && !hasFaults) snapshot();
            else propose(below(3) == 0 ? other() : below(4) == 0 ? ofNode() : ofTopic());
            if (below(5) == 0) flush();
            if (batch.isEmpty() && below(40) == 0) segment = node.end;
        }
        flush();
    }

    int below(int bound) { return random.nextInt(bound); }
    @SafeVarargs final <T> T any(T... values) { return values[below(values.length)]; }
    <T> T maybe(T value) { return below(3) == 0 ? value : null; }
    <T> List<T> some(int count, Supplier<T> element) { return Stream.generate(element).limit(count).toList(); }
    List<Integer> ids() { return some(below(4), () -> any(0, 1, 2, 10, 70000)); }
    List<Uuid> directories(int count) { return some(count, () -> new Uuid(any(0, 0, -7), below(3))); }
    Uuid id() { return new Uuid(5, below(5)); }
    String name() { return any("a", "b", "c.d", "\u00e9\"\n", "orders"); }
    /** Returns one of the known codes, or seldom another one. */
    byte code(Integer... known) { return (byte) (below(20) == 0 ? any(-1, 9) : any(known)).intValue(); }

    ApiMessage ofTopic() {
        var replicas = ids();
        var directories = directories(below(5) == 0 ? below(3) : replicas.size());
        int index = any(0, 1, 2, 10), kind = below(40);
        if (kind == 0) return new RemoveTopicRecord().setTopicId(id());
        if (kind == 1) return new ClearElrRecord().setTopicName(any("", name()));
        if (kind < 9) return new TopicRecord().setName(name()).setTopicId(id());
        if (kind < 18) return new PartitionRecord().setTopicId(id()).setPartitionId(index).setReplicas(replicas).setIsr(ids())
            .setAddingReplicas(ids()).setRemovingReplicas(ids()).setLeader(below(4) - 1).setLeaderRecoveryState(code(0, 1))
            .setLeaderEpoch(any(0, 7, Integer.MAX_VALUE)).setPartitionEpoch(below(9)).setDirectories(directories)
            .setEligibleLeaderReplicas(maybe(ids())).setLastKnownElr(maybe(ids()));
        return new PartitionChangeRecord().setTopicId(id()).setPartitionId(index).setIsr(maybe(ids())).setLeader(any(-2, -2, -1, 1))
            .setReplicas(maybe(replicas)).setDirectories(maybe(directories))
            .setAddingReplicas(maybe(ids())).setRemovingReplicas(maybe(ids())).setLeaderRecoveryState(code(-1, -1, 0, 1))
            .setEligibleLeaderReplicas(maybe(ids())).setLastKnownElr(maybe(ids()));
    }

    ApiMessage ofNode() {
        int id = any(1, 2, 10), epoch = any(5, 5, 5, 6);
        var broker = new RegisterBrokerRecord().setBrokerId(id).setBrokerEpoch(epoch).setRack(maybe(name()))
            .setFenced(any(true, false)).setInControlledShutdown(any(true, false)).setLogDirs(directories(below(3)));
        var controller = new RegisterControllerRecord().setControllerId(id);
        for (var listener : List.of("B", "A").subList(0, below(3))) {
            broker.endPoints().add(new RegisterBrokerRecord.BrokerEndpoint().setName(listener).setHost(name()).setPort(below(65536)));
            controller.endPoints().add(new RegisterControllerRecord.ControllerEndpoint().setName(listener).setHost("::1")
                .setPort(below(65536)).setSecurityProtocol(code(0, 3)));
        }
        var change = new BrokerRegistrationChangeRecord().setBrokerId(id).setBrokerEpoch(epoch).setFenced(code(-1, 0, 1))
            .setInControlledShutdown(code(0, 1)).setLogDirs(directories(below(3)));
        return any(broker, broker, controller, change, change, new FenceBrokerRecord().setId(id).setEpoch(epoch),
            new UnfenceBrokerRecord().setId(id).setEpoch(epoch), new UnregisterBrokerRecord().setBrokerId(id).setBrokerEpoch(epoch),
            new UnregisterControllerRecord().setControllerId(id));
    }

    ApiMessage other() {
        var entity = some(1 + below(2), () -> new ClientQuotaRecord.EntityData().setEntityType(any("user", "client-id")).setEntityName(maybe("a")));
        Supplier<String> principal = () -> below(12) == 0 ? "nobody" : "User:" + name();
        return any(new NoOpRecord(), new ProducerIdsRecord().setNextProducerId(node.end),
            new FeatureLevelRecord().setName(any("group.version", "kraft.version", name())).setFeatureLevel((short) below(3)),
            new ConfigRecord().setResourceType(code(2, 2, 2, 4, 16, 32)).setResourceName(any("", name(), name()))
                .setName(any(Image.UNKNOWN_KEY, "log.retention.ms", "ssl.key.password")).setValue(any(null, "", name())),
            new ClientQuotaRecord().setEntity(entity).setKey(any("x", "y")).setValue(below(99) / 4.0).setRemove(below(3) == 0),
            new UserScramCredentialRecord().setName(name()).setMechanism((byte) (1 + below(2))).setIterations(below(9999)),
            new RemoveUserScramCredentialRecord().setName(name()).setMechanism((byte) (1 + below(2))),
            new AccessControlEntryRecord().setId(id()).setPrincipal("User:" + name()).setHost("*").setResourceName(name())
                .setResourceType((byte) (2 + below(6))).setPatternType((byte) (3 + below(2)))
                .setOperation((byte) (2 + below(13))).setPermissionType((byte) (2 + below(2))),
            new RemoveAccessControlEntryRecord().setId(id()),
            new DelegationTokenRecord().setTokenId(name()).setOwner(principal.get()).setRequester(principal.get())
                .setRenewers(some(below(2), principal)).setExpirationTimestamp(random.nextLong()),
            new RemoveDelegationTokenRecord().setTokenId(name()));
    }

    /** Returns whether the loader takes a record that a controller would never write. */
    boolean stopsOnlyControllers(ApiMessage message) {
        if (message instanceof TopicRecord r) return draft.topics().getTopic(r.name()) != null || draft.topics().getTopic(r.topicId()) != null;
        if (message instanceof UnregisterControllerRecord r) return !draft.cluster().controllers().containsKey(r.controllerId());
        if (message instanceof RemoveUserScramCredentialRecord r) return draft.scram().mechanisms().entrySet().stream()
            .noneMatch(users -> users.getKey().type() == r.mechanism() && users.getValue().containsKey(r.name()));
        return message instanceof UnregisterBrokerRecord r && draft.cluster().brokerEpoch(r.brokerId()) != r.brokerEpoch();
    }

    void propose(ApiMessage message) {
        if (stopsOnlyControllers(message)) return;
        // Within one delta, the loader keeps the new configuration of a topic that is then removed.
        if (transaction != null && message instanceof RemoveTopicRecord && transaction.contains(ConfigRecord.class)) return;
        // It also loses a new credential if the same delta removes the last other one.
        if (transaction != null && message instanceof RemoveUserScramCredentialRecord) return;
        try {
            var delta = new MetadataDelta.Builder().setImage(draft).build();
            delta.replay(message);
            draft = delta.apply(MetadataProvenance.EMPTY);
        } catch (RuntimeException rejected) {
            if (!hasFaults || transaction != null) return;
        }
        if (transaction != null) transaction.add(message.getClass());
        add(message);
    }

    void marker() {
        boolean isWrong = hasFaults && below(5) == 0 && (transaction == null || !transaction.isEmpty());
        add((transaction == null) != isWrong ? new BeginTransactionRecord() : any(new EndTransactionRecord(), new AbortTransactionRecord()));
        if (isWrong) return;
        transaction = transaction == null ? new HashSet<>() : null;
        draft = node.image;
    }

    static SimpleRecord encoded(ApiMessageAndVersion record) {
        var cache = new ObjectSerializationCache();
        var bytes = ByteBuffer.allocate(Image.SERDE.recordSize(record, cache));
        Image.SERDE.write(record, cache, new ByteBufferAccessor(bytes));
        return new SimpleRecord(1L, bytes.array());
    }

    void add(ApiMessage message) {
        if (below(10) == 0) message.unknownTaggedFields().add(new org.apache.kafka.common.protocol.types.RawTaggedField(50, new byte[3]));
        var record = new ApiMessageAndVersion(message, message.highestSupportedVersion());
        batch.add(encoded(record));
        node.replay(record);
        node.end++;
    }

    void append(String name, MemoryRecords records) throws Exception {
        Files.write(folder.resolve(name), Utils.toArray(records.buffer()), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    void flush() throws Exception {
        if (batch.isEmpty()) return;
        append("%020d.log".formatted(segment),
            MemoryRecords.withRecords(node.end - batch.size(), Compression.NONE, node.epoch, batch.toArray(SimpleRecord[]::new)));
        batch.clear();
    }

    /** Writes the two records of the quorum, and returns the next offset. */
    long quorum(String name, long offset) throws Exception {
        append(name, MemoryRecords.withKRaftVersionRecord(offset, 1, node.epoch, ByteBuffer.allocate(999), new KRaftVersionRecord().setKRaftVersion((short) 1)));
        append(name, MemoryRecords.withVotersRecord(offset + 1, 1, node.epoch, ByteBuffer.allocate(999), node.voters));
        return offset + 2;
    }

    void voters() throws Exception {
        flush();
        node.epoch++;
        node.voters = new VotersRecord();
        for (int id : new TreeSet<>(ids())) {
            var voter = new VotersRecord.Voter().setVoterId(id).setVoterDirectoryId(id());
            voter.endpoints().add(new VotersRecord.Endpoint().setName("C").setHost(name()).setPort(below(65536)));
            node.voters.voters().add(voter);
        }
        node.end = quorum("%020d.log".formatted(segment), node.end);
    }

    /** Writes the image with Kafka's writer. Sometimes removes the files that it replaces. */
    void snapshot() throws Exception {
        add(new NoOpRecord());
        flush();
        if (below(2) == 0) {
            for (var file : folder.toFile().listFiles()) Files.delete(file.toPath());
            segment = node.end;
        }
        var writer = new RecordListWriter();
        node.image.write(writer, new ImageWriterOptions.Builder(node.image).build());
        var records = writer.records().stream().map(History::encoded).toArray(SimpleRecord[]::new);
        var name = "%020d-%010d.checkpoint".formatted(node.end, node.epoch);
        append(name, MemoryRecords.withSnapshotHeaderRecord(0, 1, node.epoch, ByteBuffer.allocate(999), new SnapshotHeaderRecord()));
        long offset = node.voters == null ? 1 : quorum(name, 1);
        append(name, MemoryRecords.withRecords(offset, Compression.NONE, node.epoch, records));
        append(name, MemoryRecords.withSnapshotFooterRecord(offset + records.length, 1, node.epoch, ByteBuffer.allocate(999), new SnapshotFooterRecord()));
    }
}
