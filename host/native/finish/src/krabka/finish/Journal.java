package krabka.finish;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Remembers what the cluster cannot show, such as the operator's consent, in files beside the script. */
final class Journal {
    private final Path folder;

    Journal(Path folder) {
        this.folder = folder;
    }

    boolean has(String event) {
        return Files.exists(fileOf(event));
    }

    List<String> events() {
        List<String> events = new ArrayList<>();
        if (!Files.isDirectory(folder)) {
            return events;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, Files::isRegularFile)) {
            for (Path file : files) {
                events.add(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).trim());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return events;
    }

    void add(String event) {
        try {
            Files.createDirectories(folder);
            Files.write(fileOf(event), Collections.singleton(Text.printable(event)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An event can contain the name of a group, which is not safe as a file name. */
    private Path fileOf(String event) {
        return folder.resolve(Text.sha256(event.getBytes(StandardCharsets.UTF_8)));
    }
}
