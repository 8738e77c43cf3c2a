// Asks Apache Kafka's own classes, for the tests of krabka-format.
//
// Each line of standard input is a request in JSON. Each request gets one line
// of JSON on standard output: {"answer": …}, or {"thrown": {"class": …,
// "message": …, "cause": …}} if Kafka throws an exception. The process ends
// when standard input ends. The output of Kafka's tools is captured, so it does
// not mix with the answers.

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.text.SimpleDateFormat;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.TimeZone;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.raft.DynamicVoters;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;

public final class Oracle {
    private static final ObjectMapper JSON = new ObjectMapper();

    public static void main(String[] arguments) throws Exception {
        JSON.getFactory().configure(JsonWriteFeature.ESCAPE_NON_ASCII.mappedFeature(), true);
        PrintStream answers = System.out;
        BufferedReader requests =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        neverExit();
        String line;
        while ((line = requests.readLine()) != null) {
            answers.println(JSON.writeValueAsString(reply(JSON.readTree(line))));
            answers.flush();
        }
    }

    private static ObjectNode reply(JsonNode request) {
        ObjectNode reply = JSON.createObjectNode();
        try {
            reply.set("answer", answer(request));
        } catch (Throwable thrown) {
            reply.set("thrown", thrown(unwrapped(thrown)));
        }
        return reply;
    }

    private static JsonNode answer(JsonNode request) throws Throwable {
        String question = request.get("question").asText();
        switch (question) {
            case "java": return JSON.getNodeFactory().textNode(System.getProperty("java.specification.version"));
            case "run": return run(request);
            case "uuid": return uuid(request.get("text").asText());
            case "hyphenated": return hyphenated(request.get("text").asText());
            case "random-uuids": return randomUuids(request.get("count").asInt());
            case "properties": return properties(bytes(request.get("bytes")));
            case "store": return store(request);
            case "meta-properties": return metaProperties(bytes(request.get("bytes")));
            case "date": return date(request.get("seconds").asLong());
            case "seconds": return seconds(request.get("date").asText());
            case "versions": return versions();
            case "release": return release(request);
            case "voters": return voters(request);
            case "scram": return scram(request.get("text").asText());
            case "scram-login": return JSON.getNodeFactory().booleanNode(Logins.succeeds(request));
            case "x500": return JSON.getNodeFactory().textNode(new X500Principal(request.get("name").asText()).getName());
            case "acl-matches": return JSON.getNodeFactory().booleanNode(Acls.matchesAnyRequest(request));
            case "negative-node-id": return negativeNodeId(request.get("node_id").asInt());
            case "boot": return boot(request.get("config").asText());
            default: throw new AssertionError("no such question: " + question);
        }
    }

    // Whole tools

    /** Thrown when a tool calls exit, since this process has to continue. */
    private static final class Exited extends Error {
        final int code;

        Exited(int code) {
            this.code = code;
        }
    }

    /**
     * Makes Kafka's tools throw {@link Exited} instead of ending the process. After 4.3, Kafka
     * moved its class Exit to another package.
     */
    private static void neverExit() throws Exception {
        for (String name : List.of(
            "org.apache.kafka.common.utils.Exit",
            "org.apache.kafka.common.utils.internals.Exit"
        )) {
            try {
                Class<?> exit = Class.forName(name);
                Class<?> procedure = Class.forName(name + "$Procedure");
                Object throwing = java.lang.reflect.Proxy.newProxyInstance(
                    procedure.getClassLoader(),
                    new Class<?>[] {procedure},
                    (proxy, method, values) -> {
                        throw new Exited((Integer) values[0]);
                    }
                );
                exit.getMethod("setExitProcedure", procedure).invoke(null, throwing);
                exit.getMethod("setHaltProcedure", procedure).invoke(null, throwing);
            } catch (ClassNotFoundException notInThisRelease) {
                continue;
            }
        }
    }

    /**
     * Standard error of a tool. Before Kafka 3.9, the argument parser prints a usage error, and then
     * calls {@code System.exit(1)} itself.
     */
    private static final class ErrorOutput extends ByteArrayOutputStream {
        @Override
        public void flush() {
            boolean isUsageError = StackWalker.getInstance().walk(
                frames -> frames.anyMatch(frame -> frame.getMethodName().equals("parseArgsOrFail")));
            if (isUsageError) {
                throw new Exited(1);
            }
        }
    }

    /** Runs the main method of a class, and returns its exit code and its output. */
    private static JsonNode run(JsonNode request) throws Exception {
        List<String> arguments = new ArrayList<>();
        request.get("arguments").forEach(argument -> arguments.add(argument.asText()));
        Method main = Class.forName(request.get("class").asText()).getMethod("main", String[].class);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ErrorOutput();
        PrintStream realOut = System.out;
        PrintStream realErr = System.err;
        ObjectNode answer = JSON.createObjectNode();
        try {
            System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
            main.invoke(null, (Object) arguments.toArray(new String[0]));
            answer.put("exit", 0);
        } catch (InvocationTargetException wrapped) {
            Throwable thrown = wrapped.getCause();
            if (thrown instanceof Exited) {
                answer.put("exit", ((Exited) thrown).code);
            } else {
                // The JVM also exits with 1 after an uncaught exception.
                answer.put("exit", 1);
                answer.set("uncaught", thrown(thrown));
            }
        } finally {
            System.setOut(realOut);
            System.setErr(realErr);
        }
        answer.put("stdout", out.toString(StandardCharsets.UTF_8));
        answer.put("stderr", err.toString(StandardCharsets.UTF_8));
        return answer;
    }

    /**
     * Runs Kafka's method that checks the log directories when a node starts. This method also reads
     * the bootstrap records.
     */
    private static JsonNode boot(String config) throws Throwable {
        Class<?> configClass = Class.forName("kafka.server.KafkaConfig");
        Object kafkaConfig = configClass.getConstructor(java.util.Map.class)
            .newInstance(org.apache.kafka.common.utils.Utils.loadProps(config));
        Method initialize = Class.forName("kafka.server.KafkaRaftServer")
            .getMethod("initializeLogDirs", configClass, org.slf4j.Logger.class, String.class);
        org.slf4j.Logger log = org.slf4j.LoggerFactory.getLogger("boot");
        Object found = initialize.invoke(null, kafkaConfig, log, "");
        Object ensemble = found.getClass().getMethod("_1").invoke(found);
        return JSON.getNodeFactory().textNode(ensemble.toString());
    }

    // Ids

    private static JsonNode uuid(String text) {
        Uuid id = Uuid.fromString(text);
        ObjectNode answer = JSON.createObjectNode();
        answer.put("text", id.toString());
        answer.put("reserved", DirectoryId.reserved(id));
        return answer;
    }

    /** Reads a hyphenated id, and returns the same 16 bytes in Kafka's form. */
    private static JsonNode hyphenated(String text) {
        java.util.UUID id = java.util.UUID.fromString(text);
        Uuid same = new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
        return JSON.getNodeFactory().textNode(same.toString());
    }

    private static JsonNode randomUuids(int count) {
        ArrayNode ids = JSON.createArrayNode();
        for (int i = 0; i < count; i++) {
            ids.add(Uuid.randomUuid().toString());
        }
        return ids;
    }

    /** Calls the formatter directly: Kafka's configuration refuses negative node ids first. */
    private static JsonNode negativeNodeId(int nodeId) throws Exception {
        new org.apache.kafka.metadata.storage.Formatter()
            .setNodeId(nodeId)
            .setClusterId("AQIDBAUGBwgJCgsMDQ4PEA")
            .run();
        return JSON.createObjectNode();
    }

    // Properties

    private static Properties load(byte[] bytes) throws Exception {
        Properties properties = new Properties();
        properties.load(new ByteArrayInputStream(bytes));
        return properties;
    }

    private static JsonNode properties(byte[] bytes) throws Exception {
        ObjectNode pairs = JSON.createObjectNode();
        load(bytes).forEach((key, value) -> pairs.put(whole((String) key), whole((String) value)));
        return pairs;
    }

    /** Replaces each unpaired surrogate by U+FFFD, since the tests cannot read it in JSON. */
    private static String whole(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_16BE);
        return new String(bytes, StandardCharsets.UTF_16BE);
    }

    /** Stores one pair as Kafka does, and returns the lines after the date. */
    private static JsonNode store(JsonNode request) throws Exception {
        Properties properties = new Properties();
        properties.setProperty(request.get("key").asText(), request.get("value").asText());
        StringWriter text = new StringWriter();
        properties.store(text, "");
        String[] parts = text.toString().split("\n", 3);
        return JSON.getNodeFactory().textNode(parts[2]);
    }

    private static JsonNode metaProperties(byte[] bytes) throws Throwable {
        Class<?> builder =
            Class.forName("org.apache.kafka.metadata.properties.MetaProperties$Builder");
        Object built = builder.getConstructor(Properties.class).newInstance(load(bytes));
        Object read = builder.getMethod("build").invoke(built);
        ObjectNode answer = JSON.createObjectNode();
        answer.put("version", get(read, "version").toString());
        ((Optional<?>) get(read, "clusterId")).ifPresent(id -> answer.put("cluster.id", whole((String) id)));
        ((OptionalInt) get(read, "nodeId")).ifPresent(id -> answer.put("node.id", id));
        ((Optional<?>) get(read, "directoryId")).ifPresent(id -> answer.put("directory.id", id.toString()));
        return answer;
    }

    private static Object get(Object object, String name) throws Exception {
        return object.getClass().getMethod(name).invoke(object);
    }

    private static JsonNode date(long seconds) {
        return JSON.getNodeFactory().textNode(new Date(seconds * 1000).toString());
    }

    /** Reads a date in the form of Date.toString. */
    private static JsonNode seconds(String date) throws Exception {
        SimpleDateFormat format = new SimpleDateFormat("EEE MMM dd HH:mm:ss zzz yyyy", Locale.ROOT);
        format.setTimeZone(TimeZone.getTimeZone("UTC"));
        return JSON.getNodeFactory().numberNode(format.parse(date).getTime() / 1000);
    }

    // Features

    /** Returns every metadata.version, each with the default levels of the other features. */
    private static JsonNode versions() {
        ArrayNode rows = JSON.createArrayNode();
        for (MetadataVersion version : MetadataVersion.VERSIONS) {
            ObjectNode row = rows.addObject();
            row.put("level", version.featureLevel());
            row.put("name", version.version());
            row.put("changed", version.didMetadataChange());
            row.put("stable", version.isProduction());
            ObjectNode defaults = row.putObject("defaults");
            for (Feature feature : Feature.PRODUCTION_FEATURES) {
                defaults.put(feature.featureName(), feature.defaultLevel(version));
            }
        }
        return rows;
    }

    private static JsonNode release(JsonNode request) {
        MetadataVersion version = MetadataVersion.fromVersionString(
            request.get("text").asText(), request.get("unstable").asBoolean());
        return JSON.getNodeFactory().numberNode(version.featureLevel());
    }

    // Voters

    private static JsonNode voters(JsonNode request) {
        DynamicVoters voters = DynamicVoters.parse(request.get("text").asText());
        // Kafka's configuration upper-cases the name of the listener, and its
        // formatter writes this name. So the request has an upper-cased name.
        VotersRecord record =
            voters.toVoterSet(request.get("listener").asText()).toVotersRecord((short) 0);
        ArrayNode answer = JSON.createArrayNode();
        record.voters().forEach(voter -> {
            ObjectNode one = answer.addObject();
            one.put("node_id", voter.voterId());
            one.put("directory_id", voter.voterDirectoryId().toString());
            voter.endpoints().forEach(endpoint -> {
                one.put("listener", endpoint.name());
                one.put("host", endpoint.host());
                one.put("port", endpoint.port());
            });
        });
        return answer;
    }

    // Credentials

    private static JsonNode scram(String text) throws Throwable {
        Method parse = Class.forName("org.apache.kafka.metadata.storage.ScramParser")
            .getDeclaredMethod("parse", List.class);
        parse.setAccessible(true);
        @SuppressWarnings("unchecked")
        List<ApiMessageAndVersion> records =
            (List<ApiMessageAndVersion>) parse.invoke(null, List.of(text));
        UserScramCredentialRecord record = (UserScramCredentialRecord) records.get(0).message();
        ObjectNode answer = JSON.createObjectNode();
        answer.put("name", record.name());
        answer.put("mechanism", record.mechanism());
        answer.put("salt", base64(record.salt()));
        answer.put("stored_key", base64(record.storedKey()));
        answer.put("server_key", base64(record.serverKey()));
        answer.put("iterations", record.iterations());
        return answer;
    }

    // Access control entries

    /** A class of its own, since earlier releases lack some of the classes that it uses. */
    private static final class Acls {
        /** Returns whether an entry decides any request of the given users from the given addresses. */
        static boolean matchesAnyRequest(JsonNode request) throws Exception {
            ResourceType type = ResourceType.fromString(request.get("type").asText());
            String name = request.get("name").asText();
            AclPermissionType permission = AclPermissionType.fromString(request.get("permission").asText());
            try (Metrics metrics = new Metrics(); StandardAuthorizer authorizer = new StandardAuthorizer()) {
                authorizer.configure(Map.of());
                authorizer.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
                authorizer.addAcl(Uuid.randomUuid(), new StandardAcl(
                    type, name, PatternType.fromString(request.get("pattern").asText()),
                    request.get("principal").asText(), request.get("host").asText(), AclOperation.ALL, permission));
                AuthorizationResult effect = AuthorizationResult.ALLOWED;
                if (permission == AclPermissionType.DENY) {
                    effect = AuthorizationResult.DENIED;
                    authorizer.addAcl(Uuid.randomUuid(), new StandardAcl(
                        type, "*", PatternType.LITERAL, "User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW));
                }
                authorizer.completeInitialLoad();
                List<Action> actions = actions(type, name);
                for (JsonNode user : request.get("users")) {
                    for (JsonNode address : request.get("addresses")) {
                        if (authorizer.authorize(client(user.asText(), address.asText()), actions).contains(effect)) {
                            return true;
                        }
                    }
                }
                return false;
            }
        }

        /** Returns requests for the name, a longer name and another name, as far as those can exist. */
        private static List<Action> actions(ResourceType type, String name) {
            List<Action> actions = new ArrayList<>();
            for (String resource : List.of(name, name + "1", Resource.CLUSTER_NAME)) {
                boolean canExist;
                switch (type) {
                    case TOPIC: canExist = Topic.isValid(resource); break;
                    case CLUSTER: canExist = resource.equals(Resource.CLUSTER_NAME); break;
                    // Kafka accepts a * in an id, but nobody who writes one into an entry means that.
                    default: canExist = !resource.isEmpty() && !resource.contains("*");
                }
                if (canExist) {
                    ResourcePattern pattern = new ResourcePattern(type, resource, PatternType.LITERAL);
                    actions.add(new Action(AclOperation.DESCRIBE, pattern, 1, false, false));
                }
            }
            return actions;
        }

        private static RequestContext client(String user, String address) throws Exception {
            return new RequestContext(
                new RequestHeader(ApiKeys.METADATA, (short) 0, "client", 0), "connection",
                InetAddress.getByName(address), new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
                new ListenerName("CLIENT"), SecurityProtocol.SASL_PLAINTEXT, ClientInformation.EMPTY, false);
        }
    }

    // Common

    /** Runs Kafka's SCRAM client against its SCRAM server, which has one stored credential. */
    private static final class Logins {
        static boolean succeeds(JsonNode request) throws Exception {
            String user = request.get("user").asText();
            ScramMechanism mechanism = ScramMechanism.forMechanismName(request.get("mechanism").asText());
            ScramCredential stored = new ScramCredential(bytes(request.get("salt")),
                bytes(request.get("stored_key")), bytes(request.get("server_key")), request.get("iterations").asInt());
            CallbackHandler ofClient = callbacks -> {
                for (Callback callback : callbacks) {
                    if (callback instanceof NameCallback name) name.setName(user);
                    if (callback instanceof PasswordCallback password) password.setPassword(request.get("password").asText().toCharArray());
                }
            };
            CallbackHandler ofServer = callbacks -> {
                boolean isUser = user.equals(((NameCallback) callbacks[0]).getDefaultName());
                ((ScramCredentialCallback) callbacks[1]).scramCredential(isUser ? stored : null);
            };
            ScramSaslClient client = new ScramSaslClient(mechanism, ofClient);
            ScramSaslServer server = new ScramSaslServer(mechanism, Map.of(), ofServer);
            byte[] challenge = new byte[0];
            while (!server.isComplete()) {
                challenge = server.evaluateResponse(client.evaluateChallenge(challenge));
            }
            client.evaluateChallenge(challenge);
            return client.isComplete();
        }
    }

    private static byte[] bytes(JsonNode base64) {
        return Base64.getDecoder().decode(base64.asText());
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static Throwable unwrapped(Throwable thrown) {
        while (thrown instanceof InvocationTargetException && thrown.getCause() != null) {
            thrown = thrown.getCause();
        }
        return thrown;
    }

    /** Returns a text as Java prints it: each unpaired surrogate becomes a question mark. */
    private static String printed(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    private static JsonNode thrown(Throwable thrown) {
        ObjectNode told = JSON.createObjectNode();
        told.put("class", thrown.getClass().getName());
        told.put("message", thrown.getMessage() == null ? null : printed(thrown.getMessage()));
        if (thrown.getCause() != null && thrown.getCause() != thrown) {
            told.set("cause", thrown(thrown.getCause()));
        }
        return told;
    }
}
