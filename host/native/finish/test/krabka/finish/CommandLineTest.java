package krabka.finish;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;

/** Flags, output and exit codes. */
public final class CommandLineTest {
    @Rule
    public final TemporaryFolder folder = new TemporaryFolder();

    private static Options parse(String flags) {
        return new Options(Arrays.asList(("--bootstrap-server=b:1 " + flags).split(" ")));
    }

    @Test
    public void aValueIsNeverTakenForAFlag() {
        Options options = parse("--keep-group --abort --keep-group=a=b --absent-nodes 2,5");
        assertEquals("[--abort, a=b]", options.keptGroups.toString());
        assertEquals("[2, 5]", options.absentNodes.toString());
        assertFalse(options.abort);
    }

    @Test
    public void wrongFlagsAndMissingRightsExitWith2() {
        for (String flags : Arrays.asList("--release", "--abort=no", "--timeout -1", "--absent-nodes 1,",
                "--bootstrap-server=", "--keep-group g --reset-group g")) {
            assertEquals(flags, 2, assertThrows(Stop.class, () -> parse(flags)).exitCode);
        }
        assertEquals(2, Main.explain(new GroupAuthorizationException("g")).exitCode);
        assertEquals(1, Main.explain(new IOException("full")).exitCode);
    }

    @Test
    public void aTimeoutOfZeroAllowsOneAttempt() {
        Waiter waiter = new Waiter(0, null);
        waiter.repeat(Optional::empty);
        assertEquals(4, assertThrows(Stop.class, () -> waiter.repeat(() -> Optional.of("leaders"))).exitCode);
    }

    /** KafkaAdminClient wraps the timeout of ListGroups in this way. */
    @Test
    public void aWrappedTimeoutIsTemporaryAndDoesNotBlameTheConnection() {
        Stop stop = assertThrows(Stop.class, () -> new Waiter(0, null).retry(() -> {
            throw new KafkaException("Failed to find brokers to send ListGroups", new TimeoutException("late"));
        }));
        assertEquals(4, stop.exitCode);
        assertFalse(stop.getMessage().contains("--bootstrap-server"));
    }

    @Test
    public void onlyMissingRightsEndTheRunAndAFailureOutranksADecision() {
        Outcome outcome = new Outcome();
        outcome.add(Stop.needsOperator("decide"));
        outcome.add(Stop.timedOut("replicas"));
        assertEquals(3, outcome.exitCode());
        assertFalse(outcome.attempt("configure", () -> {
            throw new InvalidConfigurationException("unknown");
        }));
        assertEquals(1, outcome.exitCode());
        assertThrows(KafkaException.class, () -> outcome.attempt("reset", () -> {
            throw new KafkaException("group g", new GroupAuthorizationException("denied"));
        }));
    }

    @Test
    public void aLongListIsEscapedAndGoesToAFile() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Path file = folder.newFile().toPath();
        new Report(new PrintStream(out), file).list(Collections.nCopies(300, "g\nClients may run."));
        assertEquals(9, out.toString().split("\n").length);
        assertEquals(300, Files.readAllLines(file).size());
    }
}
