package krabka.finish;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.time.Duration;
import java.util.Arrays;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/** The entry point. finish.sh passes its own folder, and then the operator's flags. */
public final class Main {
    static final String CANNOT_CONNECT = "no connection; check --bootstrap-server and --command-config";

    private Main() {
    }

    public static void main(String[] arguments) {
        Outcome outcome = new Outcome();
        try {
            run(Paths.get(arguments[0]), new Options(Arrays.asList(arguments).subList(1, arguments.length)), outcome);
        } catch (Stop | KafkaException | IOException | UncheckedIOException | LinkageError e) {
            outcome.add(explain(e));
        }
        outcome.messages().forEach(message -> System.err.println(Text.printable(message)));
        outcome.closingLines().forEach(line -> System.out.println(Text.printable(line)));
        // A login plugin may have left threads running.
        System.exit(outcome.exitCode());
    }

    private static void run(Path kit, Options options, Outcome outcome) throws IOException {
        if (options.help) {
            System.out.println(Options.USAGE);
            return;
        }
        Facts facts = FactsParser.read(kit.resolve("finish.facts"));
        for (int id : options.absentNodes) {
            if (!facts.lostNodes.contains(id)) {
                throw Stop.refused("--absent-nodes: node " + id + " is not a lost node of this plan. "
                        + "Only nodes that have lost their disks can be absent.");
            }
        }
        Path folder = kit.resolve("finish-" + facts.epoch);
        if (facts.mayBeStale) {
            outcome.closeWith(ClosingLines.MAY_HAVE_VANISHED);
        }
        Properties client = clientProperties(options);
        Admin admin = connect(client);
        try {
            LiveCluster cluster = new LiveCluster(admin, facts, options.absentNodes);
            new Finish(cluster, options, folder, outcome).run(client);
            if (outcome.exitCode() == 0) {
                outcome.closeWith(ClosingLines.finished(folder));
            }
        } finally {
            admin.close(Duration.ofSeconds(1));
        }
    }

    private static Admin connect(Properties client) {
        try {
            return Admin.create(client);
        } catch (KafkaException e) {
            throw new KafkaException(CANNOT_CONNECT, e);
        }
    }

    private static Properties clientProperties(Options options) {
        Properties client = new Properties();
        if (options.commandConfig != null) {
            try (InputStream file = Files.newInputStream(Paths.get(options.commandConfig))) {
                client.load(file);
            } catch (IOException | IllegalArgumentException e) {
                throw Stop.refused("Cannot read --command-config " + options.commandConfig + ": " + e);
            }
        }
        client.put("bootstrap.servers", options.bootstrapServer);
        // Failed calls are repeated, so a short limit only keeps a run close to its --timeout.
        client.putIfAbsent("request.timeout.ms", client.getOrDefault("default.api.timeout.ms", "20000"));
        client.putIfAbsent("default.api.timeout.ms", client.get("request.timeout.ms"));
        return client;
    }

    static Stop explain(Throwable error) {
        if (error instanceof Stop) {
            return (Stop) error;
        }
        if (Errors.isForbidden(error)) {
            return Stop.refused("This user has too few rights (" + Errors.describe(error)
                    + "). Pass the credentials of a super user with --command-config.");
        }
        if (error instanceof LinkageError) {
            return Stop.failed("The installed Kafka cannot run finish.jar (" + error.toString().split("\n")[0]
                    + "). Set KAFKA_HOME to Kafka 3.5 or later.");
        }
        if (error instanceof IOException || error instanceof UncheckedIOException) {
            return Stop.failed("Cannot use a file beside the script (" + error
                    + "). Run the script from a writable folder with free space.");
        }
        return Stop.rejected("inspect the cluster", error);
    }
}
