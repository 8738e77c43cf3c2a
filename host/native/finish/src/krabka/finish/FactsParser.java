package krabka.finish;

import java.io.IOException;
import java.io.UnsupportedEncodingException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Reads finish.facts, whose format is described in restore/script.rs. */
final class FactsParser {
    static final int MAX_BYTES = 16 << 20;
    private static final int CHECKSUM_LINE_BYTES = "sha256 \n".length() + 64;

    private final Facts facts = new Facts();
    private final String text;
    private int position;
    private int line = 1;

    private FactsParser(String text) {
        this.text = text;
    }

    static Facts read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw Stop.refused(file + " is missing. Copy finish.sh, finish.jar and finish.facts together.");
        }
        if (Files.size(file) > MAX_BYTES) {
            throw damaged("it exceeds the limit of 16 MiB");
        }
        return parse(Files.readAllBytes(file));
    }

    static Facts parse(byte[] bytes) {
        byte[] body = Arrays.copyOf(bytes, Math.max(0, bytes.length - CHECKSUM_LINE_BYTES));
        String lastLine = new String(bytes, body.length, bytes.length - body.length, StandardCharsets.UTF_8);
        if (!lastLine.equals("sha256 " + Text.sha256(body) + "\n")) {
            throw damaged("its checksum is missing or wrong");
        }
        FactsParser parser = new FactsParser(new String(body, StandardCharsets.UTF_8));
        try {
            parser.readAll();
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw damaged("line " + parser.line + " is not valid for this finish.jar");
        }
        return parser.facts;
    }

    private static Stop damaged(String reason) {
        return Stop.refused("finish.facts is damaged: " + reason + ". Nothing was changed. "
                + "Copy finish.sh, finish.jar and finish.facts from the kit again.");
    }

    private void readAll() {
        header("facts", () -> word("2"));
        facts.clusterId = header("cluster", this::encodedText);
        facts.epoch = header("epoch", this::number);
        facts.leaderEpoch = header("leader-epoch", this::number);
        facts.clientsWait = header("clients-wait", this::flag);
        facts.lossy = header("lossy", this::flag);
        while (position < text.length()) {
            readRow();
            endLine();
        }
    }

    private <T> T header(String name, Supplier<T> reader) {
        word(name);
        T value = reader.get();
        endLine();
        return value;
    }

    private void readRow() {
        switch (word(".+")) {
            case "lost":
                facts.lostNodes.add(Math.toIntExact(number()));
                break;
            case "stale":
                facts.mayBeStale = true;
                break;
            case "retired":
                facts.retiredBrokers.add(Math.toIntExact(number()));
                break;
            case "throttle":
                facts.throttles.computeIfAbsent(resource(), owner -> new TreeMap<>())
                        .put(word(Throttles.KEY_PATTERN), word(".*"));
                break;
            case "unclean":
                facts.uncleanElections.put(resource(), word("true|unset").equals("true")
                        ? Settings.set(UncleanElections.KEY, "true") : Settings.delete(UncleanElections.KEY));
                break;
            case "incomplete":
                facts.incompleteLogs.add(new TopicPartition(topicName(), Math.toIntExact(number())));
                break;
            case "open":
                readTransaction();
                break;
            case "topic":
                readTopic();
                break;
            default:
                throw new IllegalArgumentException();
        }
    }

    private void readTransaction() {
        TopicPartition partition = new TopicPartition(topicName(), Math.toIntExact(number()));
        long producerId = number();
        long startOffset = number();
        long lastOffset = isAtLineEnd() ? Transaction.UNKNOWN_END : number();
        facts.openTransactions.add(new Transaction(partition, producerId, startOffset, lastOffset));
    }

    private void readTopic() {
        String name = topicName();
        require(facts.topicIds.put(name, Uuid.fromString(word(".{22}"))) == null);
        List<Long> ends = new ArrayList<>();
        while (!isAtLineEnd()) {
            ends.add(number());
        }
        facts.endOffsets.put(name, ends.stream().mapToLong(Long::longValue).toArray());
    }

    private ConfigResource resource() {
        if (word("topics|brokers").equals("topics")) {
            return Settings.ofTopic(topicName());
        }
        String id = word("default|[0-9]{1,10}");
        return id.equals("default") ? Settings.BROKER_DEFAULTS : Settings.ofBroker(Integer.parseInt(id));
    }

    /** Kafka's rule for names also makes them safe in the names of saved files. */
    private String topicName() {
        return word("[A-Za-z0-9._-]{1,249}");
    }

    private String encodedText() {
        try {
            return URLDecoder.decode(word("[A-Za-z0-9_%-]*"), "UTF-8");
        } catch (UnsupportedEncodingException e) {
            throw new IllegalStateException("Java requires UTF-8 of every runtime", e);
        }
    }

    private long number() {
        return Long.parseLong(word("[0-9]{1,19}"));
    }

    private boolean flag() {
        return Boolean.parseBoolean(word("true|false"));
    }

    private String word(String pattern) {
        int start = position;
        while (!isAtLineEnd() && text.charAt(position) != ' ') {
            position++;
        }
        String word = text.substring(start, position);
        require(word.matches(pattern));
        if (!isAtLineEnd()) {
            position++;
        }
        return word;
    }

    private boolean isAtLineEnd() {
        require(position < text.length());
        return text.charAt(position) == '\n';
    }

    private void endLine() {
        require(isAtLineEnd());
        position++;
        line++;
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException();
        }
    }
}
