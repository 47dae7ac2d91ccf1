using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Security;
using static Walrus.Broker.Security.AuditScope;

namespace Walrus.Broker.Services;

/// <summary>Describes a client's metadata command for the audit log, with the old and new values but without secrets.</summary>
internal static class MetadataAudit
{
    public static void Record(AuditScope audit, ClusterMetadata before, MetadataCommand command, bool isConfirmed)
    {
        Action<string, bool> write = command is ChangeAccess or RotateSecret ? audit.RecordAccess : audit.Record;
        IEnumerable<string?> lines = command switch
        {
            ChangeAccess access => access.Changes.Select(change => Describe(before.Access, change)),
            ChangeSchemas schemas => schemas.Changes.Select(change => Describe(before.Schemas, change)),
            _ => [Describe(before, command)],
        };
        foreach (string line in lines.OfType<string>())
        {
            write(line, isConfirmed);
        }
    }

    private static string? Describe(ClusterMetadata state, MetadataCommand command)
    {
        TopicSettings defaults = state.Configuration.TopicDefaults;
        return command switch
        {
            ReserveProducers => null,
            CreateTopic create when create.Name.IsReserved || state.FindTopic(create.Name) is not null => null,
            CreateTopic create => $"created topic {create.Name}: {Summarize(create.Partitions.Length, create.Configuration)}",
            DeleteTopic delete when state.FindTopic(delete.Topic) is { } topic =>
                $"deleted topic {topic.Name}: {Summarize(topic.Partitions.Length, topic.Configuration)}",
            ConfigureTopic change when state.FindTopic(change.Topic) is { } topic =>
                Join($"configured topic {topic.Name}", Compare(topic.Configuration, change.Configuration)),
            AddPartitions add => $"added partitions to topic {NameOf(add.Topic)}: {add.Present} -> {add.Present + add.Partitions.Length}",
            ReassignPartitions reassign => $"reassigned partitions of topic {NameOf(reassign.Topic)}: " + string.Join(
                ", ", reassign.Partitions.Select(static one => $"{one.Number} to [{string.Join(' ', one.Nodes)}]")),
            AdvanceStarts advance => DescribeDeletion(advance.Starts),
            TrimSegments trim when state.FindPartition(trim.Partition)?.Find(trim.Through)?.SealedEnd is { } end =>
                DescribeDeletion([new(trim.Partition, end)]),
            RequestCompaction compact => $"requested compaction of topic {NameOf(compact.Topic)}",
            AttachSegments attach => $"attached {attach.Segments.Length} tiered segments to {PartitionOf(attach.Partition)}",
            SetClusterConfiguration set =>
                Join("changed the topic defaults", Compare(defaults.AsOverrides(), set.Configuration.TopicDefaults.AsOverrides())),
            RaiseLevel raise => raise.Level == state.Level ? null : $"raised the format level: {state.Level} -> {raise.Level}",
            DrainNode drain => DescribeNode("changed", drain.Node, drain.IsDraining ? NodeStatus.Draining : NodeStatus.Alive),
            RemoveNode remove => DescribeNode("removed", remove.Node, NodeStatus.Removed) is { } removed
                ? $"{removed}, with {NodeUse.Count(state, remove.Node)} replicas"
                : null,
            ConfigureQueue queue =>
                Join($"configured group {queue.Group}", Differences(ConfigsOf(state.Queues.Of(queue.Group)), ConfigsOf(queue.Settings))),
            RotateSecret rotate => $"started rotation {rotate.Generation} of the cluster secret",
            _ => $"changed the metadata: {command.GetType().Name}",
        };

        string NameOf(TopicId topic) => state.FindTopic(topic)?.Name.Value ?? $"{topic}";

        string PartitionOf(PartitionId id) => $"{NameOf(id.Topic)}/{id.Number}";

        string? Compare(TopicConfiguration old, TopicConfiguration now) =>
            Differences(SettingsOf(old, defaults), SettingsOf(now, defaults));

        string Summarize(int partitions, TopicConfiguration own) => string.Join(
            ", ",
            SettingsOf(own, defaults).Except(SettingsOf(TopicConfiguration.Default, defaults))
                .Select(static setting => $"{setting.Name}={setting.Value}").Prepend($"partitions={partitions}"));

        string? DescribeNode(string verb, NodeId node, NodeStatus status) =>
            state.FindNode(node)?.Status is var old && old == status ? null : $"{verb} node {node}: {old} -> {status}";

        string? DescribeDeletion(IEnumerable<PartitionStart> starts) => Join("deleted records", string.Join(
            ", ",
            from start in starts
            let old = state.FindPartition(start.Partition)?.Start
            where old < start.Start
            select $"log start of {PartitionOf(start.Partition)}: {old} -> {start.Start}"));
    }

    private static string? Describe(SchemaTable table, SchemaChange change) => change switch
    {
        AddSchemaVersion add => $"registered version {add.At.Version} of subject {add.At.Subject}: schema ID {add.Schema.Id}",
        DeleteSchemaVersions delete => (delete.IsPermanent ? "permanently deleted" : "soft-deleted")
            + $" versions {delete.First} to {delete.Last} of subject {delete.Subject}",
        SetSchemaSettings set => Join(
            $"configured {(set.Subject is null ? "the schema registry" : $"subject {set.Subject}")}",
            Differences(SettingsOf(table.OwnSettings(set.Subject)), SettingsOf(set.Settings))),
        ReserveSchemaIds reserve => $"raised the next schema ID: {table.NextId} -> {reserve.NextId}",
        _ => $"changed the schema registry: {change.GetType().Name}",
    };

    private static string? Describe(AccessTable table, AccessChange change) => change switch
    {
        SetUser { User: var user } => Describe(table.Users.GetValueOrDefault(user.Name), user),
        DropUser drop => $"deleted user {drop.Name}",
        RevokeUser revoke => $"deleted user {revoke.Name} and revoked its logins",
        AddGrant add when table.Grants.Contains(add.Grant) => null,
        AddGrant { Grant: { IsGroup: true, IsDenied: true } deny } =>
            $"added the grant {AccessMapper.Describe(deny)} (a token that omits the group avoids it: prefer allow grants alone)",
        AddGrant add => $"added the grant {AccessMapper.Describe(add.Grant)}",
        DropGrant drop => table.Grants.Contains(drop.Grant) ? $"removed the grant {AccessMapper.Describe(drop.Grant)}" : null,
        SetMode set => Differences([("logins", $"{table.Mode}")], [("logins", $"{set.Mode}")]),
        _ => change.GetType().Name,
    };

    private static string? Describe(User? old, User now)
    {
        string password = old?.Credentials.SequenceEqual(now.Credentials) == true ? "old" : "new";
        return Join(
            $"{(old is null ? "created" : "changed")} user {now.Name}",
            Differences(old is null ? [] : FieldsOf(old, "old"), FieldsOf(now, password)));

        static (string, string?)[] FieldsOf(User user, string password) =>
        [
            ("administrator", user.IsAdministrator ? "true" : "false"),
            ("login_by", AccessMapper.LoginByOf(user)),
            ("password", user.Credentials.IsEmpty ? null : password),
            ("sent_bytes_max", user.SentBytesMax is { } sent ? $"{sent}" : null),
            ("received_bytes_max", user.ReceivedBytesMax is { } received ? $"{received}" : null),
        ];
    }

    private static IEnumerable<(string Name, string? Value)> SettingsOf(TopicConfiguration own, TopicSettings defaults)
    {
        TopicSettings all = own.OverDefaults(defaults);
        return
        [
            Setting("replication_factor", $"{all.ReplicationFactor}", own.ReplicationFactor is not null),
            Setting("acks", SettingsMapper.Of(all).Acks, own.Acks is not null),
            Setting("segment_entries", $"{all.SegmentEntriesMax}", own.SegmentEntriesMax is not null),
            Setting("partitioner", Partitioners.NameOf(all.Partitioner), own.Extra.Partitioner is not null),
            ("mirror", own.Extra.Mirror is { PromotedEnd: null } mirror ? mirror.Source : null),
            .. new TopicConfigs(defaults).Describe(own)
                .Select(static one => Setting(one.Name, one.Value, one.Source == ConfigSource.Topic)),
        ];

        static (string, string?) Setting(string name, string? value, bool isOwn) => (name, isOwn ? value : $"{value} (default)");
    }

    private static (string, string?)[] SettingsOf(SchemaSettings settings) =>
    [
        ("compatibility", settings.Level is { } level ? SchemaQueries.WordOf(level) : "default"),
        ("mode", settings.Mode is { } mode ? SchemaQueries.WordOf(mode) : "default"),
        ("normalize", settings.Normalizes?.ToString() ?? "default"),
    ];

    private static string? Join(string action, string? values) => string.IsNullOrEmpty(values) ? null : $"{action}: {values}";

    private static IEnumerable<(string, string?)> ConfigsOf(QueueSettings queue) =>
        queue.Configs.Select(static config => (config.Key, (string?)config.Value));
}
