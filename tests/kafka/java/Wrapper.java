import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;

import kafka.docker.KafkaDockerWrapper$;

import org.apache.kafka.common.utils.Utils;

import scala.jdk.javaapi.CollectionConverters;

/**
 * Lets the wrapper of the image apache/kafka write a server.properties. Each argument is a folder
 * with the variables in variables.json, and perhaps with the file ours.properties. The program prints
 * a JSON array with what Kafka loads from both files of each folder, or null where it loads nothing.
 */
public final class Wrapper {
    public static void main(String[] arguments) throws Exception {
        ObjectMapper json = new ObjectMapper();
        List<Object[]> answers = new ArrayList<>();
        for (String argument : arguments) {
            Path folder = Path.of(argument);
            Map<String, String> variables =
                json.readValue(folder.resolve("variables.json").toFile(), new TypeReference<>() { });
            Path absent = folder.resolve("absent");
            KafkaDockerWrapper$.MODULE$.prepareServerConfigs(absent, absent, folder,
                scala.collection.immutable.Map.from(CollectionConverters.asScala(variables)));
            answers.add(new Object[] {load(folder.resolve("server.properties")), load(folder.resolve("ours.properties"))});
        }
        System.out.println(json.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII).writeValueAsString(answers));
    }

    private static Object load(Path file) throws Exception {
        try {
            return Files.exists(file) ? Utils.loadProps(file.toString()) : null;
        } catch (IllegalArgumentException malformedEscape) {
            return null;
        }
    }
}
