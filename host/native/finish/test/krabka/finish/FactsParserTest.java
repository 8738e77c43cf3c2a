package krabka.finish;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;

/** Also the parser's fuzzer: scripts/finish-jar sets the properties fuzz.seconds and fuzz.seed. */
public final class FactsParserTest {
    private static final String BODY = String.join("\n", "facts 2", "cluster my%20caf%C3%A9%2B%0D", "epoch 20000",
            "leader-epoch 1000000", "clients-wait true", "lossy false", "lost 2", "stale", "retired 7",
            "throttle brokers default leader.replication.throttled.rate 10",
            "throttle topics t leader.replication.throttled.replicas", "unclean brokers 3 true",
            "unclean brokers default unset", "incomplete __consumer_offsets 4",
            "open t 0 9 6 10", "open t 2 9 1", "topic t hAAFyDFfTOyRWdJE1nuOsA 11 0 5", "");
    private static final String[] INSERTS =
        {"", " ", "\n", "-", "/", "\0", "\u00e9", "2147483648", "9999999999999999999"};

    @Rule
    public final TemporaryFolder folder = new TemporaryFolder();

    private static byte[] sealed(String body) {
        String digest = Text.sha256(body.getBytes(StandardCharsets.UTF_8));
        return (body + "sha256 " + digest + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static void assertDamaged(byte[] bytes, String reason) {
        Stop stop = assertThrows(Stop.class, () -> FactsParser.parse(bytes));
        assertEquals(2, stop.exitCode);
        assertTrue(stop.getMessage(), stop.getMessage().startsWith("finish.facts is damaged: " + reason));
    }

    @Test
    public void readsEveryKindOfRow() {
        Facts facts = FactsParser.parse(sealed(BODY));
        assertEquals("my caf\u00e9+\r", facts.clusterId);
        assertEquals("[__consumer_offsets-4]", facts.incompleteLogs.toString());
        assertTrue(facts.clientsWait && !facts.lossy && facts.mayBeStale);
        assertEquals(Collections.singleton(2), facts.lostNodes);
        assertEquals(Collections.singleton(7), facts.retiredBrokers);
        assertEquals("10", facts.throttles.get(Settings.BROKER_DEFAULTS).get("leader.replication.throttled.rate"));
        assertEquals(Settings.set(UncleanElections.KEY, "true"), facts.uncleanElections.get(Settings.ofBroker(3)));
        assertEquals(Settings.delete(UncleanElections.KEY), facts.uncleanElections.get(Settings.BROKER_DEFAULTS));
        assertEquals(10, facts.openTransactions.get(0).lastOffset);
        assertEquals(Transaction.UNKNOWN_END, facts.openTransactions.get(1).lastOffset);
        assertEquals("[11, 0, 5]", Arrays.toString(facts.endOffsets.get("t")));
    }

    @Test
    public void refusesEveryTruncationAndEveryFlippedBit() {
        byte[] sound = sealed(BODY);
        for (int index = 0; index < sound.length; index++) {
            assertDamaged(Arrays.copyOf(sound, index), "its checksum");
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] flipped = sound.clone();
                flipped[index] ^= 1 << bit;
                assertDamaged(flipped, "its checksum");
            }
        }
    }

    @Test
    public void namesAnInvalidLine() {
        assertDamaged(sealed(BODY.replace("facts 2", "facts 3")), "line 1 ");
        for (String row : Arrays.asList("open ../t 0 9 6", "lost 1 2", "lost 2147483648", "epoch 1",
                "throttle topics t retention.ms 1", "topic t hAAFyDFfTOyRWdJE1nuOsA 1")) {
            assertDamaged(sealed(BODY + row + "\n"), "line 18 ");
        }
    }

    @Test
    public void refusesAFileLargerThanTheHeap() throws IOException {
        Path path = folder.newFile().toPath();
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(900L << 20);
        }
        assertTrue(assertThrows(Stop.class, () -> FactsParser.read(path)).getMessage().contains("16 MiB"));
    }

    /** Each mutant gets a valid checksum, so that it reaches the parser. */
    @Test
    public void mutantsAreRefusedOrValid() {
        long seed = Long.getLong("fuzz.seed", 1);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("fuzz.seconds", 0));
        Random random = new Random(seed);
        long runs = 0;
        long accepted = 0;
        for (; runs < 5000 || System.nanoTime() - deadline < 0; runs++) {
            String mutant = mutate(random);
            try {
                Facts facts = FactsParser.parse(sealed(mutant));
                facts.endOffsets.values().forEach(ends ->
                        assertTrue(mutant, Arrays.stream(ends).allMatch(n -> n >= 0)));
                assertTrue(mutant, facts.openTransactions.stream().noneMatch(open -> open.id().contains("/")));
                accepted++;
            } catch (Stop stop) {
                assertEquals(mutant, 2, stop.exitCode);
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ":\n" + mutant, e);
            }
        }
        System.out.println("seed " + seed + ": " + runs + " mutants, " + accepted + " accepted");
        assertTrue(accepted > 0 && accepted < runs);
    }

    private static String mutate(Random random) {
        StringBuilder text = new StringBuilder(BODY);
        for (int edits = 1 + random.nextInt(4); edits > 0; edits--) {
            int target = random.nextInt(text.length());
            int source = random.nextInt(BODY.length());
            String splice = BODY.substring(source, Math.min(BODY.length(), source + random.nextInt(40)));
            String[] choices = {splice, INSERTS[random.nextInt(INSERTS.length)], "" + (char) random.nextInt(256)};
            text.replace(target, target + random.nextInt(6), choices[random.nextInt(choices.length)]);
        }
        return text.toString();
    }
}
