using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Memory;
using Walrus.Broker.Services;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Http.Api;

internal sealed record ErrorDocument(string Error);

/// <summary>
/// The response to <c>GET session</c>: the responding node and the client's login state. <c>MayChange</c> is false for a read-only console.
/// </summary>
internal sealed record SessionDocument(
    long Node, string Name, string Cluster, string Version, string? User, bool NeedsLogin, bool MayChange)
{
    /// <summary>Whether clients without a login have full access.</summary>
    public bool IsOpen { get; init; }

    public bool HasSignIn { get; init; }

    public string? DisplayName { get; init; }

    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>Why the client's token or single sign-on session did not log it in.</summary>
    public string? Problem { get; init; }

    public required SessionRights Rights { get; init; }
}

/// <summary>The response to <c>POST logout</c> after a single sign-on: the provider's sign-out page.</summary>
internal sealed record LogoutDocument(string Next);

internal sealed record LoginDocument(string User, string Password)
{
    /// <summary>Omits the secrets.</summary>
    public override string ToString() => $"{nameof(LoginDocument)} {{ User = {User} }}";
}

/// <summary>The response to <c>GET cluster</c>.</summary>
/// <param name="Cluster">The document that the CLUSTER command returns.</param>
/// <param name="Figures">Statistics of the nodes that responded.</param>
/// <param name="Rate">Records per second across all topics. Null until two samples exist.</param>
/// <param name="Isolation">Why the responding node has no majority, or null if it has one.</param>
internal sealed record ApiCluster(ClusterDocument Cluster, IReadOnlyList<NodeStatsDocument> Figures, double? Rate, string? Isolation)
{
    public long OfflinePartitions { get; init; }
}

internal sealed record NodeStatsDocument(long Node, long? DiskFree, long? DiskSize, long Uptime, string? Version);

/// <summary>The response to <c>GET topics</c>.</summary>
/// <param name="Topics">One page of the topics that the client may describe, sorted by name.</param>
/// <param name="Total">The number of matching topics.</param>
/// <param name="Next">The <c>after</c> parameter for the next page, or null on the last page.</param>
/// <param name="Complete">False on a node without a majority, which may not know the newest topics.</param>
internal sealed record ApiTopics(IReadOnlyList<ApiTopic> Topics, int Total, string? Next, bool Complete = true);

/// <summary>The response to <c>GET topics/NAME</c>, and an item of the topic list.</summary>
internal sealed record ApiTopic
{
    public required string Name { get; init; }

    /// <summary>The topic ID, which is never reused.</summary>
    public required long Id { get; init; }

    /// <summary>The number of groups that write their dead letters to this topic. Null in a topic list.</summary>
    public int? DeadLetterGroups { get; init; }

    /// <summary>The total partition count. In a topic list, <see cref="Partitions"/> may be truncated.</summary>
    public required int PartitionCount { get; init; }

    /// <summary>The number of retained records.</summary>
    public required long Entries { get; init; }

    /// <summary>The size of one replica of all sealed segments, in bytes.</summary>
    public required long SealedBytes { get; init; }

    /// <summary>The size of one replica of all segments, in bytes. Null if a segment's size is unknown.</summary>
    public required long? Bytes { get; init; }

    /// <summary>Null if records are not deleted for their age.</summary>
    public required long? RetentionMs { get; init; }

    /// <summary>The size limit of each partition, or null.</summary>
    public required long? RetentionBytes { get; init; }

    public required string CleanupPolicy { get; init; }

    /// <summary>Any of mirror, protected, tiered, schedule and compacted.</summary>
    public required IReadOnlyList<string> Traits { get; init; }

    /// <summary>The number of partitions that have a segment with too few reachable replicas.</summary>
    public required int UnderReplicated { get; init; }

    /// <summary>Records produced per second. Null until two samples exist.</summary>
    public required double? Rate { get; init; }

    /// <summary>The number of the topic's consumer groups, counting only those that the client may describe.</summary>
    public required int Groups { get; init; }

    public required IReadOnlyList<ApiPartition> Partitions { get; init; }

    /// <summary>The effective settings. Null in topic lists.</summary>
    public SettingsDocument? Settings { get; init; }

    /// <summary>The settings that override the cluster defaults. Null in topic lists.</summary>
    public OwnSettingsDocument? OwnSettings { get; init; }

    /// <summary>The Kafka settings that <see cref="Settings"/> has no field for. Null in topic lists.</summary>
    public IReadOnlyList<ApiConfig>? Configs { get; init; }

    /// <summary>What a schedule topic has pending. Null in topic lists.</summary>
    public ScheduleDocument? Schedule { get; init; }
}

/// <summary>A Kafka topic setting. <c>Own</c> is true if the topic overrides the default.</summary>
internal sealed record ApiConfig(string Name, string? Value, bool Own);

/// <summary>
/// A partition with its log start offset, high watermark and newest segments. <c>Earlier</c> counts the omitted older segments.
/// </summary>
internal sealed record ApiPartition(
    int Partition, long Start, long End, int Earlier, IReadOnlyList<ApiSegment> Segments, long? Bytes, CompactionDocument? Compaction);

/// <summary>A segment. <c>Status</c> is open, sealing or sealed. <c>Entries</c> is the number of offsets that the segment spans.</summary>
internal sealed record ApiSegment(int Segment, string Status, long Base, long Entries, long Leader, IReadOnlyList<long> Replicas);

/// <summary>
/// The response to <c>GET topics/NAME/entries</c>. <c>Next</c> is the offset to continue from, and <c>Read</c> counts the scanned records.
/// </summary>
internal sealed record ApiEntries(int Partition, long Start, IReadOnlyList<ApiEntry> Entries, long Next, long Read, bool AtEnd)
{
    /// <summary>The last stable offset, if the read has stopped there because of an open transaction.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? OpenTransactionAt { get; init; }
}

/// <summary>
/// A key, value or header value: text if it is valid UTF-8, otherwise base64. <c>Bytes</c> is the length before truncation.
/// </summary>
internal sealed record ApiBytes(
    [property: JsonConverter(typeof(SegmentedStringConverter))] string? Text,
    [property: JsonConverter(typeof(SegmentedStringConverter))] string? Base64,
    int Bytes)
{
    /// <summary>The decoded form of the bytes. Present only if they carry a schema ID or GUID.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ApiDecoded? Decoded { get; init; }
}

/// <summary>
/// A decoded key or value. <c>Json</c> is truncated like the raw bytes. If decoding fails, <c>Problem</c> gives the reason.
/// </summary>
internal sealed record ApiDecoded(
    int? SchemaId, string? Type, [property: JsonConverter(typeof(SegmentedStringConverter))] string? Json, string? Problem)
{
    /// <summary>The full name of a Protobuf message.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MessageType { get; init; }
}

/// <summary>A record. <c>Time</c> is its timestamp in Unix milliseconds. A tombstone has an empty <c>Value</c>.</summary>
internal sealed record ApiEntry(
    long Offset, long Time, int Segment, ApiBytes? Key, ApiBytes Value, IReadOnlyList<ApiHeader> Headers, bool Tombstone);

internal sealed record ApiHeader([property: JsonConverter(typeof(SegmentedStringConverter))] string Name, ApiBytes? Value);

/// <summary>A record to produce. A text field takes precedence over its base64 variant. With a schema, it is JSON.</summary>
internal sealed record NewEntry(
    string? Value = null,
    string? ValueBase64 = null,
    string? Key = null,
    string? KeyBase64 = null,
    IReadOnlyList<NewHeader>? Headers = null,
    int? Partition = null,
    bool Tombstone = false,
    SchemaChoice? KeySchema = null,
    SchemaChoice? ValueSchema = null);

internal sealed record NewHeader(string Name, string? Value = null, string? ValueBase64 = null);

/// <summary>The position of a dead letter in its dead-letter topic, and its new value, as in <see cref="NewEntry"/>.</summary>
internal sealed record EditedLetter(
    int Partition, long Offset, string? Value = null, string? ValueBase64 = null, SchemaChoice? ValueSchema = null);

/// <summary>The partition and offset of a produced record.</summary>
internal sealed record RecordPositionDocument(int Partition, long Offset);

internal sealed record NewTopicDocument(string Name, int? Partitions = null);

/// <summary>A seek request. <c>Place</c> is <c>start</c>, <c>end</c> or an offset. A null partition means all partitions.</summary>
internal sealed record SeekDocument(string Place, int? Partition = null);

/// <summary>A request to create a user or, if <c>IsNew</c> is false, to change the user's password.</summary>
internal sealed record PasswordDocument(string Name, string Password, bool IsNew = true, bool? IsAdministrator = null)
{
    /// <summary>Omits the secrets.</summary>
    public override string ToString() => $"{nameof(PasswordDocument)} {{ Name = {Name} }}";
}

/// <summary>A request to start or stop draining a node.</summary>
internal sealed record DrainDocument(bool Draining);

/// <summary>The response to <c>GET groups</c>.</summary>
/// <param name="Groups">One page of the groups that the client may describe, highest lag first.</param>
/// <param name="Total">The number of matching rows, of which a group has one for each topic.</param>
/// <param name="Times">The timestamps of the points in <see cref="ApiGroup.History"/>, in Unix milliseconds.</param>
/// <param name="Complete">False if a coordinator did not respond, so groups may be missing.</param>
internal sealed record ApiGroups(IReadOnlyList<ApiGroup> Groups, int Total, IReadOnlyList<long> Times, bool Complete)
{
    /// <summary>The number of groups in all matching rows.</summary>
    public int GroupCount { get; init; }

    public int GroupsBehind { get; init; }

    public long Lag { get; init; }

    public long OpenLetters { get; init; }
}

/// <summary>The response to <c>GET trends</c>, oldest point first.</summary>
internal sealed record ApiTrends(IReadOnlyList<TrendPoint> Points);

/// <summary>
/// A consumer group's progress in one topic. <c>Members</c> is null for native groups. <c>Lag</c> counts records, and <c>Behind</c>
/// estimates the lag in milliseconds (null above one hour). <c>History</c> holds earlier lag samples, with null for gaps.
/// </summary>
internal sealed record ApiGroup(
    string Topic,
    string Group,
    bool Kafka,
    int? Members,
    long Lag,
    long? Behind,
    int InFlight,
    IReadOnlyList<long?> History,
    IReadOnlyList<GroupPartitionDocument> Partitions)
{
    /// <summary>Null for a group without a dead-letter topic, and before the first count.</summary>
    public long? OpenLetters { get; init; }

    /// <summary>In Unix milliseconds.</summary>
    public long? OldestLetterTime { get; init; }

    /// <summary>The timestamp of the oldest unfinished record, in Unix milliseconds.</summary>
    public long? OldestRecordTime { get; init; }

    /// <summary>True if retention will soon delete that record.</summary>
    public bool NearsRetention { get; init; }

    /// <summary>The unfinished records that were recently deleted from a queue.</summary>
    public long LostRecords { get; init; }
}

/// <summary>The response to <c>GET events</c>, newest event first.</summary>
internal sealed record ApiEvents(IReadOnlyList<ApiEvent> Events);

/// <summary>
/// A cluster event. <c>At</c> is when this node observed it, in Unix milliseconds. <c>Count</c> is the number of merged repetitions.
/// </summary>
internal sealed record ApiEvent(long At, string Kind, string Text, long? Node, string? Topic, int Count);

[JsonSerializable(typeof(ErrorDocument))]
[JsonSerializable(typeof(SessionDocument))]
[JsonSerializable(typeof(LogoutDocument))]
[JsonSerializable(typeof(LoginDocument))]
[JsonSerializable(typeof(ApiCluster))]
[JsonSerializable(typeof(ApiTopics))]
[JsonSerializable(typeof(ApiEntries))]
[JsonSerializable(typeof(NewEntry))]
[JsonSerializable(typeof(EditedLetter))]
[JsonSerializable(typeof(RecordPositionDocument))]
[JsonSerializable(typeof(NewTopicDocument))]
[JsonSerializable(typeof(SeekDocument))]
[JsonSerializable(typeof(PasswordDocument))]
[JsonSerializable(typeof(DrainDocument))]
[JsonSerializable(typeof(ApiGroups))]
[JsonSerializable(typeof(ApiEvents))]
[JsonSerializable(typeof(ApiTable<UserDocument>))]
[JsonSerializable(typeof(ApiTable<GrantDocument>))]
[JsonSerializable(typeof(ApiTable<ApiMirror>))]
[JsonSerializable(typeof(ApiTable<ApiSchedule>))]
[JsonSerializable(typeof(ApiTable<SubjectDocument>))]
[JsonSerializable(typeof(ApiTable<TransactionDocument>))]
[JsonSerializable(typeof(ApiTrends))]
[JsonSerializable(typeof(JsonObject))]
internal sealed partial class ApiJson : JsonSerializerContext
{
    /// <summary>
    /// A JSON context that does not escape non-ASCII characters. This is safe because responses are served as JSON with <c>nosniff</c>.
    /// </summary>
    public static ApiJson Plain { get; } = new(new JsonSerializerOptions
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });
}
