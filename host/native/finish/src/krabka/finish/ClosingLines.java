package krabka.finish;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/** The last lines of a run. They repeat what is still true, since an operator may read only the last run. */
final class ClosingLines {
    static final String MAY_HAVE_VANISHED = "If the cluster outlived these disks, newer groups and commits have "
            + "vanished. Compare your applications with kafka-consumer-groups --list, and set missing offsets again.";

    private ClosingLines() {
    }

    /** The kit may have the only readable copy of an aborted transaction, so its files come before the advice. */
    static String finished(Path folder) throws IOException {
        Set<String> saved = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.{jsonl,jsonl.partial}")) {
            files.forEach(file -> saved.add(file.getFileName().toString()));
        }
        String removal = saved.isEmpty() ? "Remove"
                : "Records of transactions are saved in " + folder + ", in " + Text.counted("file", saved)
                        + ". Keep what you need, and then remove";
        return "The restore is finished. " + removal + " all copies of the kit: they hold keys.";
    }
}
