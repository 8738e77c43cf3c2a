import java.util.Arrays;
import java.util.List;
import kafka.tools.StorageTool;

/**
 * Runs Kafka's storage tool on each configuration, in one JVM, since an emulated start is slow.
 * Prints a line "formatted CONFIGURATION" or "failed CONFIGURATION: REASON" for each.
 *
 * <p>Arguments: CLUSTER_ID CREDENTIAL CONFIGURATION...
 */
public final class FormatEach {
    public static void main(String[] arguments) {
        String clusterId = arguments[0];
        String credential = arguments[1];
        List<String> configurations = Arrays.asList(arguments).subList(2, arguments.length);
        for (String configuration : configurations) {
            String[] command = {
                "format", "--standalone", "--cluster-id", clusterId, "--add-scram", credential, "--config", configuration
            };
            try {
                int code = StorageTool.execute(command, System.out);
                System.out.println(code == 0 ? "formatted " + configuration : "failed " + configuration + ": exit code " + code);
            } catch (RuntimeException failure) {
                System.out.println("failed " + configuration + ": " + failure + ": " + failure.getCause());
            }
        }
    }
}
