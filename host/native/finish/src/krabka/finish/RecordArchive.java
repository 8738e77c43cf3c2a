package krabka.finish;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.LongSummaryStatistics;
import java.util.StringJoiner;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.header.Header;

/** Saves the exact bytes of a transaction's records, before an abort hides them. */
final class RecordArchive {
    /** Leaves room for the suffixes within a file name of 255 bytes. */
    private static final int MAX_NAME_LENGTH = 240;

    private final Path folder;
    private final LogReader reader;

    RecordArchive(Path folder, LogReader reader) {
        this.folder = folder;
        this.reader = reader;
    }

    Path fileOf(Transaction transaction, String suffix) {
        String name = transaction.id();
        if (name.length() > MAX_NAME_LENGTH) {
            name = Text.sha256(name.getBytes(StandardCharsets.UTF_8));
        }
        return folder.resolve(name + ".jsonl" + suffix);
    }

    /** Saves the partition from the transaction's start to the restored end. Returns whether that is complete. */
    boolean save(Transaction transaction, long restoredEnd) {
        Path complete = fileOf(transaction, "");
        if (Files.exists(complete)) {
            return true;
        }
        Path partial = fileOf(transaction, ".partial");
        try {
            Path draft = Files.createTempFile(folder, "records", ".new");
            try {
                if (write(transaction, restoredEnd, draft)) {
                    publish(draft, complete);
                    Files.deleteIfExists(partial);
                    return true;
                }
                // An earlier run may have read more.
                if (!Files.exists(partial) || Files.size(draft) > Files.size(partial)) {
                    publish(draft, partial);
                }
                return false;
            } finally {
                Files.deleteIfExists(draft);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean write(Transaction transaction, long restoredEnd, Path file) throws IOException {
        LongSummaryStatistics offsets = new LongSummaryStatistics();
        try (Writer out = Files.newBufferedWriter(file)) {
            reader.read(transaction.partition, transaction.startOffset, restoredEnd, record -> {
                try {
                    out.write(toJson(record) + "\n");
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                offsets.accept(record.offset());
            });
        } catch (AuthorizationException e) {
            throw e;
        } catch (KafkaException e) {
            // A damaged batch must not block --accept-unsaved.
            System.err.println(Text.printable("Reading " + transaction.partition + " failed: " + e.getMessage()));
            return false;
        }
        return transaction.isCoveredBy(offsets.getMin(), offsets.getMax(), restoredEnd);
    }

    private void publish(Path draft, Path target) throws IOException {
        sync(draft);
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
        sync(folder);
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    static String toJson(ConsumerRecord<byte[], byte[]> record) {
        StringJoiner headers = new StringJoiner(",", "[", "]");
        for (Header header : record.headers()) {
            headers.add("{\"key\":" + Text.jsonString(header.key()) + ",\"value\":" + base64(header.value()) + "}");
        }
        return "{\"offset\":" + record.offset() + ",\"timestamp\":" + record.timestamp()
                + ",\"key\":" + base64(record.key()) + ",\"value\":" + base64(record.value())
                + ",\"headers\":" + headers + "}";
    }

    private static String base64(byte[] bytes) {
        return bytes == null ? "null" : '"' + Base64.getEncoder().encodeToString(bytes) + '"';
    }
}
