package krabka.finish;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;

/** Remembers what the cluster cannot show, such as the operator's consent, in files beside the script. */
final class Journal {
    private final Path folder;

    Journal(Path folder) {
        this.folder = folder;
    }

    boolean has(String event) {
        return Files.exists(fileOf(event));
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
