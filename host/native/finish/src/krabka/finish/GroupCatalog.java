package krabka.finish;

import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.GroupType;

/** Lists the groups by kind, with the calls that the installed Kafka's jars have. */
final class GroupCatalog {
    final Set<String> consumerGroups = new TreeSet<>();
    final Set<String> shareGroups = new TreeSet<>();
    /** The groups whose offsets the installed jars cannot reset. */
    final Set<String> unsupportedGroups = new TreeSet<>();
    /** True if the cluster may have groups that the installed jars cannot even list. */
    boolean isIncomplete;

    GroupCatalog(LiveCluster cluster) {
        if (hasCall("listGroups")) {
            listAll(cluster.admin);
        } else {
            listBeforeKafka4(cluster);
        }
    }

    boolean contains(String group) {
        return consumerGroups.contains(group) || shareGroups.contains(group) || unsupportedGroups.contains(group);
    }

    private static boolean hasCall(String name) {
        return Arrays.stream(Admin.class.getMethods()).anyMatch(method -> method.getName().equals(name));
    }

    private void listAll(Admin admin) {
        boolean canResetShareGroups = hasCall("alterShareGroupOffsets");
        for (GroupListing group : Calls.get(admin.listGroups().all(), "the list of groups")) {
            GroupType type = group.type().orElse(GroupType.CLASSIC);
            if (type == GroupType.SHARE && canResetShareGroups) {
                shareGroups.add(group.groupId());
            } else if (type == GroupType.SHARE || type == GroupType.UNKNOWN) {
                unsupportedGroups.add(group.groupId());
            } else {
                consumerGroups.add(group.groupId());
            }
        }
    }

    @SuppressWarnings("removal")
    private void listBeforeKafka4(LiveCluster cluster) {
        Calls.get(cluster.admin.listConsumerGroups().all(), "the list of groups")
                .forEach(group -> consumerGroups.add(group.groupId()));
        FeatureMetadata features = Calls.get(cluster.admin.describeFeatures().featureMetadata());
        FinalizedVersionRange streams = features.finalizedFeatures().get("streams.version");
        boolean allowsStreamsGroups = streams != null && streams.maxVersionLevel() > 0;
        isIncomplete = allowsStreamsGroups || cluster.topics.containsKey(ShareOffsets.TOPIC);
    }
}
