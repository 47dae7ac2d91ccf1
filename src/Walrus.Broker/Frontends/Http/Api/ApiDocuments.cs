using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>Why a question was not answered.</summary>
internal sealed record ErrorDocument(string Error);

/// <summary><c>session</c>: where the client is, and who it is.</summary>
/// <param name="Node">The answering node.</param>
/// <param name="Name">How people call it.</param>
/// <param name="Cluster">Which cluster.</param>
/// <param name="Version">The node's build.</param>
/// <param name="User">The user that has logged in; null without a login.</param>
/// <param name="NeedsLogin">True when only clients that log in are served.</param>
/// <param name="MayChange">False when this console only shows.</param>
internal sealed record SessionDocument(long Node, string Name, string Cluster, string Version, string? User, bool NeedsLogin, bool MayChange);

/// <summary><c>login</c>: a name and its password.</summary>
internal sealed record LoginDocument(string User, string Password);

/// <summary><c>cluster</c>: what CLUSTER answers, and how the nodes stand.</summary>
/// <param name="Cluster">As the command has it.</param>
/// <param name="Figures">Of the nodes that answer.</param>
/// <param name="Rate">Entries a second, all topics together; null at first.</param>
/// <param name="Isolation">Why the answering node can do nothing by itself; null while it can.</param>
internal sealed record ApiCluster(ClusterDocument Cluster, IReadOnlyList<NodeStatsDocument> Figures, double? Rate, string? Isolation);

/// <summary>How a node stands.</summary>
internal sealed record NodeStatsDocument(long Node, long? DiskFree, long? DiskSize, long Uptime, string? Version);

/// <summary><c>topics</c>: those that the client may know of, by name.</summary>
/// <param name="Topics">A page of them.</param>
/// <param name="Total">All that were asked for.</param>
/// <param name="Next">The last name of the page, to go on <c>after</c> it; null when there are no more.</param>
/// <param name="Complete">False on a node without a majority, which may not know the newest topics.</param>
internal sealed record ApiTopics(IReadOnlyList<ApiTopic> Topics, int Total, string? Next, bool Complete = true);

/// <summary><c>topics/NAME</c>, and each topic in a list.</summary>
internal sealed record ApiTopic
{
    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>Its id, which no other topic ever has.</summary>
    public required long Id { get; init; }

    /// <summary>How many partitions it has; lists show the first of them.</summary>
    public required int PartitionCount { get; init; }

    /// <summary>Entries that can be read.</summary>
    public required long Entries { get; init; }

    /// <summary>Bytes of its sealed segments, one copy.</summary>
    public required long SealedBytes { get; init; }

    /// <summary>Entries a second; null at first.</summary>
    public required double? Rate { get; init; }

    /// <summary>Consumer groups that the client may know of.</summary>
    public required int Groups { get; init; }

    /// <summary>Its partitions.</summary>
    public required IReadOnlyList<ApiPartition> Partitions { get; init; }

    /// <summary>What holds for it; only of one topic.</summary>
    public SettingsDocument? Settings { get; init; }

    /// <summary>What of this is its own and no default; only of one topic.</summary>
    public OwnSettingsDocument? OwnSettings { get; init; }
}

/// <summary>A partition.</summary>
/// <param name="Partition">From 0.</param>
/// <param name="Start">The first offset that can be read.</param>
/// <param name="End">Behind the last entry that readers see.</param>
/// <param name="Earlier">Segments before those that are named.</param>
/// <param name="Segments">The newest ones, ascending.</param>
internal sealed record ApiPartition(int Partition, long Start, long End, int Earlier, IReadOnlyList<ApiSegment> Segments);

/// <summary>A segment.</summary>
/// <param name="Segment">Its number, from 1.</param>
/// <param name="Status"><c>open</c>, <c>sealing</c> or <c>sealed</c>.</param>
/// <param name="Base">The offset of its first entry.</param>
/// <param name="Entries">How many offsets it spans.</param>
/// <param name="Leader">The node that leads or led it.</param>
/// <param name="Replicas">The nodes that hold it.</param>
internal sealed record ApiSegment(int Segment, string Status, long Base, long Entries, long Leader, IReadOnlyList<long> Replicas);

/// <summary><c>topics/NAME/entries</c></summary>
/// <param name="Partition">From 0.</param>
/// <param name="Start">The first offset that can be read.</param>
/// <param name="Entries">What was found.</param>
/// <param name="Next">Where to go on.</param>
/// <param name="Read">Entries that were looked at.</param>
/// <param name="AtEnd">True when there are no more at the moment.</param>
internal sealed record ApiEntries(int Partition, long Start, IReadOnlyList<ApiEntry> Entries, long Next, long Read, bool AtEnd);

/// <summary>Bytes as people read them.</summary>
/// <param name="Text">When they are UTF-8.</param>
/// <param name="Base64">When they are not.</param>
/// <param name="Bytes">How many there are, also when only the first are shown.</param>
internal sealed record ApiBytes(string? Text, string? Base64, int Bytes);

/// <summary>An entry.</summary>
/// <param name="Offset">Its number in the partition.</param>
/// <param name="Time">When it was made, in milliseconds since 1970, by its producer's clock.</param>
/// <param name="Segment">Where it lies.</param>
/// <param name="Key">Null for none.</param>
/// <param name="Value">The value.</param>
/// <param name="Headers">In order.</param>
internal sealed record ApiEntry(long Offset, long Time, int Segment, ApiBytes? Key, ApiBytes Value, IReadOnlyList<ApiHeader> Headers);

/// <summary>A header; its value may be null.</summary>
internal sealed record ApiHeader(string Name, ApiBytes? Value);

/// <summary>An entry that is to be put. Text goes before base64.</summary>
internal sealed record NewEntry(string? Value = null, string? ValueBase64 = null, string? Key = null, string? KeyBase64 = null, IReadOnlyList<NewHeader>? Headers = null, int? Partition = null);

/// <summary>One of its headers.</summary>
internal sealed record NewHeader(string Name, string? Value = null, string? ValueBase64 = null);

/// <summary>Where an entry was stored.</summary>
internal sealed record RecordPositionDocument(int Partition, long Offset);

/// <summary>A topic that is to be made.</summary>
internal sealed record NewTopicDocument(string Name, int Partitions = 1);

/// <summary>Where a group is to be put: <c>start</c>, <c>end</c> or an offset, in one partition or, without one, in all.</summary>
internal sealed record SeekDocument(string Place, int? Partition = null);

/// <summary>Whether a node hands on what it has, and gets nothing new.</summary>
internal sealed record DrainDocument(bool Draining);

/// <summary><c>groups</c>: those that the client may know of, the furthest behind first.</summary>
/// <param name="Groups">A page of them.</param>
/// <param name="Total">All that were asked for.</param>
/// <param name="Times">The times of the points in <see cref="ApiGroup.History"/>, in milliseconds since 1970.</param>
/// <param name="Complete">False when a coordinator did not respond, so groups may be missing.</param>
internal sealed record ApiGroups(IReadOnlyList<ApiGroup> Groups, int Total, IReadOnlyList<long> Times, bool Complete);

/// <summary>A consumer group in one topic.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Group">Its name.</param>
/// <param name="Kafka">True for one of Kafka's clients.</param>
/// <param name="Members">Consumers that take part; null where members are not counted.</param>
/// <param name="Lag">Entries that it has not done with.</param>
/// <param name="Behind">Milliseconds since the topic was where the group is now, about; null when that is more than an hour ago.</param>
/// <param name="InFlight">Entries that consumers have.</param>
/// <param name="History">Its lag at each of the times; null where it was not known.</param>
/// <param name="Partitions">Where it is.</param>
internal sealed record ApiGroup(
    string Topic, string Group, bool Kafka, int? Members, long Lag, long? Behind, int InFlight, IReadOnlyList<long?> History, IReadOnlyList<GroupPartitionDocument> Partitions);

/// <summary><c>events</c>: the newest first.</summary>
internal sealed record ApiEvents(IReadOnlyList<ApiEvent> Events);

/// <summary>Something that has happened.</summary>
/// <param name="At">When the answering node heard of it, in milliseconds since 1970.</param>
/// <param name="Kind">Such as <c>node_silent</c>.</param>
/// <param name="Text">The same for people.</param>
/// <param name="Node">To which node, if to any.</param>
/// <param name="Topic">In which topic, if in one.</param>
/// <param name="Count">How often in a row.</param>
internal sealed record ApiEvent(long At, string Kind, string Text, long? Node, string? Topic, int Count);

/// <summary>Serialisers made at build time.</summary>
[JsonSerializable(typeof(ErrorDocument))]
[JsonSerializable(typeof(SessionDocument))]
[JsonSerializable(typeof(LoginDocument))]
[JsonSerializable(typeof(ApiCluster))]
[JsonSerializable(typeof(ApiTopics))]
[JsonSerializable(typeof(ApiEntries))]
[JsonSerializable(typeof(NewEntry))]
[JsonSerializable(typeof(RecordPositionDocument))]
[JsonSerializable(typeof(NewTopicDocument))]
[JsonSerializable(typeof(SeekDocument))]
[JsonSerializable(typeof(DrainDocument))]
[JsonSerializable(typeof(ApiGroups))]
[JsonSerializable(typeof(ApiEvents))]
internal sealed partial class ApiJson : JsonSerializerContext
{
    /// <summary>Letters of all languages stay as they are: answers are JSON and nothing else, and browsers are told so.</summary>
    public static ApiJson Plain { get; } = new(new JsonSerializerOptions
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });
}
