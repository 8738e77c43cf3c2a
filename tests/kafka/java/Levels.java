import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * Prints the metadata versions, feature levels and metadata record schemas of a release, as lines of
 * tab-separated cells for tests/kafka/definitions. Reflection bridges the renamings since Kafka 3.3.
 */
public final class Levels {
    public static void main(String[] arguments) throws Exception {
        for (MetadataVersion version : MetadataVersion.values()) {
            print("version", version.featureLevel(), version.version(), version.didMetadataChange());
        }
        print("latest", latest("latestProduction"), latest("latestTesting"));
        for (Object feature : features()) {
            printFeature(feature);
        }
        for (MetadataRecordType type : MetadataRecordType.values()) {
            Schema[] schemas = (Schema[]) type.newMetadataRecord().getClass().getField("SCHEMAS").get(null);
            for (int version = 0; version < schemas.length; version++) {
                print("record", type.id(), version, type.name(), describe(schemas[version]));
            }
        }
    }

    /** Before 3.7, every metadata version is stable. */
    private static short latest(String method) throws Exception {
        try {
            return ((MetadataVersion) MetadataVersion.class.getMethod(method).invoke(null)).featureLevel();
        } catch (NoSuchMethodException before37) {
            return latest("latest");
        }
    }

    private static List<?> features() throws Exception {
        for (String name : List.of("Feature", "Features")) {
            try {
                Class<?> features = Class.forName("org.apache.kafka.server.common." + name);
                return (List<?>) features.getField("PRODUCTION_FEATURES").get(null);
            } catch (ClassNotFoundException | NoSuchFieldException otherRelease) {
                // The class has the other name, or the release has no feature but metadata.version.
            }
        }
        return List.of();
    }

    /** Prints the stable level, and for each level from 1 on the first metadata.version that has it. */
    private static void printFeature(Object feature) throws Exception {
        StringBuilder defaults = new StringBuilder();
        for (Object version : (Object[]) call(feature, "featureVersions")) {
            if ((short) call(version, "featureLevel") > 0) {
                defaults.append(((MetadataVersion) call(version, "bootstrapMetadataVersion")).featureLevel()).append(' ');
            }
        }
        print("feature", call(feature, "featureName"), call(feature, "latestProduction"), defaults.toString().strip());
    }

    private static String describe(Type type) throws Exception {
        if (type instanceof Schema schema) {
            StringBuilder fields = new StringBuilder();
            for (BoundField field : schema.fields()) {
                fields.append(describe(field.def));
            }
            return "{" + fields + " }";
        }
        if (type instanceof TaggedFields) {
            java.lang.reflect.Field tags = TaggedFields.class.getDeclaredField("fields");
            tags.setAccessible(true);
            StringBuilder fields = new StringBuilder();
            for (var tag : new java.util.TreeMap<>((java.util.Map<?, ?>) tags.get(type)).entrySet()) {
                fields.append(" ").append(tag.getKey()).append(describe((Field) tag.getValue()));
            }
            return "(" + fields + " )";
        }
        if (type.arrayElementType().isPresent()) {
            return "[" + describe(type.arrayElementType().get()) + "]" + (type.isNullable() ? "?" : "");
        }
        return type.toString();
    }

    private static String describe(Field field) throws Exception {
        return " " + field.name + ":" + describe(field.type);
    }

    private static Object call(Object target, String method) throws Exception {
        return target.getClass().getMethod(method).invoke(target);
    }

    private static void print(Object... cells) {
        System.out.println(Arrays.stream(cells).map(Object::toString).collect(Collectors.joining("\t")));
    }
}
