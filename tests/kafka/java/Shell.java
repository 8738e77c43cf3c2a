import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.image.node.MetadataNode;
import org.apache.kafka.shell.MetadataShell;
import org.apache.kafka.shell.command.Commands;
import org.apache.kafka.shell.state.MetadataShellState;

/**
 * `kafka-metadata-shell --snapshot FILE COMMAND…`, with the arguments `FILE COMMAND…`.
 *
 * <p>Kafka's own `main` runs the command once the snapshot is read, which can be before the shell's
 * tree is filled. It then answers from an empty tree. This program waits for the tree.
 */
public final class Shell {
    private static final long PATIENCE_NANOS = 120_000_000_000L;

    public static void main(String[] arguments) throws Exception {
        MetadataShell shell = new MetadataShell.Builder().setSnapshotPath(arguments[0]).build();
        try {
            Field field = MetadataShell.class.getDeclaredField("state");
            field.setAccessible(true);
            MetadataShellState state = (MetadataShellState) field.get(shell);
            MetadataNode empty = state.root();
            // Only `run` loads the snapshot. It closes `System.out`, so it gets another one.
            PrintStream stdout = System.out;
            System.setOut(new PrintStream(OutputStream.nullOutputStream()));
            shell.run(List.of("pwd"));
            long start = System.nanoTime();
            while (state.root() == empty) {
                if (System.nanoTime() - start > PATIENCE_NANOS) {
                    throw new IllegalStateException("the shell has not loaded " + arguments[0]);
                }
                Thread.sleep(10);
            }
            List<String> command = List.of(arguments).subList(1, arguments.length);
            try (PrintWriter out = new PrintWriter(stdout, false, StandardCharsets.UTF_8)) {
                new Commands(false).parseCommand(command).run(Optional.empty(), out, state);
            }
        } finally {
            shell.close();
        }
    }
}
