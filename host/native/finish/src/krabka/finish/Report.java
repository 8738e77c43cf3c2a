package krabka.finish;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Prints results, and writes long lists to a file so that the output stays short. */
final class Report {
    private static final int MAX_LINES = 8;

    private final PrintStream out;
    private final Path file;

    Report(PrintStream out, Path file) {
        this.out = out;
        this.file = file;
    }

    void say(String line) {
        out.println(Text.printable(line));
    }

    void list(List<String> lines) {
        lines.stream().limit(MAX_LINES).forEach(this::say);
        if (lines.size() <= MAX_LINES) {
            return;
        }
        try {
            Iterable<String> escaped = lines.stream().map(Text::printable)::iterator;
            Files.write(file, escaped, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        say("... and " + (lines.size() - MAX_LINES) + " more. All " + lines.size() + " are in " + file + ".");
    }
}
