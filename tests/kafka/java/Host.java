import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;

import org.apache.kafka.common.utils.Time;

/**
 * Starts and stops nodes of Kafka again and again in one JVM, in which a start takes a fraction of
 * the time of a new process. A node is the KafkaRaftServer that kafka.Kafka runs. Where the process
 * would exit, the host writes a line to the log instead, and counts its nodes as ended.
 *
 * Each line of standard input is a call in JSON, and gets one line on standard output. The program
 * ends when standard input ends.
 */
public final class Host {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** The beginnings of the names of threads that may outlive a node, and do nothing for it then. */
    private static final List<String> SHARED = List.of(
        "metrics-meter-tick", "ForkJoinPool", "CompletableFutureDelayScheduler", "SensorExpiryThread");

    private final Set<Thread> own = Thread.getAllStackTraces().keySet();
    private final List<Node> nodes = new ArrayList<>();
    private volatile boolean ended;

    private final class Node {
        volatile KafkaRaftServer server;
        volatile boolean ready;

        void run(Properties properties) {
            try {
                server = new KafkaRaftServer(KafkaConfig.fromProps(properties, false), Time.SYSTEM);
                server.startup();
                ready = true;
            } catch (Throwable error) {
                System.err.println("host ERROR The start has failed");
                error.printStackTrace();
                end();
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.setOut(System.err);
        BufferedReader calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Host host = new Host();
        host.catchExits();
        for (String line = calls.readLine(); line != null; line = calls.readLine()) {
            answers.println(JSON.writeValueAsString(host.answer(JSON.readTree(line))));
        }
        Runtime.getRuntime().halt(0);
    }

    private Object answer(JsonNode call) throws Exception {
        switch (call.get("call").textValue()) {
            case "start": return start(JSON.treeToValue(call.get("properties"), Properties.class));
            case "phase": return ended ? "ended" : nodes.stream().allMatch(node -> node.ready) ? "ready" : "starting";
            case "stop": return stop();
            case "jaas": return nameJaasFile(call.get("path").textValue());
            case "property": return setProperty(call.get("name").textValue(), call.get("value").textValue());
            default: throw new IllegalArgumentException("no such call: " + call.get("call"));
        }
    }

    private boolean start(Properties properties) {
        Node node = new Node();
        nodes.add(node);
        new Thread(() -> node.run(properties), "start").start();
        return true;
    }

    /** Does what the Java option does, or undoes it if the path is null. */
    private boolean nameJaasFile(String path) {
        System.getProperties().compute("java.security.auth.login.config", (key, earlier) -> path);
        javax.security.auth.login.Configuration.setConfiguration(null);
        return true;
    }

    /** Sets a system property, or removes it if the value is null. */
    private boolean setProperty(String name, String value) {
        System.getProperties().compute(name, (key, earlier) -> value);
        return true;
    }

    /** Shuts all nodes down. Returns whether nothing is left of them, so that the JVM can be used again. */
    private boolean stop() throws InterruptedException {
        for (Node node : nodes) {
            if (node.server != null) {
                new Thread(node.server::shutdown, "stop").start();
            }
        }
        nodes.clear();
        long deadline = System.currentTimeMillis() + (ended ? 1_500 : 30_000);
        while (!left().isEmpty()) {
            if (System.currentTimeMillis() > deadline) {
                System.err.println("host WARN These threads do not end: " + left());
                return false;
            }
            Thread.sleep(50);
        }
        ended = false;
        return true;
    }

    private List<String> left() {
        Thread[] threads = new Thread[Thread.activeCount() + 100];
        return Arrays.stream(threads, 0, Thread.enumerate(threads))
            .filter(thread -> !own.contains(thread))
            .map(Thread::getName)
            .filter(name -> SHARED.stream().noneMatch(name::startsWith))
            .toList();
    }

    private void end() {
        System.err.println("host: the process exits");
        ended = true;
    }

    private void catchExits() throws Exception {
        Class<?> exit;
        try {
            exit = Class.forName("org.apache.kafka.common.utils.internals.Exit");
        } catch (ClassNotFoundException before44) {
            exit = Class.forName("org.apache.kafka.common.utils.Exit");
        }
        Class<?> procedure = Class.forName(exit.getName() + "$Procedure");
        Object instead = Proxy.newProxyInstance(exit.getClassLoader(), new Class<?>[] {procedure},
            (proxy, method, arguments) -> {
                end();
                throw new IllegalStateException("the process has exited");
            });
        exit.getMethod("setExitProcedure", procedure).invoke(null, instead);
        exit.getMethod("setHaltProcedure", procedure).invoke(null, instead);
    }
}
