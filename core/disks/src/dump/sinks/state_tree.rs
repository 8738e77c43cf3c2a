//! Prints a metadata image as indented text or as JSON. The output is streamed, because a million
//! partitions take 180 MB.

use alloc::format;
use alloc::string::{String, ToString};
use core::mem;

use krabka_format_formatter::ExitCode;
use krabka_format_formatter::internal::append;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::records::VoterEndpoint;
use krabka_format_formatter::internal::records::kafka::schema::write_string;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::records::{AclOperation, AclPermission, PatternType, ResourceType};
use serde::Serialize;
use serde_json::{Value as Json, json};

use crate::metadata_log::Output;
use crate::metadata_log::image::{
    AccessControl, ClusterImage, ConfigResourceType, Partition, PartitionList, Topic, Topics,
};

/// Prints the topic names: as JSON if there is an exit code to include, otherwise one per line.
pub(super) fn print_topic_names(
    image: &ClusterImage,
    json_exit_code: Option<ExitCode>,
    output: &mut dyn Output,
) {
    let topics = image.metadata.topics.iter();
    let Some(exit_code) = json_exit_code else {
        for topic in topics {
            output.line(&Shown(&topic.name).to_string());
        }
        return;
    };
    output.text().push_str("{\"schema\":1,\"topics\":[");
    for (index, topic) in topics.enumerate() {
        let separator = if index == 0 { "" } else { "," };
        output
            .text()
            .extend([separator, &encoded::<str>(&topic.name)]);
        output.end_part();
    }
    output.line(&format!("],\"exitCode\":{}}}", exit_code.number()));
}

/// Prints the whole image, or only what concerns `topic`. The output is JSON if `json_exit_code` is
/// set.
pub(super) fn print(
    image: &ClusterImage,
    topic: Option<&str>,
    json_exit_code: Option<ExitCode>,
    output: &mut dyn Output,
) {
    let is_json = json_exit_code.is_some();
    let mut tree = TreePrinter {
        output,
        is_json,
        depth: 0,
        is_first: false,
        is_inline: false,
    };
    if is_json {
        tree.output.text().push_str("{\"schema\":1");
    }
    let metadata = &image.metadata;
    let shows = |is_topic, name: &str| topic.is_none_or(|topic| is_topic && topic == name);
    let entries = metadata.access_control.iter().filter(|(_, entry)| {
        shows(
            entry.resource_type == ResourceType::Topic.code(),
            &entry.resource_name,
        )
    });
    tree.section("accessControlEntries", entries, |tree, (id, entry)| {
        tree.value(id, &acl_with_names(entry).unwrap_or_else(|| json!(entry)));
    });
    let configurations = (metadata.configurations.iter())
        .filter(|((kind, name), _)| shows(*kind == ConfigResourceType::Topic, name));
    tree.section("configurations", configurations, |tree, (owner, values)| {
        tree.object(&resource_label(owner), true, |tree| tree.values(values));
    });
    if topic.is_none() {
        tree.cluster(image);
    }
    tree.section("log", image.end, |tree, (offset, epoch)| {
        tree.values([("endOffset", offset), ("epoch", epoch.into())]);
        tree.values((image.skipped > 0).then_some(("skippedRecords", image.skipped)));
    });
    let topics = metadata
        .topics
        .iter()
        .filter(|topic| shows(true, &topic.name));
    tree.section("topics", topics, |tree, topic| {
        tree.topic(topic, &metadata.topics);
    });
    if let Some(exit_code) = json_exit_code {
        output.line(&format!(",\"exitCode\":{}}}", exit_code.number()));
    }
}

/// A printer of nested objects. In text, each member has an indented line, except in an inline
/// object, whose members follow its name as `name=value`.
struct TreePrinter<'a> {
    output: &'a mut dyn Output,
    is_json: bool,
    depth: usize,
    /// True before the first member of an object.
    is_first: bool,
    is_inline: bool,
}

impl TreePrinter<'_> {
    /// Prints the sections that concern no particular topic.
    fn cluster(&mut self, image: &ClusterImage) {
        let metadata = &image.metadata;
        self.section("brokers", &metadata.brokers, |tree, (id, broker)| {
            let broker = json!({
                "endPoints": addresses(&broker.endpoints),
                "epoch": broker.epoch,
                "fenced": broker.is_fenced,
                "inControlledShutdown": broker.is_shutting_down,
                "logDirs": broker.directories,
                "rack": broker.rack,
            });
            tree.value(id, &broker);
        });
        self.section(
            "controllers",
            &metadata.controllers,
            |tree, (id, controller)| {
                tree.value(id, &json!({"endPoints": addresses(&controller.endpoints)}));
            },
        );
        self.section("delegationTokens", &metadata.tokens, |tree, member| {
            tree.values([member]);
        });
        self.section("features", &metadata.features, |tree, member| {
            tree.values([member]);
        });
        // Text omits a quorum without voters, which would show only a version number.
        if self.is_json && image.kraft_version.is_some() || !image.voters.is_empty() {
            self.object("quorum", false, |tree| {
                tree.values(image.kraft_version.map(|level| ("kraft.version", level)));
                tree.section("voters", &image.voters, |tree, voter| {
                    let id = voter.directory_id;
                    let endpoints = addresses(&voter.endpoints);
                    tree.value(
                        &voter.voter_id,
                        &json!({"directoryId": id, "endPoints": endpoints}),
                    );
                });
            });
        }
        self.section("quotas", &metadata.quotas, |tree, (entity, values)| {
            tree.object(entity, true, |tree| tree.values(values));
        });
        self.section("users", &metadata.users, |tree, (user, credentials)| {
            tree.section(user, credentials, |tree, (mechanism, stored)| {
                tree.value(mechanism, &json!({"iterations": stored.iterations}));
            });
        });
    }

    fn topic(&mut self, topic: &Topic, topics: &Topics) {
        self.object(&topic.name, topic.partitions.is_empty(), |tree| {
            tree.values([("id", topic.id)]);
            tree.section(
                "partitions",
                topic.partitions.iter(),
                |tree, (index, partition)| {
                    let members = |tree: &mut Self| tree.partition(partition, topics);
                    tree.object(itoa::Buffer::new().format(index), true, members);
                },
            );
        });
    }

    fn partition(&mut self, partition: &Partition, topics: &Topics) {
        self.ids("isr", partition.list(PartitionList::Isr));
        append::number(self.field("leader"), partition.leader);
        self.ids("replicas", partition.list(PartitionList::Replicas));
        append::number(self.field("leaderEpoch"), partition.leader_epoch);
        append::number(self.field("partitionEpoch"), partition.epoch);
        self.values(
            partition
                .is_recovering
                .then_some(("leaderRecovering", true)),
        );
        for (name, list) in [
            ("addingReplicas", PartitionList::Adding),
            ("removingReplicas", PartitionList::Removing),
            ("eligibleLeaderReplicas", PartitionList::Eligible),
            ("lastKnownElr", PartitionList::LastKnownEligible),
        ] {
            if let ids @ [_, ..] = partition.list(list) {
                self.ids(name, ids);
            }
        }
        let directories = topics.directories(partition);
        array(self.field("directories"), directories, |out, id| {
            out.push('"');
            out.push_str(id);
            out.push('"');
        });
    }

    #[inline]
    fn ids(&mut self, name: &'static str, ids: &[i32]) {
        array(self.field(name), ids.iter().copied(), append::number);
    }

    /// Prints an object, unless it has no members.
    fn section<T>(
        &mut self,
        name: &str,
        members: impl IntoIterator<Item = T>,
        print: impl Fn(&mut Self, T),
    ) {
        let mut members = members.into_iter().peekable();
        if members.peek().is_some() {
            self.object(name, false, |tree| {
                members.for_each(|member| print(tree, member));
            });
        }
    }

    fn object(&mut self, name: &str, is_inline: bool, members: impl FnOnce(&mut Self)) {
        self.name(name);
        if self.is_json {
            self.output.text().push('{');
        }
        let depth = self.depth;
        self.depth = depth.saturating_add(1);
        self.is_first = true;
        self.is_inline = is_inline;
        self.end_member();
        members(self);
        self.depth = depth;
        self.is_first = false;
        self.is_inline = false;
        if self.is_json {
            self.output.text().push('}');
        } else if is_inline {
            self.output.end_line();
        }
    }

    fn values<N: ToString, V: Serialize>(&mut self, members: impl IntoIterator<Item = (N, V)>) {
        for (name, value) in members {
            self.value(&name, &json!(value));
        }
    }

    /// Prints a plain value, or an object of plain values.
    fn value(&mut self, name: &dyn ToString, value: &Json) {
        let name = name.to_string();
        let text = match value {
            Json::Object(members) => return self.object(&name, true, |tree| tree.values(members)),
            Json::String(text) if !self.is_json => Shown(text).to_string(),
            value => encoded(value),
        };
        let gap = if self.is_json || self.is_inline {
            ""
        } else {
            " "
        };
        self.name(&name);
        self.output.text().extend([gap, &text]);
        self.end_member();
    }

    fn name(&mut self, name: &str) {
        let out = self.output.text();
        if self.is_json {
            out.extend((!mem::take(&mut self.is_first)).then_some(','));
            write_string(out, name);
            out.push(':');
        } else if self.is_inline {
            out.push(' ');
            Shown(name).append_to(out);
            out.push('=');
        } else {
            (0..self.depth).for_each(|_| out.push_str("  "));
            Shown(name).append_to(out);
            out.push(':');
        }
    }

    /// Begins a member of an inline object. It is faster than `name`, since it escapes nothing.
    #[inline(always)]
    #[expect(clippy::inline_always, reason = "the lengths become constants")]
    fn field(&mut self, name: &'static str) -> &mut String {
        let out = self.output.text();
        if self.is_json {
            out.extend((!mem::take(&mut self.is_first)).then_some(','));
            out.extend(["\"", name, "\":"]);
        } else {
            out.extend([" ", name, "="]);
        }
        out
    }

    fn end_member(&mut self) {
        if self.is_json || self.is_inline {
            self.output.end_part();
        } else {
            self.output.end_line();
        }
    }
}

fn array<T>(out: &mut String, values: impl Iterator<Item = T>, write: impl Fn(&mut String, T)) {
    out.push('[');
    for (index, value) in values.enumerate() {
        if index > 0 {
            out.push(',');
        }
        write(out, value);
    }
    out.push(']');
}

fn addresses(endpoints: &[VoterEndpoint]) -> Json {
    let address = |endpoint: &VoterEndpoint| {
        format!("{}://{}:{}", endpoint.name, endpoint.host, endpoint.port)
    };
    endpoints.iter().map(address).collect()
}

fn resource_label((kind, name): &(ConfigResourceType, String)) -> String {
    let kind = match kind {
        ConfigResourceType::Broker => "broker",
        ConfigResourceType::ClientMetrics => "client metrics",
        ConfigResourceType::Group => "group",
        ConfigResourceType::Topic => "topic",
        ConfigResourceType::Unknown => "unknown",
    };
    format!("{kind} {}", if name.is_empty() { "defaults" } else { name })
}

/// Returns an access control entry with names for its codes, if all of them are known.
fn acl_with_names(entry: &AccessControl) -> Option<Json> {
    let resource = ResourceType::from_code(entry.resource_type)?;
    Some(json!({
        "principal": entry.principal,
        "host": entry.host,
        "operation": format!("{:?}", AclOperation::from_code(entry.operation)?),
        "permission": format!("{:?}", AclPermission::from_code(entry.permission_type)?),
        "resource": format!("{resource:?}:{}", entry.resource_name),
        "pattern": format!("{:?}", PatternType::from_code(entry.pattern_type)?),
    }))
}
