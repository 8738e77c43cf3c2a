import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * Runs Kafka's tools one after another in one JVM, which saves seconds each. The first call on standard
 * input gets a port. A request there has the main class, the number of arguments and the arguments, each
 * on a line. The answer has the exit code on a line, and then the standard output.
 */
public final class Tools {
    private static final ByteArrayOutputStream OUTPUT = new ByteArrayOutputStream();
    private static String answer;

    public static void main(String[] arguments) throws Exception {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        System.out.println("{\"value\": " + server.getLocalPort() + "}");
        System.setOut(new PrintStream(OUTPUT, true, StandardCharsets.UTF_8));
        new Thread(() -> {
            new BufferedReader(new InputStreamReader(System.in)).lines().forEach(call -> { });
            Runtime.getRuntime().halt(0);
        }).start();
        catchExits();
        while (true) {
            try (Socket socket = server.accept()) {
                run(new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)));
                socket.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private static void run(BufferedReader request) throws Exception {
        Class<?> tool = Class.forName(request.readLine());
        String[] arguments = new String[Integer.parseInt(request.readLine())];
        for (int at = 0; at < arguments.length; at++) {
            arguments[at] = request.readLine();
        }
        answer = null;
        OUTPUT.reset();
        try {
            tool.getMethod("main", String[].class).invoke(null, (Object) arguments);
            end(0);
        } catch (InvocationTargetException error) {
            System.out.println(error.getCause());
            end(1);
        }
    }

    /** Only the first exit counts, as in a process. */
    private static void end(Object code) {
        if (answer == null) {
            answer = code + "\n" + OUTPUT.toString(StandardCharsets.UTF_8);
        }
    }

    private static void catchExits() throws Exception {
        Class<?> exit;
        try {
            exit = Class.forName("org.apache.kafka.common.utils.internals.Exit");
        } catch (ClassNotFoundException before44) {
            exit = Class.forName("org.apache.kafka.common.utils.Exit");
        }
        Class<?> procedure = Class.forName(exit.getName() + "$Procedure");
        exit.getMethod("setExitProcedure", procedure).invoke(null, Proxy.newProxyInstance(
            exit.getClassLoader(), new Class<?>[] {procedure}, (proxy, method, arguments) -> {
                end(arguments[0]);
                throw new IllegalStateException("the process has exited");
            }));
    }
}
