package krabka.finish;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/** The configuration of a topic, a broker, or the defaults of all brokers. */
final class Settings {
    static final ConfigResource BROKER_DEFAULTS = new ConfigResource(ConfigResource.Type.BROKER, "");

    /** The settings of the resource itself, without inherited ones. A hidden value is null. */
    final Map<String, String> own = new TreeMap<>();
    final int minInSync;
    final String cleanupPolicy;

    Settings(ConfigResource resource, Config config) {
        for (ConfigEntry entry : config.entries()) {
            if (entry.source() == sourceOf(resource)) {
                own.put(entry.name(), entry.value());
            }
        }
        minInSync = Integer.parseInt(effective(config, "min.insync.replicas").orElse("1").trim());
        cleanupPolicy = effective(config, "cleanup.policy").orElse("delete");
    }

    static ConfigResource ofTopic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    static ConfigResource ofBroker(int id) {
        return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
    }

    static String label(ConfigResource resource) {
        if (resource.type() == ConfigResource.Type.TOPIC) {
            return "topic " + resource.name();
        }
        return "broker " + (resource.isDefault() ? "defaults" : resource.name());
    }

    static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }

    static AlterConfigOp delete(String key) {
        return new AlterConfigOp(new ConfigEntry(key, null), AlterConfigOp.OpType.DELETE);
    }

    private static Optional<String> effective(Config config, String key) {
        return Optional.ofNullable(config.get(key)).map(ConfigEntry::value);
    }

    private static ConfigEntry.ConfigSource sourceOf(ConfigResource resource) {
        if (resource.type() == ConfigResource.Type.TOPIC) {
            return ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
        }
        return resource.isDefault()
                ? ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                : ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG;
    }
}
