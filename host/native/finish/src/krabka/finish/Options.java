package krabka.finish;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The command line. */
final class Options {
    static final String USAGE = String.join("\n",
            "Usage: sh finish.sh --bootstrap-server HOST:PORT [OPTION]...",
            "",
            "Finishes a restore. Run it as a super user of Kafka once the nodes have started.",
            "It is safe to run again.",
            "",
            "  --command-config FILE  client properties, for TLS and SASL",
            "  --timeout SECONDS      limit for all waiting (default 300; 0: do not wait)",
            "  --absent-nodes IDS     lost nodes that are not replaced yet, such as 2,5",
            "  --abort                abort the transactions that an earlier run has named",
            "  --accept-unsaved       continue even if their records cannot all be saved",
            "  --reset-group GROUP    rewind a group that may have skipped records",
            "  --keep-group GROUP     leave the offsets of such a group as they are",
            "  --accept-lost-offsets  continue although group offsets are lost or stale",
            "  --release TOPIC        resume its retention, compaction and unclean elections",
            "  --release-all          the same for all topics and brokers",
            "",
            "Exit codes: 0 finished; 1 a call to Kafka or I/O failed;",
            "            2 wrong flags, another cluster, damaged facts or too few rights;",
            "            3 your decision or action is needed; 4 timed out: run it again.");

    String bootstrapServer = "";
    String commandConfig;
    int timeoutSeconds = 300;
    boolean help;
    boolean abort;
    boolean acceptUnsaved;
    boolean acceptLostOffsets;
    boolean releaseAll;
    final Set<Integer> absentNodes = new TreeSet<>();
    final Set<String> releasedTopics = new TreeSet<>();
    final Set<String> resetGroups = new TreeSet<>();
    final Set<String> keptGroups = new TreeSet<>();

    Options(List<String> arguments) {
        Deque<String> rest = new ArrayDeque<>(arguments);
        while (!rest.isEmpty()) {
            String argument = rest.pop();
            if (!setSwitch(argument)) {
                String[] parts = argument.split("=", 2);
                Consumer<String> setter = setterOf(parts[0]);
                if (parts.length == 1 && rest.isEmpty()) {
                    throw Stop.refused(argument + " needs a value.");
                }
                setter.accept(parts.length == 2 ? parts[1] : rest.pop());
            }
        }
        if (bootstrapServer.isEmpty() && !help) {
            throw Stop.refused("--bootstrap-server HOST:PORT is required. See --help.");
        }
        if (!Collections.disjoint(resetGroups, keptGroups)) {
            throw Stop.refused("--reset-group and --keep-group name the same group. Choose one.");
        }
    }

    private boolean setSwitch(String flag) {
        switch (flag) {
            case "--help":
            case "-h":
                help = true;
                return true;
            case "--abort":
                abort = true;
                return true;
            case "--accept-unsaved":
                acceptUnsaved = true;
                return true;
            case "--accept-lost-offsets":
                acceptLostOffsets = true;
                return true;
            case "--release-all":
                releaseAll = true;
                return true;
            default:
                return false;
        }
    }

    private Consumer<String> setterOf(String flag) {
        switch (flag) {
            case "--bootstrap-server":
                return value -> bootstrapServer = value;
            case "--command-config":
                return value -> commandConfig = value;
            case "--timeout":
                return value -> timeoutSeconds = number(flag, value);
            case "--absent-nodes":
                return value -> Arrays.stream(value.split(",", -1)).forEach(id -> absentNodes.add(number(flag, id)));
            case "--release":
                return releasedTopics::add;
            case "--reset-group":
                return resetGroups::add;
            case "--keep-group":
                return keptGroups::add;
            default:
                throw Stop.refused("Unexpected argument " + flag + ". See --help.");
        }
    }

    private static int number(String flag, String text) {
        if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > Integer.MAX_VALUE) {
            throw Stop.refused(flag + ": `" + text + "` is not a number from 0 to " + Integer.MAX_VALUE + ".");
        }
        return Integer.parseInt(text);
    }
}
